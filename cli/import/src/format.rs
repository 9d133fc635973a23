//! The formats that are read, one row each.

use std::fmt;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use comity_core::MemberId;
use comity_core::edtf::PartialDate;
use comity_core::subject::Slug;

use crate::error::ImportError;
use crate::hints::Hints;
use crate::input::Progress;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::workbook::Sheet;
use crate::{
    au_xlsx, ca_xml, ch_xml, eu_fsf, fr_json, ftm, ofac, ofac_advanced, ofac_csv, ofac_enhanced, ofac_xml, uk_ofsi_csv,
    uk_xml, un_xml, us_csl,
};

/// Every format. Where one file looks like several, the first counts.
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

/// A text names no format.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {}", Format::all().map(|f| f.to_string()).collect::<Vec<_>>().join(", "))]
pub struct UnknownFormat;

impl Format {
    /// Every format that is read.
    pub fn all() -> impl Iterator<Item = Self> {
        FORMATS.iter().map(Self)
    }

    /// As it is given on the command line.
    pub fn name(self) -> &'static str {
        self.0.name
    }

    /// What a reader calls it.
    pub fn title(self) -> &'static str {
        self.0.title
    }

    /// The list that comes in it, unless told otherwise, as a [`SourceRecord`](comity_core::subject::SourceRecord) names it.
    pub fn list(self) -> &'static str {
        self.0.list
    }

    /// The list that comes in those files, unless told otherwise: [`Self::list`], but where an authority publishes several lists in one
    /// format, the names of its files tell which it is.
    pub fn list_in(self, files: &[PathBuf]) -> &'static str {
        match files {
            [first, ..] if self.0.list == ofac::SDN => ofac::list_in(first),
            _ => self.0.list,
        }
    }

    /// Whose measures the list is; nothing where it is no state's, such as the UN's.
    pub fn member(self) -> Option<MemberId> {
        self.0.member.and_then(|member| member.parse().ok())
    }

    /// Whether whole lists were read with it, and not only the samples that were to be had.
    pub fn is_proven_on_whole_lists(self) -> bool {
        self.0.is_proven_on_whole_lists
    }

    /// Where the authority closed the list: when, and which one goes on.
    pub fn ended(self) -> Option<&'static str> {
        self.0.ended
    }

    /// The format of a file that begins so.
    pub fn of(start: &[u8]) -> Option<Self> {
        recognise(start).map(Self)
    }

    /// What being on a list means by itself.
    pub(crate) fn imposes(self, list: &Slug) -> Option<Slug> {
        if self.0.freezes_assets && list.as_str() == self.0.list { "asset_freeze".parse().ok() } else { None }
    }

    /// What its reader is given.
    pub(crate) fn source<'a>(
        self,
        files: &'a [PathBuf],
        list: Slug,
        hints: &'a Hints,
        progress: &'a Progress,
    ) -> Source<'a> {
        Source { spec: self.0, recognise, recognise_workbook, files, list, hints, progress }
    }

    pub(crate) fn read(self, source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
        (self.0.read)(source, sink)
    }
}

fn recognise(start: &[u8]) -> Option<&'static Spec> {
    FORMATS.iter().find(|spec| (spec.looks_like)(start))
}

/// Every workbook begins alike: what is in it tells whose list it is.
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
