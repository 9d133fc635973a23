//! The approved policies in the store, and the officers' copies of them: one Cedar file for each partner.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use comity_core::records::clearance::People;
use comity_policy::{PartnerPolicy, Policies as PolicySet};
use comity_store::NationalStore;
use comity_store::sharing::policies::PolicyVersion;
use comity_system::file;

use crate::boxed::boxed;
use crate::error::InternalError;

/// The most files that one message names.
const NAMED_MAX: usize = 10;

/// The files are not the approved policies. These stay in force all the same.
#[derive(Debug, thiserror::Error)]
pub enum PolicyFilesError {
    #[error("{}", .0.iter().take(NAMED_MAX).map(ToString::to_string).collect::<Vec<_>>().join("; "))]
    Files(Vec<WrongFile>),
    /// The folder or the store cannot be read.
    #[error("policies: {0}")]
    Internal(#[from] InternalError),
}

/// A file that is not a copy of an approved policy.
#[derive(Debug, thiserror::Error)]
pub enum WrongFile {
    #[error(
        "{path}: is not the policy that was approved (version {version}): it was changed by hand. Put the approved text back, \
         remove the file to have it written again, or apply the change as a new policy"
    )]
    Changed {
        path: PathBuf,
        /// The version that was approved.
        version: u64,
    },
    #[error("{path}: nobody approved a policy for {party}: move the file away and apply it as a new policy")]
    Unapproved { path: PathBuf, party: MemberId },
    #[error("{path}: expected one file for each partner, named by its code, such as DE.cedar")]
    Name { path: PathBuf },
    /// It cannot be read or written.
    #[error(transparent)]
    Access(InternalError),
}

/// The policies and clearances that two people approved.
///
/// INVARIANT: they come from the store alone. No file changes them, or prevents the start.
///
/// # Errors
/// The store cannot be read.
#[boxed]
pub async fn load_policies(store: &NationalStore) -> Result<(PolicySet, Option<People>), InternalError> {
    let (mut policies, mut people) = (Vec::new(), None);
    for PolicyVersion { party, text, .. } in store.policies().all_current().await.map_err(InternalError::Store)? {
        // The clearances are stored as the policy for this member's own code.
        if party == store.member() {
            let read = People::from_json(text.as_bytes());
            people = Some(read.map_err(|e| InternalError::Corrupt { what: "clearances", problem: e.to_string() })?);
        } else {
            let read = PartnerPolicy::parse(party, &text);
            policies
                .push(read.map_err(|e| InternalError::Corrupt { what: "policy", problem: format!("{party}: {e}") })?);
        }
    }
    Ok((PolicySet::new(policies), people))
}

/// Writes the missing copies of the approved policies, and compares the other files with them.
pub(super) fn check_files(folder: &Path, approved: &[PolicyVersion]) -> Result<(), PolicyFilesError> {
    let unreadable = |source| InternalError::PolicyFile { path: folder.to_owned(), source };
    fs::create_dir_all(folder).map_err(unreadable)?;
    let mut wrong = Vec::new();
    for policy in approved {
        let path = policy_path(folder, policy.party);
        if !path.exists() {
            wrong.extend(write_atomically(&path, &policy.text).err().map(WrongFile::Access));
        }
    }
    let entries = fs::read_dir(folder).map_err(unreadable)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = entries.collect::<Result<Vec<_>, _>>().map_err(unreadable)?;
    paths.retain(|path| path.extension().is_some_and(|e| e == "cedar"));
    paths.sort();
    wrong.extend(paths.into_iter().filter_map(|path| compare(path, approved).err()));
    if wrong.is_empty() { Ok(()) } else { Err(PolicyFilesError::Files(wrong)) }
}

fn compare(path: PathBuf, approved: &[PolicyVersion]) -> Result<(), WrongFile> {
    let party = path.file_stem().and_then(|s| s.to_str()).and_then(|s| s.parse::<MemberId>().ok());
    let Some(party) = party else { return Err(WrongFile::Name { path }) };
    let Some(policy) = approved.iter().find(|policy| policy.party == party) else {
        return Err(WrongFile::Unapproved { path, party });
    };
    match has_text(&path, &policy.text) {
        Ok(true) => Ok(()),
        Ok(false) => Err(WrongFile::Changed { path, version: policy.ordinal }),
        Err(source) => Err(WrongFile::Access(InternalError::PolicyFile { path, source })),
    }
}

fn has_text(path: &Path, text: &str) -> io::Result<bool> {
    let found = fs::metadata(path)?;
    Ok(found.is_file() && found.len() == text.len() as u64 && fs::read(path)? == text.as_bytes())
}

pub(super) fn policy_path(folder: &Path, party: MemberId) -> PathBuf {
    folder.join(format!("{party}.cedar"))
}

pub(super) fn write_atomically(path: &Path, text: &str) -> Result<(), InternalError> {
    let fail = |source| InternalError::PolicyFile { path: path.to_owned(), source };
    fs::create_dir_all(file::folder_of(path)).map_err(fail)?;
    file::write(path, text.as_bytes(), file::ORDINARY).map_err(fail)
}
