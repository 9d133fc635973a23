//! What the list has changed in a dossier. The prosecutor's check and the ministry's tasks both come from here.
//!
//! The dossier's public facts are worked out before and after each later publication. So a change that was undone is
//! told twice, as it must be: the authority may have heard of the first.

use std::collections::BTreeSet;

use comity_core::list::{EntryId, PublishedEvent};
use comity_core::sharing::dossier::{Difference, Differences, DossierChange};
use comity_core::{MemberId, Timestamp};

use crate::files::named_entries;
use crate::history::{ListHistory, Step};
use crate::replay::Replay;
use crate::side::Side;

/// The line above the differences that reach across a text which cannot be shown.
const LAST_SHOWN: &str =
    "[a text in between cannot be shown, so earlier decisions may have made some of these changes]";

/// A dossier that has left its ministry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct IssuedDossier {
    pub entry: EntryId,
    pub sender: MemberId,
    /// How many publications it reflects.
    pub list_size: u64,
    /// Entries that are known to be in its network, although the texts that show this may be erased.
    pub named: BTreeSet<EntryId>,
    /// The entries as which the subject is known to have been listed again, although the texts that show this may be
    /// erased.
    pub relisted: BTreeSet<EntryId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub what: DossierChange,
    /// No other change of the dossier has it. INVARIANT: it is the same in every version, because ticks depend on it.
    pub key: String,
    /// When it was published, in list time.
    pub time: Option<Timestamp>,
}

impl Change {
    /// The key of a publication about an entry as which the subject was listed again.
    pub fn key_of_relisting(leaf: u64) -> String {
        format!("{leaf}/again")
    }
}

struct Comparison<'a> {
    replay: Replay<'a>,
    /// The entries that the dossier or a change has named so far.
    named: BTreeSet<EntryId>,
    annulled: &'a BTreeSet<EntryId>,
    max_chars: usize,
    /// The last side that could be shown, while the entry's text is erased or unknown. The next text that can be shown
    /// is compared with it.
    last_shown: Option<Side>,
}

impl IssuedDossier {
    /// The changes in the order of the list, and then who in the entry's network is among the `annulled` of today. The
    /// differences of one change are abridged to `max_chars`.
    pub fn changes(&self, history: &ListHistory, annulled: &BTreeSet<EntryId>, max_chars: usize) -> Vec<Change> {
        let (earlier, later) = history.steps.split_at(history.steps.partition_point(|it| it.leaf < self.list_size));
        let mut replay = Replay::new(history, &self.entry, self.sender);
        earlier.iter().for_each(|step| replay.apply(step));
        let named = &self.named | &named_entries(&replay.ties(&self.entry));
        replay.note_printed(&named);
        let mut comparison = Comparison { replay, named, annulled, max_chars, last_shown: None };
        let mut changes = Vec::new();
        let mut relisted = self.relisted.clone();
        for step in later {
            if let Some(what) = comparison.follow_relisting(step, &mut relisted) {
                let key = Change::key_of_relisting(step.leaf);
                changes.push(Change { what, key, time: Some(step.time) });
            }
            if let Some(what) = comparison.follow(step) {
                changes.push(Change { what, key: step.leaf.to_string(), time: Some(step.time) });
            }
        }
        let own = comparison.replay.entry;
        // A list withholds the text before the annulment has its cosignatures.
        if annulled.contains(own) && !history.steps.iter().any(|step| annuls(step, own)) {
            let what = DossierChange::Annulled { entry: own.clone() };
            changes.push(Change { what, key: own.to_string(), time: None });
        }
        for entry in comparison.named.intersection(annulled).filter(|entry| ![own, &self.entry].contains(entry)) {
            let time = later.iter().find(|step| annuls(step, entry)).map(|step| step.time);
            let what = DossierChange::NetworkAnnulled { entry: entry.clone() };
            changes.push(Change { what, key: entry.to_string(), time });
        }
        changes
    }
}

impl<'a> Comparison<'a> {
    /// Applies a step. `None` if the dossier would say the same afterwards.
    fn follow(&mut self, step: &'a Step) -> Option<DossierChange> {
        let own = self.replay.entry;
        let Some(id) = step.event.entry() else {
            self.replay.new_contact(step)?;
            let differences = self.compare_facts(step);
            return (!differences.as_slice().is_empty()).then_some(DossierChange::ContactChanged { differences });
        };
        let entry = id.clone();
        let is_own = id == own || matches!(&step.event, PublishedEvent::Merged { into, .. } if into == own);
        Some(match &step.event {
            PublishedEvent::Reviewed { .. } => return None,
            PublishedEvent::TextsErased { count, .. } => {
                let are_all = *count >= self.replay.text_count(id);
                (are_all && (is_own || self.named.contains(id))).then_some(DossierChange::TextsErased { entry })?
            }
            _ if !is_own => self.follow_other(step, id)?,
            PublishedEvent::Amended { .. } => DossierChange::Amended { entry, differences: self.compare_texts(step) },
            PublishedEvent::Merged { into, .. } => {
                DossierChange::Merged { entry, into: into.clone(), differences: self.compare_texts(step) }
            }
            &PublishedEvent::Delisted { ground, .. } if !ground.annuls() => {
                DossierChange::Delisted { entry, ground, differences: self.compare_facts(step) }
            }
            PublishedEvent::MeasureAttached { measure, .. } => DossierChange::MeasureAttached {
                measure: measure.id.to_string(),
                differences: self.compare_facts(step),
            },
            PublishedEvent::MeasureEnded { measure, .. } => {
                DossierChange::MeasureEnded { measure: measure.to_string(), differences: self.compare_facts(step) }
            }
            _ => {
                self.replay.apply(step);
                annuls(step, id).then_some(DossierChange::Annulled { entry })?
            }
        })
    }

