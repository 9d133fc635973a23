//! What still needs an own record, so that it cannot be erased.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, RecallAction, RecordAction};
use comity_core::list::{Ballot, BallotState, Case, CaseId, EntryId, ListState, is_proposal_of_annulled};
use comity_core::personal_data::erased_record::ErasedRecord;
use comity_core::personal_data::erasure::ErasureObstacle;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::dossier::{DossierChange, Selection, has_expired};
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_store::approvals::Approval;
use comity_store::records::StoredRecord;

use crate::ballots::erased::is_erased_by_motion;
use crate::dossiers::given::Addressees;
use crate::error::{AppError, InternalError};
use crate::recalls::Recalls;
use crate::records::ensure_not_taken_back;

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

/// The approvals and dossiers that may need records. They are read once for all records of an erasure.
pub(crate) struct PossibleUses<'a> {
    whom: UsesFor<'a>,
    undecided: Vec<Approval>,
    /// The approved dossiers that their requesters can still write.
    writable: Vec<(Approval, Selection)>,
    /// What the authorities of the reader's dossiers were not told yet, each with the approval of its dossier.
    untold: Vec<(String, DossierChange)>,
    pub(super) addressees: BTreeMap<RecordId, Addressees>,
}

impl PossibleUses<'_> {
    /// Whether an authority has the record as an exhibit, and was not told that it is taken back.
    pub(super) fn has_untold_withdrawal(&self, record: RecordId) -> bool {
        let mut changes = self.untold.iter().map(|(_, change)| change);
        changes.any(|change| matches!(change, DossierChange::ExhibitWithdrawn { record: of, .. } if *of == record))
    }

    /// The task to tell an authority of new evidence or a later recall follows from the record, and would go with it.
    fn untold_authorities(&self, record: RecordId) -> Vec<ErasureObstacle> {
        let is_news = |change: &DossierChange| match change {
            DossierChange::NewEvidence { record: about }
            | DossierChange::EvidenceRecalled { record: about }
            | DossierChange::ExhibitRecalled { record: about, .. } => *about == record,
            _ => false,
        };
        let news = self.untold.iter().filter(|(_, change)| is_news(change));
        let mut found: Vec<ErasureObstacle> =
            news.map(|(approval, _)| ErasureObstacle::UntoldAuthority { approval: approval.clone() }).collect();
        found.dedup();
        found
    }
}

impl Recalls {
    /// A record with its ballots. For the proposal of an annulled entry, those are all ballots on the entry.
    pub(crate) fn with_ballots(&self, record: RecordId) -> ErasedRecord {
        self.consensus.read(|list| {
            // Working out a case takes long, and most records were never tabled.
            if record.kind() != RecordKind::Proposal || ballots_on(list, record).next().is_none() {
                return ErasedRecord { record, ballots: BTreeSet::new(), entries: BTreeSet::new() };
            }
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

    pub(crate) async fn possible_uses<'a>(
        &self,
        whom: UsesFor<'a>,
        records: &[RecordId],
    ) -> Result<PossibleUses<'a>, AppError> {
        let now = comity_system::now();
        let mut writable = self.dossiers.approved_dossiers().await?;
        writable.retain(|(approval, _)| approval.decided.is_some_and(|at| !has_expired(at, now)));
        let mut untold = Vec::new();
        if let Some(reader) = whom.reader() {
            for dossier in self.dossiers.dossiers(reader, &|_, _| true).await? {
                let changes = dossier.changes.into_iter().filter(|view| view.told.is_none());
                untold.extend(changes.map(|view| (dossier.approval.clone(), view.change)));
            }
        }
        let undecided = self.store.approvals().all_undecided(now).await.map_err(InternalError::Store)?;
        let addressees = self.dossiers.addressees(whom.reader(), records).await?;
        Ok(PossibleUses { whom, undecided, writable, untold, addressees })
    }

    /// The ballots, entries, approvals and dossiers that need a record.
    pub(crate) async fn uses(
        &self,
        row: &StoredRecord,
        possible: &PossibleUses<'_>,
    ) -> Result<Vec<ErasureObstacle>, AppError> {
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
            uses.extend(self.use_as_evidence(row, possible.whom.reader()).await?);
            uses.extend(self.writable_dossiers(row, possible).await?);
        }
        uses.extend(possible.untold_authorities(row.id));
        uses.extend(self.waiting_approvals(row.id, possible).await?);
        Ok(uses)
    }

    /// The approved dossiers with this version that their requester can still write.
    async fn writable_dossiers(
        &self,
        row: &StoredRecord,
        possible: &PossibleUses<'_>,
    ) -> Result<Vec<ErasureObstacle>, AppError> {
        let mut found = Vec::new();
        for (approval, selection) in &possible.writable {
            if selection.exhibits.iter().any(|it| it.record == row.id && it.version == row.version) {
                let action = RecordAction::Dossier(Box::new(selection.clone())).into();
                if self.counts_for(possible.whom, approval, &action).await? {
                    found.push(ErasureObstacle::WritableDossier { approval: approval.id.clone() });
                }
            }
        }
        Ok(found)
    }

    async fn waiting_approvals(
        &self,
        record: RecordId,
        possible: &PossibleUses<'_>,
    ) -> Result<Vec<ErasureObstacle>, AppError> {
        let erased = self.with_ballots(record);
        let ids = erased.ids();
        let mut found = Vec::new();
        for approval in possible.undecided.iter().filter(|approval| approval.has_any_id(&ids)) {
            let action = approval.action().map_err(InternalError::Store)?;
            if erased.concerns(&action) && self.counts_for(possible.whom, approval, &action).await? {
                found.push(ErasureObstacle::WaitingApproval { approval: approval.id.clone() });
            }
        }
        Ok(found)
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
