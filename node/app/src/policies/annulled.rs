//! Keeps the accusation of an annulled entry from travelling further.
//!
//! INVARIANT: a share from before an annulment gives a partner no more of the entry's proposals and their evidence than
//! it has. Only a share that two people decide after this node has applied the annulment gives more. A note says so,
//! because list time lags and cannot be compared with the time of a share.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::annulment::annulled_origins;
use comity_core::document::LinkTarget;
use comity_core::list::{Delisting, EntryId};
use comity_core::release::Action as View;
use comity_core::{MemberId, RecordId, RecordKind, canonical};
use comity_store::outbox::Candidate;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// The note that two people have shared a record with a party after this entry was annulled.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SharedAgain {
    pub(crate) annulled: EntryId,
}

impl SharedAgain {
    pub(crate) const NOTE_KIND: &str = "shared_again";

    pub(crate) fn key(record: RecordId, party: MemberId) -> String {
        format!("{record}/{party}")
    }
}

/// The most that one partner may have of each record.
pub(super) type Limits = BTreeMap<RecordId, Option<View>>;

impl Policies {
    /// The most that a partner may have of those records whose shares an annulment has frozen.
    pub(super) async fn frozen(&self, party: MemberId, candidates: &[Candidate]) -> Result<Limits, AppError> {
        let origins = self.consensus.read(annulled_origins);
        let mut frozen = Vec::new();
        for candidate in candidates {
            let annulment = annulment_of(&origins, candidate.record, &candidate.links);
            let Some(annulment) = annulment.filter(|_| candidate.share.is_some()) else { continue };
            let key = SharedAgain::key(candidate.record, party);
            let notes = self.store.judgements().history(SharedAgain::NOTE_KIND, &key, None, 1).await;
            let again = canonical::to_vec(&SharedAgain { annulled: annulment.entry.clone() });
            if notes.map_err(InternalError::Store)?.iter().all(|note| note.document != again) {
                frozen.push(candidate);
            }
        }
        if frozen.is_empty() {
            return Ok(Limits::new());
        }
        let ids: BTreeSet<RecordId> = frozen.iter().map(|candidate| candidate.record).collect();
        let released = self.store.outbox().exactly_released(party, &ids).await.map_err(InternalError::Store)?;
        let ceilings = frozen.into_iter().map(|candidate| {
            let has = released.get(&candidate.record).filter(|(version, _)| *version == candidate.version);
            (candidate.record, has.map(|(_, access)| access.level))
        });
        Ok(ceilings.collect())
    }

    /// Whether everybody who sees a record can tell that its entry was annulled. A link to a proposal may be hidden.
    pub(super) fn is_plainly_annulled(&self, candidate: &Candidate) -> bool {
        let is_annulled = |link: &LinkTarget| match link {
            LinkTarget::Entry(entry) => self.consensus.read(|list| list.is_annulled(entry)),
            LinkTarget::Record(_) => false,
        };
        candidate.record.kind() == RecordKind::Proposal || candidate.links.iter().any(is_annulled)
    }
}

/// The latest annulment of an entry for which a record was proposed, or is evidence.
pub(crate) fn annulment_of<'a>(
    origins: &'a BTreeMap<LinkTarget, Delisting>,
    record: RecordId,
    links: &[LinkTarget],
) -> Option<&'a Delisting> {
    match record.kind() {
        RecordKind::Evidence => links.iter().filter_map(|link| origins.get(link)).max_by_key(|it| it.at),
        _ => origins.get(&LinkTarget::Record(record)),
    }
}
