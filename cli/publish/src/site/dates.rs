//! Dates as each language writes them.

use comity_core::Timestamp;
use comity_core::list::entry_graph::Period;
use comity_core::values::edtf::{DateRange, PartialDate};

use super::words::Language;
use crate::ftm;

impl Language {
    /// The dates of a link. `None` if it has none.
    pub(crate) fn period(self, period: Period) -> Option<String> {
        period.words(|date| self.date(date)).into_iter().nth(self as usize).filter(|words| !words.is_empty())
    }

    /// `about 4 April 2017`, `April 2017`, `2017`.
    pub(crate) fn date(self, date: PartialDate) -> String {
        let words = self.words();
        let mut parts = Vec::new();
        if date.is_approximate() {
            parts.push(words.about.to_owned());
        }
        if let Some(day) = date.day() {
            parts.push(if self == Self::French && day == 1 { "1er".to_owned() } else { day.to_string() });
        }
        let month = date.month().and_then(|month| words.months.get(usize::try_from(month).ok()?.checked_sub(1)?));
        parts.extend(month.map(|month| (*month).to_owned()));
        parts.push(date.year().to_string());
        parts.join(" ")
    }

    /// `between 1960 and 1962`, or a single date.
    pub(crate) fn range(self, range: &DateRange) -> String {
        let words = self.words();
        match range.to {
            Some(to) => {
                let (from, to) = (self.date(range.from), self.date(to));
                // Arabic writes "and" as a part of the word that follows.
                let and = if self == Self::Arabic { words.and.to_owned() } else { format!("{} ", words.and) };
                format!("{} {from} {and}{to}", words.between)
            }
            None => self.date(range.from),
        }
    }

    /// The day of a time, in UTC.
    pub(crate) fn day(self, time: Timestamp) -> String {
        day_of(time).map_or_else(|| ftm::day(time), |day| self.date(day))
    }

    /// A time to the minute, in UTC.
    pub(crate) fn instant(self, time: Timestamp) -> String {
        let clock: String = ftm::second(time).chars().skip("2026-02-07T".len()).take("10:00".len()).collect();
        self.listed(&[self.day(time), format!("{clock} UTC")])
    }
}

/// The day of a time, in UTC.
pub(crate) fn day_of(time: Timestamp) -> Option<PartialDate> {
    ftm::day(time).parse().ok()
}

/// The first day that a date can mean, as a script compares it: `2026-01-01`.
pub(crate) fn first_day(date: PartialDate) -> String {
    iso(DateRange::single(date).span().0)
}

/// The last day that a date can mean. It may be the 31st of a shorter month, which comes after all its days.
pub(crate) fn last_day(date: PartialDate) -> String {
    iso(DateRange::single(date).span().1)
}

/// The day after the last one that a date can mean.
pub(crate) fn day_after(date: PartialDate) -> Option<PartialDate> {
    let (year, month, day) = DateRange::single(date).span().1;
    let next = [(year, month, day + 1), (year, month + 1, 1), (year + 1, 1, 1)];
    next.into_iter().find_map(|(year, month, day)| PartialDate::new(year, Some(month), Some(day), false).ok())
}

fn iso((year, month, day): (i16, i8, i8)) -> String {
    format!("{year:04}-{month:02}-{day:02}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_written_as_in_each_language() {
        let all = |text: &str| Language::ALL.map(|language| language.range(&text.parse().unwrap()));
        assert_eq!(all("2017-04-01"), ["1 April 2017", "1er avril 2017", "1 نيسان/أبريل 2017"]);
        assert_eq!(all("1962~"), ["about 1962", "vers 1962", "نحو 1962"]);
        assert_eq!(
            all("1960-02/1962"),
            ["between February 1960 and 1962", "entre février 1960 et 1962", "بين شباط/فبراير 1960 و1962"]
        );
        let at: Timestamp = "2026-12-08T09:30:59Z".parse().unwrap();
        assert_eq!(Language::French.instant(at), "8 décembre 2026, 09:30 UTC");
        assert_eq!(Language::Arabic.instant(at), "8 كانون الأول/ديسمبر 2026، 09:30 UTC");
    }

    #[test]
    fn day_after_follows_the_last_day_of_a_partial_date() {
        let after = |text: &str| day_after(text.parse().unwrap()).unwrap().to_string();
        assert_eq!(
            [after("2026-02"), after("2024-02-28"), after("2026"), after("2026-11-30")],
            ["2026-03-01", "2024-02-29", "2027-01-01", "2026-12-01"]
        );
    }
}
