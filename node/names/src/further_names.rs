//! Finds each of the names that a list gives in one field: `Bank of Tarvia/Banque de Tarvie`, `Zavod ZAZ (ZAZ Plant)`.

use comity_core::subjects::subject::CountryCode;

use crate::dictionary;
use crate::letters::{Script, tokens};
use crate::minor_words::OF_ORGANIZATIONS;
use crate::name::{Class, Name, merge_tokens};
use crate::remarks::{BracketedText, pieces};

/// What stands beside a place in a remark that names nobody.
const PLACE_WORDS: &str = "branch branches office offices offshore off shore region province city republic state area \
    district north south east west northern southern eastern western hong united kingdom states new island islands \
    gulf persian free zone zona libre ftz usa uae prc dprk";
/// Remarks of up to two words end with these, as `birth name` does.
const LAST_WORDS: [&str; 4] = ["name", "individual", "script", "ngo"];
/// A slash between these words stands within one name.
const JOINED: [(&str, &str); 3] = [("and", "or"), ("import", "export"), ("export", "import")];
/// The fewest letters of a word that is a name by itself.
const WORD_MIN_LETTERS: usize = 3;
/// The most ordinary words that can stand together in any other name by chance.
const PHRASE_MAX_WORDS: usize = 2;

/// The names on each side of a slash or a semicolon, and inside and outside of brackets. Empty if the text has only
/// one.
pub(crate) fn further_names(text: &str, class: Class) -> Vec<String> {
    if !text.contains(['/', '(', '[', '（', ';']) {
        return Vec::new();
    }
    // A bracket before `and` ends the first of two names.
    let BracketedText { outside, inside } = BracketedText::of(&text.replace(") AND ", "); ").replace(") and ", "); "));
    // Brackets can have several names, each with a remark, or after a label such as `Russian:`.
    let parts = inside.iter().flat_map(|text| text.split([';', '\n'])).flat_map(|text| text.split(" - "));
    let unlabelled = parts.map(|text| text.rsplit(':').next().unwrap_or(text));
    let mut names: Vec<String> = unlabelled.flat_map(sides).flat_map(without_remarks).collect();
    let enumerated: Vec<String> = names.iter().flat_map(|text| enumerated_names(text, class)).collect();
    names.extend(enumerated.into_iter().filter(|name| !names.contains(name)).collect::<Vec<_>>());
    names.retain(|text| is_name(text, &outside, class));
    let outer: Vec<&str> = outside.split(';').flat_map(sides).collect();
    if outer.len() > 1 || !names.is_empty() {
        names.extend(outer.into_iter().flat_map(pieces).filter(|text| is_name(text, &outside, class)));
    }
    names
}

/// The names of firms in an alias such as `Velmash and Qorvex Plant`. Empty unless at least two parts have a rare word,
/// because a comma or `and` also stands within one name.
pub(crate) fn enumerated_names(text: &str, class: Class) -> Vec<String> {
    if class == Class::Person || !(text.contains(", ") || text.contains(" and ")) {
        return Vec::new();
    }
    let names = enumerated_parts(text).filter(|name| is_name(name, "", class));
    let names: Vec<String> = names.map(str::to_owned).collect();
    if names.len() > 1 { names } else { Vec::new() }
}

/// The parts between commas and `and` that have a rare word.
fn enumerated_parts(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(", ").flat_map(|names| names.split(" and "));
    parts.filter(|name| tokens(name).iter().any(|word| is_rare(&word.letters)))
}

/// Whether a part of a field is only a few ordinary words, such as `Silver Sea`.
pub(crate) fn is_ordinary_phrase(text: &str, class: Class) -> bool {
    let name = Name::new(tokens(text), class);
    let words: Vec<_> = name.words(name.main).map(|term| &term.word.letters).collect();
    let is_ordinary = |word: &[u8]| !is_rare(word) && !dictionary::is_place(word);
    class != Class::Person && words.len() <= PHRASE_MAX_WORDS && words.iter().all(|word| is_ordinary(word))
}

