//! What a cell looks like, whichever column it is in.

use comity_core::subjects::subject::CountryCode;
use comity_import::spreadsheet::{self, ColumnField as _, Field};
use comity_import::text::word;

use super::guesses::is_in;

const ANSWERS: [&str; 10] = ["yes", "no", "y", "n", "true", "false", "ja", "nein", "oui", "non"];
const DITTO_MARKS: [&str; 8] = ["ditto", "dito", "dto.", "do.", "idem", "same as above", "as above", "s.o."];
/// The main words of headers whose columns name nobody.
const OTHER_HEADERS: &str = "address amount balance branch category channel city code country county currency date \
    department email fax iban industry language level location mail mobile no nr number occupation ort phone place plz \
    postcode product profession province rating region risk salutation sector segment since state status strasse \
    straße street tel terms title town type url website wohnort zip";
/// Words that titles and remarks have, and names hardly.
const REMARKS: &str = "applicable as available confidential created customer customers date export exported extract \
    generated internal kunden kundenliste list liste no not page printed provided report same self stand unknown";

/// Whether a cell is more than a number, an address of e-mail, an answer, a kind or a country.
pub(super) fn may_be_name(text: &str) -> bool {
    has_letters(text) && !is_other_value(text)
}

/// Whether it is surely something else than a name, although it has letters.
pub(super) fn is_other_value(text: &str) -> bool {
    (text.contains('@') && text.contains('.') && !text.contains(' '))
        || ANSWERS.iter().any(|answer| answer.eq_ignore_ascii_case(text))
        || spreadsheet::subject_kind(text).is_ok()
        || CountryCode::of_text(text).is_some()
}

pub(super) fn has_letters(text: &str) -> bool {
    let count = |is: fn(char) -> bool| text.chars().filter(|c| is(*c)).count();
    count(char::is_alphabetic) > count(char::is_numeric)
}

/// Whether it has several words of letters alone, or is in a script without spaces.
pub(super) fn is_full_name(text: &str) -> bool {
    let has_words = text.split_whitespace().nth(1).is_some() || text.chars().any(|c| c >= '\u{2e80}');
    has_words && !text.contains(|c: char| c.is_numeric() || c == '\t') && may_be_name(text)
}

/// Whether it stands for the cell above.
pub(super) fn is_ditto(text: &str) -> bool {
    let is_mark = |c: char| matches!(c, '"' | '\'' | '“' | '”' | '„' | '″' | '〃' | '«' | '»');
    let marks = text.trim_matches(['-', '–', '—', ' ']);
    (!marks.is_empty() && marks.chars().all(is_mark)) || DITTO_MARKS.iter().any(|it| it.eq_ignore_ascii_case(text))
}

/// Whether it is a title, or says that there is no value: `Customer export`, `Not provided`.
pub(super) fn is_remark(text: &str) -> bool {
    text.ends_with(':') || word(text).split_whitespace().any(|word| is_in(REMARKS, word))
}

/// Whether it is a usual header of a column that names nobody: `City`, `Address line 2`, `Date of opening`.
pub(super) fn is_other_header(text: &str) -> bool {
    use Field::{Address, BirthPlaces, City, Gender, Positions};
    let lower = word(text);
    let words = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !["", "line", "name"].contains(word));
    // `Name and address` has no main word.
    let main = words.take_while(|word| !["of", "on", "at", "in", "and", "for", "und", "et"].contains(word)).last();
    let has_name = lower.contains("name") && !lower.ends_with("name");
    matches!(Field::of_header(text), Some(Address | BirthPlaces | City | Gender | Positions))
        || main.is_some_and(|main| !has_name && is_in(OTHER_HEADERS, main))
}
