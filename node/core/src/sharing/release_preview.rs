//! What a partner would see of a record.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::sharing::effective_time::EffectiveTime;
use crate::sharing::obstacle::Obstacle;
use crate::sharing::release::ReleaseLevel;
use crate::values::code::{Code as _, RawCode};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReleasePreview {
    pub party: MemberId,
    pub record: RecordId,
    /// `None` if it sees nothing.
    pub sees: Option<ReleaseLevel>,
    /// Why it sees nothing, in English.
    #[serde(default)]
    pub missing: Vec<String>,
    /// The same reasons as codes of [`Obstacle`], in the same order. They are sent beside the JSON.
    #[serde(skip)]
    pub missing_codes: Vec<RawCode>,
    /// Whether a new policy would show the partner more than it sees now. It is sent beside the JSON.
    #[serde(skip)]
    pub widens: Option<bool>,
    /// From when a new policy would have that effect. It is sent beside the JSON.
    #[serde(skip)]
    pub from: Option<EffectiveTime>,
}

impl ReleasePreview {
    pub fn new(party: MemberId, record: RecordId, sees: Option<ReleaseLevel>, missing: &[Obstacle]) -> Self {
        let missing_codes = missing.iter().map(Obstacle::to_raw).collect();
        let missing = missing.iter().map(ToString::to_string).collect();
        Self { party, record, sees, missing, missing_codes, widens: None, from: None }
    }

    /// Joins the partners that see the same of a record, for the same reasons. Each group stands where its first partner did.
    pub fn grouped(all: &[Self]) -> Vec<(Vec<MemberId>, &Self)> {
        let mut groups: Vec<(Vec<MemberId>, &Self)> = Vec::new();
        let mut places = BTreeMap::new();
        for reached in all {
            let place =
                *places.entry((reached.record, reached.sees, &reached.missing, reached.from)).or_insert(groups.len());
            match groups.get_mut(place) {
                Some((parties, _)) => parties.push(reached.party),
                None => groups.push((vec![reached.party], reached)),
            }
        }
        groups
    }

    /// Whether the partner sees nothing only because its node cannot read the record. It gets the record after an upgrade.
    pub fn is_held_back(&self) -> bool {
        let [only] = self.missing_codes.as_slice() else { return false };
        matches!(Obstacle::from_raw(only), Some(Obstacle::DocumentVersion { .. }))
    }
}
