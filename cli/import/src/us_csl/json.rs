//! The same list in JSON. It has arrays and objects where the CSV joins several values in one cell.

use crate::element::Element;
use crate::input::Input;
use crate::json::Records;

/// Records are in `{"results": [`.
const DEPTH: usize = 2;

/// The parts of an address and of a document, in the order in which the CSV has them.
const PARTS: [(&str, &[&str]); 2] = [
    ("addresses", &["address", "city", "state", "postal_code", "country"]),
    ("ids", &["country", "expiration_date", "issue_date", "number", "type"]),
];

pub(super) fn looks_like(start: &[u8]) -> bool {
    start.trim_ascii_start().starts_with(b"{")
        && [b"\"results\"".as_slice(), b"\"alt_names\""].iter().all(|f| memchr::memmem::find(start, f).is_some())
}

pub(super) fn open(input: Input) -> Records {
    Records::open(input, DEPTH)
}

/// A record as a row of the CSV.
pub(super) fn row(record: &Element) -> Element {
    let mut row = Element::new("row", record.line);
    let mut fields: Vec<(&str, String)> = Vec::new();
    for field in record.all_children() {
        let parts = PARTS.iter().find(|(name, _)| *name == field.name).map_or(&[][..], |(_, parts)| *parts);
        let known = parts.iter().filter_map(|part| field.child_text(part));
        let texts: Vec<&str> = field.text().into_iter().chain(known).collect();
        // Keep unknown fields of an object.
        let more = field.unread().into_iter().map(|(place, text)| format!("{place} {text}"));
        let value = texts.into_iter().map(str::to_owned).chain(more).collect::<Vec<_>>().join(", ");
        match fields.last_mut().filter(|(name, _)| *name == field.name) {
            _ if value.is_empty() => {}
            Some((_, values)) => values.extend(["; ", value.as_str()]),
            None => fields.push((&field.name, value)),
        }
    }
    for (name, value) in fields {
        let mut cell = Element::new(name, record.line);
        cell.push_text(value);
        row.push_child(cell);
    }
    row
}
