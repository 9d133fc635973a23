//! Applies the commands of this node's own log to a list, in memory that does not grow with their number.

use std::io;

use comity_core::list::{CheckedCommand, ListState, Refusal, SEGMENT_COMMANDS};

use crate::archive::segment::{MissingSegment, archive_path};
use crate::log_store::LogStore;
use crate::log_store::own_commands;
use crate::runtime::off_thread::off_thread;
use crate::state::stored_states::StoredStates;

/// After how many commands the progress is logged.
const PROGRESS_COMMANDS: u64 = 50_000;
/// After how many commands a long replay stores a state, so that it need not begin again if the node is stopped.
const STORE_EVERY_COMMANDS: u64 = 256 * SEGMENT_COMMANDS;

/// Why the commands in `consensus.db` do not give a valid list.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReplayError {
    /// The file cannot be read.
    #[error("consensus.db cannot be read: {0}")]
    Read(#[source] io::Error),
    /// A stored state or the index of ids must be rebuilt from commands that this node does not have.
    #[error(
        "the folder `states` is lost or damaged, and {} is needed to rebuild it: copy that file from another member's data folder. A node that never had the file needs its invitation as `bootstrap`, or must be started anew",
        archive_path(*segment)
    )]
    Missing {
        /// The number of the segment.
        segment: u64,
    },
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
    /// The commands are not those that an intact stored state was computed from.
    #[error(
        "consensus.db: the commands before {commands} are not those of the stored state: the file was damaged or edited, start this node anew"
    )]
    OtherLog {
        /// The number of commands in the state.
        commands: u64,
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

impl From<io::Error> for ReplayError {
    fn from(error: io::Error) -> Self {
        match MissingSegment::of(&error) {
            Some(missing) => Self::Missing { segment: missing.segment },
            None => Self::Read(error),
        }
    }
}

/// Applies the commands up to the size `end`, and stores the last state that is due. The next ones are read and parsed meanwhile.
///
/// Under versions 1 and 2 of the rules the result lacks old ids. They are not needed here, because these commands were accepted before.
pub(crate) async fn up_to(
    mut list: ListState,
    log: &LogStore,
    end: u64,
    states: &StoredStates,
) -> Result<ListState, ReplayError> {
    let federation = list.genesis().federation();
    let read =
        |first| (first < end).then(|| tokio::spawn(own_commands::read_and_parse(federation, log.clone(), first, end)));
    let (mut next, mut due) = (read(list.commands().size()), None);
    while let Some(reading) = next.take() {
        let first = list.commands().size();
        let commands = reading.await.map_err(io::Error::other)??;
        if commands.is_empty() {
            return Err(ReplayError::Misplaced { leaf: first });
        }
        let reached = first + commands.len() as u64;
        next = read(reached);
        // Without a folder there is no index, and the list keeps its ids.
        let drops_ids = states.has_folder() && reached.is_multiple_of(SEGMENT_COMMANDS);
        (list, due) = off_thread(move || apply(list, commands, drops_ids, due)).await??;
        if first / PROGRESS_COMMANDS != reached / PROGRESS_COMMANDS {
            tracing::info!(commands = reached, of = end, "replaying the command log");
        }
        if let Some(state) = due.take_if(|_| reached == end || reached.is_multiple_of(STORE_EVERY_COMMANDS)) {
            states.store_or_warn(state).await;
        }
    }
    list.ensure_known_rules().map_err(ReplayError::Rules)?;
    Ok(list)
}

/// Applies commands of one segment. Returns the list, and the last state that was due.
fn apply(
    mut list: ListState,
    commands: Vec<Result<CheckedCommand, Refusal>>,
    drops_ids: bool,
    due: Option<ListState>,
) -> Result<(ListState, Option<ListState>), ReplayError> {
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
    // After a raise to unknown rules, this software's state may not be that of the others.
    list.ensure_known_rules().map_err(ReplayError::Rules)?;
    if drops_ids {
        list.drop_ids_below(list.commands().size());
    }
    let due = if list.is_state_due() { Some(list.clone()) } else { due };
    Ok((list, due))
}
