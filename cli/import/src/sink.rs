//! Receives the records from an importer, checks and counts them, and accepts each id once.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;
use std::path::Path;

use comity_core::official::designation::{self, Designation};
use comity_core::subjects::subject::{Slug, Subject};
use comity_core::values::canonical;
use comity_core::values::edtf::PartialDate;

use crate::error::ImportError;
use crate::tidy::{add_noted_numbers, mark_false_papers, mark_shared_codes, once, prose, tidy};
use crate::workbook::TakenOut;

/// Values of a record that fit into no field: for each its place in the source, and its text.
pub(crate) type UnreadValues = Vec<(String, String)>;

/// The receiver of the designations has stopped the import.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ImportStopped;

/// The counts of an import, to compare with the authority's own numbers.
#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize)]
pub struct Tally {
    /// The date of the list, if the file has one.
    pub published: Option<PartialDate>,
    /// The number of designations.
    pub records: u64,
    /// Names, including primary ones.
    pub names: u64,
    pub addresses: u64,
    /// Passports, registrations, …
    pub identifiers: u64,
    /// Values that fit into no field and went into the notes: their places in the source, and how often.
    pub noted: BTreeMap<String, u64>,
    /// The columns that the format does not have, and that were not read, each with its number of filled cells.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub left_out_columns: BTreeMap<String, u64>,
    /// Records and rows that could not be read and are not among the designations.
    pub left_out: u64,
    /// The first of them.
    pub left_out_first: Vec<LeftOut>,
    /// Subjects that the file has for another reason than a sanction, such as politicians. They are not among the designations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_sanctioned: Option<u64>,
    /// If the file combines several lists: their names, and how many rows each has.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub sources: BTreeMap<String, u64>,
    /// What is hidden or struck out in a workbook. It is among the designations.
    #[serde(skip_serializing_if = "TakenOut::is_empty")]
    pub taken_out: TakenOut,
    /// Those among the records left out that are no subjects, such as wallets without a holder, counted by their kinds.
    #[serde(skip)]
    pub other_kinds: BTreeMap<&'static str, u64>,
    /// Why the files may have been cut, although all that they have was read.
    #[serde(skip)]
    pub possible_cuts: BTreeSet<PossibleCut>,
}

/// A sign that OFAC's CSV files may lack something. They have no count of their rows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PossibleCut {
    /// No file ends with the closing mark, so any of them can have been cut between two rows.
    NoClosingMarks,
    /// A remark has the greatest length that the main file allows, and no continuation. Remarks have aliases and
    /// numbers.
    RemarkWithoutContinuation,
}

/// The place under which records are counted whose remarks go on in a file that was not given.
pub(crate) const CUT_REMARKS: &str = "remarks without their comments";

impl Tally {
    /// What the list can lack although the authority has published it.
    pub fn unread(&self) -> Option<designation::Unread> {
        let details = self.noted.contains_key(CUT_REMARKS).then_some(designation::Unread::Details);
        (self.unread_records() > 0).then_some(designation::Unread::Records).or(details)
    }

    /// How many of the records that were left out may be subjects.
    pub fn unread_records(&self) -> u64 {
        self.left_out.saturating_sub(self.other_kinds.values().sum())
    }
}

/// A record or row that could not be read.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct LeftOut {
    /// Where it begins, from 1.
    pub line: u64,
    /// Its id, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    pub problem: String,
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}", self.line)?;
        if let Some(record) = &self.record {
            write!(f, ", record {record}")?;
        }
        write!(f, ": {}", self.problem)
    }
}

/// How many left-out records are named.
const LEFT_OUT_NAMED: usize = 20;

/// The memory limit for the ids of a list. It is enough for a million records.
const IDS_MAX_BYTES: usize = 100 * 1024 * 1024;
/// The memory of an id without its text.
const ID_BYTES: usize = 64;
/// The most places that are counted separately. An invalid file can have any number of them.
const PLACES_MAX: usize = 1_000;
/// The longest place that is counted separately.
const PLACE_MAX_BYTES: usize = 200;
/// The key under which all other places are counted.
const OTHER_PLACES: &str = "other places";

/// Receives the records from an importer.
pub(crate) struct Sink<'a> {
    take: &'a mut dyn FnMut(Designation) -> Result<(), ImportStopped>,
    /// The measure for records that name none.
    imposes: Option<Slug>,
    /// The ids so far, each with its line.
    seen: HashMap<String, u64>,
    seen_bytes: usize,
    tally: Tally,
}

impl<'a> Sink<'a> {
    pub(crate) fn new(
        imposes: Option<Slug>,
        take: &'a mut dyn FnMut(Designation) -> Result<(), ImportStopped>,
    ) -> Self {
        Self { take, imposes, seen: HashMap::new(), seen_bytes: 0, tally: Tally::default() }
    }

