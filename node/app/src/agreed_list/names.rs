//! The names of the list's subjects in memory, so that a search reads no texts.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use comity_consensus::Consensus;
use comity_core::list::consolidated_text::Lineage;
use comity_core::list::{Entry, EntryId, EntryStatus, ListState, Mergers};
use comity_core::official::same_subject::{Decision, Profile};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::{SourceRecord, Subject};
use comity_core::values::canonical::Hex32;
use comity_names::NameIndex;
use tokio::sync::Mutex;

use crate::agreed_list::duplicates::duplicates;
use crate::error::InternalError;

const ENTRIES_PER_STEP: usize = 200;

/// With the size of the public log at which they were last found to be current.
#[derive(Default)]
pub(super) struct KeptNames(Mutex<(u64, Arc<AgreedNames>)>);

#[derive(Default)]
pub(crate) struct AgreedNames {
    all: Vec<NamedEntry>,
    /// Texts that had not arrived.
    missing: Vec<Hex32>,
    pub(crate) index: NameIndex,
    /// In the order of the index. An entry that is on the list has a profile, which includes what was merged into it.
    pub(crate) indexed: Vec<(NamedEntry, Option<Profile>)>,
    /// The profiles of the delisted entries that were not annulled.
    pub(crate) delisted: Vec<Profile>,
    duplicates: OnceLock<Vec<[EntryId; 2]>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct NamedEntry {
    pub(crate) id: EntryId,
    pub(crate) status: EntryStatus,
    pub(crate) text: Hex32,
    lineage: Lineage,
}

impl KeptNames {
    pub(super) async fn get(&self, consensus: &Consensus) -> Result<Arc<AgreedNames>, InternalError> {
        let mut kept = self.0.lock().await;
        let (size, names) = &mut *kept;
        let has_arrived = !names.missing.is_empty() && !parts(consensus, &names.missing).await?.is_empty();
        let newer = consensus.read(|list| {
            let now = list.public_log().size();
            (has_arrived || now != *size).then(|| (now, entries(list)))
        });
        if let Some((now, all)) = newer {
            if has_arrived || all != names.all {
                *names = Arc::new(AgreedNames::read(consensus, all).await?);
            }
            *size = now;
        }
        Ok(Arc::clone(names))
    }
}

/// INVARIANT: an entry whose text is erased is never found, even if this node has not deleted that yet.
fn entries(list: &ListState) -> Vec<NamedEntry> {
    let mergers = list.mergers();
    let all = list.entries_after(None).filter(|entry| entry.is_listed() || !list.is_without_text(&entry.id));
    all.map(|entry| NamedEntry::of(list, &mergers, entry)).collect()
}

async fn parts(consensus: &Consensus, digests: &[Hex32]) -> Result<HashMap<Hex32, PublicPart>, InternalError> {
    let texts = consensus.public_texts(digests).await.map_err(InternalError::List)?;
    Ok(texts
        .into_iter()
        .filter_map(|(digest, text)| Some((digest, PublicPart::from_json(&text.bytes).ok()?)))
        .collect())
}

impl AgreedNames {
    async fn read(consensus: &Consensus, all: Vec<NamedEntry>) -> Result<Self, InternalError> {
        let mut names = Self::default();
        for step in all.chunks(ENTRIES_PER_STEP) {
            let digests: Vec<Hex32> = step.iter().flat_map(|entry| entry.lineage.texts()).collect();
            let parts = parts(consensus, &digests).await?;
            names.missing.extend(digests.into_iter().filter(|digest| !parts.contains_key(digest)));
            for (entry, mut subject) in step.iter().filter_map(|entry| Some((entry, entry.subject_in(&parts)?))) {
                names.index.add(&subject);
                let merged = entry.lineage.merged_texts().iter().filter_map(|text| parts.get(text));
                subject.source_records.extend(merged.flat_map(|part| part.subject.source_records.clone()));
                let profile = (entry.status == EntryStatus::Listed).then(|| Profile::of_subject(&entry.id, &subject));
                let is_delisted = matches!(entry.status, EntryStatus::Delisted { .. });
                names.delisted.extend(is_delisted.then(|| Profile::of_subject(&entry.id, &subject)));
                names.indexed.push((entry.clone(), profile));
            }
        }
        Ok(Self { all, ..names })
    }

    /// How many entries cannot be found, because this node lacks their texts.
    pub(crate) fn left_out(&self) -> usize {
        self.all.len() - self.indexed.len()
    }

    /// The profiles of the entries that are on the list.
    pub(crate) fn profiles(&self) -> impl Iterator<Item = &Profile> {
        self.indexed.iter().filter_map(|(_, profile)| profile.as_ref())
    }

    /// The pairs of listed entries that seem to be about one subject. The first call compares all names, and blocks.
    pub(crate) fn duplicates(&self) -> &[[EntryId; 2]] {
        self.duplicates.get_or_init(|| duplicates(self.profiles()))
    }

    /// Makes decisions about merged entries count for the entries that they were merged into.
    pub(crate) fn for_survivors(&self, mut decisions: Vec<Decision>) -> Vec<Decision> {
        let merged = self.all.iter().filter_map(|entry| match &entry.status {
            EntryStatus::Merged { into, .. } => Some((entry.id.clone(), into.clone())),
            EntryStatus::Listed | EntryStatus::Delisted { .. } => None,
        });
        let mergers: Mergers = merged.collect();
        for record in decisions.iter_mut().flat_map(|decision| [&mut decision.a, &mut decision.b]) {
            if let Some(entry) = record.entry() {
                *record = SourceRecord::of_entry(mergers.survivor(&entry));
            }
        }
        decisions.retain(|decision| decision.a != decision.b);
        decisions
    }
}

impl NamedEntry {
    pub(super) fn of(list: &ListState, mergers: &Mergers, entry: &Entry) -> Self {
        let lineage = Lineage::of(list, mergers, entry);
        Self { id: entry.id.clone(), status: entry.status.clone(), text: entry.public_part, lineage }
    }

    /// Whether a merged entry would undo an amendment without these texts.
    pub(crate) async fn needs(&self, consensus: &Consensus, texts: &[Hex32]) -> Result<bool, InternalError> {
        let mut parts = self.parts(consensus).await?;
        let with_them = self.subject_in(&parts);
        parts.retain(|digest, _| !texts.contains(digest));
        Ok(self.subject_in(&parts).is_some_and(|without| Some(without) != with_them))
    }

    /// As it was indexed.
    pub(crate) async fn subject(&self, consensus: &Consensus) -> Result<Option<Subject>, InternalError> {
        Ok(self.subject_in(&self.parts(consensus).await?))
    }

    pub(super) fn subject_in(&self, parts: &HashMap<Hex32, PublicPart>) -> Option<Subject> {
        Some(self.lineage.whole_text(|digest| parts.get(&digest).cloned())?.screened_subject())
    }

    async fn parts(&self, consensus: &Consensus) -> Result<HashMap<Hex32, PublicPart>, InternalError> {
        parts(consensus, &Vec::from_iter(self.lineage.texts())).await
    }
}
