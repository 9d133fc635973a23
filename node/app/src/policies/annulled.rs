//! Keeps the accusation of an annulled entry from travelling further.
//!
//! INVARIANT: a share from before an annulment gives a partner no more of the entry's proposals and their evidence than
//! it has. Only a share that two people decide after this node has applied the annulment gives more. Its row says so,
//! because list time lags and cannot be compared with the time of a share.

use std::collections::BTreeMap;

use comity_core::list::annulment::annulled_origins;
use comity_core::list::{Delisting, EntryId};
use comity_core::records::document::LinkTarget;
use comity_core::values::canonical;
use comity_core::{RecordId, RecordKind};
use comity_store::notes::NoteKind;
use comity_store::sharing::outbox::DeliveryCandidate;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// The note on the entry that a draft is meant to amend.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Amends {
    pub(crate) entry: EntryId,
}

impl Policies {
    /// The annulled entries and their proposals, each with its annulment. The list does not know the amendments that
    /// were only drafted, so they are looked for among `records`.
    pub(crate) async fn annulled_origins(
        &self,
        records: &[LinkTarget],
    ) -> Result<BTreeMap<LinkTarget, Delisting>, AppError> {
        let mut origins = self.consensus.read(annulled_origins);
        if origins.is_empty() {
            return Ok(origins);
        }
        let drafts: BTreeMap<String, &LinkTarget> = self.consensus.read(|list| {
            let keyed = records.iter().filter_map(|target| match target {
                LinkTarget::Record(id) if id.kind() == RecordKind::Proposal && list.ballot_of(*id).is_none() => {
                    Some((id.to_string(), target))
                }
                LinkTarget::Record(_) | LinkTarget::Entry(_) => None,
            });
            keyed.collect()
        });
        let keys: Vec<String> = drafts.keys().cloned().collect();
        for note in self.store.notes().last_of(NoteKind::Amends, &keys).await.map_err(InternalError::Store)? {
            let Amends { entry } = canonical::from_slice(&note.document)
                .map_err(|error| InternalError::Corrupt { what: "note on a draft", problem: error.to_string() })?;
            let annulment = origins.get(&LinkTarget::Entry(entry)).cloned();
            origins.extend(drafts.get(&note.matter).map(|draft| (*draft).clone()).zip(annulment));
        }
        Ok(origins)
    }

    /// The annulled entry of each of the shared candidates that is its proposal or its evidence.
    pub(super) async fn annulments_of_shared(
        &self,
        candidates: &[DeliveryCandidate],
    ) -> Result<BTreeMap<RecordId, EntryId>, AppError> {
        let shared = || candidates.iter().filter(|candidate| candidate.share.is_some());
        // A covering note is paused with its proposal.
        let subject = |it: &DeliveryCandidate| it.accompanied.as_ref().map_or(it.record, |proposal| proposal.record);
        let records: Vec<LinkTarget> = shared().flat_map(|it| with_links(subject(it), &it.links)).collect();
        let origins = self.annulled_origins(&records).await?;
        let annulled =
            |it: &DeliveryCandidate| Some((it.record, annulment_of(&origins, subject(it), &it.links)?.entry.clone()));
        Ok(shared().filter_map(annulled).collect())
    }
}

/// A record, and what it links to.
pub(crate) fn with_links(record: RecordId, links: &[LinkTarget]) -> impl Iterator<Item = LinkTarget> {
    links.iter().cloned().chain([LinkTarget::Record(record)])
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
