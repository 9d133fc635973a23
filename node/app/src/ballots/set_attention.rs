//! Finds the items of a set that an approver should look at first.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::action::CommandAction;
use comity_core::approval::Attention;
use comity_core::canonical::{self, Hex32};
use comity_core::common_words::{common_words, in_public};
use comity_core::gaps::has_only_common_grounds;
use comity_core::list::{Ballot, BallotId, EntryId, Motion};
use comity_core::proposal::{Proposal, PublicPart};
use comity_core::reason::Reason;
use comity_core::same_subject::Profile;
use comity_core::usual_marking::UsualMarking;
use comity_core::{SpiffeId, sha256};

use crate::ballots::Ballots;
use crate::ballots::duplicates::{Duplicates, duplicates};
use crate::ballots::entry_attention::GapsOfEntries;
use crate::ballots::listed_already::record;
use crate::ballots::set_items::{Next, SetItem};
use crate::error::{AppError, InternalError};
use crate::records::notes::{JoinedByName, LeftOut, Struck};

/// How much of the words from an assessment is quoted.
const WORDS_MAX_CHARS: usize = 200;

/// The notes on the drafts of a set, by their ids.
struct DraftNotes {
    struck: BTreeMap<String, Struck>,
    joined: BTreeMap<String, JoinedByName>,
    left_out: BTreeMap<String, LeftOut>,
}

impl Ballots {
    /// The items that need attention, by their number. `items` are all items of a set.
    pub(crate) async fn attention(
        &self,
        (reader, requester): (&SpiffeId, &SpiffeId),
        items: &[SetItem],
        gaps: &GapsOfEntries,
    ) -> Result<BTreeMap<usize, Vec<Attention>>, AppError> {
        let mut reviews = self.against_reviews(reader, items, gaps).await?;
        let duplicates = self.duplicates_among(items).await?;
        let mut on_drafts = self.draft_notes(items).await?;
        let usual = UsualMarking::of(items.iter().filter_map(|item| Some(&item.proposal.as_ref()?.marking)));
        let submitted = items.iter().filter(|item| item.prepared().is_some());
        let submitted = Vec::from_iter(submitted.map(|item| (&item.action, item.part.as_ref())));
        let (mut found, mut cautions) = (BTreeMap::new(), self.cautions_of_all(reader, &submitted).await?.into_iter());
        for item in items {
            let attention: Vec<Attention> = match &item.next {
                Next::Fail(error) => vec![self.why_it_fails(item, error)],
                Next::Submit(_) => {
                    let secret = item.proposal.as_ref().and_then(secret_words);
                    let duplicates = duplicates.get(&item.number).into_iter().flatten().cloned();
                    let changed = item.has_changed.then_some(Attention::ChangedAndSubmitted);
                    let by_mistake = taken_along(item, requester, &usual);
                    let notes = self.notes_on(item, &mut on_drafts).await?;
                    let own_list = self.against_own_list(&item.action, gaps).await?;
                    let found = changed
                        .into_iter()
                        .chain(own_list)
                        .chain(by_mistake)
                        .chain(secret)
                        .chain(duplicates)
                        .chain(notes);
                    let found = found.chain(reviews.remove(&item.number).into_iter().flatten());
                    let found =
                        found.chain(self.own_measure_left(&item.action)).chain(self.against_delisting(&item.action));
                    cautions.next().into_iter().flatten().chain(found).chain(no_own_reasons(item)).collect()
                }
                Next::Unconfirmed => vec![Attention::ChangedAndSubmitted],
                Next::Accepted { .. } | Next::Nothing => Vec::new(),
            };
            if !attention.is_empty() {
                found.insert(item.number, attention);
            }
            // Comparing the words of 1,000 texts must not block the runtime.
            tokio::task::yield_now().await;
        }
        Ok(found)
    }

    fn why_it_fails(&self, item: &SetItem, error: &AppError) -> Attention {
        let (reason, ballot) = (error.reason(), item.ballot.as_ref());
        let outcome = ballot.and_then(|ballot| ballot.state.outcome());
        match (reason, outcome, ballot.and_then(|ballot| ballot.votes.get(&self.members.member()))) {
            (Reason::VersionChanged, ..) => Attention::Changed,
            (Reason::BallotClosed, Some(outcome), _) => Attention::BallotClosed { outcome },
            (Reason::AlreadyVoted, _, Some(vote)) => Attention::VotedSince { choice: vote.choice },
            _ => Attention::CannotBeDone { reason, message: error.to_string() },
        }
    }

    async fn draft_notes(&self, items: &[SetItem]) -> Result<DraftNotes, AppError> {
        let submitted = items.iter().filter(|item| matches!(item.next, Next::Submit(_)));
        let drafts = Vec::from_iter(submitted.filter_map(|item| tabled_draft(&item.action)));
        Ok(DraftNotes {
            struck: self.records.note_of_each(&drafts).await?,
            joined: self.records.note_of_each(&drafts).await?,
            left_out: self.records.note_of_each(&drafts).await?,
        })
    }

