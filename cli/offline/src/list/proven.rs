//! Verifies an exported list or a published folder, and explains failures.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::Path;
use std::sync::Arc;

use comity_core::list::export::{KnownVoterRule, UnprovenExport, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_publish::{ProvenList, UnprovenFolder, VerifiedFolder};
use comity_system::file::read_bounded;
use comity_system::list_file;
use comity_system::list_file::LIST_MAX_BYTES;
use comity_verdict::list::{comparison, genesis_saved_again, refusal};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::in_shell;
use crate::verdicts::advice_text;

/// Verifies the file of an export.
pub fn proven_file(file: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<VerifiedList, Failure> {
    proven(file, genesis, list_file::verify(&mut list_file::open(file)?, genesis, known))
}

/// Converts a verification error into a failure that names the file.
pub fn proven<T>(file: &Path, genesis: &Genesis, result: Result<T, UnprovenExport>) -> Result<T, Failure> {
    result.map_err(|unproven| refusal(file, genesis, &unproven).into())
}

/// Verifies a published folder. The error names the file that does not match the proof.
pub fn proven_folder(dir: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<VerifiedFolder, Failure> {
    comity_publish::verify(dir, genesis, known).map_err(|unproven| unproven_folder(dir, genesis, unproven))
}

/// The entries of a published folder, and what else is proven of it.
pub enum ProvenEntries {
    Folder(Box<VerifiedFolder>),
    /// A file alone, or a folder of this edition, which a later version wrote.
    OnlyProof(Box<ProvenList>, Option<u32>),
}

impl ProvenEntries {
    pub fn of(dir: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<Self, Failure> {
        let proven = match comity_publish::verify(dir, genesis, known) {
            Err(UnprovenFolder::Edition(edition)) => {
                comity_publish::verify_proof(dir, genesis, known).map(|it| Self::OnlyProof(Box::new(it), Some(edition)))
            }
            folder => folder.map(|folder| Self::Folder(Box::new(folder))),
        };
        proven.map_err(|unproven| unproven_folder(dir, genesis, unproven))
    }

    /// Reads and verifies a `proof.json` or an export.
    pub fn of_file(file: &Path, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<Self, Failure> {
        let bytes = read_bounded(file, LIST_MAX_BYTES)?;
        let list = proven(file, genesis, ProvenList::after(&bytes, genesis, known, None))?;
        Ok(Self::OnlyProof(Box::new(list), None))
    }

    pub fn proven(&self) -> &ProvenList {
        match self {
            Self::Folder(folder) => &folder.proven,
            Self::OnlyProof(proven, _) => proven,
        }
    }

    pub fn warning(&self, dir: &Path) -> Option<String> {
        let Self::OnlyProof(_, Some(edition)) = self else { return None };
        Some(format!(
            "{} is in format {edition}, which this version does not know. Its entries are verified, and its \
             other files are not: upgrade comity",
            dir.display()
        ))
    }
}

fn unproven_folder(dir: &Path, genesis: &Genesis, unproven: UnprovenFolder) -> Failure {
    if let UnprovenFolder::Proof(proof) = &unproven
        && let Some(refusal) = genesis_saved_again(dir, genesis, proof)
    {
        return refusal.into();
    }
    let exit = match &unproven {
        UnprovenFolder::Io { source, .. } if source.kind() != std::io::ErrorKind::NotFound => Exit::Error,
        _ => Exit::VerificationFailed,
    };
    let next = match &unproven {
        UnprovenFolder::Edition(_) => verify_proof_alone(dir),
        UnprovenFolder::Proof(proof) if let Some(advice) = comparison(proof) => advice_text(&advice),
        _ => "fetch the folder again from a member, or publish it again: comity list publish DIR".to_owned(),
    };
    Failure::new(exit, format!("{}: NOT PROVEN: {unproven}", dir.display())).next(next)
}

/// The command that proves the entries of a folder, whatever its edition.
pub(super) fn verify_proof_alone(dir: &Path) -> String {
    format!("comity list verify {} --genesis GENESIS", in_shell(&dir.join("proof.json").display().to_string()))
}
