//! Finds out from a whole column which number of `07/02/1961` is the day, or that this is ambiguous.

use std::fmt;
use std::str::FromStr;

use comity_core::values::edtf::PartialDate;

use super::numbers::{of_serial, three_numbers, without_time};
use super::parts::is_year;

/// Which number of `07/02/1961` is the day.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum DayOrder {
    /// 7 February.
    #[default]
    DayFirst,
    /// 2 July.
    MonthFirst,
}

impl DayOrder {
    /// The options that give the order if a file does not show it.
    pub(crate) const OPTIONS: &str = "--dates day-first, or with --dates month-first";
}

/// A text is not the name of an order of day and month.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected day-first or month-first")]
pub struct UnknownDayOrder;

impl FromStr for DayOrder {
    type Err = UnknownDayOrder;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.trim().to_ascii_lowercase().as_str() {
            "day-first" | "day" | "dmy" => Ok(Self::DayFirst),
            "month-first" | "month" | "mdy" => Ok(Self::MonthFirst),
            _ => Err(UnknownDayOrder),
        }
    }
}

impl fmt::Display for DayOrder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::DayFirst => "day-first",
            Self::MonthFirst => "month-first",
        })
    }
}

/// Evidence for the order of day and month in a column. For example, 25 cannot be a month.
#[derive(Debug, Clone, Default)]
pub(crate) struct DayOrderClues {
    day_first: u64,
    month_first: u64,
    /// The first ambiguous date, and whether it lacks leading zeros. Programs leave them out, authorities do not.
    unclear: Option<String>,
    is_saved_again: bool,
    /// How many dates have an unambiguous form, and whether one of them is after the 12th of its month.
    settled: u64,
    has_late_day: bool,
}

impl DayOrderClues {
    /// Whether a text is a date of three numbers, the year last.
    pub(crate) fn is_any(text: &str) -> bool {
        let text = text.trim();
        // A quick check first, because this runs for every cell of a file.
        text.starts_with(|c: char| c.is_ascii_digit())
            && three_numbers(without_time(text)).is_some_and(|(.., year)| is_year(year))
    }

    /// Whether dates have the month first. No supported authority writes them like that.
    pub(crate) fn shows_month_first(&self) -> bool {
        self.month_first > self.day_first
    }

    pub(crate) fn add(&mut self, text: &str) {
        let text = without_time(text.trim());
        let Some((first, second, _)) = three_numbers(text) else {
            if let Some(day) = unambiguous_day(text) {
                self.settled += 1;
                self.has_late_day |= day > 12;
            }
            return;
        };
        let (Ok(a), Ok(b)) = (first.parse::<u8>(), second.parse::<u8>()) else { return };
        match (a, b) {
            (0, _) | (_, 0) => {}
            (13..=31, 1..=12) => self.day_first += 1,
            (1..=12, 13..=31) => self.month_first += 1,
            (1..=12, 1..=12) if a != b => {
                self.is_saved_again |= first.len() == 1 || second.len() == 1;
                self.unclear.get_or_insert_with(|| text.to_owned());
            }
            _ => {}
        }
    }

    /// The order of the column. If the column does not show it, the order of the whole file, and otherwise the list's own. A few mistakes
    /// are ignored.
    ///
    /// # Errors
    /// The order cannot be determined. The message says how to give it.
    pub(crate) fn order(&self, whole: &Self, own: Option<DayOrder>) -> Result<DayOrder, String> {
        const MISTAKES: u64 = 20;
        let shown = if self.day_first + self.month_first > 0 { self } else { whole };
        let Some(unclear) = &self.unclear else { return Ok(DayOrder::default()) };
        match (shown.day_first, shown.month_first, own) {
            (0, 0, Some(own)) if !self.is_saved_again => Ok(own),
            (0, 0, _) => Err(format!(
                "`{unclear}` may have the day first or the month, and no date of the file shows which: say it with --dates day-first or --dates month-first"
            )),
            (days, months, _) if months * MISTAKES <= days => Ok(DayOrder::DayFirst),
            (days, months, _) if days * MISTAKES <= months => Ok(DayOrder::MonthFirst),
            (days, months, _) => Err(format!(
                "`{unclear}` may have the day first or the month: {days} dates of the file have the day first and {months} the month; say which this is with --dates day-first or --dates month-first"
            )),
        }
    }

    /// Detects a file that a spreadsheet with the other order has opened: it read `07/02/1961` as 2 July, and left `25/12/1960` as a text.
    /// Then exactly the converted dates are in the first twelve days of their months. Returns the problem.
    pub(crate) fn swapped_order_problem(&self) -> Option<String> {
        /// With this many dates, it is not by chance that all are in the first twelve days.
        const ENOUGH: u64 = 12;
        let texts = self.day_first + self.month_first;
        let swapped_order_problem =
            self.settled >= ENOUGH && !self.has_late_day && texts >= ENOUGH && self.unclear.is_none();
        swapped_order_problem.then(|| {
            format!(
                "a spreadsheet took the day for the month in {} dates, and could not read {texts} others: import the file as it was downloaded",
                self.settled
            )
        })
    }
}

/// The day of the month of `1961-02-07` or of a spreadsheet's number.
fn unambiguous_day(text: &str) -> Option<i8> {
    let date = match text.len() {
        5 => of_serial(text.parse().ok()?, false),
        10 => text.parse::<PartialDate>().ok(),
        _ => None,
    };
    date?.day()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evidence(dates: &[&str]) -> DayOrderClues {
        let mut evidence = DayOrderClues::default();
        dates.iter().for_each(|date| evidence.add(date));
        evidence
    }

    #[test]
    fn the_day_order_is_detected_unless_ambiguous() {
        let (own, none) = (Some(DayOrder::DayFirst), None);
        for (dates, own, expected) in [
            (["07/02/1961", "25/12/1960"], none, Some(DayOrder::DayFirst)),
            (["07/02/1961", "12/25/1960"], own, Some(DayOrder::MonthFirst)),
            (["07/02/1961", "03/04/1962"], own, Some(DayOrder::DayFirst)),
            // A list that writes 1961-02-07 was saved again.
            (["07/02/1961", "03/04/1962"], none, None),
            (["7/2/1961", "03/04/1962"], own, None),
            (["7/2/61", "25/12/60"], own, Some(DayOrder::DayFirst)),
        ] {
            let column = evidence(&dates);
            assert_eq!(column.order(&column, own).ok(), expected, "{dates:?}");
        }
    }

    #[test]
    fn days_and_months_swapped_by_a_spreadsheet_are_detected() {
        let texts = ["25/12/1960"; 12];
        let [swapped, whole] = ["1961-07-02", "1961-07-20"].map(|date| [date; 12]);
        assert!(evidence(&[texts, swapped].concat()).swapped_order_problem().is_some());
        assert!(evidence(&[texts, ["22660"; 12]].concat()).swapped_order_problem().is_none());
        assert!(evidence(&[texts, whole].concat()).swapped_order_problem().is_none());
        assert!(evidence(&[&texts[..], &swapped, &["07/02/1961"]].concat()).swapped_order_problem().is_none());
        assert!(evidence(&swapped).swapped_order_problem().is_none());
    }
}
