//! The history of the list in memory, and what it has changed in each dossier, so that each text is read once.

use std::collections::{BTreeMap, BTreeSet};

use comity_consensus::Consensus;
use comity_core::list::{DecidedBy, EntryId, ListState, Publication, PublishedEvent};
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::Hex32;
use comity_dossier::{Change, IssuedDossier, ListHistory};

use crate::error::InternalError;

const LEAVES_PER_STEP: u64 = 200;
/// A full page of tasks must fit into one answer.
const CHANGE_MAX_CHARS: usize = 1_200;

#[derive(Debug)]
pub(super) struct ListChanges {
    pub(super) history: ListHistory,
    /// How many publications were read.
    size: u64,
    annulled: BTreeSet<EntryId>,
    /// The digests of the texts that motions have erased.
    erased: BTreeSet<Hex32>,
    /// Whether a text had not arrived, so that all must be read again.
    is_incomplete: bool,
    found: BTreeMap<IssuedDossier, Vec<Change>>,
}

impl ListChanges {
    pub(super) fn new(genesis: &Genesis) -> Self {
        Self {
            history: ListHistory::new(genesis),
            size: 0,
            annulled: BTreeSet::new(),
            erased: BTreeSet::new(),
            is_incomplete: false,
            found: BTreeMap::new(),
        }
    }

    pub(super) fn of(&mut self, dossier: IssuedDossier) -> Vec<Change> {
        let compare = |dossier: &IssuedDossier| dossier.changes(&self.history, &self.annulled, CHANGE_MAX_CHARS);
        self.found.entry(dossier).or_insert_with_key(compare).clone()
    }

    /// Reads the new publications.
    pub(super) async fn catch_up(&mut self, consensus: &Consensus, genesis: &Genesis) -> Result<(), InternalError> {
        let size = consensus.read(|list| self.forget_erased(list, genesis));
        while self.size < size {
            let end = size.min(self.size + LEAVES_PER_STEP);
            let step = consensus.read(|list| Vec::from_iter((self.size..end).filter_map(|leaf| self.read(list, leaf))));
            let digests = Vec::from_iter(step.iter().filter_map(|(.., digest)| *digest));
            let texts = BTreeMap::from_iter(consensus.public_texts(&digests).await.map_err(InternalError::List)?);
            self.is_incomplete |= digests.iter().any(|digest| !texts.contains_key(digest));
            for (leaf, publication, digest) in step {
                let text = digest.and_then(|digest| texts.get(&digest));
                self.history.push(leaf, publication, text.map(|text| text.bytes.as_slice()));
                self.found.clear();
            }
            self.size = end;
        }
        Ok(())
    }

    /// INVARIANT: no task quotes an erased text, so an erasure empties this. Returns the size of the public log.
    fn forget_erased(&mut self, list: &ListState, genesis: &Genesis) -> u64 {
        let size = list.public_log().size();
        if size > self.size || self.is_incomplete {
            let ids = list.entries_after(None).map(|entry| &entry.id);
            let annulled = BTreeSet::from_iter(ids.filter(|id| list.is_annulled(id)).cloned());
            let mut erased = self.erased.clone();
            erased.extend(list.erased_by_motion(self.size..size));
            if self.is_incomplete || annulled != self.annulled || erased != self.erased {
                *self = Self { annulled, erased, ..Self::new(genesis) };
            }
        }
        size
    }

    /// A publication that can give a task, and the digest of its text if that may be quoted.
    fn read(&self, list: &ListState, leaf: u64) -> Option<(u64, Publication, Option<Hex32>)> {
        let publication = Publication::from_bytes(list.publication(leaf)?).ok()?;
        let digest = match (&publication.event, &publication.by) {
            // Measures come and go without a bearing on the authority's case.
            (PublishedEvent::MeasureAttached { .. } | PublishedEvent::MeasureEnded { .. }, _) => return None,
            (event, DecidedBy::Ballot(decided)) if event.entry().is_some_and(|id| !list.is_without_text(id)) => {
                Some(decided.public_part).filter(|digest| !self.erased.contains(digest))
            }
            _ => None,
        };
        Some((leaf, publication, digest))
    }
}
