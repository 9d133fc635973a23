//! Checks a node's whole access log: every leaf, the search index and the archives.

use crate::accesses::{IndexCheck, IndexProgress};
use crate::answer::ArchivedSegment;
use crate::connection::Node;
use crate::heads::Cosigned;
use crate::log_proof::Tampering;
use crate::log_trust::{NotProven, UnprovenLog, prove_whole_log, verified_heads};
use crate::refusal::CallError;

/// The result of a check that was completed.
#[derive(Debug)]
pub struct LogCheck {
    /// The number of leaves that the node's checkpoint covers.
    pub size: u64,
    /// The newest checkpoint that other members have cosigned.
    pub cosigned: Cosigned,
    /// The number of leaves of which only the hashes were checked.
    pub archived: u64,
    /// The number of losses that the log declares.
    pub losses: usize,
    pub fault: Option<LogFault>,
}

#[derive(Debug)]
pub enum LogFault {
    Tampering(Tampering),
    UnreadableLeaf,
    /// Searches may miss leaves.
    Index,
    /// Archive files are missing, or were changed.
    Archives(Vec<String>),
}

impl LogCheck {
    /// Unlike `comity audit verify`, it knows no checkpoint of an earlier check.
    ///
    /// # Errors
    /// The checkpoints are not valid, or the node did not answer.
    pub async fn run(node: &Node) -> Result<Self, NotProven> {
        let mut check = Box::pin(Self::of_leaves(node)).await?;
        // Leaves may have been archived during the read. Only a newer checkpoint includes the record of that.
        if matches!(check.fault, Some(LogFault::Tampering(Tampering::Withheld { .. }))) {
            check = Box::pin(Self::of_leaves(node)).await?;
        }
        if check.fault.is_none() && !is_index_correct(node).await? {
            check.fault = Some(LogFault::Index);
        }
        if check.fault.is_none() && check.archived > 0 {
            let absent = ArchivedSegment::all(node).await?.into_iter().filter(|segment| !segment.is_there);
            let files: Vec<String> = absent.map(|segment| segment.file).collect();
            check.fault = (!files.is_empty()).then_some(LogFault::Archives(files));
        }
        Ok(check)
    }

    async fn of_leaves(node: &Node) -> Result<Self, NotProven> {
        let heads = verified_heads(node).await?;
        if heads.cosigned.attested.member != node.member() {
            return Err(NotProven::Others);
        }
        let (archived, losses, fault) = match prove_whole_log(node, &heads, Vec::new(), |_| ()).await {
            Ok(proof) => (proof.archived, proof.losses.iter().count(), None),
            Err(UnprovenLog::Call(error)) => return Err(error.into()),
            Err(UnprovenLog::Leaf(_)) => (0, 0, Some(LogFault::UnreadableLeaf)),
            Err(UnprovenLog::Tampering(tampering)) => (0, 0, Some(LogFault::Tampering(tampering))),
        };
        Ok(Self { size: heads.head.checkpoint.size, cosigned: heads.cosigned, archived, losses, fault })
    }
}

async fn is_index_correct(node: &Node) -> Result<bool, CallError> {
    let mut check = IndexCheck::start(node).await?;
    while let Some(progress) = check.next().await? {
        if let IndexProgress::Done { faults } = progress {
            return Ok(faults.is_empty());
        }
    }
    Err(CallError::InvalidAnswer { field: "done" })
}
