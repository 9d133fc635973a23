//! The table of where each state stands on some proposals and entries.
//!
//! INVARIANT: it is computed for each reader from the members' log and from the records that they may see, and is never
//! stored. So nothing that is hidden from them adds a row or changes a cell.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::audit::access::AccessedResource;
use comity_core::list::standing::{Progress, Stage, Step};
use comity_core::list::{Ballot, BallotId, BallotState, CaseId, EntryId, EntryStatus, ListState, Motion};
use comity_core::members::calendar::days_after;
use comity_core::members::roster::MemberStatus;
use comity_core::messages::task::Deadline;
use comity_core::records::document::LinkTarget;
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, Marking, MemberId, RecordId, SpiffeId, Timestamp, Violations};
use comity_names::without_accents;

use crate::ballots::reading::BallotReader;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::reading::consultations::{HeldProposal, KnownConsultation, UsedRecord};
use crate::records::reading::related::IncidentCases;
use crate::records::view::Outline;

/// The most rows of one table.
const ROWS_MAX: usize = if cfg!(test) { 2 } else { 1_000 };
/// For how many days a new entry is a row of the table without a filter.
const RECENT_DAYS: u32 = 30;

/// A row fits all that is given.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StandingFilter {
    pub incident: Option<RecordId>,
    /// A part of the primary name.
    pub name: String,
    pub proposer: Option<MemberId>,
    pub ids: Vec<CaseId>,
}

#[derive(Debug, Default)]
pub struct Standing {
    pub states: Vec<MemberId>,
    pub rows: Vec<StandingRow>,
    /// It covers all records of which something is shown.
    pub marking: Option<Marking>,
    pub incident_title: String,
    /// What is shown, for the access log.
    pub touched: Vec<AccessedResource>,
}

#[derive(Debug)]
pub struct StandingRow {
    pub proposal: RecordId,
    /// The entry that the proposal has created, or is to amend.
    pub entry: Option<EntryId>,
    pub is_amendment: bool,
    pub subject: String,
    pub stage: Stage,
    /// In the order of the states.
    pub steps: Vec<Step>,
    pub awaited: BTreeSet<MemberId>,
    pub due: Option<Deadline>,
}

/// A proposal that can become a row. An adopted amendment is none, because its entry has a row.
struct Candidate {
    proposal: RecordId,
    ballot: Option<BallotId>,
    created: Option<EntryId>,
    amends: Option<EntryId>,
    /// The digest of its entry's text, or of that of its open ballot.
    digest: Option<Hex32>,
    /// Whether it is a row without a filter, unless it turns out to be a draft.
    is_current: bool,
}

impl BallotReader {
    /// Where each state stands on the proposals and entries that a filter selects.
    ///
    /// # Errors
    /// The person may not see the incident, too many rows fit, or a store cannot be read.
    #[boxed]
    pub async fn standing(&self, person: &SpiffeId, filter: &StandingFilter) -> Result<Standing, AppError> {
        let now = comity_system::now();
        let incident = match filter.incident {
            Some(id) => {
                Some(self.record_reader.incident_cases(person, id).await?.ok_or(AppError::NotFound("incident"))?)
            }
            None => None,
        };
        let held = self.record_reader.held_proposals(person).await?;
        let mut candidates = self.consensus.read(|list| candidates(list, &held, now));
        candidates.retain(|candidate| filter.may_select(candidate));
        let selected = self.select(candidates, &held, filter, incident.as_ref()).await?;

        let mut table = Standing { states: self.consensus.read(states), ..Standing::default() };
        let partners: Vec<MemberId> = table.states.iter().copied().filter(|it| *it != self.members.member()).collect();
        let records: Vec<&UsedRecord> =
            selected.iter().filter_map(|(it, _)| Some(&held.get(&it.proposal)?.record)).collect();
        let mut consultations = self.record_reader.consultations(person, &records, &partners).await?;
        for (candidate, subject) in selected {
            let known = consultations.remove(&candidate.proposal).unwrap_or_default();
            let row = self.consensus.read(|list| row(list, &candidate, subject, &known, &table.states, now));
            if row.stage == Stage::Draft && *filter == StandingFilter::default() {
                continue;
            }
            let record = held.get(&candidate.proposal).map(|proposal| &proposal.record);
            record.into_iter().chain(known.used.values()).for_each(|record| table.note(record));
            let public_id =
                candidate.created.as_ref().map(EntryId::to_string).or(candidate.ballot.map(|id| id.to_string()));
            table.touched.extend(public_id.map(|id| AccessedResource::resource(id).by("name")));
            incident.iter().filter_map(|it| candidate.linking_evidence(it)).for_each(|marking| table.cover(marking));
            table.rows.push(row);
        }
        if table.rows.len() > ROWS_MAX {
            let count = table.rows.len();
            let problem = format!("{count} proposals and entries fit, and a table has {ROWS_MAX}: select fewer");
            return Err(Violations::one("name", FieldProblem::TooMany { max: ROWS_MAX }.explained(problem)).into());
        }
        if let Some(IncidentCases { incident, .. }) = &incident {
            table.note(&UsedRecord::of(incident));
            table.incident_title = if incident.is_taken_back() { String::new() } else { incident.title() };
        }
        table.rows.sort_by_cached_key(|row| (without_accents(&row.subject), row.is_amendment, row.proposal));
        Ok(table)
    }

