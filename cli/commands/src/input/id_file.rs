//! Reads a file of ids, as people save it from an editor, a mail or a spreadsheet.

use std::io::Read as _;
use std::path::Path;

use comity_import::text;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;

use crate::records::draft_file::name_of;

const FILE_MAX_BYTES: u64 = 1024 * 1024;
/// The most invalid lines that an error names.
const NAMED_MAX: usize = 10;

/// Reads one id from each line; `-` reads stdin. `parse` gives `None` for a text that is not `expected`.
pub(crate) fn read<T>(source: &str, expected: &str, parse: impl Fn(&str) -> Option<T>) -> Result<Vec<T>, Failure> {
    let name = name_of(source);
    let bytes = if source == "-" {
        let mut bytes = Vec::new();
        let read = std::io::stdin().take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes);
        read.map_err(|error| Failure::error(format!("stdin cannot be read: {error}")))?;
        bytes
    } else {
        read_bounded(Path::new(source), FILE_MAX_BYTES)?
    };
    if bytes.len() as u64 > FILE_MAX_BYTES {
        return Err(Failure::error(format!("{name}: larger than {FILE_MAX_BYTES} bytes, the limit for a file of ids")));
    }
    let text = text::decode(&bytes).map_err(|e| Failure::error(format!("{name}: {e}: expected a text file of ids")))?;
    ids_in(&name, &text, expected, parse)
}

/// INVARIANT: no line is skipped silently, except an empty one or a comment.
fn ids_in<T>(name: &str, text: &str, expected: &str, parse: impl Fn(&str) -> Option<T>) -> Result<Vec<T>, Failure> {
    let (mut ids, mut invalid) = (Vec::new(), Vec::new());
    for (line, number) in text.lines().flat_map(|line| line.split('\r')).zip(1_usize..) {
        let cells = line.split('#').next().unwrap_or_default().split([',', ';', '\t']);
        for cell in cells.map(|cell| cell.trim().trim_matches('"')).filter(|cell| !cell.is_empty()) {
            match parse(cell) {
                Some(id) => ids.push(id),
                None => invalid.push((number, cell)),
            }
        }
    }
    if !invalid.is_empty() {
        let failure = Failure::error(format!("{name}: expected {expected} on each line; nothing was done"));
        let more = invalid.len().saturating_sub(NAMED_MAX);
        let failure = invalid.into_iter().take(NAMED_MAX).fold(failure, |failure, (number, cell)| {
            failure.field(format!("line {number}"), cell.chars().take(80).collect::<String>())
        });
        return Err(if more == 0 { failure } else { failure.field("...", format!("and {more} more")) });
    }
    if ids.is_empty() {
        return Err(Failure::error(format!("{name}: it has no ids: expected {expected} on each line")));
    }
    Ok(ids)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(bytes: &[u8]) -> Result<Vec<u32>, Failure> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), bytes).unwrap();
        read(file.path().to_str().unwrap(), "a number", |cell| cell.parse().ok())
    }

    #[test]
    fn a_file_of_ids_is_read_however_it_was_saved() {
        let text = "\u{FEFF}# from the plenary\r\n 1 \r\n\r\n\"2\";;\r3, 4 # checked\n";
        let utf_16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for saved in [text.as_bytes(), &utf_16] {
            assert_eq!(numbers(saved).unwrap(), [1, 2, 3, 4]);
        }
    }

    #[test]
    fn an_invalid_line_is_named_and_an_empty_file_is_refused() {
        assert!(numbers(b"1\r\n\r\nthree\r\n").unwrap_err().to_string().ends_with("line 3: three"));
        assert!(numbers(b"\n# none\n").unwrap_err().to_string().contains("it has no ids"));
    }
}
