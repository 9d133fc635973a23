//! Converts people's files and typed text into one form, whatever program saved them. Every file from a person is read here.
//!
//! Files do not declare their encoding, and editors, spreadsheets and web pages add invisible characters. The encoding is detected from
//! the bytes. If that is not possible, the file is refused with the line's number. It is never guessed.

mod code_page;
mod entities;
mod unicode;

use std::borrow::Cow;

pub(crate) use comity_core::subject::typed_number::whole_number;
use comity_core::subject::typed_number::{exact_number, is_digits};
pub use comity_core::subject::typed_number::{number_as_issued, plain_digits};
use comity_core::unicode::{Form, form_of};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

pub(crate) use self::code_page::Recognition;
pub use self::code_page::{CodePage, UnknownCodePage};
pub(crate) use self::entities::without_entities;
pub use self::unicode::{clean, code, is_invisible, restored, title, without_invisible, word};
pub(crate) use self::unicode::{hyphened, make_clean, received};

/// The encoding of a file cannot be detected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: not UTF-8 text, and no other encoding fits it: save the file as UTF-8")]
pub struct NotText {
    /// The first line that cannot be decoded, from 1.
    pub line: usize,
}

/// The text of a whole file, without a byte order mark.
///
/// # Errors
/// The file is not UTF-8, and no other encoding gives plausible words.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    if is_utf_32(bytes) {
        return Err(NotText { line: 1 });
    }
    if let Some((encoding, mark_bytes)) = unicode_of(bytes) {
        return Ok(encoding.decode_without_bom_handling(bytes.get(mark_bytes..).unwrap_or_default()).0.into_owned());
    }
    let error = match std::str::from_utf8(bytes) {
        Ok(text) => return Ok(text.split('\n').map(restored).collect::<Vec<_>>().join("\n")),
        Err(error) => error,
    };
    let mut recognition = Recognition::default();
    bytes.split(|byte| *byte == b'\n').for_each(|line| recognition.add(line));
    let good = bytes.get(..error.valid_up_to()).unwrap_or_default();
    let line = 1 + good.iter().filter(|byte| **byte == b'\n').count();
    let page = recognition.finish().ok_or(NotText { line })?;
    let lines: Vec<Cow<'_, str>> = bytes.split(|byte| *byte == b'\n').map(|line| page.read(line)).collect();
    Ok(lines.join("\n"))
}

/// Whether a file begins with the byte order mark of UTF-32, which begins like that of UTF-16. Few programs read or
/// write it.
pub(crate) fn is_utf_32(start: &[u8]) -> bool {
    [[0xFF, 0xFE, 0, 0], [0, 0, 0xFE, 0xFF]].iter().any(|mark| start.starts_with(mark))
}

/// The encoding that the first bytes of a file show, if it is a form of Unicode, and the length of its byte order mark.
pub(crate) fn unicode_of(start: &[u8]) -> Option<(&'static Encoding, usize)> {
    let (form, mark_bytes) = form_of(start)?;
    let encoding = match form {
        Form::Utf8 => UTF_8,
        Form::Utf16LittleEndian => UTF_16LE,
        Form::Utf16BigEndian => UTF_16BE,
    };
    Some((encoding, mark_bytes))
}

pub(crate) fn is_utf_8(encoding: &'static Encoding) -> bool {
    encoding == UTF_8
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
pub(crate) fn unguarded(text: Cow<'_, str>) -> Cow<'_, str> {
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
