//! Says which part of an action takes effect only when a rule ends, or when a party is readmitted, and which last
//! copies it ends.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::approval::CautionCode;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::{MemberId, RecordId, Timestamp};

/// What the counts of gains and losses do not say.
#[derive(Debug, Clone, Default)]
pub struct ChangeCautions {
    /// The changes that do not come at once. Their key is the end of a rule, or `None` for a readmission.
    later: BTreeMap<Option<Timestamp>, Changes>,
    last_copies: BTreeSet<(RecordId, MemberId)>,
}

#[derive(Debug, Clone, Default)]
struct Changes {
    parties: BTreeSet<MemberId>,
    gained: BTreeSet<RecordId>,
    lost: BTreeSet<RecordId>,
}

impl ChangeCautions {
    pub(crate) fn note(&mut self, when: EffectiveTime, party: MemberId, record: RecordId, is_gain: bool) {
        let at = match when {
            EffectiveTime::Now => return,
            EffectiveTime::At(at) => Some(at),
            EffectiveTime::OnReadmission => None,
        };
        let changes = self.later.entry(at).or_default();
        changes.parties.insert(party);
        if is_gain { &mut changes.gained } else { &mut changes.lost }.insert(record);
    }

    pub(crate) fn note_last_copy(&mut self, party: MemberId, record: RecordId) {
        self.last_copies.insert((record, party));
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.last_copies.extend(other.last_copies);
        for (at, more) in other.later {
            let changes = self.later.entry(at).or_default();
            changes.parties.extend(more.parties);
            changes.gained.extend(more.gained);
            changes.lost.extend(more.lost);
        }
    }

    /// One for each last copy, and one for each time.
    pub fn into_cautions(self) -> Vec<CautionCode> {
        let cautions = self.later.into_iter().map(|(at, changes)| CautionCode::TakesEffectLater {
            parties: changes.parties.into_iter().collect(),
            at,
            gained: changes.gained.len(),
            lost: changes.lost.len(),
        });
        let ended = |(record, party)| CautionCode::LastCopy { record, party, is_ended: true };
        self.last_copies.into_iter().map(ended).chain(cautions).collect()
    }
}
