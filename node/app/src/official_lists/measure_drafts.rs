//! Requests approval for the measures that this member's lists have and the agreed list lacks.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, BatchAction, CommandAction};
use comity_core::list::{CommandId, EntryId, Measure, MeasureId};
use comity_core::official::gaps::{Gap, GivenParts, ListedMeasure};

use crate::action::{ApprovalRequest, Author};
use crate::approvals::view::ApprovalView;
use crate::ballots::planning::measure_notes::TypedDate;
use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::drafted::{DraftedItem, GapDraft, GapDrafts, IncompleteMeasure};
use crate::official_lists::gaps::SurveyResult;

/// The most measures of one call if each gets its own approval.
const SINGLY_MAX: usize = 500;

impl OfficialLists {
    /// Drafts this member's measures, and adds the result to `done`. With `together` they get one approval.
    pub(super) async fn draft_measures(
        &self,
        author: &Author,
        surveyed: &SurveyResult,
        gaps: &[&Gap],
        programmes: &BTreeSet<String>,
        together: Option<&GivenParts>,
        done: &mut GapDrafts,
    ) -> Result<(), AppError> {
        let (member, nothing) = (self.members.member(), GivenParts::default());
        let max = if together.is_some() { BatchAction::ITEMS_MAX } else { SINGLY_MAX };
        let (mut items, mut typed, mut ids) = (Vec::new(), Vec::new(), BTreeSet::new());
        for gap in gaps {
            if ids.len() >= max {
                done.more += 1;
                continue;
            }
            let sources = self.sources(&surveyed.subjects, &gap.records).await?;
            let listed = ListedMeasure::of(&sources, programmes, together.unwrap_or(&nothing));
            let (Some(entry), Some(listed)) = (gap.entry.clone(), listed) else { continue };
            let is_used =
                |id: &MeasureId| ids.contains(id) || self.consensus.read(|list| list.is_measure_id_used(member, id));
            let Some(id) = listed.unused_id(is_used) else { continue };
            let subject = gap.subject.clone();
            let measure = match listed.measure(id) {
                Ok(measure) => measure,
                Err(missing) => {
                    done.incomplete.push(IncompleteMeasure { gap: gap.id, subject, entry, listed, missing });
                    continue;
                }
            };
            let item = match self.ballot_requests.check_measure(&entry, measure.clone()) {
                Ok(item) => item,
                // It was delisted after the survey.
                Err(AppError::Refused(_)) => continue,
                Err(error) => return Err(error),
            };
            typed.extend(typed_date(&item, &measure, &listed));
            ids.insert(measure.id.clone());
            let approval = match together {
                Some(_) => None,
                None => Some(Box::new(self.request_for_one(author, &item, &entry, &measure).await?)),
            };
            items.push(item);
            let what = DraftedItem::Measure {
                is_from_typed: listed.is_typed(measure.from),
                measure: Box::new(measure),
                approval,
            };
            done.drafts.push(GapDraft { gaps: vec![gap.id], subject, entry: Some(entry), what });
        }
        self.record_notes.add_notes(author, typed).await?;
        done.approval = match items.as_slice() {
            _ if together.is_none() => None,
            [] => None,
            [item @ CommandAction::AttachMeasure { entry, measure, .. }] => {
                Some(self.request_for_one(author, item, entry, measure).await?)
            }
            _ => Some(self.approvals.request_by(author, self.ballot_batches.request_batch(author, items)?).await?),
        };
        Ok(())
    }

    async fn request_for_one(
        &self,
        author: &Author,
        item: &CommandAction,
        entry: &EntryId,
        measure: &Measure,
    ) -> Result<ApprovalView, AppError> {
        let asked = self.ballot_requests.request_measure_attachment(author, entry.clone(), measure.clone()).await?;
        // A note is kept under the id of this command.
        self.approvals.request_by(author, ApprovalRequest { action: Action::Command(item.clone()), ..asked }).await
    }
}

pub(super) fn typed_date(
    item: &CommandAction,
    measure: &Measure,
    listed: &ListedMeasure,
) -> Option<(CommandId, TypedDate)> {
    item.command_id().zip(listed.is_typed(measure.from).then_some(TypedDate { listed: listed.listed_from }))
}