    /// Whether a step lists the dossier's subject again, or ends such an entry. It is not applied.
    fn follow_relisting(&self, step: &Step, relisted: &mut BTreeSet<EntryId>) -> Option<DossierChange> {
        relisted.extend(self.replay.relisting(step));
        let entry = step.event.entry().filter(|entry| relisted.contains(entry))?.clone();
        let differences = Differences::default();
        match &step.event {
            PublishedEvent::Listed { .. } => Some(DossierChange::ListedAgain { entry }),
            PublishedEvent::Delisted { ground, .. } if ground.annuls() => Some(DossierChange::Annulled { entry }),
            &PublishedEvent::Delisted { ground, .. } => Some(DossierChange::Delisted { entry, ground, differences }),
            PublishedEvent::Merged { into, .. } => {
                relisted.insert(into.clone());
                Some(DossierChange::Merged { entry, into: into.clone(), differences })
            }
            _ => None,
        }
    }

    /// Like [`Self::follow`], for a step about another entry.
    fn follow_other(&mut self, step: &'a Step, id: &EntryId) -> Option<DossierChange> {
        let is_named = self.named.contains(id);
        let is_measure =
            matches!(step.event, PublishedEvent::MeasureAttached { .. } | PublishedEvent::MeasureEnded { .. });
        if is_measure || !(is_named || self.replay.is_neighbour(id)) {
            self.replay.apply(step);
            return None;
        }
        let own = self.replay.entry;
        let lacks_text = step.lacks_text() || self.replay.lacks_text(id) || self.replay.lacks_text(own);
        let differences = self.compare(step, id);
        let is_unknown = lacks_text || differences.is_none();
        let differs = differences.as_ref().is_none_or(|found| !found.as_slice().is_empty());
        // An annulment is told by itself, and outweighs what its erasure has made unknowable.
        let is_outweighed = is_unknown && (self.annulled.contains(id) || self.annulled.contains(own));
        if is_outweighed || (is_named && annuls(step, id)) {
            return None;
        }
        // INVARIANT: what cannot be compared counts as a change.
        let is_change = differs || is_unknown;
        let decision = Box::new(step.event.clone());
        let differences = differences.filter(|_| !is_unknown).unwrap_or_default();
        is_change.then(|| DossierChange::NetworkChanged { entry: id.clone(), decision, differences })
    }

    /// Applies a step that can give the dossier's entry another text. Only what rests on an unfit or unknown text is
    /// left out of the differences.
    fn compare_texts(&mut self, step: &'a Step) -> Differences {
        let last_shown = self.last_shown.take().map(|side| side.in_network_of(&self.replay));
        let [before, after] = self.apply(step, self.replay.entry);
        let of_others = before.other_differences(&after);
        let caveat = last_shown.is_some().then(|| Difference {
            fact: "Caveat".to_owned(),
            was: Vec::new(),
            now: vec![LAST_SHOWN.to_owned()],
        });
        let shown = last_shown.or(before.has_fit_text().then_some(before));
        let found = match shown {
            Some(shown) if after.has_fit_text() => {
                let found = [shown.text_differences(&after), of_others, shown.tie_differences(&after)].concat();
                caveat.filter(|_| !found.is_empty()).into_iter().chain(found).collect()
            }
            shown => {
                self.last_shown = shown;
                of_others
            }
        };
        Differences::new(found, self.max_chars)
    }

    /// Applies a step that gives the dossier's entry no other text.
    fn compare_facts(&mut self, step: &'a Step) -> Differences {
        self.compare(step, self.replay.entry).unwrap_or_default()
    }

    /// Applies a step about the entry `decided`. The result is `None` if it would show an unfit text.
    fn compare(&mut self, step: &'a Step, decided: &EntryId) -> Option<Differences> {
        let [before, after] = self.apply(step, decided);
        let found = [before.text_differences(&after), before.other_differences(&after), before.tie_differences(&after)]
            .concat();
        let changes_text = matches!(step.event, PublishedEvent::Amended { .. } | PublishedEvent::Merged { .. });
        let rests_on_texts = !found.is_empty() && (changes_text || after.ties != before.ties);
        let is_unfit = rests_on_texts && (before.shows_unfit(&after) || after.shows_unfit(&before));
        (!is_unfit).then(|| Differences::new(found, self.max_chars))
    }

    /// Applies a step, and returns what the dossier says before and after it.
    fn apply(&mut self, step: &'a Step, decided: &EntryId) -> [Side; 2] {
        let before = Side::of(&self.replay, decided, step.time, self.replay.unfit_as_before());
        self.replay.apply(step);
        let after = Side::of(&self.replay, decided, step.time, self.replay.unfit_as_after());
        self.named.extend(named_entries(&after.ties));
        [before, after]
    }
}

fn annuls(step: &Step, id: &EntryId) -> bool {
    matches!(&step.event, PublishedEvent::Delisted { entry, ground } if entry == id && ground.annuls())
}
