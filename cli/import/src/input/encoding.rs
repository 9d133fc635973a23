//! Decides the encoding of a file: by its byte order mark, else by the user, else by its XML declaration, else UTF-8.

use std::io::{self, BufRead};

use crate::error::EncodingProblem;
use crate::text::{DecodingReader, Encoding, NotText, marked_encoding};

/// An XML declaration is within this many bytes.
const DECLARATION_BYTES: usize = 1024;
/// A longer name of an encoding is cut in a message.
const LABEL_MAX_CHARS: usize = 40;

/// The encoding of a file with these first bytes, and the length of its byte order mark.
pub(super) fn of(start: &[u8], named: Option<Encoding>) -> Result<(Encoding, usize), EncodingProblem> {
    match (marked_encoding(start), named) {
        (Some(marked), _) => Ok(marked),
        (None, Some(named)) => Ok((named, 0)),
        (None, None) => Ok((declared_encoding(start)?.unwrap_or(Encoding::UTF_8), 0)),
    }
}

/// A declaration that can be read here is not in UTF-16, whatever it says.
fn declared_encoding(start: &[u8]) -> Result<Option<Encoding>, EncodingProblem> {
    let start = String::from_utf8_lossy(start.get(..DECLARATION_BYTES).unwrap_or(start));
    let declaration = start.strip_prefix("<?xml").and_then(|rest| rest.split("?>").next()).unwrap_or_default();
    let Some((_, value)) = declaration.split_once("encoding") else { return Ok(None) };
    let label = value.split(['"', '\'']).nth(1).unwrap_or_default();
    let unknown = |_| EncodingProblem::UnknownDeclared(label.chars().take(LABEL_MAX_CHARS).collect());
    let encoding: Encoding = label.parse().map_err(unknown)?;
    Ok(encoding.is_legacy().then_some(encoding))
}

/// Whether all bytes are valid UTF-8, and some are beyond ASCII. A legacy encoding would accept them as other letters.
pub(super) fn is_utf_8_beyond_ascii(bytes: impl BufRead) -> io::Result<bool> {
    let mut text = DecodingReader::new(bytes, Encoding::UTF_8);
    let mut is_beyond_ascii = false;
    loop {
        let piece = match text.fill_buf() {
            Ok([]) => return Ok(is_beyond_ascii),
            Ok(piece) => piece,
            Err(error) => return NotText::of(&error).map(|_| false).ok_or(error),
        };
        is_beyond_ascii |= !piece.is_ascii();
        let read = piece.len();
        text.consume(read);
    }
}

#[cfg(test)]
mod tests;
