//! The entries and proposals that an annulment concerns.

use std::collections::BTreeMap;

use crate::list::{Delisting, EntryId, ListState, entry_of_ballot};
use crate::records::document::LinkTarget;

/// The [origins](crate::list::origins) of all annulled entries, each with its annulment.
pub fn annulled_origins(list: &ListState) -> BTreeMap<LinkTarget, Delisting> {
    let former = list.entries_after(None).filter(|entry| !entry.is_listed());
    let former = former.filter_map(|entry| Some((&entry.id, Delisting::of(list, &entry.id)?)));
    let entries: BTreeMap<&EntryId, Delisting> = former.filter(|(_, it)| it.ground.annuls()).collect();
    if entries.is_empty() {
        return BTreeMap::new();
    }
    let proposals = list.ballots().filter_map(|ballot| {
        Some((LinkTarget::Record(ballot.proposal()?), entries.get(entry_of_ballot(ballot)?)?.clone()))
    });
    proposals.chain(entries.iter().map(|(id, it)| (LinkTarget::Entry((*id).clone()), it.clone()))).collect()
}
