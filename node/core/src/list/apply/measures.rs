//! Commands about national measures and reviews, on which each member decides alone.

use crate::list::apply::Step;
use crate::list::command::{AttachMeasure, EndMeasure, Review};
use crate::list::entry::{AttachedMeasure, Entry, EntryStatus};
use crate::list::publication::{DecidedBy, PublishedEvent};
use crate::list::refusal::Refusal;
use crate::list::state::ListState;
use crate::members::calendar::months_after;
use crate::values::violation::Violations;

fn refuse_first(violations: &Violations) -> Result<(), Refusal> {
    match violations.as_slice().first() {
        None => Ok(()),
        Some(first) => Err(first.clone().into()),
    }
}

impl ListState {
    pub(super) fn attach_measure(&mut self, attach: &AttachMeasure, step: &mut Step<'_>) -> Result<(), Refusal> {
        let AttachMeasure { member, entry: id, measure, .. } = attach;
        let entry = self.listed_entry(id)?;
        if entry.measures.len() >= Entry::MAX_MEASURES {
            return Err(Refusal::Bound { what: "measures on one entry", limit: Entry::MAX_MEASURES });
        }
        let key = (*member, measure.id.clone());
        if self.measures.contains_key(&key) {
            return Err(Refusal::MeasureIdUsed { member: *member, id: measure.id.clone() });
        }
        if self.rules_version >= 2 {
            let mut violations = Violations::default();
            measure.check_can_be_in_force("measure", &mut violations);
            refuse_first(&violations)?;
        }
        // Nothing is refused after this line.
        self.measures.insert(key, id.clone());
        let attached_at = self.list_time;
        if let Some(entry) = self.entries.get_mut(id) {
            let (member, measure) = (*member, measure.clone());
            entry.measures.push(AttachedMeasure { member, measure, attached_at, ended: None });
        }
        let event = PublishedEvent::MeasureAttached { entry: id.clone(), measure: measure.clone() };
        self.publish(event, DecidedBy::Member(step.consent(*member)), step);
        Ok(())
    }

    pub(super) fn end_measure(&mut self, end: &EndMeasure, step: &mut Step<'_>) -> Result<(), Refusal> {
        let EndMeasure { member, entry: id, measure, ended, .. } = end;
        let none = || Refusal::NoMeasure { member: *member, id: measure.clone() };
        let now = self.list_time;
        let entry = self.entries.get_mut(id).ok_or_else(|| Refusal::NoSuchEntry(id.clone()))?;
        if let EntryStatus::Merged { into, .. } = &entry.status {
            let status = format!("merged into {into}, where its measures stand now");
            return Err(Refusal::EntryOffTheList { entry: id.clone(), status });
        }
        let attached = entry
            .measures
            .iter_mut()
            .find(|attached| attached.member == *member && attached.measure.id == *measure && attached.ended.is_none());
        let attached = attached.ok_or_else(none)?;
        if self.rules_version >= 2 {
            let mut violations = Violations::default();
            attached.measure.check_end("ended", *ended, now, &mut violations);
            refuse_first(&violations)?;
        }
        // Nothing is refused after this line.
        attached.ended = Some(*ended);
        let event = PublishedEvent::MeasureEnded { entry: id.clone(), measure: measure.clone(), ended: *ended };
        self.publish(event, DecidedBy::Member(step.consent(*member)), step);
        Ok(())
    }

    pub(super) fn review(&mut self, review: &Review, step: &mut Step<'_>) -> Result<(), Refusal> {
        self.listed_entry(&review.entry)?;
        let due = months_after(self.list_time, self.roster.rules().review_months);
        if let Some(entry) = self.entries.get_mut(&review.entry) {
            entry.review_due = due;
        }
        let event = PublishedEvent::Reviewed { entry: review.entry.clone() };
        self.publish(event, DecidedBy::Member(step.consent(review.member)), step);
        Ok(())
    }
}
