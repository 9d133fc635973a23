//! Dates in words, several in one cell: `a) Approximately 1966 b) 1960`, `Between 1968 and 1973`, `19/03/1967; alt DOB: 19/11/1956`.

use comity_core::values::edtf::{DateRange, PartialDate};

use crate::dates::{self, FIRST_YEAR, LAST_YEAR};

/// All dates in a text, and whether the text has nothing else.
pub(super) fn read(text: &str) -> (Vec<DateRange>, bool) {
    let mut reader = Reader { tokens: tokens(text), at: 0 };
    let (mut dates, mut is_whole) = (Vec::<DateRange>::new(), true);
    // `Approximately: …` and `Approximately a) … b) …` are about the whole cell.
    let is_all_circa = reader.circa() && (reader.take_mark(&[':']) || reader.is_count());
    if !is_all_circa {
        reader.at = 0;
    }
    // Where the dates begin that one word such as `approximately` can be about: those up to the next `b)` or other word.
    let mut together = 0;
    while let Some(token) = reader.peek(0) {
        if let Some(date) = reader.range() {
            // The list often has an exact day beside an approximate year, so a day is approximate only after another day.
            let before = dates.get(together..).and_then(<[DateRange]>::last).filter(|it| it.from.is_approximate());
            let is_circa =
                is_all_circa || before.is_some_and(|it| date.from.day().is_none() || it.from.day().is_some());
            dates.push(if is_circa { dates::approximate(date) } else { date });
        } else if reader.closing_circa() {
            dates.iter_mut().skip(together).for_each(|date| *date = dates::approximate(*date));
            together = dates.len();
        } else if reader.is_word(&["between", "before", "after", "prior", "earlier", "later"]) {
            // "Before 1960" is not the date 1960.
            is_whole = false;
            reader.skip_claim();
        } else {
            let joins = matches!(token, Token::Mark(_)) || reader.is_word(&["or", "and"]);
            is_whole &= joins || reader.is_count() || reader.is_word(&["alt", "dob"]);
            if !joins {
                together = dates.len();
            }
            reader.at += 1;
        }
    }
    (dates, is_whole)
}

/// The day of the first listing, if the text gives it before later listings.
pub(super) fn listed_on(text: &str) -> Option<PartialDate> {
    let mut reader = Reader { tokens: tokens(text), at: 0 };
    let mut is_listing = false;
    while reader.peek(0).is_some() {
        if reader.is_word(&["relisted", "relisting", "re", "amended", "last"]) {
            return None;
        }
        is_listing |= reader.is_word(&["listed", "designated"]);
        match reader.date() {
            Some(date) if is_listing && date.day().is_some() => return Some(date),
            Some(_) => {}
            None => reader.at += 1,
        }
    }
    None
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Token<'a> {
    Number(&'a str),
    Word(&'a str),
    Mark(char),
}

fn tokens(text: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let is_number = first.is_ascii_digit();
        let ends = match first {
            c if c.is_alphanumeric() => {
                rest.find(|c: char| if is_number { !c.is_ascii_digit() } else { !c.is_alphanumeric() })
            }
            c => Some(c.len_utf8()),
        };
        let (token, more) = rest.split_at(ends.unwrap_or(rest.len()));
        match first {
            c if c.is_whitespace() => {}
            c if !c.is_alphanumeric() => tokens.push(Token::Mark(if matches!(c, '‐'..='―') { '-' } else { c })),
            _ if is_number => tokens.push(Token::Number(token)),
            _ => tokens.push(Token::Word(token)),
        }
        rest = more;
    }
    tokens
}

struct Reader<'a> {
    tokens: Vec<Token<'a>>,
    at: usize,
}

