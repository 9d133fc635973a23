//! What a record of an official list has said over time.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use crate::list::Measure;
use crate::official::designation::{Designation, NON_SDN};
use crate::official::same_subject::Profile;
use crate::subjects::subject::{Programme, SourceRecord};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// One text of a record.
#[derive(Debug, Clone)]
pub struct RecordText {
    pub designation: Designation,
    /// The date of the first snapshot that had it, and when that was imported.
    pub day: PartialDate,
    pub imported: Timestamp,
}

/// The texts of a record.
#[derive(Debug, Clone)]
pub struct History {
    /// The oldest first.
    pub(super) earlier: Vec<RecordText>,
    pub(super) last: RecordText,
    /// Whether the record is on its list, and that list is not retired.
    pub(super) is_live: bool,
    /// The day on which it left its list, without going on under a new id.
    pub(super) left: Option<PartialDate>,
    /// The last text from when the record's id was another subject's.
    pub(super) of_other_subject: Option<RecordText>,
}

impl History {
    /// `texts` begin with the oldest. Those from when the record's id was another subject's are left out.
    pub fn new(mut texts: Vec<RecordText>, is_live: bool) -> Option<Self> {
        let last = texts.pop()?;
        let mut of_other_subject = None;
        if !texts.is_empty() {
            let now = Profile::of(&last.designation);
            of_other_subject = texts.extract_if(.., |text| !now.continues(&Profile::of(&text.designation))).last();
        }
        Some(Self { earlier: texts, last, is_live, left: None, of_other_subject })
    }

    /// Notes that a record has `left` its list on a day. If it has a new id among the `histories` of its subject, the
    /// two are joined. Otherwise what changes with the id would be no change.
    pub fn note_removal(histories: &mut Vec<Self>, record: &SourceRecord, left: PartialDate) {
        let Some(old) = histories.iter_mut().find(|history| history.record() == record) else { return };
        old.left = Some(left);
        let old = old.clone();
        let came_later = |new: &&mut Self| {
            new.record().list == record.list
                && new.of_other_subject.is_none()
                && new.first().imported > old.last.imported
                && !new.first().day.is_earlier(left)
        };
        let Some(new) = histories.iter_mut().filter(came_later).min_by_key(|new| new.first().imported) else { return };
        new.earlier.splice(..0, old.texts().cloned());
        histories.retain(|history| history.record() != record);
    }

    /// Whether that is its id, or was.
    pub fn is_of(&self, record: &SourceRecord) -> bool {
        self.texts().any(|text| text.designation.record == *record)
    }

    /// What the record says now, if it counts.
    pub fn live(&self) -> Option<&Designation> {
        self.is_live.then_some(&self.last.designation)
    }

    /// The record's present text, for a comparison with measures. OFAC's non-SDN list also has blocked parties, and
    /// only some of its formats can say so. A text in another format leaves the sanctions as they were last stated.
    pub fn stated(&self) -> Option<Designation> {
        let mut live = self.live()?.clone();
        if live.imposes.is_empty() && live.record.list.as_str() == NON_SDN {
            let mut earlier = self.earlier.iter().rev().map(|text| &text.designation.imposes);
            live.imposes = earlier.find(|imposes| !imposes.is_empty()).cloned().unwrap_or_default();
        }
        if self.has_outgrown_its_day() {
            live.listed_on = None;
        }
        Some(live)
    }

    /// Whether the record has gained a sanction or left all its programmes, and has kept its day of listing. A measure
    /// with that day would be backdated.
    pub fn has_outgrown_its_day(&self) -> bool {
        let now = &self.last.designation;
        let then = &self.since(Designation::first_listed_on).designation;
        let is_new = |imposed| Measure::is_kind(imposed) && !then.imposes.contains(imposed);
        let has_gained = then.imposes.iter().any(Measure::is_kind) && now.imposes.iter().any(is_new);
        let is_left = |old: &Programme| now.subject.programmes.iter().all(|new| new.code != old.code);
        let has_moved = !then.subject.programmes.is_empty() && then.subject.programmes.iter().all(is_left);
        has_gained || has_moved
    }

    /// The text since which the record has had its present value of something.
    pub fn since<T: PartialEq>(&self, value: impl Fn(&Designation) -> T) -> &RecordText {
        let now = value(&self.last.designation);
        self.earlier.iter().rev().take_while(|text| value(&text.designation) == now).last().unwrap_or(&self.last)
    }

    pub fn record(&self) -> &SourceRecord {
        &self.last.designation.record
    }

    /// The text that this node had at a time, or else its first.
    pub(super) fn at(&self, time: Timestamp) -> &RecordText {
        self.texts().rfind(|text| text.imported <= time).unwrap_or(self.first())
    }

    pub(super) fn first(&self) -> &RecordText {
        self.earlier.first().unwrap_or(&self.last)
    }

    pub(super) fn texts(&self) -> impl DoubleEndedIterator<Item = &RecordText> {
        self.earlier.iter().chain([&self.last])
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn only_the_non_sdn_list_keeps_the_sanctions_that_its_present_format_cannot_state() {
        for (list, stated) in [(NON_SDN, json!(["asset_freeze"])), ("uk-sanctions", json!([]))] {
            let text = |imposes: Value| {
                let subject = json!({"kind": "organization", "names": [{"full": "TELLBAN", "kind": "primary"}]});
                let designation = json!({"record": {"list": list, "id": "7"}, "subject": subject, "imposes": imposes});
                RecordText {
                    designation: serde_json::from_value(designation).unwrap(),
                    day: "2026".parse().unwrap(),
                    imported: "2026-01-01T00:00:00Z".parse().unwrap(),
                }
            };
            let history = History::new(vec![text(json!(["asset_freeze"])), text(json!([]))], true).unwrap();
            assert_eq!(json!(history.stated().unwrap().imposes), stated, "{list}");
        }
    }
}
