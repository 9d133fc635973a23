//! Reads the objects of one array in a JSON document, with only one in memory at a time. The rest of the document is
//! kept until the end.

use std::io::BufRead;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::element::Element;
use crate::error::ImportError;
use crate::input::Input;

/// The largest record: real ones stay below 1 MiB.
const RECORD_MAX_BYTES: usize = 8 * 1024 * 1024;
/// The most values in a record, or outside all records. Small values need far more memory than their text.
const VALUES_MAX: usize = 300_000;
/// The memory limit for the paths of a record's fields.
const PLACES_MAX_BYTES: usize = 64 * 1024 * 1024;

/// The records of a document.
pub(crate) struct Records {
    file: PathBuf,
    reader: Box<dyn BufRead>,
    /// How many brackets are open around the records.
    depth: usize,
    /// The brackets that are open, outside of records.
    open: Vec<u8>,
    /// The document with `null` in the place of each record.
    frame: Vec<u8>,
    line: u64,
    /// The number of records read, and of values outside them.
    records: usize,
    values: usize,
}

impl Records {
    /// Reads the objects of an array at this depth: 1 for `[{}, {}]`, 2 for `{"all": [{}, {}]}`.
    pub(crate) fn open(input: Input, depth: usize) -> Self {
        let (file, reader) = (input.path().to_owned(), input.into_reader());
        Self { file, reader, depth, open: Vec::new(), frame: Vec::new(), line: 1, records: 0, values: 0 }
    }

    pub(crate) fn file(&self) -> &Path {
        &self.file
    }

    /// The next record. `None` at the end.
    pub(crate) fn next_record(&mut self) -> Result<Option<Element>, ImportError> {
        let mut record = Vec::new();
        // The number of open brackets in the record; 0 before it begins.
        let mut within: usize = 0;
        let mut begins = self.line;
        let (mut is_text, mut is_escaped, mut values) = (false, false, 0);
        loop {
            let chunk = self.reader.fill_buf().map_err(|source| ImportError::unreadable(&self.file, source))?;
            if chunk.is_empty() {
                return if within == 0 { Ok(None) } else { Err(self.malformed(begins, CUT_SHORT)) };
            }
            let mut taken = 0;
            let mut is_done = false;
            for byte in chunk {
                taken += 1;
                self.line += u64::from(*byte == b'\n');
                if is_text {
                    is_text = is_escaped || *byte != b'"';
                    is_escaped = !is_escaped && *byte == b'\\';
                } else {
                    match byte {
                        b'"' => is_text = true,
                        b',' if within > 0 => values += 1,
                        b',' => self.values += 1,
                        b'{' if within == 0 && self.open.len() == self.depth && self.open.last() == Some(&b'[') => {
                            begins = self.line;
                            within = 1;
                            record.push(*byte);
                            continue;
                        }
                        b'{' | b'[' if within > 0 => within += 1,
                        b'}' | b']' if within > 0 => {
                            within -= 1;
                            is_done = within == 0;
                        }
                        b'{' | b'[' => self.open.push(*byte),
                        b'}' | b']' => {
                            self.open.pop();
                        }
                        _ => {}
                    }
                }
                let place = if within > 0 || is_done { &mut record } else { &mut self.frame };
                place.push(*byte);
                if is_done {
                    break;
                }
            }
            self.reader.consume(taken);
            if values > VALUES_MAX || self.values > VALUES_MAX + self.records {
                return Err(self.malformed(begins, "more values in one record, or around them, than any list has"));
            }
            if record.len() > RECORD_MAX_BYTES || self.frame.len() > RECORD_MAX_BYTES {
                return Err(self.malformed(begins, "a record of more than 8 MiB: no list has one"));
            }
            if is_done {
                self.frame.extend(b"null");
                self.records += 1;
                let value = parse(&record)
                    .map_err(|error| self.malformed(begins + error.line() as u64 - 1, &format!("{error}")))?;
                let record = element("", begins, &value);
                if record.place_bytes() > PLACES_MAX_BYTES {
                    return Err(self.malformed(begins, "longer names of fields than any list has"));
                }
                return Ok(Some(record));
            }
        }
    }

    /// The document without its records, each of which is `null`. Call this after all records were read.
    pub(crate) fn frame(&self) -> Result<Element, ImportError> {
        match parse(&self.frame) {
            Ok(value) => Ok(element("", 1, &value)),
            Err(error) if error.is_eof() => Err(self.malformed(self.line, CUT_SHORT)),
            Err(error) => Err(self.malformed(self.line, &format!("{error}: not JSON"))),
        }
    }