impl<'a> Reader<'a> {
    fn peek(&self, ahead: usize) -> Option<Token<'a>> {
        self.tokens.get(self.at + ahead).copied()
    }

    fn is_word(&self, words: &[&str]) -> bool {
        matches!(self.peek(0), Some(Token::Word(word)) if words.iter().any(|known| known.eq_ignore_ascii_case(word)))
    }

    fn take_word(&mut self, words: &[&str]) -> bool {
        let is = self.is_word(words);
        self.at += usize::from(is);
        is
    }

    fn take_mark(&mut self, marks: &[char]) -> bool {
        let is = matches!(self.peek(0), Some(Token::Mark(mark)) if marks.contains(&mark));
        self.at += usize::from(is);
        is
    }

    /// Skips to the next date.
    fn skip_claim(&mut self) {
        while self.peek(0).is_some() && !self.take_mark(&[';', ')']) {
            self.at += 1;
        }
    }

    /// Reads a date or a range. Consumes nothing if there is none.
    fn range(&mut self) -> Option<DateRange> {
        let start = self.at;
        let range = self.range_from_here();
        if range.is_none() {
            self.at = start;
        }
        range
    }

    fn range_from_here(&mut self) -> Option<DateRange> {
        let circa = self.circa();
        if circa {
            self.take_mark(&[':']);
        }
        let between = self.take_word(&["between"]);
        let from = approximate(self.date()?, circa)?;
        let end = self.at;
        let is_year = from.month().is_none();
        let goes_on = self.take_word(&["to"])
            || (between && self.take_word(&["and"]))
            || (is_year && self.take_mark(&['-', '/']));
        if goes_on {
            let own = self.circa();
            let to = self.date().and_then(|to| approximate(to, circa || own));
            if let Some(range) = to.and_then(|to| DateRange::between(from, to).ok()) {
                return Some(range);
            }
        }
        self.at = end;
        // "Between 1960" without an end is not a date.
        (!between).then(|| DateRange::single(from))
    }

    fn circa(&mut self) -> bool {
        let circa = !self.is_count() && matches!(self.peek(0), Some(Token::Word(word)) if dates::is_circa(word));
        if circa {
            self.at += 1;
            self.take_mark(&['.']);
        }
        circa
    }

    /// Reads the word in `1960 (approximately)`. Consumes nothing if more follows it.
    fn closing_circa(&mut self) -> bool {
        let start = self.at;
        let is = self.circa() && (matches!(self.peek(0), None | Some(Token::Mark(')' | ';' | ','))) || self.is_count());
        if !is {
            self.at = start;
        }
        is
    }

    /// `a)`, `b)`, … only number the dates.
    fn is_count(&self) -> bool {
        matches!(self.peek(0), Some(Token::Word(word)) if word.len() == 1) && self.peek(1) == Some(Token::Mark(')'))
    }

    /// Reads a date. Consumes nothing if there is none.
    fn date(&mut self) -> Option<PartialDate> {
        let start = self.at;
        let date = self.year().and_then(|year| PartialDate::new(year, None, None, false).ok());
        let date = date.or_else(|| self.try_at(start, Self::named_month));
        let date = date.or_else(|| self.try_at(start, Self::day_first));
        let date = date.or_else(|| self.try_at(start, Self::month_and_year));
        if date.is_none() {
            self.at = start;
        }
        date
    }

    fn try_at(&mut self, start: usize, read: fn(&mut Self) -> Option<PartialDate>) -> Option<PartialDate> {
        self.at = start;
        read(self)
    }

    /// `March 16, 1972`, `Nov. 1973`, `August, 1961`.
    fn named_month(&mut self) -> Option<PartialDate> {
        let month = self.month()?;
        self.take_mark(&['.']);
        let day = self.small();
        self.take_mark(&[',']);
        PartialDate::new(self.year()?, Some(month), day, false).ok()
    }

    /// `1 Jan. 1967`, `21. Jul 1997`, `19-Dec-1992`, `19/08/1974`, `05.09.1990`.
    fn day_first(&mut self) -> Option<PartialDate> {
        let day = self.small()?;
        self.take_mark(&['.', '-', '/']);
        let month = self.month().or_else(|| self.small())?;
        self.take_mark(&['.', '-', '/']);
        PartialDate::new(self.year()?, Some(month), Some(day), false).ok()
    }

    /// `03/1965`.
    fn month_and_year(&mut self) -> Option<PartialDate> {
        let month = self.small()?;
        if !self.take_mark(&['/']) {
            return None;
        }
        PartialDate::new(self.year()?, Some(month), None, false).ok()
    }

    fn year(&mut self) -> Option<i16> {
        let Some(Token::Number(digits)) = self.peek(0).filter(|t| matches!(t, Token::Number(d) if d.len() == 4)) else {
            return None;
        };
        let year = digits.parse().ok().filter(|year| (FIRST_YEAR..=LAST_YEAR).contains(year))?;
        self.at += 1;
        Some(year)
    }

    /// A day or a month in digits.
    fn small(&mut self) -> Option<i8> {
        match self.peek(0) {
            Some(Token::Number(digits)) if digits.len() <= 2 => {
                self.at += 1;
                digits.parse().ok()
            }
            _ => None,
        }
    }

    fn month(&mut self) -> Option<i8> {
        let Some(Token::Word(word)) = self.peek(0) else { return None };
        let month = dates::month(word)?;
        self.at += 1;
        Some(month)
    }
}

