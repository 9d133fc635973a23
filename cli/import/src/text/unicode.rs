//! Normalises texts that look the same: removes invisible characters, joins accents with their letters, and uses one kind of space.

use std::borrow::Cow;

use comity_core::subjects::subject::typed_number::plain_digits;
use unicode_normalization::{IsNormalized, UnicodeNormalization as _, is_nfc_quick};
use unicode_script::{Script, UnicodeScript as _};

use super::entities::without_entities;

/// Normalises a text: single spaces between words, composed accents (NFC), and no control characters or direction marks, which can make a
/// name look like another. Joiners stay where Persian and Hindi need them.
pub fn clean(text: &str, keeps_lines: bool) -> String {
    if is_clean(text, keeps_lines) {
        return text.to_owned();
    }
    let mut cleaned = String::with_capacity(text.len());
    let mut gap = None;
    let mut before = None;
    for c in text.trim().chars() {
        if c == '\n' && keeps_lines {
            gap = Some('\n');
        } else if c.is_whitespace() || c.is_control() {
            gap = gap.or(Some(' '));
        } else if !is_invisible(c, before) && !is_direction(c) {
            cleaned.extend(gap.take().filter(|_| !cleaned.is_empty()));
            cleaned.push(c);
            before = Some(c);
        }
    }
    composed(cleaned)
}

/// [`clean`], in place. Most texts need no change.
pub(crate) fn make_clean(text: &mut String, keeps_lines: bool) {
    if !is_clean(text, keeps_lines) {
        *text = clean(text, keeps_lines);
    }
}

/// A quick check whether a text is already clean. It is exact only for ASCII.
fn is_clean(text: &str, keeps_lines: bool) -> bool {
    let mut is_after_gap = true;
    let is_plain = text.bytes().all(|byte| {
        let is_gap = byte == b' ' || (byte == b'\n' && keeps_lines);
        let is_double = is_gap && is_after_gap;
        is_after_gap = is_gap;
        (is_gap || matches!(byte, b'!'..=b'~')) && !is_double
    });
    is_plain && (!is_after_gap || text.is_empty())
}

/// A title or code for comparison: [`clean`], with straight apostrophes, which people type instead of curly ones.
pub fn title(text: &str) -> String {
    clean(text, false).replace(['’', '‘', '´', '`', '\u{2BC}'], "'")
}

/// Removes invisible characters and composes accents (NFC). Lines and spaces are not changed.
pub fn without_invisible(text: &str) -> String {
    let mut before = None;
    let seen = text.chars().filter(|c| {
        let is_seen = !is_invisible(*c, before);
        before = if is_seen { Some(*c) } else { before };
        is_seen
    });
    composed(seen.collect())
}

fn composed(text: String) -> String {
    if is_nfc_quick(text.chars()) == IsNormalized::Yes { text } else { text.nfc().collect() }
}

/// Whether a character is invisible and has no meaning after `before`. Direction overrides do not count, because they change what is read.
pub fn is_invisible(c: char, before: Option<char>) -> bool {
    match c {
        '\u{200C}' | '\u{200D}' => !before.is_some_and(is_joined),
        '\u{AD}'
        | '\u{34F}'
        | '\u{61C}'
        | '\u{180E}'
        | '\u{200B}'
        | '\u{200E}'
        | '\u{200F}'
        | '\u{2060}'..='\u{2064}'
        | '\u{206A}'..='\u{206F}'
        | '\u{FEFF}'
        | '\u{FFF9}'..='\u{FFFB}'
        | '\u{E0000}'..='\u{E007F}' => true,
        _ => false,
    }
}

