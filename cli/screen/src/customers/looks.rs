//! What a cell looks like, whichever column it is in.

use comity_core::subject::CountryCode;
use comity_import::spreadsheet::{self, ColumnField as _, Field};
use comity_import::text::word;

const ANSWERS: [&str; 10] = ["yes", "no", "y", "n", "true", "false", "ja", "nein", "oui", "non"];
const DITTO_MARKS: [&str; 9] = ["ditto", "dito", "dto.", "do.", "idem", "same", "same as above", "as above", "s.o."];
/// The last words of headers whose columns name nobody.
const OTHER_HEADERS: &str = "account address amount balance branch category channel city code country county currency \
    date department email fax iban industry language level mail mobile number occupation ort phone place plz postcode \
    product profession province rating region risk salutation sector segment since state status street tel title town \
    type url website zip";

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

/// Whether it is a usual header of a column that names nobody: `City`, `Opening date`, `Address line 2`.
pub(super) fn is_other_header(text: &str) -> bool {
    use Field::{Address, BirthPlaces, City, Gender, Positions};
    let lower = word(text);
    let mut words = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !["", "line"].contains(word));
    matches!(Field::of_header(text), Some(Address | BirthPlaces | City | Gender | Positions))
        || words.next_back().is_some_and(|last| OTHER_HEADERS.split(' ').any(|other| other == last))
}
