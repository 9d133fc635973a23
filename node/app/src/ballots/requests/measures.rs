//! Measures and reviews: this member's own facts about an entry, which no ballot decides.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{EntryId, ListState, Measure, MeasureId};
use comity_core::values::edtf::{DateRange, PartialDate};
use comity_core::{FieldProblem, SpiffeId, Timestamp, Violations};

use crate::action::ApprovalRequest;
use crate::ballots::requests::BallotRequests;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

const DAY_MICROS: i64 = 24 * 60 * 60 * 1_000_000;

impl BallotRequests {
    /// Asks that this member attach a measure of its own to an entry.
    ///
    /// # Errors
    /// There is no such entry, it is off the list, or the measure is invalid.
    #[boxed]
    pub async fn request_measure_attachment(
        &self,
        author: &SpiffeId,
        entry: EntryId,
        measure: Measure,
    ) -> Result<ApprovalRequest, AppError> {
        let summary =
            format!("attach measure {} ({}) to {entry}{}", measure.id, measure.legal_act, unless_in_force(&measure));
        Ok(ApprovalRequest::new(author, self.check_measure(&entry, measure)?, summary, None))
    }

    /// The action that attaches a measure, alone or in a batch.
    pub(crate) fn check_measure(&self, entry: &EntryId, measure: Measure) -> Result<CommandAction, AppError> {
        let mut violations = Violations::default();
        measure.check_new("measure", &mut violations);
        violations.into_result()?;
        let command_id = fresh::command_id()?;
        let action = CommandAction::AttachMeasure { entry: entry.clone(), measure: Box::new(measure), command_id };
        self.planner.check_on_list(&action).map(|()| action)
    }

    /// Asks that this member end a measure of its own.
    ///
    /// # Errors
    /// There is no such entry, or no such measure of this member is in force on it.
    #[boxed]
    pub async fn request_measure_end(
        &self,
        author: &SpiffeId,
        entry: EntryId,
        measure: MeasureId,
        ended: PartialDate,
    ) -> Result<ApprovalRequest, AppError> {
        let measure = self.check_end(&entry, &measure, ended)?;
        let summary = format!("end measure {measure} on {entry}, as of {ended}");
        let action = CommandAction::EndMeasure { entry, measure, ended, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }

    /// Checks the day on which a measure is to end, and returns its id as the list has it.
    pub(crate) fn check_end(
        &self,
        entry: &EntryId,
        measure: &MeasureId,
        ended: PartialDate,
    ) -> Result<MeasureId, AppError> {
        let own = self.planner.measure_to_end(entry, measure)?;
        let mut violations = Violations::default();
        let now = self.consensus.read(ListState::list_time);
        own.check_end("ended", ended, now, &mut violations);
        // INVARIANT: an end can never be changed, so it is recorded only once it has come. An annulment could call for an
        // earlier one. East of Greenwich, a day begins before it does in UTC.
        let tomorrow = Timestamp::from_micros(comity_system::now().as_micros() + DAY_MICROS);
        if tomorrow.is_some_and(|tomorrow| ended.is_after(tomorrow)) {
            let problem = format!("{ended} has not come yet: record the end on that day, because it cannot be changed");
            violations.push("ended", FieldProblem::InFuture.explained(problem));
        }
        // A measure cannot be ended after its own expiry date.
        let days = |date: PartialDate| DateRange::single(date).span();
        if let Some(until) = own.until.filter(|until| days(*until).1 < days(ended).0) {
            violations.push(
                "ended",
                FieldProblem::DateAfter { date: ended.to_string(), latest: until.to_string() }
                    .explained(format!("{ended} is after {until}, when the measure ends by itself")),
            );
        }
        violations.into_result()?;
        Ok(own.id)
    }

    /// Asks that this member record that it has reviewed an entry and keeps it.
    ///
    /// # Errors
    /// There is no such entry, or it is off the list.
    #[boxed]
    pub async fn request_review(&self, author: &SpiffeId, entry: EntryId) -> Result<ApprovalRequest, AppError> {
        let listed = self.planner.known_entry(&entry)?;
        let summary = format!("record that {entry} was reviewed and is kept; it was due {}", listed.review_due);
        let action = CommandAction::Review { entry, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }
}

/// The end of a sentence about a new measure that is not in force today; empty for one that is.
fn unless_in_force(measure: &Measure) -> String {
    let standing = measure.standing(None, comity_system::now());
    if standing.is_in_force() { String::new() } else { format!(": {standing}") }
}
