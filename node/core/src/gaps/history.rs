//! What a record of an official list has said over time.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use crate::designation::Designation;
use crate::edtf::PartialDate;
use crate::same_subject::Profile;
use crate::subject::SourceRecord;
use crate::timestamp::Timestamp;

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
        Some(Self { earlier: texts, last, is_live, of_other_subject })
    }

    /// What the record says now, if it counts.
    pub fn live(&self) -> Option<&Designation> {
        self.is_live.then_some(&self.last.designation)
    }

    /// The text since which the record has had its present value of something.
    pub fn since<T: PartialEq>(&self, value: impl Fn(&Designation) -> T) -> &RecordText {
        let now = value(&self.last.designation);
        self.earlier.iter().rev().take_while(|text| value(&text.designation) == now).last().unwrap_or(&self.last)
    }

    pub fn record(&self) -> &SourceRecord {
        &self.last.designation.record
    }

    pub(super) fn texts(&self) -> impl DoubleEndedIterator<Item = &RecordText> {
        self.earlier.iter().chain([&self.last])
    }
}
