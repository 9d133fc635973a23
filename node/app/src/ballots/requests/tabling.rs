//! Requests to table a proposal.

use comity_core::approvals::action::CommandAction;
use comity_core::list::EntryId;
use comity_core::{RecordId, SpiffeId, VersionId};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::ballots::proposals::proposal_of;
use crate::ballots::requests::BallotRequests;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;
use crate::records::notes::stored::Base;

/// In a summary, this comes before the names of other entries and ballots.
pub(crate) const LISTED_ALREADY: &str = ". The subject seems to be listed or tabled already: see ";

impl BallotRequests {
    /// Asks that a proposal's public part be tabled, to list its subject or to amend an entry. Without `amends`, a draft of an
    /// amendment is tabled as that.
    ///
    /// # Errors
    /// It is not a proposal, makes no chemical-weapons case, is tabled or withdrawn, or has changed; or the entry is
    /// not on the list, has an open ballot, or was amended after the draft was made.
    #[boxed]
    pub async fn request_tabling(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
        amends: Option<EntryId>,
    ) -> Result<ApprovalRequest, AppError> {
        let row = self.record_visibility.current(author, id, expected).await?;
        let amends = self.entry_to_amend(id, amends).await?;
        let row = self.ready_to_table(author, row, amends.clone()).await?;
        let proposal = proposal_of(&row)?;
        let name = proposal.subject.primary_name();
        let aim = amends.as_ref().map_or("list it".to_owned(), |entry| format!("amend {entry}"));
        let mut summary = format!("table the public part of {id} ({name}), to {aim}");
        if amends.is_none() {
            let already = self.reader.listed_already(id, &proposal.public_part()).await?;
            if !already.is_empty() {
                summary = format!(
                    "{summary}{LISTED_ALREADY}{}. To give an entry this text instead, table it as an amendment",
                    already.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
                );
            }
        }
        let (command_id, salt) = (fresh::command_id()?, fresh::salt()?);
        let action = CommandAction::Table { proposal: id, version: row.version, amends, command_id, salt };
        Ok(ApprovalRequest::new(author, action, summary, Some(row.version)))
    }

    /// Records that a person has compared an amendment with the present text of its entry.
    ///
    /// # Errors
    /// The proposal cannot be tabled for another reason.
    #[boxed]
    pub async fn confirm_base(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
        amends: Option<EntryId>,
    ) -> Result<(), AppError> {
        let row = self.record_visibility.current(author, id, expected).await?;
        let Some(entry) = self.entry_to_amend(id, amends).await? else { return Ok(()) };
        self.planner.check_tabling(&row, row.version, Some(&entry)).await?;
        self.record_editor.note_base(author, id, &entry).await
    }

    /// The entry that the request names, or else the one that the proposal was drafted to amend.
    async fn entry_to_amend(&self, id: RecordId, named: Option<EntryId>) -> Result<Option<EntryId>, AppError> {
        if named.is_some() { Ok(named) } else { self.record_editor.amended(id).await }
    }

    /// Plans the tabling of a proposal, and returns the proposal with the numbers of its links' entries.
    ///
    /// INVARIANT: the draft changes before the request is stored, and never after: people approve and sign its exact text.
    pub(crate) async fn ready_to_table(
        &self,
        author: &SpiffeId,
        row: StoredRecord,
        amends: Option<EntryId>,
    ) -> Result<StoredRecord, AppError> {
        self.planner.plan_tabling(&row, row.version, amends.as_ref()).await?;
        row.expect_no_tabling(None)?;
        // Without a known base, the approval is checked against the text of the request.
        if let Some(entry) = &amends
            && self.record_notes.note::<Base>(row.id).await?.is_none_or(|base| base.entry != *entry)
        {
            self.record_editor.note_base(author, row.id, entry).await?;
        }
        let subject = &proposal_of(&row)?.subject;
        if subject.links.is_empty() {
            return Ok(row);
        }
        self.agreed_list.network().await?.check(subject, amends.as_ref())?;
        self.record_editor.with_numbered_links(author, row).await
    }
}
