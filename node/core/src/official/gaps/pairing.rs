//! Pairs a member's measures on one entry with its records of the subject.

use std::collections::BTreeSet;

use crate::list::Measure;
use crate::official::designation::Designation;
use crate::official::gaps::history::History;
use crate::official::gaps::listed_measure::{GivenParts, ListedMeasure, is_under};
use crate::subjects::subject::SourceRecord;

/// A measure that cites a record stands on it. Of the rest, one measure and one record are a pair.
///
/// INVARIANT: nothing else is paired, because a wrong guess would replace a measure that is right.
#[derive(Debug)]
pub struct Pairing<'a> {
    measures: Vec<&'a Measure>,
    /// The member's records that are on their lists.
    records: Vec<&'a History>,
    /// A cited record may have left its list.
    pairs: Vec<(&'a Measure, &'a History)>,
}

/// Whether the reference of a measure is one that a record has had.
pub fn cites(measure: &Measure, history: &History) -> bool {
    history.texts().any(|text| measure.reference.as_deref() == Some(text.designation.reference()))
}

impl<'a> Pairing<'a> {
    /// `records` are the member's live ones among the `histories` of the subject.
    pub fn of(measures: &[&'a Measure], records: &[SourceRecord], histories: &'a [History]) -> Self {
        let records: Vec<&History> = histories.iter().filter(|it| records.contains(it.record())).collect();
        let pairs = measures.iter().filter_map(|measure| Some((*measure, cited_record(measure, &records, histories)?)));
        let pairs = pairs.collect();
        let mut pairing = Self { measures: measures.to_vec(), records, pairs };
        if let [measure] = pairing.unpaired_measures()[..]
            && let [record] = pairing.unpaired_records()[..]
        {
            pairing.pairs.push((measure, record));
        }
        pairing
    }

    /// The record on which a measure stands, also if it has left its list.
    pub fn record_of(&self, measure: &Measure) -> Option<&'a History> {
        self.pairs.iter().find(|(paired, _)| paired.id == measure.id).map(|(_, record)| *record)
    }

    /// The record that is paired with a measure, unless it has left its list.
    pub fn live_record_of(&self, measure: &Measure) -> Option<&'a History> {
        self.record_of(measure).filter(|record| record.is_live)
    }

    /// What its own record says of a measure. `None` also if `programmes` mean another designation of the subject.
    pub fn listed(
        &self,
        measure: &Measure,
        programmes: &BTreeSet<String>,
        given: &GivenParts,
    ) -> Option<ListedMeasure> {
        let own = self.record_of(measure)?.stated()?;
        ListedMeasure::of_measure(measure, &own, &present_texts(&self.unpaired_records()), programmes, given)
    }

    /// What a table shows beside a measure: its own record, or else one that agrees with it.
    pub fn shown_beside(&self, measure: &Measure) -> Option<ListedMeasure> {
        if self.record_of(measure).is_some() {
            return self.listed(measure, &BTreeSet::new(), &GivenParts::default());
        }
        self.beside(measure, self.records.iter().find(|record| self.agrees(measure, record))?)
    }

    /// The unpaired measures with which no record agrees.
    pub fn differing_measures(&self) -> Vec<&'a Measure> {
        let mut measures = self.unpaired_measures();
        measures.retain(|measure| !self.records.iter().any(|record| self.agrees(measure, record)));
        measures
    }

    /// The unpaired records that call for a measure, and with which none agrees.
    pub fn differing_records(&self) -> Vec<&'a History> {
        let mut records = self.unpaired_records();
        records.retain(|record| !record.stated().is_some_and(|it| it.imposes_nothing()));
        records.retain(|record| !self.measures.iter().any(|measure| self.agrees(measure, record)));
        records
    }

    pub(super) fn measures(&self) -> &[&'a Measure] {
        &self.measures
    }

    pub(super) fn records(&self) -> &[&'a History] {
        &self.records
    }

    fn unpaired_measures(&self) -> Vec<&'a Measure> {
        self.measures.iter().copied().filter(|measure| self.record_of(measure).is_none()).collect()
    }

    fn unpaired_records(&self) -> Vec<&'a History> {
        let is_paired = |record: &&History| self.pairs.iter().any(|(_, paired)| paired.record() == record.record());
        self.records.iter().copied().filter(|record| !is_paired(record)).collect()
    }

    /// What any of the records says of a measure.
    fn beside(&self, measure: &Measure, record: &History) -> Option<ListedMeasure> {
        let others = present_texts(&self.records);
        ListedMeasure::of_measure(measure, &record.stated()?, &others, &BTreeSet::new(), &GivenParts::default())
    }

    /// A programme that a member has named in its own words fits any record.
    fn agrees(&self, measure: &Measure, record: &History) -> bool {
        let Some(listed) = self.beside(measure, record) else { return false };
        let texts = self.records.iter().flat_map(|record| record.texts());
        let mut programmes = texts.flat_map(|text| &text.designation.subject.programmes);
        let is_in_own_words = !programmes.any(|programme| is_under(measure, &programme.code));
        let has_programme = listed.programmes.is_empty() || listed.programmes.iter().any(|it| is_under(measure, it));
        (has_programme || is_in_own_words) && listed.differences(measure).is_empty()
    }
}

/// The only live record that a measure cites, or else the one that left last.
fn cited_record<'a>(measure: &Measure, live: &[&'a History], histories: &'a [History]) -> Option<&'a History> {
    let cited: Vec<&History> = live.iter().copied().filter(|record| cites(measure, record)).collect();
    match cited[..] {
        [only] => Some(only),
        [] => histories.iter().filter(|it| it.left.is_some() && cites(measure, it)).max_by_key(|it| it.left),
        _ => None,
    }
}

fn present_texts(records: &[&History]) -> Vec<Designation> {
    records.iter().filter_map(|record| record.stated()).collect()
}
