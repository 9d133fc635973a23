//! Requests for delisting, and their refusals.
//!
//! A listed person can write to any member. That member registers the request and sends it to the member that proposed the entry, which
//! tables the delisting or refuses it.

use jiff::civil::Date;
use serde::{Deserialize, Serialize};

use crate::list::EntryId;
use crate::records::marking::Marking;
use crate::records::record::RecordId;
use crate::subjects::subject::check_prose;
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, Violations};

/// The longest text that people may add.
pub const NOTE_MAX_CHARS: usize = 4_000;

/// A request that an entry be removed from the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DelistingRequest {
    /// For the member that proposed the entry.
    pub marking: Marking,
    /// The entry's proposal.
    pub about: RecordId,
    pub entry: EntryId,
    /// The day on which the member received the request.
    pub received: Date,
    /// The last day for an answer.
    pub due: Date,
    /// What the answering member should know. It can be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

/// The answer that the entry stays on the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DelistingRefusal {
    /// For the member that registered the request.
    pub marking: Marking,
    /// The entry's proposal.
    pub about: RecordId,
    pub request: RecordId,
    pub reason: String,
}

impl DelistingRequest {
    /// The end of the last day, in UTC.
    pub fn due_time(&self) -> Timestamp {
        Timestamp::end_of_day(self.due)
    }
}

/// Checks the fields of a request that people fill in.
pub fn check_request(received: Date, due: Date, note: &str, violations: &mut Violations) {
    if due < received {
        let description = format!("{due} is before the request was received, on {received}");
        violations.push("due", FieldProblem::date_before(due, received).explained(description));
    }
    if !note.is_empty() {
        check_prose(violations, "note", note, NOTE_MAX_CHARS);
    }
}

/// Checks the reason for a refusal.
pub fn check_reason(field: &str, reason: &str, violations: &mut Violations) {
    check_prose(violations, field, reason, NOTE_MAX_CHARS);
}

/// A text is not a date.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a day such as 2026-12-01")]
pub struct InvalidDay;

/// Parses a date in the only accepted form.
pub fn day(text: &str) -> Result<Date, InvalidDay> {
    text.parse::<Date>().ok().filter(|day| day.to_string() == text).ok_or(InvalidDay)
}
