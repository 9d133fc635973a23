//! The old and the new text of an action that replaces something.

use std::collections::BTreeMap;

use comity_core::approvals::action::{Action, CommandAction, PinsAction, PolicyAction, RecordAction};
use comity_core::approvals::approval::Change;
use comity_core::list::{BallotId, Motion};
use comity_core::records::clearance::People;
use comity_core::records::document::Document;
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_store::PAGE_MAX_ROWS;
use comity_store::sharing::policies::PolicyVersion;
use serde_json::{Value, json};

use crate::approvals::Approvals;
use crate::approvals::shown::ShownAction;
use crate::error::{AppError, InternalError};

impl Approvals {
    /// The old and the new text, if the action replaces something.
    pub(super) async fn change(&self, person: &SpiffeId, shown: ShownAction<'_>) -> Result<Option<Change>, AppError> {
        let (before, after) = match shown.action {
            Action::Command(CommandAction::Table { proposal, .. }) => {
                let Some(part) = self.tabled_text(person, shown, *proposal).await? else { return Ok(None) };
                (self.text_of_entry(shown).await?, Some(json(&canonical::to_vec(&part))?))
            }
            Action::Command(CommandAction::EndMeasure { entry, measure, ended, .. }) => {
                let own = self.members.member();
                let found = self.agreed_list.consensus().read(|list| {
                    let known =
                        list.entry(entry)?.measures.iter().find(|m| m.member == own && m.measure.id == *measure)?;
                    Some(known.measure.clone())
                });
                let Some(measure) = found else { return Ok(None) };
                let before = json(&canonical::to_vec(&measure))?;
                let mut after = before.clone();
                if let Value::Object(fields) = &mut after {
                    fields.insert("ended".to_owned(), Value::from(ended.to_string()));
                }
                (Some(before), Some(after))
            }
            Action::Policy(PolicyAction::Policy { party, text, replaces }) => {
                let before = self.replaced_policy(shown, *party, text, *replaces).await?;
                (before.map(Value::from), Some(Value::from(text.clone())))
            }
            Action::Policy(PolicyAction::Policies(shared)) => {
                let mut texts = Vec::new();
                for (party, ordinal) in &shared.replaces {
                    texts.push(self.replaced_policy(shown, *party, &shared.text, Some(*ordinal)).await?);
                }
                texts.dedup();
                let common = texts.pop().flatten().filter(|_| texts.is_empty());
                (common.map(Value::from), Some(Value::from(shared.text.clone())))
            }
            Action::Policy(PolicyAction::People { document, replaces }) => {
                let before = self.replaced_policy(shown, self.members.member(), document, *replaces).await?;
                (before.map(|before| json(before.as_bytes())).transpose()?, Some(json(document.as_bytes())?))
            }
            Action::Pins(PinsAction::Pins { before, after, .. }) => {
                // INVARIANT: whoever switches pinning on sees every key. So does whoever leaves it as it is.
                ((!after.switches_on(before) && after != before).then(|| json!(before)), Some(json!(after)))
            }
            Action::Record(RecordAction::Custody { event, .. }) => {
                (None, Some(Value::from_iter([("custody", json(&canonical::to_vec(event))?)])))
            }
            Action::Record(RecordAction::Correction(correction)) => {
                let before = self.records.reader.show_version(person, correction.record, correction.replaces).await?;
                let after = match self.records.reader.show_waiting(person, shown.approval, correction).await? {
                    None => self.records.reader.show_version(person, correction.record, correction.version).await?,
                    waiting => waiting,
                };
                let Some((before, after)) = before.zip(after) else { return Ok(None) };
                (Some(json(&before.to_json())?), Some(json(&after.to_json())?))
            }
            Action::Log(_) if shown.closed.is_none() => (None, Some(self.returning(person).await?)),
            action => match action.about().ballot {
                Some(ballot) => return self.change_by(shown, ballot).await,
                None => return Ok(None),
            },
        };
        Ok(Some(Change { before, after }))
    }

