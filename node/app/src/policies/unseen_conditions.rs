//! Keeps a wider policy from evidence with a provider's condition, if that evidence is hidden from the approver.
//!
//! INVARIANT: the approver notices nothing of it. A refusal would tell them that such evidence exists.

use std::collections::BTreeMap;

use comity_core::release::Action as View;
use comity_core::{MemberId, RecordId, RecordKind, canonical};
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::annulled::Limits;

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
    pub(crate) const NOTE_KIND: &str = "share_cap";

    pub(crate) fn key(record: RecordId, party: MemberId) -> String {
        format!("{record}/{party}")
    }
}

impl Policies {
    /// The caps in force on the shares of these records.
    pub(crate) async fn capped(&self, party: MemberId, records: &[RecordId]) -> Result<Limits, AppError> {
        let evidence = records.iter().filter(|record| record.kind() == RecordKind::Evidence);
        let by_key = BTreeMap::from_iter(evidence.map(|record| (ShareCap::key(*record, party), *record)));
        let mut limits = Limits::new();
        if by_key.is_empty() {
            return Ok(limits);
        }
        let keys = Vec::from_iter(by_key.keys().cloned());
        for note in self.store.judgements().last_of(ShareCap::NOTE_KIND, &keys).await.map_err(InternalError::Store)? {
            // A note that cannot be read allows nothing.
            if let ShareCap::At(level) = canonical::from_slice(&note.document).unwrap_or(ShareCap::At(None)) {
                limits.extend(by_key.get(&note.matter).map(|record| (*record, level)));
            }
        }
        Ok(limits)
    }
}
