//! The entries that name the subject of an annulment. The name is erased afterwards, so the node notes where it was.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::canonical::Hex32;
use comity_core::list::{BallotState, Entry, EntryId, ListState, Motion, PublicText, Publication, PublishedEvent};
use comity_core::proposal::PublicPart;
use comity_core::same_subject::Mention;
use comity_core::sha256;
use serde::{Deserialize, Serialize};

use crate::ballots::Ballots;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::notes::Note;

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
}

impl Note for StillNamed {
    const KIND: &'static str = "still_named";
}

impl Ballots {
    /// The listed entries that name the subject of this one, in a link or in prose.
    pub(crate) async fn entries_that_name(&self, entry: &EntryId) -> Result<Vec<EntryId>, AppError> {
        let digests = self.consensus.read(|list| Vec::from_iter(list.texts_of(entry)));
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let listed = |_: &ListState, entry: &Entry| Vec::from_iter(entry.is_listed().then_some(entry.public_part));
        Ok(self.mentions(entry, &Vec::from_iter(texts.into_values()), listed).await?.into_keys().collect())
    }

    /// `texts` are those that the annulment has erased.
    pub(crate) async fn note_mentions(&self, annulled: &EntryId, texts: &[PublicText]) -> Result<(), AppError> {
        let since = self.consensus.read(|list| list.entry(annulled)?.history.last().copied()).unwrap_or_default();
        let passages = self.mentions(annulled, texts, |list, entry| list.entry_texts(&entry.id).digests).await?;
        let note = StillNamed { annulled: annulled.clone(), since, passages };
        let notes = Vec::from_iter((!note.passages.is_empty()).then_some((StillNamed::KIND, note)));
        self.records.add_notes(&self.members.node_id()?, notes).await
    }

    /// The listed entries that still name the subjects of annulled ones, each with those. That ends when the passages are amended, or
    /// when the entry is reviewed and kept, because somebody else was meant. `only_own` is for those that this member proposed.
    ///
    /// # Errors
    /// A store cannot be read.
    #[boxed]
    pub async fn naming_annulled(&self, only_own: bool) -> Result<BTreeMap<EntryId, BTreeSet<EntryId>>, AppError> {
        let mut found: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for StillNamed { annulled, since, passages } in self.records.notes(StillNamed::KIND, NOTES_MAX).await? {
            for (id, passages) in passages {
                let text = self.consensus.read(|list| {
                    let entry = list
                        .entry(&id)
                        .filter(|it| it.is_listed() && (!only_own || it.proposer == self.members.member()))?;
                    let later =
                        entry.history.iter().filter(|leaf| **leaf > since).filter_map(|leaf| list.publication(*leaf));
                    let mut events = later.filter_map(|bytes| Publication::from_bytes(bytes).ok());
                    (!events.any(|it| matches!(it.event, PublishedEvent::Reviewed { .. }))).then_some(entry.public_part)
                });
                let Some(text) = text else { continue };
                if self.has_any(text, &passages).await? {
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
        for StillNamed { passages, .. } in self.records.notes(StillNamed::KIND, NOTES_MAX).await? {
            for (id, passages) in passages {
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
                    are_named.push(self.has_any(*text, &passages).await?);
                }
                let is_due = are_named.pop() == Some(false) && are_named.contains(&true);
                found.extend(is_due.then_some((id, texts.superseded())));
            }
        }
        Ok(found)
    }

    async fn has_any(&self, text: Hex32, passages: &BTreeSet<Hex32>) -> Result<bool, AppError> {
        let part = PublicPart::from_json(&self.agreed_list.public_bytes(text).await?);
        Ok(part.iter().flat_map(Mention::passages).any(|passage| passages.contains(&digest(passage))))
    }

    /// `searched` are the texts of another entry in which the name is looked for.
    async fn mentions(
        &self,
        of: &EntryId,
        texts: &[PublicText],
        searched: fn(&ListState, &Entry) -> Vec<Hex32>,
    ) -> Result<BTreeMap<EntryId, BTreeSet<Hex32>>, AppError> {
        let subjects =
            Vec::from_iter(texts.iter().filter_map(|text| Some(PublicPart::from_json(&text.bytes).ok()?.subject)));
        let (mention, mut found, mut after) = (Mention::of(of, &subjects), BTreeMap::new(), None);
        loop {
            let step = self.consensus.read(|list| {
                let others = list.entries_after(after.as_ref()).filter(|it| it.id != *of && !list.is_annulled(&it.id));
                Vec::from_iter(others.take(TEXTS_PER_STEP).map(|entry| (entry.id.clone(), searched(list, entry))))
            });
            let Some((last, _)) = step.last() else { return Ok(found) };
            after = Some(last.clone());
            let digests = Vec::from_iter(step.iter().flat_map(|(_, digests)| digests).copied());
            let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
            for (id, digests) in step {
                let parts =
                    Vec::from_iter(digests.iter().filter_map(|it| PublicPart::from_json(&texts.get(it)?.bytes).ok()));
                let passages = BTreeSet::from_iter(parts.iter().flat_map(|it| mention.in_text(it)).map(digest));
                found.extend((!passages.is_empty()).then_some((id, passages)));
                tokio::task::yield_now().await;
            }
        }
    }
}

fn digest(passage: &str) -> Hex32 {
    Hex32(sha256(passage.as_bytes()))
}
