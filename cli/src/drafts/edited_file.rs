//! Reads an exported spreadsheet back, and compares its rows with the drafts.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use comity_client::answer::Draft;
use comity_core::proposal::Proposal;
use comity_core::reason::Reason;
use comity_core::{RecordId, RecordKind, VersionId};
use comity_import::{DayOrder, Grid, GridRow, Hints};

use super::cell::unguarded;
use super::columns::{COLUMNS, EXPORT, ID, MARKING, MARKING_HEADING, VERSION, name_of};
use super::fields::Fields;
use super::moved::refuse_moved;
use super::report::{Row, RowResult};
use super::selection::check_count;
use crate::failure::Failure;

#[derive(Debug)]
pub(super) struct EditedFile {
    grid: Grid,
    /// The place of each known column.
    places: BTreeMap<&'static str, usize>,
    day_order: Option<DayOrder>,
}

impl EditedFile {
    pub(super) fn read(path: &Path, sheet: Option<&str>, hints: &Hints) -> Result<Self, Failure> {
        let wrong = |problem: &str| Failure::error(format!("{}: {problem}", path.display()));
        let grid =
            Grid::read_sheet(path, sheet, hints, &|heading| name_of(heading).is_some()).map_err(Failure::error)?;
        let mut places = BTreeMap::new();
        for (at, name) in grid.header.iter().enumerate().filter_map(|(at, heading)| Some((at, name_of(heading)?))) {
            if places.insert(name, at).is_some() {
                return Err(wrong(&format!("has two columns `{name}`: remove or rename one")));
            }
        }
        let missing = match (places.contains_key(ID), places.contains_key(VERSION)) {
            (true, true) => None,
            (false, true) => Some("has no column `id`, which says which draft a row is: restore it, or export again"),
            (true, false) => Some(
                "has no column `version`, which shows whether a draft has changed since the export: restore it, or export again",
            ),
            (false, false) => {
                Some("has no columns `id` and `version`: they were removed, or the file is not an export")
            }
        };
        if let Some(problem) = missing {
            let advice = if is_export(&grid) { "" } else { ". If it is a list of your own, add --tier" };
            return Err(wrong(&format!("{problem}{advice}")).next("comity proposal import --help"));
        }
        if grid.rows.is_empty() {
            return Err(wrong("has no rows below its header"));
        }
        check_count(grid.rows.len(), "split the file")?;
        let day_order = places.get("birth_dates").and_then(|at| grid.day_order(*at, hints));
        Ok(Self { grid, places, day_order })
    }

    /// The columns and sheets that have no effect.
    pub(super) fn notes(&self) -> Vec<String> {
        let unknown = self.grid.header.iter().zip(1_usize..).filter(|(heading, _)| name_of(heading).is_none());
        let unknown = unknown
            .map(|(heading, number)| if heading.is_empty() { format!("number {number}") } else { heading.clone() });
        let missing = COLUMNS.iter().filter(|it| !self.places.contains_key(it.name)).map(|it| it.name.to_owned());
        let notes = [
            ("unknown columns are ignored", unknown.collect::<Vec<_>>()),
            ("fields without a column stay as they are", missing.collect()),
            ("other sheets are ignored", self.grid.other_sheets.clone()),
        ];
        notes
            .iter()
            .filter(|(_, names)| !names.is_empty())
            .map(|(what, names)| format!("{what}: {}", names.join(", ")))
            .collect()
    }