    /// An error for an invalid record.
    pub(crate) fn malformed(&self, line: u64, problem: &str) -> ImportError {
        ImportError::Malformed { file: self.file.clone(), line, record: None, problem: problem.to_owned() }
    }
}

/// Some programs write these for a missing number. JSON does not allow them; they are read as `null`.
const NO_NUMBERS: [&[u8]; 3] = [b"NaN", b"-Infinity", b"Infinity"];

/// An error refers to the original text.
fn parse(text: &[u8]) -> Result<Value, serde_json::Error> {
    serde_json::from_slice(text).or_else(|error| serde_json::from_slice(&with_null(text)).map_err(|_| error))
}

/// A text with `null` in the place of each of `NO_NUMBERS`.
fn with_null(text: &[u8]) -> Vec<u8> {
    let (mut plain, mut rest) = (Vec::with_capacity(text.len()), text);
    let (mut is_text, mut is_escaped) = (false, false);
    while let Some((byte, after)) = rest.split_first() {
        let found = NO_NUMBERS.iter().find_map(|word| rest.strip_prefix(*word)).filter(|_| !is_text);
        if let Some(after) = found {
            plain.extend(b"null");
            rest = after;
            continue;
        }
        is_text = if is_text { is_escaped || *byte != b'"' } else { *byte == b'"' };
        is_escaped = is_text && !is_escaped && *byte == b'\\';
        plain.push(*byte);
        rest = after;
    }
    plain
}

const CUT_SHORT: &str = "the file ends in the middle: it is cut short; download it again";

/// An object with its fields as children; a list is several children of one name.
fn element(name: &str, line: u64, value: &Value) -> Element {
    let mut element = Element::new(name, line);
    match value {
        Value::Null => {}
        Value::String(text) => element.push_text(text),
        Value::Bool(_) | Value::Number(_) => element.push_text(value.to_string()),
        // A list in a list.
        Value::Array(items) => items.iter().for_each(|item| element.push_child(self::element("item", line, item))),
        Value::Object(fields) => {
            for (name, value) in fields {
                match value {
                    Value::Array(items) => {
                        items.iter().for_each(|item| element.push_child(self::element(name, line, item)));
                    }
                    value => element.push_child(self::element(name, line, value)),
                }
            }
        }
    }
    element
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;
    use crate::Progress;

    fn read(text: &str) -> Result<(Vec<(u64, String)>, String), String> {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(text.as_bytes()).unwrap();
        let input = Input::open(file.path(), None, &Progress::default()).unwrap();
        let mut records = Records::open(input, 2);
        let mut found = Vec::new();
        while let Some(record) = records.next_record().map_err(|error| error.to_string())? {
            found.push((record.line, record.child_text("id").unwrap_or_default().to_owned()));
        }
        let frame = records.frame().map_err(|error| error.to_string())?;
        Ok((found, frame.child_text("date").unwrap_or_default().to_owned()))
    }

    #[test]
    fn the_objects_of_the_list_are_the_records() {
        let text = "\u{FEFF}{\"none\": [], \"all\": [{\"id\": \"}\\\"]{\"},\n\n{\"id\": 7, \"more\": [{}, [{}]]}\n], \"date\": \"2024-05-03\"}";
        assert_eq!(read(text), Ok((vec![(1, "}\"]{".to_owned()), (3, "7".to_owned())], "2024-05-03".to_owned())));
    }

    #[test]
    fn nan_and_infinity_are_read_as_null() {
        let text = "{\"all\": [{\"height\": NaN, \"id\": \"a \\\"NaN\"},\n{\"of\": [-Infinity, Infinity], \"id\": \"b\"}], \"count\": NaN, \"date\": \"2024-05-03\"}";
        assert_eq!(read(text), Ok((vec![(1, "a \"NaN".to_owned()), (2, "b".to_owned())], "2024-05-03".to_owned())));
        assert!(read("{\"all\": [{\"id\": None}]}").unwrap_err().contains("line 1: "));
    }

    #[test]
    fn truncated_or_invalid_json_is_refused() {
        let text = "{\"all\": [{\"id\": \"a\"},\n{\"id\": \"b\"}], \"date\": \"2024-05-03\"}";
        for length in 1..text.len() {
            let told = read(&text[..length]).unwrap_err();
            assert!(told.contains("cut short"), "{length}: {told}");
        }
        assert!(read("{\"all\": [\n{\"id\"\n\"a\"}]}").unwrap_err().contains("line 3: "));
        assert!(read("{\"all\": [{}, }").unwrap_err().contains("not JSON"));
    }
}
