//! The tasks that lead through a round of designations: the opinion before the tabling, the measure and the links after
//! the adoption, and what was shared after a delisting.
//!
//! Only what came after the upgrade counts: earlier versions had no such tasks, and people have moved on.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{Delisting, EntryId, ListState, Motion, entry_of_ballot};
use comity_core::messages::news::may_precede;
use comity_core::messages::task::{Deadline, TaskKind, Tick};
use comity_core::records::document::LinkTarget;
use comity_core::sharing::holder::HolderState;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp};
use jiff::tz::TimeZone;

use crate::ballots::planning::batch_items::ROWS_PER_STEP;
use crate::error::{AppError, InternalError};
use crate::records::Position;
use crate::records::reading::questions::Conversation;
use crate::records::view::RecordView;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    pub(super) async fn steps_of_rounds(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let since = self.store.ticks().partner_tasks_since().await.map_err(InternalError::Store)?;
        let measures = self.agreed_list.consensus().read(|list| lacking_measures(list, of, since));
        let mut items = Vec::new();
        for (tick, found) in [
            (Tick::NoOpinion, self.consultations(of, since).await?),
            (Tick::NoMeasure, measures),
            (Tick::LinksKept, self.links_to_number(of).await?),
            (Tick::LeftShared, self.shared_on_delisted(of, since).await?),
        ] {
            items.extend(self.with_ticks(tick, of, found).await?);
        }
        Ok(items)
    }

    async fn consultations(&self, of: &TaskQuery<'_>, since: Timestamp) -> Result<Vec<Item>, AppError> {
        let is_readable = |it: &RecordView| matches!(it, RecordView::Received(copy) if copy.body.is_some());
        let is_wanted = |record: &RecordView| record.time() >= since && is_readable(record);
        let reader = &self.records.reader;
        let mut proposals = reader.all_of(of.person, RecordKind::Proposal, &is_wanted, Position::RECEIVED).await?;
        self.agreed_list.consensus().read(|list| retain_untabled(list, &mut proposals));
        let mut conversations =
            reader.conversations(of.person, &proposals.iter().map(RecordView::id).collect()).await?;
        let item =
            |proposal| consultation(proposal, &conversations.remove(&RecordView::id(proposal)).unwrap_or_default(), of);
        Ok(proposals.iter().filter_map(item).collect())
    }

    /// This member's entries whose links name proposals that are listed by now.
    async fn links_to_number(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let network = self.agreed_list.network().await?;
        Ok(self.agreed_list.consensus().read(|list| {
            let amendments = list.open_ballots().filter(|ballot| matches!(ballot.motion, Motion::Amend { .. }));
            let amended: BTreeSet<&EntryId> =
                amendments.filter_map(|ballot| ballot.motion.entry()).chain(&of.pending.amended).collect();
            let own = list.entries_after(None).filter(|entry| entry.proposer == of.own && entry.is_listed());
            let items = own.filter(|entry| !amended.contains(&entry.id)).filter_map(|entry| {
                let numbers = Some(network.listed_proposals(&entry.id)).filter(|numbers| !numbers.is_empty())?;
                // A further listed proposal gives the task again.
                let tick_keys = numbers.values().map(|other| format!("{}/{other}", entry.id)).collect();
                let item = Item::new(TaskKind::NumberLinks { entry: entry.id.clone(), numbers }, &entry.id);
                Some(of_entry(list, &entry.id, Item { tick_keys, ..item }.notified("links")))
            });
            items.collect()
        }))
    }

    /// The own proposals and evidence of delisted entries that partners hold. Evidence that serves another case stays.
    async fn shared_on_delisted(&self, of: &TaskQuery<'_>, since: Timestamp) -> Result<Vec<Item>, AppError> {
        let delisted = self.agreed_list.consensus().read(delisted_origins);
        let recent = delisted.iter().filter(|(_, it)| may_precede(since, it.at) && !it.ground.annuls());
        let recent: BTreeMap<&LinkTarget, &EntryId> = recent.map(|(origin, it)| (origin, &it.entry)).collect();
        let targets: Vec<LinkTarget> = recent.keys().copied().cloned().collect();
        let mut ids = self.store.records().linking_to(&targets).await.map_err(InternalError::Store)?;
        ids.retain(|id| id.kind() == RecordKind::Evidence);
        ids.extend(targets.iter().filter_map(|it| if let LinkTarget::Record(id) = it { Some(*id) } else { None }));
        ids.retain(|id| id.originator() == of.own && !of.pending.taken_back.contains(id));
        let is_other_case = |link: &LinkTarget| {
            !delisted.contains_key(link) && !matches!(link, LinkTarget::Record(id) if id.kind() == RecordKind::Incident)
        };
        let mut items = Vec::new();
        for ids in Vec::from_iter(ids).chunks(ROWS_PER_STEP) {
            let mut holders = self.holders(of, ids).await?;
            for (record, row) in
                self.records.visibility.visible_rows(of.person, &Vec::from_iter(holders.keys().copied())).await?
            {
                let links = self.records.cautions.visible_links(of.person, &row).await?;
                let entry =
                    links.iter().chain([&LinkTarget::Record(record)]).find_map(|link| recent.get(link).copied());
                let Some(entry) = entry.filter(|_| !links.iter().any(is_other_case)) else { continue };
                let parties = holders.remove(&record).unwrap_or_default().into_iter().collect();
                let item = Item::new(TaskKind::TakeBackDelisted { record, entry: entry.clone(), parties }, record);
                let item = Item { tick_keys: vec![format!("{record}/{entry}")], ..item }.notified("delisted");
                let item = item.marked(row.document.marking());
                items.push(self.agreed_list.consensus().read(|list| of_entry(list, entry, item)));
            }
        }
        Ok(items)
    }

    /// The parties that have each of these records, and are not about to lose it.
    async fn holders(
        &self,
        of: &TaskQuery<'_>,
        ids: &[RecordId],
    ) -> Result<BTreeMap<RecordId, BTreeSet<MemberId>>, AppError> {
        let mut holders = BTreeMap::<RecordId, BTreeSet<MemberId>>::new();
        for held in self.records.reader.held_copies(of.person, None, ids).await? {
            if matches!(held.holder.state, HolderState::Acknowledged | HolderState::Sent) {
                holders.entry(held.record).or_default().insert(held.holder.party);
            }
        }
        Ok(holders)
    }
}

