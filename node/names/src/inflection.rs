//! Undoes what the grammar of a sentence does to a name.

/// The endings of the oblique cases of Russian names.
const CASE_ENDINGS: [&str; 8] = ["ым", "ом", "ем", "а", "у", "е", "и", "ы"];
/// What is left of a shorter word is like too many others.
const STEM_LETTERS_MIN: usize = 3;
/// So many words of a text are tried without their preposition.
const PREPOSITIONS_MAX: usize = 8;

/// The other readings of a text: one without Russian case endings, and one for each word that may begin with the Arabic
/// “for”. The later words of a firm's name often have that, too, so it is taken off one word at a time.
pub(crate) fn readings(text: &str) -> Vec<String> {
    if text.is_ascii() {
        return Vec::new();
    }
    let letters: Vec<char> = text.chars().collect();
    let runs = letters.chunk_by(|a, b| a.is_alphabetic() == b.is_alphabetic());
    let parts: Vec<String> = runs.map(String::from_iter).collect();
    let mut readings = Vec::new();
    for (at, plain) in parts.iter().map(|part| without_preposition(part)).enumerate() {
        if let Some(plain) = plain.filter(|_| readings.len() < PREPOSITIONS_MAX) {
            let others = parts.iter().enumerate();
            readings.push(others.map(|(other, part)| if other == at { &*plain } else { part }).collect());
        }
    }
    let stems: String = parts.iter().map(|part| without_ending(part).unwrap_or(part)).collect();
    readings.extend((stems != text).then_some(stems));
    readings
}

fn without_preposition(word: &str) -> Option<String> {
    let rest = word.strip_prefix('ل').filter(|rest| is_long_enough(rest))?;
    // The article loses its first letter after this preposition.
    Some(if rest.starts_with('ل') { format!("ا{rest}") } else { rest.to_owned() })
}

fn without_ending(word: &str) -> Option<&str> {
    let without = |ending: &str| word.strip_suffix(ending).or_else(|| word.strip_suffix(&ending.to_uppercase()));
    CASE_ENDINGS.into_iter().find_map(without).filter(|stem| is_long_enough(stem))
}

fn is_long_enough(stem: &str) -> bool {
    stem.chars().count() >= STEM_LETTERS_MIN
}
