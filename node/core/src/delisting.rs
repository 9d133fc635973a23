//! Requests for delisting, and how one member sends them to another.
//!
//! A listed person can write to any member. That member registers the request and sends it to the member that proposed the entry, as an
//! opinion on the proposal. The answer comes in the same way. The first line of the opinion's text has a fixed form, and the rest is what
//! people wrote. So nodes of every released version can show it, and newer nodes also show when an answer is due.

use jiff::civil::Date;
use jiff::tz::TimeZone;

use crate::list::EntryId;
use crate::record::RecordId;
use crate::subject::check_prose;
use crate::timestamp::Timestamp;
use crate::violation::Violations;

/// The longest text that people may add.
pub const NOTE_MAX_CHARS: usize = 4_000;

const REQUEST: [&str; 4] = ["Request for delisting ", ", received on ", ", to be answered by ", "."];
const REFUSAL: [&str; 2] = ["The request for delisting ", " is refused."];

/// A request that an entry be removed from the list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DelistingRequest {
    pub entry: EntryId,
    /// The day on which the member received the request.
    pub received: Date,
    /// The last day for an answer.
    pub due: Date,
    /// What the answering member should know. It can be empty.
    pub note: String,
}

/// The answer that the entry stays on the list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DelistingRefusal {
    /// The id of the opinion with the request.
    pub request: RecordId,
    pub because: String,
}

impl DelistingRequest {
    /// Checks what the types cannot ensure. `today` must be the present day somewhere on earth.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self, today: Date) -> Result<(), Violations> {
        let mut violations = Violations::default();
        if self.received > today {
            violations.push(
                "received",
                format!("{} is yet to come: expected the day on which the request came", self.received),
            );
        }
        if self.due < self.received {
            violations.push("due", format!("{} is before the request came, on {}", self.due, self.received));
        }
        if !self.note.is_empty() {
            check_prose(&mut violations, "note", &self.note, NOTE_MAX_CHARS);
        }
        violations.into_result()
    }

    /// The end of the last day, in UTC.
    pub fn due_time(&self) -> Timestamp {
        end_of(self.due)
    }

    /// The text of the opinion.
    pub fn to_text(&self) -> String {
        let [begin, received, due, end] = REQUEST;
        with_note(format!("{begin}{}{received}{}{due}{}{end}", self.entry, self.received, self.due), &self.note)
    }

    /// Parses an opinion's text. `None` if it is not a request.
    pub fn from_text(text: &str) -> Option<Self> {
        let [begin, received, due, end] = REQUEST;
        let (line, note) = split_first_line(text);
        let (entry, days) = line.strip_prefix(begin)?.strip_suffix(end)?.split_once(received)?;
        let (received, due) = days.split_once(due)?;
        Some(Self { entry: entry.parse().ok()?, received: day(received).ok()?, due: day(due).ok()?, note })
    }
}

impl DelistingRefusal {
    /// Checks the reason.
    ///
    /// # Errors
    /// It is missing or too long.
    pub fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        check_prose(&mut violations, "because", &self.because, NOTE_MAX_CHARS);
        violations.into_result()
    }

    /// The text of the opinion.
    pub fn to_text(&self) -> String {
        let [begin, end] = REFUSAL;
        with_note(format!("{begin}{}{end}", self.request), &self.because)
    }

    /// Parses an opinion's text. `None` if it is not a refusal.
    pub fn from_text(text: &str) -> Option<Self> {
        let [begin, end] = REFUSAL;
        let (line, because) = split_first_line(text);
        Some(Self { request: line.strip_prefix(begin)?.strip_suffix(end)?.parse().ok()?, because })
    }
}

fn with_note(line: String, note: &str) -> String {
    if note.is_empty() { line } else { format!("{line}\n\n{note}") }
}

/// The first line, and the rest.
fn split_first_line(text: &str) -> (&str, String) {
    let (line, rest) = text.split_once('\n').unwrap_or((text, ""));
    (line, rest.trim().to_owned())
}

/// A text is not a date.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a day such as 2026-12-01")]
pub struct InvalidDay;

/// Parses a date in the only accepted form.
pub fn day(text: &str) -> Result<Date, InvalidDay> {
    text.parse::<Date>().ok().filter(|day| day.to_string() == text).ok_or(InvalidDay)
}

fn end_of(day: Date) -> Timestamp {
    let end = day.tomorrow().and_then(|next| next.to_zoned_datetime(TimeZone::UTC));
    end.map_or(Timestamp::MAX, |end| Timestamp::from_jiff(end.timestamp()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request() -> DelistingRequest {
        DelistingRequest {
            entry: "CW-2026-0001".parse().unwrap(),
            received: "2026-12-01".parse().unwrap(),
            due: "2027-03-01".parse().unwrap(),
            note: "A lawyer writes for him.\n\nThe letter is in French.".to_owned(),
        }
    }

    #[test]
    fn requests_and_refusals_are_read_as_they_were_written() {
        let request = request();
        let text = request.to_text();
        assert!(
            text.starts_with(
                "Request for delisting CW-2026-0001, received on 2026-12-01, to be answered by 2027-03-01.\n\nA lawyer"
            ),
            "{text}"
        );
        assert_eq!(DelistingRequest::from_text(&text), Some(request.clone()));
        let short = DelistingRequest { note: String::new(), ..request };
        assert_eq!(DelistingRequest::from_text(&short.to_text()), Some(short));
        let refusal = DelistingRefusal {
            request: "DE-O-8K3M9QXT2V4N6R7W".parse().unwrap(),
            because: "The reasons hold.".to_owned(),
        };
        assert_eq!(DelistingRefusal::from_text(&refusal.to_text()), Some(refusal.clone()));
        assert_eq!(DelistingRequest::from_text(&refusal.to_text()), None);
    }

    #[test]
    fn other_texts_are_not_requests() {
        for text in [
            "",
            "On what does paragraph 3 rest?",
            "Request for delisting CW-2026-0001",
            "Request for delisting CW-2026-0001, received on 2026-13-01, to be answered by 2027-03-01.",
            "Request for delisting CW-2026-0001, received on 20261201, to be answered by 2027-03-01.",
            "Request for delisting FR-P-8K3M9QXT2V4N6R7W, received on 2026-12-01, to be answered by 2027-03-01.",
            "> Request for delisting CW-2026-0001, received on 2026-12-01, to be answered by 2027-03-01.",
        ] {
            assert_eq!(DelistingRequest::from_text(text), None, "{text}");
            assert_eq!(DelistingRefusal::from_text(text), None, "{text}");
        }
    }

    #[test]
    fn impossible_days_are_refused_by_field() {
        let today: Date = "2026-12-22".parse().unwrap();
        request().check(today).unwrap();
        let fields = |request: DelistingRequest| request.check(today).unwrap_err().to_string();
        assert!(fields(DelistingRequest { received: "2026-12-23".parse().unwrap(), ..request() }).contains("received"));
        assert!(fields(DelistingRequest { due: "2026-11-30".parse().unwrap(), ..request() }).contains("due"));
        assert!(fields(DelistingRequest { note: "a".repeat(4_001), ..request() }).contains("note"));
        assert_eq!(request().due_time(), "2027-03-02T00:00:00Z".parse().unwrap());
    }
}
