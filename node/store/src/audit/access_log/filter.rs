//! Which leaves to search for, and in which order.

use comity_core::audit::access::Outcome;
use comity_core::{MemberId, Role, SpiffeId, Timestamp};

/// What to search for. All conditions that are given must hold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AccessFilter {
    /// The person or node that had access.
    pub who: Option<SpiffeId>,
    /// The role of the person or node.
    pub role: Option<Role>,
    /// The member of the person or node.
    pub member: Option<MemberId>,
    pub action: Option<ActionFilter>,
    pub outcome: Option<Outcome>,
    /// The id of a record, entry, ballot or approval that was touched.
    pub resource: Option<String>,
    /// At this time or later.
    pub since: Option<Timestamp>,
    /// At this time or earlier.
    pub until: Option<Timestamp>,
}

/// The name of an RPC or of an action of the node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ActionFilter {
    /// The whole name.
    Is(String),
    /// The beginning of the name.
    BeginsWith(String),
}

impl From<&str> for ActionFilter {
    /// A text that ends in `*` is the beginning of a name.
    fn from(text: &str) -> Self {
        match text.strip_suffix('*') {
            Some(beginning) => Self::BeginsWith(beginning.to_owned()),
            None => Self::Is(text.to_owned()),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Order {
    #[default]
    NewestFirst,
    OldestFirst,
}

impl Order {
    pub(super) const fn by_number(self) -> &'static str {
        match self {
            Self::NewestFirst => " ORDER BY n DESC",
            Self::OldestFirst => " ORDER BY n",
        }
    }
}
