//! Where each state stands on some proposals and entries, as far as the caller is cleared.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::standing::{Stage, Step};
use comity_core::list::{CaseId, EntryId};
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::connection::Node;
use crate::day::end_of;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_all, parse_optional, text_or_empty};

/// A row fits all that is given. Without anything, the rows are those in progress.
#[derive(Debug, Clone, Default)]
pub struct StandingFilter {
    pub incident: Option<RecordId>,
    /// A part of the primary name.
    pub name: String,
    pub proposer: Option<MemberId>,
    pub ids: Vec<CaseId>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Standing {
    pub states: Vec<MemberId>,
    pub rows: Vec<StandingRow>,
    /// A marking that covers all that is shown, in one line. Empty if no record is.
    pub banner: String,
    pub incident_title: String,
}

#[derive(Debug, Clone, Serialize)]
pub struct StandingRow {
    pub proposal: RecordId,
    /// The entry that the proposal has created, or is to amend.
    pub entry: Option<EntryId>,
    pub is_amendment: bool,
    /// Empty if its text is not available.
    pub subject: String,
    pub stage: Stage,
    pub steps: BTreeMap<MemberId, Step>,
    /// The states whose opinion or vote is awaited.
    pub awaited: BTreeSet<MemberId>,
    pub due_time: Option<Timestamp>,
    /// The last day, if the deadline is a day.
    pub due_day: Option<Date>,
}

impl Standing {
    pub async fn get(node: &Node, filter: &StandingFilter) -> Result<Self, CallError> {
        let request = v1::GetStandingRequest {
            incident: text_or_empty(filter.incident),
            name: filter.name.clone(),
            proposer: text_or_empty(filter.proposer),
            ids: filter.ids.iter().map(ToString::to_string).collect(),
        };
        let v1::Standing { states, rows, banner, incident_title } =
            node.cases().get_standing(request).await?.into_inner();
        let states: Vec<MemberId> = parse_all("states", &states)?;
        let rows = rows.into_iter().map(|row| StandingRow::read(row, &states)).collect::<Result<_, _>>()?;
        Ok(Self { states, rows, banner, incident_title })
    }

    /// The row whose deadline comes next. If all have passed, the one whose deadline passed last.
    pub fn next_due(&self, now: Timestamp, zone: &TimeZone) -> Option<&StandingRow> {
        let dated = self.rows.iter().filter_map(|row| Some((row.deadline(zone)?, row)));
        let coming = dated.clone().filter(|(due, _)| *due > now).min_by_key(|(due, _)| *due);
        coming.or_else(|| dated.max_by_key(|(due, _)| *due)).map(|(_, row)| row)
    }

    /// The states whose opinion or vote is awaited, each with the number of such rows.
    pub fn awaited(&self) -> BTreeMap<MemberId, usize> {
        counts(self.rows.iter().flat_map(|row| &row.awaited))
    }

    /// The states that have no measure on a listed entry, each with the number of such rows.
    pub fn without_measure(&self) -> BTreeMap<MemberId, usize> {
        let cells = self.rows.iter().filter(|row| row.stage == Stage::Listed).flat_map(|row| &row.steps);
        counts(cells.filter(|(_, step)| **step != Step::Measure).map(|(state, _)| state))
    }
}

fn counts<'a>(states: impl Iterator<Item = &'a MemberId>) -> BTreeMap<MemberId, usize> {
    let mut counts = BTreeMap::new();
    states.for_each(|state| *counts.entry(*state).or_default() += 1);
    counts
}

impl StandingRow {
    /// The deadline, for a reader in this time zone. A day ends there.
    pub fn deadline(&self, zone: &TimeZone) -> Option<Timestamp> {
        end_of(self.due_day, zone).or(self.due_time)
    }

    /// The number of its entry once it is listed, and until then the id of its proposal.
    pub fn id(&self) -> String {
        let entry = self.entry.as_ref().filter(|_| !self.is_amendment);
        entry.map_or_else(|| self.proposal.to_string(), EntryId::to_string)
    }

    pub fn step(&self, state: MemberId) -> Step {
        self.steps.get(&state).copied().unwrap_or(Step::NotKnown)
    }

    fn read(row: v1::StandingRow, states: &[MemberId]) -> Result<Self, CallError> {
        let steps = row.steps.iter().map(|step| step.parse().unwrap_or(Step::NotKnown));
        Ok(Self {
            proposal: parse("proposal", &row.proposal)?,
            entry: parse_optional("entry", &row.entry)?,
            is_amendment: row.is_amendment,
            stage: row.stage.parse().unwrap_or(Stage::Unknown),
            steps: states.iter().copied().zip(steps).collect(),
            awaited: parse_all("awaited", &row.awaited)?.into_iter().collect(),
            due_time: instant(row.due_time.as_ref()),
            due_day: parse_optional("due_day", &row.due_day)?,
            subject: row.subject,
        })
    }
}
