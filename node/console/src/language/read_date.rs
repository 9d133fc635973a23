//! Reads dates as people write them, in both languages: `3 February 2026`, `about 1962`, `entre 1960 et 1962`, `2026-02-03`.

use comity_core::values::edtf::{DateRange, PartialDate};
use jiff::civil::Date;

use crate::language::texts::texts;
use crate::language::{Language, plain};

texts! { struct Words {
    unknown: "Enter a date such as 1962, February 1962 or 7 February 1962.", "Saisissez une date, par exemple 1962, février 1962 ou 7 février 1962.";
    no_day: "Enter a full date, such as 7 February 2027.", "Saisissez une date complète, par exemple 7 février 2027.";
    ambiguous: "This could be read as two different dates. Spell out the month, as in 7 February 1962.", "Cette date peut se lire de deux façons. Écrivez le mois en toutes lettres, par exemple 7 février 1962.";
} }

/// The shortest abbreviation of a month.
const MONTH_MIN_LETTERS: usize = 3;
/// The words before an approximate date. Longer words come first.
const ABOUT: [&str; 12] =
    ["about", "around", "approximately", "approx", "circa", "ca", "c", "vers", "environ", "env", "autour de", "~"];
/// The words before the first date of a range, and between its dates.
const RANGES: [(&str, &str); 9] = [
    ("between ", " and "),
    ("entre ", " et "),
    ("from ", " to "),
    ("de ", " à "),
    ("du ", " au "),
    ("", "–"),
    ("", " - "),
    ("", " to "),
    ("", " à "),
];

/// Why a text is not a date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NoDate {
    Unknown,
    Ambiguous,
}

impl Language {
    /// Reads one date. The error says how to write it.
    pub(crate) fn read_date(self, text: &str) -> Result<PartialDate, &'static str> {
        one(&text.to_lowercase()).map_err(|why| self.why_no_date(why))
    }

    /// Reads one date or a range of dates.
    pub(crate) fn read_dates(self, text: &str) -> Result<DateRange, &'static str> {
        range(&text.to_lowercase()).map_err(|why| self.why_no_date(why))
    }

    /// Reads one whole day.
    pub(crate) fn read_day(self, text: &str) -> Result<Date, &'static str> {
        let date = one(&text.to_lowercase()).map_err(|why| match why {
            NoDate::Unknown => Words::of(self).no_day,
            NoDate::Ambiguous => self.why_no_date(why),
        })?;
        let day = date.month().zip(date.day()).filter(|_| !date.is_approximate());
        day.and_then(|(month, day)| Date::new(date.year(), month, day).ok()).ok_or(Words::of(self).no_day)
    }

    fn why_no_date(self, why: NoDate) -> &'static str {
        let words = Words::of(self);
        match why {
            NoDate::Unknown => words.unknown,
            NoDate::Ambiguous => words.ambiguous,
        }
    }
}

fn range(text: &str) -> Result<DateRange, NoDate> {
    if let Ok(range) = text.trim().parse() {
        return Ok(range);
    }
    let text = text.trim();
    for (begin, and) in RANGES {
        let parts = text.strip_prefix(begin).and_then(|rest| rest.split_once(and));
        if let Some((from, to)) = parts {
            return DateRange::between(one(from)?, one(to)?).map_err(|_| NoDate::Unknown);
        }
    }
    let is_year = |text: &str| text.len() == 4 && text.bytes().all(|byte| byte.is_ascii_digit());
    if let Some((from, to)) = text.split_once('-').filter(|(from, to)| is_year(from) && is_year(to)) {
        return DateRange::between(one(from)?, one(to)?).map_err(|_| NoDate::Unknown);
    }
    one(text).map(DateRange::single)
}