    async fn tabled_text(
        &self,
        person: &SpiffeId,
        shown: ShownAction<'_>,
        id: RecordId,
    ) -> Result<Option<PublicPart>, AppError> {
        if let Some(draft) = shown.draft {
            return Ok(Some(draft.public_part()));
        }
        let Some(version) = shown.version(id) else { return Ok(None) };
        let document = self.records.reader.show_version(person, id, version).await?;
        let Some(Document::Proposal(proposal)) = document.as_deref() else { return Ok(None) };
        Ok(Some(proposal.public_part()))
    }

    /// What the node serves with once a loss is declared: the table of people, the policies, and how much it has.
    async fn returning(&self, person: &SpiffeId) -> Result<Value, AppError> {
        let mut in_force = self.policies.versions_in_force().await?;
        let people = match in_force.remove(&self.members.member()) {
            Some(table) => json(table.text.as_bytes())?,
            None => json!(People::before_any(self.members.roster_row().ceiling)),
        };
        let mut by_text = BTreeMap::<String, Vec<MemberId>>::new();
        in_force.into_values().for_each(|policy| by_text.entry(policy.text).or_default().push(policy.party));
        let policies = by_text.into_iter().map(|(text, partners)| json!({"partners": partners, "text": text}));
        let mut returning = vec![("clearances", people), ("policies", Value::from_iter(policies))];
        if let Some(hidden) = self.policies.uncounted_by_table(person).await? {
            let records = self.store.markings().count_records(&hidden).await.map_err(InternalError::Store)?;
            returning.push((Change::RECORDS, json!(records)));
        }
        returning.extend(self.rollback_check.newest_restored_leaf().await?.map(|at| (Change::NEWEST_LEAF, json!(at))));
        Ok(Value::from_iter(returning))
    }

    /// What a ballot would change.
    async fn change_by(&self, shown: ShownAction<'_>, ballot: BallotId) -> Result<Option<Change>, AppError> {
        let found =
            self.agreed_list.consensus().read(|list| list.ballot(&ballot).map(|b| (b.motion.clone(), b.public_part)));
        match found {
            Some((Motion::Amend { .. }, digest)) => {
                let after = self.agreed_list.public_bytes(digest).await?;
                // The text of a ballot that was not adopted is erased. A comparison would wrongly show the whole old
                // text as removed.
                if after.is_empty() {
                    return Ok(None);
                }
                Ok(Some(Change { before: self.text_of_entry(shown).await?, after: Some(json(&after)?) }))
            }
            _ => Ok(None),
        }
    }

    async fn text_of_entry(&self, shown: ShownAction<'_>) -> Result<Option<Value>, AppError> {
        let digest = self.agreed_list.consensus().read(|list| shown.entry_text_digest(list));
        let Some(digest) = digest else { return Ok(None) };
        let text = self.agreed_list.public_bytes(digest).await?;
        if text.is_empty() { Ok(None) } else { json(&text).map(Some) }
    }

    /// The policy that `text` replaces for a party, or the table of people for this member itself.
    async fn replaced_policy(
        &self,
        shown: ShownAction<'_>,
        party: MemberId,
        text: &str,
        replaces: Option<u64>,
    ) -> Result<Option<String>, AppError> {
        let (before, limit) = match (shown.closed, replaces) {
            (None, _) => (None, 1),
            (Some(_), Some(ordinal)) => (Some(ordinal.saturating_add(1)), 1),
            (Some(_), None) => (None, PAGE_MAX_ROWS),
        };
        let history = self.store.policies().history(party, before, limit).await.map_err(InternalError::Store)?;
        // After a crash, an action is decided again when its own version is in force already.
        let is_own = |it: &PolicyVersion| it.at >= shown.approval.created && it.text == text;
        let was_in_force = |it: &PolicyVersion| shown.closed.is_none_or(|closed| it.at <= closed && !is_own(it));
        Ok(history.into_iter().find(was_in_force).map(|it| it.text))
    }
}

pub(super) fn json(document: &[u8]) -> Result<Value, AppError> {
    let corrupt = |e: serde_json::Error| InternalError::Corrupt { what: "document", problem: e.to_string() };
    Ok(serde_json::from_slice(document).map_err(corrupt)?)
}
