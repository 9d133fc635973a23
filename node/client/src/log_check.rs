//! Checks a node's whole access log: every leaf, the search index and the archives.

use comity_core::signatures::checkpoint::SignedCheckpoint;

use crate::accesses::{IndexCheck, IndexProgress};
use crate::answer::ArchivedSegment;
use crate::connection::Node;
use crate::heads::CosignedHead;
use crate::log_proof::{Losses, Older, Tampering};
use crate::log_trust::{LogReadStep, NotProven, UnprovenLog, prove_whole_log, verified_heads};
use crate::refusal::CallError;

/// The result of a check that was completed.
#[derive(Debug)]
pub struct LogCheck {
    /// The node's present checkpoint.
    pub head: SignedCheckpoint,
    /// The newest checkpoint that other members have cosigned.
    pub cosigned: CosignedHead,
    /// The number of leaves of which only the hashes were checked.
    pub archived: u64,
    /// The losses that the log declares.
    pub losses: Losses,
    pub fault: Option<LogFault>,
}

#[derive(Debug, thiserror::Error)]
pub enum LogFault {
    #[error(transparent)]
    Tampering(Tampering),
    #[error("a log entry cannot be read: if the node is newer than this program, upgrade this one")]
    UnreadableLeaf,
    #[error("the node's search index does not match the log entries, so searches may miss some")]
    Index,
    #[error("the node names a sign-off that is not in its log")]
    SignOff,
    #[error("archive files are missing, or were changed")]
    Archives(Vec<String>),
}

impl LogCheck {
    /// Unlike `comity audit verify`, it knows no checkpoint of an earlier check. `progress` gets the number of leaves
    /// that were read, and of all.
    ///
    /// # Errors
    /// The checkpoints are not valid, or the node did not answer.
    pub async fn run(node: &Node, mut progress: impl FnMut(u64, u64)) -> Result<Self, NotProven> {
        let mut all = 0;
        let read = |reading: LogReadStep<'_>| match reading {
            LogReadStep::Begins { size } => all = size,
            LogReadStep::Progress(leaves) => progress(leaves, all),
            LogReadStep::Leaf(..) | LogReadStep::Archived(..) => {}
        };
        Self::reading(node, Vec::new(), read).await
    }

    /// The same for a log that must continue the `older` checkpoints. `read` gets its leaves.
    pub(crate) async fn reading(
        node: &Node,
        older: Vec<Older>,
        mut read: impl FnMut(LogReadStep<'_>),
    ) -> Result<Self, NotProven> {
        let mut check = Box::pin(Self::of_leaves(node, older.clone(), &mut read)).await?;
        // Leaves may have been archived during the read. Only a newer checkpoint includes the record of that.
        if matches!(check.fault, Some(LogFault::Tampering(Tampering::Withheld { .. }))) {
            check = Box::pin(Self::of_leaves(node, older, &mut read)).await?;
        }
        if check.fault.is_none() && check.archived > 0 {
            let absent = ArchivedSegment::all(node).await?.into_iter().filter(|segment| !segment.is_there);
            let files: Vec<String> = absent.map(|segment| segment.file).collect();
            check.fault = (!files.is_empty()).then_some(LogFault::Archives(files));
        }
        Ok(check)
    }

    async fn of_leaves(
        node: &Node,
        older: Vec<Older>,
        read: &mut impl FnMut(LogReadStep<'_>),
    ) -> Result<Self, NotProven> {
        let heads = verified_heads(node).await?;
        if heads.cosigned.attested.member != node.member() {
            return Err(NotProven::Others);
        }
        // The node checks its index while the leaves are read.
        let index = IndexCheck::start(node).await?;
        let (archived, losses, mut fault) = match prove_whole_log(node, &heads, older, read).await {
            Ok(proof) => (proof.archived, proof.losses, None),
            Err(UnprovenLog::Call(error)) => return Err(error.into()),
            Err(UnprovenLog::Leaf(_)) => (0, Losses::default(), Some(LogFault::UnreadableLeaf)),
            Err(UnprovenLog::Tampering(tampering)) => (0, Losses::default(), Some(LogFault::Tampering(tampering))),
        };
        if fault.is_none() && !is_index_correct(index).await? {
            fault = Some(LogFault::Index);
        }
        Ok(Self { head: heads.head, cosigned: heads.cosigned, archived, losses, fault })
    }
}

async fn is_index_correct(mut check: IndexCheck) -> Result<bool, CallError> {
    while let Some(progress) = check.next().await? {
        if let IndexProgress::Done { faults } = progress {
            return Ok(faults.is_empty());
        }
    }
    Err(CallError::InvalidAnswer { field: "done" })
}