/// After `also known as`, several names can be enumerated. But `and` also stands within a name, so such a part must
/// have a rare word.
fn without_remarks(text: &str) -> Vec<String> {
    let mut names = pieces(text);
    let enumerated = names.iter().skip(1).flat_map(|names| enumerated_parts(names));
    let is_part = |name: &&str| names.iter().all(|whole| whole != name);
    let parts: Vec<String> = enumerated.filter(is_part).map(str::to_owned).collect();
    names.extend(parts);
    names
}

/// The parts between those slashes that stand between two names, unlike those of `s/o`, `M/V` and `12/3`.
fn sides(text: &str) -> Vec<&str> {
    let mut sides = Vec::new();
    let mut start = 0;
    for (at, _) in text.match_indices('/') {
        let (before, rest) = text.split_at(at);
        let left = before.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default().to_lowercase();
        let right = rest.split(|c: char| !c.is_alphanumeric()).nth(1).unwrap_or_default().to_lowercase();
        let is_letter = |word: &str| word.chars().count() == 1;
        let is_within_name = (is_letter(&left) && is_letter(&right))
            || (left.ends_with(char::is_numeric) && right.starts_with(char::is_numeric))
            || JOINED.contains(&(&left, &right))
            || (before.contains(' ') && !rest.contains(' ') && are_spellings(&left, &right));
        if !is_within_name {
            sides.extend(text.get(start..at));
            start = at + 1;
        }
    }
    sides.extend(text.get(start..));
    sides
}

/// Whether two words differ in one letter, as `Isfahan` and `Esfahan` do.
fn are_spellings(left: &str, right: &str) -> bool {
    left.len() == right.len() && left.chars().zip(right.chars()).filter(|(a, b)| a != b).count() == 1
}

/// Whether a part of a field can stand for its subject. A place, a legal form or an ordinary word cannot.
fn is_name(text: &str, outside: &str, class: Class) -> bool {
    let after_first_word = text.split_once(' ').map_or(text, |(_, rest)| rest);
    if LAST_WORDS.contains(&after_first_word.to_lowercase().as_str()) {
        return false;
    }
    let name = Name::new(tokens(text), class);
    let words: Vec<_> = name.words(name.main).map(|term| &term.word).filter(|word| !word.is_number()).collect();
    let is_of_place =
        |letters: &[u8]| dictionary::is_place(letters) || PLACE_WORDS.split(' ').any(|word| word.as_bytes() == letters);
    // Many people are named like places.
    let is_place = class != Class::Person && words.iter().all(|word| is_of_place(&word.letters));
    if is_place || CountryCode::of_text(text).is_some_and(|_| text.len() > WORD_MIN_LETTERS) {
        return false;
    }
    match words.as_slice() {
        _ if class == Class::Person => (words.len() > 1 || is_one_word_name(text)) && !text.contains(char::is_numeric),
        _ if has_only_minor_words(text) => false,
        [_] if abbreviates(text, outside) => true,
        _ if name.has_only_common_words() => false,
        [word] => word.letters.len() >= WORD_MIN_LETTERS && is_rare(&word.letters),
        _ => true,
    }
}

/// The dictionary lacks some plurals, such as `holdings`.
fn is_rare(word: &[u8]) -> bool {
    !dictionary::is_known(word) && !word.strip_suffix(b"s").is_some_and(dictionary::is_english)
}

/// Whether all letters of a word but one are capitals with which words of a name begin.
pub(crate) fn abbreviates(short: &str, name: &str) -> bool {
    let name = name.to_uppercase();
    let initials = short.chars().filter(|c| name.split([' ', '-']).any(|word| word.starts_with(*c))).count();
    initials >= WORD_MIN_LETTERS && initials + 1 >= short.chars().count()
}

/// Whether it is a legal form, perhaps with words such as `the`.
fn has_only_minor_words(text: &str) -> bool {
    let words = merge_tokens(tokens(text), Class::Organization);
    let mut rest = words.as_slice();
    while let length @ 1.. = OF_ORGANIZATIONS.longest(rest) {
        rest = rest.split_at(length).1;
    }
    rest.is_empty()
}

