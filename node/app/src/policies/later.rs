//! Says which part of an action takes effect only when a rule ends, or when a party is readmitted.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approval::Attention;
use comity_core::{MemberId, RecordId, Timestamp};
use comity_policy::When;

/// The changes that do not come at once. Their key is the end of a rule, or `None` for a readmission.
#[derive(Debug, Clone, Default)]
pub struct Later(BTreeMap<Option<Timestamp>, Changes>);

#[derive(Debug, Clone, Default)]
struct Changes {
    parties: BTreeSet<MemberId>,
    gained: BTreeSet<RecordId>,
    lost: BTreeSet<RecordId>,
}

impl Later {
    pub(crate) fn note(&mut self, when: When, party: MemberId, record: RecordId, is_gain: bool) {
        let at = match when {
            When::Now => return,
            When::At(at) => Some(at),
            When::OnReadmission => None,
        };
        let changes = self.0.entry(at).or_default();
        changes.parties.insert(party);
        if is_gain { &mut changes.gained } else { &mut changes.lost }.insert(record);
    }

    pub(crate) fn add(&mut self, other: Self) {
        for (at, more) in other.0 {
            let changes = self.0.entry(at).or_default();
            changes.parties.extend(more.parties);
            changes.gained.extend(more.gained);
            changes.lost.extend(more.lost);
        }
    }

    /// One for each time.
    pub fn into_cautions(self) -> Vec<Attention> {
        let cautions = self.0.into_iter().map(|(at, changes)| Attention::TakesEffectLater {
            parties: changes.parties.into_iter().collect(),
            at,
            gained: changes.gained.len(),
            lost: changes.lost.len(),
        });
        cautions.collect()
    }
}
