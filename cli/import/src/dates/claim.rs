//! A date in a list: a day, a month or a year, an approximate one, or a range.

use comity_core::values::edtf::{DateRange, PartialDate};

use super::parts::{date, digits, is_of_this_calendar, is_year, plain, unambiguous_parts};
use crate::label::Label;

/// Reads one date or range. `None` if it is not a Gregorian date, or is ambiguous.
pub(crate) fn parse(text: &str) -> Option<DateRange> {
    let text = plain(text);
    let (body, circa) = strip_circa(&text);
    let is_between = |word: &str| ["between", "entre"].iter().any(|known| known.eq_ignore_ascii_case(word));
    let between = body.split_once(' ').filter(|(word, _)| is_between(word));
    let range = between
        .and_then(|(_, years)| years.split_once(" and ").or_else(|| years.split_once(" et ")))
        .or_else(|| body.split_once(" to "))
        .or_else(|| body.split_once(" - "))
        .or_else(|| body.split_once('-').filter(|(a, b)| is_year(a.trim()) && is_year(b.trim())));
    match range {
        // "circa" at the beginning applies to the whole range: "circa 1960 to 1962".
        Some((from, to)) => DateRange::between(partial(from, circa)?, partial(to, circa)?).ok(),
        None => partial(body, circa).map(DateRange::single),
    }
}

/// The same date or range, marked as approximate.
pub(crate) fn approximate(range: DateRange) -> DateRange {
    let mark = |date: PartialDate| PartialDate::new(date.year(), date.month(), date.day(), true).unwrap_or(date);
    range
        .to
        .and_then(|to| DateRange::between(mark(range.from), mark(to)).ok())
        .unwrap_or_else(|| DateRange::single(mark(range.from)))
}

/// A date with what a remark beside it says: `approximately`, `vers 1957`, or `entre 1955 et 1958` for a year.
pub(crate) fn with_remark(date: DateRange, remark: &str) -> DateRange {
    let year = date.from.year();
    let is_year_alone = date.to.is_none() && date.from.month().is_none();
    let has_year = |range: &DateRange| range.to.is_some_and(|to| (range.from.year()..=to.year()).contains(&year));
    if let Some(range) = parse(remark).filter(|range| is_year_alone && has_year(range)) {
        return if date.from.is_approximate() { approximate(range) } else { range };
    }
    let words = || remark.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    // `ou vers 1960` is about another date.
    let mut years = words().filter(|word| is_year(word)).peekable();
    let is_of_date = years.peek().is_none() || years.any(|word| word.parse() == Ok(year));
    // In a sentence, short words such as `c` mean something else.
    let says_circa = words().any(|word| is_circa(word) && (word.len() > 2 || words().count() <= 2))
        || Label::new(remark).says_any(&["peu près", "plus ou moins"]);
    if is_of_date && says_circa { approximate(date) } else { date }
}

/// Makes a date from the texts of its parts. `None` if it is not a Gregorian date.
pub(crate) fn of_parts(
    year: Option<&str>,
    month: Option<&str>,
    day: Option<&str>,
    is_circa: bool,
) -> Option<PartialDate> {
    let part = |text: Option<&str>| text.map(str::parse).transpose().ok();
    date(year?.parse().ok()?, part(month)?, part(day)?, is_circa)
}

/// Reads a date with the day first, `07/02/1944`. Unknown parts are `00`, `dd`, `mm` or `--`: `00/02/1944`, `dd/mm/1944`. A day without a
/// month is refused, because it would be lost. `1944-02-07` is accepted, too.
pub(crate) fn day_first(text: &str) -> Option<PartialDate> {
    let text = text.trim();
    if text.len() == 10
        && let Ok(date) = text.parse()
    {
        return Some(date).filter(is_of_this_calendar);
    }
    let mut parts = text.split(['/', '.']);
    let (Some(day), Some(month), Some(year), None) = (parts.next(), parts.next(), parts.next(), parts.next()) else {
        return None;
    };
    let year = is_year(year).then(|| year.parse().ok())??;
    let (month, day) = (part_of_day(month)?, part_of_day(day)?);
    // Excel shows an empty cell as `00/01/1900`.
    let is_empty = (year, month, day) == (1900, Some(1), None);
    date(year, month, day, false).filter(|_| !is_empty)
}

