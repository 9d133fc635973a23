//! Reads a document from a YAML or JSON file, or from standard input.
//!
//! It only reads and checks. Errors name the file, the field and, if known, the line.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod versioned;

use std::fmt;
use std::fs::File;
use std::io::{self, Read};

use comity_core::records::document::Document;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::subjects::subject::{Subject, is_rounded};
use comity_core::values::canonical;
use comity_core::values::violation::{FieldProblem, Violations};
use comity_core::{RecordKind, VersionId};
use comity_import::text;
use serde::de::DeserializeOwned;
use serde_saphyr::budget::BudgetBreach;
use serde_saphyr::options::MergeKeyPolicy;
use serde_saphyr::{Error as YamlError, Options};

pub use self::versioned::VersionedDocument;
pub(crate) use self::versioned::{with_version_line, without_version_line};
use crate::input::typed::{self, LongList};

/// The largest file that is read at all.
pub const FILE_MAX_BYTES: u64 = 16 * 1024 * 1024;

/// An example draft that explains every common field.
pub const EXAMPLE: &str = include_str!("draft_file/example.yaml");

/// An example of an incident.
pub const INCIDENT_EXAMPLE: &str = include_str!("draft_file/incident.yaml");

/// An example of a request for assistance.
pub(crate) const INQUIRY_EXAMPLE: &str = include_str!("draft_file/inquiry.yaml");

/// An example of an evidence reference.
pub const EVIDENCE_EXAMPLE: &str = include_str!("draft_file/evidence.yaml");

pub const PROPOSAL_SCHEMA: &str = include_str!("../../../../proto/schemas/proposal.schema.json");
pub const INCIDENT_SCHEMA: &str = include_str!("../../../../proto/schemas/incident.schema.json");
pub const EVIDENCE_SCHEMA: &str = include_str!("../../../../proto/schemas/evidence.schema.json");
pub const INQUIRY_SCHEMA: &str = include_str!("../../../../proto/schemas/inquiry.schema.json");

/// Why a file is not a valid draft.
#[derive(Debug, thiserror::Error)]
pub enum DraftFileError {
    #[error("{file}: cannot read: {source}")]
    Read {
        file: String,
        /// The operating system's error.
        source: io::Error,
    },
    #[error("{file}: larger than {FILE_MAX_BYTES} bytes: at most that")]
    TooLarge { file: String },
    #[error("{file}: line {line}: not UTF-8 text: save the file as UTF-8")]
    NotUtf8 {
        file: String,
        /// The line, from 1.
        line: u64,
    },
    #[error("{file}: is empty: the verb's `--example` prints one to begin from")]
    Empty { file: String },
    #[error(
        "{file}: {path}: more than {} items: shorten this list; those of a subject have at most {}",
        LongList::MAX_ITEMS,
        Subject::MAX_ITEMS
    )]
    LongList { file: String, path: String },
    /// The text is not YAML, or uses features that drafts may not use.
    #[error("{file}: {place}not a YAML draft: {problem}")]
    Syntax { file: String, place: Place, problem: String },
    #[error(
        "{file}: marking: a record without a marking is refused: add `marking: {{tier: official}}` (or public, restricted, \
         confidential, secret, top_secret)"
    )]
    NoMarking { file: String },
    /// A field is invalid.
    #[error("{file}: {place}{path}: {problem}")]
    Field {
        file: String,
        place: Place,
        /// The field, as `subject.names[0].script`.
        path: String,
        /// What is wrong, and what was expected.
        problem: String,
    },
    /// The fields parse, but the document fails validation.
    #[error("{file}: {violations}")]
    Invalid {
        file: String,
        /// Every rule that the document breaks.
        violations: Violations,
    },
}

/// A line and column, counted from 1, if known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Place(Option<(u64, u64)>);

impl Place {
    /// Parses `3 column 5`, with which serde_json ends its errors.
    fn of_json(text: &str) -> Self {
        let parts = text.split_once(" column ");
        Self(parts.and_then(|(line, column)| Some((line.parse().ok()?, column.parse().ok()?))))
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.map_or(Ok(()), |(line, column)| write!(f, "line {line}, column {column}: "))
    }
}

/// The normalized text of a file. A text that begins with `{` is parsed as JSON, any other as YAML.
#[derive(Debug, Clone)]
pub(crate) struct DraftText {
    /// The file's name in messages.
    pub(crate) file: String,
    pub(crate) text: String,
}

impl DraftText {
    /// Reads a path, or standard input if the path is `-`.
    pub(crate) fn read(source: &str) -> Result<Self, DraftFileError> {
        if source == "-" {
            return Self::read_from(&name_of(source), io::stdin().lock());
        }
        let file =
            File::open(source).map_err(|error| DraftFileError::Read { file: source.to_owned(), source: error })?;
        Self::read_from(source, file)
    }

