//! The input of a reader, and the description of its format.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_core::values::edtf::PartialDate;
use comity_system::gzip::is_gzip;

use crate::error::{FormatName, ImportError};
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::sink::Sink;
use crate::workbook::TakenOut;
use crate::{layout, other_file, workbook, xml};

/// The description of a format.
pub(crate) struct Spec {
    /// As it is given on the command line: `un-xml`.
    pub(crate) name: &'static str,
    /// The name for people: `the UN Security Council's consolidated list (XML)`.
    pub(crate) title: &'static str,
    /// The default list of this format.
    pub(crate) list: &'static str,
    /// The member whose measures the list contains, if any.
    pub(crate) member: Option<&'static str>,
    /// Whether the list freezes the assets of everybody on it. If not, each record must name its measures.
    pub(crate) freezes_assets: bool,
    /// Whether the importer was tested with whole lists, and not only with samples. Users are told if it was not.
    pub(crate) is_proven_on_whole_lists: bool,
    /// If the authority closed the list: when, and which list replaces it.
    pub(crate) ended: Option<&'static str>,
    /// For a table, the columns by which its sheet is found in a workbook. Empty for other formats.
    pub(crate) columns: &'static [&'static str],
    /// Whether a file with these first bytes can be in this format.
    pub(crate) looks_like: fn(&[u8]) -> bool,
    /// Reads the files, and returns the date of the list.
    pub(crate) read: fn(&Source<'_>, &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError>,
}

impl Spec {
    pub(crate) fn format_name(&self) -> FormatName {
        FormatName { name: self.name, title: self.title }
    }
}

/// The input of an importer.
pub(crate) struct Source<'a> {
    pub(crate) spec: &'static Spec,
    /// Recognises a format by the first bytes of a file. It is passed in because the table of formats depends on the importers.
    pub(crate) recognise: fn(&[u8]) -> Option<&'static Spec>,
    /// The same for a workbook, by the columns of its sheets.
    pub(crate) recognise_workbook: fn(&Path) -> Option<&'static Spec>,
    pub(crate) files: &'a [PathBuf],
    pub(crate) list: Slug,
    pub(crate) hints: &'a Hints,
    pub(crate) progress: &'a Progress,
    /// Set when a workbook was read.
    pub(crate) taken_out: RefCell<TakenOut>,
}

impl Source<'_> {
    /// A record of the list.
    pub(crate) fn record(&self, id: &str) -> SourceRecord {
        SourceRecord { list: self.list.clone(), id: id.to_owned() }
    }

    /// Opens the list's only file, and checks its format.
    pub(crate) fn open_only(&self) -> Result<Input, ImportError> {
        self.open(self.progress)
    }

    /// Opens the same file for a first pass, which is not counted as progress. Records may refer to later ones.
    pub(crate) fn open_first_pass(&self) -> Result<Input, ImportError> {
        self.open(&Progress::default())
    }

    fn open(&self, progress: &Progress) -> Result<Input, ImportError> {
        let [file] = self.files else {
            return Err(ImportError::Files { expected: "one file", found: self.files.len().to_string() });
        };
        let mut input = Input::open(file, self.hints.encoding, progress)?;
        if !self.spec.columns.is_empty()
            && workbook::looks_like(input.peek()?)
            && let Some((table, taken_out)) = workbook::as_table(file, progress, self.spec.columns)?
        {
            input = table;
            self.taken_out.replace(taken_out);
        }
        let start = input.peek()?;
        other_file::refuse(file, start)?;
        if !(self.spec.looks_like)(start) {
            return Err(self.other_format(file, start));
        }
        Ok(input)
    }

    /// Another format that these first bytes belong to.
    pub(crate) fn other(&self, start: &[u8]) -> Option<&'static Spec> {
        (self.recognise)(start).filter(|found| found.name != self.spec.name)
    }

    /// The error for a file in another format.
    pub(crate) fn other_format(&self, file: &Path, start: &[u8]) -> ImportError {
        if workbook::looks_like(start) {
            return self.other_workbook(file).unwrap_or_else(|| self.refusal(file, None, describe_file_type(start)));
        }
        self.refusal(file, self.other(start), describe_file_type(start))
    }

    /// The error for a workbook, if it is the list of another format.
    pub(crate) fn other_workbook(&self, file: &Path) -> Option<ImportError> {
        let found = (self.recognise_workbook)(file).filter(|found| found.name != self.spec.name)?;
        Some(self.refusal(file, Some(found), String::new()))
    }

    fn refusal(&self, file: &Path, found: Option<&Spec>, what: String) -> ImportError {
        let (format, found) = (self.spec.format_name(), found.map(Spec::format_name));
        ImportError::OtherFormat { file: file.to_owned(), format, found, what }
    }
}

/// A record of another list, to which an authority itself refers.
pub(crate) fn record_of(list: &str, id: &str) -> Option<SourceRecord> {
    Some(SourceRecord { list: list.parse().ok()?, id: id.to_owned() })
}

/// Describes a file that is not a list, so that the user recognises it.
fn describe_file_type(start: &[u8]) -> String {
    const SHOWN: usize = 8;
    let text = start.trim_ascii_start();
    if text.is_empty() {
        "an empty file".to_owned()
    } else if text.starts_with(b"PK\x03\x04") || workbook::looks_like(text) {
        "a workbook without the columns of the list, or a ZIP archive: the list is published in other formats, too"
            .to_owned()
    } else if is_gzip(text) {
        "a file that is packed twice: unpack it first".to_owned()
    } else if text.starts_with(b"%PDF") {
        "a PDF document: the list is published in other formats, too".to_owned()
    } else if xml::has_root(start, "html") || xml::has_root(start, "HTML") {
        "a web page: download the file that the page leads to".to_owned()
    } else if text.starts_with(b"<") {
        xml::root(start).map_or_else(|| "XML".to_owned(), |root| format!("XML with the root `{root}`"))
    } else if text.starts_with(b"[") && memchr::memmem::find(text, b"\"schema\"").is_some() {
        "one JSON list of entities: expected one entity on each line, as `jq -c '.[]'` writes them".to_owned()
    } else if text.starts_with(b"{") || text.starts_with(b"[") {
        "JSON of another form".to_owned()
    } else {
        layout::columns_in(start).map_or_else(String::new, |columns| {
            let shown: Vec<String> = columns.iter().take(SHOWN).map(|name| name.chars().take(40).collect()).collect();
            let more = if columns.len() > SHOWN { ", …" } else { "" };
            format!("a table with the columns {}{more}", shown.join(", "))
        })
    }
}
