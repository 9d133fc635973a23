//! What an authority must hear of the evidence outside its dossier: that it has come, has gone, or is back.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::dossier::{DossierChange, WhyOmitted};
use comity_core::{Timestamp, VersionId};

use crate::dossiers::omissions::OmittedRecord;

/// A partner's evidence as this node once had it.
pub(super) struct FormerCopy {
    pub(super) record: OmittedRecord,
    pub(super) arrived: Timestamp,
}

/// Each change with its key, which `was_told` takes. `former` begins with the oldest.
pub(super) fn changes_of_evidence(
    omitted: Vec<OmittedRecord>,
    former: &[FormerCopy],
    sent_since: &BTreeSet<VersionId>,
    was_told: &dyn Fn(&str) -> bool,
) -> Vec<(String, DossierChange, OmittedRecord)> {
    // For each record that the authority has heard of: its last copy, and the last loss of which it was told.
    let mut known = BTreeMap::new();
    let mut told_losses = BTreeMap::new();
    for copy in former {
        let id = copy.record.id;
        if known.contains_key(&id) || was_told(&key_of(&copy.record)) {
            known.insert(id, copy);
            told_losses.extend(was_told(&key_of_loss(copy)).then_some((id, copy)));
        }
    }
    let mut changes = Vec::new();
    for record in omitted {
        known.remove(&record.id);
        if record.is_later && !sent_since.contains(&record.version) {
            let after_loss = told_losses.get(&record.id).map(|copy| key_of_loss(copy)).unwrap_or_default();
            changes.push((key_of(&record) + &after_loss, DossierChange::NewEvidence { record: record.id }, record));
        }
    }
    for (record, copy) in known {
        changes.push((key_of_loss(copy), DossierChange::EvidenceGone { record }, copy.record.clone()));
    }
    changes
}

fn key_of(evidence: &OmittedRecord) -> String {
    format!("{}/{}/{}", evidence.id, evidence.version, evidence.why == WhyOmitted::TakenBack)
}

fn key_of_loss(copy: &FormerCopy) -> String {
    format!("/gone/{}/{}", copy.record.id, copy.arrived.as_micros())
}