    fn read_from(file: &str, input: impl Read) -> Result<Self, DraftFileError> {
        let name = || file.to_owned();
        let mut bytes = Vec::new();
        let read = input.take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes);
        read.map_err(|source| DraftFileError::Read { file: name(), source })?;
        if bytes.len() as u64 > FILE_MAX_BYTES {
            return Err(DraftFileError::TooLarge { file: name() });
        }
        let text = text::decode(&bytes).map_err(|error| DraftFileError::NotUtf8 { file: name(), line: error.line })?;
        Self::normalized(name(), &text)
    }

    pub(crate) fn normalized(file: String, text: &str) -> Result<Self, DraftFileError> {
        match typed::document(text) {
            Err(LongList { path }) => Err(DraftFileError::LongList { file, path }),
            Ok(text) if text.trim().is_empty() => Err(DraftFileError::Empty { file }),
            Ok(text) => Ok(Self { file, text }),
        }
    }

    /// Parses any document. The caller validates it.
    pub(crate) fn parse<T: DeserializeOwned>(&self) -> Result<T, DraftFileError> {
        let Self { file, text } = self;
        if text.trim_start().starts_with('{') { json(file, text) } else { yaml(file, text) }
    }

    /// Parses and checks the draft of a record.
    pub(crate) fn document(&self, kind: RecordKind) -> Result<VersionedDocument<Document, VersionId>, DraftFileError> {
        let (version, document) = match kind {
            RecordKind::Proposal => self.parse_kind(Document::Proposal),
            RecordKind::Opinion => self.parse_kind(Document::Opinion),
            RecordKind::Incident => self.parse_kind(Document::Incident),
            RecordKind::Evidence => self.parse_kind(Document::Evidence),
            RecordKind::Request => self.parse_kind(Document::Request),
            RecordKind::Grant => self.parse_kind(Document::Grant),
            RecordKind::Recall => self.parse_kind(Document::Recall),
            RecordKind::DelistingRequest => self.parse_kind(Document::DelistingRequest),
            RecordKind::DelistingRefusal => self.parse_kind(Document::DelistingRefusal),
            RecordKind::Inquiry => self.parse_kind(Document::Inquiry),
            RecordKind::InquiryReply => self.parse_kind(Document::InquiryReply),
        }?;
        let checked = match &document {
            Document::Proposal(proposal) => check(proposal),
            other => other.check(),
        };
        checked.map_err(|violations| DraftFileError::Invalid { file: self.file.clone(), violations })?;
        Ok(VersionedDocument { version, document })
    }

    fn parse_kind<T: DeserializeOwned>(
        &self,
        kind: fn(T) -> Document,
    ) -> Result<(Option<VersionId>, Document), DraftFileError> {
        self.parse().map(|VersionedDocument { version, document }| (version, kind(document)))
    }
}

/// Reads and parses any YAML or JSON document. The caller validates it.
///
/// # Errors
/// The file cannot be read, or does not have the document's fields.
pub fn read_as<T: DeserializeOwned>(source: &str) -> Result<T, DraftFileError> {
    DraftText::read(source)?.parse()
}

pub(crate) fn name_of(source: &str) -> String {
    if source == "-" { "standard input".to_owned() } else { source.to_owned() }
}

/// Runs the node's checks before anything is sent.
fn check(proposal: &Proposal) -> Result<(), Violations> {
    proposal.check()?;
    let mut violations = Violations::default();
    for (at, identifier) in proposal.subject.identifiers.iter().enumerate().filter(|(_, it)| is_rounded(&it.value)) {
        let problem = format!("`{}`: a spreadsheet has rounded this number: type it from its source", identifier.value);
        violations.push(format!("subject.identifiers[{at}].value"), FieldProblem::invalid(problem));
    }
    violations.into_result()?;
    let whole = ("document", canonical::to_vec(proposal).len(), Proposal::MAX_BYTES);
    let public = ("public part", canonical::to_vec(&proposal.public_part()).len(), PublicPart::MAX_BYTES);
    for (what, bytes, most) in [whole, public] {
        if bytes > most {
            return Err(Violations::one(
                what,
                FieldProblem::TooLarge { bytes, max: most }.explained(format!("{bytes} bytes as JSON: at most {most}")),
            ));
        }
    }
    Ok(())
}

fn json<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, DraftFileError> {
    canonical::from_slice(text.as_bytes()).map_err(|error| {
        let file = file.to_owned();
        if error.problem.starts_with("missing field `marking`") {
            return DraftFileError::NoMarking { file };
        }
        let (mut problem, place) = match error.problem.rsplit_once(" at line ") {
            Some((problem, at)) => (problem.to_owned(), Place::of_json(at)),
            None => (error.problem.clone(), Place(None)),
        };
        if error.path == "document" && !problem.contains(" field `") {
            problem.push_str("; what begins with `{` is read as JSON");
        }
        DraftFileError::Field { file, place, path: short(&error.path), problem: short(&problem) }
    })
}