    /// The candidates whose texts fit the filter, each with its subject's name.
    async fn select(
        &self,
        candidates: Vec<Candidate>,
        held: &BTreeMap<RecordId, HeldProposal>,
        filter: &StandingFilter,
        incident: Option<&IncidentCases>,
    ) -> Result<Vec<(Candidate, String)>, AppError> {
        let digests: Vec<Hex32> = candidates.iter().filter_map(|candidate| candidate.digest).collect();
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let name = without_accents(filter.name.trim());
        let mut selected = Vec::new();
        for candidate in candidates {
            let tabled = candidate.digest.and_then(|digest| PublicPart::from_json(&texts.get(&digest)?.bytes).ok());
            let tabled = tabled.map(|text| Outline::of(&text.subject, &text.incidents));
            // A text that the members have erased is not shown from its proposal.
            let own = held.get(&candidate.proposal).filter(|_| candidate.created.is_none());
            let text = tabled.as_ref().or(own.map(|proposal| &proposal.text));
            let subject = text.map(|text| text.name.as_str()).unwrap_or_default();
            let is_of = |incident: &IncidentCases| {
                text.is_some_and(|text| incident.is_among(&text.incidents))
                    || candidate.linking_evidence(incident).is_some()
            };
            if without_accents(subject).contains(&name) && incident.is_none_or(is_of) {
                selected.push((candidate, subject.to_owned()));
            }
        }
        Ok(selected)
    }
}

impl Standing {
    fn note(&mut self, record: &UsedRecord) {
        self.touched.push(AccessedResource::record(record.id, Some(record.version)).by("title"));
        self.cover(&record.marking);
    }

    fn cover(&mut self, marking: &Marking) {
        self.marking = Some(self.marking.as_ref().map_or_else(|| marking.clone(), |own| own.combine(marking)));
    }
}

impl StandingFilter {
    /// Whether a candidate fits, as far as that is known without its text.
    fn may_select(&self, candidate: &Candidate) -> bool {
        let is_named = |id: &CaseId| match id {
            CaseId::Proposal(proposal) => *proposal == candidate.proposal,
            CaseId::Ballot(ballot) => candidate.ballot == Some(*ballot),
            CaseId::Entry(entry) => candidate.entry() == Some(entry),
        };
        (candidate.is_current || *self != Self::default())
            && self.proposer.is_none_or(|proposer| proposer == candidate.proposal.originator())
            && (self.ids.is_empty() || self.ids.iter().any(is_named))
    }
}

impl Candidate {
    fn entry(&self) -> Option<&EntryId> {
        self.created.as_ref().or(self.amends.as_ref())
    }

    /// The marking of evidence that links it to an incident.
    fn linking_evidence<'a>(&self, incident: &'a IncidentCases) -> Option<&'a Marking> {
        let by_entry = || incident.linked.get(&LinkTarget::Entry(self.entry()?.clone()));
        incident.linked.get(&LinkTarget::Record(self.proposal)).or_else(by_entry)
    }
}

fn states(list: &ListState) -> Vec<MemberId> {
    let voting = list.roster().iter().filter(|state| state.row.voting && state.status != MemberStatus::Expelled);
    voting.map(|state| state.row.member).collect()
}

