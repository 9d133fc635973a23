//! The evidence and the incidents that belong to a record or an entry.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{Case, CaseId, CaseIndex};
use comity_core::records::document::{LinkTarget, ReadBody};
use comity_core::records::proposal::IncidentMention;
use comity_core::subjects::attack;
use comity_core::{Marking, RecordId, RecordKind, SpiffeId};

use crate::error::{AppError, InternalError};
use crate::policies::annulled::Amends;
use crate::records::notes::early_links::VoidLinks;
use crate::records::reading::RecordReader;
use crate::records::view::{RecordFilter, RecordView};
use crate::records::{Position, ROWS_PER_PAGE};

/// INVARIANT: nothing belongs through a record that the person may not know of.
#[derive(Debug)]
pub(crate) struct Related {
    about: LinkTarget,
    /// Evidence belongs if it links to one of these.
    pub(crate) targets: BTreeSet<LinkTarget>,
    pub(crate) void: VoidLinks,
    incidents: BTreeSet<RecordId>,
    /// Set if an incident's proposals are asked for.
    of_incident: Option<IncidentCases>,
    /// No other own record of the kind that was asked for belongs. `None` if all must be read to know that.
    pub(super) own_candidates: Option<BTreeSet<RecordId>>,
}

/// What makes a case belong to an incident.
#[derive(Debug)]
pub(crate) struct IncidentCases {
    pub(crate) incident: RecordView,
    /// `None` if only the incident's existence was released.
    attack: Option<IncidentMention>,
    /// What its evidence also links to, each with the marking of that evidence.
    pub(crate) linked: BTreeMap<LinkTarget, Marking>,
}

impl IncidentCases {
    pub(crate) fn is_among(&self, cited: &[IncidentMention]) -> bool {
        self.attack.as_ref().is_some_and(|own| cited.iter().any(|mention| attack::is_same(own, mention)))
    }

    fn has(&self, record: &RecordView) -> bool {
        self.linked.contains_key(&LinkTarget::Record(record.id()))
            || record.outline().is_some_and(|text| self.is_among(&text.incidents))
    }
}

impl Related {
    pub(crate) fn has(&self, record: &RecordView) -> bool {
        record.about().is_some_and(|answered| LinkTarget::Record(answered) == self.about)
            || self.incidents.contains(&record.id())
            || self.of_incident.as_ref().is_some_and(|cases| cases.has(record))
            || self.has_any(&self.void.without(record))
    }

    /// Whether one of these links of an own record, in any of its versions, makes it belong.
    pub(crate) fn has_by(&self, record: RecordId, links: &[LinkTarget]) -> bool {
        links.iter().any(|link| self.targets.contains(link) && !self.void.has(record, link))
    }

    pub(crate) fn has_any(&self, links: &[LinkTarget]) -> bool {
        links.iter().any(|link| self.targets.contains(link))
    }
}

impl RecordReader {
    /// Incidents are found only if `kind` asks for them, because the evidence must be read for that.
    pub(crate) async fn related(
        &self,
        person: &SpiffeId,
        about: &LinkTarget,
        kind: Option<RecordKind>,
    ) -> Result<Related, AppError> {
        let targets = match about {
            LinkTarget::Record(_) => vec![about.clone()],
            LinkTarget::Entry(entry) => {
                self.consensus.read(|list| link_targets(Case::of(list, &CaseId::Entry(entry.clone()))))
            }
        };
        let hidden = self.visibility.hidden_among(person, &targets).await?;
        let void = self.notes.void_links(&targets).await?;
        let targets = targets.into_iter().filter(|target| !hidden.contains(target)).collect();
        let mut related = Related {
            about: about.clone(),
            targets,
            void,
            incidents: BTreeSet::new(),
            of_incident: None,
            own_candidates: None,
        };
        if let (Some(RecordKind::Proposal), LinkTarget::Record(id)) = (kind, about)
            && id.kind() == RecordKind::Incident
            && hidden.is_empty()
        {
            related.of_incident = self.incident_cases(person, *id).await?;
        }
        if kind == Some(RecordKind::Evidence) {
            related.own_candidates = Some(self.own_linking_to(&related.targets).await?);
        }
        if kind == Some(RecordKind::Incident) {
            let evidence = self.evidence_linking_to(person, &related.targets).await?;
            let in_force = evidence.iter().filter(|it| !it.is_taken_back() && related.has(it));
            related.incidents = in_force.flat_map(RecordView::incidents).collect();
            related.own_candidates = Some(related.incidents.clone());
        }
        Ok(related)
    }

    /// `None` if the person may not see the incident.
    pub(crate) async fn incident_cases(
        &self,
        person: &SpiffeId,
        id: RecordId,
    ) -> Result<Option<IncidentCases>, AppError> {
        let Some(incident) = self.visible_if_any(person, id).await? else { return Ok(None) };
        let attack = match incident.body().filter(|_| !incident.is_taken_back()) {
            Some(ReadBody::Incident(it)) => Some(IncidentMention::new(it.date, it.place, it.country, None)),
            _ => None,
        };
        let mut evidence = self.evidence_linking_to(person, &[LinkTarget::Record(id)].into()).await?;
        evidence.retain(|record| !record.is_taken_back());
        let mut linked = BTreeMap::<LinkTarget, Marking>::new();
        for (record, links) in self.with_known_links(person, evidence, &|_| true).await? {
            for link in links {
                linked.entry(link).or_insert_with(|| record.marking().clone());
            }
        }
        Ok(Some(IncidentCases { incident, attack, linked }))
    }

