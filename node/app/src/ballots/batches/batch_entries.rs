//! Requests for a batch that keeps entries or takes them off the list: reviews, delistings, and objections to those.

use comity_core::approvals::action::CommandAction;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{EntryId, Ground, Motion, Statement};
use comity_core::values::canonical;
use comity_core::{FieldProblem, SpiffeId, Violations};

use crate::ballots::batches::BallotBatches;
use crate::ballots::batches::batch_requests::BatchRequest;
use crate::ballots::left_out::{distinct, ensure_class, left_out};
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

impl BallotBatches {
    /// Asks that reviews of entries be recorded.
    ///
    /// # Errors
    /// They are none or too many.
    #[boxed]
    pub async fn request_reviews(&self, author: &SpiffeId, entries: Vec<EntryId>) -> Result<BatchRequest, AppError> {
        self.request_for_entries(author, entries, |entry, _| {
            Ok(CommandAction::Review { entry, command_id: fresh::command_id()? })
        })
        .await
    }

    /// Asks that the delisting of entries be tabled.
    ///
    /// # Errors
    /// They are none or too many, the ground annuls, or the statement is invalid.
    #[boxed]
    pub async fn request_delistings(
        &self,
        author: &SpiffeId,
        entries: Vec<EntryId>,
        ground: Ground,
        statement: String,
    ) -> Result<BatchRequest, AppError> {
        if ground.annuls() {
            let problem = FieldProblem::NotAllowed.explained("erases the entry's text: table each annulment by itself");
            return Err(Violations::one("ground", problem).into());
        }
        Statement::from_json(&canonical::to_vec(&Statement { statement: statement.clone() }))?;
        self.request_for_entries(author, entries, |entry, before| {
            let motion = Motion::Delist { entry, ground };
            self.consensus.read(|list| list.has_room_for_ballot(self.members.member(), before))?;
            let (statement, command_id, salt) = (statement.clone(), fresh::command_id()?, fresh::salt()?);
            Ok(CommandAction::Motion { motion, statement, command_id, salt })
        })
        .await
    }

    /// `item` gets each listed entry, and the number of items before it.
    async fn request_for_entries(
        &self,
        author: &SpiffeId,
        entries: Vec<EntryId>,
        item: impl Fn(EntryId, usize) -> Result<CommandAction, AppError> + Send,
    ) -> Result<BatchRequest, AppError> {
        let (mut items, mut left) = (Vec::new(), Vec::new());
        for entry in distinct("entries", entries, EntryId::clone)? {
            let checked = self.planner.listed_entry(&entry).and_then(|listed| item(listed.id, items.len()));
            match checked.and_then(|item| self.planner.check_on_list(&item).map(|()| item)) {
                Ok(item) => items.push(item),
                Err(error) => left.push(left_out(&entry.to_string(), self.name_of_entry(&entry).await?, error)?),
            }
        }
        self.batch_request(author, items, left)
    }

    /// Asks that this member object to delistings, which ends them.
    ///
    /// # Errors
    /// They are none or too many, or the reason is invalid.
    #[boxed]
    pub async fn request_objections(
        &self,
        author: &SpiffeId,
        ballots: Vec<String>,
        reason: String,
    ) -> Result<BatchRequest, AppError> {
        let ballots = distinct("ballots", ballots, |digits| self.reader.full_id(digits))?;
        let (mut items, mut left) = (Vec::new(), Vec::new());
        for named in self.reader.named_ballots(&ballots).await? {
            let checked = named.ballot.and_then(|ballot| {
                ensure_class(&ballot, BallotClass::Delistings)?;
                let command_id = fresh::command_id()?;
                let item = CommandAction::Object { ballot: ballot.id, reason: reason.clone(), command_id };
                self.planner.check_on_list(&item).map(|()| item)
            });
            match checked {
                Ok(item) => items.push(item),
                Err(error) => left.push(left_out(&named.id, named.name, error)?),
            }
        }
        // The commands differ only in their ids.
        if let Some(first) = items.first() {
            self.submitter.ensure_form(&self.submitter.prepare(first).await?)?;
        }
        self.batch_request(author, items, left)
    }
}
