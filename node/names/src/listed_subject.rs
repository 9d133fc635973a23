//! A subject with what a screening must know of its record.

use std::ops::RangeInclusive;

use comity_core::subjects::subject::Subject;
use comity_core::values::edtf::DateRange;

/// What the label of a note has if the note is about a date of birth, without its spaces and signs. A reader notes
/// what it has not understood under the name of the list's own field.
const LABELS: [&str; 5] = ["dateofbirth", "datesofbirth", "birthdate", "daymonthyear", "datedenaissance"];
/// How such a label ends if the note is only a remark beside the date.
const REMARK_ENDS: [&str; 3] = ["note", "commentaire", "remark"];
/// A longer text before a colon is a sentence.
const LABEL_MAX_WORDS: usize = 3;
const BIRTH_WORDS: [&str; 12] =
    ["born", "birth", "birthdate", "dob", "dobs", "dpob", "dopb", "yob", "né", "née", "naissance", "geboren"];
/// So many words after a word for birth can still belong to its dates.
const WORDS_AFTER_BIRTH: usize = 12;
const YEARS: RangeInclusive<i16> = 1900..=2099;

/// A subject that customers are compared with.
#[derive(Debug, Clone)]
pub struct ListedSubject {
    /// As it is indexed.
    pub subject: Subject,
    /// Whether it has left its list.
    pub is_former: bool,
    /// When else it may have been born.
    pub other_births: OtherBirths,
}

/// When a subject may have been born, beside its own dates. That confirms no hit, but it excludes nobody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OtherBirths {
    /// In these years.
    Within(Vec<RangeInclusive<i16>>),
    /// Its record has a date that was not understood, or its dates may be somebody else's.
    Unknown,
}

impl Default for OtherBirths {
    fn default() -> Self {
        Self::Within(Vec::new())
    }
}

impl OtherBirths {
    /// What the notes of a subject and the reasons for its listing say.
    pub fn of(subject: &Subject, reasons: &[String]) -> Self {
        // Without a date of its own, a subject excludes nobody anyway.
        if subject.birth_dates.is_empty() {
            return Self::default();
        }
        if subject.notes.iter().any(|note| is_unread_date(note)) {
            return Self::Unknown;
        }
        Self::Within(subject.notes.iter().chain(reasons).flat_map(|text| years_of_birth(text)).collect())
    }

    /// Adds all years from the earliest date to the latest, for a format that writes a range as its two ends.
    #[must_use]
    pub fn with_span(mut self, dates: &[DateRange]) -> Self {
        let first = dates.iter().map(|date| *years(date).start()).min();
        let last = dates.iter().map(|date| *years(date).end()).max();
        if let (Self::Within(all), Some(first), Some(last)) = (&mut self, first, last) {
            all.push(first..=last);
        }
        self
    }

    /// Whether somebody with one of these dates may be the subject.
    pub(crate) fn allow(&self, dates: &[DateRange]) -> bool {
        let Self::Within(all) = self else { return true };
        let overlaps =
            |own: RangeInclusive<i16>| all.iter().any(|it| it.start() <= own.end() && own.start() <= it.end());
        dates.iter().map(years).any(overlaps)
    }
}

impl ListedSubject {
    /// A subject whose record has nothing else.
    pub fn new(subject: Subject, is_former: bool) -> Self {
        Self { other_births: OtherBirths::of(&subject, &[]), subject, is_former }
    }
}

fn years(date: &DateRange) -> RangeInclusive<i16> {
    let ((first, ..), (last, ..)) = date.span();
    first..=last
}

fn is_unread_date(note: &str) -> bool {
    // OFAC's statements have no colon.
    if note.strip_prefix("alt. ").unwrap_or(note).starts_with("DOB ") {
        return true;
    }
    let Some((label, text)) = note.split_once(':') else { return false };
    let key = label.to_lowercase().replace(|c: char| !c.is_alphabetic(), "");
    let is_of_date = key.ends_with("dob") || LABELS.iter().any(|known| key.contains(known));
    let is_remark = REMARK_ENDS.iter().any(|end| key.ends_with(end));
    is_of_date && label.split(' ').count() <= LABEL_MAX_WORDS && (!is_remark || text.contains(char::is_numeric))
}

