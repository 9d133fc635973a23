//! What can be said of an item only when all items of its batch are read. The pages of a batch share one such reading.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::approvals::action::{BatchAction, CommandAction};
use comity_core::approvals::approval::{CautionCode, ItemState};
use comity_core::approvals::usual_marking::UsualMarking;
use comity_core::list::{Ballot, BallotId, EntryId, ListState, Motion};
use comity_core::official::same_subject::Profile;
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{RecordId, VersionId, sha256};

use crate::agreed_list::EntriesAmong;
use crate::ballots::batches::BallotBatches;
use crate::ballots::duplicates::{Duplicates, duplicates};
use crate::ballots::last_comparison::Comparison;
use crate::ballots::planning::batch_items::BatchItem;
use crate::ballots::reading::listed_already::record;
use crate::error::{AppError, InternalError};

/// The listed entries and the open ballots on new ones, each with the digest of its text.
#[derive(serde::Serialize)]
struct Listings {
    entries: Vec<(EntryId, Hex32)>,
    ballots: Vec<(BallotId, Hex32)>,
}

impl Listings {
    fn of(list: &ListState) -> Self {
        let entries = list.entries_after(None).filter(|entry| entry.is_listed());
        let ballots = list.open_ballots().filter(|it| matches!(it.motion, Motion::List { .. }));
        Self {
            entries: entries.map(|entry| (entry.id.clone(), entry.public_part)).collect(),
            ballots: ballots.map(|ballot| (ballot.id, ballot.public_part)).collect(),
        }
    }
}

impl BallotBatches {
    /// The asked items of a batch that waits, with their plans, and the comparison of all. The others are read only if
    /// something has changed since the last comparison. `versions` are the newest of the batch's records.
    pub(crate) async fn compared_items(
        &self,
        set: &BatchAction,
        states: &BTreeMap<usize, ItemState>,
        versions: &BTreeMap<RecordId, VersionId>,
        asked: &BTreeSet<usize>,
    ) -> Result<(Vec<BatchItem>, Arc<Comparison>), AppError> {
        let listings = self.consensus.read(Listings::of);
        let ended: Vec<usize> =
            states.iter().filter(|(_, state)| !state.is_open()).map(|(number, _)| *number).collect();
        let compared = Hex32(sha256(&canonical::to_vec(&(set, ended, Vec::from_iter(versions), &listings))));
        if let Some(known) = self.last_comparison.get(compared) {
            let asked: Vec<usize> = asked.iter().copied().collect();
            return Ok((self.planner.set_items(set, states, &asked, |_| true).await?, known));
        }
        let all: Vec<usize> = (1..=set.items().len()).collect();
        let mut items = self.planner.set_items(set, states, &all, |number| asked.contains(&number)).await?;
        let (duplicates, is_complete) = self.duplicates_among(&items, listings).await?;
        let usual = UsualMarking::of(items.iter().filter_map(|item| Some(&item.proposal.as_ref()?.marking)));
        let comparison = Arc::new(Comparison { duplicates, usual });
        // A text that has not arrived yet may be a duplicate.
        if is_complete {
            self.last_comparison.keep(compared, Arc::clone(&comparison));
        }
        items.retain(|item| asked.contains(&item.number));
        Ok((items, comparison))
    }

    /// The second listings among the items that would list a subject, and whether every text was there to compare.
    async fn duplicates_among(&self, items: &[BatchItem], others: Listings) -> Result<(Duplicates, bool), AppError> {
        let listings: Vec<&BatchItem> = items.iter().filter(|item| is_listing(item)).collect();
        if listings.is_empty() {
            return Ok((Duplicates::new(), true));
        }
        let Listings { entries, mut ballots } = others;
        let answered: BTreeSet<BallotId> = listings.iter().filter_map(|item| Some(item.ballot.as_ref()?.id)).collect();
        ballots.retain(|(ballot, _)| !answered.contains(ballot));
        let ids = entries.into_iter().map(|(entry, _)| entry).collect();
        let among = EntriesAmong { listed: true, unlisted: false, ids, named: None, with_own_measure: false };
        let entries = self.agreed_list.entries_among(&among, None, usize::MAX).await?;
        let digests: Vec<Hex32> = ballots.iter().map(|(_, text)| *text).collect();
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let own: Vec<(usize, PublicPart)> =
            listings.iter().filter_map(|item| Some((item.number, item.part.clone()?))).collect();
        let is_complete = entries.iter().all(|view| view.whole_text.is_some())
            && texts.len() == digests.len()
            && own.len() == listings.len();
        let compare = move || {
            let part_of = |digest: &Hex32| PublicPart::from_json(&texts.get(digest)?.bytes).ok();
            let name = |part: &PublicPart| part.subject.primary_name().to_owned();
            let mut subjects = Vec::new();
            for (entry, part) in entries.into_iter().filter_map(|view| Some((view.entry.id, view.whole_text?))) {
                subjects
                    .push((Profile::of_entry(&entry, &part), CautionCode::ListedAlready { entry, name: name(&part) }));
            }
            for (ballot, part) in ballots.into_iter().filter_map(|(ballot, digest)| Some((ballot, part_of(&digest)?))) {
                let profile = Profile::of_part(record("ballot", ballot.to_string())?, &part);
                subjects.push((profile, CautionCode::TabledAlready { ballot, name: name(&part) }));
            }
            for (item, part) in own {
                // Two records of one list count as different subjects, so each item is a list of its own.
                let profile = Profile::of_part(record(&format!("item-{item}"), item.to_string())?, &part);
                subjects.push((profile, CautionCode::SameSubject { item, name: name(&part) }));
            }
            Ok::<_, AppError>(duplicates(subjects))
        };
        let found =
            tokio::task::spawn_blocking(compare).await.map_err(|error| InternalError::Stopped(error.to_string()))??;
        Ok((found, is_complete))
    }
}

/// It does not depend on `next`, so that a page of a few items has the same answer as all of them.
pub(crate) fn is_listing(item: &BatchItem) -> bool {
    let is_open_listing =
        |ballot: &Ballot| matches!(ballot.motion, Motion::List { .. }) && ballot.state.outcome().is_none();
    let lists = (matches!(item.action, CommandAction::Vote { .. })
        && item.ballot.as_ref().is_some_and(is_open_listing))
        || matches!(item.action, CommandAction::Table { amends: None, .. });
    lists && item.state.is_open() && !item.has_changed
}
