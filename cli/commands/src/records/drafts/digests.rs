//! Short digests of an exported row's cells. They show which cells were edited, even if the draft has changed since.

use comity_client::answer::Draft;
use comity_core::{RecordId, VersionId, sha256};
use comity_import::Grid;

use super::cell::unescape_formula;
use super::columns::{COLUMNS, ID, MARKING};
use super::fields::Fields;

/// So that no spreadsheet takes them for a number.
const START: &str = "D-";
const DIGEST_CHARS: usize = 8;

#[derive(Debug, Clone, Copy)]
pub(super) struct CellDigests<'a> {
    id: RecordId,
    version: VersionId,
    cell: &'a str,
}

impl<'a> CellDigests<'a> {
    pub(super) fn cell(draft: &Draft) -> String {
        let (fields, new) =
            (Fields::of(&draft.proposal), CellDigests { id: draft.id, version: draft.version, cell: "" });
        let cells = COLUMNS.iter().map(|column| (column.name, fields.cell(column)));
        // The last one shows that the cell is whole, and in its own row.
        let cells = cells.chain([(MARKING, draft.proposal.marking.to_string()), (ID, String::new())]);
        cells.fold(START.to_owned(), |all, (column, text)| all + &new.digest(column, &text))
    }

    /// `None` unless they are of this version of this draft.
    pub(super) fn read(id: RecordId, version: VersionId, cell: &'a str) -> Option<Self> {
        Some(Self { id, version, cell: cell.strip_prefix(START)? }).filter(|digests| digests.had_text(ID, ""))
    }

    /// Whether a column had this text when it was exported.
    pub(super) fn had_text(&self, column: &str, text: &str) -> bool {
        let has = |digest: String| self.cell.as_bytes().chunks(DIGEST_CHARS).any(|it| it == digest.as_bytes());
        has(self.digest(column, text)) || has(self.digest(column, unescape_formula(text)))
    }

    fn digest(&self, column: &str, text: &str) -> String {
        let [a, b, c, d, ..] =
            sha256(format!("{} {} {column} {}", self.id, self.version, Grid::as_read(text)).as_bytes());
        format!("{:08X}", u32::from_be_bytes([a, b, c, d]))
    }
}
