//! The names of the list's subjects in memory, so that a search reads no texts.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use comity_consensus::Consensus;
use comity_core::canonical::Hex32;
use comity_core::list::{EntryId, EntryStatus, ListState};
use comity_core::proposal::PublicPart;
use comity_core::retracted::Retracted;
use comity_core::same_subject::{Decision, Profile};
use comity_core::subject::{SourceRecord, Subject};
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
    merged: Vec<MergedEntry>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct MergedEntry {
    text: Hex32,
    /// From [`ListState::amended_since_merger`].
    amended: Vec<[Hex32; 2]>,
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
    let all = || list.entries_after(None).filter(|entry| entry.is_listed() || !list.is_without_text(&entry.id));
    let mut merged: HashMap<&EntryId, Vec<MergedEntry>> = HashMap::new();
    for entry in all().filter(|entry| matches!(entry.status, EntryStatus::Merged { .. })) {
        let last = list.after_mergers(&entry.id).unwrap_or(entry);
        let amended = list.amended_since_merger(entry);
        merged.entry(&last.id).or_default().push(MergedEntry { text: entry.public_part, amended });
    }
    let named = all().map(|entry| NamedEntry {
        id: entry.id.clone(),
        status: entry.status.clone(),
        text: entry.public_part,
        merged: merged.remove(&entry.id).unwrap_or_default(),
    });
    named.collect()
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
            let digests: Vec<Hex32> = step.iter().flat_map(NamedEntry::texts).collect();
            let parts = parts(consensus, &digests).await?;
            names.missing.extend(digests.into_iter().filter(|digest| !parts.contains_key(digest)));
            for (entry, mut subject) in step.iter().filter_map(|entry| Some((entry, entry.subject_in(&parts)?))) {
                names.index.add(&subject);
                let merged = entry.merged.iter().filter_map(|merged| parts.get(&merged.text));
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

    /// The subjects of the entries into which others were merged, as they are screened.
    pub(crate) async fn with_merged(&self, consensus: &Consensus) -> Result<HashMap<EntryId, Subject>, InternalError> {
        let mut subjects = HashMap::new();
        for entry in self.all.iter().filter(|entry| !entry.merged.is_empty()) {
            subjects.extend(entry.subject(consensus).await?.map(|subject| (entry.id.clone(), subject)));
        }
        Ok(subjects)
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
            EntryStatus::Merged { into, .. } => Some((&entry.id, into)),
            EntryStatus::Listed | EntryStatus::Delisted { .. } => None,
        });
        let merged: HashMap<&EntryId, &EntryId> = merged.collect();
        for record in decisions.iter_mut().flat_map(|decision| [&mut decision.a, &mut decision.b]) {
            while let Some(into) = record.entry().and_then(|entry| merged.get(&entry)) {
                *record = SourceRecord::of_entry(into);
            }
        }
        decisions.retain(|decision| decision.a != decision.b);
        decisions
    }
}

impl NamedEntry {
    fn texts(&self) -> Vec<Hex32> {
        let mut texts = vec![self.text];
        for merged in &self.merged {
            texts.push(merged.text);
            texts.extend(merged.amended.as_flattened());
        }
        texts
    }

    /// Whether a detail that an amendment has removed would come back from a merged entry without these texts.
    pub(crate) async fn needs(&self, consensus: &Consensus, texts: &[Hex32]) -> Result<bool, InternalError> {
        let mut parts = parts(consensus, &self.texts()).await?;
        let with_them = self.subject_in(&parts);
        parts.retain(|digest, _| !texts.contains(digest));
        Ok(self.subject_in(&parts).is_some_and(|without| Some(without) != with_them))
    }

    /// As it was indexed.
    pub(crate) async fn subject(&self, consensus: &Consensus) -> Result<Option<Subject>, InternalError> {
        Ok(self.subject_in(&parts(consensus, &self.texts()).await?))
    }

    fn subject_in(&self, parts: &HashMap<Hex32, PublicPart>) -> Option<Subject> {
        let mut subject = parts.get(&self.text)?.subject.clone();
        for MergedEntry { text, amended } in &self.merged {
            let Some(merged) = parts.get(text) else { continue };
            let mut retracted = Retracted::default();
            for (earlier, last) in amended.iter().filter_map(|[earlier, last]| parts.get(earlier).zip(parts.get(last)))
            {
                retracted.add(&earlier.subject, &last.subject);
            }
            comity_names::add_merged(&mut subject, &retracted.left_of(&merged.subject));
        }
        Some(subject)
    }
}
