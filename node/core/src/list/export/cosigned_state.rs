//! Checks the cosigned state of an export.
//!
//! INVARIANT: no command is applied to a state before enough voters have cosigned its digest. Those voters follow from the genesis and the
//! publications, never from the state itself.

use std::sync::Arc;

use crate::list::ListState;
use crate::list::export::cosignatures::cosigners_of;
use crate::list::export::publications::Publications;
use crate::list::export::unproven::{UnprovenExport, UnprovenState};
use crate::list::export::verified::CosignedState;
use crate::members::genesis::Genesis;
use crate::members::roster::Voters;
use crate::signatures::checkpoint::SignedCheckpoint;
use crate::values::canonical::Hex32;

/// The state from which the commands of an invitation continue.
pub(super) fn restore(
    contents: &[u8],
    note: SignedCheckpoint,
    genesis: &Arc<Genesis>,
    publications: &Publications,
) -> Result<CosignedState, UnprovenExport> {
    check_digest(contents, &note)?;
    let state = ListState::from_state_bytes(contents, genesis).map_err(UnprovenState::Invalid)?;
    let (found, expected) = (state.commands().size(), note.checkpoint.size);
    if found != expected {
        return Err(UnprovenState::Position { found, expected }.into());
    }
    let proven = publications.voters_at(state.public_log().size()).ok_or(UnprovenState::OtherPublications)?;
    check_cosigners(&note, &proven.voters)?;
    // Publications do not have the numbers of the nodes.
    let keys = |voters: &Voters| -> Vec<_> {
        voters.iter().map(|(member, voter)| (*member, voter.trust_domain.clone(), voter.node_key)).collect()
    };
    if keys(state.roster().voters()) != keys(&proven.voters) {
        return Err(UnprovenState::OtherVoters.into());
    }
    if state.needs_old_ids() {
        return Err(UnprovenState::OldRules(state.rules_version()).into());
    }
    Ok(CosignedState { state, note, voters_depend_on_silence: proven.depend_on_silence })
}

/// Checks that the members cosigned the state that all commands up to the note's position have led to.
pub(super) fn compare(state: &ListState, note: &SignedCheckpoint) -> Result<(), UnprovenExport> {
    check_digest(&state.to_state_bytes().unwrap_or_default(), note)?;
    check_cosigners(note, state.roster().voters())
}

fn check_digest(contents: &[u8], note: &SignedCheckpoint) -> Result<(), UnprovenState> {
    let (found, expected) = (Hex32(crate::sha256(contents)), note.checkpoint.root);
    if found == expected { Ok(()) } else { Err(UnprovenState::Digest { found, expected }) }
}

fn check_cosigners(note: &SignedCheckpoint, voters: &Voters) -> Result<(), UnprovenExport> {
    let (found, needed) = (cosigners_of(note, voters)?.0.len(), Genesis::cosigners_needed(voters.len()));
    if found < needed { Err(UnprovenState::TooFewCosigners { found, needed }.into()) } else { Ok(()) }
}