    pub(super) fn ids(&self) -> Vec<RecordId> {
        self.grid.rows.iter().filter_map(|row| self.id(row)).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The names of the exports from which its rows are.
    pub(super) fn exports(&self) -> BTreeSet<&str> {
        self.grid.rows.iter().filter_map(|row| self.cell(row, EXPORT)).filter(|name| name.starts_with("X-")).collect()
    }

    /// What each row does to its draft.
    pub(super) fn compare(&self, drafts: &[Draft]) -> Vec<Row> {
        let drafts: BTreeMap<RecordId, &Draft> = drafts.iter().map(|draft| (draft.id, draft)).collect();
        let row = |row: &GridRow| {
            let draft = self.id(row).and_then(|id| drafts.get(&id));
            Row {
                row: Some(row.number),
                ..draft.map_or_else(|| self.without_draft(row), |draft| self.compare_row(row, draft))
            }
        };
        let mut rows: Vec<Row> = self.grid.rows.iter().map(row).collect();
        mark_duplicates(&mut rows);
        refuse_moved(&mut rows, &drafts);
        rows
    }

    fn without_draft(&self, row: &GridRow) -> Row {
        let name = self.cell(row, "name").unwrap_or_default().to_owned();
        let mut refused = Row { id: self.id(row), name, ..Row::default() };
        let problem = match (refused.id, self.cell(row, ID).unwrap_or_default()) {
            (Some(_), _) => "this member has no such proposal, or you may not see it",
            (None, "") => "it has no id: new drafts need a file of their own, and --tier",
            (None, _) => "its id is not that of a proposal",
        };
        refused.refuse(None, problem.to_owned());
        refused
    }

    fn compare_row(&self, row: &GridRow, draft: &Draft) -> Row {
        let mut compared = Row::of(draft, self.edited(row, &draft.proposal));
        // A row that says what its draft says needs no version, so a repeated import is harmless.
        if compared.result == RowResult::Unchanged || !draft.can_be_edited() {
            return compared;
        }
        match unguarded(self.cell(row, VERSION).unwrap_or_default()).parse::<VersionId>() {
            Ok(version) if version == draft.version => {}
            Ok(_) => {
                let problem =
                    "the draft has changed since the export, or only some columns were sorted: export it again";
                compared.refuse(Some(Reason::VersionChanged), problem.to_owned());
            }
            Err(_) => compared
                .refuse(Some(Reason::FieldInvalid), "its version is missing or was edited: export it again".to_owned()),
        }
        compared
    }

    fn edited(&self, row: &GridRow, before: &Proposal) -> Result<Proposal, String> {
        if self.cell(row, MARKING).is_some_and(|cell| !cell.is_empty() && cell != before.marking.to_string()) {
            return Err("marking: cannot be changed here: use comity proposal edit".to_owned());
        }
        let (mut fields, mut problems) = (Fields::of(before), Vec::new());
        for column in COLUMNS {
            let Some(cell) = self.cell(row, column.name) else { continue };
            if let Err(problem) = fields.edit(column, cell, &|text| self.grid.date(text, self.day_order)) {
                problems.push(format!("{}: {problem}", column.name));
                // The invalid value must not make the following cells invalid, too.
                fields = Fields::of(before);
            }
        }
        if problems.is_empty() { fields.to_proposal() } else { Err(problems.join("; ")) }
    }

    fn id(&self, row: &GridRow) -> Option<RecordId> {
        self.cell(row, ID)?.to_uppercase().parse().ok()
    }

    /// `None` if the file has no such column.
    fn cell<'r>(&self, row: &'r GridRow, column: &str) -> Option<&'r str> {
        row.cells.get(*self.places.get(column)?).map(String::as_str)
    }
}

/// Whether a file has the heading of an export's markings, or ids of proposals in its column `id`.
pub(super) fn is_export(grid: &Grid) -> bool {
    let mut headings = grid.above.iter().flatten().chain(&grid.header);
    let is_proposal =
        |cell: &String| cell.to_uppercase().parse().is_ok_and(|id: RecordId| id.kind() == RecordKind::Proposal);
    let has_ids = |row: &GridRow| {
        grid.header.iter().zip(&row.cells).any(|(heading, cell)| is_proposal(cell) && name_of(heading) == Some(ID))
    };
    headings.any(|heading| heading.to_lowercase().starts_with(MARKING_HEADING)) || grid.rows.iter().any(has_ids)
}

/// Rows of one draft count once if they agree. Otherwise nobody knows which is meant, and all are refused.
fn mark_duplicates(rows: &mut [Row]) {
    let mut of_draft: BTreeMap<RecordId, Vec<&mut Row>> = BTreeMap::new();
    for row in rows {
        if let Some(id) = row.id {
            of_draft.entry(id).or_default().push(row);
        }
    }
    for mut same in of_draft.into_values() {
        let differs = |pair: &[&mut Row]| matches!(pair, [a, b] if (a.result, &a.changes) != (b.result, &b.changes));
        if same.windows(2).any(differs) {
            let numbers: Vec<String> = same.iter().filter_map(|row| row.row).take(5).map(|it| it.to_string()).collect();
            let problem = format!("rows {} are the same draft, and differ: keep one", numbers.join(", "));
            same.iter_mut().for_each(|row| row.refuse(Some(Reason::FieldInvalid), problem.clone()));
        } else {
            same.iter_mut()
                .skip(1)
                .filter(|row| row.result != RowResult::Refused)
                .for_each(|row| row.leave(RowResult::Duplicate));
        }
    }
}