/// A day or a month. `Some(None)` if the source does not know it.
fn part_of_day(text: &str) -> Option<Option<i8>> {
    match text {
        "0" | "00" | "dd" | "mm" | "DD" | "MM" | "--" => Some(None),
        _ => digits(text, 2)?.parse().ok().map(Some),
    }
}

/// Removes `circa`, `c.`, `~` or `(approximately)` from a text, and says whether it had one.
pub(crate) fn strip_circa(text: &str) -> (&str, bool) {
    let text = text.trim();
    if let Some(rest) = text.strip_prefix('~') {
        return (rest.trim(), true);
    }
    let begins = text.find(|c: char| !c.is_alphabetic()).unwrap_or(text.len());
    let (word, rest) = text.split_at(begins);
    if is_circa(word) {
        return (rest.trim_start_matches(['.', ':', ',', ' ']), true);
    }
    let bare = text.trim_end_matches(['.', ')']);
    let ends = bare.char_indices().rev().take_while(|(_, c)| c.is_alphabetic()).last();
    let (rest, word) = bare.split_at(ends.map_or(bare.len(), |(at, _)| at));
    if word.len() > 1 && is_circa(word) { (rest.trim_end_matches([' ', '(', ',']), true) } else { (text, false) }
}

/// Whether a word says that a date is approximate.
pub(crate) fn is_circa(word: &str) -> bool {
    #[rustfmt::skip]
    const WORDS: &[&str] = &[
        "circa", "approximately", "approximative", "approximate", "approx", "about", "around", "estimated", "ca", "c", "vers", "environ",
        "approximativement", "approximatif", "alentours", "autour", "estimé", "estimée", "um", "hacia", "около",
        "env", "estimation", "approximation", "présumé", "présumée", "supposé", "supposée", "probable", "probablement", "incertaine",
    ];
    WORDS.contains(&word.to_lowercase().as_str())
}

