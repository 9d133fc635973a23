//! The columns of the spreadsheet of drafts.

/// The draft that a row is.
pub(super) const ID: &str = "id";
pub(super) const VERSION: &str = "version";
/// The name under which the node remembers the drafts of this file.
pub(super) const EXPORT: &str = "export";
/// What the cells of the row were when it was exported.
pub(super) const DIGESTS: &str = "digests";
/// Cannot be edited. Its heading also has the marking of the whole file, where sorting does not move it.
pub(super) const MARKING: &str = "marking";
/// How that heading begins.
pub(super) const MARKING_HEADING: &str = "marking (this file:";

/// A column that can be edited.
#[derive(Debug, Clone, Copy)]
pub(super) struct Column {
    pub(super) name: &'static str,
    /// In characters.
    pub(super) width: u8,
    /// The JSON pointer of the object that has the field of this name.
    pub(super) within: &'static str,
    pub(super) shape: Shape,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shape {
    Text,
    /// An empty cell removes the field.
    OptionalText,
    /// One of a few fixed words.
    Word,
    /// Fixed words, separated by semicolons.
    Words,
    /// Countries, separated by semicolons.
    Countries,
    /// Dates, separated by semicolons.
    Dates,
    /// One text on each line.
    Lines,
    /// One item on each line, with these parts separated by `|`.
    Items(&'static [&'static str]),
}

const fn column(name: &'static str, width: u8, within: &'static str, shape: Shape) -> Column {
    Column { name, width, within, shape }
}

pub(super) const COLUMNS: &[Column] = &[
    column("name", 32, "", Shape::Text),
    column("involvement", 18, "", Shape::Words),
    column("statement_of_case", 90, "", Shape::Text),
    column(
        "incidents",
        40,
        "",
        Shape::Items(&["date", "place", "country", "agent", "finding", "roles", "attributed_by"]),
    ),
    column("measures", 24, "", Shape::Items(&["kind", "note"])),
    column("title", 32, "", Shape::Text),
    column("kind", 14, "/subject", Shape::Word),
    column("aliases", 40, "", Shape::Items(&["full", "quality", "kind", "script", "language"])),
    column("birth_dates", 16, "/subject", Shape::Dates),
    column("birth_places", 24, "/subject", Shape::Lines),
    column("nationalities", 16, "/subject", Shape::Countries),
    column("gender", 10, "/subject", Shape::OptionalText),
    column("positions", 32, "/subject", Shape::Lines),
    column("identifiers", 40, "/subject", Shape::Items(&["kind", "value", "country", "scheme"])),
    column(
        "addresses",
        50,
        "/subject",
        Shape::Items(&["street", "city", "region", "postal_code", "country", "remark"]),
    ),
    column("links", 40, "/subject", Shape::Items(&["relation", "name", "record", "from", "until"])),
];

/// The parts that only a text of version 4 has.
const LATER_PARTS: [&str; 4] = ["roles", "attributed_by", "from", "until"];

impl Column {
    /// The name and, for items, their parts. Programs know the headings without [`LATER_PARTS`], so only a file that
    /// has a text of that version names these.
    pub(super) fn heading(&self, has_later_parts: bool) -> String {
        match self.shape {
            Shape::Items(parts) => {
                let named = parts.iter().copied().filter(|part| has_later_parts || !LATER_PARTS.contains(part));
                format!("{} ({})", self.name, Vec::from_iter(named).join(" | "))
            }
            _ => self.name.to_owned(),
        }
    }
}

/// The column that has this heading. Letter case and a remark in brackets do not matter.
pub(super) fn name_of(heading: &str) -> Option<&'static str> {
    let name = heading.split('(').next().unwrap_or_default().trim().to_lowercase().replace(' ', "_");
    [ID, MARKING, EXPORT, VERSION, DIGESTS]
        .into_iter()
        .chain(COLUMNS.iter().map(|column| column.name))
        .find(|known| *known == name)
}
