//! Reads the checkpoints of an export, and checks their roots and cosignatures.

use crate::canonical::Hex32;
use crate::checkpoint::{InvalidCheckpoint, SignedCheckpoint};
use crate::export::unproven::UnprovenExport;
use crate::genesis::Genesis;
use crate::member::MemberId;
use crate::roster::Voters;

pub(super) fn read_note(text: &str, origin: &str) -> Result<SignedCheckpoint, UnprovenExport> {
    let note = SignedCheckpoint::from_bytes(text.as_bytes())?;
    if note.checkpoint.origin != origin {
        let (found, expected) = (note.checkpoint.origin.clone(), origin.to_owned());
        return Err(InvalidCheckpoint::OtherOrigin { found, expected }.into());
    }
    Ok(note)
}

/// Checks that enough voters cosigned. Returns them, and the latest time in their cosignatures, in seconds.
pub(super) fn agreed(
    note: &SignedCheckpoint,
    voters: &Voters,
    log: &'static str,
) -> Result<(Vec<MemberId>, u64), UnprovenExport> {
    let (cosigners, latest) = cosigners_of(note, voters)?;
    let needed = Genesis::cosigners_needed(voters.len());
    if cosigners.len() < needed {
        return Err(UnprovenExport::NotAgreed { log, found: cosigners.len(), needed });
    }
    Ok((cosigners, latest))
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
    let (mut cosigners, mut latest) = (Vec::new(), 0);
    for (member, voter) in voters {
        // The member's key was revoked, so it cannot cosign.
        let Some(key) = voter.node_key else { continue };
        match note.verify_cosigner(&Genesis::cosigner_name(&voter.trust_domain), &key.0) {
            Ok(seconds) => {
                cosigners.push(*member);
                latest = latest.max(seconds);
            }
            Err(InvalidCheckpoint::Unsigned(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok((cosigners, latest))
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
