//! The entries that name the subject of an annulment. The name is erased afterwards, so the node notes where it was.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{
    BallotState, Case, CaseId, DecidedBy, Entry, EntryId, Motion, PublicText, Publication, PublishedEvent,
};
use comity_core::official::same_subject::{Mention, NameDigests};
use comity_core::records::proposal::PublicPart;
use comity_core::sha256;
use comity_core::values::canonical::Hex32;
use comity_store::notes::NoteKind;
use serde::{Deserialize, Serialize};

use crate::ballots::reading::BallotReader;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::records::notes::stored::Note;

const TEXTS_PER_STEP: usize = 200;
const NOTES_MAX: usize = 10_000;

/// All have their kind as their key.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StillNamed {
    annulled: EntryId,
    /// The size of the public log at the annulment.
    since: u64,
    /// For each entry, the digests of the passages with the name. Those passages were published.
    passages: BTreeMap<EntryId, BTreeSet<Hex32>>,
    /// For the same entries, the words of the name in those passages. Notes before 0.6.0 have none.
    #[serde(default)]
    words: BTreeMap<EntryId, NameDigests>,
}

/// Where the texts of one entry have a name.
struct NameMentions {
    passages: BTreeSet<Hex32>,
    words: Option<NameDigests>,
}

impl StillNamed {
    fn into_entries(mut self) -> impl Iterator<Item = (EntryId, NameMentions)> {
        self.passages.into_iter().map(move |(id, passages)| {
            let words = self.words.remove(&id);
            (id, NameMentions { passages, words })
        })
    }
}

impl Note for StillNamed {
    const KIND: NoteKind = NoteKind::StillNamed;
}

impl BallotReader {
    /// The names of an entry's subject in all its texts, and in those of the entries that were merged into it.
    pub(super) async fn mention_of(&self, entry: &EntryId) -> Result<Mention, AppError> {
        let digests = self.consensus.read(|list| Vec::from_iter(list.texts_of(entry)));
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        Ok(mention_in(entry, texts.values()))
    }

    /// The other entries, former ones too, that name the subject of this one in any text: in a link or in prose.
    pub(crate) async fn entries_that_name(&self, entry: &EntryId) -> Result<Vec<EntryId>, AppError> {
        let own = self.consensus.read(|list| Case::of(list, &CaseId::Entry(entry.clone())).entries);
        let named = self.mentions(&self.mention_of(entry).await?).await?;
        Ok(named.into_keys().filter(|id| !own.contains(id)).collect())
    }

    /// `texts` are those that the annulment has erased.
    pub(crate) async fn note_mentions(&self, annulled: &EntryId, texts: &[PublicText]) -> Result<(), AppError> {
        let since = self.consensus.read(|list| list.entry(annulled)?.history.last().copied()).unwrap_or_default();
        let mut note =
            StillNamed { annulled: annulled.clone(), since, passages: BTreeMap::new(), words: BTreeMap::new() };
        for (id, NameMentions { passages, words }) in self.mentions(&mention_in(annulled, texts.iter())).await? {
            note.words.extend(words.map(|words| (id.clone(), words)));
            note.passages.insert(id, passages);
        }
        let notes = Vec::from_iter((!note.passages.is_empty()).then_some((StillNamed::KIND.as_str(), note)));
        self.record_notes.add_notes(&self.members.node_id()?, notes).await
    }

