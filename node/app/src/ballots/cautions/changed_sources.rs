//! Warns of a tabling, a vote or a measure that may rest on what an official list has since withdrawn.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Choice, Measure, Motion};
use comity_core::subjects::subject::SourceRecord;
use comity_core::{RecordId, Timestamp};

use crate::ballots::cautions::BallotCautions;
use crate::ballots::cautions::commands::WithText;
use crate::error::{AppError, InternalError};

/// A ballot can be dated so much earlier than its tabling, and so before the import from which it was drafted.
const LIST_TIME_LAG_MICROS: i64 = 5 * 60 * 1_000_000;

/// What a command takes from official lists.
enum Reliance<'a> {
    /// The records that its text cites, as they were at this time.
    Text { records: &'a [SourceRecord], since: Timestamp, is_listing: bool },
    /// The record that a measure gives as its reference. `cited` are those of its entry.
    Measure { measure: &'a Measure, cited: &'a [SourceRecord] },
    /// Any of the records of the entry that gets a measure without a reference.
    Entry { cited: &'a [SourceRecord] },
}

impl BallotCautions {
    pub(super) async fn add_changed_sources(
        &self,
        commands: &[WithText<'_>],
        found: &mut [Vec<CautionCode>],
    ) -> Result<(), AppError> {
        let drafts: Vec<RecordId> = commands.iter().filter_map(draft_with_sources).collect();
        let created = self.store.records().creation_times(&drafts).await.map_err(InternalError::Store)?;
        let reliances: Vec<_> = commands.iter().map(|command| self.reliance(command, &created)).collect();
        if reliances.iter().all(Option::is_none) {
            return Ok(());
        }
        let lists = self.store.official_lists();
        let removed = lists.removed().await.map_err(InternalError::Store)?;
        let changed = match reliances.iter().flatten().filter_map(Reliance::since).min() {
            Some(oldest) => lists.changed_after(oldest).await.map_err(InternalError::Store)?,
            None => BTreeMap::new(),
        };
        for (reliance, found) in reliances.iter().zip(found) {
            let records = reliance.as_ref().map(|it| it.outdated(&removed, &changed)).unwrap_or_default();
            if !records.is_empty() {
                found.push(CautionCode::SourceChanged { records });
            }
        }
        Ok(())
    }

    fn reliance<'a>(
        &self,
        &(action, part): &WithText<'a>,
        created: &BTreeMap<RecordId, Timestamp>,
    ) -> Option<Reliance<'a>> {
        let records = part.map(|part| part.subject.source_records.as_slice()).unwrap_or_default();
        let since = match action {
            CommandAction::AttachMeasure { measure, .. } if measure.reference.is_some() => {
                return Some(Reliance::Measure { measure, cited: records });
            }
            _ if records.is_empty() => return None,
            CommandAction::AttachMeasure { .. } => return Some(Reliance::Entry { cited: records }),
            CommandAction::Table { proposal, .. } => *created.get(proposal)?,
            CommandAction::Vote { ballot, choice: Choice::Yes, .. } => {
                self.supported_by(action).filter(|it| matches!(it, Motion::List { .. } | Motion::Amend { .. }))?;
                let tabled = self.consensus.read(|list| Some(list.ballot(ballot)?.tabled_at))?;
                Timestamp::from_micros(tabled.as_micros() + LIST_TIME_LAG_MICROS)?
            }
            _ => return None,
        };
        // An amendment goes on citing a record that was removed long ago.
        let is_listing = matches!(self.supported_by(action), Some(Motion::List { .. }));
        Some(Reliance::Text { records, since, is_listing })
    }
}

impl Reliance<'_> {
    fn since(&self) -> Option<Timestamp> {
        if let Self::Text { since, .. } = self { Some(*since) } else { None }
    }

    fn outdated(&self, removed: &BTreeSet<SourceRecord>, changed: &BTreeMap<SourceRecord, Timestamp>) -> Vec<String> {
        match self {
            Self::Text { records, since, is_listing } => {
                let has_changed = |record| changed.get(record).is_some_and(|at| at > since);
                let is_outdated = |record| has_changed(record) || (*is_listing && removed.contains(record));
                records.iter().filter(|record| is_outdated(*record)).map(ToString::to_string).collect()
            }
            Self::Entry { cited } if cited.iter().all(|record| removed.contains(record)) => {
                cited.iter().map(ToString::to_string).collect()
            }
            Self::Entry { .. } => Vec::new(),
            Self::Measure { measure, cited } => {
                // A measure that was drafted from a record has the name of its list in its id.
                let id = measure.id.to_string();
                let is_of_its_list =
                    |record: &SourceRecord| cited.contains(record) || id.starts_with(record.list.as_str());
                let referred = removed.iter().filter(|record| measure.reference.as_deref() == Some(record.id.as_str()));
                referred.filter(|record| is_of_its_list(record)).map(ToString::to_string).collect()
            }
        }
    }
}

fn draft_with_sources((action, part): &WithText<'_>) -> Option<RecordId> {
    match action {
        CommandAction::Table { proposal, .. } if !(*part)?.subject.source_records.is_empty() => Some(*proposal),
        _ => None,
    }
}
