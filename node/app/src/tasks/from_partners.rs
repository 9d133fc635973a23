//! The tasks for what partners do on this member's cases: they send evidence, or have its entries changed.
//!
//! Only what came after the upgrade counts: earlier versions had no such tasks, and people have moved on.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use comity_core::list::{Ballot, CaseId, CaseIndex, ListState, Motion, adoption_time};
use comity_core::messages::news::may_precede;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::document::LinkTarget;
use comity_core::{MemberId, RecordKind, Timestamp};

use crate::error::{AppError, InternalError};
use crate::records::view::RecordView;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// One item for each piece of evidence and each ballot. Those of a kind are shown as one task.
    pub(super) async fn done_by_partners(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let since = self.store.ticks().partner_tasks_since().await.map_err(InternalError::Store)?;
        let changes = self.agreed_list.consensus().read(|list| {
            list.ballots().filter_map(|ballot| change_of_own_entry(list, ballot, of.own, since)).collect()
        });
        let mut items = self.with_ticks(Tick::ChangeNoted, of, changes).await?;
        items.extend(self.with_ticks(Tick::EvidenceRead, of, self.arrived_evidence(of, since).await?).await?);
        Ok(items)
    }

    async fn arrived_evidence(&self, of: &TaskQuery<'_>, since: Timestamp) -> Result<Vec<Item>, AppError> {
        let mut evidence = self.records.reader.received_evidence(of.person).await?;
        evidence.retain(|(record, _)| record.time() >= since);
        let mut ours: BTreeSet<&LinkTarget> = evidence.iter().flat_map(|(_, links)| links).collect();
        self.agreed_list.consensus().read(|list| {
            let index = LazyCell::new(|| CaseIndex::new(list));
            ours.retain(|link| is_own_case(list, &index, link, of));
        });
        let on_ours = evidence.iter().filter(|(_, links)| links.iter().any(|link| ours.contains(link)));
        Ok(on_ours.map(|(record, links)| evidence_item(record, links)).collect())
    }
}

/// It has no title: the start page would log that as read, for every operator and on every visit.
fn evidence_item(record: &RecordView, links: &[LinkTarget]) -> Item {
    let id = record.id();
    // A corrected version gives the task again.
    let tick_key = format!("{id}/{}", record.version());
    let item = Item::new(TaskKind::ReadEvidence { record: id }, id).also_about(links);
    let keys = vec![format!("evidence/{tick_key}")];
    Item { keys, tick_keys: vec![tick_key], ..item.marked(record.marking()).grouped("", 1) }
}

/// Whether a link leads to a case that has this member's proposal, or a measure of it that is not over.
fn is_own_case(list: &ListState, index: &CaseIndex<'_>, link: &LinkTarget, of: &TaskQuery) -> bool {
    let id = match link {
        LinkTarget::Record(id) if id.kind() != RecordKind::Proposal => return false,
        LinkTarget::Record(proposal) if proposal.originator() == of.own => return true,
        LinkTarget::Record(proposal) => CaseId::Proposal(*proposal),
        LinkTarget::Entry(entry) => CaseId::Entry(entry.clone()),
    };
    let case = index.case(&id);
    let mut measures = case.entries.iter().filter_map(|id| list.entry(id)).flat_map(|entry| entry.unended());
    case.proposals.iter().any(|proposal| proposal.originator() == of.own)
        || measures.any(|it| it.member == of.own && !it.measure.standing(None, of.now).is_over())
}

fn change_of_own_entry(list: &ListState, ballot: &Ballot, own: MemberId, since: Timestamp) -> Option<Item> {
    let is_change = matches!(ballot.motion, Motion::Amend { .. } | Motion::Delist { .. } | Motion::Merge { .. });
    if !is_change || ballot.proposer == own {
        return None;
    }
    let entry = ballot.motion.entries().find(|id| list.entry(id).is_some_and(|entry| entry.proposer == own))?;
    adoption_time(list, ballot).filter(|adopted| may_precede(since, *adopted))?;
    let motion = Box::new(ballot.motion.clone());
    let kind = TaskKind::NoteChange { entry: entry.clone(), ballot: ballot.id, proposer: ballot.proposer, motion };
    // The id names the ballot, so that a tick never covers a change that came after the page was shown.
    let item = Item::new(kind, format!("{entry}/{}", ballot.number));
    Some(item.notified("change").named(Name::of_entry(list, entry)).grouped("", 1))
}

#[cfg(test)]
mod tests {
    use comity_core::list::{Choice, Ground};
    use comity_core::messages::news::{NewsKind, decisions};
    use comity_core::testing::{Federation, History, member};

    use super::*;

    #[test]
    fn a_delisting_by_others_is_a_task_for_the_entrys_proposer_and_news_for_whoever_had_not_answered() {
        let mut history = History::new(Federation::ruled(3, "unanimity"));
        let [fr, de] = ["FR", "DE"].map(member);
        let entry = history.list(fr);
        let id = history.motion(de, Motion::Delist { entry, ground: Ground::Other });
        let task = |history: &History, own, since| {
            change_of_own_entry(&history.state, history.ballot(id), own, since).map(|item| item.kind.word())
        };
        let before = history.state.list_time();
        assert_eq!(task(&history, fr, before), None, "it is not decided");

        history.say_yes(id);
        assert_eq!(task(&history, fr, before).as_deref(), Some("note_change"));
        assert_eq!(task(&history, de, before), None);
        let upgraded_later = comity_core::members::calendar::days_after(history.state.list_time(), 1);
        assert_eq!(task(&history, fr, upgraded_later), None);

        let rejected = history.table(fr);
        history.vote(de, rejected, Choice::No);
        let unanswered = |own| {
            let news = decisions(&history.state, own, history.state.list_time());
            news.iter().any(|it| it.kind == NewsKind::Unanswered && it.ballot.is_some_and(|(id, _)| id == rejected))
        };
        assert_eq!([fr, de, member("CA")].map(unanswered), [false, false, true]);
    }
}