fn yaml<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, DraftFileError> {
    let mut path = String::new();
    let read = serde_saphyr::with_deserializer_from_str_with_options(text, options(), |yaml| {
        let mut track = serde_path_to_error::Track::new();
        T::deserialize(serde_path_to_error::Deserializer::new(yaml, &mut track))
            .inspect_err(|_| path = track.path().to_string())
    });
    read.map_err(|error| refusal(file, &path, error.without_snippet()))
}

/// Tight limits on anchors and aliases, so that a small file cannot expand into a large document.
fn options() -> Options {
    serde_saphyr::options! {
        budget: serde_saphyr::budget! {
            max_depth: 16,
            // Two, so that a second document gets its own error message.
            max_documents: 2,
            max_anchors: 100,
            max_aliases: 100,
        },
        alias_limits: serde_saphyr::alias_limits! {
            max_total_replayed_events: 10_000,
            max_replay_stack_depth: 8,
        },
        merge_keys: MergeKeyPolicy::Error,
        // Programs that write YAML often put numbers in quotes.
        coerce_quoted_scalars: true,
        with_snippet: false,
    }
}

fn refusal(file: &str, path: &str, error: &YamlError) -> DraftFileError {
    let file = file.to_owned();
    let place = Place(error.location().map(|at| (at.line(), at.column())));
    let error = match error {
        YamlError::AliasError { error, .. } => error.without_snippet(),
        other => other,
    };
    // An incomplete path ends in `?`, and the root's path is `.`.
    let path = path.trim_end_matches('?').trim_end_matches('.');
    let inside = |field: &str| if path.is_empty() { field.to_owned() } else { format!("{path}.{field}") };
    let (path, problem) = match error {
        YamlError::SerdeMissingField { field: "marking", .. } => return DraftFileError::NoMarking { file },
        YamlError::Eof { .. } if path.is_empty() => return DraftFileError::Empty { file },
        YamlError::SerdeMissingField { field, .. } => (inside(field), "is missing".to_owned()),
        YamlError::SerdeUnknownField { expected, .. } => {
            (path.to_owned(), format!("unknown field: expected one of {}", expected.join(", ")))
        }
        YamlError::DuplicateMappingKey { key: Some(key), .. } => (inside(key), "is duplicated: keep one".to_owned()),
        // An optional field may be empty, so this one is required or in a list.
        YamlError::NullIntoString { .. } => (path.to_owned(), "is empty: expected a text".to_owned()),
        YamlError::Unexpected { expected: "mapping start", .. } => {
            (path.to_owned(), "expected fields with values".to_owned())
        }
        YamlError::Unexpected { expected: "sequence start", .. } => (path.to_owned(), "expected a list".to_owned()),
        YamlError::Unexpected { expected: "string scalar", .. } => (path.to_owned(), "expected a text".to_owned()),
        YamlError::MergeKeyNotAllowed { .. } => {
            (path.to_owned(), "`<<` is not allowed: write the fields out".to_owned())
        }
        YamlError::Budget { breach: BudgetBreach::Nodes { .. } | BudgetBreach::Events { .. }, .. } => {
            (path.to_owned(), "far more values than a document can have: shorten it".to_owned())
        }
        YamlError::Budget { breach, .. } => {
            (path.to_owned(), format!("more than any draft needs ({breach:?}): write it plainly, without anchors"))
        }
        YamlError::MultipleDocuments { .. } => {
            (String::new(), "a second document: expected one draft in the file".to_owned())
        }
        other => (path.to_owned(), without_place(other)),
    };
    let (path, problem) = (short(&path), short(&problem));
    if path.is_empty() {
        DraftFileError::Syntax { file, place, problem }
    } else {
        DraftFileError::Field { file, place, path, problem }
    }
}

/// The parser's message without line and column, which are shown separately.
fn without_place(error: &YamlError) -> String {
    let text = error.to_string();
    let problem = text.rsplit_once(" at line ").map_or(text.as_str(), |(problem, _)| problem);
    // `title: Orlo: the chemist`.
    let is_colon = problem.contains("mapping values are not allowed");
    let hint = if is_colon { ": put a text that has a colon in quotes, \"Orlo: the chemist\"" } else { "" };
    format!("{problem}{hint}")
}

/// Shortens a message, which may quote a very long input.
fn short(text: &str) -> String {
    const MOST_CHARS: usize = 300;
    match text.char_indices().nth(MOST_CHARS) {
        Some((at, _)) => format!("{}…", text.get(..at).unwrap_or_default()),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests;