/// The years that closely follow a word for birth. Several may be the ends of a range.
fn years_of_birth(text: &str) -> Vec<RangeInclusive<i16>> {
    let text = text.to_lowercase().replace("d.o.b", "dob");
    let words: Vec<&str> = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let mut found = Vec::new();
    for (at, _) in words.iter().enumerate().filter(|(_, word)| BIRTH_WORDS.contains(word)) {
        let following = words.iter().skip(at + 1).take(WORDS_AFTER_BIRTH);
        let years: Vec<i16> = following.filter_map(|word| word.parse().ok()).filter(|it| YEARS.contains(it)).collect();
        // A date without a whole year, such as `03/03/70`, may mean any.
        if years.is_empty() && words.get(at + 1).is_some_and(|word| word.starts_with(char::is_numeric)) {
            found.push(YEARS);
        }
        found.extend(years.iter().min().zip(years.iter().max()).map(|(first, last)| *first..=*last));
    }
    found
}

#[cfg(test)]
mod tests {
    use comity_core::subjects::subject::SubjectKind;

    use super::*;

    fn dates(text: &str) -> Vec<DateRange> {
        text.split(' ').map(|date| date.parse().unwrap()).collect()
    }

    fn with_note(note: &str) -> OtherBirths {
        let person = Subject::new(SubjectKind::Person);
        OtherBirths::of(&Subject { birth_dates: dates("1940"), notes: vec![note.to_owned()], ..person }, &[])
    }

    #[test]
    fn a_date_that_a_reader_has_not_understood_may_be_any() {
        for note in [
            "date of birth: the sixties",
            "Date of Birth: 31/02/61",
            "DateOfBirthOrShipBuildDate: spring",
            "day-month-year: calendar islamic, year 1380",
            "birthdate: yearRangeFrom 1960",
            "DOB: dd/mm/yyyy",
            "DOB unknown",
            "alt. DOB 13 Foo 1961",
            "Person.birthDate: 61",
            "INDIVIDUAL_ALIAS/DATE_OF_BIRTH: 1979-10-23",
            "INDIVIDUAL_DATE_OF_BIRTH/NOTE: 1380 in the Islamic calendar",
            "DATE_DE_NAISSANCE/Commentaire: ou 61",
        ] {
            assert_eq!(with_note(note), OtherBirths::Unknown, "{note}");
        }
        for note in ["INDIVIDUAL_DATE_OF_BIRTH/NOTE: from a passport", "Birth place: Homs", "Listed in 2011"] {
            assert_eq!(with_note(note), OtherBirths::default(), "{note}");
        }
    }

    #[test]
    fn a_year_of_birth_in_a_sentence_excludes_nobody() {
        for note in [
            "Also reported as born in Homs on 4 Mar. 1962.",
            "Uses D.O.B. 1960 to 1964",
            "Né vers 1962",
            "(DPOB - 1962)",
        ] {
            assert!(with_note(note).allow(&dates("1962-03-04")), "{note}");
            assert!(!with_note(note).allow(&dates("1990-03-04")), "{note}");
        }
        for note in ["Alt. DOB 70.", "INDIVIDUAL_ALIAS/NOTE: DOB: 03/03/70"] {
            assert!(with_note(note).allow(&dates("1970-03-03")), "{note}");
        }
    }

    #[test]
    fn a_span_has_the_years_between_the_earliest_and_the_latest_date() {
        let span = OtherBirths::default().with_span(&dates("1965 1955-02-03"));
        assert!(span.allow(&dates("1960-05-06")));
        assert!(!span.allow(&dates("1970 1950")));
    }
}
