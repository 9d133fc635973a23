//! Requests for a batch that takes something back: withdrawals of ballots, or ends of measures.

use comity_core::approvals::action::CommandAction;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{EntryId, MeasureId};
use comity_core::values::edtf::PartialDate;
use comity_core::{RecordId, SpiffeId};

use crate::ballots::batches::BallotBatches;
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::ballots::left_out::{distinct, ensure_class, left_out};
use crate::ballots::planning::batch_items::ROWS_PER_STEP;
use crate::boxed::boxed;
use crate::error::AppError;

impl BallotBatches {
    /// Asks that this member's ballots of one class be withdrawn, with their proposals.
    ///
    /// # Errors
    /// They are none or too many.
    #[boxed]
    pub async fn request_withdrawals(
        &self,
        author: &SpiffeId,
        ballots: Vec<String>,
        class: BallotClass,
    ) -> Result<BatchRequest, AppError> {
        let ballots = distinct("ballots", ballots, |digits| self.reader.full_id(digits))?;
        let (mut items, mut left) = (Vec::new(), Vec::new());
        for step in ballots.chunks(ROWS_PER_STEP) {
            let found = self.reader.named_ballots(step).await?;
            let proposals: Vec<RecordId> = found.iter().filter_map(|it| it.ballot.as_ref().ok()?.proposal()).collect();
            let visible = self.record_visibility.visible_rows(author, &proposals).await?;
            for named in found {
                let withdrawal = match named.ballot {
                    Ok(ballot) => Ok((self.requests.withdrawal_of(&ballot).await?, ballot)),
                    Err(error) => Err(error),
                };
                let checked = withdrawal.and_then(|(item, ballot)| {
                    self.planner.check_on_list(&item)?;
                    ensure_class(&ballot, class)?;
                    // Only who may see all of its proposals sees a batch.
                    let is_visible = item.about().records.iter().all(|id| visible.contains_key(id));
                    is_visible.then_some(item).ok_or(AppError::NotFound("proposal"))
                });
                match checked {
                    Ok(item) => items.push(item),
                    Err(error) => left.push(left_out(&named.id, named.name, error)?),
                }
            }
        }
        self.batch_request(author, items, left)
    }

    /// Asks that measures of this member be ended, each as of its day.
    ///
    /// # Errors
    /// They are none or too many.
    #[boxed]
    pub async fn request_measure_ends(
        &self,
        author: &SpiffeId,
        measures: Vec<(EntryId, MeasureId, PartialDate)>,
    ) -> Result<BatchRequest, AppError> {
        let (mut items, mut left) = (Vec::new(), Vec::new());
        for (entry, measure, ended) in distinct("measures", measures, |(entry, id, _)| (entry.clone(), id.clone()))? {
            match self.requests.check_end(&entry, &measure, ended) {
                Ok(measure) => items.push(CommandAction::EndMeasure {
                    entry,
                    measure,
                    ended,
                    command_id: crate::fresh::command_id()?,
                }),
                Err(error) => left.push(left_out(&entry.to_string(), self.name_of_entry(&entry).await?, error)?),
            }
        }
        self.batch_request(author, items, left)
    }
}
