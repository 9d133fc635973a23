//! The errors of an import. Each names the file, and the line and record if known.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use crate::text::{Encoding, NotText};

/// The most that a file may unpack to. The largest official list is below 200 MiB.
pub(crate) const UNPACKED_MAX_BYTES: u64 = 1024 * 1024 * 1024;
/// How many times its own size a large file may unpack to. OFAC's XML unpacks to 17 times its size.
pub(crate) const UNPACKED_MAX_TIMES: u64 = 200;

/// Why a list could not be read.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// A file cannot be read.
    #[error("{}: cannot read: {source}", file.display())]
    Read { file: PathBuf, source: io::Error },
    /// Its bytes are no text in the encoding that counts for it.
    #[error("{}: {problem}", file.display())]
    Encoding { file: PathBuf, problem: EncodingProblem },
    /// The files do not match the format.
    #[error("expected {expected}, found {found}")]
    Files {
        /// The files that the format needs.
        expected: &'static str,
        /// The files that were given.
        found: String,
    },
    /// The file is not a list of this format.
    #[error("{}: not {}{}", file.display(), format.title, looks_like(*found, what))]
    OtherFormat {
        file: PathBuf,
        /// The requested format.
        format: FormatName,
        /// The detected format.
        found: Option<FormatName>,
        /// The beginning of the file, if it does not look like any list.
        what: String,
    },
    /// The file is published beside a list, and is not the list.
    #[error("{}: this is {}: take the whole list, {}, from the same publisher", file.display(), found.is, found.take)]
    OtherFile { file: PathBuf, found: OtherFile },
    /// A packed file or a workbook is over the limit for unpacking.
    #[error(
        "{}: unpacks to more than {} GiB, or to more than {UNPACKED_MAX_TIMES} times its size: no list does",
        file.display(),
        UNPACKED_MAX_BYTES >> 30
    )]
    TooLarge { file: PathBuf },
    /// A part of the file is invalid.
    #[error("{}: line {line}{}: {problem}", file.display(), of_record(record.as_deref()))]
    Malformed {
        file: PathBuf,
        /// The line, from 1.
        line: u64,
        /// The record's id, if it is known.
        record: Option<String>,
        /// The problem, and the expected value.
        problem: String,
    },
    /// The file is ambiguous. It can be read with an option.
    #[error("{}: line {line}: {problem}", file.display())]
    Unclear {
        file: PathBuf,
        /// The line, from 1.
        line: u64,
        problem: String,
        /// The options that resolve it, as they are typed.
        options: &'static str,
    },
    /// The receiver of the designations has stopped the import.
    #[error("stopped before the end")]
    Stopped,
}

impl ImportError {
    /// The error for a failure while a text is read.
    pub(crate) fn unreadable(file: &Path, source: io::Error) -> Self {
        match NotText::of(&source) {
            Some(problem) => Self::Encoding { file: file.to_owned(), problem: EncodingProblem::NotText(problem) },
            None => Self::Read { file: file.to_owned(), source },
        }
    }
}

/// Why the user must name another encoding.
#[derive(Debug, thiserror::Error)]
pub enum EncodingProblem {
    #[error("{0}, or name its encoding")]
    NotText(NotText),
    #[error("it is in UTF-8, and not in {0}: name the encoding utf-8")]
    IsUtf8(Encoding),
    #[error("line 1: the XML declares the unknown encoding `{0}`: name its encoding")]
    UnknownDeclared(String),
}

impl EncodingProblem {
    /// What to do next. `option` gives the option that names an encoding, as it is typed.
    pub fn advice(&self, option: impl Fn(&str) -> String) -> String {
        match self {
            Self::IsUtf8(_) => format!("repeat this with {}", option("utf-8")),
            Self::NotText(NotText { has_nul: true, .. }) => {
                format!("if it is UTF-16, repeat this with {}", option("utf-16le"))
            }
            Self::NotText(_) | Self::UnknownDeclared(_) => format!(
                "ask whoever saved it for its encoding. If Windows saved it in Western Europe, repeat this with {}",
                option("windows-1252")
            ),
        }
    }
}

/// A file that is published beside a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OtherFile {
    /// What it is, for people.
    pub is: &'static str,
    /// The name under which the list itself is published.
    pub take: &'static str,
    /// The list's format, as it is given on the command line.
    pub format: &'static str,
}

/// The names of a format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FormatName {
    /// As it is given on the command line.
    pub name: &'static str,
    /// The name for people.
    pub title: &'static str,
}

impl fmt::Display for FormatName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name)
    }
}

fn looks_like(found: Option<FormatName>, what: &str) -> String {
    match found {
        Some(found) => format!(": this looks like {} (format `{found}`)", found.title),
        None if what.is_empty() => String::new(),
        None => format!(": found {what}"),
    }
}

fn of_record(record: Option<&str>) -> String {
    record.map_or_else(String::new, |record| format!(", record {record}"))
}