/// Korean names are written without a space.
fn is_one_word_name(text: &str) -> bool {
    tokens(text).iter().any(|token| token.script == Script::Hangul)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_two_names_in_a_field_is_a_name() {
        for (text, expected) in [
            ("Central Bank of Syria/Banque centrale de Syrie", "Central Bank of Syria|Banque centrale de Syrie"),
            ("Zarvand Zavod ZAZ (Zarvand Automobile Plant)", "Zarvand Automobile Plant|Zarvand Zavod ZAZ"),
            ("Zarvand Research (ZROST) / Recherche Zarvand", "ZROST|Zarvand Research|Recherche Zarvand"),
            ("Qorvex LLC (Russian: ООО Корвекс; Qorvex Labs)", "ООО Корвекс|Qorvex Labs|Qorvex LLC"),
            ("Harakat ul-Mujahidin (HUM)", "HUM|Harakat ul-Mujahidin"),
            ("Velsk JSC (also known as Velmash and Qorvex)", "Velmash and Qorvex|Velmash|Qorvex|Velsk JSC"),
            ("Qorvex Air (QAIR) ; Velmash Lakes Company", "QAIR|Qorvex Air|Velmash Lakes Company"),
            ("Qorvex Centre (QORC) AND Velmash Centre", "QORC|Qorvex Centre|Velmash Centre"),
            ("Qorvex Front (QORF-SEA, Velmash East)", "QORF-SEA, Velmash East|QORF-SEA|Velmash East|Qorvex Front"),
            ("Qorvex A/S / Qorvex Import/Export", "Qorvex A/S|Qorvex Import/Export"),
        ] {
            assert_eq!(further_names(text, Class::Organization).join("|"), expected);
        }
        let names = further_names("Oskar Dravenne/Oscar Dravene (Оскар Дравенне)", Class::Person);
        assert_eq!(names, ["Оскар Дравенне", "Oskar Dravenne", "Oscar Dravene"]);
    }

    #[test]
    fn an_alias_enumerates_firms_only_if_each_has_a_rare_word() {
        let names = |text| enumerated_names(text, Class::Organization).join("|");
        assert_eq!(names("Velmash and Qorvex Factory LLC"), "Velmash|Qorvex Factory LLC");
        assert_eq!([names("Qorvex Oil and Gas Company"), names("Qorvex Co., Ltd.")], ["", ""]);
    }

    #[test]
    fn a_few_ordinary_words_are_a_phrase() {
        for text in ["Silver Sea", "Gems and Jewellery", "Information Technologies"] {
            assert!(is_ordinary_phrase(text, Class::Organization), "{text}");
        }
        for text in ["Central Bank of Syria", "Great Lakes Business Company", "Qorvex Sea"] {
            assert!(!is_ordinary_phrase(text, Class::Organization), "{text}");
        }
    }

    #[test]
    fn a_place_a_legal_form_or_a_remark_is_no_name() {
        for text in [
            "Qorvex (Shanghai) Co., Ltd.",
            "Qorvex (Hong Kong) Ltd",
            "Qorvex (United Arab Emirates)",
            "Qorvex (Dubai Branch)",
            "Qorvex (Pvt) Ltd",
            "Qorvex (Joint Stock Company)",
            "Qorvex (Holdings)",
            "Qorvex (UK) Ltd",
            "Qorvex (USA) Inc.",
            "Qorvex (Off-Shore) SAL",
            "Qorvex Plant 12/3",
            "M/V Qorvex",
            "Qorvex Industries of Isfahan/Esfahan",
        ] {
            assert_eq!(further_names(text, Class::Organization), [""; 0], "{text}");
        }
        for text in ["Oskar Dravenne s/o Ivo Halden", "Oskar (Ossi) Dravenne", "Oskar Dravenne (born on 4 March 1961)"]
        {
            assert_eq!(further_names(text, Class::Person), [""; 0], "{text}");
        }
    }
}
