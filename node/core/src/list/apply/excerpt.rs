//! A copy of the part of the state on which one ballot depends, so that a command can be tried without copying the whole list.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::list::ballot::Ballot;
use crate::list::command::Motion;
use crate::list::entry::Entry;
use crate::list::entry_id::EntryId;
use crate::list::publication::Publication;
use crate::list::state::{ListState, Matter};

impl ListState {
    /// A state in which a ballot on this motion is decided as in this one. Its logs and the numbers of its ballots are its own.
    pub(super) fn excerpt(&self, motion: &Motion) -> Self {
        let mut excerpt = Self::with_roster(Arc::clone(&self.genesis), self.roster.clone());
        excerpt.rules_version = self.rules_version;
        excerpt.list_time = self.list_time;
        excerpt.attested = self.attested.clone();
        excerpt.last_numbers = self.last_numbers.clone();
        let ballots = self.ballots_that_affect(motion);
        let mut entries: BTreeSet<&EntryId> = motion.entries().collect();
        for (number, ballot) in (0..).zip(ballots) {
            entries.extend(ballot.motion.entries());
            excerpt.deadlines.extend(ballot.due().map(|due| (due, number, ballot.id)));
            excerpt.add_ballot(Ballot { number, ..ballot.clone() });
        }
        excerpt.open_counts = self.open_counts.clone();
        excerpt.adopted.extend(motion.proposal().and_then(|id| Some((id, *self.adopted.get(&id)?))));
        let mut erases = matches!(motion, Motion::EraseTexts { .. });
        if let Motion::Delist { entry, ground } = motion {
            entries.extend(self.merged_into(entry));
            erases = ground.annuls();
        }
        for entry in entries.into_iter().filter_map(|id| self.entries.get(id)) {
            // The texts to erase are found in the publications.
            let publications = entry.history.iter().filter(|_| erases).filter_map(|leaf| self.publication(*leaf));
            let history = publications.map(|bytes| excerpt.copy_publication(bytes)).collect();
            excerpt.entries.insert(entry.id.clone(), Entry { history, ..entry.clone() });
        }
        excerpt
    }

    /// The open ballot on the same matter, and those whose end can change its result. The oldest first.
    fn ballots_that_affect(&self, motion: &Motion) -> Vec<&Ballot> {
        let is_about_members_or_rules = |matter: &Matter| {
            !matches!(matter, Matter::Proposal(_) | Matter::Entry(_) | Matter::Annulment(_) | Matter::Texts(_))
        };
        // These are sorted last.
        let general = self.matters.iter().rev().take_while(|(matter, _)| is_about_members_or_rules(matter));
        let mut ids: BTreeSet<_> = general
            .map(|(_, id)| id)
            .chain(self.matters.get(&Matter::of(motion, self.rules_version)))
            .copied()
            .collect();
        ids.extend(motion.entry().into_iter().flat_map(|entry| self.open_on(entry)));
        if matches!(motion, Motion::Delist { .. } | Motion::Merge { .. }) {
            // A merger moves measures, and is moot if one of its entries was delisted first.
            let mergers = self.open_ballots().map(|it| &it.motion).filter(|it| matches!(it, Motion::Merge { .. }));
            let entries = mergers.chain([motion]).flat_map(Motion::entries);
            ids.extend(entries.flat_map(|entry| self.open_on(entry)));
        }
        let mut ballots: Vec<&Ballot> = ids.iter().filter_map(|id| self.ballots.get(id)).collect();
        ballots.sort_by_key(|ballot| ballot.number);
        ballots
    }

    /// Returns its leaf.
    fn copy_publication(&mut self, bytes: &[u8]) -> u64 {
        let leaf = self.public_log.size();
        self.public_log.append(Publication::leaf_hash(bytes));
        self.publications.push((0, bytes.into()));
        leaf
    }
}
