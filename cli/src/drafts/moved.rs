//! Notices values that have moved between rows, as when only some columns were sorted.

use std::collections::BTreeMap;

use comity_client::answer::Draft;
use comity_core::RecordId;
use comity_core::reason::Reason;

use super::columns::{COLUMNS, Column};
use super::fields::Fields;
use super::report::{Row, RowResult};

/// The columns whose values belong to one subject.
const PERSONAL: [&str; 5] = ["name", "statement_of_case", "aliases", "birth_dates", "identifiers"];

/// Refuses the rows that gain or lose a value that has moved. A value that more rows gain than lose was filled down, not moved.
pub(super) fn refuse_moved(rows: &mut [Row], drafts: &BTreeMap<RecordId, &Draft>) {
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