fn partial(text: &str, circa: bool) -> Option<PartialDate> {
    let (body, own) = strip_circa(text);
    if let Ok(iso) = body.parse::<PartialDate>() {
        return date(iso.year(), iso.month(), iso.day(), circa || own || iso.is_approximate());
    }
    let (year, month, day) = unambiguous_parts(body)?;
    let year = is_year(year).then(|| year.parse().ok())??;
    date(year, month, day, circa || own)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_date_forms_are_read() {
        for (text, expected) in [
            ("07 Feb 1944", "1944-02-07"),
            ("7 February 1944", "1944-02-07"),
            ("February 7, 1944", "1944-02-07"),
            ("1944-02-07", "1944-02-07"),
            ("circa 1944-02", "1944-02~"),
            ("1961", "1961"),
            ("Feb 1961", "1961-02"),
            ("02/1961", "1961-02"),
            ("circa 1961", "1961~"),
            ("Circa 12 May 1961", "1961-05-12~"),
            ("1960 to 1962", "1960/1962"),
            ("circa 1960 to 1962", "1960~/1962~"),
            ("1960 to circa 1962", "1960/1962~"),
            ("circa 1960-1961", "1960~/1961~"),
            ("1960 - 1961", "1960/1961"),
            ("1960–1961", "1960/1961"),
            ("between 1960 and 1962", "1960/1962"),
            ("Approximately: Between 1959 and 1965", "1959~/1965~"),
            ("entre 1960 et 1962 environ", "1960~/1962~"),
            ("c. 1961", "1961~"),
            ("c1961", "1961~"),
            ("ca.1961", "1961~"),
            ("1961 (approximative)", "1961~"),
            ("~1961", "1961~"),
            ("about May 1961", "1961-05~"),
            ("vers mai 1961", "1961-05~"),
            ("Jan 1960 to Mar 1960", "1960-01/1960-03"),
            ("01 Jan 1960 to 31 Dec 1962", "1960-01-01/1962-12-31"),
            ("01 Jan 1960 - 31 Dec 1962", "1960-01-01/1962-12-31"),
        ] {
            assert_eq!(parse(text).map(|d| d.to_string()).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn a_remark_makes_a_date_approximate_or_a_range() {
        for (date, remark, expected) in [
            ("1957", "vers", "1957~"),
            ("1957", "Vers 1957", "1957~"),
            ("1957", "env.", "1957~"),
            ("1957", "estimation", "1957~"),
            ("1957", "À peu près", "1957~"),
            ("1957", "année présumée", "1957~"),
            ("1957-03", "(date approximative)", "1957-03~"),
            ("1955 to 1958", "Approximately", "1955~/1958~"),
            ("1955", "entre 1955 et 1958", "1955/1958"),
            ("1955-03-04", "entre 1955 et 1958", "1955-03-04"),
            ("1957", "ou vers 1960", "1957"),
            ("1957", "c'est la date du passeport", "1957"),
        ] {
            assert_eq!(with_remark(parse(date).unwrap(), remark).to_string(), expected, "{remark}");
        }
    }

    #[test]
    fn dates_are_read_in_each_language() {
        for text in [
            "March 4th, 1961",
            "4th of March 1961",
            "le 4 mars 1961",
            "4. März 1961",
            "4 de marzo de 1961",
            "4 de março de 1961",
            "4 marca 1961 r.",
            "4. březen 1961",
            "4. ožujka 1961.",
            "1961. március 4.",
            "1961 m. kovo 4 d.",
            "1961. gada 4. marts",
            "den 4. marts 1961",
            "4.III.1961",
            "4 Μαρτίου 1961",
            "4 марта 1961 г.",
            "4 березня 1961 року",
            "1961年3月4日",
            "1961년 3월 4일",
            "٤ آذار ١٩٦١",
        ] {
            assert_eq!(parse(text).map(|d| d.to_string()).as_deref(), Some("1961-03-04"), "{text}");
        }
        let first = ["1er janvier 1961", "1º de enero de 1961", "1 كانون الثاني 1961", "1st January 1961"];
        for text in first {
            assert_eq!(parse(text).map(|d| d.to_string()).as_deref(), Some("1961-01-01"), "{text}");
        }
    }

    #[test]
    fn unknown_date_parts_are_left_out() {
        for (text, expected) in [
            ("07/02/1944", Some("1944-02-07")),
            ("7/2/1944", Some("1944-02-07")),
            ("00/00/1980", Some("1980")),
            ("00/09/1980", Some("1980-09")),
            ("dd/mm/1945", Some("1945")),
            ("--/--/1970", Some("1970")),
            ("12/00/1980", None),
            ("31/02/1980", None),
            ("00/00/0000", None),
            // Spreadsheets show an empty cell like this.
            ("00/01/1900", None),
            ("30/12/1899", None),
            ("1899-12-30", None),
            ("00/02/1900", Some("1900-02")),
            ("24/06/1402", None),
            ("1980", None),
            ("1/2/3/1980", None),
        ] {
            assert_eq!(day_first(text).map(|d| d.to_string()).as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn invalid_and_ambiguous_dates_are_refused() {
        for text in [
            "",
            "unknown",
            "31 Feb 1960",
            "12 Foo 1960",
            "1962 to 1960",
            "61",
            "+961",
            "1960s",
            "1 2 3 4",
            "é é 1960",
            "04/03/1961",
            // October in Croatia, November in Poland.
            "4 listopada 1961",
            // Years of other calendars.
            "1340",
            "1385-06-24",
            "2504",
            "昭和36年3月4日",
            "4 d 1961",
            "early 1961",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
