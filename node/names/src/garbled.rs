//! Recognises a name whose letters were lost or changed in a wrong encoding.

use crate::letters::{Script, tokens};

/// Whether letters are missing, or stand for others: `J?rgen`, `J#rgen`, `JÃ¼rgen`, `J&uuml;rgen`, `Èâàíîâ`.
pub(crate) fn is_garbled(text: &str) -> bool {
    // Without spaces, `_` and `|` separate words.
    let has_spaces = text.trim().contains(' ');
    text.contains('?') || has_wrong_encoding(text) || text.split_whitespace().any(|it| has_sign(it, has_spaces))
}

/// Whether a name could stand in a text unnoticed, because its script is unknown or was lost.
pub fn is_unreadable(text: &str) -> bool {
    // An export in one code page writes a question mark for each letter of another.
    let is_lost = |word: &str| word.contains("???") && !word.contains(char::is_alphanumeric);
    let has_unknown_script = || tokens(text).iter().any(|token| token.script == Script::Other);
    text.split_whitespace().any(is_lost) || has_wrong_encoding(text) || (!text.is_ascii() && has_unknown_script())
}

/// Like [`is_garbled`], for a text in which any punctuation is ordinary.
fn has_wrong_encoding(text: &str) -> bool {
    let is_lost = |c: char| matches!(c, '\u{fffd}' | '\u{80}'..='\u{9f}' | '\u{2500}'..='\u{25a1}');
    let is_other_alphabet = |word: &str| {
        word.chars().filter(|c| ('À'..='ÿ').contains(c)).count() > 2
            && !word.contains(|c: char| c.is_ascii_alphabetic())
    };
    // The first byte of a letter in UTF-8, and a second one.
    let mut pairs = text.chars().zip(text.chars().skip(1));
    !text.is_ascii()
        && (text.contains(is_lost)
            || text.split_whitespace().any(is_other_alphabet)
            || pairs.any(|pair| matches!(pair, ('Ã' | 'Ð' | 'Ñ' | 'Ø' | 'Ù', '¡'..='¿'))))
}

fn has_sign(word: &str, has_spaces: bool) -> bool {
    let is_sign = |c: char| match c {
        '#' | '*' | '%' | '^' | '~' | '{' | '}' | '\\' | '„' | '‚' | '†' | '‡' | '‰' | '™' | '€' => true,
        '_' | '|' => has_spaces,
        '\u{ad}' | '´' | '·' => false,
        _ => ('¡'..='¿').contains(&c) || matches!(c, '×' | '÷'),
    };
    let chars: Vec<char> = word.chars().collect();
    let is_inside = |run: &[char]| run.first().is_some_and(|c| c.is_alphabetic());
    // Each run is a letter, or one character with the signs after it.
    let runs: Vec<&[char]> = chars.chunk_by(|_, next| is_sign(*next)).collect();
    let has_sign = runs.windows(2).any(|pair| matches!(pair, [[_, _, ..], _]) && pair.iter().copied().all(is_inside));
    let has_edge = matches!(chars.as_slice(), ['#', next, ..] | [.., _, next, '#'] if next.is_alphabetic());
    let has_entity = word.split_once('&').and_then(|(_, rest)| rest.split_once(';')).is_some_and(|(name, _)| {
        name.len() > 2 && name.chars().skip(1).all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
    });
    has_sign || has_edge || has_entity
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_encodings_are_told_from_unusual_names() {
        let garbled = "J#rgen Lind;J#RGEN LIND;Ren# Lind;#zil Lind;J***n Lind;J}rgen Lind;J_rgen Lind;M³ller;J„rgen;\
            JÃ¼rgen;RenÃ© Lind;Èâàí Èâàíîâ;Ð˜Ð²Ð°Ð½;J\u{81}rgen;╚трэют";
        for name in garbled.split(';').chain(["J&uuml;rgen", "J&#252;rgen"]) {
            assert!(is_garbled(name), "{name}");
        }
        let usual = "Þórður Jääskeläinen;Conceição Ñañez;Mª José;O´Neill;AT&T Inc.;Shop #12;Tern® Ltd;ООО «Волна»;\
            „Tern“ GmbH;Ivo_Halden;Ivo Halden*;C# Tools;100% Tern;Col·legi N° 5;Иван Иванов;Nguyễn Đức Ý";
        for name in usual.split(';') {
            assert!(!is_garbled(name), "{name}");
        }
    }
}
