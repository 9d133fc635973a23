//! The evidence that concerns a dossier and is not in it.
//!
//! INVARIANT: it is worked out for each reader from what they may see, and none of it is stored or counted for others.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::document::LinkTarget;
use comity_core::dossier::{Omission, Selection, WhyOmitted};
use comity_core::list::{EntryId, EntryStatus, ListState};
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;
use comity_store::markings::MarkedVersion;
use comity_store::records::StoredRecord;

use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::records::view::RecordView;
use crate::records::{Position, ROWS_PER_PAGE};

#[derive(Debug, Clone)]
pub struct OmittedRecord {
    pub id: RecordId,
    pub version: VersionId,
    /// Empty if a partner has not released it.
    pub title: String,
    pub marking: Marking,
    pub why: WhyOmitted,
    /// Whether it came, changed or began to concern the dossier after the request.
    pub is_later: bool,
}

/// What one person may see of the links that the store has no index of.
pub(super) struct OtherLinks {
    /// The partners' evidence, each with its links.
    partners: Vec<(Vec<LinkTarget>, RecordView)>,
    /// When the person could first know of each copy that it links to. Such a link comes together with the copy.
    arrivals: BTreeMap<RecordId, Timestamp>,
    /// The links that edits have removed from own evidence.
    dropped: Vec<(RecordId, LinkTarget)>,
}

impl Dossiers {
    /// What the request leaves out, and what it does not name. The caller has checked that the person may see it.
    ///
    /// # Errors
    /// The store cannot be read, or the request waits and some evidence is damaged.
    #[boxed]
    pub async fn dossier_omissions(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        selection: &Selection,
    ) -> Result<Vec<OmittedRecord>, AppError> {
        let found = self.omissions(person, selection, approval.created, &self.other_links(person).await?).await?;
        if approval.decided.is_none() {
            self.ensure_no_damaged_evidence(person).await?;
        }
        Ok(found)
    }

    pub(super) async fn other_links(&self, person: &SpiffeId) -> Result<OtherLinks, AppError> {
        let partners = self.records.all_of(person, RecordKind::Evidence, &|_| true, Position::RECEIVED).await?;
        let partners = Vec::from_iter(partners.into_iter().map(|view| (view.links(), view)));
        let linked = BTreeSet::from_iter(partners.iter().flat_map(|(links, _)| records_among(links)));
        let linked = linked.into_iter().filter(|id| id.originator() != self.members.member());
        let mut arrivals = BTreeMap::new();
        for step in Vec::from_iter(linked).chunks(ROWS_PER_PAGE) {
            for (id, history) in self.store.markings().histories(step).await.map_err(InternalError::Store)? {
                let is_cleared =
                    |it: &&MarkedVersion| self.policies.is_cleared(person, id.originator(), &it.marking, it.since);
                arrivals.extend(history.iter().find(is_cleared).map(|first| (id, first.since)));
            }
        }
        Ok(OtherLinks { partners, arrivals, dropped: self.records.dropped_links(person).await? })
    }

