//! Undoes what the grammar of a sentence does to a name.

use crate::letters::{Letters, Script, Token, tokens};

/// The endings of the oblique cases of Russian and Ukrainian names, each with those that the nominative can have in
/// its place. `-` is none, or a soft sign. An ending stands before those in which it ends.
#[rustfmt::skip]
const CASE_ENDINGS: [(&str, &str); 21] = [
    ("ого", "ий ой"), ("ому", "ий ой"), ("ові", "- о"), ("еві", "- й"), ("ым", "- ый"), ("им", "- ий"),
    ("ом", "- о ий"), ("ем", "- й"), ("ой", "а ая"), ("ою", "а"), ("ей", "я а"), ("ую", "ая"),
    ("ці", "ка ц"), ("а", "- о"), ("я", "- й"), ("у", "- а о"), ("ю", "- й я"), ("е", "- а я й"),
    ("и", "- а я й"), ("і", "- а я"), ("ы", "а"),
];

/// The Arabic words for “and” and “for”, which are written together with the next word, each with what may
/// stand in its place. After “for”, the article loses its first letter.
const ATTACHED_WORDS: [(&str, &str); 5] = [("ولل", "ال ل"), ("ول", "- ل"), ("لل", "ال ل"), ("ل", "-"), ("و", "-")];

/// What is left of a shorter word is like too many others.
const STEM_LETTERS_MIN: usize = 3;

/// The words of a sentence, each with the forms that it may have in a list.
pub(crate) fn words_of_sentence(text: &str) -> Vec<Token> {
    tokens(text).into_iter().map(|word| Token { base_forms: base_forms(&word), ..word }).collect()
}

fn base_forms(word: &Token) -> Vec<Letters> {
    let spellings = match word.script {
        _ if word.written.is_ascii() => return Vec::new(),
        Script::Arabic => without_attached_word(&word.written),
        _ => in_nominative(&word.written.to_lowercase()),
    };
    let forms = spellings.into_iter().flatten().flat_map(|spelling| tokens(&spelling));
    forms.map(|form| form.letters).collect()
}

fn in_nominative(word: &str) -> Option<Vec<String>> {
    let (stem, endings) = CASE_ENDINGS.iter().find_map(|(ending, others)| {
        word.strip_suffix(ending).filter(|stem| is_long_enough(stem)).map(|stem| (stem, others))
    })?;
    Some(alternatives(endings).map(|ending| format!("{stem}{ending}")).collect())
}

fn without_attached_word(word: &str) -> Option<Vec<String>> {
    let (stem, beginnings) = ATTACHED_WORDS.iter().find_map(|(attached, others)| {
        word.strip_prefix(attached).filter(|stem| is_long_enough(stem)).map(|stem| (stem, others))
    })?;
    Some(alternatives(beginnings).map(|beginning| format!("{beginning}{stem}")).collect())
}

fn alternatives(row: &str) -> impl Iterator<Item = &str> {
    row.split(' ').map(|letters| letters.trim_matches('-'))
}

fn is_long_enough(stem: &str) -> bool {
    stem.chars().count() >= STEM_LETTERS_MIN
}
