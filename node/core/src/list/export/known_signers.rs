//! How many of the known voters have signed, and that in words.

use std::fmt;

use serde::Serialize;

use crate::counted;
use crate::members::member::MemberId;

/// How many of the known voters have signed a part of a proof.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct KnownSigners {
    #[serde(skip)]
    pub part: SignedPart,
    #[serde(flatten)]
    pub known_as: KnownAs,
    pub voters: Vec<MemberId>,
    /// Those of the voters that still vote with their own keys, by this file.
    #[serde(skip)]
    pub left: usize,
    pub cosigners: Vec<MemberId>,
    pub needed: usize,
    /// The same count for the voters at a later starting point, of whom enough must have signed, too.
    #[serde(rename = "starting_point", skip_serializing_if = "Option::is_none")]
    pub of_start: Option<Box<Self>>,
}

/// Why the reader knows these voters. A position is a size of the public log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(tag = "known_as", content = "position", rename_all = "snake_case")]
pub enum KnownAs {
    Founders,
    Verified(u64),
    Compared(u64),
    StartingPoint(u64),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SignedPart {
    Publications,
    Annulments,
    Commands,
    State,
    /// A ballot on members, keys or rules among the commands that are not agreed. Its votes count in place of cosignatures.
    LaterBallot,
}

impl KnownSigners {
    pub fn are_enough(&self) -> bool {
        self.counts().all(Self::has_needed)
    }

    /// This count, and that for a later starting point.
    pub fn counts(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.of_start.as_deref())
    }

    fn has_needed(&self) -> bool {
        self.cosigners.len() >= self.needed
    }

    /// For example `2 of the 5 founders`.
    pub fn share(&self) -> String {
        let (found, all) = (self.cosigners.len(), self.voters.len());
        let voters = counted(all, "voter");
        match self.known_as {
            KnownAs::Founders => format!("{found} of the {}", counted(all, "founder")),
            KnownAs::Verified(size) => format!("{found} of the {voters} that this machine verified at version {size}"),
            KnownAs::Compared(size) => format!("{found} of the {voters} at the compared version {size}"),
            KnownAs::StartingPoint(size) => format!("{found} of the {voters} at the trusted checkpoint {size}"),
        }
    }
}

/// Says that they are too few, and why a true list can have so few.
impl fmt::Display for KnownSigners {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let part = match self.part {
            SignedPart::Publications => "the list",
            SignedPart::Annulments => "its annulments",
            SignedPart::Commands => "its commands",
            SignedPart::State => "its state",
            SignedPart::LaterBallot => {
                return f.write_str(
                    "it ends with a ballot on members, keys or rules that too few nodes have countersigned",
                );
            }
        };
        let too_few = self.counts().find(|count| !count.has_needed()).unwrap_or(self);
        write!(f, "{} countersigned {part}, and {} are needed. ", too_few.share(), too_few.needed)?;
        if too_few.left < too_few.needed {
            write!(
                f,
                "Too few of them are left: by this file, {} can still countersign with their own keys",
                too_few.left
            )?;
        } else {
            f.write_str("The nodes of the others may have been down")?;
        }
        match self.of_start.as_deref().filter(|of_start| of_start.has_needed()) {
            Some(of_start) => write!(
                f,
                ". {} did, but nobody signs a trusted checkpoint: confirm its digest with a second member, \
                 and give that with --compared",
                of_start.share()
            ),
            None => Ok(()),
        }
    }
}