fn is_direction(c: char) -> bool {
    matches!(c, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

/// Whether a joiner after this character has an effect: in scripts with joined letters, and in emoji.
fn is_joined(c: char) -> bool {
    let is_picture = matches!(c, '\u{2190}'..='\u{2BFF}' | '\u{1F000}'..='\u{1FAFF}' | '\u{FE0F}');
    is_picture || !matches!(c.script(), Script::Latin | Script::Greek | Script::Cyrillic | Script::Common)
}

/// Undoes changes from copying, before a text is parsed: normalises spaces, accents and the width of letters and digits, and removes
/// HTML entities and terminal colours. Lines are not changed.
pub(crate) fn normalise_pasted(text: &str) -> Cow<'_, str> {
    match without_entities(text) {
        Cow::Borrowed(text) => normalised(text),
        Cow::Owned(text) => Cow::Owned(normalised(&text).into_owned()),
    }
}

fn normalised(text: &str) -> Cow<'_, str> {
    // A quick check first, because this runs for every text of a list.
    if text.is_ascii() && memchr::memchr(b'\x1B', text.as_bytes()).is_none() {
        return Cow::Borrowed(text);
    }
    let restored = repair_mojibake(text);
    let is_composed = is_nfc_quick(restored.chars()) == IsNormalized::Yes;
    if is_composed && restored.chars().all(|c| ordinary(c) == c && c != ESCAPE) {
        return restored;
    }
    Cow::Owned(composed(without_colours(&restored).chars().map(ordinary).collect()))
}

const ESCAPE: char = '\u{1B}';

/// Converts other kinds of spaces, and the full-width characters of Chinese and Japanese keyboards, to ASCII.
fn ordinary(c: char) -> char {
    /// The distance from full-width characters to those of ASCII.
    const WIDE: u32 = 0xFEE0;
    match c {
        '\u{A0}' | '\u{1680}' | '\u{2000}'..='\u{200A}' | '\u{202F}' | '\u{205F}' | '\u{3000}' => ' ',
        '０'..='９' | 'Ａ'..='Ｚ' | 'ａ'..='ｚ' => char::from_u32(u32::from(c) - WIDE).unwrap_or(c),
        _ => c,
    }
}

/// Normalises a typed or pasted id, code or keyword: trims it, and converts digits to 0 to 9 and dashes to hyphens.
pub fn code(text: &str) -> String {
    plain_digits(&hyphened(&clean(text, false))).into_owned()
}

/// Removes terminal colour codes such as `ESC[32m`.
fn without_colours(text: &str) -> String {
    let mut pieces = text.split(ESCAPE);
    let first = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(first, |text, piece| {
        let code = piece.strip_prefix('[').and_then(|code| code.split_once('m'));
        let is_colour = |code: &str| code.bytes().all(|byte| byte.is_ascii_digit() || byte == b';');
        text + code.filter(|(code, _)| is_colour(code)).map_or(piece, |(_, rest)| rest)
    })
}

/// Normalises a keyword that a word processor or keyboard has changed: `Individual.`, `Good Quality A–K–A`.
pub fn word(text: &str) -> String {
    hyphened(normalise_pasted(text).trim_end_matches('.')).to_lowercase()
}

/// A text with hyphens where a word processor put dashes.
pub(crate) fn hyphened(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        Cow::Borrowed(text)
    } else {
        text.replace(['‐', '‑', '‒', '–', '—', '−'], "-").into()
    }
}

/// Repairs UTF-8 that was read as Windows-1252 and saved again: `JosÃ©` becomes José. Any other text is not changed.
pub fn repair_mojibake(text: &str) -> Cow<'_, str> {
    if !text.chars().any(|c| matches!(c, 'Â'..='ô')) {
        return Cow::Borrowed(text);
    }
    // Repair only if every letter beyond ASCII fits the pattern: `« CAFÉ»` is correct as it is.
    let bytes: Option<Vec<u8>> = text.chars().map(byte_of).collect();
    let before = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    before.filter(|before| !before.chars().any(is_unlikely)).map_or(Cow::Borrowed(text), Cow::Owned)
}

/// Whether a character is unlikely in a name, but can result from decoding two ordinary characters as one.
fn is_unlikely(c: char) -> bool {
    matches!(c, '\u{80}'..='\u{9F}' | '\u{180}'..='\u{217}' | '\u{21C}'..='\u{36F}')
}

/// The byte of a character in Windows-1252.
fn byte_of(c: char) -> Option<u8> {
    const FROM_80: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ";
    match c {
        '\0'..='\u{7F}' | '\u{A0}'..='\u{FF}' => u8::try_from(u32::from(c)).ok(),
        _ => FROM_80.chars().position(|known| known == c).and_then(|at| u8::try_from(0x80 + at).ok()),
    }
}
