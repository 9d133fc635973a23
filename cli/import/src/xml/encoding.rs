//! Detects the encoding of an XML file from its first bytes, or else from its declaration.

use std::io::BufRead;

use encoding_rs::Encoding;
use quick_xml::encoding::DecodingReader;

use crate::error::ImportError;
use crate::input::Input;

/// The declaration is within this many bytes.
const START_BYTES: usize = 1024;

/// The file's text as UTF-8. The encoding is fixed before reading, because the reader panics if a second declaration changes it later.
pub(super) fn decode(mut input: Input) -> Result<DecodingReader<Box<dyn BufRead>>, ImportError> {
    let file = input.path().to_owned();
    if input.is_unicode() {
        return Ok(DecodingReader::new(input.into_reader()));
    }
    let declared = declared(input.peek()?).map_err(|label| {
        let problem = format!("unknown encoding `{label}` in the XML declaration: expected UTF-8");
        ImportError::Malformed { file, line: 1, record: None, problem }
    })?;
    let mut reader = DecodingReader::new(input.into_reader());
    if let Some(encoding) = declared {
        reader.set_encoding(encoding);
    }
    Ok(reader)
}

/// The declared encoding; the error is an unknown name. In a UTF-16 file the declaration is not readable here, and not needed. A
/// single-byte declaration of UTF-16 is wrong, and is read as UTF-8.
fn declared(start: &[u8]) -> Result<Option<&'static Encoding>, String> {
    let start = String::from_utf8_lossy(start.get(..START_BYTES).unwrap_or(start));
    let declaration = start.strip_prefix("<?xml").and_then(|rest| rest.split("?>").next()).unwrap_or_default();
    let Some((_, value)) = declaration.split_once("encoding") else { return Ok(None) };
    let label = value.trim_start_matches([' ', '\t', '\r', '\n', '=']);
    let label = label.split(['"', '\'']).nth(1).unwrap_or_default();
    let encoding = Encoding::for_label(label.as_bytes()).ok_or_else(|| label.chars().take(40).collect::<String>())?;
    Ok(Some(encoding).filter(|encoding| encoding.is_ascii_compatible()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn declared_encodings_are_used_if_plausible() {
        for (start, expected) in [
            ("<?xml version=\"1.0\" encoding=\"UTF-8\"?><a/>", Ok(Some("UTF-8"))),
            ("<?xml version='1.0' encoding = 'iso-8859-1'?><a/>", Ok(Some("windows-1252"))),
            ("<?xml version=\"1.0\" encoding=\"utf-16\"?><a/>", Ok(None)),
            ("<?xml version=\"1.0\"?><a encoding=\"x\"/>", Ok(None)),
            ("<a/>", Ok(None)),
            ("<?xml encoding=\"klingon\"?><a/>", Err("klingon".to_owned())),
        ] {
            assert_eq!(declared(start.as_bytes()).map(|found| found.map(Encoding::name)), expected, "{start}");
        }
    }
}