fn one(text: &str) -> Result<PartialDate, NoDate> {
    let text = text.trim();
    if let Ok(date) = text.parse() {
        return Ok(date);
    }
    let after_about = |about: &&str| text.strip_prefix(*about).filter(|rest| !rest.starts_with(char::is_alphabetic));
    let about = ABOUT.iter().find_map(after_about);
    let text = about.unwrap_or(text);
    let (mut numbers, mut month) = (Vec::new(), None);
    for part in text
        .split([' ', '.', ',', '/', '-', '\u{a0}'])
        .filter(|part| !["", "of", "the", "on", "in", "le", "en"].contains(part))
    {
        match (number(part), named_month(part)) {
            (Some(number), _) => numbers.push(number),
            (None, Some(named)) if month.is_none() => month = Some(named),
            _ => return Err(NoDate::Unknown),
        }
    }
    let (year, month, day) = match (month, numbers.as_slice()) {
        (Some(month), &[year]) => (year, Some(month), None),
        (Some(month), &[day, year]) => (year, Some(month), Some(day)),
        (None, &[year]) => (year, None, None),
        (None, &[year, month]) if year > 31 => (year, Some(month), None),
        (None, &[month, year]) => (year, Some(month), None),
        (None, &[year, month, day]) if year > 31 => (year, Some(month), Some(day)),
        (None, &[day, month, _]) if day <= 12 && month <= 12 && day != month => return Err(NoDate::Ambiguous),
        (None, &[month, day, year]) if day > 12 => (year, Some(month), Some(day)),
        (None, &[day, month, year]) => (year, Some(month), Some(day)),
        _ => return Err(NoDate::Unknown),
    };
    let small = |number: Option<i16>| number.map(i8::try_from).transpose().map_err(|_| NoDate::Unknown);
    PartialDate::new(year, small(month)?, small(day)?, about.is_some()).map_err(|_| NoDate::Unknown)
}

/// `3`, `3rd`, `1er`.
fn number(text: &str) -> Option<i16> {
    let ends = ["st", "nd", "rd", "th", "er"];
    ends.iter().find_map(|end| text.strip_suffix(*end)).unwrap_or(text).parse().ok().filter(|number| *number > 0)
}

/// The month with this name, or the only one whose name begins so.
fn named_month(text: &str) -> Option<i16> {
    let text = Some(plain(text)).filter(|text| text.len() >= MONTH_MIN_LETTERS)?;
    let begins_so = |month: &i8| Language::ALL.iter().any(|language| plain(language.month(*month)).starts_with(&text));
    let mut months = (1..=12).filter(begins_so);
    months.next().filter(|_| months.next().is_none()).map(i16::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_date_formats_are_read() {
        for (text, date) in [
            ("3 February 2026", "2026-02-03"),
            ("February 3rd, 2026", "2026-02-03"),
            ("1er août 2026", "2026-08-01"),
            ("juin 2026", "2026-06"),
            ("juillet 2026", "2026-07"),
            ("14.2.2026", "2026-02-14"),
            ("02/14/2026", "2026-02-14"),
            ("2026/02/03", "2026-02-03"),
            ("about 1962", "1962~"),
            ("between 1960 and 1962", "1960/1962"),
            ("entre vers 1960 et 1962", "1960~/1962"),
            ("1960 – 1962", "1960/1962"),
            ("1962-01", "1962-01"),
            ("1960-1962", "1960/1962"),
            ("1960–1962", "1960/1962"),
            ("from 1960 to 1962", "1960/1962"),
            ("de 1960 à 1962", "1960/1962"),
            ("du 3 févr. 1961 au 5 Sept 1961", "1961-02-03/1961-09-05"),
            ("le 3 mars 1961", "1961-03-03"),
            ("c.1961", "1961~"),
            ("~1961", "1961~"),
            ("approx. 1961-02", "1961-02~"),
            ("env. 1961", "1961~"),
        ] {
            assert_eq!(range(&text.to_lowercase()).map(|date| date.to_string()), Ok(date.to_owned()), "{text}");
        }
        assert_eq!(Language::English.read_day("7 Feb 2027"), Ok(jiff::civil::date(2027, 2, 7)));
        assert!(["February 2027", "about 7 February 2027"].iter().all(|text| Language::French.read_day(text).is_err()));
        // Words that only begin like a month.
        for text in ["maybe 1961", "decade 1960", "mardi 1961", "jui 1961"] {
            assert_eq!(range(text), Err(NoDate::Unknown), "{text}");
        }
        assert_eq!(range("03/02/2026"), Err(NoDate::Ambiguous));
        for text in ["", "yesterday", "31 February 2026", "62", "3 3 3 3", "february", "between 1962 and 1960"] {
            assert_eq!(range(text), Err(NoDate::Unknown), "{text}");
        }
    }
}
