//! What still needs an own record, so that it cannot be erased.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, RecallAction, RecordAction};
use comity_core::list::{Ballot, BallotState, Case, CaseId, EntryId, ListState, is_proposal_of_annulled};
use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::personal_data::erasure::ErasureObstacle;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::dossier::{DossierChange, has_expired};
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_store::approvals::{Approval, ApprovalState};
use comity_store::records::StoredRecord;

use crate::ballots::erased::is_erased_by_motion;
use crate::error::{AppError, InternalError};
use crate::recalls::Recalls;
use crate::records::{ROWS_PER_PAGE, ensure_not_taken_back};

/// For whom the uses of a record are looked for.
#[derive(Clone, Copy)]
pub(crate) enum UsesFor<'a> {
    /// A person who may request its erasure. What is hidden from them is left out.
    Requester(&'a SpiffeId),
    /// A person who reads that request, which is no obstacle to itself.
    Approver(&'a SpiffeId),
    /// The node, before it erases the record.
    Node,
}

impl<'a> UsesFor<'a> {
    pub(super) const fn reader(self) -> Option<&'a SpiffeId> {
        match self {
            Self::Requester(person) | Self::Approver(person) => Some(person),
            Self::Node => None,
        }
    }
}

impl Recalls {
    /// A record with its ballots. For the proposal of an annulled entry, those are all ballots on the entry.
    pub(crate) fn with_ballots(&self, record: RecordId) -> ErasedRecord {
        self.consensus.read(|list| {
            let mut ballots = Case::of(list, &CaseId::Proposal(record)).ballots_of_entry();
            ballots.retain(|ballot| ballot.proposal() == Some(record) || is_proposal_of_annulled(list, record));
            let entries = ballots_on(list, record).filter_map(adopted_entry).filter(|it| list.is_annulled(it));
            ErasedRecord {
                record,
                ballots: ballots.iter().map(|it| it.id).collect(),
                entries: entries.cloned().collect(),
            }
        })
    }

    /// The entries that have or had a proposal's text, unless the members have erased it.
    pub(crate) fn entries_with_text(&self, proposal: RecordId) -> BTreeSet<EntryId> {
        self.consensus.read(|list| {
            let kept = ballots_on(list, proposal).filter(|ballot| !is_erased_by_motion(list, ballot));
            kept.filter_map(adopted_entry).filter(|it| !list.is_annulled(it)).cloned().collect()
        })
    }

    /// The ballots, entries, approvals and dossiers that need a record.
    pub(crate) async fn uses(&self, row: &StoredRecord, whom: UsesFor<'_>) -> Result<Vec<ErasureObstacle>, AppError> {
        let mut uses = self.consensus.read(|list| {
            // A node that is behind does not know its own ballot yet.
            let unknown = row.ballot.filter(|ballot| list.ballot(ballot).is_none());
            let unknown = unknown.map(|ballot| ErasureObstacle::OpenBallot { ballot });
            // A proposal whose text the members have erased is no longer needed. Evidence that links to it still is.
            let mut with_text = ballots_on(list, row.id).filter(|ballot| !is_erased_by_motion(list, ballot));
            Vec::from_iter(with_text.find_map(|ballot| use_by_ballot(list, ballot)).or(unknown))
        });
        uses.extend(self.whole_of(row).await?.map(|record| ErasureObstacle::PartOf { record }));
        if ensure_not_taken_back(row).is_ok() {
            uses.extend(self.use_as_evidence(row, whom.reader()).await?);
            uses.extend(self.writable_dossiers(row, whom).await?);
        }
        if let Some(reader) = whom.reader() {
            uses.extend(self.untold_authorities(row.id, reader).await?);
        }
        uses.extend(self.waiting_approvals(row.id, whom).await?);
        Ok(uses)
    }

    /// The approved dossiers with this version that their requester can still write.
    async fn writable_dossiers(&self, row: &StoredRecord, whom: UsesFor<'_>) -> Result<Vec<ErasureObstacle>, AppError> {
        let mut found = Vec::new();
        for (approval, selection) in self.dossiers.approved_dossiers().await? {
            let has_it = selection.exhibits.iter().any(|it| it.record == row.id && it.version == row.version);
            let is_writable = approval.decided.is_some_and(|at| !has_expired(at, comity_system::now()));
            let action = RecordAction::Dossier(Box::new(selection)).into();
            if has_it && is_writable && self.counts_for(whom, &approval, &action).await? {
                found.push(ErasureObstacle::WritableDossier { approval: approval.id });
            }
        }
        Ok(found)
    }

    /// The task to tell an authority of new evidence or of a later recall follows from the record, and would go with it.
    async fn untold_authorities(&self, record: RecordId, reader: &SpiffeId) -> Result<Vec<ErasureObstacle>, AppError> {
        let is_news = |change: &DossierChange| match change {
            DossierChange::NewEvidence { record: about }
            | DossierChange::EvidenceRecalled { record: about }
            | DossierChange::ExhibitRecalled { record: about, .. } => *about == record,
            _ => false,
        };
        let mut found = Vec::new();
        for dossier in self.dossiers.dossiers(reader, &|_, _| true).await? {
            if dossier.changes.iter().any(|view| is_news(&view.change) && view.told.is_none()) {
                found.push(ErasureObstacle::UntoldAuthority { approval: dossier.approval });
            }
        }
        Ok(found)
    }