fn approximate(date: PartialDate, circa: bool) -> Option<PartialDate> {
    PartialDate::new(date.year(), date.month(), date.day(), circa).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dates(text: &str) -> String {
        let (dates, is_whole) = read(text);
        let mut told: Vec<String> = dates.iter().map(ToString::to_string).collect();
        told.extend((!is_whole).then(|| "…".to_owned()));
        told.join(" ")
    }

    #[test]
    fn all_date_forms_are_read() {
        for (text, expected) in [
            ("Approximately 1963", "1963~"),
            ("c. 1962", "1962~"),
            ("Approximately: Between 1959 and 1965", "1959~/1965~"),
            ("Approximately: 1958, 01/01/1967", "1958~ 1967-01-01~"),
            ("Approximately a) 1958 b) 1959 c) 1960", "1958~ 1959~ 1960~"),
            ("Approximately 1958, 1959 or 1960", "1958~ 1959~ 1960~"),
            ("Approximately 01/01/1957, 02/02/1958", "1957-01-01~ 1958-02-02~"),
            ("Approximately 1957, 02/02/1958", "1957~ 1958-02-02"),
            ("Approximately 1958; alt DOB: 1960", "1958~ 1960"),
            ("1958, 1959 (approximately)", "1958~ 1959~"),
            ("a) 1957 b) 1958 approx. c) 1959", "1957 1958~ 1959"),
            ("a) Approximately 1966 b) 1960 c) 1953", "1966~ 1960 1953"),
            ("a) Approximately 1955- 1958 b) Approximately 1945-1950", "1955~/1958~ 1945~/1950~"),
            ("Between 1968 and 1973", "1968/1973"),
            ("Between 1963 to 1968", "1963/1968"),
            ("a) 1960, b) 1961, c) Between 1968 and 1970, d) 1962", "1960 1961 1968/1970 1962"),
            ("approximately 1977/1978", "1977~/1978~"),
            ("1 Jan. 1967", "1967-01-01"),
            ("19-Dec-1992", "1992-12-19"),
            ("21. Jul 1997; 1993", "1997-07-21 1993"),
            ("05.09.1990", "1990-09-05"),
            ("March 16, 1972", "1972-03-16"),
            ("August, 1961", "1961-08"),
            ("Nov. 1973", "1973-11"),
            ("a) 03/1965; b) 04/1965", "1965-03 1965-04"),
            ("March 1968 to March 1969", "1968-03/1969-03"),
            ("19/03/1967; alt DOB: 19/11/1956", "1967-03-19 1956-11-19"),
            ("14 Mar 1974 >> 13 Apr 1974", "1974-03-14 1974-04-13"),
            ("19 December 1980, or 19 January 1980", "1980-12-19 1980-01-19"),
            ("a)1994 b)1993", "1994 1993"),
            ("1986;\n1969;\n22 September 1967", "1986 1969 1967-09-22"),
        ] {
            assert_eq!(dates(text), expected, "{text}");
        }
    }

    #[test]
    fn text_beside_dates_is_reported() {
        for (text, expected) in [
            ("5 Feb. 1970\u{A0}(this aka only, alt born 5 Feb. 1969", "1970-02-05 1969-02-05 …"),
            ("24/06/1402 (Hijri Calendar)", "…"),
            ("29-Aprl-1967", "1967 …"),
            ("07/05/1962; alt DOB: 07/04/62", "1962-05-07 …"),
            ("a) Between Aug. and Sep 1977 b) 1976", "1976 …"),
            ("Approximately (30-35 years old)", "…"),
            ("10/061962", "…"),
            ("Between 1960", "…"),
            ("Before 1960", "…"),
            ("a) After 3 May 1960 b) about 1962", "1962~ …"),
            ("", ""),
        ] {
            assert_eq!(dates(text), expected, "{text}");
        }
    }

    #[test]
    fn the_date_of_the_first_listing_is_found() {
        for (text, expected) in [
            ("Listed by UN 1267 Committee on 25 January 2001 (amended on 20 December 2005)", Some("2001-01-25")),
            ("Listed on: 17 Aug. 2017 (Relisted on 3 Aug. 2020 and 2 Aug. 2023)", Some("2017-08-17")),
            (
                "Designated under the Autonomous Sanctions Regulations 2011 on 2 March 2012. Relisted",
                Some("2012-03-02"),
            ),
            ("Instrument of first listing: List 2001 (No. 2). Last listed on: 16/09/2022", None),
            ("Assets received on or after 23 May 2003 are not “controlled assets”. Listed under Resolution 1483", None),
            ("Autonomous Sanctions (Designated Persons—Russia) Amendment (No. 8) Instrument 2023", None),
        ] {
            assert_eq!(listed_on(text).map(|day| day.to_string()).as_deref(), expected, "{text}");
        }
    }
}
