//! The table of supported formats.

use std::cell::RefCell;
use std::fmt;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use comity_core::MemberId;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;
use comity_system::fs;

use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::{Input, Progress};
use crate::sink::{ImportStopped, Sink};
use crate::source::{Source, Spec};
use crate::text::Encoding;
use crate::workbook::{self, Sheet};
use crate::{
    au_xlsx, ca_xml, ch_xml, eu_fsf, fr_json, ftm, ofac, ofac_advanced, ofac_csv, ofac_enhanced, ofac_xml, uk_ofsi_csv,
    uk_xml, un_xml, us_csl,
};

/// All formats. If a file looks like several, the first is used.
const FORMATS: &[Spec] = &[
    un_xml::SPEC,
    ofac_csv::SPEC,
    ofac_xml::SPEC,
    ofac_enhanced::SPEC,
    ofac_advanced::SPEC,
    us_csl::SPEC,
    uk_ofsi_csv::SPEC,
    uk_xml::SPEC,
    ca_xml::SPEC,
    eu_fsf::SPEC,
    ch_xml::SPEC,
    au_xlsx::SPEC,
    fr_json::SPEC,
    ftm::SPEC,
];

/// A format in which authorities publish their lists.
#[derive(Clone, Copy)]
pub struct Format(pub(crate) &'static Spec);

/// A text is not the name of a format.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {}", Format::all().map(|f| f.to_string()).collect::<Vec<_>>().join(", "))]
pub struct UnknownFormat;

impl Format {
    /// The only format whose list is several files.
    pub const OFAC_CSV: Self = Self(&ofac_csv::SPEC);

    /// All supported formats.
    pub fn all() -> impl Iterator<Item = Self> {
        FORMATS.iter().map(Self)
    }

    /// As it is given on the command line.
    pub fn name(self) -> &'static str {
        self.0.name
    }

    /// The name for people.
    pub fn title(self) -> &'static str {
        self.0.title
    }

    /// The default list of this format, as a [`SourceRecord`](comity_core::subjects::subject::SourceRecord) names it.
    pub fn list(self) -> &'static str {
        self.0.list
    }

    /// The default list of these files. This is [`Self::list`], unless the authority publishes several lists in one format: then their records
    /// decide, or else their names.
    pub fn list_in(self, files: &[PathBuf], encoding: Option<Encoding>) -> &'static str {
        match files {
            [first, ..] if self.0.list == ofac::SDN => {
                let named = ofac::list_named(first);
                self.ofac_list_in(files, encoding, named).unwrap_or(named)
            }
            _ => self.0.list,
        }
    }

    /// The files that can be read if this path is given.
    pub fn files_at(self, path: &Path) -> Vec<PathBuf> {
        if self.0.name == ofac_csv::SPEC.name { ofac_csv::files_at(path) } else { vec![path.to_owned()] }
    }

    /// Checks a list that the user has named.
    ///
    /// # Errors
    /// It is the SDN list, whose subjects get an asset freeze, and the files have OFAC's other list.
    pub fn check_list(self, list: &Slug, files: &[PathBuf], encoding: Option<Encoding>) -> Result<(), ImportError> {
        if [self.0.list, list.as_str()] == [ofac::SDN; 2]
            && self.ofac_list_in(files, encoding, ofac::SDN) == Some(ofac::CONSOLIDATED)
        {
            let found = format!("the non-SDN list: import it as `{}`", ofac::CONSOLIDATED);
            return Err(ImportError::Files { expected: "OFAC's SDN list", found });
        }
        Ok(())
    }

    /// The list of most of the first records. `wanted` chooses the files if a folder has both lists.
    fn ofac_list_in(self, files: &[PathBuf], encoding: Option<Encoding>, wanted: &str) -> Option<&'static str> {
        const SAMPLE_RECORDS: usize = 200;
        /// The non-SDN list has a few MiB in its largest format.
        const NON_SDN_MAX_BYTES: u64 = 20 * 1024 * 1024;
        if files.iter().any(|file| fs::metadata(file).is_ok_and(|file| file.len() > NON_SDN_MAX_BYTES)) {
            return Some(ofac::SDN);
        }
        let mut lists = Vec::new();
        let mut take = |record: Designation| {
            lists.push(ofac::list_of(&record.subject));
            if lists.len() < SAMPLE_RECORDS { Ok(()) } else { Err(ImportStopped) }
        };
        // The other formats are read as neither list, so that no reader refuses the file.
        let list = if self.0.name == ofac_csv::SPEC.name { wanted } else { "us-ofac" }.parse().ok()?;
        // The import reports what is wrong with the files.
        let hints = Hints { encoding, ..Hints::default() };
        drop(self.read(&self.source(files, list, &hints, &Progress::default()), &mut Sink::new(None, &mut take)));
        let is_of_most = |list: &&str| lists.iter().flatten().filter(|it| *it == list).count() * 2 > lists.len();
        // A few records may be of a new programme that freezes nothing.
        [ofac::SDN, ofac::CONSOLIDATED]
            .into_iter()
            .find(is_of_most)
            .filter(|list| *list != ofac::SDN || lists.len() == SAMPLE_RECORDS)
    }

    /// The member whose measures the list contains. `None` for a list that is not a state's, such as the UN's.
    pub fn member(self) -> Option<MemberId> {
        self.0.member.and_then(|member| member.parse().ok())
    }

    /// Whether the importer was tested with whole lists, and not only with samples.
    pub fn is_proven_on_whole_lists(self) -> bool {
        self.0.is_proven_on_whole_lists
    }

    /// If the authority closed the list: when, and which list replaces it.
    pub fn ended(self) -> Option<&'static str> {
        self.0.ended
    }

    /// The format of a file, by its first bytes.
    pub fn of(start: &[u8]) -> Option<Self> {
        recognise(start).map(Self)
    }

    /// The format of a file, which may be compressed or a workbook. `None` if it is no official list.
    ///
    /// # Errors
    /// It cannot be read.
    pub fn of_file(file: &Path, encoding: Option<Encoding>) -> Result<Option<Self>, ImportError> {
        let mut input = Input::open(file, encoding, &Progress::default())?;
        let start = input.peek()?;
        Ok(if workbook::looks_like(start) { recognise_workbook(file) } else { recognise(start) }.map(Self))
    }

    /// The measure that this list imposes on everybody on it.
    pub(crate) fn imposes(self, list: &Slug) -> Option<Slug> {
        if self.0.freezes_assets && list.as_str() == self.0.list { "asset_freeze".parse().ok() } else { None }
    }

    /// The input for the format's importer.
    pub(crate) fn source<'a>(
        self,
        files: &'a [PathBuf],
        list: Slug,
        hints: &'a Hints,
        progress: &'a Progress,
    ) -> Source<'a> {
        Source {
            spec: self.0,
            recognise,
            recognise_workbook,
            files,
            list,
            hints,
            progress,
            taken_out: RefCell::default(),
        }
    }

    pub(crate) fn read(self, source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
        (self.0.read)(source, sink)
    }
}

fn recognise(start: &[u8]) -> Option<&'static Spec> {
    FORMATS.iter().find(|spec| (spec.looks_like)(start))
}

/// All workbooks begin with the same bytes, so the format is recognised by their contents.
fn recognise_workbook(file: &Path) -> Option<&'static Spec> {
    FORMATS.iter().find(|spec| match spec.columns {
        [] => spec.name == au_xlsx::SPEC.name && au_xlsx::is_list(file),
        columns => Sheet::open(file, &Progress::default(), columns).is_ok(),
    })
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.0.name)
    }
}

impl fmt::Debug for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name)
    }
}

impl PartialEq for Format {
    fn eq(&self, other: &Self) -> bool {
        self.0.name == other.0.name
    }
}

impl Eq for Format {}

impl FromStr for Format {
    type Err = UnknownFormat;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::all().find(|format| format.0.name == text).ok_or(UnknownFormat)
    }
}
