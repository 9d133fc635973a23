//! Gets the newest checkpoints of a node's access log, chooses the keys that count, and verifies the signatures.

use std::sync::Arc;

use comity_core::MemberId;
use comity_core::audit::access::{Attested, LogRoster, Unattested};
use comity_core::list::export::{UnprovenExport, VerifiedList};
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use comity_proto::v1;

use crate::bundle::Trust;
use crate::connection::Node;
use crate::list_export::{NoList, exported_list};
use crate::log_proof::{LogProof, Losses, Older, Tampering};
use crate::refusal::CallError;
use comity_system::list_file;

/// The signed checkpoints of a node's access log. They are not verified yet.
#[derive(Debug, Clone)]
pub struct Heads {
    /// The present checkpoint.
    pub head: SignedCheckpoint,
    /// The newest checkpoint that enough members cosigned, according to the node.
    pub witnessed: Option<SignedCheckpoint>,
}

/// Checkpoints whose signatures are verified. The leaves are not.
#[derive(Debug, Clone)]
pub struct VerifiedHeads {
    /// The keys that they were verified with.
    pub trust: Trust,
    /// The present checkpoint, signed with the node's present key.
    pub head: SignedCheckpoint,
    pub cosigned: CosignedHead,
    member: MemberId,
}

/// The checkpoint that the node names as cosigned, or its present one if it names none.
#[derive(Debug, Clone)]
pub struct CosignedHead {
    pub checkpoint: Checkpoint,
    /// Its valid signatures.
    pub attested: Attested,
    /// Whether the node names it as cosigned, and enough other members did cosign it.
    pub is_confirmed: bool,
}

/// Why there are no checkpoints.
#[derive(Debug, thiserror::Error)]
pub enum NoHeads {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error("the node's checkpoint: {0}")]
    Invalid(#[from] InvalidCheckpoint),
}

