//! Finds the items of a batch that an approver should look at first.

use std::collections::BTreeMap;

use comity_core::SpiffeId;
use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::usual_marking::UsualMarking;
use comity_core::messages::reason::Reason;
use comity_core::official::gaps::has_only_common_grounds;

use crate::ballots::batches::batch_comparison::is_listing;
use crate::ballots::cautions::BallotCautions;
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::ballots::cautions::texts::secret_words;
use crate::ballots::last_comparison::Comparison;
use crate::ballots::planning::batch_items::{BatchItem, Next};
use crate::ballots::planning::plans::CommandPlan;
use crate::error::AppError;
use crate::records::notes::stored::{ExcludedFromBatch, JoinedByName, LeftOut};

/// The notes on the drafts of a batch, by their ids.
struct DraftNotes {
    struck: BTreeMap<String, ExcludedFromBatch>,
    joined: BTreeMap<String, JoinedByName>,
    left_out: BTreeMap<String, LeftOut>,
}

impl BallotCautions {
    /// The items that need attention, by their number. `items` are some or all of the batch that was compared.
    pub(crate) async fn attention(
        &self,
        (reader, requester): (&SpiffeId, &SpiffeId),
        items: &[BatchItem],
        Comparison { duplicates, usual }: &Comparison,
        gaps: &GapsOfEntries,
    ) -> Result<BTreeMap<usize, Vec<CautionCode>>, AppError> {
        let mut on_drafts = self.draft_notes(items).await?;
        let submitted = items.iter().filter(|item| item.prepared().is_some());
        let submitted = Vec::from_iter(submitted.map(|item| (&item.action, item.part.as_ref())));
        let (mut found, mut cautions) = (BTreeMap::new(), self.cautions_of_all(reader, &submitted).await?.into_iter());
        for item in items {
            let attention: Vec<CautionCode> = match &item.next {
                Next::Fail(obstacle) => vec![self.why_it_fails(item, &obstacle.error)],
                Next::Planned(CommandPlan::Submit(_)) => {
                    let secret = item.proposal.as_ref().and_then(secret_words);
                    let duplicates = duplicates.get(&item.number).into_iter().flatten().cloned();
                    let changed = item.has_changed.then_some(CautionCode::ChangedAndSubmitted);
                    let by_mistake = taken_along(item, requester, usual);
                    let notes = self.notes_on(item, &mut on_drafts).await?;
                    let of_lists = self.against_official_lists(&item.action, gaps).await?;
                    let found = changed
                        .into_iter()
                        .chain(of_lists)
                        .chain(by_mistake)
                        .chain(secret)
                        .chain(duplicates)
                        .chain(notes);
                    cautions.next().into_iter().flatten().chain(found).chain(no_own_reasons(item)).collect()
                }
                Next::Unconfirmed => vec![CautionCode::ChangedAndSubmitted],
                Next::Planned(CommandPlan::Accepted(_)) | Next::Nothing => Vec::new(),
            };
            if !attention.is_empty() {
                found.insert(item.number, attention);
            }
            // Comparing the words of 1,000 texts must not block the runtime.
            tokio::task::yield_now().await;
        }
        Ok(found)
    }

    fn why_it_fails(&self, item: &BatchItem, error: &AppError) -> CautionCode {
        let (reason, ballot) = (error.reason(), item.ballot.as_ref());
        let outcome = ballot.and_then(|ballot| ballot.state.outcome());
        match (reason, outcome, ballot.and_then(|ballot| ballot.votes.get(&self.members.member()))) {
            (Reason::VersionChanged, ..) => CautionCode::Changed,
            (Reason::BallotClosed, Some(outcome), _) => CautionCode::BallotClosed { outcome },
            (Reason::AlreadyVoted, _, Some(vote)) => CautionCode::VotedSince { choice: vote.choice },
            _ => CautionCode::CannotBeDone { reason, message: error.to_string() },
        }
    }

    async fn draft_notes(&self, items: &[BatchItem]) -> Result<DraftNotes, AppError> {
        let submitted = items.iter().filter(|item| matches!(item.next, Next::Planned(CommandPlan::Submit(_))));
        let drafts = Vec::from_iter(submitted.filter_map(|item| tabled_draft(&item.action)));
        Ok(DraftNotes {
            struck: self.record_notes.note_of_each(&drafts).await?,
            joined: self.record_notes.note_of_each(&drafts).await?,
            left_out: self.record_notes.note_of_each(&drafts).await?,
        })
    }

    /// What this node remembers of the draft that an item tables, or of the measure that it attaches.
    async fn notes_on(&self, item: &BatchItem, notes: &mut DraftNotes) -> Result<Vec<CautionCode>, AppError> {
        let (CommandAction::Table { proposal, version, .. }, Some(part)) = (&item.action, &item.part) else {
            return Ok(self
                .planner
                .typed_date(&item.action)
                .await?
                .into_iter()
                .chain(self.planner.replaced_by(&item.action).await?)
                .collect());
        };
        let key = proposal.to_string();
        let struck = notes.struck.remove(&key).filter(|struck| struck.version == *version);
        let joined = notes.joined.remove(&key).into_iter().flat_map(|note| note.pairs);
        let has = |record| part.subject.source_records.contains(&record);
        let joined = joined.filter_map(|(a, b)| {
            let attention = CautionCode::JoinedByName { a: a.to_string(), b: b.to_string() };
            (has(a) && has(b)).then_some(attention)
        });
        let left_out = notes.left_out.get(&key).zip(item.proposal.as_ref());
        let was_left_out = left_out.is_some_and(|(note, draft)| note.holds_for(&draft.marking));
        Ok(struck
            .map(|ExcludedFromBatch { approval, .. }| CautionCode::StruckBefore { approval })
            .into_iter()
            .chain(was_left_out.then_some(CautionCode::LeftOutBefore))
            .chain(joined)
            .collect())
    }
}

fn tabled_draft(action: &CommandAction) -> Option<String> {
    let CommandAction::Table { proposal, .. } = action else { return None };
    Some(proposal.to_string())
}

/// The signs that a filter has taken a draft along.
fn taken_along(item: &BatchItem, requester: &SpiffeId, usual: &UsualMarking) -> Vec<CautionCode> {
    let marking = item.proposal.as_ref().map(|proposal| &proposal.marking).filter(|it| usual.is_exceeded_by(it));
    let author = item.author.as_ref().filter(|author| *author != requester);
    let higher = marking.map(|marking| CautionCode::HigherMarking { marking: marking.to_string() });
    higher.into_iter().chain(author.map(|author| CautionCode::OtherAuthor { author: author.to_string() })).collect()
}

fn no_own_reasons(item: &BatchItem) -> Option<CautionCode> {
    let part = item.part.as_ref().filter(|part| is_listing(item) && part.incidents.is_empty())?;
    has_only_common_grounds(&part.statement_of_case).then_some(CautionCode::NoOwnReasons)
}