    /// The listed entries that still name the subjects of annulled ones, each with those. That ends when the name is
    /// gone, or when the entry's proposer reviews and keeps it, because somebody else is meant.
    /// `only_own` is for those that this member proposed.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn naming_annulled(&self, only_own: bool) -> Result<BTreeMap<EntryId, BTreeSet<EntryId>>, AppError> {
        let mut found: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for note in self.record_notes.notes::<StillNamed>(StillNamed::KIND.as_str(), NOTES_MAX).await? {
            let annulled = note.annulled.clone();
            let since = note.since;
            for (id, named) in note.into_entries() {
                let text = self.consensus.read(|list| {
                    let entry = list
                        .entry(&id)
                        .filter(|it| it.is_listed() && (!only_own || it.proposer == self.members.member()))?;
                    let later =
                        entry.history.iter().filter(|leaf| **leaf > since).filter_map(|leaf| list.publication(*leaf));
                    let mut events = later.filter_map(|bytes| Publication::from_bytes(bytes).ok());
                    let is_kept = |it: Publication| {
                        matches!(it.event, PublishedEvent::Reviewed { .. })
                            && matches!(it.by, DecidedBy::Member(by) if by.member == entry.proposer)
                    };
                    (!events.any(is_kept)).then_some(entry.public_part)
                });
                let Some(text) = text else { continue };
                if self.has_name(text, &named).await? {
                    found.entry(id).or_default().insert(annulled.clone());
                }
            }
        }
        Ok(found)
    }

    /// This member's entries whose superseded texts name the subject of an annulled one, while their last texts do not,
    /// and for which it could table the erasure now.
    pub(crate) async fn named_annulled_before(&self) -> Result<BTreeSet<(EntryId, usize)>, AppError> {
        let mut found = BTreeSet::new();
        for note in self.record_notes.notes::<StillNamed>(StillNamed::KIND.as_str(), NOTES_MAX).await? {
            for (id, named) in note.into_entries() {
                let texts = self.consensus.read(|list| {
                    list.entry(&id).filter(|entry| entry.proposer == self.members.member())?;
                    let texts = list.entry_texts(&id);
                    let motion = Motion::EraseTexts { entry: id.clone(), count: texts.superseded().try_into().ok()? };
                    // If the members have said no, asking again is no task.
                    let is_tabled =
                        || list.ballots().any(|it| it.motion == motion && it.state != BallotState::Withdrawn);
                    (list.enactable(&motion).is_ok() && !is_tabled()).then_some(texts)
                });
                let Some(texts) = texts else { continue };
                let mut are_named = Vec::new();
                for text in texts.digests.iter().skip(texts.erased) {
                    are_named.push(self.has_name(*text, &named).await?);
                }
                let is_due = are_named.pop() == Some(false) && are_named.contains(&true);
                found.extend(is_due.then_some((id, texts.superseded())));
            }
        }
        Ok(found)
    }

    async fn has_name(&self, text: Hex32, named: &NameMentions) -> Result<bool, AppError> {
        let Ok(part) = PublicPart::from_json(&self.agreed_list.public_bytes(text).await?) else { return Ok(false) };
        Ok(named.words.as_ref().is_some_and(|words| words.are_in(&part))
            || Mention::passages(&part).any(|passage| named.passages.contains(&digest(passage))))
    }

    /// Reads every text that is kept of every entry.
    async fn mentions(&self, mention: &Mention) -> Result<BTreeMap<EntryId, NameMentions>, AppError> {
        let mut found = BTreeMap::new();
        let mut after = None;
        loop {
            let step = self.consensus.read(|list| {
                let kept = |entry: &Entry| {
                    let texts = list.entry_texts(&entry.id);
                    (entry.id.clone(), Vec::from_iter(texts.digests.into_iter().skip(texts.erased)))
                };
                let entries = list.entries_after(after.as_ref()).filter(|it| !list.is_annulled(&it.id));
                Vec::from_iter(entries.take(TEXTS_PER_STEP).map(kept))
            });
            let Some((last, _)) = step.last() else { return Ok(found) };
            after = Some(last.clone());
            let digests = Vec::from_iter(step.iter().flat_map(|(_, digests)| digests).copied());
            let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
            for (id, digests) in step {
                let parts =
                    Vec::from_iter(digests.iter().filter_map(|it| PublicPart::from_json(&texts.get(it)?.bytes).ok()));
                let passages = BTreeSet::from_iter(parts.iter().flat_map(|it| mention.in_text(it)).map(digest));
                if !passages.is_empty() {
                    found
                        .insert(id, NameMentions { passages, words: Some(mention.digests_in(&parts, fresh::salt()?)) });
                }
                tokio::task::yield_now().await;
            }
        }
    }
}

fn mention_in<'a>(entry: &EntryId, texts: impl Iterator<Item = &'a PublicText>) -> Mention {
    let subjects = Vec::from_iter(texts.filter_map(|text| Some(PublicPart::from_json(&text.bytes).ok()?.subject)));
    Mention::of(entry, &subjects)
}

fn digest(passage: &str) -> Hex32 {
    Hex32(sha256(passage.as_bytes()))
}
