//! What a report says of the log itself.

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;
use serde::{Deserialize, Serialize};

use crate::log_check::{LogCheck, LogFault};

/// Whether the log is proven, and who witnessed it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LogState {
    /// Whether the leaves and the search index match the checkpoint, and enough members cosigned the log.
    pub proven: bool,
    /// Why not, in English.
    pub problem: Option<String>,
    pub origin: String,
    pub size: u64,
    pub root: Hex32,
    /// Later leaves are signed only by the node itself.
    pub cosigned_size: u64,
    pub cosigners: Vec<MemberId>,
    pub needed: usize,
    /// Archive files that the node lacks, or that were changed.
    pub missing_archives: Vec<String>,
    /// Set if the log declares a loss, in any period: at least so many leaves are lost.
    #[serde(default)]
    pub lost_leaves: Option<u64>,
}

impl LogState {
    pub(super) fn of(check: &LogCheck) -> Self {
        let (checkpoint, attested) = (&check.head.checkpoint, &check.cosigned.attested);
        let too_few =
            || (!attested.is_witnessed()).then(|| "too few other members have countersigned the log".to_owned());
        let (problem, missing_archives) = match &check.fault {
            None => (too_few(), Vec::new()),
            Some(LogFault::Archives(files)) => (too_few(), files.clone()),
            Some(fault) => (Some(fault.to_string()), Vec::new()),
        };
        Self {
            proven: problem.is_none(),
            problem,
            origin: checkpoint.origin.clone(),
            size: checkpoint.size,
            root: checkpoint.root,
            cosigned_size: check.cosigned.checkpoint.size,
            cosigners: attested.cosigners.iter().map(|(member, _)| *member).collect(),
            needed: attested.needed,
            missing_archives,
            lost_leaves: check.losses.iter().next().map(|_| check.losses.leaves()),
        }
    }
}
