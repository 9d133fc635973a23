//! Reads the checkpoints of an export, and checks their roots and cosignatures.

use std::collections::BTreeMap;

use crate::list::export::unproven::UnprovenExport;
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::Voters;
use crate::signatures::checkpoint::{InvalidCheckpoint, SignedCheckpoint};
use crate::values::canonical::Hex32;

pub(super) fn read_note(text: &str, origin: &str) -> Result<SignedCheckpoint, UnprovenExport> {
    let note = SignedCheckpoint::from_bytes(text.as_bytes())?;
    if note.checkpoint.origin != origin {
        let (found, expected) = (note.checkpoint.origin.clone(), origin.to_owned());
        return Err(InvalidCheckpoint::OtherOrigin { found, expected }.into());
    }
    Ok(note)
}

/// Checks that enough voters cosigned. Returns them, each with the time in its cosignature, in seconds.
pub(super) fn check_quorum(
    note: &SignedCheckpoint,
    voters: &Voters,
    log: &'static str,
) -> Result<BTreeMap<MemberId, u64>, UnprovenExport> {
    let (times, needed) = (times_of(note, voters)?, Genesis::cosigners_needed(voters.len()));
    if times.len() < needed {
        return Err(UnprovenExport::NotAgreed { log, found: times.len(), needed });
    }
    Ok(times)
}

/// Checks that more than half of the voters cosigned a note: as many as it takes to decide. Returns them.
///
/// # Errors
/// Too few did, or a cosignature with a member's name is not valid.
pub fn check_majority(note: &SignedCheckpoint, voters: &Voters) -> Result<Vec<MemberId>, UnprovenExport> {
    let (cosigners, needed) = (cosigners_of(note, voters)?.0, voters.len() / 2 + 1);
    if cosigners.len() < needed {
        Err(UnprovenExport::NotDecided { found: cosigners.len(), needed })
    } else {
        Ok(cosigners)
    }
}

/// The voters whose cosignatures a note has, and the latest time in them, in seconds. All cosignatures are verified. `voters` must be
/// those at the position of the note.
///
/// # Errors
/// A cosignature with a member's name is not valid.
pub fn cosigners_of(note: &SignedCheckpoint, voters: &Voters) -> Result<(Vec<MemberId>, u64), InvalidCheckpoint> {
    let times = times_of(note, voters)?;
    Ok((times.keys().copied().collect(), times.into_values().max().unwrap_or(0)))
}

/// The time in each voter's cosignature, in seconds.
fn times_of(note: &SignedCheckpoint, voters: &Voters) -> Result<BTreeMap<MemberId, u64>, InvalidCheckpoint> {
    let mut times = BTreeMap::new();
    for (member, voter) in voters {
        // The member's key was revoked, so it cannot cosign.
        let Some(key) = voter.node_key else { continue };
        match note.verify_cosigner(&Genesis::cosigner_name(&voter.trust_domain), &key.0) {
            Ok(seconds) => drop(times.insert(*member, seconds)),
            Err(InvalidCheckpoint::Unsigned(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(times)
}

/// Compares the size and the root of a log with its checkpoint.
pub(super) fn check_root(
    log: &'static str,
    (leaves, found): (u64, Hex32),
    note: &SignedCheckpoint,
) -> Result<(), UnprovenExport> {
    let (size, expected) = (note.checkpoint.size, note.checkpoint.root);
    if leaves == size && found == expected {
        Ok(())
    } else {
        Err(UnprovenExport::Root { log, leaves, found, size, expected })
    }
}
