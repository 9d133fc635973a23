//! The evidence that concerns a dossier and is not in it.
//!
//! INVARIANT: it is worked out for each reader from what they may see, and none of it is stored or counted for others.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{CaseId, CaseIndex};
use comity_core::messages::news::may_precede;
use comity_core::records::document::LinkTarget;
use comity_core::sharing::dossier::{Omission, Selection, WhyOmitted};
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;
use comity_store::records::StoredRecord;
use comity_store::records::markings::MarkedVersion;

use crate::boxed::boxed;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::records::reading::related::{Related, link_targets};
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
    /// The partners' evidence.
    partners: Vec<RecordView>,
    /// When the person could first know of each copy that it links to. Such a link comes together with the copy.
    arrivals: BTreeMap<RecordId, Timestamp>,
    /// The links that edits have removed from own evidence.
    dropped: Vec<(RecordId, LinkTarget)>,
}

impl OtherLinks {
    /// Whether a partner's evidence, or a copy that it links to, has arrived after a time.
    fn has_come_since(&self, time: Timestamp, links: &[LinkTarget], evidence: &RecordView) -> bool {
        matches!(evidence, RecordView::Received(copy) if copy.received > time)
            || records_among(links).any(|id| self.arrivals.get(&id).is_some_and(|arrival| *arrival > time))
    }
}

/// What evidence must link to, to concern a dossier.
struct Scope {
    /// The entry, and what it came from.
    related: Related,
    /// Those of them that it certainly had at the request. A merger or an amendment brings others, with their evidence.
    at_request: BTreeSet<LinkTarget>,
    /// The incidents of the evidence on those, each with whether it has only come in since the request.
    incidents: BTreeMap<LinkTarget, bool>,
    requested: Timestamp,
}

impl Scope {
    /// Adds the incidents among one record's links.
    fn add_incidents(&mut self, links: &[LinkTarget], is_new: bool) {
        for incident in records_among(links).filter(|id| id.kind() == RecordKind::Incident) {
            *self.incidents.entry(LinkTarget::Record(incident)).or_insert(true) &= is_new;
        }
    }

    fn has(&self, link: &LinkTarget) -> bool {
        self.related.targets.contains(link) || self.incidents.contains_key(link)
    }

    fn has_any(&self, links: &[LinkTarget]) -> bool {
        links.iter().any(|link| self.has(link))
    }

    /// Whether evidence with these links concerns the dossier now, and did not at the request.
    fn has_only_since_request(&self, links: &[LinkTarget]) -> bool {
        let had_incident = links.iter().any(|link| self.incidents.get(link) == Some(&false));
        self.has_any(links) && !self.was_on_entry(links) && !had_incident
    }

