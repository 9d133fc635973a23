//! Notices values that have moved between rows, as when only some columns were sorted, or one cell was deleted.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::Draft;
use comity_core::RecordId;
use comity_core::messages::reason::Reason;

use super::columns::{COLUMNS, Column};
use super::fields::Fields;
use super::report::{Row, RowResult};
use super::selection;

/// The columns whose values belong to one subject.
const PERSONAL: [&str; 5] = ["name", "statement_of_case", "aliases", "birth_dates", "identifiers"];

/// The most cells whose deletion or insertion is noticed.
const SHIFT_MAX_ROWS: usize = 50;

/// A cell's value in the draft and in the file. `None` if it is unknown, because the row is refused.
type Values = (Option<String>, Option<String>);

/// Refuses the rows whose values have moved. `rows` are in the order of the file.
pub(super) fn refuse_moved(rows: &mut [Row], drafts: &BTreeMap<RecordId, &Draft>) {
    let fields: Vec<_> = rows.iter().map(|row| Some(Fields::of(&drafts.get(&row.id?)?.proposal))).collect();
    // The rows may have been sorted after a cell was deleted.
    let mut exported: Vec<Draft> = drafts.values().copied().cloned().collect();
    selection::sort(&mut exported);
    let places: BTreeMap<_, _> = rows.iter().map(|row| row.id).zip(0_usize..).collect();
    let exported: Vec<usize> = exported.iter().filter_map(|draft| places.get(&Some(draft.id)).copied()).collect();
    let mut found = BTreeMap::new();
    for column in COLUMNS {
        let values = |(row, fields): (&Row, &Option<Fields>)| {
            let before = fields.as_ref().map(|fields| fields.text(column));
            let after = row.changes.iter().find(|it| it.field == column.name).map(|it| &it.after).or(before.as_ref());
            let after = after.filter(|_| row.result != RowResult::Refused).cloned();
            (before, after)
        };
        let cells: Vec<Values> = rows.iter().zip(&fields).map(values).collect();
        let as_exported: Vec<Values> = exported.iter().filter_map(|at| cells.get(*at).cloned()).collect();
        let before_sorting = shifted_cells(&as_exported).into_iter().filter_map(|at| exported.get(at).copied());
        found.extend(shifted_cells(&cells).into_iter().chain(before_sorting).map(|at| (at, column.name)));
    }
    refuse_personal(rows, drafts);
    for (at, row) in rows.iter_mut().enumerate().filter(|(_, row)| row.result != RowResult::Refused) {
        if let Some(field) = found.get(&at) {
            let problem = format!(
                "{field}: has moved between rows, as when a cell is deleted or inserted: undo that, or use comity proposal edit"
            );
            row.refuse(Some(Reason::FieldInvalid), problem);
        }
    }
}

/// The changed cells in runs of rows that each have the value of a neighbour. One value in all of them was filled down. A deleted or
/// inserted cell moves the whole rest of its column, so a run that ends earlier needs more changes.
fn shifted_cells(cells: &[Values]) -> BTreeSet<usize> {
    let new_value = |at: usize| cells.get(at).and_then(|(before, after)| after.as_deref().filter(|_| after != before));
    let mut found = BTreeSet::new();
    for (distance, is_up) in (1..=SHIFT_MAX_ROWS).flat_map(|distance| [(distance, true), (distance, false)]) {
        let fits = |(at, (_, after)): (usize, &Values)| {
            let from = if is_up { Some(at + distance) } else { at.checked_sub(distance) };
            let before = from.and_then(|from| cells.get(from)).map_or(Some(""), |(before, _)| before.as_deref());
            before.zip(after.as_deref()).is_none_or(|(before, after)| before == after)
        };
        let (fitting, mut end) = (cells.iter().enumerate().map(fits).collect::<Vec<bool>>(), 0);
        for run in fitting.chunk_by(PartialEq::eq) {
            let start = end;
            end += run.len();
            if run.contains(&false) || run.len() <= distance {
                continue;
            }
            let inserted = (start.saturating_sub(distance)..start).filter(|at| !is_up && new_value(*at) == Some(""));
            let changed: Vec<usize> = inserted.chain(start..end).filter(|at| new_value(*at).is_some()).collect();
            let values: BTreeSet<&str> = changed.iter().filter_map(|at| new_value(*at)).collect();
            if values.len() > 1 && (end == cells.len() || changed.len() > 2 * distance) {
                found.extend(changed);
            }
        }
    }
    found
}

/// Refuses the rows that gain or lose a value that has moved. A value that more rows gain than lose was filled down, not moved.
fn refuse_personal(rows: &mut [Row], drafts: &BTreeMap<RecordId, &Draft>) {
    let columns: Vec<&Column> = COLUMNS.iter().filter(|column| PERSONAL.contains(&column.name)).collect();
    // For each column and value: how many rows gain it, and how many lose it.
    let mut counts: BTreeMap<(&str, String), (usize, usize)> = BTreeMap::new();
    for row in rows.iter() {
        for change in row.changes.iter().filter(|change| PERSONAL.contains(&change.field)) {
            counts.entry((change.field, change.after.clone())).or_default().0 += 1;
            counts.entry((change.field, change.before.clone())).or_default().1 += 1;
        }
        // The changes of a refused row are unknown, so it may have lost any value.
        if let Some(draft) = row.id.filter(|_| row.result == RowResult::Refused).and_then(|id| drafts.get(&id)) {
            let fields = Fields::of(&draft.proposal);
            for column in &columns {
                counts.entry((column.name, fields.text(column))).or_default().1 += 1;
            }
        }
    }
    counts.retain(|(_, value), (gain, lose)| !value.is_empty() && (1..=*lose).contains(gain));
    for row in rows {
        let has_moved = |field, value: &str| counts.contains_key(&(field, value.to_owned()));
        let moved = row.changes.iter().find(|it| has_moved(it.field, &it.after) || has_moved(it.field, &it.before));
        if let Some(field) = moved.map(|change| change.field) {
            let problem = format!(
                "{field}: has moved between rows, as when only some columns are sorted: export again, or use comity proposal edit"
            );
            row.refuse(Some(Reason::FieldInvalid), problem);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_run_of_neighbours_values_is_a_shift() {
        // A letter is a value, a space is none, and `?` is in a refused row.
        for (before, after, refused) in [
            ("abcde", "acde ", " xxxx"),
            ("abcde", "a bcd", " xxxx"),
            ("abcdef", "adef  ", " xxxxx"),
            ("abcdef", "bcd ef", "xxx   "),
            ("aabba", "abba?", " x x "),
            ("  a  ", " a   ", " xx  "),
            ("abcde", "aaaaa", "     "),
            ("a a a", "aaaaa", "     "),
            ("abcde", "     ", "     "),
            ("abcde", "bbcde", "     "),
            ("mfmfm", "fmmfm", "     "),
            ("aabbc", "ddeec", "     "),
        ] {
            let value = |c: char| (c != '?').then(|| c.to_string().trim().to_owned());
            let found = shifted_cells(&before.chars().map(value).zip(after.chars().map(value)).collect::<Vec<_>>());
            let found: String = (0..before.len()).map(|at| if found.contains(&at) { 'x' } else { ' ' }).collect();
            assert_eq!(found, refused, "`{before}` to `{after}`");
        }
    }
}
