//! Finds phrases in texts: whole words in their order, whatever their letter case, accents and punctuation.

use std::sync::Arc;

/// Texts that are prepared for the search. A phrase is never found across two of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SearchableTexts(Arc<str>);

impl SearchableTexts {
    pub(crate) fn new<'a>(texts: impl Iterator<Item = &'a String>) -> Self {
        let mut all = String::new();
        for text in texts {
            push_words(&mut all, text);
            all.push('\n');
        }
        Self(all.into())
    }

    pub(crate) fn contains(&self, phrase: &Phrase) -> bool {
        self.0.contains(phrase.0.as_str())
    }
}

/// One or more words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Phrase(String);

impl Phrase {
    /// `None` if the text has no letter or digit.
    pub(crate) fn new(text: &str) -> Option<Self> {
        let mut words = String::new();
        push_words(&mut words, text);
        (!words.trim().is_empty()).then_some(Self(words))
    }
}

/// Appends the words in lower case, with one space before, between and after them.
fn push_words(words: &mut String, text: &str) {
    end_word(words);
    for c in text.chars() {
        match c {
            'a'..='z' | 'A'..='Z' | '0'..='9' => words.push(c.to_ascii_lowercase()),
            // Soft hyphens, combining accents and the optional marks of Arabic.
            '\u{AD}' | '\u{300}'..='\u{36F}' | '\u{640}' | '\u{64B}'..='\u{65F}' => {}
            // Unicode counts these apostrophes as letters.
            'ʼ' | 'ʿ' | 'ʾ' => end_word(words),
            _ if !c.is_alphanumeric() => end_word(words),
            'À'..='ɏ' | 'Ḁ'..='ỿ' => words.push_str(&any_ascii::any_ascii_char(c).to_ascii_lowercase()),
            // Chinese and Japanese have no spaces, so each character counts as a word.
            '\u{3040}'..='\u{9FFF}' => {
                end_word(words);
                words.push(c);
                end_word(words);
            }
            'ς' => words.push('σ'),
            _ => words.extend(c.to_lowercase()),
        }
    }
    end_word(words);
}

fn end_word(words: &mut String) {
    if !words.ends_with(' ') {
        words.push(' ');
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phrase_is_whole_words_of_one_text() {
        let texts =
            ["Officers of the Centre d’Études (SSRC's)", "unit", "НИИ Химии", "朝鲜化学公司"].map(str::to_owned);
        let texts = SearchableTexts::new(texts.iter());
        let has = |phrase| texts.contains(&Phrase::new(phrase).unwrap());
        for phrase in ["ssrc", "CENTRE D'ETUDES", "officers  of", "Unit", "нии химии", "化学"] {
            assert!(has(phrase), "{phrase}");
        }
        for phrase in ["CERS", "officer", "s unit", "of officers"] {
            assert!(!has(phrase), "{phrase}");
        }
        assert_eq!(Phrase::new(" * - "), None);
    }
}
