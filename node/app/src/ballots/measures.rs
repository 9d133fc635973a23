//! Measures and reviews: this member's own facts about an entry, which no ballot decides.

use comity_core::action::CommandAction;
use comity_core::edtf::{DateRange, PartialDate};
use comity_core::list::{AttachedMeasure, Entry, EntryId, EntryStatus, ListState, Measure, MeasureId, Refusal};
use comity_core::{FieldProblem, MemberId, SpiffeId, Violations};

use crate::action::Asked;
use crate::ballots::Ballots;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

impl Ballots {
    pub(super) fn known_entry(&self, id: &EntryId) -> Result<Entry, AppError> {
        self.consensus.read(|list| list.entry(id).cloned()).ok_or(AppError::NotFound("entry"))
    }

    pub(super) fn listed_entry(&self, id: &EntryId) -> Result<Entry, AppError> {
        let entry = self.known_entry(id)?;
        let status = match &entry.status {
            EntryStatus::Listed => return Ok(entry),
            EntryStatus::Delisted { ground, .. } => format!("delisted ({ground})"),
            EntryStatus::Merged { into, .. } => format!("merged into {into}"),
        };
        Err(Refusal::EntryOffTheList { entry: id.clone(), status }.into())
    }

    /// Asks that this member attach a measure of its own to an entry.
    ///
    /// # Errors
    /// There is no such entry, it is off the list, or the measure is invalid.
    #[boxed]
    pub async fn ask_attach_measure(
        &self,
        author: &SpiffeId,
        entry: EntryId,
        measure: Measure,
    ) -> Result<Asked, AppError> {
        let summary =
            format!("attach measure {} ({}) to {entry}{}", measure.id, measure.legal_act, unless_in_force(&measure));
        Ok(Asked::new(author, self.check_measure(&entry, measure)?, summary, None))
    }

    /// The action that attaches a measure, alone or in a set.
    pub(crate) fn check_measure(&self, entry: &EntryId, measure: Measure) -> Result<CommandAction, AppError> {
        self.listed_entry(entry)?;
        let mut violations = Violations::default();
        measure.check_new("measure", &mut violations);
        violations.into_result()?;
        let member = self.members.member();
        if self.consensus.read(|list| list.is_measure_id_used(member, &measure.id)) {
            return Err(Refusal::MeasureIdUsed { member, id: measure.id }.into());
        }
        let (entry, measure) = (entry.clone(), Box::new(measure));
        Ok(CommandAction::AttachMeasure { entry, measure, command_id: fresh::command_id()? })
    }

    /// Asks that this member end a measure of its own.
    ///
    /// # Errors
    /// There is no such entry, or no such measure of this member is in force on it.
    #[boxed]
    pub async fn ask_end_measure(
        &self,
        author: &SpiffeId,
        entry: EntryId,
        measure: MeasureId,
        ended: PartialDate,
    ) -> Result<Asked, AppError> {
        let measure = self.check_end(&entry, &measure, ended)?;
        let summary = format!("end measure {measure} on {entry}, as of {ended}");
        let action = CommandAction::EndMeasure { entry, measure, ended, command_id: fresh::command_id()? };
        Ok(Asked::new(author, action, summary, None))
    }

    /// Returns the id as the list has it.
    pub(super) fn check_end(
        &self,
        entry: &EntryId,
        measure: &MeasureId,
        ended: PartialDate,
    ) -> Result<MeasureId, AppError> {
        let known = self.known_entry(entry)?;
        if let EntryStatus::Merged { into, .. } = &known.status {
            let status = format!("merged into {into}, where its measures stand now");
            return Err(Refusal::EntryOffTheList { entry: entry.clone(), status }.into());
        }
        let own = own_measure(&known, self.members.member(), measure)?;
        let measure = own.measure.id.clone();
        let mut violations = Violations::default();
        let now = self.consensus.read(ListState::list_time);
        own.measure.check_end("ended", ended, now, &mut violations);
        // A measure cannot be ended after its own expiry date.
        let days = |date: PartialDate| DateRange::single(date).span();
        if let Some(until) = own.measure.until.filter(|until| days(*until).1 < days(ended).0) {
            violations.push(
                "ended",
                FieldProblem::DateAfter { date: ended.to_string(), latest: until.to_string() }
                    .explained(format!("{ended} is after {until}, when the measure ends by itself")),
            );
        }
        violations.into_result()?;
        Ok(measure)
    }

    /// Asks that this member record that it has reviewed an entry and keeps it.
    ///
    /// # Errors
    /// There is no such entry, or it is off the list.
    #[boxed]
    pub async fn ask_review(&self, author: &SpiffeId, entry: EntryId) -> Result<Asked, AppError> {
        let listed = self.listed_entry(&entry)?;
        let summary = format!("record that {entry} was reviewed and is kept; it was due {}", listed.review_due);
        let action = CommandAction::Review { entry, command_id: fresh::command_id()? };
        Ok(Asked::new(author, action, summary, None))
    }
}

/// The end of a sentence about a new measure that is not in force today; empty for one that is.
fn unless_in_force(measure: &Measure) -> String {
    let standing = measure.standing(None, comity_system::now());
    if standing.is_in_force() { String::new() } else { format!(": {standing}") }
}

/// Finds a member's measure that has not been ended. The id's letter case is ignored if only one measure matches.
fn own_measure<'a>(entry: &'a Entry, member: MemberId, id: &MeasureId) -> Result<&'a AttachedMeasure, Refusal> {
    let own: Vec<&AttachedMeasure> = entry.unended().filter(|attached| attached.member == member).collect();
    let exact = own.iter().copied().find(|attached| attached.measure.id == *id);
    let mut alike = own.iter().copied().filter(|it| it.measure.id.as_str().eq_ignore_ascii_case(id.as_str()));
    match (exact, alike.next(), alike.next()) {
        (Some(found), ..) | (None, Some(found), None) => Ok(found),
        _ => Err(Refusal::NoMeasure { member, id: id.clone() }),
    }
}
