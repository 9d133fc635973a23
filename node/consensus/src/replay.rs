//! Rebuilds the list at the start, from the commands that are purged from the log.

use std::io;
use std::sync::Arc;

use comity_core::canonical::Hex32;
use comity_core::genesis::Genesis;
use comity_core::list::{Checked, ListState, Refusal, check_own};

use crate::log_store::LogStore;
use crate::wire::BATCH_MAX_BYTES;

/// How many commands are read at a time, and after how many the progress is logged.
const CHUNK_MAX_COMMANDS: usize = 4_096;
const PROGRESS_COMMANDS: u64 = 50_000;

/// Why the commands in `consensus.db` do not give a valid list.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReplayError {
    /// The file cannot be read.
    #[error("consensus.db cannot be read: {0}")]
    Read(#[from] io::Error),
    /// A stored command cannot have been accepted.
    #[error(
        "consensus.db: command {leaf} cannot have been accepted: {refusal}; the file was damaged or edited, start this node anew"
    )]
    NotAccepted {
        /// The number of its leaf.
        leaf: u64,
        /// Why the rules refuse it.
        refusal: Refusal,
    },
    /// The members use newer rules than this software knows.
    #[error("{0}")]
    Rules(Refusal),
    /// A command is there twice, or commands are missing.
    #[error(
        "consensus.db: command {leaf} is not where it must be: the file was damaged or edited, start this node anew"
    )]
    Misplaced {
        /// The number of the leaf.
        leaf: u64,
    },
}

/// Applies the commands that are purged from the log. The next ones are read and parsed meanwhile.
pub(crate) async fn commands(genesis: &Arc<Genesis>, log: &LogStore) -> Result<ListState, ReplayError> {
    let mut list = ListState::new(Arc::clone(genesis));
    let all = log.purged_before().map_or(0, |purged| purged.commands);
    let read = |first| tokio::spawn(read_commands(genesis.federation(), log.clone(), first, all));
    let mut next = (all > 0).then(|| read(0));
    while let Some(reading) = next.take() {
        let first = list.commands().size();
        let commands = reading.await.map_err(io::Error::other)??;
        let end = first + commands.len() as u64;
        if commands.is_empty() {
            return Err(ReplayError::Misplaced { leaf: first });
        }
        next = (end < all).then(|| read(end));
        for checked in commands {
            let leaf = list.commands().size();
            let accepted = checked.and_then(|checked| list.apply_checked(&checked));
            let accepted = accepted.map_err(|refusal| match refusal {
                Refusal::RulesTooNew { .. } => ReplayError::Rules(refusal),
                refusal => ReplayError::NotAccepted { leaf, refusal },
            })?;
            if accepted.repeated {
                return Err(ReplayError::Misplaced { leaf });
            }
        }
        if first / PROGRESS_COMMANDS != end / PROGRESS_COMMANDS {
            tracing::info!(commands = end, of = all, "replaying the command log");
        }
    }
    list.ensure_known_rules().map_err(ReplayError::Rules)?;
    Ok(list)
}

/// Commands from `first` on, below `end`. Their signatures were verified before they were stored.
async fn read_commands(
    federation: Hex32,
    log: LogStore,
    first: u64,
    end: u64,
) -> io::Result<Vec<Result<Checked, Refusal>>> {
    let limit = usize::try_from(end - first).unwrap_or(usize::MAX).min(CHUNK_MAX_COMMANDS);
    let read = log.commands(first, limit, BATCH_MAX_BYTES).await?;
    Ok(read.iter().map(|command| check_own(federation, &command.envelope)).collect())
}
