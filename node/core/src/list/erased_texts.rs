//! Which texts are erased, for a node that begins at a state and has not seen the commands that erased them.

use crate::list::ballot::BallotState;
use crate::list::publication::{DecidedBy, Publication};
use crate::list::state::ListState;
use crate::values::canonical::Hex32;

impl ListState {
    /// The digests of the texts that every node has erased: those of ballots that were not adopted, and of annulled entries.
    pub fn erased_texts(&self) -> Vec<Hex32> {
        let failed =
            self.ballots().filter(|ballot| !matches!(ballot.state, BallotState::Open | BallotState::Adopted(_)));
        let annulled = self.entries_after(None).filter(|entry| self.is_annulled(&entry.id));
        let publications = annulled.flat_map(|entry| &entry.history).filter_map(|leaf| self.publication(*leaf));
        let texts =
            publications.filter_map(|bytes| Publication::from_bytes(bytes).ok()).filter_map(|publication| {
                match (publication.event, publication.by) {
                    (event, DecidedBy::Ballot(decided)) if event.has_text_of_subject() => Some(decided.public_part),
                    _ => None,
                }
            });
        failed.map(|ballot| ballot.public_part).chain(texts).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use crate::list::{Event, Ground, Motion};
    use crate::testing::{Federation, History, member};

    #[test]
    fn the_state_names_the_texts_that_its_commands_erased() {
        let (mut history, fr) = (History::new(Federation::new(3)), member("FR"));
        let (entry, _kept) = (history.list(fr), history.list(fr));
        let (withdrawn, _open, serial) = (history.table(fr), history.table(fr), history.serial());
        let withdrawal = history.federation.withdraw(fr, withdrawn, serial);
        let mut events = history.accept(&withdrawal).events;
        events.extend(history.decide(member("DE"), Motion::Delist { entry, ground: Ground::CourtAnnulment }).events);
        let erased = events.into_iter().filter_map(|event| match event {
            Event::TextErased(digest) => Some(digest),
            _ => None,
        });
        let erased: BTreeSet<_> = erased.collect();
        assert_eq!(erased.len(), 2);
        assert_eq!(BTreeSet::from_iter(history.state.erased_texts()), erased);
    }
}
