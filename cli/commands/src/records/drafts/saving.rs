//! Has the node check all rows, stores them, and says what was done.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use comity_client::Node;
use comity_client::answer::{DraftWrite, DraftWritten};
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use serde::Serialize;

use super::missing::{MissingDraft, MissingRows};
use super::report::{self, Row, RowResult};
use super::selection::drafts_failure;
use crate::connection::session::Session;

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct SaveOptions {
    /// Show the changes, and store nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Store the others if some drafts are refused
    #[arg(long)]
    skip_refused: bool,
}

#[derive(Debug, Serialize)]
struct SavedView<'a> {
    /// Whether any row was stored.
    is_stored: bool,
    rows: &'a [Row],
    /// The drafts of the export that have no row.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    missing: &'a [MissingDraft],
}

/// Returns the drafts of the rows.
pub(super) async fn save(
    node: &Node,
    mut rows: Vec<Row>,
    mut missing: MissingRows,
    options: SaveOptions,
    session: &mut Session<'_>,
) -> Result<Vec<RecordId>, Failure> {
    session.output.working("checking the drafts");
    let checked = DraftWrite::check_all(node, &writes(&rows)).await.map_err(drafts_failure)?;
    note_results(&mut rows, checked);
    let (mut error, mut warned) = (None, Vec::new());
    if !options.dry_run && (options.skip_refused || count(&rows, RowResult::Refused) == 0) {
        session.output.working("storing the drafts");
        let saved;
        (saved, error) = DraftWrite::save_all(node, &writes(&rows)).await;
        warned = warnings(&saved);
        note_results(&mut rows, saved);
    }
    // A refused row may be that of a draft which seems to be missing.
    let is_whole = !options.dry_run && error.is_none() && count(&rows, RowResult::Refused) == 0;
    let withdrawn = if is_whole { missing.withdraw(node).await } else { Ok(()) };
    let stored = rows.iter().filter(|row| row.is_stored).count();
    let view = SavedView { is_stored: stored > 0, rows: &rows, missing: &missing.drafts };
    session.output.show(&view, |style| report::in_words(style, &rows, options.dry_run))?;
    if let Some(error) = error {
        let stored = counted(stored, "draft");
        session
            .output
            .note(&format!("{stored} stored for certain; repeating the command stores the others, and none twice"));
        return Err(drafts_failure(error));
    }
    session.output.note(&summary(&rows, stored));
    not_taken_over(&rows).chain(warned).for_each(|note| session.output.note(&note));
    missing.notes().iter().for_each(|note| session.output.note(note));
    withdrawn?;
    match count(&rows, RowResult::Refused) {
        0 => Ok(rows.iter().filter_map(|row| row.id).collect()),
        refused => {
            let is_conflict = |row: &Row| matches!(row.reason, Some(Reason::VersionChanged | Reason::RecordState));
            let exit = if rows.iter().any(is_conflict) { Exit::Conflict } else { Exit::Error };
            let has_others = rows.iter().any(|row| row.write.is_some() && !row.is_stored);
            let advice = if has_others && !options.skip_refused {
                ": correct that, or add --skip-refused to store the others"
            } else {
                ""
            };
            Err(Failure::new(exit, format!("{} refused{advice}", counted(refused, "draft"))))
        }
    }
}

/// Each of the node's warnings once, with its drafts.
fn warnings(saved: &[DraftWritten]) -> Vec<String> {
    let mut drafts = BTreeMap::<_, Vec<_>>::new();
    for written in saved {
        let DraftWritten::Stored(id, warnings) = written else { continue };
        warnings.iter().for_each(|warning| drafts.entry(warning).or_default().push(id.to_string()));
    }
    drafts.into_iter().map(|(warning, ids)| format!("warning: {}: {warning}", ids.join(", "))).collect()
}

/// Says where the drafts stay different from the file.
fn not_taken_over(rows: &[Row]) -> impl Iterator<Item = String> {
    let newer = rows.iter().filter(|row| !row.newer_in_draft.is_empty()).count();
    let fields = Vec::from_iter(BTreeSet::from_iter(rows.iter().flat_map(|row| row.newer_in_draft.clone()))).join(", ");
    let differing = rows.iter().filter(|row| !row.differences.is_empty()).count();
    let advice = "repeat this with --update to store them, or with --update=FIELD,FIELD for some";
    let notes = [
        (newer > 0).then(|| format!("changed since the export in {}, and kept: {fields}", counted(newer, "draft"))),
        (differing > 0)
            .then(|| format!("warning: the differences of {} are not stored: {advice}", counted(differing, "row"))),
    ];
    notes.into_iter().flatten()
}

fn writes(rows: &[Row]) -> Vec<&DraftWrite> {
    rows.iter().filter_map(|row| row.write.as_ref()).collect()
}

/// `results` are in the order of [`writes`].
fn note_results(rows: &mut [Row], results: Vec<DraftWritten>) {
    for (row, result) in rows.iter_mut().filter(|row| row.write.is_some()).zip(results) {
        match result {
            DraftWritten::Valid => {}
            DraftWritten::Stored(id, _) => (row.id, row.is_stored) = (Some(id), true),
            DraftWritten::Existing(id) => {
                row.id = Some(id);
                row.leave(RowResult::ImportedBefore);
            }
            DraftWritten::Erased(id) => {
                row.id = Some(id);
                row.leave(RowResult::Erased);
            }
            DraftWritten::Refused { reason: Some(Reason::SharesWouldEnd), .. } => row.leave(RowResult::Shared),
            DraftWritten::Refused { reason, message } => row.refuse(reason, message),
        }
    }
}

fn count(rows: &[Row], result: RowResult) -> usize {
    rows.iter().filter(|row| row.result == result).count()
}

fn summary(rows: &[Row], stored: usize) -> String {
    let counts = [
        (stored, "stored"),
        (writes(rows).len() - stored, "to store"),
        (count(rows, RowResult::Unchanged), "unchanged"),
        (count(rows, RowResult::Duplicate) + count(rows, RowResult::ImportedBefore), "skipped"),
        (count(rows, RowResult::Erased), "skipped as erased"),
        (count(rows, RowResult::Shared), "skipped as shared"),
        (count(rows, RowResult::Refused), "refused"),
    ];
    let counts: Vec<String> =
        counts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}")).collect();
    format!("{}{}", counts.join(", "), if stored == 0 { "; nothing was stored" } else { "" })
}
