//! The UK Sanctions List, XML or CSV: since 2026 the only list of the United Kingdom.
//!
//! Repeated values are lists in their own elements. The authority joins the rows of its tables, so one passport may appear ten times.
//! Unknown parts of a date are written `dd` and `mm`.

mod record;
mod rows;

use comity_core::values::edtf::PartialDate;

use self::record::add_designation;
use crate::error::ImportError;
use crate::layout::has_columns;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::xml::Document;
use crate::{dates, uk_reference};

/// The id of the list in source records.
pub(crate) const LIST: &str = uk_reference::SANCTIONS_LIST;

pub(crate) const SPEC: Spec = Spec {
    name: "uk-xml",
    title: "the UK Sanctions List (XML or CSV)",
    list: LIST,
    member: Some("GB"),
    freezes_assets: false,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: rows::COLUMNS.needed,
    looks_like: |start| crate::xml::has_root(start, "Designations") || has_columns(start, rows::COLUMNS.needed),
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut input = source.open_only()?;
    if has_columns(input.peek()?, rows::COLUMNS.needed) {
        return rows::read(source, input, sink);
    }
    let mut document = Document::open(input)?;
    let mut published = None;
    while let Some(record) = document.next_element(&[])? {
        match record.name.as_str() {
            "DateGenerated" => published = record.text().and_then(dates::day_first),
            "Designation" => {
                add_designation(source, document.file(), &record, sink)?;
            }
            other => sink.leave_out(record.line, None, format!("`{other}`: expected a Designation")),
        }
    }
    Ok(published)
}

#[cfg(test)]
mod tests;
