//! Turns bytes into UTF-8, piece by piece.
//!
//! INVARIANT: no byte is replaced or left out, and no other encoding is tried. A name in other letters would be
//! cleared.

use std::io::{self, BufRead, Read};

use encoding_rs::DecoderResult;
use oem_cp::code_table::DECODING_TABLE_CP_MAP;

use super::encoding::Encoding;

/// A file has bytes that are no text in its encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {}: save the file as UTF-8 (\"CSV UTF-8\" in a spreadsheet)", self.cause())]
pub struct NotText {
    /// The first such line, from 1.
    pub line: u64,
    pub(crate) encoding: Encoding,
    /// UTF-16 without a byte order mark has such bytes, and no text has.
    pub(crate) has_nul: bool,
}

impl NotText {
    fn cause(&self) -> String {
        let bytes = if self.has_nul { ", because it has a NUL byte" } else { "" };
        format!("not {} text{bytes}", self.encoding)
    }

    /// The cause of an error of reading, if it is this.
    pub(crate) fn of(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }
}

/// Reads a text as UTF-8. It fails with [`NotText`] in the error.
pub(crate) struct DecodingReader<R> {
    bytes: R,
    encoding: Encoding,
    decoder: Decoder,
    text: String,
    /// How much of the text was read.
    at: usize,
    /// The line with which the text begins.
    line: u64,
    end: Option<Result<(), NotText>>,
}

enum Decoder {
    Web(encoding_rs::Decoder),
    Dos(u16),
}

impl<R: BufRead> DecodingReader<R> {
    /// `bytes` begin after any byte order mark.
    pub(crate) fn new(bytes: R, encoding: Encoding) -> Self {
        let decoder = match encoding {
            Encoding::Web(encoding) => Decoder::Web(encoding.new_decoder_without_bom_handling()),
            Encoding::Dos(page) => Decoder::Dos(page),
        };
        Self { bytes, encoding, decoder, text: String::new(), at: 0, line: 1, end: None }
    }

    fn decode_next_piece(&mut self) -> io::Result<()> {
        let bytes = self.bytes.fill_buf()?;
        self.line += lines_in(&self.text);
        self.text.clear();
        self.at = 0;
        let is_last = bytes.is_empty();
        let read = self.decoder.decode(bytes, &mut self.text);
        self.bytes.consume(read.unwrap_or_default());
        let before_nul = self.text.split_once('\0').map(|(before, _)| before);
        if read.is_none() || before_nul.is_some() {
            let line = self.line + lines_in(before_nul.unwrap_or(&self.text));
            self.end = Some(Err(NotText { line, encoding: self.encoding, has_nul: before_nul.is_some() }));
        } else if is_last {
            self.end = Some(Ok(()));
        }
        Ok(())
    }
}

impl Decoder {
    /// Returns how many bytes it has read, or `None` once it has decoded all before an invalid one. No bytes mean the
    /// end.
    fn decode(&mut self, bytes: &[u8], text: &mut String) -> Option<usize> {
        match self {
            Self::Web(decoder) => {
                text.reserve(decoder.max_utf8_buffer_length_without_replacement(bytes.len())?);
                match decoder.decode_to_string_without_replacement(bytes, text, bytes.is_empty()) {
                    (DecoderResult::Malformed(..), _) => None,
                    (DecoderResult::InputEmpty | DecoderResult::OutputFull, read) => Some(read),
                }
            }
            Self::Dos(page) => {
                let table = DECODING_TABLE_CP_MAP.get(page)?;
                for byte in bytes {
                    text.push(table.decode_char_checked(*byte)?);
                }
                Some(bytes.len())
            }
        }
    }
}

fn lines_in(text: &str) -> u64 {
    memchr::memchr_iter(b'\n', text.as_bytes()).count() as u64
}

impl<R: BufRead> BufRead for DecodingReader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        while self.at >= self.text.len() && self.end.is_none() {
            self.decode_next_piece()?;
        }
        match self.end {
            Some(Err(error)) => Err(io::Error::new(io::ErrorKind::InvalidData, error)),
            _ => Ok(self.text.as_bytes().get(self.at..).unwrap_or_default()),
        }
    }

    fn consume(&mut self, amount: usize) {
        self.at += amount;
    }
}

impl<R: BufRead> Read for DecodingReader<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.fill_buf()?.read(buf)?;
        self.consume(read);
        Ok(read)
    }
}
