//! The versions and markings that an approval rests on, and who may therefore see it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, RecallAction, RecordAction, TakeBack};
use comity_core::{Marking, RecordId, Role, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;

use crate::error::{AppError, InternalError};
use crate::records::visibility::RecordVisibility;

/// What is known of an approval's records at its request, at its decision, and now.
#[derive(Debug, Clone, Default)]
pub(crate) struct ApprovalBasis {
    /// When the approval was decided or expired.
    pub(crate) closed: Option<Timestamp>,
    /// The version of each record that the action names, or else the one that it had at the decision.
    pub(crate) decided: BTreeMap<RecordId, VersionId>,
    /// The newest version of each record.
    pub(crate) newest: BTreeMap<RecordId, VersionId>,
    /// Each with its record and the time by which its national wording is read.
    markings: Vec<(RecordId, Marking, Timestamp)>,
    /// The records of which no version is known.
    unknown: Vec<RecordId>,
}

impl ApprovalBasis {
    /// A marking that covers all of them, if there are any.
    pub(crate) fn marking(&self) -> Option<Marking> {
        // The records of a large share mostly have one marking, and comparing is much quicker than combining.
        let mut markings: Vec<&Marking> = self.markings.iter().map(|(_, marking, _)| marking).collect();
        markings.dedup();
        markings.into_iter().cloned().reduce(|all, next| all.combine(&next))
    }
}

impl RecordVisibility {
    pub(crate) async fn basis_of(&self, approval: &Approval, action: &Action) -> Result<ApprovalBasis, AppError> {
        let (mut records, mut only) = (action.records(), None);
        if let Action::Recall(RecallAction::CannotComply { recall, .. }) = action {
            let recalls = self.store.received_recalls().list(Some(*recall), 1).await.map_err(InternalError::Store)?;
            records = vec![recalls.first().map_or(*recall, |it| it.record)];
            // This answer shows nothing of the record. Its author may have a printout, but no clearance for later
            // versions.
            only = approval.resource_version;
        }
        let histories = self.store.markings().histories(&records).await.map_err(InternalError::Store)?;
        let closed = approval.closed(comity_system::now());
        let mut basis = ApprovalBasis { closed, decided: action.versions(), ..ApprovalBasis::default() };
        let contained = action.marking();
        basis.markings.extend(contained.map(|(of, marking)| (of, marking.clone(), approval.created)));
        for record in records {
            let history = histories.get(&record).map(Vec::as_slice).unwrap_or_default();
            let Some(newest) = history.last().map(|it| it.version) else {
                basis.unknown.extend(contained.is_none_or(|(of, _)| of != record).then_some(record));
                continue;
            };
            let at = |time| history.iter().rfind(|it| it.since <= time).map(|it| it.version);
            // The reason for a refusal was written by somebody who saw the version of that moment.
            let at_decision = closed.map_or(Some(newest), at);
            // A correction that was carried out is shown with the version that it made.
            let made =
                action.correction().map(|it| it.version).filter(|made| history.iter().any(|it| it.version == *made));
            let named = made.or(basis.decided.get(&record).copied());
            let versions = [named, approval.resource_version, at(approval.created), at_decision, Some(newest)];
            let marked = history
                .iter()
                .filter(|it| versions.contains(&Some(it.version)) && only.is_none_or(|only| only == it.version));
            basis.markings.extend(marked.map(|it| (record, it.marking.clone(), it.since)));
            basis.decided.extend(named.or(at_decision).map(|version| (record, version)));
            basis.newest.insert(record, newest);
        }
        Ok(basis)
    }

    /// The action of an approval as a person is shown it, and as they would approve it.
    ///
    /// INVARIANT: taking back "all" covers only the records that both people are cleared for.
    pub(crate) async fn action_for(&self, person: &SpiffeId, approval: &Approval) -> Result<Action, AppError> {
        let mut action = approval.action().map_err(InternalError::Store)?;
        // The text reaches people through `show_waiting`, without the links that are hidden from them.
        if let Action::Record(RecordAction::Correction(correction)) = &mut action {
            correction.document = None;
        }
        let Action::Recall(RecallAction::TakeBack(all @ TakeBack { is_all: true, .. })) = &action else {
            return Ok(action);
        };
        let hidden = BTreeSet::from_iter(self.hidden_in(person, &self.basis_of(approval, &action).await?));
        Ok(RecallAction::TakeBack(TakeBack { records: &all.records - &hidden, ..*all }).into())
    }

    /// The records for one of whose markings a person is not cleared.
    fn hidden_in(&self, person: &SpiffeId, basis: &ApprovalBasis) -> impl Iterator<Item = RecordId> {
        let markings = basis.markings.iter();
        let hidden =
            markings.filter(move |(of, marking, at)| !self.policies.is_cleared(person, of.originator(), marking, *at));
        hidden.map(|(record, ..)| *record)
    }

    /// The basis of an approval, if this person may see the approval.
    pub(crate) async fn visible_basis(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        action: &Action,
    ) -> Result<Option<ApprovalBasis>, AppError> {
        if !has_role_for(person, action) {
            return Ok(None);
        }
        let basis = self.basis_of(approval, action).await?;
        Ok(self.may_see_approval(person, approval, action, &basis).await?.then_some(basis))
    }

    /// INVARIANT: a reader is cleared for its records as they were marked then, and as they are marked now.
    pub(crate) async fn may_see_approval(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        action: &Action,
        basis: &ApprovalBasis,
    ) -> Result<bool, AppError> {
        let is_cleared = match action {
            Action::Recall(RecallAction::RecallLost { .. }) => self.may_see_lost(person),
            Action::Recall(RecallAction::EraseReasons { marking, .. }) => {
                self.policies.is_cleared(person, self.members.member(), marking, approval.created)
            }
            // INVARIANT: "all" exists only for those who may know one of its records.
            Action::Recall(RecallAction::TakeBack(take_back)) if take_back.records.is_empty() => false,
            _ => self.hidden_in(person, basis).next().is_none(),
        };
        // INVARIANT: nobody approves a correction of which they would not be shown every change.
        let changed_links = action.correction().into_iter().flat_map(|correction| &correction.changed_links);
        for record in basis.unknown.iter().chain(changed_links) {
            if !self.may_know_existing(person, *record).await? {
                return Ok(false);
            }
        }
        Ok(is_cleared && has_role_for(person, action))
    }
}

fn has_role_for(person: &SpiffeId, action: &Action) -> bool {
    match person.role() {
        Role::Approver => true,
        // Operators may read neither policies, nor the table of people, nor the pinned keys.
        Role::Operator => !matches!(action, Action::Policy(_) | Action::Pins(_)),
        // These roles may not read records, and the summaries of other actions name subjects.
        role @ (Role::Policy | Role::Admin) => action.about().also_for == Some(role),
        Role::Auditor | Role::Node => false,
    }
}