    async fn waiting_approvals(&self, record: RecordId, whom: UsesFor<'_>) -> Result<Vec<ErasureObstacle>, AppError> {
        let erased = self.with_ballots(record);
        let ids = erased.ids();
        // Parsing is what takes long, and an action concerns only what it has the id of.
        let has_id =
            |it: &Approval| str::from_utf8(&it.payload).is_ok_and(|json| ids.iter().any(|id| json.contains(id)));
        let now = comity_system::now();
        let mut found = Vec::new();
        let mut below = None;
        loop {
            let page = self.store.approvals().undecided(now, below, ROWS_PER_PAGE).await;
            let page = page.map_err(InternalError::Store)?;
            below = page.get(ROWS_PER_PAGE - 1).map(|last| last.position);
            let is_undecided = |it: &Approval| it.state == ApprovalState::Running || !it.has_expired(now);
            for approval in page.into_iter().filter(is_undecided).filter(has_id) {
                let action = approval.action().map_err(InternalError::Store)?;
                if erased.concerns(&action) && self.counts_for(whom, &approval, &action).await? {
                    found.push(ErasureObstacle::WaitingApproval { approval: approval.id });
                }
            }
            if below.is_none() {
                return Ok(found);
            }
        }
    }

    /// Whether an approval is an obstacle that they are told of.
    async fn counts_for(&self, whom: UsesFor<'_>, approval: &Approval, action: &Action) -> Result<bool, AppError> {
        let is_erasure = matches!(action, Action::Recall(RecallAction::Erase(_) | RecallAction::EraseMany(_)));
        if is_erasure && !matches!(whom, UsesFor::Requester(_)) {
            return Ok(false);
        }
        let Some(reader) = whom.reader() else { return Ok(true) };
        let shown = self.record_visibility.action_for(reader, approval).await?;
        Ok(self.record_visibility.visible_basis(reader, approval, &shown).await?.is_some())
    }

    /// The record of a recall, or of a grant under which a party still has it.
    async fn whole_of(&self, row: &StoredRecord) -> Result<Option<RecordId>, AppError> {
        Ok(match &row.document {
            Document::Recall(recall) => Some(recall.about),
            Document::Grant(grant) => {
                let released = self.store.records().get(grant.about).await.map_err(InternalError::Store)?;
                let mut terms = released.iter().flat_map(|it| it.shares.values()).flat_map(|share| &share.onward);
                terms.any(|onward| onward.grant == row.id).then_some(grant.about)
            }
            _ => None,
        })
    }

    async fn use_as_evidence(
        &self,
        row: &StoredRecord,
        reader: Option<&SpiffeId>,
    ) -> Result<Option<ErasureObstacle>, AppError> {
        let records = self.store.records();
        let mut evidence = vec![row.clone()];
        if row.id.kind() == RecordKind::Incident {
            let ids = records.linking_to(&[LinkTarget::Record(row.id)]).await.map_err(InternalError::Store)?;
            evidence = records.get_many(&Vec::from_iter(ids)).await.map_err(InternalError::Store)?;
        }
        for row in evidence.iter().filter(|row| ensure_not_taken_back(row).is_ok()) {
            let links = match reader {
                Some(reader) if !self.record_visibility.may_see_own(reader, row) => continue,
                Some(reader) => self.record_cautions.visible_links(reader, row).await?,
                None => row.document.links().to_vec(),
            };
            if let Some(found) = self.consensus.read(|list| links.iter().find_map(|link| use_by_list(list, link))) {
                let entry = if let ErasureObstacle::ListedEntry { entry } = found { Some(entry) } else { None };
                return Ok(Some(ErasureObstacle::EvidenceInUse { entry }));
            }
        }
        Ok(None)
    }
}

/// The listed entry that a link leads to, or the open ballot or listed entry of its proposal.
fn use_by_list(list: &ListState, target: &LinkTarget) -> Option<ErasureObstacle> {
    match target {
        LinkTarget::Entry(entry) => use_by_entry(list, entry),
        LinkTarget::Record(proposal) => ballots_on(list, *proposal).find_map(|ballot| use_by_ballot(list, ballot)),
    }
}

fn use_by_entry(list: &ListState, entry: &EntryId) -> Option<ErasureObstacle> {
    let entry = list.after_mergers(entry).filter(|entry| entry.is_listed())?;
    Some(ErasureObstacle::ListedEntry { entry: entry.id.clone() })
}

fn use_by_ballot(list: &ListState, ballot: &Ballot) -> Option<ErasureObstacle> {
    match ballot.state {
        BallotState::Open => Some(ErasureObstacle::OpenBallot { ballot: ballot.id }),
        _ => use_by_entry(list, adopted_entry(ballot)?),
    }
}

fn ballots_on(list: &ListState, proposal: RecordId) -> impl Iterator<Item = &Ballot> {
    list.ballots().filter(move |ballot| ballot.proposal() == Some(proposal))
}

fn adopted_entry(ballot: &Ballot) -> Option<&EntryId> {
    let BallotState::Adopted(entry) = &ballot.state else { return None };
    entry.as_ref().or(ballot.motion.entry())
}
