//! HTML entities, which authorities paste from their web pages into their lists: `Reed &amp; Sons`, `O&#39;Hara`, `Jos&eacute;`.

use std::borrow::Cow;

use encoding_rs::WINDOWS_1252;
use htmlize::{ENTITIES, ENTITY_MAX_LENGTH};
use unicode_script::{Script, UnicodeScript as _};

/// The signs that names and addresses have. HTML names many more, often with a word: `Moon&Star;` and `Tool&Die;` are
/// names of firms in a list of aliases.
const SIGNS: &str =
    "&<>\"'‘’‚“”„«»‹›´′–—−…•·°ºª№§¶©®™€£¥¢×±²³½¡¿\u{A0}\u{2002}\u{2003}\u{2009}\u{AD}\u{200C}\u{200D}\u{200E}\u{200F}";
/// Names of wanted signs that are more often words, as in `AM&PM;`.
const WORDS: [&str; 4] = ["bullet", "half", "micro", "pm"];

/// A text with characters in the place of its entities, also if it was escaped several times. `R&D; Sales` is not changed.
pub(crate) fn without_entities(text: &str) -> Cow<'_, str> {
    if memchr::memchr(b'&', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let mut pieces = text.split('&');
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for mut rest in pieces {
        let mut found = '&';
        while found == '&'
            && let Some((c, after)) = entity(rest).or_else(|| without_semicolon(rest))
        {
            (found, rest) = (c, after);
        }
        plain.push(found);
        plain.push_str(rest);
    }
    if plain == text { Cow::Borrowed(text) } else { Cow::Owned(plain) }
}

/// The character that a text after `&` begins with, and the rest.
fn entity(text: &str) -> Option<(char, &str)> {
    let end = text.bytes().take(ENTITY_MAX_LENGTH).position(|byte| byte == b';')?;
    let (name, rest) = (text.get(..end)?, text.get(end + 1..)?);
    // With a capital and at the end of a word it is short for "engineering", as in `Trading&Eng;`, and not Ŋ.
    if matches!(name, "Eng" | "ENG") && !rest.starts_with(char::is_alphabetic) {
        return None;
    }
    Some((name.strip_prefix('#').map_or_else(|| named_entity(name), numeric_entity)?, rest))
}

/// Like [`entity`], for `Reed &amp Sons`. Other names are also words, as in `Food&trade Ltd`.
fn without_semicolon(text: &str) -> Option<(char, &str)> {
    let (name, rest) = text.split_at(text.find(|c: char| !c.is_alphanumeric()).unwrap_or(text.len()));
    let is_entity = matches!(name, "amp" | "AMP" | "quot" | "QUOT" | "apos" | "nbsp") && !rest.starts_with('=');
    Some((named_entity(name).filter(|_| is_entity)?, rest))
}

fn numeric_entity(number: &str) -> Option<char> {
    let code = match number.strip_prefix(['x', 'X']) {
        Some(hex) => u32::from_str_radix(hex, 16).ok()?,
        None => number.parse().ok()?,
    };
    match u8::try_from(code) {
        // HTML reads these numbers in Windows-1252: `&#146;` is an apostrophe.
        Ok(byte @ 0x80..=0x9F) => WINDOWS_1252.decode_without_bom_handling(&[byte]).0.chars().next(),
        _ => char::from_u32(code).filter(|c| !c.is_control() || c.is_whitespace()),
    }
}

/// Lists that write names in capitals do so with entities, too: `&AMP;`, `&EACUTE;`. So only the case of the first
/// letter counts.
fn named_entity(name: &str) -> Option<char> {
    let lower_case = name.to_ascii_lowercase();
    if WORDS.contains(&lower_case.as_str()) {
        return None;
    }
    let (first, rest) = lower_case.split_at_checked(1)?;
    let found = in_table(&lower_case).or_else(|| in_table(&format!("{}{rest}", first.to_ascii_uppercase())))?;
    let is_capital = name.starts_with(|c: char| c.is_ascii_uppercase());
    // The Ångström sign has no small form.
    let is_capital = is_capital || name == "angst";
    let cased: String = if is_capital { found.to_uppercase().collect() } else { found.to_lowercase().collect() };
    // The other case of ß and of İ has two characters.
    Some(cased.parse().unwrap_or(found))
}

/// The character that HTML gives a name, if it is a Latin letter or one of the [`SIGNS`].
fn in_table(name: &str) -> Option<char> {
    let bytes = ENTITIES.get(format!("&{name};").as_bytes())?;
    let found: char = str::from_utf8(bytes).ok()?.parse().ok()?;
    (found.script() == Script::Latin || SIGNS.contains(found)).then_some(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entities_become_characters_and_other_ampersands_stay() {
        for (text, expected) in [
            ("Reed &amp; Sons", "Reed & Sons"),
            ("Reed &amp Sons &amp;amp Co", "Reed & Sons & Co"),
            ("Food&trade &ample x.org/?a&amp=1", "Food&trade &ample x.org/?a&amp=1"),
            ("REED &AMP; SONS &QUOT;A&QUOT;", "REED & SONS \"A\""),
            ("Reed &amp;amp; Sons &#038; O&amp;#39;Hara", "Reed & Sons & O'Hara"),
            ("O&#x2019;Hara, O&#146;Hara", "O’Hara, O’Hara"),
            ("Jos&eacute; &Scaron;&uuml;&ccedil; &Oslash;&aelig;&szlig;", "José Šüç Øæß"),
            ("JOS&EACUTE; &AELIG;&OElig;&SZLIG;&NBSP;&Gt;", "JOSÉ ÆŒß\u{A0}>"),
            ("&Idot;&imath; &Gcedil;&gcedil; &Hstrok;amrun", "İı Ģģ Ħamrun"),
            ("&ENG;ara Da&eng;a Ka&eng; &angst;ke", "Ŋara Daŋa Kaŋ Åke"),
            ("&laquo;Заря&raquo;", "«Заря»"),
        ] {
            assert_eq!(without_entities(text), expected, "{text}");
        }
        for text in ["R&D; AT&T; A & B;", "x.org/?a=1&copy=2;", "&;&#;&#0;&#27;&#xD800;&#99999999;", "&é;&qgrave;&"] {
            assert_eq!(without_entities(text), text);
        }
    }

    #[test]
    fn words_after_an_ampersand_stay() {
        for text in ["Smith&notaries", "Moon&Star; Tool&die; MAR&SOL;", "Trading&Eng; AM&PM; M&IT;", "Li&Xi; Wu&Mu;"] {
            assert_eq!(without_entities(text), text);
        }
    }
}
