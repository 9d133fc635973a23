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
    pub(crate) fn back_to(&self, own: End) -> Self {
        Self { relation: self.relation.inverse(), end: own, period: self.period }
    }
}

/// The ties of one entry, by the text that states them.
#[derive(Default)]
pub(super) struct StatedTies {
    pub(super) own: Vec<Tie>,
    pub(super) of_others: Vec<Tie>,
}

impl StatedTies {
    /// All ties in order. A period that both ends state is one tie with the dates of both, so that an end which lacks
    /// the last day does not make it look current. Two periods in one text are never joined.
    pub(super) fn joined(self) -> Vec<Tie> {
        let own = self.own.into_iter().map(|tie| (tie, true));
        let mut all = Vec::from_iter(own.chain(self.of_others.into_iter().map(|tie| (tie, false))));
        all.sort();
        let mut joined = BTreeSet::new();
        for same in all.chunk_by(|(a, _), (b, _)| a.is_same_link(b)) {
            // The beginning of one period and the end of another would cover the time between the two.
            let is_one = |period: &Period| {
                let mut stated = same.iter().map(|(tie, _)| tie.period);
                stated.clone().any(|it| it == *period) || !stated.any(|it| period.surrounds_a_date_of(it))
            };
            for (tie, is_own) in same {
                let opposite = same.iter().filter(|(_, side)| side != is_own);
                let periods = opposite.filter_map(|(other, _)| tie.period.joined(other.period));
                let mut periods = periods.filter(is_one).peekable();
                let alone = periods.peek().is_none().then_some(tie.period);
                joined.extend(periods.chain(alone).map(|period| Tie { period, ..tie.clone() }));
            }
        }
        joined.into_iter().collect()
    }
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
