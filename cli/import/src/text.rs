//! Converts people's files and typed text into one form, whatever program saved them. Every file from a person is read here.
//!
//! Editors, spreadsheets and web pages add invisible characters. An encoding is never guessed.

mod decoding;
mod encoding;
mod entities;
mod unicode;

use std::borrow::Cow;
use std::io::Read as _;

pub(crate) use comity_core::subjects::subject::typed_number::whole_number;
use comity_core::subjects::subject::typed_number::{exact_number, is_digits};
pub use comity_core::subjects::subject::typed_number::{number_as_issued, plain_digits};

pub(crate) use self::decoding::DecodingReader;
pub use self::decoding::NotText;
pub use self::encoding::{Encoding, UnknownEncoding};
pub(crate) use self::entities::without_entities;
pub use self::unicode::{clean, code, is_invisible, repair_mojibake, title, without_invisible, word};
pub(crate) use self::unicode::{hyphened, make_clean, normalise_pasted};

/// The text of a whole file in UTF-8, or in UTF-16 with a byte order mark.
///
/// # Errors
/// It is in another encoding.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    let (encoding, mark_bytes) = marked_encoding(bytes).unwrap_or((Encoding::UTF_8, 0));
    let mut text = String::new();
    let read = DecodingReader::new(bytes.get(mark_bytes..).unwrap_or_default(), encoding).read_to_string(&mut text);
    match read.err().as_ref().and_then(NotText::of) {
        Some(error) => Err(error),
        None => Ok(text.split('\n').map(repair_mojibake).collect::<Vec<_>>().join("\n")),
    }
}

/// The encoding that a byte order mark says, and the length of that mark.
pub(crate) fn marked_encoding(start: &[u8]) -> Option<(Encoding, usize)> {
    encoding_rs::Encoding::for_bom(start).map(|(encoding, mark_bytes)| (Encoding::Web(encoding), mark_bytes))
}

/// Removes a spreadsheet's formatting from a record's number: `910,001`, `910.001`, `9.10001E+05`. Use it only for ids
/// that consist of digits. Any other text is returned unchanged.
pub(crate) fn record_number(text: &str) -> Cow<'_, str> {
    let text = whole_number(text);
    let mut groups = text.split([',', '.', ' ', '\'', '’']);
    let digits = |group: &str, longest: usize| (1..=longest).contains(&group.len()) && is_digits(group);
    let first = groups.next().is_some_and(|first| digits(first, 3));
    if text.len() > 4 && first && groups.all(|group| group.len() == 3 && is_digits(group)) {
        return Cow::Owned(text.chars().filter(char::is_ascii_digit).collect());
    }
    exact_number(text).map_or(Cow::Borrowed(text), Cow::Owned)
}

/// Removes the quoting that stops a spreadsheet from reading a text as a number: `="000478882"`, `'000478882`. An
/// apostrophe before a word is kept.
pub(crate) fn unescape_formula(text: Cow<'_, str>) -> Cow<'_, str> {
    let cell = text.trim();
    if !cell.starts_with(['=', '\'']) {
        return text;
    }
    let quoted = cell.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    let number = cell.strip_prefix('\'').filter(|rest| !rest.is_empty() && is_digits(rest));
    match quoted.map(|quoted| quoted.replace("\"\"", "\"")).or(number.map(str::to_owned)) {
        Some(bare) => Cow::Owned(bare),
        None => text,
    }
}

#[cfg(test)]
mod tests;
