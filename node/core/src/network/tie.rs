//! A link as one of its ends sees it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::period::Period;
use super::relation::Relation;
use crate::list::EntryId;

/// A link as one of its ends sees it: this entry, the relation, the other end.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct Tie {
    #[serde(flatten)]
    pub relation: Relation,
    #[serde(flatten)]
    pub end: End,
    #[serde(skip_serializing_if = "Period::is_unknown")]
    pub period: Period,
}

/// Somebody at the end of a link.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct End {
    pub status: EndStatus,
    /// The present name. INVARIANT: for an annulled entry it is the number.
    pub name: String,
    /// After merges.
    pub entry: Option<EntryId>,
}

/// Whether the end of a link is on the list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub enum EndStatus {
    Listed,
    /// The link leads to no entry. The subject may have one all the same.
    NameOnly,
    Delisted,
    Annulled,
}

impl Tie {
    /// The other end's name for a picture, in the language with this index in [`Period::words`]. The years come first,
    /// because a long name is cut.
    pub fn caption(&self, language: usize) -> String {
        let years = self.period.words(|date| date.year().to_string()).into_iter().nth(language);
        let years = years.filter(|years| !years.is_empty()).map(|years| format!("({years}) "));
        years.unwrap_or_default() + &self.end.name
    }

    /// Whether two ties of an entry differ at most in their dates.
    pub fn is_same_link(&self, other: &Self) -> bool {
        (&self.relation, &self.end) == (&other.relation, &other.end)
    }

    /// The same link, as its other end sees it. `own` is this end.
    pub(super) fn back_to(&self, own: End) -> Self {
        Self { relation: self.relation.inverse(), end: own, period: self.period }
    }
}

/// In order, and without those that say less than another. Each end can state a link, and one that lacks the last day
/// would make an ended relation look current.
pub(super) fn most_precise(ties: BTreeSet<Tie>) -> Vec<Tie> {
    let says_less =
        |a: Period, b: Period| a != b && a.until.is_none() && a.from.is_none_or(|from| b.from == Some(from));
    let ties = Vec::from_iter(ties);
    let same = ties.chunk_by(Tie::is_same_link);
    same.flat_map(|all| all.iter().filter(|a| !all.iter().any(|b| says_less(a.period, b.period)))).cloned().collect()
}

impl End {
    /// Whether its entry has left the list. A picture has no room to say so, and leaves it out.
    pub fn is_former(&self) -> bool {
        matches!(self.status, EndStatus::Delisted | EndStatus::Annulled)
    }
}

impl EndStatus {
    /// As JSON has it.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Listed => "listed",
            Self::NameOnly => "name_only",
            Self::Delisted => "delisted",
            Self::Annulled => "annulled",
        }
    }
}
