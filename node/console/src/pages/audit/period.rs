//! The period of a question: its two fields, and its words.

use std::ops::RangeInclusive;

use comity_core::values::quarter::{Quarter, days_of};
use jiff::civil::Date;
use jiff::{SignedDuration, Timestamp};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::language::time_zone;
use crate::messages::problem::Problem;
use crate::server::fields::Fields;

texts! { struct Words {
    unknown: "Enter a day, a month or a quarter, such as 1 December 2026, December 2026 or Q4 2026.",
        "Saisissez un jour, un mois ou un trimestre, par exemple 1er décembre 2026, décembre 2026 ou T4 2026.";
    order: "The last day cannot be before the first day.", "Le dernier jour ne peut pas précéder le premier.";
    between: "from {} to {}", "du {} au {}";
    up_to: "from the oldest entry to {}", "de l’entrée la plus ancienne au {}";
} }

/// Both ends are included.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Period {
    pub(super) since: Option<Timestamp>,
    pub(super) until: Option<Timestamp>,
}

impl Period {
    /// A month, a quarter or a year in the first field alone stands for itself. A day alone begins an open period.
    pub(super) fn read(language: Language, fields: &Fields) -> Result<Self, Problem> {
        let words = Words::of(language);
        let days = |name: &str| -> Result<Option<RangeInclusive<Date>>, Problem> {
            let text = fields.get(name);
            match text.parse::<Quarter>() {
                _ if text.is_empty() => Ok(None),
                Ok(quarter) => Ok(Some(quarter.days())),
                Err(_) => {
                    let days = language.read_date(text).ok().and_then(days_of);
                    days.map(Some).ok_or_else(|| Problem::field(name, words.unknown))
                }
            }
        };
        let since = days("since")?;
        let until = days("until")?.or_else(|| since.clone().filter(|days| days.start() != days.end()));
        let (first, last) = (since.map(|days| *days.start()), until.map(|days| *days.end()));
        if first.zip(last).is_some_and(|(first, last)| last < first) {
            return Err(Problem::field("until", words.order));
        }
        Ok(Self { since: first.and_then(begin), until: last.and_then(end) })
    }

    /// Its first and last day. An open period ends today.
    pub(super) fn days(self) -> (Option<Date>, Date) {
        let day = |at: Timestamp| time_zone::local().to_datetime(at).date();
        (self.since.map(day), day(self.until.unwrap_or_else(Timestamp::now)))
    }

    pub(super) fn in_words(self, language: Language) -> String {
        let ((first, last), words) = (self.days(), Words::of(language));
        match first {
            Some(first) => fill(words.between, &[&language.day(first), &language.day(last)]),
            None => fill(words.up_to, &[&language.day(last)]),
        }
    }
}

/// The first instant of a day in the console's time zone.
fn begin(day: Date) -> Option<Timestamp> {
    day.to_zoned_datetime(time_zone::local()).ok().map(|begin| begin.timestamp())
}

/// The last instant of a day in the console's time zone. The log has times in microseconds.
fn end(day: Date) -> Option<Timestamp> {
    begin(day.tomorrow().ok()?)?.checked_sub(SignedDuration::from_micros(1)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(query: &str) -> Option<Period> {
        Period::read(Language::English, &Fields::read(query.as_bytes())).ok()
    }

    #[test]
    fn a_month_and_a_quarter_are_periods() {
        for (query, words) in [
            ("since=December+2026", "from 1 December 2026 to 31 December 2026"),
            ("since=T4+2026&until=", "from 1 October 2026 to 31 December 2026"),
            ("since=Q1+2026&until=mai+2026", "from 1 January 2026 to 31 May 2026"),
            ("until=Q3+2026", "from the oldest entry to 30 September 2026"),
        ] {
            assert_eq!(read(query).unwrap().in_words(Language::English), words);
        }
        assert_eq!(read("since=1+December+2026").unwrap().until, None);
        assert_eq!(
            (read("since=Q5+2026"), read("since=2027&until=2026"), read("since=about+2026")),
            (None, None, None)
        );
    }

    #[test]
    fn a_day_ends_at_its_last_microsecond() {
        let day = jiff::civil::date(2026, 12, 1);
        let length = end(day).unwrap().duration_since(begin(day).unwrap());
        assert_eq!(length, SignedDuration::from_hours(24) - SignedDuration::from_micros(1));
    }
}
