//! Recognises a name whose letters were lost or changed in a wrong encoding.

use encoding_rs::{Encoding, MACINTOSH, WINDOWS_1250, WINDOWS_1251};
use unicode_script::UnicodeScript as _;

use crate::letters::{Script, tokens};

/// Whether letters are missing, or stand for others: `J?rgen`, `J#rgen`, `JÃ¼rgen`, `J&uuml;rgen`, `Èâàíîâ`.
pub(crate) fn is_garbled(text: &str) -> bool {
    // Without spaces, `_` and `|` separate words.
    let has_spaces = text.trim().contains(' ');
    text.contains('?')
        || has_wrong_encoding(text)
        || text.split_whitespace().any(|word| has_sign(word, has_spaces) || is_masked(word))
}

/// Whether a program has hidden a word, or has written that it is missing: `Kor*****`, `XXXXX`, `NULL`.
fn is_masked(word: &str) -> bool {
    const MASKS: [&str; 5] = ["**", "##", "••", "...", "…"];
    const MISSING: [&str; 7] = ["none", "undefined", "redacted", "masked", "withheld", "provided", "notprovided"];
    // With a capital at the start, these are names.
    const MISSING_AS_WRITTEN: [&str; 5] = ["NULL", "null", "nan", "NaN", "\\N"];
    let bare = word.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
    MASKS.iter().any(|mask| word.contains(mask))
        || bare.contains("xxx")
        || MISSING.contains(&bare.as_str())
        || MISSING_AS_WRITTEN.contains(&word)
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
    has_escape(text)
        || has_escaped_bytes(text)
        || !text.is_ascii()
            && (text.contains(is_lost)
                || text.split_whitespace().any(|word| is_other_alphabet(word) || is_misread_utf_8(word))
                || text.split(' ').any(|word| word.contains('\u{a0}') && is_misread_utf_8(word))
                || pairs.any(|pair| matches!(pair, ('Ã' | 'Ð' | 'Ñ' | 'Ø' | 'Ù', '¡'..='¿'))))
}

/// Whether a text has what R or a terminal writes for a letter or a byte: `<U+00FC>`, `<f6>`.
fn has_escape(text: &str) -> bool {
    let is_hex = |digits: &str| digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    let mut bracketed = text.split('<').skip(1).filter_map(|rest| Some(rest.split_once('>')?.0));
    bracketed.any(|code| match code.strip_prefix("U+") {
        Some(digits) => digits.len() >= 4 && is_hex(digits),
        None => code.len() == 2 && u8::from_str_radix(code, 16).is_ok_and(|byte| !byte.is_ascii()),
    })
}

/// Whether a text has a letter as JSON, a web address or an e-mail writes it: `\u00d6`, `%C3%96`, `=C3=BC`.
fn has_escaped_bytes(text: &str) -> bool {
    text.as_bytes().windows(6).any(|six| match six {
        [b'\\', b'u', digits @ ..] => digits.iter().all(u8::is_ascii_hexdigit),
        [sign @ (b'%' | b'='), b'C'..=b'E', first, again, b'8' | b'9' | b'A' | b'B', second] => {
            sign == again && first.is_ascii_hexdigit() && second.is_ascii_hexdigit()
        }
        _ => false,
    })
}

/// Whether a word is UTF-8 that a program has read in a code page: `J√ºrgen`, `MĂĽller`. A text is tested word by word,
/// because the second byte of some letters reads as a space.
fn is_misread_utf_8(word: &str) -> bool {
    const CODE_PAGES: [&Encoding; 3] = [WINDOWS_1250, WINDOWS_1251, MACINTOSH];
    // That is what remains of `Š`. Two letters alone can be a Ukrainian syllable, such as `Сі`.
    if word.is_ascii() || word.chars().count() <= 2 {
        return word == "Ĺ";
    }
    // These pairs are usual in Romanian and Slovak capitals, and would be `ê` and `Ċ` in UTF-8.
    if !word.contains(char::is_lowercase) && (word.contains("ĂŞ") || word.contains("ÄŠ")) {
        return false;
    }
    CODE_PAGES.iter().any(|code_page| {
        let (bytes, _, has_other_letter) = code_page.encode(word);
        !has_other_letter && str::from_utf8(&bytes).is_ok_and(may_be_word)
    })
}

/// Ordinary words can be valid UTF-8 by chance, as `SPÓŁKA` and `L’école` are. They then have a letter of another
/// script among Latin ones, or a phonetic sign.
fn may_be_word(word: &str) -> bool {
    let has_latin = word.contains(|c: char| c.is_ascii_alphabetic());
    word.chars().filter(|c| !c.is_ascii()).all(|c| match c {
        'Ə' | 'ə' | 'Ơ' | 'ơ' | 'Ư' | 'ư' | 'Ș'..='ț' | 'ʻ' | 'ʼ' | '\u{300}'..='\u{308}' | '\u{30c}' | '\u{327}' => {
            true
        }
        '\u{180}'..='\u{36f}' | '\u{3400}'..='\u{4dbf}' => false,
        '«' | '»' | '®' | '°' | '\u{a0}' | '‐'..='…' | '№' => true,
        _ => c.is_alphabetic() && (!has_latin || c.script() == unicode_script::Script::Latin),
    })
}

fn has_sign(word: &str, has_spaces: bool) -> bool {
    let is_sign = |c: char| match c {
        '#' | '*' | '%' | '^' | '~' | '{' | '}' | '\\' | '„' | '”' | '‚' | '†' | '‡' | '‰' | '™' | '€' => {
            true
        }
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
            JÃ¼rgen;RenÃ© Lind;Èâàí Èâàíîâ;Ð˜Ð²Ð°Ð½;J\u{81}rgen;╚трэют;J√ºrgen Lind;MĂĽller;MГјller;РРІР°РЅ РџРµС‚СЂРѕРІ;–ò–≤–∞–Ω;\
            Ĺ ime Horvat;J<U+00FC>rgen;<U+041E><U+0441>;K<f6>hler;\\u00d6mer Lind;%C3%96mer Lind;J=C3=BCrgen;\
            к№Ђм\u{a0}•мІ\u{a0};Bj”rn Lind";
        for name in garbled.split(';').chain(["J&uuml;rgen", "J&#252;rgen"]) {
            assert!(is_garbled(name), "{name}");
        }
        let usual = "Þórður Jääskeläinen;Conceição Ñañez;Mª José;O´Neill;AT&T Inc.;Shop #12;Tern® Ltd;ООО «Волна»;\
            „Tern“ GmbH;Ivo_Halden;Ivo Halden*;C# Tools;100% Tern;Col·legi N° 5;Иван Иванов;Nguyễn Đức Ý;\
            SPÓŁKA AKCYJNA;CZĘŚCI;RŮŽE;TĚŠÍN;L’école;Сі Цзіньпін;Tern <no> Ltd;Ivo <ivo@example.org>;\
            ORĂŞANU MIHAI;MÄŠIAR JÁN;“Tern” Ltd";
        for name in usual.split(';') {
            assert!(!is_garbled(name), "{name}");
        }
    }
}
