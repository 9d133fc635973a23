//! Features: the typed details of a subject in OFAC's newer formats. The CSV has columns and remarks instead.

use comity_core::subjects::subject::Craft;
use comity_core::values::edtf::{DateRange, PartialDate};

use super::statements::Profile;

/// Types that the CSV's remarks have another word for.
const WORDS: [(&str, &str); 4] = [
    ("Birthdate", "DOB"),
    ("Place of Birth", "POB"),
    ("Nationality Country", "nationality"),
    ("Citizenship Country", "citizen"),
];

impl Profile {
    /// Adds a feature, by OFAC's name for its type.
    pub(crate) fn feature(&mut self, kind: &str, value: &str) {
        if let Some(place) = craft_part(kind) {
            let place = place(self.subject.craft.get_or_insert_default());
            if place.is_none() {
                *place = Some(value.to_owned());
                return;
            }
        }
        let words = WORDS.iter().find(|(known, _)| *known == kind).map_or(kind, |(_, words)| words);
        self.statement(&format!("{words} {value}"));
    }

    /// Adds a feature whose value is a date.
    pub(crate) fn dated_feature(&mut self, kind: &str, date: DateRange) {
        if ["Birthdate", "Organization Established Date"].contains(&kind) {
            self.subject.birth_dates.push(date);
        } else {
            self.statement(&format!("{kind} {date}"));
        }
    }
}

/// The field for a feature of ships.
fn craft_part(kind: &str) -> Option<fn(&mut Craft) -> &mut Option<String>> {
    Some(match kind.to_ascii_lowercase().as_str() {
        "vessel call sign" => |craft| &mut craft.call_sign,
        "vessel type" => |craft| &mut craft.craft_type,
        "vessel tonnage" => |craft| &mut craft.tonnage,
        "vessel gross registered tonnage" => |craft| &mut craft.gross_tonnage,
        "vessel flag" => |craft| &mut craft.flag,
        "vessel owner" => |craft| &mut craft.owner,
        _ => return None,
    })
}

/// The date or range between two days. OFAC writes a year or a month as its first and last day. These become one date, because a range
/// would say more than the source knows.
pub(crate) fn period(from: PartialDate, to: PartialDate, is_approximate: bool) -> Option<DateRange> {
    let cut = |date: PartialDate, month: bool, day: bool| {
        let month = date.month().filter(|_| month);
        PartialDate::new(date.year(), month, date.day().filter(|_| day), is_approximate).ok()
    };
    let begins_month = from.day() == Some(1);
    // The day after the last one of a month is in the next.
    let ends_month = to.day().is_some_and(|day| PartialDate::new(to.year(), to.month(), Some(day + 1), false).is_err());
    let are_years = (from.month(), to.month()) == (Some(1), Some(12)) && begins_month && ends_month;
    let are_months = begins_month && ends_month;
    let (from, to) = (cut(from, !are_years, !are_months)?, cut(to, !are_years, !are_months)?);
    if from == to { Some(DateRange::single(from)) } else { DateRange::between(from, to).ok() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_year_is_one_date() {
        for (from, to, is_approximate, expected) in [
            ("1962-01-01", "1962-12-31", false, "1962"),
            ("1962-01-01", "1962-12-31", true, "1962~"),
            ("1960-01-01", "1962-12-31", false, "1960/1962"),
            ("1960-02-01", "1960-02-29", false, "1960-02"),
            ("1960-02-01", "1960-02-28", false, "1960-02-01/1960-02-28"),
            ("1960-02-07", "1960-02-07", false, "1960-02-07"),
            ("1960-01-01", "1960-01-01", false, "1960-01-01"),
            ("1960-01-31", "1960-12-31", false, "1960-01-31/1960-12-31"),
        ] {
            let read = period(from.parse().unwrap(), to.parse().unwrap(), is_approximate);
            assert_eq!(read.map(|date| date.to_string()).as_deref(), Some(expected), "{from} {to}");
        }
        assert_eq!(period("1962".parse().unwrap(), "1960".parse().unwrap(), false), None);
    }
}
