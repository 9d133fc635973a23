//! Which links held on a date.

use serde::Serialize;

use super::period::Period;
use super::tie::Tie;
use crate::values::edtf::{DateRange, PartialDate};

/// What the dates of a link say about a date that they do not rule out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LinkOnDate {
    /// It had begun, and had not ended.
    Yes,
    /// It had begun, and its end is unknown.
    EndUnknown,
    /// Its beginning is unknown, a date is too vague, or it covers only a part of the time.
    Possibly,
    /// It has no dates.
    Undated,
}

impl LinkOnDate {
    /// A remark in English, French and Arabic.
    pub const fn words(self) -> [&'static str; 3] {
        match self {
            Self::Yes => ["held on that date", "établi à cette date", "قائمة في ذلك التاريخ"],
            Self::EndUnknown => ["no end is recorded", "aucune fin n’est indiquée", "لم تُسجَّل لها نهاية"],
            Self::Possibly => ["uncertain on that date", "incertain à cette date", "غير مؤكدة في ذلك التاريخ"],
            Self::Undated => ["dates unknown", "dates inconnues", "التواريخ غير معروفة"],
        }
    }
}

/// The ties of one entry that held on a date, or may have. `ties` are sorted, as a network has them.
pub fn ties_on(ties: &[Tie], date: DateRange) -> impl Iterator<Item = (&Tie, LinkOnDate)> {
    ties.chunk_by(Tie::is_same_link).flat_map(move |periods| {
        // A period without an end is over once a later end is stated.
        let has_ended = move |from: PartialDate| {
            let mut ends = periods.iter().filter_map(|tie| tie.period.until);
            ends.any(|until| latest(from) < earliest(until) && latest(until) < earliest(date.from))
        };
        let is_over = move |period: Period| period.until.is_none() && period.from.is_some_and(has_ended);
        periods
            .iter()
            .filter(move |tie| !is_over(tie.period))
            .filter_map(move |it| Some((it, link_on_date(it.period, date)?)))
    })
}

/// As [`ties_on`] if there is a date, and otherwise all ties.
pub fn ties_on_or_all(ties: &[Tie], date: Option<DateRange>) -> Vec<(&Tie, Option<LinkOnDate>)> {
    match date {
        Some(date) => ties_on(ties, date).map(|(tie, held)| (tie, Some(held))).collect(),
        None => ties.iter().map(|tie| (tie, None)).collect(),
    }
}

/// `None` if the link had ended, or had not begun. Its first and its last day belong to it.
fn link_on_date(period: Period, date: DateRange) -> Option<LinkOnDate> {
    let (first, last) = (earliest(date.from), latest(date.to.unwrap_or(date.from)));
    if period.from.is_some_and(|from| last < earliest(from)) || period.until.is_some_and(|it| latest(it) < first) {
        return None;
    }
    Some(match (period.from.map(|from| latest(from) <= first), period.until.map(|until| last <= earliest(until))) {
        (None, None) => LinkOnDate::Undated,
        (Some(true), Some(true)) => LinkOnDate::Yes,
        (Some(true), None) => LinkOnDate::EndUnknown,
        _ => LinkOnDate::Possibly,
    })
}

/// The first day that a date can mean, as a count of months and a day.
fn earliest(date: PartialDate) -> (i32, i8) {
    let ((year, month, day), _) = DateRange::single(date).span();
    (i32::from(year) * 12 + i32::from(month) - margin_months(date), day)
}

/// The last day that a date can mean.
fn latest(date: PartialDate) -> (i32, i8) {
    let (_, (year, month, day)) = DateRange::single(date).span();
    let days = jiff::civil::Date::new(year, month, 1).map_or(day, |first| first.days_in_month());
    (i32::from(year) * 12 + i32::from(month) + margin_months(date), day.min(days))
}

/// How far an approximate date may be wrong.
fn margin_months(date: PartialDate) -> i32 {
    i32::from(date.is_approximate()) * if date.day().is_some() { 1 } else { 12 }
}

#[cfg(test)]
mod tests {
    use super::LinkOnDate::{EndUnknown, Possibly, Undated, Yes};
    use super::*;
    use crate::list::entry_graph::{End, EndStatus, Relation};

    #[test]
    fn a_link_held_only_if_every_reading_of_its_dates_says_so() {
        for (periods, date, expected) in [
            ("2013..2018", "2017-04-04", &[Yes][..]),
            ("2017-04-04..2017-04-04", "2017-04-04", &[Yes]),
            ("2013..2017-04-30", "2017-04", &[Yes]),
            ("2013..2017-04-03 2017-04-05..", "2017-04-04", &[]),
            ("2013..2017", "2017-04-04", &[Possibly]),
            ("2017-04..2019", "2017-04-04", &[Possibly]),
            ("2013..2016~", "2017-04-04", &[Possibly]),
            ("2013..2015~", "2017-04-04", &[]),
            ("2013..2017-04-04", "2017-04-04/2017-04-06", &[Possibly]),
            ("2013..2016-06 2016-07..2018", "2017-04-04~", &[Yes]),
            ("..2018", "2017-04-04", &[Possibly]),
            ("..", "2017-04-04", &[Undated]),
            ("..2015 2013..", "2017-04-04", &[]),
            ("2013..2015 2016..", "2017-04-04", &[EndUnknown]),
        ] {
            let ties =
                Vec::from_iter(periods.split(' ').map(|it| it.split_once("..").unwrap()).map(|(from, until)| {
                    let end = End { status: EndStatus::NameOnly, name: "Unit".into(), entry: None };
                    let period = Period { from: from.parse().ok(), until: until.parse().ok() };
                    Tie { relation: Relation::of("commands"), end, period }
                }));
            let found = Vec::from_iter(ties_on(&ties, date.parse().unwrap()).map(|(_, held)| held));
            assert_eq!(found, expected, "{periods} on {date}");
        }
    }
}