    /// The own and received evidence in force on these targets, each with those of its links to them that count and
    /// that the person may know of.
    pub(crate) async fn evidence_on(
        &self,
        person: &SpiffeId,
        targets: &BTreeSet<LinkTarget>,
    ) -> Result<Vec<(RecordView, Vec<LinkTarget>)>, AppError> {
        let mut evidence = self.evidence_linking_to(person, targets).await?;
        evidence.retain(|record| !record.is_taken_back());
        self.with_known_links(person, evidence, &|link| targets.contains(link)).await
    }

    /// The received evidence, each with those of its links that count and that the person may know of.
    pub(crate) async fn received_evidence(
        &self,
        person: &SpiffeId,
    ) -> Result<Vec<(RecordView, Vec<LinkTarget>)>, AppError> {
        let evidence = self.all_of(person, RecordKind::Evidence, &|_| true, Position::RECEIVED).await?;
        self.with_known_links(person, evidence, &|_| true).await
    }

    /// The evidence that the person may see, and that has a link to one of these, whether or not that link counts.
    async fn evidence_linking_to(
        &self,
        person: &SpiffeId,
        targets: &BTreeSet<LinkTarget>,
    ) -> Result<Vec<RecordView>, AppError> {
        let own = self.own_rows_among(person, &self.own_linking_to(targets).await?, None, usize::MAX).await?;
        let mut evidence = Vec::from_iter(own.into_iter().map(|(_, record)| record));
        evidence.retain(|record| self.visibility.may_see_view(person, record));
        self.add_parties(person, evidence.iter_mut().filter_map(RecordView::as_own_mut).collect()).await?;
        let has_link = |record: &RecordView| record.links().iter().any(|link| targets.contains(link));
        evidence.extend(self.all_of(person, RecordKind::Evidence, &has_link, Position::RECEIVED).await?);
        Ok(evidence)
    }

    async fn own_linking_to(&self, targets: &BTreeSet<LinkTarget>) -> Result<BTreeSet<RecordId>, AppError> {
        let ids = self.store.records().linking_to(&Vec::from_iter(targets.iter().cloned())).await;
        Ok(ids.map_err(InternalError::Store)?.into_iter().filter(|id| id.kind() == RecordKind::Evidence).collect())
    }

    async fn with_known_links(
        &self,
        person: &SpiffeId,
        evidence: Vec<RecordView>,
        is_wanted: &(dyn Fn(&LinkTarget) -> bool + Sync),
    ) -> Result<Vec<(RecordView, Vec<LinkTarget>)>, AppError> {
        let targets: BTreeSet<LinkTarget> = evidence.iter().flat_map(RecordView::links).filter(is_wanted).collect();
        let targets: Vec<LinkTarget> = targets.into_iter().collect();
        let hidden = self.visibility.hidden_among(person, &targets).await?;
        let void = self.notes.void_links(&targets).await?;
        let linked = evidence.into_iter().filter_map(|record| {
            let mut links = void.without(&record);
            links.retain(|link| is_wanted(link) && !hidden.contains(link));
            (!links.is_empty()).then_some((record, links))
        });
        Ok(linked.collect())
    }

    /// These ids, and all others of their cases, with those of the amendments that are only drafted.
    ///
    /// INVARIANT: no reference is followed to a record that the person may not know of.
    pub(crate) async fn known_ids_of_cases(
        &self,
        person: &SpiffeId,
        of: &[CaseId],
    ) -> Result<BTreeSet<String>, AppError> {
        let mut ids = of.to_vec();
        self.consensus.read(|list| {
            let index = CaseIndex::new(list);
            of.iter().for_each(|id| ids.extend(index.case(id).ids()));
        });
        let named: BTreeSet<String> = ids.iter().map(CaseId::to_string).collect();
        for (draft, Amends { entry }) in self.notes.all_notes().await? {
            ids.extend(draft.parse::<CaseId>().ok().filter(|_| named.contains(&entry.to_string())));
        }
        let record = |id: &CaseId| if let CaseId::Proposal(id) = id { Some(LinkTarget::Record(*id)) } else { None };
        let hidden = self.visibility.hidden_among(person, &Vec::from_iter(ids.iter().filter_map(record))).await?;
        let known = ids.iter().filter(|id| record(id).is_none_or(|record| !hidden.contains(&record)));
        Ok(known.map(CaseId::to_string).collect())
    }

    /// Own or received records of a base kind that are wanted, and that the person may see. `is_wanted` cannot ask
    /// which parties see an own record.
    pub(crate) async fn all_of(
        &self,
        person: &SpiffeId,
        kind: RecordKind,
        is_wanted: &(dyn Fn(&RecordView) -> bool + Sync),
        mut place: Position,
    ) -> Result<Vec<RecordView>, AppError> {
        let mut found = Vec::new();
        loop {
            let rows = self.rows_without_parties(person, &RecordFilter::of_kind(kind), place).await?;
            place.below = rows.get(ROWS_PER_PAGE - 1).map(|(position, _)| *position);
            found.extend(
                rows.into_iter()
                    .map(|(_, record)| record)
                    .filter(|record| is_wanted(record) && self.visibility.may_see_view(person, record)),
            );
            if place.below.is_none() {
                self.add_parties(person, found.iter_mut().filter_map(RecordView::as_own_mut).collect()).await?;
                return Ok(found);
            }
        }
    }
}

/// What records link to, if they are filed under a case.
pub(crate) fn link_targets(case: Case<'_>) -> Vec<LinkTarget> {
    let entries = case.entries.into_iter().map(LinkTarget::Entry);
    entries.chain(case.proposals.into_iter().map(LinkTarget::Record)).collect()
}
