//! The one deadline of an action: the earliest of its approval, its ballots, and the requests that it sends or answers.

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::list::{EntryId, ListState, Motion};
use comity_core::messages::task::Deadline;
use comity_core::records::document::ReadBody;
use comity_core::{RecordId, SpiffeId, Timestamp};
use comity_store::approvals::Approval;
use jiff::civil::Date;

use crate::approvals::Approvals;
use crate::delistings::DelistingState;
use crate::error::AppError;

/// An answer to a ballot is due by the ballot's next deadline, which may come long before its approval expires.
pub(super) fn ballot_due(list: &ListState, action: &Action) -> Option<Timestamp> {
    action.commands().iter().filter_map(|command| list.ballot(&command.about().ballot?)?.due()).min()
}

impl Approvals {
    /// The deadline of a pending approval. Requests that are hidden from the person are ignored.
    pub(crate) async fn deadline(
        &self,
        person: &SpiffeId,
        approval: &Approval,
        action: &Action,
    ) -> Result<Option<Deadline>, AppError> {
        let of_ballots = self.agreed_list.consensus().read(|list| ballot_due(list, action));
        // What may still commit never expires.
        let expiry = (!approval.may_be_submitted()).then_some(approval.expires);
        let days = match action {
            Action::Record(_) => self.days_of_messages(person, action.records()).await?,
            Action::Command(_) | Action::Set(_) => self.days_of_requests_to_delist(person, action.commands()).await?,
            Action::Recall(_) | Action::Policy(_) | Action::Pins(_) | Action::Log(_) => Vec::new(),
        };
        let instants = of_ballots.into_iter().chain(expiry).map(Deadline::At);
        Ok(instants.chain(days.into_iter().map(Deadline::Day)).min_by_key(|deadline| deadline.instant()))
    }

    /// The last days of the requests among these records, and of those that the refusals among them answer.
    async fn days_of_messages(&self, person: &SpiffeId, records: Vec<RecordId>) -> Result<Vec<Date>, AppError> {
        let mut bodies = self.bodies(person, records).await?;
        let refused = bodies.iter().filter_map(|body| match body {
            ReadBody::DelistingRefusal(refusal) => Some(refusal.request),
            _ => None,
        });
        bodies.extend(self.bodies(person, refused.collect()).await?);
        let days = bodies.iter().filter_map(|body| match body {
            ReadBody::DelistingRequest(request) => Some(request.due),
            ReadBody::Inquiry(inquiry) => Some(inquiry.due),
            _ => None,
        });
        Ok(days.collect())
    }

    async fn bodies(&self, person: &SpiffeId, records: Vec<RecordId>) -> Result<Vec<ReadBody>, AppError> {
        Ok(self.messages_among(person, records).await?.into_iter().map(|(_, body)| body).collect())
    }

    /// Tabling the delisting of an entry answers the open requests for it.
    async fn days_of_requests_to_delist(
        &self,
        person: &SpiffeId,
        commands: &[CommandAction],
    ) -> Result<Vec<Date>, AppError> {
        let entries: Vec<&EntryId> = commands.iter().filter_map(delisted_by).collect();
        if entries.is_empty() {
            return Ok(Vec::new());
        }
        let mut requests = self.delistings.delisting_requests(person).await?;
        requests.retain(|request| matches!(request.state, DelistingState::NotSent | DelistingState::Waiting));
        Ok(requests.iter().filter(|request| entries.contains(&&request.entry)).map(|request| request.due).collect())
    }
}

const fn delisted_by(command: &CommandAction) -> Option<&EntryId> {
    match command {
        CommandAction::Motion { motion: Motion::Delist { entry, .. }, .. } => Some(entry),
        _ => None,
    }
}
