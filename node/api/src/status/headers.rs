//! Shortens errors to fit into response headers. Clients accept 8 KiB; with more they drop the connection and get no
//! error text.

use comity_core::values::code::Code as _;
use comity_core::{FieldViolation, Violations};

/// The limit for the encoded message. The details contain it a second time.
const MESSAGE_MAX_BYTES: usize = 2_000;
/// The limit for a message that only summarizes its violations.
const SUMMARY_MAX_BYTES: usize = 1_000;
/// The limit for all violations together. Base64 in the header adds a third.
const VIOLATIONS_MAX_BYTES: usize = 2_500;
/// The encoding overhead of each violation.
const VIOLATION_OVERHEAD_BYTES: usize = 10;
/// The same for each argument, with the beginning of its key.
const ARGUMENT_OVERHEAD_BYTES: usize = 20;
const FIELD_MAX_BYTES: usize = 300;
const DESCRIPTION_MAX_BYTES: usize = 1_000;

/// The first violations, and how many more there are.
pub(super) fn violations(all: &Violations) -> (Vec<FieldViolation>, usize) {
    let (mut named, mut bytes) = (Vec::new(), 0);
    for violation in all.as_slice() {
        let field = truncate_to_fit(&violation.field, FIELD_MAX_BYTES, char::len_utf8);
        let description = truncate_to_fit(&violation.description, DESCRIPTION_MAX_BYTES, char::len_utf8);
        let code = violation.problem.to_raw();
        let arguments = code.arguments.iter().map(|(name, value)| name.len() + value.len() + ARGUMENT_OVERHEAD_BYTES);
        bytes +=
            field.len() + description.len() + code.code.len() + arguments.sum::<usize>() + VIOLATION_OVERHEAD_BYTES;
        if bytes > VIOLATIONS_MAX_BYTES {
            break;
        }
        named.push(FieldViolation { field, problem: violation.problem.clone(), description });
    }
    let more = all.as_slice().len() - named.len() + all.left_out();
    (named, more)
}

/// Shortens a message without violations.
pub(super) fn message(text: &str) -> String {
    truncate_to_fit(text, MESSAGE_MAX_BYTES, encoded_bytes)
}

/// Shortens the message that is sent with violations. `end` is appended and never shortened.
pub(super) fn summary(text: &str, end: &str) -> String {
    truncate_to_fit(text, SUMMARY_MAX_BYTES, encoded_bytes) + end
}

/// As much of a text as fits, with an ellipsis where something is missing.
fn truncate_to_fit(text: &str, max_bytes: usize, bytes_of: fn(char) -> usize) -> String {
    let mut bytes = 0;
    let end = text.char_indices().find(|(_, letter)| {
        bytes += bytes_of(*letter);
        bytes > max_bytes
    });
    match end {
        None => text.to_owned(),
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
    }
}

/// gRPC writes messages percent-encoded: three bytes for whatever is not a plain letter, digit or mark.
fn encoded_bytes(letter: char) -> usize {
    let is_plain = letter.is_ascii_graphic() && !"\"#%<>`?{}".contains(letter);
    if is_plain { 1 } else { 3 * letter.len_utf8() }
}

#[cfg(test)]
mod tests {
    use comity_core::FieldProblem;
    use tonic::Status;

    use super::*;

    /// The bytes that HTTP/2 adds to the name and value of each header (RFC 9113, 6.5.2).
    const HEADER_OVERHEAD_BYTES: usize = 32;
    const CLIENTS_TAKE_BYTES: usize = 8 * 1024;

    fn header_bytes(status: &Status) -> usize {
        let mut headers = http::HeaderMap::new();
        status.add_header(&mut headers).unwrap();
        headers.iter().map(|(name, value)| name.as_str().len() + value.len() + HEADER_OVERHEAD_BYTES).sum()
    }

    #[test]
    fn errors_of_any_size_fit_into_the_headers() {
        for (count, length) in [(1, 10), (1, 1_000_000), (50, 20), (50, 5_000), (100_000, 40)] {
            for letter in ["a", " ", "é", "名"] {
                let mut all = Violations::default();
                for i in 0..count {
                    all.push(
                        format!("names[{i}]"),
                        FieldProblem::TooLarge { bytes: length, max: 1 }.explained(letter.repeat(length)),
                    );
                }
                let (named, more) = violations(&all);
                assert!(!named.is_empty() && named.len() + more == count, "{count} of {length}");
                let status = super::super::invalid(&all);
                assert!(header_bytes(&status) < CLIENTS_TAKE_BYTES, "{count} of {length} `{letter}`");
                assert_eq!(status.message().ends_with(&format!("; and {more} more")), more > 0, "{}", status.message());
            }
        }
    }

    #[test]
    fn short_errors_are_not_cut() {
        let status = super::super::invalid(&Violations::one("title", FieldProblem::TooLong { max: 200 }));
        assert_eq!(status.message(), "title: longer than 200 characters");
    }
}