    /// The evidence that is or was on the entry, or on an incident that such evidence links to, and is no exhibit.
    pub(super) async fn omissions(
        &self,
        person: &SpiffeId,
        selection: &Selection,
        requested: Timestamp,
        OtherLinks { partners, arrivals, dropped }: &OtherLinks,
    ) -> Result<Vec<OmittedRecord>, AppError> {
        let entry = self.consensus.read(|list| with_successors(list, &selection.entry).pop());
        let entry = LinkTarget::Entry(entry.unwrap_or_else(|| selection.entry.clone()));
        let related = self.records.related(person, &entry, None).await?;
        let mut own =
            self.all_visible(person, self.linking_to(related.targets.iter().cloned().collect()).await?).await?;
        let has_come = |links: &[LinkTarget], view: &RecordView| {
            matches!(view, RecordView::Received(copy) if copy.received > requested)
                || records_among(links).any(|id| arrivals.get(&id).is_some_and(|at| *at > requested))
        };

        let mut incidents = {
            let of_own = own.iter().map(|row| (row.document.links(), row.written > requested));
            let of_partners = partners.iter().filter(|(links, _)| related.has_any(links));
            let named = Vec::from_iter(selection.records().map(LinkTarget::Record));
            let all = of_own.chain(of_partners.map(|(links, view)| (&links[..], has_come(links, view))));
            incidents_of(all.chain([(&named[..], false)]))
        };
        let hidden = self.records.hidden_among(person, &Vec::from_iter(incidents.keys().cloned())).await?;
        incidents.retain(|incident, _| !hidden.contains(incident));
        let concerns = |link: &LinkTarget| related.targets.contains(link) || incidents.contains_key(link);
        let concerned_before =
            |link: &LinkTarget| related.targets.contains(link) || incidents.get(link) == Some(&false);
        let concerns_since = |links: &[LinkTarget]| links.iter().any(concerns) && !links.iter().any(concerned_before);

        let left_out = BTreeMap::from_iter(selection.left_out.iter().map(|it| (it.record, &it.why)));
        let mut others = self.linking_to(incidents.keys().cloned().collect()).await?;
        others.extend(dropped.iter().filter(|(_, link)| concerns(link)).map(|(id, _)| id).chain(left_out.keys()));
        own.extend(self.all_visible(person, others).await?);
        let (mut seen, mut found) = (BTreeSet::from_iter(selection.exhibits.iter().map(|it| it.record)), Vec::new());
        for row in own.iter().filter(|row| seen.insert(row.id)) {
            let (links, is_taken_back) = (row.document.links(), self.ensure_may_be_exhibit(row).is_err());
            let is_later = row.written > requested || (concerns_since(links) && !left_out.contains_key(&row.id));
            let why = match left_out.get(&row.id) {
                Some(Omission::Unlinked) | None if is_taken_back => WhyOmitted::TakenBack,
                Some(Omission::Unlinked) | None if !links.iter().any(concerns) => WhyOmitted::Unlinked,
                Some(Omission::Unlinked) | None if !related.has_any(links) => WhyOmitted::OnIncident,
                Some(Omission::Unlinked) | None if is_later => WhyOmitted::Later,
                Some(why) => WhyOmitted::from(*why),
                None => WhyOmitted::NotSeen,
            };
            let (title, marking) = (row.document.title(), row.document.marking().clone());
            found.push(OmittedRecord { id: row.id, version: row.version, title, marking, why, is_later });
        }
        let of_partners = partners.iter().filter(|(links, _)| links.iter().any(concerns));
        found.extend(of_partners.map(|(links, view)| OmittedRecord {
            id: view.id(),
            version: view.version(),
            title: view.title(),
            marking: view.marking().clone(),
            why: WhyOmitted::OfPartner,
            is_later: has_come(links, view) || concerns_since(links),
        }));
        Ok(found)
    }

    async fn linking_to(&self, targets: Vec<LinkTarget>) -> Result<BTreeSet<RecordId>, AppError> {
        Ok(self.store.records().linking_to(&targets).await.map_err(InternalError::Store)?)
    }

    async fn all_visible(&self, person: &SpiffeId, ids: BTreeSet<RecordId>) -> Result<Vec<StoredRecord>, AppError> {
        let mut rows = Vec::new();
        for step in Vec::from_iter(ids).chunks(ROWS_PER_PAGE) {
            rows.extend(self.records.visible_rows(person, step).await?.into_values());
        }
        Ok(rows)
    }
}

fn records_among(links: &[LinkTarget]) -> impl Iterator<Item = RecordId> {
    links.iter().filter_map(|link| if let LinkTarget::Record(id) = link { Some(*id) } else { None })
}

/// The incidents among some records' links, each with whether all records that link to it are new.
fn incidents_of<'a>(records: impl Iterator<Item = (&'a [LinkTarget], bool)>) -> BTreeMap<LinkTarget, bool> {
    let mut incidents = BTreeMap::new();
    for (links, is_new) in records {
        for link in links.iter().filter(|it| matches!(it, LinkTarget::Record(id) if id.kind() == RecordKind::Incident))
        {
            *incidents.entry(link.clone()).or_insert(true) &= is_new;
        }
    }
    incidents
}

/// An entry, and in their order those into which it was merged.
pub(crate) fn with_successors(list: &ListState, entry: &EntryId) -> Vec<EntryId> {
    let merged_into = |id: &EntryId| match &list.entry(id)?.status {
        EntryStatus::Merged { into, .. } => Some(into.clone()),
        EntryStatus::Listed | EntryStatus::Delisted { .. } => None,
    };
    std::iter::successors(Some(entry.clone()), merged_into).collect()
}