/// A proposal whose ballot has failed is a consultation again if it has arrived since.
fn retain_untabled(list: &ListState, proposals: &mut Vec<RecordView>) {
    let mut last_tablings = BTreeMap::<RecordId, Timestamp>::new();
    for (proposal, at) in list.ballots().filter_map(|ballot| Some((ballot.proposal()?, ballot.tabled_at))) {
        last_tablings.entry(proposal).and_modify(|last| *last = at.max(*last)).or_insert(at);
    }
    proposals.retain(|proposal| {
        let was_tabled_since = last_tablings.get(&proposal.id()).is_some_and(|at| may_precede(proposal.time(), *at));
        list.ballot_of(proposal.id()).is_none() && !was_tabled_since
    });
}

/// `None` once an opinion on its present version is approved, or while one waits for approval.
fn consultation(proposal: &RecordView, conversation: &Conversation, of: &TaskQuery) -> Option<Item> {
    let is_given = |record: &RecordView| {
        let RecordView::Own(own) = record else { return false };
        record.time() >= proposal.time() && (!own.row.shares.is_empty() || of.pending.sent.contains(&own.row.id))
    };
    if conversation.records.iter().any(is_given) {
        return None;
    }
    let id = proposal.id();
    let note = conversation.covering_note();
    let kind = TaskKind::GiveOpinion { proposal: id, note: note.as_ref().map(|(record, _)| record.id()) };
    let day = proposal.time().to_jiff().to_zoned_datetime(TimeZone::UTC).date();
    // A corrected version gives the task again.
    let key = format!("{id}/{}", proposal.version());
    let item = Item { keys: vec![format!("consultation/{key}")], tick_keys: vec![key], ..Item::new(kind, id) };
    let item = item.named(Name::Record(id)).marked(proposal.marking());
    let item = item.grouped(format!("{}/{day}", id.originator()), 1).notified_with_group();
    Some(match note {
        Some((record, note)) => item.due(note.reply_by.map(Deadline::Day)).marked(record.marking()),
        None => item,
    })
}

/// A member that has ended its measure has decided on the entry, and is not asked again.
fn lacking_measures(list: &ListState, of: &TaskQuery, since: Timestamp) -> Vec<Item> {
    let adopted = list.entries_after(None).filter(|entry| entry.is_listed() && may_precede(since, entry.listed_at));
    let lacking = adopted.filter(|entry| {
        entry.measures.iter().all(|attached| attached.member != of.own) && !of.pending.measured.contains(&entry.id)
    });
    let item = |id: &EntryId| Item::new(TaskKind::AttachMeasure { entry: id.clone() }, id).notified("adopted");
    lacking.map(|entry| of_entry(list, &entry.id, item(&entry.id))).collect()
}

/// All items of such a kind are one task, which names their entries.
fn of_entry(list: &ListState, entry: &EntryId, item: Item) -> Item {
    item.named(Name::of_entry(list, entry)).grouped("", 1)
}

/// The entries that have left the list and the proposals that were tabled for them, each with its delisting.
fn delisted_origins(list: &ListState) -> BTreeMap<LinkTarget, Delisting> {
    let entries = list.entries_after(None).map(|entry| (LinkTarget::Entry(entry.id.clone()), &entry.id));
    let proposals = list.ballots().filter_map(|it| Some((LinkTarget::Record(it.proposal()?), entry_of_ballot(it)?)));
    entries.chain(proposals).filter_map(|(origin, entry)| Some((origin, Delisting::of(list, entry)?))).collect()
}

#[cfg(test)]
#[path = "rounds_tests.rs"]
mod tests;
