//! What is known of a screening before it begins, and how it has ended.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::Timestamp;
use comity_core::values::canonical::Hex32;

use crate::list_faults::{ListFault, MaxAge};
use crate::lists::ListInfo;

/// What is known of a screening before it begins.
pub struct ScreeningContext {
    pub at: Timestamp,
    pub interface: Interface,
    /// The name of the file, or of the one customer.
    pub screened: String,
    /// The hash of that file, unless it is a pipe.
    pub file_sha256: Option<Hex32>,
    /// All that was said about the lists and their proof.
    pub warnings: Vec<String>,
    pub list_faults: Vec<ListFault>,
}

/// Through what a person screens. Advice must fit it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Interface {
    Command,
    Page,
}

pub struct Outcome {
    pub kind: OutcomeKind,
    pub words: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OutcomeKind {
    Hit,
    /// Everybody was checked against current lists, and nothing is open.
    Clear,
    /// There is no new hit, but that does not clear everybody.
    Incomplete(Vec<NotClearedReason>),
    /// Nobody could be checked, or the file could not be read to its end.
    Failed,
}

/// Why a screening without a new hit does not clear everybody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotClearedReason {
    List(ListFault),
    /// Customers or records have dwindled since an earlier screening.
    Losses,
    /// A customer or a part of the file was not checked.
    Unchecked,
    /// The file is not shown to have all rows of the export.
    Rows,
    /// Nobody has decided a hit that an earlier screening has reported.
    Undecided,
}

impl ScreeningContext {
    /// With the warnings and faults that the lists have at this time.
    pub fn new(at: Timestamp, interface: Interface, screened: String, lists: &[ListInfo], limits: &[MaxAge]) -> Self {
        let warnings = lists.iter().flat_map(ListInfo::warnings).collect();
        let list_faults = lists.iter().flat_map(|list| list.faults(limits, at)).collect();
        Self { at, interface, screened, file_sha256: None, warnings, list_faults }
    }
}

impl Outcome {
    pub fn failed(words: impl ToString) -> Self {
        Self { kind: OutcomeKind::Failed, words: words.to_string() }
    }
}
