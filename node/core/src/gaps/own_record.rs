//! Finds the record on which a measure stands, where one list has designated its subject several times.

use crate::edtf::PartialDate;
use crate::gaps::history::History;
use crate::list::Measure;
use crate::subject::SourceRecord;

/// Whether the programme of a measure is this code, or a list of codes with it.
pub(super) fn is_under(measure: &Measure, code: &str) -> bool {
    format!(", {},", measure.programme).to_lowercase().contains(&format!(", {code},").to_lowercase())
}

/// Whether the reference of a measure is one that a record has had.
pub fn cites(measure: &Measure, history: &History) -> bool {
    history.texts().any(|text| measure.reference.as_deref() == Some(text.designation.reference()))
}

/// The record that a measure cites, or else one under its programme, in the lists of the live `records`. Of several,
/// one that is still there comes first. A cited one also counts if its list has dropped the subject.
pub(super) fn own_record<'a>(
    measure: &Measure,
    records: &[SourceRecord],
    histories: &'a [History],
) -> Option<&'a History> {
    let of_lists = || histories.iter().filter(|it| records.iter().any(|record| record.list == it.record().list));
    let is_cited = |history: &&History| cites(measure, history);
    let has_programme =
        |history: &&History| history.last.designation.subject.programmes.iter().any(|it| is_under(measure, &it.code));
    let lasted = |history: &&History| (history.is_live, history.left);
    let dropped = || histories.iter().filter(is_cited).max_by_key(lasted).filter(|history| !history.is_live);
    let cited = of_lists().filter(is_cited).max_by_key(lasted).or_else(dropped);
    cited.or_else(|| of_lists().filter(has_programme).max_by_key(lasted))
}

/// A measure's own record and the day on which it left its list. Its member still has the subject as `records`.
pub fn removal_of<'a>(
    measure: &Measure,
    records: &[SourceRecord],
    histories: &'a [History],
) -> Option<(&'a SourceRecord, PartialDate)> {
    let history = own_record(measure, records, histories).filter(|history| !history.is_live)?;
    Some((history.record(), history.left?))
}

/// Those of the live `records` with which a measure is compared: none on which only another of its member's `measures`
/// stands. It is empty for a measure that is left over: its record has left, and that of another has stayed, or
/// only another list has the subject.
pub fn compared_records(
    measure: &Measure,
    measures: &[&Measure],
    records: &[SourceRecord],
    histories: &[History],
) -> Vec<SourceRecord> {
    // A measure in a state's own words may stand on any of them.
    let Some(own) = own_record(measure, records, histories) else { return records.to_vec() };
    let taken = measures.iter().filter_map(|other| own_record(other, records, histories));
    let taken = Vec::from_iter(taken.filter(|history| history.is_live).map(History::record));
    let may_have_new_id = taken.is_empty() && records.iter().any(|record| record.list == own.record().list);
    if !may_have_new_id && removal_of(measure, records, histories).is_some() {
        return Vec::new();
    }
    records.iter().filter(|record| *record == own.record() || !taken.contains(record)).cloned().collect()
}
