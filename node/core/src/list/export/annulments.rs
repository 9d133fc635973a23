//! Annulments after the agreed position.
//!
//! A majority of the nodes can adopt an annulment, and they erase the entry's texts at once. Agreeing on a position takes more nodes. Until
//! then an export has the last agreed position without these texts, and the later publications that annul them.
//!
//! Signed commands alone do not show that a ballot was adopted: it may have been rejected, or signed with a stolen key and never submitted.
//! So a majority of the nodes must have cosigned a log that has these publications.

use std::collections::BTreeSet;

use crate::list::export::authority::Proof;
use crate::list::export::entries::PublicList;
use crate::list::export::format::ExportedAnnulments;
use crate::list::export::public_roster::PublicRoster;
use crate::list::export::unproven::UnprovenExport;
use crate::list::{AdoptedBallot, DecidedBy, EntryId, ListState, Publication, PublishedEvent, PublishedProcedure};
use crate::members::genesis::Genesis;

/// The leaves of the public log after the first `agreed` ones that annul entries among those, and the leaves that are needed to check them:
/// the merges and delistings that lead to them, and changes of members, keys and rules. In order.
pub fn annulling_leaves(state: &ListState, agreed: u64) -> Vec<u64> {
    let read = |leaf| Some((leaf, Publication::from_bytes(state.publication(leaf)?).ok()?));
    let later: Vec<(u64, Publication)> = (agreed..state.public_log().size()).filter_map(read).collect();
    let (mut annulled, mut by_measures) = (BTreeSet::new(), BTreeSet::new());
    for (_, publication) in &later {
        if let (PublishedEvent::Delisted { entry, ground }, DecidedBy::Ballot(decided)) =
            (&publication.event, &publication.by)
        {
            annulled.extend(ground.annuls().then_some(entry));
            by_measures.extend(depends_on_measures(state, entry, decided).then_some(entry));
        }
    }
    if annulled.is_empty() {
        return Vec::new();
    }
    let mergers = state.mergers();
    let agreed_entries = state.entries_after(None).filter(|entry| entry.public_leaf < agreed);
    let of_agreed_entries: BTreeSet<&EntryId> = agreed_entries.map(|entry| mergers.survivor(&entry.id)).collect();
    annulled.retain(|entry| of_agreed_entries.contains(entry));

    // From the newest to the oldest, because a leaf is needed only for later ones.
    let (mut leaves, mut changed_keys) = (Vec::new(), BTreeSet::new());
    for (leaf, Publication { event, .. }) in later.iter().rev() {
        let annulment = event.entry().and_then(|entry| annulled.get(mergers.survivor(entry)));
        let is_needed = match event {
            PublishedEvent::Listed { .. } | PublishedEvent::Merged { .. } | PublishedEvent::Delisted { .. } => {
                annulment.is_some()
            }
            PublishedEvent::MeasureAttached { .. } | PublishedEvent::MeasureEnded { .. } => {
                annulment.is_some_and(|entry| by_measures.contains(entry))
            }
            PublishedEvent::Amended { .. } | PublishedEvent::TextsErased { .. } | PublishedEvent::Reviewed { .. } => {
                false
            }
            // A change of keys repeats the member's address.
            PublishedEvent::ContactChanged { member, .. } => changed_keys.contains(member),
            PublishedEvent::KeysReplaced { member }
            | PublishedEvent::KeysRotated { member }
            | PublishedEvent::NodeReplaced { member } => {
                changed_keys.extend((!leaves.is_empty()).then_some(member.member));
                !leaves.is_empty()
            }
            PublishedEvent::Admitted { .. }
            | PublishedEvent::Suspended { .. }
            | PublishedEvent::Readmitted { .. }
            | PublishedEvent::Expelled { .. }
            | PublishedEvent::KeysRevoked { .. }
            | PublishedEvent::RuleChanged { .. }
            | PublishedEvent::VersionRaised { .. } => !leaves.is_empty(),
        };
        if is_needed {
            leaves.push(*leaf);
        }
    }
    leaves.reverse();
    leaves
}

/// Another member than an entry's proposer can use reverse silence only after all measures have ended.
fn depends_on_measures(state: &ListState, entry: &EntryId, decided: &AdoptedBallot) -> bool {
    !matches!(decided.procedure, PublishedProcedure::Rule(_))
        && state.entry(entry).is_some_and(|entry| entry.proposer != decided.proposer)
}

/// Checks the annulments of an export, and marks the entries that they annul as withheld. `size` is that of the agreed log. The caller
/// checks their checkpoint.
///
/// INVARIANT: nothing else in `list` changes, so nothing is added to it that is not agreed.
pub(super) fn withhold(
    annulments: &ExportedAnnulments,
    genesis: &Genesis,
    size: u64,
    list: &mut PublicList,
    roster: &PublicRoster,
) -> Result<(), UnprovenExport> {
    let (mut later, mut roster) = (list.clone(), roster.clone());
    let mut leaves = annulments.leaf_hashes.iter().zip(size..);
    for (exported, number) in annulments.publications.iter().zip(0..) {
        let fail = |problem| UnprovenExport::Annulment { number, problem };
        let hash = Publication::leaf_hash(exported.leaf.as_bytes());
        let Some((_, leaf)) = leaves.find(|(cosigned, _)| **cosigned == hash) else {
            return Err(fail("it is not in the log that the members countersigned".into()));
        };
        if exported.text.is_some() {
            return Err(fail("it has a text, which is not agreed".into()));
        }
        let publication = Publication::from_bytes(exported.leaf.as_bytes()).map_err(|e| fail(e.to_string()))?;
        let proof = Proof { federation: genesis.federation(), roster: &roster, list: &later };
        proof.check_commands(&publication, &exported.evidence).map_err(fail)?;
        if let PublishedEvent::Listed { entry } = &publication.event {
            later.skip_numbers_before(entry);
        }
        later.follow(leaf, &publication, None).map_err(fail)?;
        roster.follow(&publication.event);
    }
    list.withhold(|entry| later.is_annulled(entry));
    if list.withheld().next().is_some() { Ok(()) } else { Err(UnprovenExport::NothingAnnulled) }
}

#[cfg(test)]
#[path = "annulments_tests.rs"]
mod tests;
