//! What the rows of a coalition's own spreadsheet do: each makes a draft, or corrects the one that it made before.

use std::collections::BTreeMap;

use comity_client::Node;
use comity_client::answer::{Draft, DraftWrite, DraftWritten};
use comity_core::RecordId;
use comity_import::spreadsheet::{Field, NewDraft, apply_row};
use comity_offline::failure::Failure;

use super::columns::{COLUMNS, MARKING};
use super::moved::refuse_moved;
use super::report::{Change, Row, RowResult};
use super::selection::drafts_failure;

/// How the rows of one file are applied.
pub(super) struct OwnRows<'a> {
    /// The [`names`] of the fields whose differences are stored. Empty for all.
    pub(super) update: Option<&'a [String]>,
    pub(super) with_values: bool,
}

impl OwnRows<'_> {
    pub(super) async fn rows(&self, node: &Node, new: Vec<NewDraft>) -> Result<Vec<Row>, Failure> {
        let create = |new: &NewDraft| DraftWrite::Create { key: new.key.clone(), proposal: new.proposal.clone() };
        let writes: Vec<DraftWrite> = new.iter().map(create).collect();
        let checked = DraftWrite::check_all(node, &Vec::from_iter(&writes)).await.map_err(drafts_failure)?;
        let existing = |result: &DraftWritten| if let DraftWritten::Existing(id) = result { Some(*id) } else { None };
        let drafts =
            drafts(node, checked.iter().filter_map(existing).collect(), new.iter().any(needs_whole_draft)).await?;
        let row = |((new, write), result): ((NewDraft, DraftWrite), &DraftWritten)| {
            let row = match existing(result).and_then(|id| drafts.get(&id)) {
                Some(draft) => self.compare(draft, &new),
                None => Row {
                    name: new.proposal.subject.primary_name().to_owned(),
                    result: RowResult::Created,
                    changes: if self.with_values { Change::all(None, &new.proposal) } else { Vec::new() },
                    write: Some(write),
                    ..Row::default()
                },
            };
            Row { row: Some(new.row), ..row }
        };
        let (mut rows, created): (Vec<Row>, Vec<Row>) =
            new.into_iter().zip(writes).zip(&checked).map(row).partition(|row| row.id.is_some());
        refuse_moved(&mut rows, &drafts.iter().map(|(id, draft)| (*id, draft)).collect());
        rows.extend(created);
        rows.sort_by_key(|row| row.row);
        Ok(rows)
    }

    pub(super) fn compare(&self, draft: &Draft, row: &NewDraft) -> Row {
        let (new, is_whole) = (&row.proposal, needs_whole_draft(row));
        let is_chosen = |name| self.update.is_none_or(|names| names.is_empty() || names.iter().any(|it| it == name));
        let fields: Vec<Field> = row.fields.iter().copied().filter(|field| is_chosen(name(*field))).collect();
        let mut proposal = apply_row(&draft.proposal, new, &fields);
        // INVARIANT: a marking is never lowered, and no value of the file is stored under a lower one than the file has.
        if !proposal.marking.is_at_least(&new.marking) && (is_chosen(MARKING) || proposal != draft.proposal) {
            proposal.marking = proposal.marking.combine(&new.marking);
        }
        if self.update.is_none() || proposal == draft.proposal {
            let differences = Change::all(Some(&draft.proposal), &proposal);
            return Row {
                result: RowResult::ImportedBefore,
                differences,
                ..Row::of(draft, Ok(draft.proposal.clone()))
            };
        }
        let mut row = Row::of(draft, Ok(proposal.clone()));
        if is_whole {
            row.write =
                row.write.and(Some(DraftWrite::ReplaceWhole { id: draft.id, version: draft.version, proposal }));
        }
        row
    }
}

/// Assessments and sources are read only if the sheet has them.
fn needs_whole_draft(row: &NewDraft) -> bool {
    row.fields.iter().any(|field| matches!(field, Field::Assessment | Field::Sources))
}

async fn drafts(node: &Node, ids: Vec<RecordId>, is_whole: bool) -> Result<BTreeMap<RecordId, Draft>, Failure> {
    let mut drafts = Vec::new();
    if is_whole {
        for id in ids {
            drafts.push(Draft::whole(node, id).await.map_err(drafts_failure)?);
        }
    } else if !ids.is_empty() {
        drafts = Draft::list(node, &ids).await.map_err(drafts_failure)?;
    }
    Ok(drafts.into_iter().map(|draft| (draft.id, draft)).collect())
}

/// The fields that a row can correct, as differences name them.
pub(super) fn names() -> Vec<&'static str> {
    let columns = COLUMNS.iter().map(|it| it.name).filter(|it| Field::ALL.into_iter().any(|field| name(field) == *it));
    columns.chain([Field::Assessment.as_str(), Field::Sources.as_str(), MARKING]).collect()
}

fn name(field: Field) -> &'static str {
    match field {
        Field::GivenNames | Field::FamilyName => "name",
        Field::Passports | Field::NationalIds | Field::RegistrationNumbers | Field::ImoNumber => "identifiers",
        Field::Address | Field::City | Field::Country => "addresses",
        other => other.as_str(),
    }
}
