//! JSON strings that are too long for memory.

use std::io::{self, BufRead, Read};

/// How many bytes are unescaped at one time.
const STEP_BYTES: usize = 64 * 1024;

/// Appends a part of a text as it is written in a JSON string. The part may end within a character.
pub fn escape_into(text: &[u8], escaped: &mut Vec<u8>) {
    for byte in text {
        match byte {
            b'"' | b'\\' => escaped.extend([b'\\', *byte]),
            ..0x20 => escaped.extend(format!("\\u{byte:04x}").bytes()),
            _ => escaped.push(*byte),
        }
    }
}

/// The contents of a string, from after its opening quote to its closing quote.
pub(super) struct StringReader<'a> {
    input: &'a mut dyn BufRead,
    text: Vec<u8>,
    consumed: usize,
    has_ended: bool,
}

impl<'a> StringReader<'a> {
    pub(super) fn new(input: &'a mut dyn BufRead) -> Self {
        Self { input, text: Vec::new(), consumed: 0, has_ended: false }
    }

    /// Reads plain bytes, or the next byte that has a meaning.
    fn step(&mut self) -> io::Result<()> {
        let buffer = self.input.fill_buf()?;
        let plain = buffer.iter().take(STEP_BYTES).take_while(|byte| !matches!(byte, b'"' | b'\\' | ..0x20)).count();
        if plain > 0 {
            self.text.extend_from_slice(buffer.get(..plain).unwrap_or_default());
            self.input.consume(plain);
            return Ok(());
        }
        match self.byte()? {
            b'"' => self.has_ended = true,
            b'\\' => {
                let character = self.escaped()?;
                self.text.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            }
            _ => return Err(invalid("a string has a control character")),
        }
        Ok(())
    }

    fn escaped(&mut self) -> io::Result<char> {
        let character = match self.byte()? {
            byte @ (b'"' | b'\\' | b'/') => Some(char::from(byte)),
            b'b' => Some('\x08'),
            b'f' => Some('\x0c'),
            b'n' => Some('\n'),
            b'r' => Some('\r'),
            b't' => Some('\t'),
            b'u' => match self.code_unit()? {
                first @ 0xD800..=0xDBFF if [self.byte()?, self.byte()?] == *b"\\u" => {
                    char::decode_utf16([first, self.code_unit()?]).next().and_then(Result::ok)
                }
                unit => char::from_u32(u32::from(unit)),
            },
            _ => None,
        };
        character.ok_or_else(invalid_escape)
    }

    fn code_unit(&mut self) -> io::Result<u16> {
        let (digits, mut unit) = ([self.byte()?, self.byte()?, self.byte()?, self.byte()?], [0; 2]);
        hex::decode_to_slice(digits, &mut unit).map_err(|_| invalid_escape())?;
        Ok(u16::from_be_bytes(unit))
    }

    fn byte(&mut self) -> io::Result<u8> {
        let byte = self.input.fill_buf()?.first().copied().ok_or_else(|| invalid("the file ends too early"))?;
        self.input.consume(1);
        Ok(byte)
    }
}

impl BufRead for StringReader<'_> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.consumed >= self.text.len() {
            self.text.clear();
            self.consumed = 0;
            while !self.has_ended && self.text.len() < STEP_BYTES {
                self.step()?;
            }
        }
        Ok(self.text.get(self.consumed..).unwrap_or_default())
    }

    fn consume(&mut self, bytes: usize) {
        self.consumed += bytes;
    }
}

impl Read for StringReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes = self.fill_buf()?.read(buffer)?;
        self.consume(bytes);
        Ok(bytes)
    }
}

fn invalid_escape() -> io::Error {
    invalid("a string has an invalid escape")
}

fn invalid(problem: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Reads what follows the opening quote, one byte at a time.
    fn unescaped(json: &[u8]) -> Option<String> {
        let mut text = String::new();
        StringReader::new(&mut io::BufReader::with_capacity(1, json)).read_to_string(&mut text).ok().map(|_| text)
    }

    #[test]
    fn escapes_are_read_as_by_the_library() {
        for contents in [
            r"a\/\b\f\n\r\t\\\u00E9",
            r"\ud83d\ude00",
            r"\ud83d",
            r"\ud83dxx",
            r"\ude00",
            r"\ud83d\u0041",
            r"\x",
            r"\u12",
            "\n",
            "\\",
        ] {
            let json = format!("\"{contents}\"");
            assert_eq!(unescaped(&json.as_bytes()[1..]), serde_json::from_str(&json).ok(), "{json}");
        }
    }

    proptest! {
        #[test]
        fn an_escaped_text_is_read_again(text in r#"[\x00-\x7fé😀]{0,60}"#) {
            let mut json = vec![b'"'];
            text.as_bytes().chunks(3).for_each(|part| escape_into(part, &mut json));
            json.push(b'"');
            prop_assert_eq!(&serde_json::from_slice::<String>(&json).unwrap(), &text);
            prop_assert_eq!(unescaped(&json[1..]), Some(text));
        }
    }
}
