//! The drafts of an export whose rows were deleted from its file.

use comity_client::Node;
use comity_client::answer::{Draft, Record, RecordChange};
use comity_core::{RecordId, VersionId, counted};
use comity_offline::failure::Failure;
use comity_offline::page::one_line;
use serde::Serialize;

use super::selection::drafts_failure;

#[derive(Debug, Clone, Default)]
pub(super) struct MissingRows {
    pub(super) drafts: Vec<MissingDraft>,
    is_to_withdraw: bool,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct MissingDraft {
    id: RecordId,
    name: String,
    is_withdrawn: bool,
    #[serde(skip)]
    version: VersionId,
}

impl MissingRows {
    /// `in_file` is sorted. Drafts that were tabled or withdrawn since the export do not count.
    pub(super) fn new(exported: &[Draft], in_file: &[RecordId], is_to_withdraw: bool) -> Self {
        let missing = exported.iter().filter(|it| it.can_be_edited() && in_file.binary_search(&it.id).is_err());
        let drafts = missing.map(|Draft { id, version, proposal, .. }| {
            let name = proposal.subject.primary_name().to_owned();
            MissingDraft { id: *id, name, is_withdrawn: false, version: *version }
        });
        Self { drafts: drafts.collect(), is_to_withdraw }
    }

    /// Does nothing unless it was asked for. Stops at the first failure.
    pub(super) async fn withdraw(&mut self, node: &Node) -> Result<(), Failure> {
        for draft in self.drafts.iter_mut().filter(|_| self.is_to_withdraw) {
            let change = Record::withdraw(node, draft.id, draft.version).await.map_err(drafts_failure)?;
            draft.is_withdrawn = matches!(change, RecordChange::Done(_));
        }
        Ok(())
    }

    /// One line for each draft, and what to do about those that stay.
    pub(super) fn notes(&self) -> Vec<String> {
        let line = |MissingDraft { id, name, is_withdrawn, .. }: &MissingDraft| {
            format!("row missing{}: {id} ({})", if *is_withdrawn { ", draft withdrawn" } else { "" }, one_line(name))
        };
        let staying = self.drafts.iter().filter(|draft| !draft.is_withdrawn).count();
        let advice = if self.is_to_withdraw {
            "they are withdrawn once no row is refused, and without --dry-run"
        } else {
            "--withdraw-missing withdraws them"
        };
        let warning = format!("warning: {} without a row can still be tabled: {advice}", counted(staying, "draft"));
        self.drafts.iter().map(line).chain((staying > 0).then_some(warning)).collect()
    }
}
