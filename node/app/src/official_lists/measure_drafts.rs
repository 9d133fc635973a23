//! Requests approval for the measures that this member's lists have and the agreed list lacks.

use std::collections::BTreeSet;

use comity_core::SpiffeId;
use comity_core::action::{CommandAction, SetAction};
use comity_core::gaps::{Gap, GivenParts, ListedMeasure};
use comity_core::list::{EntryId, Measure, MeasureId};

use crate::approvals::view::ApprovalView;
use crate::error::AppError;
use crate::official_lists::OfficialLists;
use crate::official_lists::drafted::{Drafted, GapDraft, GapDrafts, IncompleteMeasure};
use crate::official_lists::gaps::SurveyResult;

/// The most measures of one call if each gets its own approval.
const SINGLY_MAX: usize = 500;

impl OfficialLists {
    /// Drafts this member's measures, and adds the result to `done`. With `together` they get one approval.
    pub(super) async fn draft_measures(
        &self,
        author: &SpiffeId,
        surveyed: &SurveyResult,
        gaps: &[&Gap],
        programmes: &BTreeSet<String>,
        together: Option<&GivenParts>,
        done: &mut GapDrafts,
    ) -> Result<(), AppError> {
        let (member, nothing) = (self.members.member(), GivenParts::default());
        let max = if together.is_some() { SetAction::ITEMS_MAX } else { SINGLY_MAX };
        let (mut items, mut ids) = (Vec::new(), BTreeSet::new());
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
            match self.ballots.check_measure(&entry, measure.clone()) {
                Ok(item) => items.push(item),
                // It was delisted after the survey.
                Err(AppError::Refused(_)) => continue,
                Err(error) => return Err(error),
            }
            ids.insert(measure.id.clone());
            let approval = match together {
                Some(_) => None,
                None => Some(Box::new(self.ask_for_one(author, &entry, &measure).await?)),
            };
            let what = Drafted::Measure { measure: Box::new(measure), approval };
            done.drafts.push(GapDraft { gaps: vec![gap.id], subject, entry: Some(entry), what });
        }
        done.approval = match items.as_slice() {
            _ if together.is_none() => None,
            [] => None,
            [CommandAction::AttachMeasure { entry, measure, .. }] => {
                Some(self.ask_for_one(author, entry, measure).await?)
            }
            _ => Some(self.approvals.ask(self.ballots.ask_set(author, items)?).await?),
        };
        Ok(())
    }

    async fn ask_for_one(
        &self,
        author: &SpiffeId,
        entry: &EntryId,
        measure: &Measure,
    ) -> Result<ApprovalView, AppError> {
        self.approvals.ask(self.ballots.ask_attach_measure(author, entry.clone(), measure.clone()).await?).await
    }
}
