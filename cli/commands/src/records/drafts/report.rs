//! What happens to each draft, and how that is shown.

use std::collections::BTreeSet;

use comity_client::answer::{Draft, DraftWrite};
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::Proposal;
use comity_core::{MemberId, RecordId};
use comity_offline::member_codes::in_cell;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use super::columns::{COLUMNS, MARKING};
use super::fields::Fields;

/// One row of a file, or one selected draft.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct Row {
    /// Its number in the spreadsheet.
    pub(super) row: Option<u64>,
    pub(super) id: Option<RecordId>,
    /// The entry that a new draft amends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) entry: Option<EntryId>,
    pub(super) name: String,
    pub(super) result: RowResult,
    pub(super) is_stored: bool,
    /// For a new draft, its values, in a dry run.
    pub(super) changes: Vec<Change>,
    /// For a row that was imported before, what it says otherwise than its draft.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) differences: Vec<Change>,
    /// The fields that stay, because the draft has changed since the export and their cells have not.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) newer_in_draft: Vec<&'static str>,
    /// The partners that lose the draft by its stricter marking.
    pub(super) withdrawn_from: Vec<MemberId>,
    pub(super) reason: Option<Reason>,
    pub(super) problem: Option<String>,
    #[serde(skip)]
    pub(super) write: Option<DraftWrite>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RowResult {
    Changed,
    Created,
    #[default]
    Unchanged,
    /// An earlier row of the file says the same.
    Duplicate,
    ImportedBefore,
    /// Its draft was erased, and no other one is made.
    Erased,
    /// Partners have it, and would lose it by the change.
    Shared,
    Refused,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct Change {
    pub(super) field: &'static str,
    pub(super) before: String,
    pub(super) after: String,
}

impl Change {
    /// The fields that differ. Without `before`, all that have a value.
    pub(super) fn all(before: Option<&Proposal>, after: &Proposal) -> Vec<Self> {
        let mut old = before.map(texts).into_iter().flatten().map(|(_, text)| text);
        let changes = texts(after).into_iter().map(|(field, after)| Self {
            field,
            before: old.next().unwrap_or_default(),
            after,
        });
        changes.filter(|change| change.before != change.after).collect()
    }
}

fn texts(proposal: &Proposal) -> Vec<(&'static str, String)> {
    let fields = Fields::of(proposal);
    let sources: Vec<&str> = proposal.sources.iter().map(|source| source.description.as_str()).collect();
    let others = [
        ("assessment", proposal.assessment.clone().unwrap_or_default()),
        ("sources", sources.join("\n")),
        (MARKING, proposal.marking.to_string()),
    ];
    COLUMNS.iter().map(|column| (column.name, fields.text(column))).chain(others).collect()
}

impl Row {
    /// A draft that is to have this document, or the reason why it cannot.
    pub(super) fn of(draft: &Draft, edited: Result<Proposal, String>) -> Self {
        let name = draft.proposal.subject.primary_name().to_owned();
        let mut row = Self { id: Some(draft.id), name, ..Self::default() };
        match edited {
            Ok(proposal) if proposal == draft.proposal => {}
            _ if !draft.can_be_edited() => {
                row.refuse(Some(Reason::RecordState), format!("it is {}, so it cannot be edited", draft.state))
            }
            Err(problem) => row.refuse(Some(Reason::FieldInvalid), problem),
            Ok(proposal) => {
                row.changes = Change::all(Some(&draft.proposal), &proposal);
                (row.result, row.withdrawn_from) = (RowResult::Changed, draft.shared_with.clone());
                row.write = Some(DraftWrite::Replace { id: draft.id, version: draft.version, proposal });
            }
        }
        row
    }

    pub(super) fn refuse(&mut self, reason: Option<Reason>, problem: String) {
        self.leave(RowResult::Refused);
        (self.reason, self.problem) = (reason, Some(problem));
    }

    /// Stores nothing for this row.
    pub(super) fn leave(&mut self, result: RowResult) {
        (self.result, self.write, self.changes, self.withdrawn_from) = (result, None, Vec::new(), Vec::new());
    }

    fn result_in_words(&self) -> String {
        let fields =
            self.changes.iter().chain(&self.differences).map(|change| change.field).collect::<Vec<_>>().join(", ");
        let partners = match self.withdrawn_from.as_slice() {
            [] => String::new(),
            parties => format!("; withdrawn from {}", in_cell(parties)),
        };
        let amends = self.entry.as_ref().map(|entry| format!(", to amend {entry}")).unwrap_or_default();
        match (self.result, self.is_stored) {
            (RowResult::Changed, true) => format!("changed: {fields}{partners}"),
            (RowResult::Changed, false) => format!("would change: {fields}{partners}"),
            (RowResult::Created, true) => format!("created{amends}"),
            (RowResult::Created, false) => format!("would be created{amends}"),
            (RowResult::Unchanged, _) => "unchanged".to_owned(),
            (RowResult::Duplicate, _) => "skipped: repeats an earlier row".to_owned(),
            (RowResult::ImportedBefore, _) if self.entry.is_some() => format!("skipped: drafted before{amends}"),
            (RowResult::ImportedBefore, _) if fields.is_empty() => "skipped: imported before".to_owned(),
            (RowResult::ImportedBefore, _) => format!("skipped: imported before, and differs: {fields}"),
            (RowResult::Erased, _) => "skipped: its draft was erased".to_owned(),
            (RowResult::Shared, _) => "skipped: partners have it. `proposal edit` requests a correction".to_owned(),
            (RowResult::Refused, _) => format!("refused: {}", self.problem.as_deref().unwrap_or_default()),
        }
    }
}

/// A table of the rows that are not unchanged, the refused ones last. `with_texts` puts the new values and the changed lines before it.
pub(super) fn in_words(style: &Style, rows: &[Row], with_texts: bool) -> String {
    let mut shown: Vec<&Row> = rows.iter().filter(|row| row.result != RowResult::Unchanged).collect();
    shown.sort_by_key(|row| row.result == RowResult::Refused);
    let id = |row: &Row| row.id.map(|id| id.to_string()).unwrap_or_default();
    let mut page = Page::new(style);
    for row in shown.iter().filter(|row| (with_texts && !row.changes.is_empty()) || !row.differences.is_empty()) {
        let place = row.row.filter(|_| row.id.is_none()).map_or_else(|| id(row), |number| format!("row {number}"));
        page.heading(&format!("{}  {place}", row.name));
        for change in row.changes.iter().chain(&row.differences) {
            if row.result == RowResult::Created {
                page.fields(change.field, change.after.lines());
            } else {
                page.line(&format!("  {}", change.field));
                page.fields("", changed_lines(change));
            }
        }
    }
    let has_numbers = rows.iter().any(|row| row.row.is_some());
    let headings: &[&str] = if has_numbers { &["NAME", "ID", "ROW", "RESULT"] } else { &["NAME", "ID", "RESULT"] };
    let cells = |row: &&Row| {
        let number = row.row.map(|number| number.to_string());
        [row.name.clone(), id(row)].into_iter().chain(number).chain([row.result_in_words()]).collect()
    };
    let table = if shown.is_empty() {
        "no changes".to_owned()
    } else {
        table(style, headings, shown.iter().map(cells).collect())
    };
    match page.finish().trim_end() {
        "" => table,
        texts => format!("{texts}\n\n{table}"),
    }
}

fn changed_lines(Change { before, after, .. }: &Change) -> Vec<String> {
    let only_in = |text: &str, other: &str, sign: char| {
        let other: BTreeSet<&str> = other.lines().collect();
        let lines = text.lines().filter(|line| !line.is_empty() && !other.contains(line));
        lines.map(|line| format!("{sign} {line}")).collect::<Vec<_>>()
    };
    let lines = [only_in(before, after, '-'), only_in(after, before, '+')].concat();
    if lines.is_empty() { vec!["the same lines, but their order, number or spacing differs".to_owned()] } else { lines }
}
