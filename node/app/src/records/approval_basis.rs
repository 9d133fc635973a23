//! The versions and markings that an approval rests on, and who may therefore see it.

use std::collections::BTreeMap;

use comity_core::action::{Action, RecallAction};
use comity_core::{Marking, MemberId, RecordId, Role, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;

use crate::error::{AppError, InternalError};
use crate::records::Records;

/// What is known of an approval's records at its request, at its decision, and now.
#[derive(Debug, Clone, Default)]
pub(crate) struct Basis {
    /// When the approval was decided or expired.
    pub(crate) closed: Option<Timestamp>,
    /// The version of each record that the action names, or else the one that it had at the decision.
    pub(crate) decided: BTreeMap<RecordId, VersionId>,
    /// The newest version of each record.
    pub(crate) newest: BTreeMap<RecordId, VersionId>,
    /// Each with the originator and the time by which its national wording is read.
    markings: Vec<(MemberId, Marking, Timestamp)>,
    /// The records of which no version is known.
    unknown: Vec<RecordId>,
}

impl Basis {
    /// A marking that covers all of them, if there are any.
    pub(crate) fn marking(&self) -> Option<Marking> {
        self.markings.iter().map(|(_, marking, _)| marking.clone()).reduce(|all, next| all.combine(&next))
    }
}

impl Records {
    pub(crate) async fn basis_of(&self, approval: &Approval, action: &Action) -> Result<Basis, AppError> {
        let (mut records, mut only) = (action.records(), None);
        if let Action::Recall(RecallAction::CannotComply { recall, .. }) = action {
            let recalls = self.store.received_recalls().list(Some(*recall), 1).await.map_err(InternalError::Store)?;
            records = vec![recalls.first().map_or(*recall, |it| it.record)];
            // It shows nothing of the record. Its author may have a printout, and no clearance for later versions.
            only = approval.resource_version;
        }
        let histories = self.store.markings().histories(&records).await.map_err(InternalError::Store)?;
        let closed = approval.closed(comity_system::now());
        let mut basis = Basis { closed, decided: action.versions(), ..Basis::default() };
        let contained = action.marking();
        basis.markings.extend(contained.map(|(of, marking)| (of.originator(), marking.clone(), approval.created)));
        for record in records {
            let history = histories.get(&record).map(Vec::as_slice).unwrap_or_default();
            let Some(newest) = history.last().map(|it| it.version) else {
                basis.unknown.extend(contained.is_none_or(|(of, _)| of != record).then_some(record));
                continue;
            };
            let at = |time| history.iter().rfind(|it| it.since <= time).map(|it| it.version);
            // The reason for a refusal was written by somebody who saw the version of that moment.
            let (named, at_decision) = (basis.decided.get(&record).copied(), closed.map_or(Some(newest), at));
            let versions = [named, approval.resource_version, at(approval.created), at_decision, Some(newest)];
            let marked = history
                .iter()
                .filter(|it| versions.contains(&Some(it.version)) && only.is_none_or(|only| only == it.version));
            basis.markings.extend(marked.map(|it| (record.originator(), it.marking.clone(), it.since)));
            basis.decided.extend(named.or(at_decision).map(|version| (record, version)));
            basis.newest.insert(record, newest);
        }
        Ok(basis)
    }

    /// The basis of an approval, if this person may see the approval.
    ///
    /// INVARIANT: a reader is cleared for its records as they were marked then, and as they are marked now.
    pub(crate) async fn visible_basis(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        action: &Action,
    ) -> Result<Option<Basis>, AppError> {
        let has_role = match person.role() {
            Role::Approver => true,
            // Operators may read neither policies, nor the table of people, nor the pinned keys.
            Role::Operator => !matches!(action, Action::Policy(_) | Action::Pins(_)),
            // These roles may not read records, and the summaries of other actions name subjects.
            role @ (Role::Policy | Role::Admin) => action.about().also_for == Some(role),
            Role::Auditor | Role::Node => false,
        };
        if !has_role {
            return Ok(None);
        }
        let basis = self.basis_of(approval, action).await?;
        let is_cleared = match action {
            Action::Recall(RecallAction::RecallLost { .. }) => self.may_see_lost(person),
            _ => basis.markings.iter().all(|(of, marking, at)| self.policies.is_cleared(person, *of, marking, *at)),
        };
        for record in &basis.unknown {
            if !self.may_know_existing(person, *record).await? {
                return Ok(None);
            }
        }
        Ok(is_cleared.then_some(basis))
    }
}
