//! Keeps a wider policy from evidence with a provider's condition, if that evidence is hidden from the approver.
//!
//! INVARIANT: the approver notices nothing of it. A refusal would tell them that such evidence exists.

use std::collections::BTreeMap;

use comity_core::release::Action as View;
use comity_core::{MemberId, RecordId, RecordKind, canonical};
use comity_policy::Cap;
use comity_store::judgements::{Judgement, NoteKind};
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// A note on the share of one record with one party.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ShareCap {
    /// What the party could have before the policy.
    At(Option<View>),
    /// Two people who could read the condition have shared it again.
    Lifted,
}

impl ShareCap {
    pub(crate) const NOTE_KIND: NoteKind = NoteKind::ShareCap;

    pub(crate) fn key(record: RecordId, party: MemberId) -> String {
        format!("{record}/{party}")
    }
}

impl Policies {
    /// The caps in force on the shares of these records.
    pub(crate) async fn caps(
        &self,
        party: MemberId,
        records: &[RecordId],
    ) -> Result<BTreeMap<RecordId, Cap>, AppError> {
        let evidence = records.iter().filter(|record| record.kind() == RecordKind::Evidence);
        let by_key = BTreeMap::from_iter(evidence.map(|record| (ShareCap::key(*record, party), *record)));
        if by_key.is_empty() {
            return Ok(BTreeMap::new());
        }
        let keys = Vec::from_iter(by_key.keys().cloned());
        let notes = self.store.judgements().last_of(ShareCap::NOTE_KIND, &keys).await.map_err(InternalError::Store)?;
        Ok(notes.iter().filter_map(|note| Some((*by_key.get(&note.matter)?, cap_of(note)?))).collect())
    }

    /// The record and the party of each cap in force, and the position of its note.
    pub(super) async fn all_caps(&self) -> Result<Vec<(RecordId, MemberId, u64)>, AppError> {
        let notes = self.store.judgements().in_force(ShareCap::NOTE_KIND).await.map_err(InternalError::Store)?;
        let caps = notes.iter().filter(|note| cap_of(note).is_some()).filter_map(|note| {
            let (record, party) = note.matter.split_once('/')?;
            Some((record.parse().ok()?, party.parse().ok()?, note.position))
        });
        Ok(caps.collect())
    }
}

/// A note that cannot be read allows nothing.
fn cap_of(note: &Judgement) -> Option<Cap> {
    match canonical::from_slice(&note.document).unwrap_or(ShareCap::At(None)) {
        ShareCap::At(most) => Some(Cap(most)),
        ShareCap::Lifted => None,
    }
}
