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

/// The sentences of a text, to show people those that are new. The parts of [`sentences`] would mislead them, because
/// lists break lines anywhere. Where it is in doubt whether a sentence ends, it does not.
pub(super) fn whole_sentences(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut start = 0;
    for (stop, _) in text.match_indices('.') {
        let (before, after) = text.split_at(stop + 1);
        let sentence = before.get(start..).unwrap_or_default();
        let begins_another = after.starts_with([' ', '\n', '\r']) && after.trim_start().starts_with(char::is_uppercase);
        if begins_another && !may_go_on(sentence) {
            found.push(sentence.trim());
            start = before.len();
        }
    }
    found.extend(text.get(start..).map(str::trim).filter(|rest| !rest.is_empty()));
    found
}

/// Whether the full stop at the end of a sentence may be that of an abbreviation, such as `Amb.` or `U.S.`, or stands
/// within a quotation or brackets.
fn may_go_on(sentence: &str) -> bool {
    const ABBREVIATION_MAX_LETTERS: usize = 5;
    let word = sentence.split_whitespace().next_back().unwrap_or_default().trim_end_matches('.');
    let word = word.trim_start_matches(|c: char| !c.is_alphanumeric());
    let may_be_title = word.starts_with(char::is_uppercase) && word.chars().count() <= ABBREVIATION_MAX_LETTERS;
    let is_abbreviation = may_be_title || word.contains('.') || ["aka", "approx", "no", "vs"].contains(&word);
    let count = |mark: char| sentence.matches(mark).count();
    is_abbreviation || count('“') > count('”') || count('(') > count(')') || count('"') % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_break_semicolon_or_abbreviation_ends_a_whole_sentence() {
        let first = "It is not known that\nAmb. K. Verik; or the U.S. Navy said “We did it. He helped” in 2017.";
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
