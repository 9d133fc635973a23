//! Verifies and publishes a growing list repeatedly.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use comity_core::list::export::{CheckedBefore, KnownVoterRule, UnprovenExport};
use comity_core::members::genesis::Genesis;

use crate::error::PublishError;
use crate::folder::{How, PublishResult, replace};
use crate::folder_state::KnownFolder;
use crate::proven::ProvenList;
use crate::replaced::PublicationCache;

/// A growing list that is verified repeatedly. It stays in memory, so that only new publications are read.
#[derive(Debug)]
pub struct FollowedList {
    genesis: Arc<Genesis>,
    known: KnownVoterRule,
    proven: Option<ProvenList>,
    /// The part of the list that was already verified, if known.
    checked: Option<CheckedBefore>,
}

impl FollowedList {
    /// `checked` is the part of the list that this machine has already verified.
    pub fn new(genesis: &Arc<Genesis>, known: KnownVoterRule, checked: Option<CheckedBefore>) -> Self {
        Self { genesis: Arc::clone(genesis), known, proven: None, checked }
    }

    /// What the reader knew before it verified the list.
    pub const fn known(&self) -> &KnownVoterRule {
        &self.known
    }

    /// Verifies an export. Signatures that were checked before are skipped.
    ///
    /// # Errors
    /// The export is not valid.
    pub fn prove(&mut self, export: Vec<u8>) -> Result<&ProvenList, UnprovenExport> {
        let checked = self.checked().cloned();
        let from_its_beginning =
            |export: &[u8]| ProvenList::after(export, &self.genesis, &self.known, checked.as_ref());
        let proven = match self.proven.take() {
            None => from_its_beginning(&export),
            Some(proven) => match proven.newer(export) {
                Ok(newer) => proven.with(newer, &self.known),
                Err(export) => {
                    drop(proven);
                    from_its_beginning(&export)
                }
            },
        }?;
        self.checked = None;
        Ok(self.proven.insert(proven.without_annulled_texts()))
    }

    /// The verified state, to be saved for the next run. This takes a moment, so call it after publishing.
    pub fn checked(&mut self) -> Option<&CheckedBefore> {
        if self.checked.is_none() {
            self.checked = self.proven.as_ref().map(ProvenList::checked);
        }
        self.checked.as_ref()
    }
}

/// A folder into which one list is published repeatedly.
#[derive(Debug)]
pub struct FollowedFolder {
    dir: PathBuf,
    ready: PublicationCache,
    /// Prepares the next publication in the background.
    preparing: Option<JoinHandle<PublicationCache>>,
}

impl FollowedFolder {
    /// `known` is the state of the folder when this machine last published it.
    pub fn new(dir: &Path, known: Option<KnownFolder>) -> Self {
        Self { dir: dir.to_owned(), ready: PublicationCache { known, ..PublicationCache::default() }, preparing: None }
    }

    /// As [`crate::publish_after`].
    ///
    /// # Errors
    /// Nothing was published.
    pub fn publish(&mut self, proven: &ProvenList, how: How) -> Result<PublishResult, PublishError> {
        self.prepare();
        let (published, replaced) = replace(&self.dir, proven, how, &mut self.ready)?;
        self.preparing = Some(thread::spawn(move || replaced.into_prepared()));
        Ok(published)
    }

    /// The published state, to be saved for the next run. Waits until the next publication is prepared.
    pub fn known(&mut self) -> Option<&KnownFolder> {
        self.prepare();
        self.ready.known.as_ref()
    }

    /// Removes the second folder, and returns the published state, to be saved for the next run.
    pub fn end(mut self) -> Option<KnownFolder> {
        self.prepare();
        std::mem::take(&mut self.ready).remove_second_folder(&self.dir)
    }

    fn prepare(&mut self) {
        if let Some(preparing) = self.preparing.take() {
            self.ready = preparing.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        }
    }
}

impl Drop for FollowedFolder {
    /// Removes the second folder.
    fn drop(&mut self) {
        if let Some(preparing) = self.preparing.take() {
            // If the thread panicked, the next publication removes its files.
            let _ = preparing.join();
        }
    }
}
