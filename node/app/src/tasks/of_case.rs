//! Which tasks concern a case, and what is open on it for the person's colleagues.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::list::CaseId;
use comity_core::messages::task::TaskKind;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, RecordKind, Role, SpiffeId};
use comity_store::records::RecordState;

use crate::approvals::view::UndecidedApproval;
use crate::error::{AppError, InternalError};
use crate::tasks::approvals::Whose;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

/// The items that concern a case, or may do so.
pub(super) struct SortedItems {
    pub(super) of_case: Vec<Item>,
    /// These are about a record that is gone, such as a recalled copy. Its links have gone with it.
    pub(super) of_unknown_case: Vec<Item>,
}

impl TaskServices {
    /// The ids of a case that the person may know. A drafted amendment leads to the case of its entry.
    pub(super) async fn ids_of_case(&self, person: &SpiffeId, id: &CaseId) -> Result<BTreeSet<String>, AppError> {
        let mut ids = vec![id.clone()];
        if let CaseId::Proposal(proposal) = id
            && self.records.visibility.may_know(person, *proposal).await?
        {
            ids.extend(self.records.editor.amended(*proposal).await?.map(CaseId::Entry));
        }
        self.records.reader.known_ids_of_cases(person, &ids).await
    }

    /// The undecided approvals, without the shares that can give or settle no task that is asked for. Checking a share
    /// takes time for each of its records.
    pub(super) async fn undecided_for(&self, of: &TaskQuery<'_>) -> Result<Vec<UndecidedApproval>, AppError> {
        if of.about.is_empty() {
            return self.approvals.undecided(of.person, of.now, &|_| true).await;
        }
        let case: Vec<LinkTarget> = of.case.into_iter().flatten().filter_map(|id| id.parse().ok()).collect();
        let mut concerned = self.store.records().linking_to(&case).await.map_err(InternalError::Store)?;
        concerned.extend(of.about.iter().filter_map(|id| id.parse::<RecordId>().ok()));
        // Other kinds refer to a case by their texts, of which no index knows.
        let may_concern = |id: RecordId| {
            concerned.contains(&id)
                || !matches!(id.kind(), RecordKind::Proposal | RecordKind::Incident | RecordKind::Evidence)
        };
        let is_wanted = |action: &Action| match action {
            Action::Record(RecordAction::Share { records, .. }) => records.iter().any(|it| may_concern(it.record)),
            _ => true,
        };
        let asks_for_approval =
            of.about.iter().any(|id| id.parse::<CaseId>().is_err() && id.parse::<RecordId>().is_err());
        self.approvals.undecided(of.person, of.now, &|action| asks_for_approval || is_wanted(action)).await
    }

    /// Finds the items that are about one of the ids that were asked for, or about a record that refers to the case.
    pub(super) async fn concerning_case(
        &self,
        of: &TaskQuery<'_>,
        case: &BTreeSet<String>,
        items: Vec<Item>,
    ) -> Result<SortedItems, AppError> {
        let indirect = items.iter().filter(|item| !item.is_about_any(of.about));
        let concerning =
            self.records.reader.concerning(of.person, indirect.flat_map(Item::records).collect(), case).await?;
        let is_of_case =
            |item: &Item| item.is_about_any(of.about) || item.records().any(|id| concerning.found.contains(&id));
        let (of_case, mut of_unknown_case): (Vec<_>, Vec<_>) = items.into_iter().partition(is_of_case);
        let unknown = self.not_recalled_before(of.person, case, concerning.unreadable).await?;
        of_unknown_case.retain(|item| item.records().any(|id| unknown.contains(&id)));
        Ok(SortedItems { of_case, of_unknown_case })
    }

    /// Leaves out the records that were recalled before a case began, and so cannot have referred to it.
    async fn not_recalled_before(
        &self,
        person: &SpiffeId,
        case: &BTreeSet<String>,
        mut records: BTreeSet<RecordId>,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        if records.is_empty() {
            return Ok(records);
        }
        let mut beginnings = Vec::new();
        for id in case.iter().filter_map(|id| id.parse().ok()) {
            beginnings.extend(match id {
                CaseId::Proposal(proposal) => self.records.visibility.first_known(person, proposal).await?,
                CaseId::Ballot(id) => self.agreed_list.consensus().read(|list| Some(list.ballot(&id)?.tabled_at)),
                CaseId::Entry(_) => None,
            });
        }
        let Some(began) = beginnings.into_iter().min() else { return Ok(records) };
        for record in records.clone() {
            let recalls = self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?;
            if recalls.first().is_some_and(|recall| recall.received < began) {
                records.remove(&record);
            }
        }
        Ok(records)
    }

    /// The approvals, amendments and questions of a case that are not among the person's own items.
    pub(super) async fn open_for_others(
        &self,
        of: &TaskQuery<'_>,
        case: &BTreeSet<String>,
        own: &[Item],
    ) -> Result<Vec<Item>, AppError> {
        if !matches!(of.person.role(), Role::Operator | Role::Approver) {
            return Ok(Vec::new());
        }
        let mut items = self.waiting_approvals(of, Whose::Others).await?;
        items.extend(self.drafted_amendments(of, case).await?);
        if of.person.role() == Role::Approver {
            items.extend(self.questions(of).await?.into_iter().filter(|item| item.ticked.is_none()));
        }
        items.retain(|item| own.iter().all(|own| own.kind != item.kind || own.about != item.about));
        Ok(self.concerning_case(of, case, items).await?.of_case)
    }

    /// The drafted amendments that can still be tabled, including those on which partners are being consulted.
    async fn drafted_amendments(&self, of: &TaskQuery<'_>, case: &BTreeSet<String>) -> Result<Vec<Item>, AppError> {
        let mut proposals: Vec<RecordId> = case.iter().filter_map(|id| id.parse().ok()).collect();
        self.agreed_list.consensus().read(|list| proposals.retain(|id| list.ballot_of(*id).is_none()));
        proposals.retain(|id| id.originator() == of.own && !of.pending.sent.contains(id));
        let mut items = Vec::new();
        for (proposal, row) in self.records.visibility.visible_rows(of.person, &proposals).await? {
            let Some(entry) = self.records.editor.amended(proposal).await? else { continue };
            let is_listed =
                self.agreed_list.consensus().read(|list| list.entry(&entry).is_some_and(|it| it.is_listed()));
            let is_draft = matches!(row.state, RecordState::Draft | RecordState::Shared) && row.recalled.is_none();
            if is_listed && is_draft {
                let item = Item::new(TaskKind::FinishDraft { proposal, author: row.author.clone() }, proposal);
                items.push(item.named(Name::Title(proposal, row.document.title())).marked(row.document.marking()));
            }
        }
        Ok(items)
    }
}
