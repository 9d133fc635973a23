//! Normalizes texts to find out whether something is missing. Different scripts stay different: a name in Arabic letters is useful in
//! addition to its transliterations.

/// The words of a text, sorted, in lower case, without punctuation and without accents on Latin letters.
pub(super) fn words(text: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    for c in text.chars() {
        match c {
            // Characters for ayn and hamza, and combining marks, do not separate words.
            '\''
            | '`'
            | '´'
            | '’'
            | '‘'
            | 'ʼ'
            | 'ʿ'
            | 'ʾ'
            | '\u{300}'..='\u{36F}'
            | '\u{640}'
            | '\u{64B}'..='\u{65F}' => {}
            _ if !c.is_alphanumeric() => words.push(String::new()),
            'À'..='ɏ' | 'Ḁ'..='ỿ' => push(&mut words, any_ascii::any_ascii_char(c).chars()),
            _ => push(&mut words, std::iter::once(c)),
        }
    }
    words.retain(|word| !word.is_empty());
    words.sort_unstable();
    words
}

fn push(words: &mut [String], letters: impl Iterator<Item = char>) {
    if let Some(word) = words.last_mut() {
        word.extend(letters.flat_map(char::to_lowercase));
    }
}

/// Only the letters and digits in lower case, in their order. Used to find quotations.
pub(super) fn letters(text: &str) -> String {
    text.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The parts of a text between full stops, semicolons, lines and quotation marks.
pub(super) fn sentences(text: &str) -> impl Iterator<Item = &str> {
    text.split([';', '\n', '“', '”']).flat_map(|text| text.split(". ")).map(str::trim)
}

/// The sentences of a text that can be quoted alone. The parts of [`sentences`] cannot: lists break lines anywhere, and
/// “he ordered it” may be the second line of “It is not known that he ordered it”.
///
/// Where it is in doubt whether a sentence ends, it does not.
pub(super) fn whole_sentences(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut start = 0;
    for (stop, _) in text.match_indices('.') {
        let (before, after) = text.split_at(stop + 1);
        let begins_another = after.starts_with([' ', '\n', '\r']) && after.trim_start().starts_with(char::is_uppercase);
        if begins_another && !ends_with_abbreviation(before) {
            found.extend(before.get(start..).map(str::trim));
            start = before.len();
        }
    }
    found.extend(text.get(start..).map(str::trim).filter(|rest| !rest.is_empty()));
    found
}

fn ends_with_abbreviation(text: &str) -> bool {
    const USUAL: &str = "mr mrs ms dr prof gen col lt maj brig capt sgt adm st co corp ltd inc no dept aka vs";
    let word = text.split_whitespace().next_back().unwrap_or_default().trim_end_matches('.');
    let key = letters(word);
    let is_initial = key.chars().count() == 1 && key.starts_with(char::is_alphabetic);
    is_initial || word.contains('.') || USUAL.split(' ').any(|usual| usual == key)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_break_semicolon_or_abbreviation_ends_a_whole_sentence() {
        let first = "It is not known that\nMr. K. Verik; or the U.S. Navy ordered it in 2017.";
        assert_eq!(whole_sentences(&format!("{first}\nHe left. No. 4 stays")), [first, "He left.", "No. 4 stays"]);
    }

    #[test]
    fn equal_names_have_equal_words() {
        for (a, b) in [
            ("AL-HASSAN, Bassam", "Bassam al Hassan"),
            ("Isma'il", "ISMAIL"),
            ("José Müller", "JOSE MULLER"),
            ("Jose\u{301}", "José"),
            ("بَسّام", "بسام"),
        ] {
            assert_eq!(words(a), words(b));
        }
        assert_ne!(words("Иванов"), words("Ivanov"));
        assert!(words("--- ' ").is_empty());
    }
}
