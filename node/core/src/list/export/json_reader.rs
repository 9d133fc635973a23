//! Reads a JSON document of any size, value by value. Each value is read as strictly as a signed document.

use std::fmt::Display;
use std::io::{self, BufRead};

use serde::de::DeserializeOwned;

use crate::list::export::json_string::StringReader;
use crate::values::canonical::{self, InvalidJson};

/// The largest value, unless the caller names another limit.
const VALUE_MAX_BYTES: usize = 256 * 1024 * 1024;

/// The most white space in a row. A few kilobytes of a compressed file can unpack to gigabytes of it.
const WHITE_SPACE_MAX_BYTES: usize = 1_000_000;

/// Why a document was not read to its end.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// It is another document, or damaged.
    #[error(transparent)]
    Json(#[from] InvalidJson),
    /// The system's error.
    #[error("{0}")]
    Io(String),
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        use io::ErrorKind::{InvalidData, InvalidInput, UnexpectedEof};
        // These come from a reader that unpacks or unescapes the document.
        match error.kind() {
            InvalidData | InvalidInput | UnexpectedEof => invalid("document", error),
            _ => Self::Io(error.to_string()),
        }
    }
}

pub(super) fn invalid(path: impl Display, problem: impl Display) -> ReadError {
    ReadError::Json(InvalidJson { path: path.to_string(), problem: problem.to_string() })
}

pub(super) fn unknown_field(path: &str, name: &str) -> ReadError {
    invalid(path, format_args!("unknown field `{}`", name.chars().take(80).collect::<String>().escape_debug()))
}

pub(super) fn required<T>(value: Option<T>, path: &str, name: &str) -> Result<T, ReadError> {
    value.ok_or_else(|| invalid(path, format_args!("missing field `{name}`")))
}

pub(super) struct JsonReader<'a> {
    input: &'a mut dyn BufRead,
}

impl<'a> JsonReader<'a> {
    pub(super) fn new(input: &'a mut dyn BufRead) -> Self {
        Self { input }
    }

    /// Calls `field` with each name. It must read the value, or refuse the name.
    pub(super) fn object(
        &mut self,
        path: &str,
        mut field: impl FnMut(&mut Self, &str) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let mut names: Vec<String> = Vec::new();
        self.expect(path, b'{')?;
        while let Some(name) = self.next_name(path, names.is_empty())? {
            if names.contains(&name) {
                return Err(invalid(path, format_args!("duplicate field `{name}`")));
            }
            field(self, &name)?;
            names.push(name);
        }
        Ok(())
    }

    /// The name of an object's next field. `None` at its end.
    pub(super) fn next_name(&mut self, path: &str, is_first: bool) -> Result<Option<String>, ReadError> {
        if !self.has_more(path, b'}', is_first)? {
            return Ok(None);
        }
        let name = self.value(path)?;
        self.expect(path, b':')?;
        Ok(Some(name))
    }

    /// Calls `item` with each value of an array.
    pub(super) fn array<T: DeserializeOwned>(&mut self, path: &str, mut item: impl FnMut(T)) -> Result<(), ReadError> {
        self.expect(path, b'[')?;
        let mut index = 0_u64;
        while self.has_more(path, b']', index == 0)? {
            item(self.value(format_args!("{path}[{index}]"))?);
            index += 1;
        }
        Ok(())
    }

    pub(super) fn value<T: DeserializeOwned>(&mut self, path: impl Display) -> Result<T, ReadError> {
        self.value_within(path, VALUE_MAX_BYTES)
    }

    /// Reads a string, an array or an object.
    pub(super) fn value_within<T: DeserializeOwned>(
        &mut self,
        path: impl Display,
        max_bytes: usize,
    ) -> Result<T, ReadError> {
        let (mut bytes, mut scan) = (Vec::new(), Scan::default());
        loop {
            let buffer = self.input.fill_buf()?;
            if buffer.is_empty() {
                return Err(invalid(path, "the file ends too early"));
            }
            let end = buffer.iter().position(|byte| scan.ends_with(*byte));
            if scan.has_too_much_white_space {
                return Err(too_much_white_space());
            }
            let taken = end.map_or(buffer.len(), |end| end + 1);
            bytes.extend_from_slice(buffer.get(..taken).unwrap_or_default());
            self.input.consume(taken);
            if bytes.len() > max_bytes {
                return Err(invalid(path, format_args!("larger than {max_bytes} bytes")));
            }
            if end.is_some() {
                break;
            }
        }
        canonical::from_slice(&bytes).map_err(|InvalidJson { path: inner, problem }| match inner.as_str() {
            "document" => invalid(path, problem),
            _ => invalid(format_args!("{path}.{inner}"), problem),
        })
    }

