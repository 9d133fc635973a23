//! The input of a reader, and the description of its format.

use std::path::{Path, PathBuf};

use comity_core::edtf::PartialDate;
use comity_core::subject::{Slug, SourceRecord};

use crate::error::{FormatName, ImportError};
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::sink::Sink;
use crate::{layout, workbook, xml};

/// What is known of a format.
pub(crate) struct Spec {
    /// As it is given on the command line: `un-xml`.
    pub(crate) name: &'static str,
    /// What a reader calls it: `the UN Security Council's consolidated list (XML)`.
    pub(crate) title: &'static str,
    /// The list that comes in it, unless told otherwise.
    pub(crate) list: &'static str,
    /// Whose measures the list is; nothing where it is no member's.
    pub(crate) member: Option<&'static str>,
    /// Whether being on that list by itself means that assets are frozen. Of a list of several measures, each record must say it.
    pub(crate) freezes_assets: bool,
    /// Whether whole lists were read with it. Where only published samples were to be had, this is false, and said to users.
    pub(crate) is_proven_on_whole_lists: bool,
    /// Where the authority closed the list: when, and which one goes on.
    pub(crate) ended: Option<&'static str>,
    /// Of a table, the columns by which its sheet is found where somebody saved it as a workbook; nothing where it is none.
    pub(crate) columns: &'static [&'static str],
    /// Whether a file that begins so can be one.
    pub(crate) looks_like: fn(&[u8]) -> bool,
    /// Reads the files, and gives the day of which the list is.
    pub(crate) read: fn(&Source<'_>, &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError>,
}

impl Spec {
    /// What it is called.
    pub(crate) fn called(&self) -> FormatName {
        FormatName { name: self.name, title: self.title }
    }
}

/// What is to be read.
pub(crate) struct Source<'a> {
    pub(crate) spec: &'static Spec,
    /// Which format a file is in that begins so. The table of formats stands above the readers, so it is handed to them.
    pub(crate) recognise: fn(&[u8]) -> Option<&'static Spec>,
    /// The same for a workbook, by the columns of its sheets.
    pub(crate) recognise_workbook: fn(&Path) -> Option<&'static Spec>,
    pub(crate) files: &'a [PathBuf],
    pub(crate) list: Slug,
    pub(crate) hints: &'a Hints,
    pub(crate) progress: &'a Progress,
}

impl Source<'_> {
    /// A record of the list.
    pub(crate) fn record(&self, id: &str) -> SourceRecord {
        SourceRecord { list: self.list.clone(), id: id.to_owned() }
    }

    /// Opens the one file that the list comes in, and makes sure that it is of the format.
    pub(crate) fn open_only(&self) -> Result<Input, ImportError> {
        self.open(self.progress)
    }

    /// Opens the same file for a first look, which is not counted as progress: records may refer to later ones.
    pub(crate) fn look_first(&self) -> Result<Input, ImportError> {
        self.open(&Progress::default())
    }

    fn open(&self, progress: &Progress) -> Result<Input, ImportError> {
        let [file] = self.files else {
            return Err(ImportError::Files { expected: "one file", found: self.files.len().to_string() });
        };
        let mut input = Input::open(file, progress)?;
        if !self.spec.columns.is_empty()
            && workbook::looks_like(input.peek()?)
            && let Some(table) = workbook::as_table(file, progress, self.spec.columns)?
        {
            input = table;
        }
        let start = input.peek()?;
        if !(self.spec.looks_like)(start) {
            return Err(self.other_format(file, start));
        }
        Ok(input)
    }

    /// The other format that a file is in that begins so.
    pub(crate) fn other(&self, start: &[u8]) -> Option<&'static Spec> {
        (self.recognise)(start).filter(|found| found.name != self.spec.name)
    }

    /// Says what a file is that begins so.
    pub(crate) fn other_format(&self, file: &Path, start: &[u8]) -> ImportError {
        if workbook::looks_like(start) {
            return self.other_workbook(file).unwrap_or_else(|| self.refusal(file, None, described(start)));
        }
        self.refusal(file, self.other(start), described(start))
    }

    /// Says whose list a workbook is, if it is that of another format.
    pub(crate) fn other_workbook(&self, file: &Path) -> Option<ImportError> {
        let found = (self.recognise_workbook)(file).filter(|found| found.name != self.spec.name)?;
        Some(self.refusal(file, Some(found), String::new()))
    }

    fn refusal(&self, file: &Path, found: Option<&Spec>, what: String) -> ImportError {
        let (format, found) = (self.spec.called(), found.map(Spec::called));
        ImportError::OtherFormat { file: file.to_owned(), format, found, what }
    }
}

/// A record of another list, to which an authority itself refers.
pub(crate) fn record_of(list: &str, id: &str) -> Option<SourceRecord> {
    Some(SourceRecord { list: list.parse().ok()?, id: id.to_owned() })
}

/// What a file is that is no list: who gave it sees which one it was.
fn described(start: &[u8]) -> String {
    const SHOWN: usize = 8;
    let text = start.trim_ascii_start();
    if text.is_empty() {
        "an empty file".to_owned()
    } else if text.starts_with(b"PK\x03\x04") || workbook::looks_like(text) {
        "a workbook without the columns of the list, or a ZIP archive: the list is published in other formats, too"
            .to_owned()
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
