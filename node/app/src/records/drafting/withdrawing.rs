//! Withdraws an own record.

use comity_core::approvals::action::CommandAction;
use comity_core::list::BallotState;
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, SpiffeId, VersionId};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;
use crate::records::drafting::RecordEditor;
use crate::records::{ensure_not_taken_back, short};

/// The result of a withdrawal.
#[derive(Debug, Clone)]
pub enum Withdrawal {
    Done,
    /// It is tabled, so another person must approve.
    Waits(Box<ApprovalRequest>),
}

impl RecordEditor {
    /// Withdraws a record. For a tabled proposal, asks for approval instead.
    ///
    /// # Errors
    /// There is none, it is withdrawn already, or it has changed meanwhile.
    #[boxed]
    pub async fn withdraw_record(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: Option<VersionId>,
    ) -> Result<Withdrawal, AppError> {
        let row = self.visibility.current(author, id, expected).await?;
        ensure_not_taken_back(&row)?;
        let open = self.consensus.read(|list| list.ballot_of(id).map(|b| (b.id, b.state.clone())));
        match open {
            Some((ballot, BallotState::Open)) => {
                let summary = format!("withdraw the tabled proposal {id}, ballot {}", short(&ballot.to_string()));
                let action = CommandAction::Withdraw { proposal: Some(id), ballot, command_id: fresh::command_id()? };
                Ok(Withdrawal::Waits(Box::new(ApprovalRequest::new(author, action, summary, Some(row.version)))))
            }
            Some((_, state)) => Err(AppError::Precondition {
                reason: Reason::BallotClosed,
                problem: format!("its ballot is {state}: a decision of the members is not withdrawn by one of them"),
            }),
            None => {
                self.store.records().withdraw(id, comity_system::now()).await?;
                Ok(Withdrawal::Done)
            }
        }
    }
}
