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

#[cfg(test)]
mod tests {
    use super::*;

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
