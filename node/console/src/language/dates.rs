//! Writes incomplete dates in words.

use comity_core::values::edtf::{DateRange, PartialDate};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    about: "about {}", "vers {}";
    between: "between {} and {}", "entre {} et {}";
} }

impl Language {
    /// `about April 2017`.
    pub(crate) fn date(self, date: PartialDate) -> String {
        let day = date.day().map(|day| self.day_number(day));
        let month = date.month().map(|month| self.month(month).to_owned());
        let parts = [day, month, Some(date.year().to_string())].into_iter().flatten();
        let written = parts.collect::<Vec<_>>().join(" ");
        if date.is_approximate() { fill(Words::of(self).about, &[&written]) } else { written }
    }

    /// `between 1960 and 1962`, or a single date.
    pub(crate) fn dates(self, range: DateRange) -> String {
        match range.to {
            Some(to) => fill(Words::of(self).between, &[&self.date(range.from), &self.date(to)]),
            None => self.date(range.from),
        }
    }

    /// A date in a document. A text that is no date is returned unchanged.
    pub(crate) fn written_date(self, date: &str) -> String {
        date.parse::<PartialDate>().map_or_else(|_| date.to_owned(), |date| self.date(date))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_as_precise_as_their_source() {
        for (date, english, french) in [
            ("1962~", "about 1962", "vers 1962"),
            ("1960/1962-03", "between 1960 and March 1962", "entre 1960 et mars 1962"),
            ("1962-01-01", "1 January 1962", "1er janvier 1962"),
        ] {
            let date = date.parse().unwrap();
            assert_eq!(
                (Language::English.dates(date).as_str(), Language::French.dates(date).as_str()),
                (english, french)
            );
        }
    }
}