/// The entries, the open ballots on texts, and the other proposals that the reader holds.
fn candidates(list: &ListState, held: &BTreeMap<RecordId, HeldProposal>, now: Timestamp) -> Vec<Candidate> {
    let mut last_ballots = BTreeMap::<RecordId, &Ballot>::new();
    for (proposal, ballot) in list.ballots().filter_map(|ballot| Some((ballot.proposal()?, ballot))) {
        let last = last_ballots.entry(proposal).or_insert(ballot);
        *last = list.ballot_of(proposal).unwrap_or(if ballot.number > last.number { ballot } else { last });
    }
    let adopted = list.ballots().filter(|ballot| matches!(ballot.state, BallotState::Adopted(_)));
    let delistings = adopted.filter(|ballot| matches!(ballot.motion, Motion::Delist { .. }));
    let delistings: BTreeMap<&EntryId, BallotId> =
        delistings.filter_map(|it| Some((it.motion.entry()?, it.id))).collect();
    let is_merged = |status: &EntryStatus| matches!(status, EntryStatus::Merged { .. });
    // INVARIANT: an annulled entry has no name, even before its text is erased.
    let entries = list.entries_after(None).filter(|entry| !is_merged(&entry.status) && !list.is_annulled(&entry.id));
    let entries = entries.map(|entry| Candidate {
        proposal: entry.proposal,
        ballot: Some(delistings.get(&entry.id).copied().unwrap_or(entry.ballot)),
        created: Some(entry.id.clone()),
        amends: None,
        digest: (!list.is_without_text(&entry.id)).then_some(entry.public_part),
        is_current: entry.is_listed() && days_after(entry.listed_at, RECENT_DAYS) > now,
    });
    let open = list.open_ballots().filter_map(Ballot::proposal);
    let others: BTreeSet<RecordId> = open.chain(held.keys().copied()).collect();
    let others = others.into_iter().filter_map(|proposal| {
        let ballot = last_ballots.get(&proposal).copied();
        let tabled_for = ballot.filter(|it| matches!(it.motion, Motion::Amend { .. })).and_then(|it| it.motion.entry());
        let amends = tabled_for.or(held.get(&proposal).and_then(|it| it.amends.as_ref())).cloned();
        let is_adopted = ballot.is_some_and(|ballot| matches!(ballot.state, BallotState::Adopted(_)));
        let is_too_late = amends.as_ref().and_then(|id| list.entry(id)).is_some_and(|entry| !entry.is_listed());
        (!is_adopted && !is_too_late).then(|| Candidate {
            proposal,
            ballot: ballot.map(|ballot| ballot.id),
            created: None,
            amends,
            digest: ballot.filter(|ballot| ballot.is_open()).map(|ballot| ballot.public_part),
            is_current: ballot.is_none_or(Ballot::is_open),
        })
    });
    entries.chain(others).collect()
}

fn row(
    list: &ListState,
    candidate: &Candidate,
    subject: String,
    known: &KnownConsultation,
    states: &[MemberId],
    now: Timestamp,
) -> StandingRow {
    let ballot = candidate.ballot.and_then(|id| list.ballot(&id));
    let entry = candidate.created.as_ref().and_then(|id| list.entry(id));
    let progress = Progress { proposer: candidate.proposal.originator(), consultation: &known.states, ballot, entry };
    let awaited = progress.awaited();
    let due = match ballot {
        Some(ballot) => ballot.due().map(Deadline::At),
        None => known.reply_by.filter(|_| !awaited.is_empty()).map(Deadline::Day),
    };
    StandingRow {
        proposal: candidate.proposal,
        entry: candidate.entry().cloned(),
        is_amendment: candidate.amends.is_some(),
        subject,
        stage: progress.stage(),
        steps: states.iter().map(|state| progress.step(*state, now)).collect(),
        awaited,
        due,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_node::{TestNode, operator};

    #[tokio::test]
    async fn drafts_count_towards_the_limit_only_where_they_are_rows() {
        let node = TestNode::new().await;
        for _ in 0..=ROWS_MAX {
            node.draft().await;
        }
        let table = node.ballots.reader.standing(&operator(), &StandingFilter::default()).await.unwrap();
        assert_eq!(table.rows.len(), 0);
        let by_name = StandingFilter { name: "doe".to_owned(), ..StandingFilter::default() };
        let refused = node.ballots.reader.standing(&operator(), &by_name).await.unwrap_err();
        assert!(refused.to_string().contains("select fewer"), "{refused}");
    }
}
