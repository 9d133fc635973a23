//! Rebuilds the list at the start: from the newest stored state that fits the log, and the commands after it.

use std::sync::Arc;

use comity_core::list::{ListState, SEGMENT_COMMANDS};
use comity_core::members::genesis::Genesis;
use comity_core::signatures::merkle;

use crate::log_store::LogStore;
use crate::log_store::own_commands;
use crate::runtime::off_thread::off_thread;
use crate::state::replay::{self, ReplayError};
use crate::state::stored_states::StoredStates;

/// The list after the commands that are purged from the log. `start_state` is the state of the invitation, in case no stored one is left.
pub(crate) async fn list(
    genesis: &Arc<Genesis>,
    log: &LogStore,
    states: &StoredStates,
    start_state: Option<&Arc<ListState>>,
) -> Result<ListState, ReplayError> {
    let purged = log.purged_before().map_or(0, |purged| purged.commands);
    let mut begin = newest_state(genesis, log, states, purged).await?;
    if begin.is_none()
        && let Some(start) = start_state.filter(|start| start.commands().size() <= purged)
        && fits_log(start, log).await
    {
        states.store_or_warn(ListState::clone(start)).await;
        begin = Some(ListState::clone(start));
    }
    let begin = begin.unwrap_or_else(|| ListState::new(Arc::clone(genesis)));
    if purged >= SEGMENT_COMMANDS {
        tracing::info!(
            from = begin.commands().size(),
            commands = purged,
            "replaying the commands after the stored state"
        );
    }
    let list = replay::up_to(begin, log, purged, states).await?;
    if list.needs_old_ids() {
        states.ids().cover(log, purged).await?;
    }
    log.restart_from(states.newest(purged).map_or(0, |state| state.commands));
    Ok(list)
}

/// The newest stored state with at most `commands` leaves that is whole, and is a state of this log. Damaged ones are rejected.
pub(crate) async fn newest_state(
    genesis: &Arc<Genesis>,
    log: &LogStore,
    states: &StoredStates,
    commands: u64,
) -> Result<Option<ListState>, ReplayError> {
    let mut at_most = commands;
    while let Some(state) = states.newest(at_most).filter(|state| state.commands > 0) {
        at_most = state.commands - 1;
        let Some(bytes) = states.bytes(state.commands).await else { continue };
        let genesis = Arc::clone(genesis);
        match off_thread(move || ListState::from_state_bytes(&bytes, &genesis)).await? {
            Ok(list) if list.commands().size() != state.commands => {
                states.reject(state.commands, &"it has another size")
            }
            Ok(list) if fits_log(&list, log).await => return Ok(Some(list)),
            // The state has the digest that this node computed, so the log has changed. Replaying it would hide that.
            Ok(_) => return Err(ReplayError::OtherLog { commands: state.commands }),
            // The error may quote the state.
            Err(_) => states.reject(state.commands, &"it is no state of this coalition that this software reads"),
        }
    }
    Ok(None)
}

/// Whether the last segment of a state is that of the log. If this node lacks the segment, the digest of the state must suffice: the
/// segment is checked against the state when it arrives.
async fn fits_log(state: &ListState, log: &LogStore) -> bool {
    let end = state.commands().size();
    let Some(first) = end.checked_sub(SEGMENT_COMMANDS) else { return false };
    let (mut next, mut leaves) = (first, Vec::new());
    while next < end {
        let commands = match own_commands::read(log, next, end).await {
            Ok(commands) if !commands.is_empty() => commands,
            // The state is also the only way to start with a log that cannot be read there.
            Ok(_) | Err(_) => return true,
        };
        next += commands.len() as u64;
        leaves.extend(commands.iter().map(|command| merkle::leaf_hash(&command.envelope)));
    }
    state.commands().segment_root(first / SEGMENT_COMMANDS) == Some(merkle::root_of(leaves))
}

#[cfg(test)]
#[path = "restart_tests.rs"]
mod tests;
