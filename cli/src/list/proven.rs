//! Verifies an exported list or a published folder, and explains failures.

use std::path::Path;
use std::sync::Arc;

use comity_client::list_export::LIST_MAX_BYTES;
use comity_client::{list_file, read_bounded};
use comity_core::canonical::{self, Hex32};
use comity_core::export::{Known, UnprovenExport, VerifiedList};
use comity_core::genesis::Genesis;
use comity_publish::{Proven, UnprovenFolder, VerifiedFolder};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::known_voters::needs_comparison;
use crate::member::genesis::written;
use crate::output::in_shell;

const COMPARE: &str = "ask a second member for the digest that  comity list status  prints there, then  comity list verify FILE \
    --genesis GENESIS --compared DIGEST";

fn comparison(unproven: &UnprovenExport) -> String {
    match unproven {
        UnprovenExport::OtherThanVerified(_) => {
            format!("{COMPARE}. If that is refused, too:  comity list forget --after DIGEST --genesis GENESIS")
        }
        _ => COMPARE.to_owned(),
    }
}

/// Verifies the file of an export.
pub(crate) fn proven_file(file: &Path, genesis: &Arc<Genesis>, known: &Known) -> Result<VerifiedList, Failure> {
    proven(file, genesis, list_file::verify(&mut list_file::open(file)?, genesis, known))
}

/// Converts a verification error into a failure that names the file.
pub(crate) fn proven<T>(file: &Path, genesis: &Genesis, result: Result<T, UnprovenExport>) -> Result<T, Failure> {
    result.map_err(|unproven| {
        if let Some(failure) = genesis_saved_again(file, genesis, &unproven) {
            return failure;
        }
        if let UnprovenExport::Io(problem) = &unproven {
            return Failure::error(format!("{}: {problem}", file.display()));
        }
        let next = if needs_comparison(&unproven) {
            &comparison(&unproven)
        } else {
            "comity list export -O FILE from another member's node, then comity list verify FILE --genesis GENESIS"
        };
        Failure::new(Exit::VerificationFailed, format!("{}: NOT PROVEN: {unproven}", file.display())).next(next)
    })
}

/// The failure for a list that is not proven only because an editor has rewritten the genesis.
fn genesis_saved_again(list: &Path, genesis: &Genesis, unproven: &UnprovenExport) -> Option<Failure> {
    let UnprovenExport::OtherFederation { found, .. } = unproven else { return None };
    is_reformatted(genesis, *found).then(|| {
        let message = format!(
            "{}: NOT PROVEN: the genesis was saved again: it says the same, but its exact bytes name the federation. Take the file as you received it, byte for byte",
            list.display()
        );
        Failure::new(Exit::VerificationFailed, message)
            .next("copy the genesis again from whoever gave it to you, without opening it in an editor")
    })
}

/// Whether a genesis differs from the federation's only in formatting.
fn is_reformatted(genesis: &Genesis, federation: Hex32) -> bool {
    // `member genesis` indents it, and the demonstration writes one line.
    let forms = [written(genesis.document()).ok(), Some(canonical::to_vec(genesis.document()))];
    forms.iter().flatten().any(|bytes| Genesis::from_bytes(bytes).is_ok_and(|first| first.federation() == federation))
}

/// Verifies a published folder. The error names the file that does not match the proof.
pub(crate) fn proven_folder(dir: &Path, genesis: &Arc<Genesis>, known: &Known) -> Result<VerifiedFolder, Failure> {
    comity_publish::verify(dir, genesis, known).map_err(|unproven| unproven_folder(dir, genesis, unproven))
}

/// The entries of a published folder, and what else is proven of it.
pub(crate) enum ProvenEntries {
    Folder(Box<VerifiedFolder>),
    /// A file alone, or a folder of this edition, which a later version wrote.
    OnlyProof(Box<Proven>, Option<u32>),
}

impl ProvenEntries {
    pub(crate) fn of(dir: &Path, genesis: &Arc<Genesis>, known: &Known) -> Result<Self, Failure> {
        let proven = match comity_publish::verify(dir, genesis, known) {
            Err(UnprovenFolder::Edition(edition)) => {
                comity_publish::verify_proof(dir, genesis, known).map(|it| Self::OnlyProof(Box::new(it), Some(edition)))
            }
            folder => folder.map(|folder| Self::Folder(Box::new(folder))),
        };
        proven.map_err(|unproven| unproven_folder(dir, genesis, unproven))
    }

    /// Of a `proof.json` or an export.
    pub(crate) fn of_file(file: &Path, genesis: &Arc<Genesis>, known: &Known) -> Result<Self, Failure> {
        let bytes = read_bounded(file, LIST_MAX_BYTES)?;
        let list = proven(file, genesis, Proven::after(&bytes, genesis, known, None))?;
        Ok(Self::OnlyProof(Box::new(list), None))
    }

    pub(crate) fn proven(&self) -> &Proven {
        match self {
            Self::Folder(folder) => &folder.proven,
            Self::OnlyProof(proven, _) => proven,
        }
    }

    pub(crate) fn warning(&self, dir: &Path) -> Option<String> {
        let Self::OnlyProof(_, Some(edition)) = self else { return None };
        Some(format!(
            "{} is of edition {edition}, which this version does not know. Its entries are proven, and its other files \
             are not: upgrade comity",
            dir.display()
        ))
    }
}

fn unproven_folder(dir: &Path, genesis: &Genesis, unproven: UnprovenFolder) -> Failure {
    if let UnprovenFolder::Proof(proof) = &unproven
        && let Some(failure) = genesis_saved_again(dir, genesis, proof)
    {
        return failure;
    }
    let exit = match &unproven {
        UnprovenFolder::Io { source, .. } if source.kind() != std::io::ErrorKind::NotFound => Exit::Error,
        _ => Exit::VerificationFailed,
    };
    let next = match &unproven {
        UnprovenFolder::Edition(_) => verify_proof_alone(dir),
        UnprovenFolder::Proof(proof) if needs_comparison(proof) => comparison(proof),
        _ => "fetch the folder again from a member, or publish it again: comity list publish DIR".to_owned(),
    };
    Failure::new(exit, format!("{}: NOT PROVEN: {unproven}", dir.display())).next(next)
}

/// The command that proves the entries of a folder, whatever its edition.
pub(super) fn verify_proof_alone(dir: &Path) -> String {
    format!("comity list verify {} --genesis GENESIS", in_shell(&dir.join("proof.json").display().to_string()))
}
