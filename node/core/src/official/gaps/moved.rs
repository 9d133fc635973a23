//! Finds out whether a list has moved the subject of a measure to another programme.

use std::collections::BTreeSet;

use crate::list::Measure;
use crate::official::gaps::history::{History, RecordText};
use crate::official::gaps::listed_measure::is_under;
use crate::records::proposal::PublicPart;

/// A measure's record has none of some of its programmes any more.
#[derive(Debug)]
pub struct ProgrammeMove<'a> {
    pub(super) lost: BTreeSet<String>,
    /// The first text of the record without them.
    pub since: &'a RecordText,
}

impl<'a> ProgrammeMove<'a> {
    /// `record` is the live one on which the measure stands, and `histories` are all of the subject. A programme that a
    /// member has named in its own words is never lost.
    pub fn of(measure: &Measure, record: &'a History, part: &PublicPart, histories: &[History]) -> Option<Self> {
        let present = &record.last.designation.subject.programmes;
        let of_list = histories.iter().filter(|it| it.record().list == record.record().list);
        let former = of_list.flat_map(History::texts).flat_map(|text| &text.designation.subject.programmes);
        // The entry's text knows the programmes from before this node's first import.
        let adopted =
            part.subject.programmes.iter().filter(|it| present.iter().any(|now| now.authority == it.authority));
        let is_lost =
            |code: &&String| is_under(measure, code) && !present.iter().any(|it| it.code.eq_ignore_ascii_case(code));
        let lost: BTreeSet<String> = former.chain(adopted).map(|it| &it.code).filter(is_lost).cloned().collect();
        if present.is_empty() || lost.is_empty() {
            return None;
        }
        let since = record.since(|text| text.subject.programmes.iter().any(|it| lost.contains(&it.code)));
        Some(Self { lost, since })
    }
}
