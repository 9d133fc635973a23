//! Requests to table a proposal.

use comity_core::action::CommandAction;
use comity_core::approval::Attention;
use comity_core::document::Document;
use comity_core::list::{EntryId, Motion, Refusal};
use comity_core::proposal::Proposal;
use comity_core::reason::Reason;
use comity_core::{Cause, RecordId, SpiffeId, VersionId, Violations};
use comity_store::records::StoredRecord;

use crate::action::Asked;
use crate::ballots::Ballots;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;
use crate::records::notes::Base;

/// In a summary, this comes before the names of other entries and ballots.
pub(crate) const LISTED_ALREADY: &str = ". The subject seems to be listed or tabled already: see ";

impl Ballots {
    /// Asks that a proposal's public part be tabled, to list its subject or to amend an entry. Without `amends`, a draft of an
    /// amendment is tabled as that.
    ///
    /// # Errors
    /// It is not a proposal, makes no chemical-weapons case, is tabled or withdrawn, or has changed; or the entry is
    /// not on the list, has an open ballot, or was amended after the draft was made.
    #[boxed]
    pub async fn ask_table(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
        amends: Option<EntryId>,
    ) -> Result<Asked, AppError> {
        let row = self.records.current(author, id, expected).await?;
        let amends = self.entry_to_amend(id, amends).await?;
        let row = self.ready_to_table(author, row, amends.clone()).await?;
        let proposal = proposal_of(&row)?;
        let name = proposal.subject.primary_name();
        let aim = amends.as_ref().map_or("list it".to_owned(), |entry| format!("amend {entry}"));
        let mut summary = format!("table the public part of {id} ({name}), to {aim}");
        if amends.is_none() {
            let already = self.listed_already(id, &proposal.public_part()).await?;
            if !already.is_empty() {
                summary = format!(
                    "{summary}{LISTED_ALREADY}{}. To give an entry this text instead, table it as an amendment",
                    already.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
                );
            }
        }
        let (command_id, salt) = (fresh::command_id()?, fresh::salt()?);
        let action = CommandAction::Table { proposal: id, version: row.version, amends, command_id, salt };
        Ok(Asked::new(author, action, summary, Some(row.version)))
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
        let row = self.records.current(author, id, expected).await?;
        let Some(entry) = self.entry_to_amend(id, amends).await? else { return Ok(()) };
        self.check_tabling(&row, Some(entry.clone()))?;
        self.records.note_base(author, id, &entry).await
    }

    /// What an entry has gained and lost since a proposal to amend it was drafted.
    pub(crate) async fn outdated_base(&self, id: RecordId, amends: &EntryId) -> Result<Option<Attention>, AppError> {
        let is_of_entry = |it: &Attention| matches!(it, Attention::AmendedSince { entry, .. } if entry == amends);
        Ok(self.records.amended_since(id).await?.filter(is_of_entry))
    }

    /// INVARIANT: an amendment does not undo another one unless a person has seen that.
    pub(super) async fn ensure_present_base(&self, id: RecordId, entry: &EntryId) -> Result<(), AppError> {
        let Some(changes) = self.outdated_base(id, entry).await? else { return Ok(()) };
        let problem = format!(
            "{changes}. Tabling it can undo that: make a new draft, or bring this one up to date and run \
             comity proposal table {id} --amends {entry} --confirm-base"
        );
        Err(AppError::Precondition { reason: Reason::AmendedSince, problem })
    }

    /// The entry that the request names, or else the one that the proposal was drafted to amend.
    pub(super) async fn entry_to_amend(
        &self,
        id: RecordId,
        named: Option<EntryId>,
    ) -> Result<Option<EntryId>, AppError> {
        if named.is_some() { Ok(named) } else { self.records.amended(id).await }
    }

    /// Checks a proposal and its links, and returns it with the numbers of their entries.
    ///
    /// INVARIANT: the draft changes before the request is stored, and never after: people approve and sign its exact text.
    pub(super) async fn ready_to_table(
        &self,
        author: &SpiffeId,
        row: StoredRecord,
        amends: Option<EntryId>,
    ) -> Result<StoredRecord, AppError> {
        self.check_tabling(&row, amends.clone())?;
        self.ensure_amendment_clears_nobody(&proposal_of(&row)?.subject, amends.as_ref()).await?;
        if let Some(entry) = &amends {
            self.ensure_present_base(row.id, entry).await?;
            // Without a known base, the approval is checked against the text of the request.
            if self.records.note::<Base>(row.id).await?.is_none_or(|base| base.entry != *entry) {
                self.records.note_base(author, row.id, entry).await?;
            }
        }
        let subject = &proposal_of(&row)?.subject;
        if subject.links.is_empty() {
            return Ok(row);
        }
        self.agreed_list.network().await?.check(subject, amends.as_ref())?;
        self.records.with_numbered_links(author, row).await
    }

    /// Checks that a proposal can be tabled now.
    pub(super) fn check_tabling(&self, row: &StoredRecord, amends: Option<EntryId>) -> Result<(), AppError> {
        self.records.ensure_may_leave(row)?;
        let proposal = proposal_of(row)?;
        if let Some(ballot) = self.records.ballot_of(row.id) {
            return Err(Refusal::AlreadyTabled(ballot).into());
        }
        let part = proposal.public_part();
        part.check_case()?;
        if let Some(needed) = self.records.lacking_rules(&part) {
            let what = "a text with dates of links, roles, attributions, events or languages";
            let in_force = self.consensus.read(|list| list.rules_version());
            return Err(Refusal::RulesTooOld { what, needed, in_force }.into());
        }
        let motion = motion_of(row.id, amends);
        self.consensus.read(|list| list.enactable(&motion))?;
        self.ensure_way_is_free(&motion)
    }
}

pub(super) fn motion_of(proposal: RecordId, amends: Option<EntryId>) -> Motion {
    match amends {
        None => Motion::List { proposal },
        Some(entry) => Motion::Amend { entry, proposal },
    }
}

/// The record's document, which must be a proposal.
pub(crate) fn proposal_of(row: &StoredRecord) -> Result<&Proposal, AppError> {
    match &row.document {
        Document::Proposal(proposal) => Ok(proposal),
        other => Err(Violations::one(
            "id",
            Cause::RecordKind.explained(format!("{} is a {}: expected a proposal", row.id, other.kind())),
        )
        .into()),
    }
}

/// The motion that a command tables.
pub(super) fn tabled_by(action: &CommandAction) -> Option<Motion> {
    match action {
        CommandAction::Table { proposal, amends, .. } => Some(motion_of(*proposal, amends.clone())),
        CommandAction::Motion { motion, .. } => Some(motion.clone()),
        _ => None,
    }
}