    /// Adds a designation that begins at this line. Each value in `unread` goes into the notes and is counted.
    pub(crate) fn put(
        &mut self,
        file: &Path,
        line: u64,
        mut designation: Designation,
        unread: Vec<(String, String)>,
    ) -> Result<(), ImportError> {
        for (place, text) in unread.into_iter().chain(tidy(&mut designation)) {
            self.noted(&place);
            designation.subject.notes.push(format!("{place}: {text}"));
        }
        prose(&mut designation.subject.notes, Subject::NOTE_MAX_CHARS);
        add_noted_numbers(&mut designation);
        mark_false_papers(&mut designation);
        mark_shared_codes(&mut designation.subject);
        // A number that the list has with and without a label is now there twice.
        once(&mut designation.subject.identifiers);
        if designation.imposes.is_empty() {
            designation.imposes.extend(self.imposes.clone());
        }
        let record = designation.record.id.clone();
        if let Err(violations) = designation.check() {
            self.leave_out(line, Some(&record), format!("cannot be imported: {violations}"));
            return Ok(());
        }
        let bytes = canonical::to_vec(&designation).len();
        if bytes > Designation::MAX_BYTES {
            let problem = format!("cannot be imported: {bytes} bytes: at most {}", Designation::MAX_BYTES);
            self.leave_out(line, Some(&record), problem);
            return Ok(());
        }
        if let Some(first) = self.seen.get(&record) {
            let problem = format!("duplicate id, first used at line {first}: the first record is kept");
            self.leave_out(line, Some(&record), problem);
            return Ok(());
        }
        self.seen.insert(record, line);
        self.seen_bytes += designation.record.id.len() + ID_BYTES;
        if self.seen_bytes > IDS_MAX_BYTES {
            let problem = "more records than any list has".to_owned();
            return Err(ImportError::Malformed { file: file.to_owned(), line, record: None, problem });
        }
        self.tally.records += 1;
        self.tally.names += designation.subject.names.len() as u64;
        self.tally.addresses += designation.subject.addresses.len() as u64;
        self.tally.identifiers += designation.subject.identifiers.len() as u64;
        (self.take)(designation).map_err(|ImportStopped| ImportError::Stopped)
    }

    /// Removes the default measure, for a list whose records name their own.
    pub(crate) fn clear_default_measure(&mut self) {
        self.imposes = None;
    }

    /// Counts an unreadable record or row. It does not fail the import, but is always reported.
    pub(crate) fn leave_out(&mut self, line: u64, record: Option<&str>, problem: String) {
        const PROBLEM_MAX_CHARS: usize = 400;
        self.tally.left_out += 1;
        if self.tally.left_out_first.len() < LEFT_OUT_NAMED {
            let short = |text: &str| text.chars().take(PROBLEM_MAX_CHARS).collect::<String>();
            self.tally.left_out_first.push(LeftOut { line, record: record.map(short), problem: short(&problem) });
        }
    }

    /// Says that the record which was left out last is of a kind that is no subject.
    pub(crate) fn count_other_kind(&mut self, kind: &'static str) {
        *self.tally.other_kinds.entry(kind).or_default() += 1;
    }

    pub(crate) fn may_be_cut(&mut self, sign: PossibleCut) {
        self.tally.possible_cuts.insert(sign);
    }

    /// Counts a value that an importer put into the notes itself.
    pub(crate) fn noted(&mut self, place: &str) {
        count(&mut self.tally.noted, place);
    }

    /// Counts a cell of a column that is not the authority's.
    pub(crate) fn leave_out_cell(&mut self, column: &str) {
        count(&mut self.tally.left_out_columns, column);
    }

    /// Counts a subject that nobody sanctions.
    pub(crate) fn not_sanctioned(&mut self) {
        *self.tally.not_sanctioned.get_or_insert(0) += 1;
    }

    /// Counts a row of one of the lists that a file combines.
    pub(crate) fn row_of(&mut self, source: &str) {
        if self.tally.sources.len() < PLACES_MAX && source.len() <= PLACE_MAX_BYTES {
            *self.tally.sources.entry(source.to_owned()).or_default() += 1;
        }
    }

    pub(crate) fn finish(self, published: Option<PartialDate>) -> Tally {
        Tally { published, ..self.tally }
    }
}

fn count(counts: &mut BTreeMap<String, u64>, place: &str) {
    let has_room = counts.len() < PLACES_MAX && place.len() <= PLACE_MAX_BYTES;
    let place = if has_room || counts.contains_key(place) { place } else { OTHER_PLACES };
    match counts.get_mut(place) {
        Some(count) => *count += 1,
        None => {
            counts.insert(place.to_owned(), 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_counted_separately_up_to_a_limit() {
        let mut take = |_| Ok(());
        let mut sink = Sink::new(None, &mut take);
        for n in 0..PLACES_MAX + 5 {
            sink.noted(&format!("place {n}"));
        }
        sink.noted("place 0");
        let tally = sink.finish(None);
        assert_eq!((tally.noted["place 0"], tally.noted[OTHER_PLACES]), (2, 5));
        assert_eq!(tally.noted.len(), PLACES_MAX + 1);
    }
}