    /// The contents of a string of any length. They must be read to their end.
    pub(super) fn string(&mut self, path: &str) -> Result<StringReader<'_>, ReadError> {
        self.expect(path, b'"')?;
        Ok(StringReader::new(self.input))
    }

    /// Reads `null` if that is the next value.
    pub(super) fn is_null(&mut self, path: &str) -> Result<bool, ReadError> {
        if self.peek()? != Some(b'n') {
            return Ok(false);
        }
        let mut word = [0; 4];
        self.input.read_exact(&mut word)?;
        if word == *b"null" { Ok(true) } else { Err(invalid(path, "expected a value")) }
    }

    /// Checks that only white space is left.
    pub(super) fn end(&mut self) -> Result<(), ReadError> {
        self.peek()?.map_or(Ok(()), |_| Err(invalid("document", "trailing characters")))
    }

    pub(super) fn expect(&mut self, path: &str, expected: u8) -> Result<(), ReadError> {
        match self.peek()? {
            None => return Err(invalid(path, "the file ends too early")),
            Some(found) if found != expected => {
                return Err(invalid(path, format_args!("expected `{}`", char::from(expected))));
            }
            Some(_) => self.input.consume(1),
        }
        Ok(())
    }

    /// Reads the closing bracket, or the comma before the next item.
    fn has_more(&mut self, path: &str, closing: u8, is_first: bool) -> Result<bool, ReadError> {
        if self.peek()? == Some(closing) {
            self.input.consume(1);
            return Ok(false);
        }
        if !is_first {
            self.expect(path, b',')?;
        }
        Ok(true)
    }

    /// The next byte after white space.
    fn peek(&mut self) -> Result<Option<u8>, ReadError> {
        for _ in 0..=WHITE_SPACE_MAX_BYTES {
            match self.input.fill_buf()?.first().copied() {
                Some(byte) if is_white_space(byte) => self.input.consume(1),
                next => return Ok(next),
            }
        }
        Err(too_much_white_space())
    }
}

const fn is_white_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b'\n' | b'\r')
}

fn too_much_white_space() -> ReadError {
    invalid("document", "more than 1 MB of white space in a row, which is the limit")
}

/// Finds the end of a value. It does not check the value.
#[derive(Default)]
struct Scan {
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
    /// How many of the last bytes are white space outside a string.
    white_space_bytes: usize,
    has_too_much_white_space: bool,
}

impl Scan {
    fn ends_with(&mut self, byte: u8) -> bool {
        if std::mem::take(&mut self.is_escaped) {
            return false;
        }
        let is_blank = !self.is_in_string && is_white_space(byte);
        self.white_space_bytes = if is_blank { self.white_space_bytes + 1 } else { 0 };
        self.has_too_much_white_space |= self.white_space_bytes > WHITE_SPACE_MAX_BYTES;
        match (self.is_in_string, byte) {
            (true, b'\\') => self.is_escaped = true,
            (_, b'"') => self.is_in_string = !self.is_in_string,
            (false, b'{' | b'[') => self.depth += 1,
            (false, b'}' | b']') => self.depth = self.depth.saturating_sub(1),
            (false, b',') => {}
            _ => return false,
        }
        self.depth == 0 && !self.is_in_string
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;

    fn read(input: impl io::Read) -> Result<(), ReadError> {
        let mut input = io::BufReader::new(input);
        let mut reader = JsonReader::new(&mut input);
        reader.object("document", |reader, _| reader.value::<Vec<u8>>("a").map(drop))?;
        reader.end()
    }

    #[test]
    fn white_space_is_limited_wherever_it_stands() {
        let document = r#"{"a":[1,2]}"#;
        for place in [0, 1, 4, 5, 6, 8, 10, 11] {
            let (before, after) = document.split_at(place);
            let most = io::repeat(b'\n').take(WHITE_SPACE_MAX_BYTES as u64);
            assert_eq!(read(before.as_bytes().chain(most).chain(after.as_bytes())), Ok(()), "{place}");
            assert_eq!(read(before.as_bytes().chain(io::repeat(b' '))), Err(too_much_white_space()), "{place}");
        }
    }
}
