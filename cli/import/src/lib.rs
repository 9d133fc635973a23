//! Reads official sanctions lists, as the authorities publish them, into [`Designation`]s, and a coalition's own
//! [`spreadsheet`] into drafts.
//!
//! May use `comity-core` and files, but no node and no network. Files are streamed, so memory is limited however large
//! they are. An importer loses nothing: everything goes into a field or, as written, into the notes. Values that were
//! not understood are counted in the [`Tally`].

mod au_reference;
mod au_xlsx;
mod ca_xml;
mod ch_xml;
mod checked_number;
mod countries;
mod dates;
mod document_number;
mod element;
mod error;
mod eu_fsf;
mod format;
mod fr_json;
mod ftm;
mod grid;
mod hints;
mod input;
mod json;
mod label;
mod labelled_number;
mod languages;
mod layout;
mod numbered;
mod ofac;
mod ofac_advanced;
pub mod ofac_csv;
mod ofac_enhanced;
mod ofac_xml;
mod other_file;
mod record_id;
mod rows;
mod run_together;
mod script;
mod sink;
mod source;
pub mod spreadsheet;
mod table;
#[cfg(test)]
mod testing;
pub mod text;
mod tidy;
mod uk_ofsi_csv;
mod uk_reference;
mod uk_xml;
mod un_reference;
mod un_xml;
mod us_csl;
mod workbook;
mod xml;

use std::path::PathBuf;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Slug;

pub use self::dates::{DayOrder, UnknownDayOrder, typed_date};
pub use self::error::{EncodingProblem, FormatName, ImportError, OtherFile};
pub use self::format::{Format, UnknownFormat};
pub use self::grid::stream::{GridEvent, Headers, Shape, StreamedRow, Tables};
pub use self::grid::{Grid, GridRow, is_converted, is_formula_error, looks_like_date};
pub use self::hints::Hints;
pub use self::input::{Progress, ensure_text};
pub use self::record_id::record_id;
pub use self::sink::{ImportStopped, LeftOut, PossibleCut, Tally};
pub use self::workbook::{TakenOut, Unclear, UnreadCause, letters};

/// Reads a list, and passes each designation to `take` in the order of the files. `list` is the list that the records' ids belong to:
/// [`Format::list_in`], unless the same format carries another list.
///
/// Do not use the designations unless the whole call succeeds: an error can come after any number of records.
///
/// # Errors
/// A file cannot be read, is of another format, or is truncated; or `take` stopped the import. A single unreadable record is not an error:
/// it is left out and counted.
pub fn read(
    format: Format,
    list: Slug,
    files: &[PathBuf],
    progress: &Progress,
    take: &mut dyn FnMut(Designation) -> Result<(), ImportStopped>,
) -> Result<Tally, ImportError> {
    read_with(&Hints::default(), format, list, files, progress, take)
}

/// Like [`read`], with options for properties that cannot be detected from the files.
///
/// # Errors
/// Those of [`read`].
pub fn read_with(
    hints: &Hints,
    format: Format,
    list: Slug,
    files: &[PathBuf],
    progress: &Progress,
    take: &mut dyn FnMut(Designation) -> Result<(), ImportStopped>,
) -> Result<Tally, ImportError> {
    let mut sink = sink::Sink::new(format.imposes(&list), take);
    let source = format.source(files, list, hints, progress);
    let published = format.read(&source, &mut sink)?;
    let tally = Tally { taken_out: source.taken_out.take(), ..sink.finish(published) };
    // An empty list would look as if everybody had been delisted.
    if tally.records == 0 {
        let found = match (tally.not_sanctioned, tally.left_out_first.first()) {
            (Some(others), _) => format!(
                "only {} that nobody sanctions: take a file in which subjects have the topic `sanction`",
                comity_core::counted(others, "target")
            ),
            (None, Some(first)) => format!("none that can be read: {first}"),
            (None, None) => "none in it".to_owned(),
        };
        return Err(ImportError::Files { expected: "a list with a record at least", found });
    }
    Ok(tally)
}
