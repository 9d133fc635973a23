//! Stores the conditions of the providers of evidence, and shows them wherever it would be released.

use std::collections::BTreeMap;

use comity_core::approvals::action::PolicyAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::Transfer;
use comity_core::records::conditions::{ConditionChange, Conditions};
use comity_core::{Cause, Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, Violations};
use comity_policy::Cap;
use comity_store::notes::NoteKind;
use comity_store::records::StoredRecord;
use comity_store::restore::restriction_lines::Restriction;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::notes::RecordNotes;
use crate::records::notes::stored::Note;

/// Its key is the id of the evidence.
impl Note for Conditions {
    const KIND: NoteKind = NoteKind::Conditions;
}

/// For each record, the parties that a policy would give more of it, with the caps that prevent that.
type WidenedAccess = BTreeMap<RecordId, Vec<(MemberId, Option<Cap>)>>;

impl RecordNotes {
    /// Adds or removes a condition. The record keeps its version, so no partner notices it.
    ///
    /// # Errors
    /// There is no such evidence of this member, the change is invalid, or a colleague makes one at the same moment.
    #[boxed]
    pub async fn change_conditions(
        &self,
        author: &SpiffeId,
        id: RecordId,
        change: ConditionChange,
    ) -> Result<(), AppError> {
        let (row, matter) = (self.visibility.own_row(author, id).await?, id.to_string());
        if id.kind() != RecordKind::Evidence {
            return Err(Violations::one("id", Cause::RecordKind.explained("expected an evidence reference")).into());
        }
        // The position is read first, so that a colleague's change in between is a conflict.
        let last = self.store.notes().history(Conditions::KIND, &matter, None, 1).await;
        let expected = last.map_err(InternalError::Store)?.first().map_or(0, |last| last.position);
        let mut conditions = self.stored_conditions(id).await?;
        let before = conditions.count();
        let marking = self.marking_of_condition(&row);
        conditions.change(change, (author.name(), &marking), |it| self.may_read_condition(author, it))?;
        let added = (conditions.count() > before).then_some(Restriction::Condition { record: id });
        let note = conditions.to_stored(matter, author);
        Ok(self.store.restrictions().add(vec![note], Some(expected), added.into_iter().collect()).await?)
    }

    /// The marking of a condition that a record gets now. A national wording may mean a higher tier, and its meaning
    /// can change.
    pub(crate) fn marking_of_condition(&self, row: &StoredRecord) -> Marking {
        let marking = row.document.marking();
        let tier = self.policies.equivalences.tier(row.id.originator(), marking, row.written);
        Marking { tier, national: None, ..marking.clone() }
    }

    /// The conditions of a record. The caller has checked that the reader may see the record.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn conditions(&self, reader: &SpiffeId, id: RecordId) -> Result<Vec<CautionCode>, AppError> {
        Ok(self.stored_conditions(id).await?.shown(id, |marking| self.may_read_condition(reader, marking)))
    }

    /// The conditions of all records that an action releases, and the markings of those that the reader may read.
    pub(crate) async fn conditions_of(
        &self,
        reader: &SpiffeId,
        transfer: &Transfer,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        self.conditions_of_all(reader, transfer.subject_to_conditions()).await
    }

    /// The providers' conditions for the evidence of which a partner would see more under a new policy.
    pub(crate) async fn conditions_of_policy(
        &self,
        reader: &SpiffeId,
        action: &PolicyAction,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        let mut known = Vec::new();
        for record in self.widened_with_conditions(action).await?.into_keys() {
            if self.visibility.may_know_existing(reader, record).await? {
                known.push(record);
            }
        }
        self.conditions_of_all(reader, known).await
    }

    /// Keeps a policy from the evidence that has a condition in force, and is hidden from its approver. This comes
    /// before the policy is applied.
    ///
    /// INVARIANT: the approver notices nothing of it. A refusal would tell them that such evidence exists.
    pub(crate) async fn cap_hidden_evidence(&self, approver: &SpiffeId, action: &PolicyAction) -> Result<(), AppError> {
        for (record, caps) in self.widened_with_conditions(action).await? {
            if self.has_condition(record).await? && !self.visibility.may_know_existing(approver, record).await? {
                let caps = caps.into_iter().filter_map(|(party, cap)| Some((party, cap?.0))).collect();
                self.store
                    .records()
                    .cap_shares(record, caps, comity_system::now())
                    .await
                    .map_err(InternalError::Store)?;
            }
        }
        Ok(())
    }

    async fn widened_with_conditions(&self, action: &PolicyAction) -> Result<WidenedAccess, AppError> {
        let notes = self.store.notes().in_force(Conditions::KIND).await.map_err(InternalError::Store)?;
        let with_conditions = Vec::from_iter(notes.iter().filter_map(|note| note.matter.parse().ok()));
        let mut widened = WidenedAccess::new();
        for (record, party, cap) in self.policies.gains_among(action, &with_conditions).await? {
            widened.entry(record).or_default().push((party, cap));
        }
        Ok(widened)
    }

    async fn conditions_of_all(
        &self,
        reader: &SpiffeId,
        released: Vec<RecordId>,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        let (mut all, mut markings) = (Vec::new(), Vec::new());
        let may_read = |marking: &Marking| self.may_read_condition(reader, marking);
        let evidence = released.iter().filter(|id| id.kind() == RecordKind::Evidence);
        let keys: Vec<String> = evidence.map(RecordId::to_string).collect();
        let stored = self.note_of_each::<Conditions>(&keys).await?;
        for record in released {
            let Some(conditions) = stored.get(&record.to_string()).cloned() else { continue };
            markings.extend(conditions.markings(may_read));
            all.extend(conditions.shown(record, may_read));
        }
        Ok((all, markings))
    }

    /// Whether a provider's condition is in force on a record, whoever may read it.
    pub(crate) async fn has_condition(&self, record: RecordId) -> Result<bool, AppError> {
        let conditions = self.stored_conditions(record).await?.shown(record, |_| true);
        Ok(conditions.iter().any(|it| matches!(it, CautionCode::Condition { .. })))
    }

    /// Whether a condition is in force on a record whose conditions have changed since then.
    pub(crate) async fn has_new_condition(&self, record: RecordId, since: Timestamp) -> Result<bool, AppError> {
        let last = self.store.notes().history(Conditions::KIND, &record.to_string(), None, 1).await;
        let has_changed = last.map_err(InternalError::Store)?.first().is_some_and(|last| last.at > since);
        Ok(has_changed && self.has_condition(record).await?)
    }

    pub(crate) async fn stored_conditions(&self, id: RecordId) -> Result<Conditions, AppError> {
        if id.kind() != RecordKind::Evidence {
            return Ok(Conditions::default());
        }
        Ok(self.note::<Conditions>(id).await?.unwrap_or_default())
    }

    pub(crate) fn may_read_condition(&self, person: &SpiffeId, marking: &Marking) -> bool {
        self.policies.is_cleared(person, self.members.member(), marking, comity_system::now())
    }
}
