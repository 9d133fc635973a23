//! The pages that are measured.

use clap::ValueEnum;

/// A name that is not on the list.
pub(super) const NOBODY: &str = "Qasreli";

/// A page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Case {
    /// The start page of an operator.
    Start,
    /// The first page of the list.
    List,
    /// A name that is not on the list, so that the node searches all of it.
    Search,
}

impl Case {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::List => "list",
            Self::Search => "search",
        }
    }

    pub(super) fn path(self) -> String {
        match self {
            Self::Start => "/".to_owned(),
            Self::List => "/list".to_owned(),
            Self::Search => format!("/list?name={NOBODY}"),
        }
    }
}