#[derive(Debug, thiserror::Error)]
pub enum UnverifiedHeads {
    /// The list is needed for its keys, and could not be read.
    #[error(transparent)]
    NoList(#[from] NoList),
    #[error("the node's list: {0}")]
    List(#[from] UnprovenExport),
    #[error("the node's checkpoint: {0}")]
    Signatures(#[from] WrongSignatures),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WrongSignatures {
    #[error(transparent)]
    Unattested(#[from] Unattested),
    #[error("it is not signed with the current node key of {0}")]
    NotPresentKey(MemberId),
    #[error("too few other members countersigned it")]
    TooFewCosigners(Box<Attested>),
}

impl Heads {
    /// Gets the node's newest checkpoints.
    pub async fn fetch(node: &Node) -> Result<Self, NoHeads> {
        let answer = node.audit().get_access_checkpoint(v1::GetAccessCheckpointRequest {}).await;
        let answer = answer.map_err(CallError::from)?.into_inner();
        let witnessed = Some(&answer.witnessed).filter(|note| !note.is_empty());
        Ok(Self {
            witnessed: witnessed.map(|note| SignedCheckpoint::from_bytes(note)).transpose()?,
            head: SignedCheckpoint::from_bytes(&answer.note)?,
        })
    }

    /// Verifies the signatures with `given`. Without it, uses the genesis and the member's own row, or the node's public list if those are
    /// not enough for these checkpoints and the `older` ones. The list is verified from the genesis, so the node is not trusted.
    ///
    /// # Errors
    /// The list is needed and not available or not valid, or a signature is wrong. Too few cosignatures are an error unless
    /// `accepts_uncosigned` is set.
    pub async fn verify(
        self,
        node: &Node,
        given: Option<Trust>,
        older: &[SignedCheckpoint],
        accepts_uncosigned: bool,
    ) -> Result<VerifiedHeads, UnverifiedHeads> {
        let may_fetch_list = given.is_none();
        let mut trust = given.unwrap_or_else(|| Trust::of_genesis(node));
        if may_fetch_list && self.needs_list(&trust.roster, older, accepts_uncosigned) {
            trust = Trust::newest(node).await?;
        }
        Ok(self.verify_with(trust, node.member(), accepts_uncosigned)?)
    }

    fn needs_list(&self, roster: &LogRoster, older: &[SignedCheckpoint], accepts_uncosigned: bool) -> bool {
        let Ok(head) = roster.attest(&self.head) else { return true };
        let has_cosignatures = match &self.witnessed {
            Some(note) => roster.attest(note).is_ok_and(|attested| attested.is_witnessed()),
            // No cosigned checkpoint is needed if the genesis has no other members.
            None => head.is_witnessed() || accepts_uncosigned,
        };
        // A declared loss is signed with the key of its time, which only the list may know.
        !has_cosignatures || head.incarnation != 1 || older.iter().any(|note| roster.attest(note).is_err())
    }

    fn verify_with(
        self,
        trust: Trust,
        member: MemberId,
        accepts_uncosigned: bool,
    ) -> Result<VerifiedHeads, WrongSignatures> {
        let attested = trust.roster.attest(&self.head)?;
        let present_key = trust.roster.get(member).and_then(|party| party.node_keys.first());
        if attested.member != member || present_key != Some(&attested.key) {
            return Err(WrongSignatures::NotPresentKey(member));
        }
        let cosigned = match self.witnessed {
            Some(note) => {
                let attested = trust.roster.attest(&note)?;
                CosignedHead { checkpoint: note.checkpoint, is_confirmed: attested.is_witnessed(), attested }
            }
            None => CosignedHead { checkpoint: self.head.checkpoint.clone(), attested, is_confirmed: false },
        };
        if !cosigned.attested.is_witnessed() && !accepts_uncosigned {
            return Err(WrongSignatures::TooFewCosigners(Box::new(cosigned.attested)));
        }
        Ok(VerifiedHeads { trust, head: self.head, cosigned, member })
    }
}

/// Whether there is no list yet. Then nobody has joined, left or changed keys since the genesis.
fn is_nothing_agreed(error: &NoList) -> bool {
    matches!(error, NoList::Call(error) if error.reason() == Some(Reason::NothingAgreed))
}

impl VerifiedHeads {
    /// Begins the proof that the log continues the `older` checkpoints and the confirmed one.
    pub(crate) fn begin_proof(&self, mut older: Vec<Older>) -> Result<LogProof, Tampering> {
        if self.cosigned.is_confirmed {
            let source = "what other members countersigned".to_owned();
            older.push(Older { source, checkpoint: self.cosigned.checkpoint.clone(), is_named: false });
        }
        LogProof::new(self.head.checkpoint.clone(), older, self.trust.losses_of(self.member))
    }
}

impl Trust {
    /// Uses the genesis of the context and the member's own newest row.
    pub fn of_genesis(node: &Node) -> Self {
        let mut roster = LogRoster::of_genesis(node.genesis());
        roster.put_newer(node.row());
        Self { federation: node.genesis().federation(), roster }
    }

    /// Uses the node's public list, or the genesis if nothing is agreed yet.
    async fn newest(node: &Node) -> Result<Self, UnverifiedHeads> {
        match exported_list(node).await {
            Ok(list) => {
                let genesis = Arc::new(node.genesis().clone());
                Ok(Self::of_list(list_file::verify(&mut list.as_slice(), &genesis, node.known())?, node))
            }
            Err(error) if is_nothing_agreed(&error) => Ok(Self::of_genesis(node)),
            Err(error) => Err(error.into()),
        }
    }

    /// The same for a partner's log. A recipient has no list, and so knows only the keys of the genesis.
    pub async fn for_partners(node: &Node) -> Result<Self, UnverifiedHeads> {
        if node.row().voting { Self::newest(node).await } else { Ok(Self::of_genesis(node)) }
    }

    /// Uses the public list, which is proved from the genesis. It includes members that joined, left or changed keys since. Either can be the
    /// older one: the list, or the row that the context names.
    pub fn of_list(list: VerifiedList, node: &Node) -> Self {
        let mut roster = list.logs;
        roster.put_unless_older(node.row());
        Self { federation: node.genesis().federation(), roster }
    }

    /// An empty collection for the losses that a member's log declares. It accepts those that an unrevoked key of its node signed.
    pub fn losses_of(&self, member: MemberId) -> Losses {
        let keys = self.roster.get(member).into_iter().flat_map(|party| &party.node_keys);
        Losses::signed_by(keys.map(|key| key.0).collect())
    }
}

#[cfg(test)]
#[path = "heads_tests.rs"]
mod tests;
