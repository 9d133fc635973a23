//! The evidence that concerns a dossier and is not in it.
//!
//! INVARIANT: it is worked out for each reader from what they may see, and none of it is stored or counted for others.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use comity_core::document::LinkTarget;
use comity_core::dossier::{Selection, WhyOmitted};
use comity_core::list::{EntryId, EntryStatus, ListState};
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::records::StoredRecord;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::view::RecordView;
use crate::records::{Position, ROWS_PER_PAGE, Records};

#[derive(Debug, Clone)]
pub struct OmittedRecord {
    pub id: RecordId,
    pub version: VersionId,
    /// Empty if a partner has not released it.
    pub title: String,
    pub marking: Marking,
    pub why: WhyOmitted,
    /// Whether it came or changed after the request.
    pub is_later: bool,
}

impl OmittedRecord {
    fn own(row: &StoredRecord, why: WhyOmitted, is_later: bool) -> Self {
        let (title, marking) = (row.document.title(), row.document.marking().clone());
        Self { id: row.id, version: row.version, title, marking, why, is_later }
    }
}

/// The partners' evidence that one person may see, each with its links.
pub(super) struct PartnersEvidence(Vec<(Vec<LinkTarget>, RecordView)>);

impl Records {
    /// What the request leaves out, and what it does not name. The caller has checked that the person may see it.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn dossier_omissions(
        &self,
        person: &SpiffeId,
        selection: &Selection,
        requested: Timestamp,
    ) -> Result<Vec<OmittedRecord>, AppError> {
        let mut found = self.unnamed(person, selection, requested, &self.partners_evidence(person).await?).await?;
        for step in selection.left_out.chunks(ROWS_PER_PAGE) {
            let rows = self.visible_rows(person, &Vec::from_iter(step.iter().map(|it| it.record))).await?;
            let rows = step.iter().filter_map(|it| Some((rows.get(&it.record)?, &it.why)));
            found.extend(rows.map(|(row, why)| OmittedRecord::own(row, why.into(), false)));
        }
        Ok(found)
    }

    pub(super) async fn partners_evidence(&self, person: &SpiffeId) -> Result<PartnersEvidence, AppError> {
        let all = self.all_of(person, RecordKind::Evidence, &|_| true, Position::RECEIVED).await?;
        Ok(PartnersEvidence(all.into_iter().map(|view| (view.links(), view)).collect()))
    }

    /// The evidence on the entry, and on the incidents that such evidence links to, which the request does not name.
    pub(super) async fn unnamed(
        &self,
        person: &SpiffeId,
        selection: &Selection,
        requested: Timestamp,
        PartnersEvidence(partners): &PartnersEvidence,
    ) -> Result<Vec<OmittedRecord>, AppError> {
        let entry = self.consensus.read(|list| with_successors(list, &selection.entry).pop());
        let entry = LinkTarget::Entry(entry.unwrap_or_else(|| selection.entry.clone()));
        let related = self.related(person, &entry, None).await?;
        let mut own = self.own_linking_to(person, &related.targets).await?;
        let of_partners = partners.iter().map(|(links, _)| links).filter(|links| related.has_any(links));
        let links = own.iter().flat_map(|row| row.document.links()).chain(of_partners.flatten()).cloned();
        let is_incident =
            |link: &LinkTarget| matches!(link, LinkTarget::Record(id) if id.kind() == RecordKind::Incident);
        let mut incidents =
            BTreeSet::from_iter(links.chain(selection.records().map(LinkTarget::Record)).filter(is_incident));
        let hidden = self.hidden_among(person, &Vec::from_iter(incidents.iter().cloned())).await?;
        incidents.retain(|it| !hidden.contains(it));
        own.extend(self.own_linking_to(person, &incidents).await?);

        let (mut named, mut found) = (BTreeSet::from_iter(selection.records()), Vec::new());
        for row in own.iter().filter(|row| named.insert(row.id)) {
            let is_later = row.written > requested;
            let why = match (self.ensure_may_be_exhibit(row), related.has_any(row.document.links())) {
                (Err(_), _) => WhyOmitted::TakenBack,
                (Ok(()), false) => WhyOmitted::OnIncident,
                (Ok(()), true) if is_later => WhyOmitted::Later,
                (Ok(()), true) => WhyOmitted::NotSeen,
            };
            found.push(OmittedRecord::own(row, why, is_later));
        }
        let concerns = |links: &[LinkTarget]| related.has_any(links) || links.iter().any(|it| incidents.contains(it));
        found.extend(partners.iter().filter(|(links, _)| concerns(links)).map(|(_, view)| OmittedRecord {
            id: view.id(),
            version: view.version(),
            title: view.title(),
            marking: view.marking().clone(),
            why: WhyOmitted::OfPartner,
            is_later: matches!(view, RecordView::Received(copy) if copy.received > requested),
        }));
        Ok(found)
    }

    async fn own_linking_to(
        &self,
        person: &SpiffeId,
        targets: &BTreeSet<LinkTarget>,
    ) -> Result<Vec<StoredRecord>, AppError> {
        let targets = Vec::from_iter(targets.iter().cloned());
        let ids = self.store.records().linking_to(&targets).await.map_err(InternalError::Store)?;
        let mut rows = Vec::new();
        for step in Vec::from_iter(ids.into_iter().filter(|id| id.kind() == RecordKind::Evidence)).chunks(ROWS_PER_PAGE)
        {
            rows.extend(self.visible_rows(person, step).await?.into_values());
        }
        Ok(rows)
    }
}

/// An entry, and in their order those into which it was merged.
pub(super) fn with_successors(list: &ListState, entry: &EntryId) -> Vec<EntryId> {
    let merged_into = |id: &EntryId| match &list.entry(id)?.status {
        EntryStatus::Merged { into, .. } => Some(into.clone()),
        EntryStatus::Listed | EntryStatus::Delisted { .. } => None,
    };
    std::iter::successors(Some(entry.clone()), merged_into).collect()
}
