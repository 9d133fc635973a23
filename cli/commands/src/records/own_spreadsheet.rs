//! Reads a coalition's own spreadsheet for `comity proposal import`, or prints a map of its columns.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::subjects::subject::SubjectKind;
use comity_core::{Violations, counted};
use comity_import::spreadsheet::{self, Column, ColumnMap, Field, NewDraft, SpreadsheetError};
use comity_import::text::{self, Encoding};
use comity_import::{DayOrder, Grid, Hints};
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
pub(crate) use comity_offline::spreadsheets::{read_map, unreadable};

use crate::connection::session::Session;
use crate::records::marking::MarkingOptions;

const PROBLEMS_SHOWN_MAX: usize = 100;

/// How to read a spreadsheet that comity did not write.
#[derive(Debug, Clone, Args)]
pub(crate) struct MapOptions {
    /// A file that says which column of your own spreadsheet has which field [default: the usual headers]
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// Print a map of the file's columns to start from, and import nothing
    #[arg(long, conflicts_with = "map")]
    print_map: bool,
    /// The sheet of a workbook [default: the visible one with most known headers]
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// The kind of the subjects whose row gives none: person, organization, vessel, aircraft or public_body
    #[arg(long, value_name = "KIND", value_parser = spreadsheet::subject_kind)]
    kind: Option<SubjectKind>,
    /// How to read dates such as 07/02/1961, day-first or month-first, if the file does not show it
    #[arg(long, value_name = "ORDER")]
    dates: Option<DayOrder>,
    /// The encoding of CSV without a byte order mark, such as windows-1252 or cp850 [default: UTF-8]
    #[arg(long, value_name = "NAME")]
    encoding: Option<Encoding>,
    #[command(flatten)]
    marking: MarkingOptions,
}

impl MapOptions {
    /// Whether an option says that the file is the coalition's own, and not one of exported drafts.
    pub(crate) fn is_given(&self) -> bool {
        self.map.is_some() || self.print_map || self.kind.is_some() || self.marking.is_given()
    }

    pub(crate) fn sheet(&self) -> Option<&str> {
        self.sheet.as_deref()
    }

    /// The options that apply to any spreadsheet.
    pub(crate) fn hints(&self) -> Hints {
        Hints { encoding: self.encoding, day_order: self.dates, ..Hints::default() }
    }
}

/// Checks every row, and returns their drafts. `None` if only the map was printed.
pub(crate) async fn read(
    session: &mut Session<'_>,
    file: &Path,
    options: MapOptions,
    is_export: fn(&Grid) -> bool,
) -> Result<Option<Vec<NewDraft>>, Failure> {
    let (hints, sheet) = (options.hints(), options.sheet.as_deref());
    let map: ColumnMap = options.map.as_deref().map(read_map).transpose()?.unwrap_or_default();
    let grid = Grid::read_sheet(file, sheet, &hints, &|header| map.field(header).is_some()).map_err(unreadable)?;
    // INVARIANT: an export never becomes new drafts, which could have a lower marking than its rows.
    if is_export(&grid) {
        let problem = "is an export of drafts, which keep their markings: it cannot become new drafts";
        return Err(Failure::usage(format!("{}: {problem}", file.display()))
            .next("repeat this without --tier, --map, --print-map and --kind"));
    }
    let columns = map.columns(&grid).map_err(|error| spreadsheet_failure(file, sheet, error))?;
    if sheet.is_none() && !grid.other_sheets.is_empty() {
        let others = text::clean(&grid.other_sheets.join(", "), false);
        session.output.note(&format!("sheets that are not read (choose one with --sheet): {others}"));
    }
    if options.print_map {
        return session.output.line(&printed_map(&columns)).map(|()| None);
    }
    note_columns(session, &grid, &columns);
    grid.taken_out
        .notes("left out", "left out")
        .iter()
        .for_each(|note| session.output.note(&format!("warning: {note}")));
    let no_marking = || Failure::usage("new drafts need a marking").next("repeat this with --tier TIER");
    let marking = options.marking.marking(session).await?.ok_or_else(no_marking)?;
    let mut violations = Violations::default();
    marking.check("marking", &mut violations);
    violations.into_result().map_err(|violations| Failure::usage("the marking is invalid").fields(&violations))?;
    let drafts = spreadsheet::drafts(&grid, &columns, options.kind, &marking, &hints);
    drafts.map(Some).map_err(|error| spreadsheet_failure(file, sheet, error))
}

fn printed_map(columns: &[Column]) -> String {
    let mut lines =
        vec!["# Each line says which field a column has. Several columns can have the same. The fields:".to_owned()];
    lines.extend(Field::ALL.map(Field::as_str).chunks(8).map(|fields| format!("#   {}", fields.join(", "))));
    let mut seen = BTreeSet::new();
    for column in columns.iter().filter(|column| seen.insert(column.header.to_lowercase())) {
        let header = column.header.replace('\\', "\\\\").replace('"', "\\\"");
        lines.push(format!("\"{header}\" = \"{}\"", column.field.unwrap_or(Field::Ignore)));
    }
    lines.join("\n")
}

fn note_columns(session: &mut Session<'_>, grid: &Grid, columns: &[Column]) {
    for column in columns {
        session.output.note(&match column.field {
            Some(Field::Ignore) => format!("{column}: ignored"),
            _ if !grid.shows(column.at) => format!("{column}: hidden or struck out, so not imported"),
            Some(field) => format!("{column}: {field}"),
            None => format!("{column}: not mapped, so not imported"),
        });
    }
}

fn spreadsheet_failure(file: &Path, sheet: Option<&str>, error: SpreadsheetError) -> Failure {
    let failure = Failure::error(format!("{}: nothing was imported: {error}", file.display()));
    match error {
        SpreadsheetError::MissingColumns(_) | SpreadsheetError::NoNames => {
            let sheet = sheet.map(|sheet| format!(" --sheet {}", in_shell(sheet))).unwrap_or_default();
            failure.next(format!("comity proposal import {}{sheet} --print-map", in_shell(&file.to_string_lossy())))
        }
        SpreadsheetError::NoKinds => failure.next("map a column to `kind`, or repeat this with --kind person"),
        SpreadsheetError::TooManyRows { .. } => failure.next("divide the file, and import each part"),
        SpreadsheetError::NoRows | SpreadsheetError::SwappedDates { .. } => failure,
        SpreadsheetError::Cells(problems) => {
            let failure = problems.iter().take(PROBLEMS_SHOWN_MAX).fold(failure, |failure, cell| {
                let column = cell.column.as_ref().map(|column| format!(", {column}")).unwrap_or_default();
                failure.field(format!("row {}{column}", cell.row), &cell.problem)
            });
            match problems.len().saturating_sub(PROBLEMS_SHOWN_MAX) {
                0 => failure,
                more => failure.field("...", format!("and {}; fix these first", counted(more, "more problem"))),
            }
        }
    }
}
