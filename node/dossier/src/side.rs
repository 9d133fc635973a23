//! What a dossier says before or after one step of the list, and how much of that may be shown.
//!
//! INVARIANT: a text that is erased, or that an unknown one has replaced, may be a withdrawn accusation. It is unfit to
//! be shown, unless this dossier has printed it and it was in force at that step or is the "before".

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_core::Timestamp;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{LinkedText, Tie};
use comity_core::sharing::dossier::Difference;

use crate::compare::differences;
use crate::facts::{Facts, tie_row};
use crate::replay::Replay;

/// The line that stands for the changed ties which rest on an unfit text.
const TIES_NOT_SHOWN: &str = "[changed links are not shown if their entry was annulled, or had a text erased]";

/// One side of a comparison.
pub(crate) struct Side {
    entry: EntryId,
    /// `None` if no text of the entry is known.
    text: Option<Facts>,
    others: Facts,
    pub(crate) ties: Vec<Tie>,
    /// The entries whose texts must not be shown on this side.
    unfit: BTreeSet<EntryId>,
    own_links: Arc<LinkedText>,
}

impl Side {
    /// The present state of a replay, with at least the ties that a decision on `decided` can change.
    pub(crate) fn of(replay: &Replay<'_>, decided: &EntryId, time: Timestamp, unfit: BTreeSet<&EntryId>) -> Self {
        Self {
            entry: replay.entry.clone(),
            text: (!replay.lacks_text(replay.entry)).then(|| replay.facts_of_text()),
            others: replay.other_facts(time),
            ties: replay.ties(decided),
            unfit: unfit.into_iter().cloned().collect(),
            own_links: replay.own_links(),
        }
    }

    /// This side's text among the other entries as they are by now, so that a comparison with the next text shows
    /// nothing that another decision has changed. It need not repeat a printed name that is erased by now.
    pub(crate) fn in_network_of(self, replay: &Replay<'_>) -> Self {
        let unfit = replay.unfit_as_before().into_iter().chain(replay.erased()).cloned().collect();
        Self { ties: replay.ties_with(&self.own_links, replay.entry), unfit, ..self }
    }

    pub(crate) fn has_fit_text(&self) -> bool {
        self.text.is_some() && !self.unfit.contains(&self.entry)
    }

    /// Whether this side rests on an unfit text: the dossier's own, or that at the end of a tie which the other lacks.
    pub(crate) fn shows_unfit(&self, other: &Self) -> bool {
        self.unfit.contains(&self.entry) || self.has_unfit_tie(other)
    }

    pub(crate) fn text_differences(&self, after: &Self) -> Vec<Difference> {
        let none = Facts::default();
        differences(self.text.as_ref().unwrap_or(&none), after.text.as_ref().unwrap_or(&none))
    }

    /// The differences in what rests on no text, such as measures.
    pub(crate) fn other_differences(&self, after: &Self) -> Vec<Difference> {
        differences(&self.others, &after.others)
    }

    /// The difference in the network. One line stands for all ties that rest on an unfit text.
    pub(crate) fn tie_differences(&self, after: &Self) -> Vec<Difference> {
        let network = |side: &Self, other: &Self, remark: Option<&str>| {
            let fit = side.ties_beyond(other).filter(|tie| !side.is_unfit(tie));
            let mut facts = Facts::default();
            facts.lines("Network", fit.map(|tie| tie_row(tie).map(Some)));
            facts.add("Network", remark);
            facts
        };
        let remark = (self.has_unfit_tie(after) || after.has_unfit_tie(self)).then_some(TIES_NOT_SHOWN);
        differences(&network(self, after, None), &network(after, self, remark))
    }

    fn has_unfit_tie(&self, other: &Self) -> bool {
        self.ties_beyond(other).any(|tie| self.is_unfit(tie))
    }

    fn ties_beyond<'t>(&'t self, other: &'t Self) -> impl Iterator<Item = &'t Tie> {
        let theirs: BTreeSet<&Tie> = other.ties.iter().collect();
        self.ties.iter().filter(move |tie| !theirs.contains(tie))
    }

    fn is_unfit(&self, tie: &Tie) -> bool {
        tie.end.entry.as_ref().is_some_and(|end| self.unfit.contains(end))
    }
}
