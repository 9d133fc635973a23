//! The pages that are measured.

use clap::ValueEnum;

/// A name that is not on the list.
const NOBODY: &str = "Qasreli";

/// A page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Case {
    /// The start page of an operator.
    Start,
    /// The case page of an entry.
    #[value(name = "case")]
    Entry,
    /// The first page of the list.
    List,
    /// A name that is not on the list, so that the node searches all of it.
    Search,
}

impl Case {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Entry => "case",
            Self::List => "list",
            Self::Search => "search",
        }
    }

    /// The name that a page of the list searches for.
    pub(super) fn searches_for(self) -> Option<&'static str> {
        match self {
            Self::Start | Self::Entry => None,
            Self::List => Some(""),
            Self::Search => Some(NOBODY),
        }
    }

    pub(super) fn path(self, entry: &str) -> String {
        match self {
            Self::Start => "/".to_owned(),
            Self::Entry => format!("/cases/{entry}"),
            Self::List => "/list".to_owned(),
            Self::Search => format!("/list?name={NOBODY}"),
        }
    }
}