    fn was_on_entry(&self, links: &[LinkTarget]) -> bool {
        links.iter().any(|link| self.at_request.contains(link))
    }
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
        let partners = self.record_reader.all_of(person, RecordKind::Evidence, &|_| true, Position::RECEIVED).await?;
        let links: Vec<LinkTarget> = partners.iter().flat_map(RecordView::links).collect();
        let linked: BTreeSet<RecordId> = records_among(&links).collect();
        let linked = linked.into_iter().filter(|id| id.originator() != self.members.member());
        let mut arrivals = BTreeMap::new();
        for step in Vec::from_iter(linked).chunks(ROWS_PER_PAGE) {
            for (id, history) in self.store.markings().histories(step).await.map_err(InternalError::Store)? {
                let is_cleared =
                    |it: &&MarkedVersion| self.policies.is_cleared(person, id.originator(), &it.marking, it.since);
                arrivals.extend(history.iter().find(is_cleared).map(|first| (id, first.since)));
            }
        }
        Ok(OtherLinks { partners, arrivals, dropped: self.record_notes.dropped_links(person).await? })
    }

    /// The evidence that is or was on the entry, or on an incident that such evidence links to, and is no exhibit.
    pub(super) async fn omissions(
        &self,
        person: &SpiffeId,
        selection: &Selection,
        requested: Timestamp,
        other: &OtherLinks,
    ) -> Result<Vec<OmittedRecord>, AppError> {
        let related = self.record_reader.related(person, &LinkTarget::Entry(selection.entry.clone()), None).await?;
        let on_entry = self.linking_to(related.targets.iter().cloned().collect()).await?;
        let mut own = self.all_visible(person, on_entry).await?;
        own.retain(|row| related.has_by(row.id, row.document.links()));
        let partners: Vec<_> = other.partners.iter().map(|copy| (related.void.without(copy), copy)).collect();

        let is_earlier = |list_time| !may_precede(requested, list_time);
        let asked = CaseId::Entry(selection.entry.clone());
        let at_request = self.consensus.read(|list| link_targets(CaseIndex::by(list, &is_earlier).case(&asked)));
        let at_request = at_request.into_iter().filter(|target| related.targets.contains(target)).collect();

        let mut scope = Scope { related, at_request, incidents: BTreeMap::new(), requested };
        for row in &own {
            let links = row.document.links();
            scope.add_incidents(links, row.written > requested || !scope.was_on_entry(links));
        }
        for (links, copy) in &partners {
            if scope.related.has_any(links) {
                scope.add_incidents(links, other.has_come_since(requested, links, copy) || !scope.was_on_entry(links));
            }
        }
        scope.add_incidents(&Vec::from_iter(selection.records().map(LinkTarget::Record)), false);
        let incidents = Vec::from_iter(scope.incidents.keys().cloned());
        for hidden in self.record_visibility.hidden_among(person, &incidents).await? {
            scope.incidents.remove(&hidden);
        }

        let left_out = BTreeMap::from_iter(selection.left_out.iter().map(|omitted| (omitted.record, &omitted.why)));
        let mut others = self.linking_to(scope.incidents.keys().cloned().collect()).await?;
        let dropped = other.dropped.iter().filter(|(id, link)| scope.has(link) && !scope.related.void.has(*id, link));
        others.extend(dropped.map(|(id, _)| id));
        others.extend(left_out.keys());
        own.extend(self.all_visible(person, others).await?);

        let mut seen = BTreeSet::from_iter(selection.exhibits.iter().map(|exhibit| exhibit.record));
        let mut found = Vec::new();
        for row in &own {
            if seen.insert(row.id) {
                found.push(self.own_omission(row, &scope, left_out.get(&row.id).copied()));
            }
        }
        for (links, copy) in partners.iter().filter(|(links, _)| scope.has_any(links)) {
            found.push(OmittedRecord {
                id: copy.id(),
                version: copy.version(),
                title: copy.title(),
                marking: copy.marking().clone(),
                why: WhyOmitted::OfPartner,
                is_later: other.has_come_since(requested, links, copy) || scope.has_only_since_request(links),
            });
        }
        Ok(found)
    }

    /// `stated` is why the request has left the record out, if it names the record.
    fn own_omission(&self, row: &StoredRecord, scope: &Scope, stated: Option<&Omission>) -> OmittedRecord {
        let links = row.document.links();
        let is_later = row.written > scope.requested || (stated.is_none() && scope.has_only_since_request(links));
        let why = match stated {
            Some(Omission::Unlinked) | None if self.ensure_may_be_exhibit(row).is_err() => WhyOmitted::TakenBack,
            Some(Omission::Unlinked) | None if !scope.has_any(links) => WhyOmitted::Unlinked,
            Some(Omission::Unlinked) | None if !scope.related.has_any(links) => WhyOmitted::OnIncident,
            Some(Omission::Unlinked) | None if is_later => WhyOmitted::Later,
            Some(why) => WhyOmitted::from(why),
            None => WhyOmitted::NotSeen,
        };
        OmittedRecord {
            id: row.id,
            version: row.version,
            title: row.document.title(),
            marking: row.document.marking().clone(),
            why,
            is_later,
        }
    }

    async fn linking_to(&self, targets: Vec<LinkTarget>) -> Result<BTreeSet<RecordId>, AppError> {
        Ok(self.store.records().linking_to(&targets).await.map_err(InternalError::Store)?)
    }

    async fn all_visible(&self, person: &SpiffeId, ids: BTreeSet<RecordId>) -> Result<Vec<StoredRecord>, AppError> {
        let mut rows = Vec::new();
        for step in Vec::from_iter(ids).chunks(ROWS_PER_PAGE) {
            rows.extend(self.record_visibility.visible_rows(person, step).await?.into_values());
        }
        Ok(rows)
    }
}

fn records_among(links: &[LinkTarget]) -> impl Iterator<Item = RecordId> {
    links.iter().filter_map(|link| if let LinkTarget::Record(id) = link { Some(*id) } else { None })
}
