//! Reads an exported spreadsheet back, and compares its rows with the drafts.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use comity_client::answer::Draft;
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::Proposal;
use comity_core::{RecordId, RecordKind, VersionId};
use comity_import::{DayOrder, Grid, GridRow, Hints, Unclear};
use comity_offline::failure::Failure;

use super::cell::unescape_formula;
use super::columns::{COLUMNS, Column, DIGESTS, EXPORT, ID, MARKING, MARKING_HEADING, Shape, VERSION, name_of};
use super::digests::CellDigests;
use super::fields::Fields;
use super::moved::refuse_moved;
use super::report::{Row, RowResult};
use super::selection::check_count;

#[derive(Debug)]
pub(super) struct EditedFile {
    pub(super) grid: Grid,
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

    /// The columns and sheets that have no effect, and what is hidden or struck out.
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
            .chain(self.grid.taken_out.notes("refused if they were edited", "removed"))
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
        let version = unescape_formula(self.cell(row, VERSION).unwrap_or_default()).parse::<VersionId>().ok();
        let earlier = version.filter(|version| *version != draft.version);
        let digests = earlier.and_then(|version| CellDigests::read(draft.id, version, self.cell(row, DIGESTS)?));
        // The fields that have changed since the export, and those of them whose cells have not.
        let fields = Fields::of(&draft.proposal);
        let texts =
            COLUMNS.iter().map(|it| (it.name, fields.cell(it))).chain([(MARKING, draft.proposal.marking.to_string())]);
        let newer: Vec<&str> = digests
            .map(|digests| texts.filter(|(name, text)| !digests.had_text(name, text)).map(|it| it.0).collect())
            .unwrap_or_default();
        let is_as_exported = |name: &&str| {
            digests.zip(self.places.get(name)).is_some_and(|(it, at)| it.had_text(name, row.unstruck(*at)))
        };
        let kept: Vec<&str> = newer.iter().copied().filter(is_as_exported).collect();

        let mut compared = Row::of(draft, self.edited(row, &draft.proposal, &kept));
        compared.newer_in_draft = kept;
        // A row that says what its draft says needs no version, so a repeated import is harmless.
        if compared.result == RowResult::Unchanged || !draft.can_be_edited() {
            return compared;
        }
        let changed = |is_meant: &dyn Fn(&&str) -> bool| {
            let names: Vec<&str> = compared.changes.iter().map(|change| change.field).filter(is_meant).collect();
            (!names.is_empty()).then(|| names.join(", "))
        };
        let is_hidden = |name: &&str| row.is_hidden || self.places.get(name).is_some_and(|at| !self.grid.shows(*at));
        let (reason, problem) = if version.is_none() {
            (Reason::FieldInvalid, "its version is missing or was edited: export it again".to_owned())
        } else if earlier.is_some() && digests.is_none() {
            let problem = "the draft has changed since the export, or only some columns were sorted: export it again";
            (Reason::VersionChanged, problem.to_owned())
        } else if let Some(names) = changed(&|name| newer.contains(name)) {
            (Reason::VersionChanged, format!("{names}: the draft has changed here since the export: export it again"))
        } else if let Some(names) = changed(&is_hidden) {
            (
                Reason::FieldInvalid,
                format!("{names}: was edited, and is hidden or filtered out: show it, or undo the edit"),
            )
        } else {
            return compared;
        };
        compared.refuse(Some(reason), problem);
        compared
    }

    /// The columns in `kept` are not read.
    fn edited(&self, row: &GridRow, before: &Proposal, kept: &[&str]) -> Result<Proposal, String> {
        if [ID, "name"].iter().filter_map(|name| self.places.get(name)).any(|at| row.is_struck(*at)) {
            return Err("it is struck out: to withdraw its draft, delete the row and add --withdraw-missing".to_owned());
        }
        let marking = self.cell(row, MARKING).filter(|cell| !cell.is_empty() && !kept.contains(&MARKING));
        if marking.is_some_and(|cell| cell != before.marking.to_string()) {
            return Err("marking: cannot be changed here: use comity proposal edit".to_owned());
        }
        let (mut fields, mut problems) = (Fields::of(before), Vec::new());
        for column in COLUMNS.iter().filter(|column| !kept.contains(&column.name)) {
            if let Err(problem) = self.edit(&mut fields, row, column) {
                problems.push(format!("{}: {problem}", column.name));
                // The invalid value must not make the following cells invalid, too.
                fields = Fields::of(before);
            }
        }
        if problems.is_empty() { fields.to_proposal() } else { Err(problems.join("; ")) }
    }

    fn edit(&self, fields: &mut Fields, row: &GridRow, column: &Column) -> Result<(), String> {
        let Some(at) = self.places.get(column.name).copied() else { return Ok(()) };
        let (cell, read_date) = (row.unstruck(at), |text: &str| self.grid.date(text, self.day_order));
        // A spreadsheet converts a month to its first day.
        let month = cell.strip_suffix("-01").filter(|_| row.unclear(at, false) == Some(Unclear::Date));
        if [cell].into_iter().chain(month).any(|cell| fields.is_unedited(column, cell, &read_date)) {
            return Ok(());
        }
        match row.unclear(at, column.shape == Shape::Dates) {
            Some(unclear) => Err(unclear.to_string()),
            None => fields.edit(column, cell, &read_date),
        }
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
