//! `comity proposal export`.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::answer::Draft;
use comity_core::{Marking, RecordId, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use comity_offline::page::one_line;
use comity_system::file::{NewFile, PRIVATE};
use serde::Serialize;

use super::cell::{TOO_LONG, escape_formula};
use super::columns::{COLUMNS, DIGESTS, EXPORT, ID, MARKING_HEADING, VERSION};
use super::digests::CellDigests;
use super::fields::Fields;
use super::selection::{self, Selection, Whose, drafts_failure};
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct ExportOptions {
    /// The spreadsheet to write; its name ends in .xlsx or .csv
    #[arg(value_name = "SPREADSHEET")]
    spreadsheet: PathBuf,
    #[command(flatten)]
    selection: Selection,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FileFormat {
    Xlsx,
    Csv,
}

#[derive(Debug, Serialize)]
struct ExportView {
    file: String,
    /// The marking of the export, which is at least as strict as that of each draft.
    marking: String,
    drafts: Vec<RecordId>,
}

pub(super) async fn run(options: &ExportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (path, file) = (&options.spreadsheet, options.spreadsheet.display().to_string());
    let format =
        format_of(path).ok_or_else(|| Failure::usage(format!("{file}: the name must end in .xlsx or .csv")))?;
    if !options.force && path.symlink_metadata().is_ok() {
        return Err(Failure::error(format!(
            "{file}: already exists, and may have edits: choose another name, or add --force"
        )));
    }
    // The file is created first, so that no export is recorded that cannot be written.
    let mut part = NewFile::beside(path, PRIVATE).map_err(Failure::unwritable(path))?;
    let node = session.node_for_long().await?;
    session.output.working("reading the drafts");
    let selected = options.selection.drafts(&node, Whose::Anybodys, false, session).await?;
    if let Some(draft) = selected.iter().find(|draft| !draft.can_be_edited()) {
        let message = format!("{} is {}, so it cannot be edited: leave it out", draft.id, draft.state);
        return Err(Failure::new(Exit::Conflict, message));
    }
    let ids: Vec<RecordId> = selected.iter().map(|draft| draft.id).collect();
    let (mut drafts, name) = Draft::export(&node, &ids).await.map_err(drafts_failure)?;
    selection::sort(&mut drafts);
    part.write_all(&bytes(&drafts, &name, format)?).map_err(Failure::unwritable(path))?;
    part.keep(path).map_err(Failure::unwritable(path))?;

    let view = ExportView { file, marking: highest_marking(&drafts), drafts: drafts.iter().map(|it| it.id).collect() };
    let summary = format!("{}  {}  {}", one_line(&view.file), view.marking, counted(drafts.len(), "draft"));
    session.output.show(&view, |_| summary)?;
    for draft in &drafts {
        let fields = Fields::of(&draft.proposal);
        for column in COLUMNS.iter().filter(|column| fields.cell(column) == TOO_LONG) {
            session.output.note(&format!("{}: {} is too long for a cell, and is left out", draft.id, column.name));
        }
    }
    let file = in_shell(&one_line(&view.file));
    session.output.note(&format!("next:  edit it, then  comity proposal import {file} --dry-run"));
    Ok(())
}

fn format_of(path: &Path) -> Option<FileFormat> {
    match path.extension()?.to_ascii_lowercase().to_str()? {
        "xlsx" => Some(FileFormat::Xlsx),
        "csv" => Some(FileFormat::Csv),
        _ => None,
    }
}

fn highest_marking(drafts: &[Draft]) -> String {
    let markings = drafts.iter().map(|draft| draft.proposal.marking.clone());
    markings.reduce(|one, other| Marking::combine(&one, &other)).map(|it| it.to_string()).unwrap_or_default()
}

/// `name` is that of the export.
pub(super) fn bytes(drafts: &[Draft], name: &str, format: FileFormat) -> Result<Vec<u8>, Failure> {
    let mut columns = vec![(ID.to_owned(), 25), (format!("{MARKING_HEADING} {})", highest_marking(drafts)), 32)];
    let has_later_parts = drafts.iter().any(|it| it.proposal.public_part().document_version().declared().is_some());
    columns.extend(COLUMNS.iter().map(|column| (column.heading(has_later_parts), column.width)));
    columns.extend([(EXPORT.to_owned(), 20), (VERSION.to_owned(), 36), (DIGESTS.to_owned(), 140)]);
    let row = |draft: &Draft| {
        let fields = Fields::of(&draft.proposal);
        let first = [draft.id.to_string(), draft.proposal.marking.to_string()].into_iter();
        first
            .chain(COLUMNS.iter().map(|column| fields.cell(column)))
            .chain([name.to_owned(), draft.version.to_string(), CellDigests::cell(draft)])
            .collect()
    };
    let rows: Vec<Vec<String>> = drafts.iter().map(row).collect();
    match format {
        FileFormat::Xlsx => {
            let columns = columns.iter().map(|(heading, width)| (heading.as_str(), *width)).collect();
            comity_publish::text_workbook(vec![("Drafts", columns, &rows)]).map_err(Failure::error)
        }
        FileFormat::Csv => {
            let header = columns.into_iter().map(|(heading, _)| heading).collect();
            let line = |cells: Vec<String>| {
                let cells: Vec<String> = cells.iter().map(|cell| escape_formula(cell)).collect();
                comity_core::text::csv::row(cells.iter().map(String::as_str), ',') + "\r\n"
            };
            // Excel reads a file as UTF-8 only if it begins with a byte order mark.
            let lines = std::iter::once(header).chain(rows).map(line);
            Ok(std::iter::once("\u{feff}".to_owned()).chain(lines).collect::<String>().into_bytes())
        }
    }
}
