//! Checks that births, attacks and events have happened. The rules of the list have no clock, so this is done when a
//! draft is saved, and again when it is tabled.

use crate::records::proposal::PublicPart;
use crate::values::edtf::{DateRange, PartialDate};
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, Violations};

/// The time zone in which a day begins first is so far ahead of UTC.
const AHEAD_MICROS: i64 = 14 * 3_600 * 1_000_000;

impl PublicPart {
    /// Adds a violation for each date that has not begun anywhere.
    pub fn check_past(&self, now: Timestamp, violations: &mut Violations) {
        for (i, date) in self.subject.birth_dates.iter().enumerate() {
            check_past(&format!("subject.birth_dates[{i}]"), *date, now, violations);
        }
        for (i, incident) in self.incidents.iter().enumerate() {
            check_past(&format!("incidents[{i}].date"), incident.date, now, violations);
        }
        for (i, event) in self.events.iter().enumerate() {
            check_past(&format!("events[{i}].date"), DateRange::single(event.date), now, violations);
        }
    }
}

/// Adds a violation if the first day of a date has not begun anywhere.
pub fn check_past(field: &str, date: DateRange, now: Timestamp, violations: &mut Violations) {
    let latest = Timestamp::from_micros(now.as_micros().saturating_add(AHEAD_MICROS)).unwrap_or(now);
    if date.span().0 > DateRange::single(PartialDate::of_day(latest)).span().0 {
        let description = format!("{date} is in the future: name only what has happened");
        violations.push(field, FieldProblem::InFuture.explained(description));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_birth_an_attack_and_an_event_cannot_be_in_the_future() {
        let violations = |date: &str| {
            let part = json!({
                "subject": {"kind": "person", "names": [{"full": "DOE", "kind": "primary"}], "birth_dates": [date]},
                "statement_of_case": "The case.", "incidents": [{"date": date, "place": "Tellban"}],
                "events": [{"kind": "warrant", "date": date}],
            });
            let part: PublicPart = serde_json::from_value(part).unwrap();
            let mut found = Violations::default();
            part.check_past("2027-03-04T12:00:00Z".parse().unwrap(), &mut found);
            found.into_result().err().map(|found| found.to_string()).unwrap_or_default()
        };
        for past in ["1961", "2027", "2027-03", "2027-03-05"] {
            assert_eq!(violations(past), "", "{past}");
        }
        for field in ["subject.birth_dates[0]", "incidents[0].date", "events[0].date"] {
            assert!(violations("2027-03-06").contains(field), "{field}");
        }
    }
}
