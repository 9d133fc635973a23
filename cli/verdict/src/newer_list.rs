//! What today's list says of a dossier's signer, and whether it is recent enough to confirm that.

use comity_core::canonical::Hex32;
use comity_core::export::{KeyStanding, Older};
use comity_core::{Timestamp, sha256};
use comity_dossier::{PROOF, Signed};
use comity_publish::Proven;
use serde::Serialize;

use crate::received::{Received, unproven};
use crate::remark::{Advice, Caveat, Refusal};
use crate::standing::Doubt;

const WEEK_S: i64 = 7 * 24 * 3_600;

#[derive(Serialize)]
pub(crate) struct NewerList {
    cosigned: Timestamp,
    /// Until when enough known voters say that it was current.
    pub(crate) fresh_as_of: Option<Timestamp>,
    older: Option<Older>,
    key: KeyStanding,
    /// Whether it has a publication or a time that the dossier's own proof lacks.
    #[serde(skip)]
    pub(crate) is_later: bool,
    #[serde(skip)]
    is_own_proof: bool,
}

impl NewerList {
    /// The list must be at least as long as the dossier's own proof.
    pub(crate) fn of(
        received: &Received<'_>,
        signed: &Signed,
        newer: &Proven,
        now: Timestamp,
    ) -> Result<Self, Refusal> {
        let dossier = received.path;
        let digest = signed.list();
        if newer.root_at(digest.size) != Some(digest.root) {
            return Err(unproven(dossier, "its proof is not a part of the published list"));
        }
        let list = newer.list();
        let key = signed.signer_in(list).map_err(|error| unproven(dossier, error))?;
        let proof = Hex32(sha256(newer.proof()));
        Ok(Self {
            cosigned: newer.cosigned(),
            fresh_as_of: list.fresh_as_of(now),
            older: list.older.clone(),
            key,
            is_later: list.size > digest.size,
            is_own_proof: received.files.iter().any(|file| file.name == PROOF && file.sha256 == proof),
        })
    }

    /// Until when it was current, unless that is over a week ago.
    fn recently_current(&self, now: Timestamp) -> Option<Timestamp> {
        self.fresh_as_of.filter(|time| now.as_seconds() - time.as_seconds() <= WEEK_S)
    }

    pub(crate) fn confirmed(&self, now: Timestamp) -> Result<Timestamp, Doubt> {
        if self.key != KeyStanding::Current {
            Err(Doubt::ReplacedKey)
        } else if self.is_own_proof {
            Err(Doubt::OwnProof)
        } else if self.fresh_as_of.is_none() {
            Err(Doubt::FutureList)
        } else {
            self.recently_current(now).ok_or(Doubt::OldList)
        }
    }

    pub(crate) fn caveats(&self, now: Timestamp) -> Vec<Caveat> {
        let key = match self.key {
            KeyStanding::Replaced => Some(Caveat::new(
                "the node that signed was replaced since, after a loss or a theft",
                Advice::Plain("ask its ministry to confirm this sha256"),
            )),
            KeyStanding::Rotated => Some(Caveat::new(
                "the node has a newer key",
                Advice::Plain("if you got this only recently, ask its ministry to confirm this sha256"),
            )),
            KeyStanding::Current | KeyStanding::Revoked => None,
        };
        let mut caveats = Vec::from_iter(key);
        if self.fresh_as_of.is_none() {
            let future = "the list is dated in this computer's future, so its age is UNCHECKED";
            caveats.push(Caveat::new(future, Advice::Plain("check this computer's clock and time zone")));
        } else if self.recently_current(now).is_none() {
            let old = "the list is over a week old, and a later revocation is UNCHECKED";
            caveats.push(Caveat::new(old, Advice::Plain("fetch it from a member")));
        }
        if self.is_own_proof {
            let advice = "fetch it from a member, and never take it from the dossier. If it is from a member, \
                fetch it again in an hour";
            let same = "the list is no newer than the dossier's own proof, so it shows nothing that has happened since";
            caveats.push(Caveat::new(same, Advice::Plain(advice)));
        }
        caveats
    }
}