    /// What this node remembers of the draft that an item tables, or of the measure that it attaches.
    async fn notes_on(&self, item: &SetItem, notes: &mut DraftNotes) -> Result<Vec<Attention>, AppError> {
        let (CommandAction::Table { proposal, version, .. }, Some(part)) = (&item.action, &item.part) else {
            return Ok(self
                .typed_date(&item.action)
                .await?
                .into_iter()
                .chain(self.replaced_by(&item.action).await?)
                .collect());
        };
        let key = proposal.to_string();
        let struck = notes.struck.remove(&key).filter(|struck| struck.version == *version);
        let joined = notes.joined.remove(&key).into_iter().flat_map(|note| note.pairs);
        let has = |record| part.subject.source_records.contains(&record);
        let joined = joined.filter_map(|(a, b)| {
            let attention = Attention::JoinedByName { a: a.to_string(), b: b.to_string() };
            (has(a) && has(b)).then_some(attention)
        });
        let left_out = notes.left_out.get(&key).zip(item.proposal.as_ref());
        let was_left_out = left_out.is_some_and(|(note, draft)| note.holds_for(&draft.marking));
        Ok(struck
            .map(|Struck { approval, .. }| Attention::StruckBefore { approval })
            .into_iter()
            .chain(was_left_out.then_some(Attention::LeftOutBefore))
            .chain(joined)
            .collect())
    }

    /// The second listings among the items that would list a subject.
    async fn duplicates_among(&self, items: &[SetItem]) -> Result<Duplicates, AppError> {
        let listings: Vec<&SetItem> = items.iter().filter(|item| is_listing(item)).collect();
        if listings.is_empty() {
            return Ok(Duplicates::default());
        }
        let own: BTreeSet<BallotId> = listings.iter().filter_map(|item| Some(item.ballot.as_ref()?.id)).collect();
        let (entries, ballots) = self.consensus.read(|list| {
            let entries = list.entries_after(None).filter(|entry| entry.is_listed());
            let entries: Vec<(EntryId, Hex32)> = entries.map(|entry| (entry.id.clone(), entry.public_part)).collect();
            let ballots =
                list.open_ballots().filter(|it| matches!(it.motion, Motion::List { .. }) && !own.contains(&it.id));
            (entries, ballots.map(|ballot| (ballot.id, ballot.public_part)).collect::<Vec<_>>())
        });
        let actions: Vec<_> = listings.iter().map(|item| (item.number, &item.action, item.part.is_some())).collect();
        let compared = Hex32(sha256(&canonical::to_vec(&(actions, &entries, &ballots))));
        if let Some(found) = self.last_comparison.get(compared) {
            return Ok(found);
        }
        let digests: Vec<Hex32> = entries.iter().map(|it| it.1).chain(ballots.iter().map(|it| it.1)).collect();
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let is_complete = texts.len() == digests.len();
        let own: Vec<(usize, PublicPart)> =
            listings.iter().filter_map(|item| Some((item.number, item.part.clone()?))).collect();
        let compare = move || {
            let part_of = |digest: &Hex32| PublicPart::from_json(&texts.get(digest)?.bytes).ok();
            let name = |part: &PublicPart| part.subject.primary_name().to_owned();
            let mut subjects = Vec::new();
            for (entry, part) in entries.into_iter().filter_map(|(entry, digest)| Some((entry, part_of(&digest)?))) {
                subjects
                    .push((Profile::of_entry(&entry, &part), Attention::ListedAlready { entry, name: name(&part) }));
            }
            for (ballot, part) in ballots.into_iter().filter_map(|(ballot, digest)| Some((ballot, part_of(&digest)?))) {
                let profile = Profile::of_part(record("ballot", ballot.to_string())?, &part);
                subjects.push((profile, Attention::TabledAlready { ballot, name: name(&part) }));
            }
            for (item, part) in own {
                // Two records of one list count as different subjects, so each item is a list of its own.
                let profile = Profile::of_part(record(&format!("item-{item}"), item.to_string())?, &part);
                subjects.push((profile, Attention::SameSubject { item, name: name(&part) }));
            }
            Ok::<_, AppError>(duplicates(subjects))
        };
        let found =
            tokio::task::spawn_blocking(compare).await.map_err(|error| InternalError::Stopped(error.to_string()))??;
        // A text that has not arrived yet may be a duplicate.
        if is_complete {
            self.last_comparison.keep(compared, Arc::clone(&found));
        }
        Ok(found)
    }
}

fn tabled_draft(action: &CommandAction) -> Option<String> {
    let CommandAction::Table { proposal, .. } = action else { return None };
    Some(proposal.to_string())
}

/// It does not depend on `next`, so that a page of a few items has the same answer as all of them.
fn is_listing(item: &SetItem) -> bool {
    let is_open_listing =
        |ballot: &Ballot| matches!(ballot.motion, Motion::List { .. }) && ballot.state.outcome().is_none();
    let lists = (matches!(item.action, CommandAction::Vote { .. })
        && item.ballot.as_ref().is_some_and(is_open_listing))
        || matches!(item.action, CommandAction::Table { amends: None, .. });
    lists && item.state.is_open() && !item.has_changed
}

/// The signs that a filter has taken a draft along.
fn taken_along(item: &SetItem, requester: &SpiffeId, usual: &UsualMarking) -> Vec<Attention> {
    let marking = item.proposal.as_ref().map(|proposal| &proposal.marking).filter(|it| usual.is_exceeded_by(it));
    let author = item.author.as_ref().filter(|author| *author != requester);
    let higher = marking.map(|marking| Attention::HigherMarking { marking: marking.to_string() });
    higher.into_iter().chain(author.map(|author| Attention::OtherAuthor { author: author.to_string() })).collect()
}

fn no_own_reasons(item: &SetItem) -> Option<Attention> {
    let part = item.part.as_ref().filter(|part| is_listing(item) && part.incidents.is_empty())?;
    has_only_common_grounds(&part.statement_of_case).then_some(Attention::NoOwnReasons)
}

fn secret_words(proposal: &Proposal) -> Option<Attention> {
    if proposal.assessment.is_none() && proposal.sources.is_empty() {
        return None;
    }
    let words = in_public(proposal, &common_words(proposal)).into_iter().next()?;
    Some(Attention::SecretWords { words: words.chars().take(WORDS_MAX_CHARS).collect() })
}
