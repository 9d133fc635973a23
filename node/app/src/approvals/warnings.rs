//! What the author and the approver of an action should know before it is carried out.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::Transfer;
use comity_core::list::{CaseId, Choice, Motion};
use comity_core::records::conversation::MessageRole;
use comity_core::records::document::ReadBody;
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::Link;
use comity_core::{MemberId, SpiffeId};

use crate::approvals::Approvals;
use crate::approvals::view::ApprovalWarnings;
use crate::ballots::cautions::background::Background;
use crate::ballots::planning::batch_items::ROWS_PER_STEP;
use crate::ballots::proposals::proposal_of;
use crate::error::{AppError, InternalError};

impl Approvals {
    pub(super) async fn warnings(&self, action: &Action) -> Result<ApprovalWarnings, AppError> {
        match action {
            Action::Command(attach @ CommandAction::AttachMeasure { .. }) => {
                let typed_date = self.ballots.planner.typed_date(attach).await?.is_some();
                Ok(ApprovalWarnings { typed_date, ..ApprovalWarnings::default() })
            }
            Action::Command(CommandAction::Motion { motion: Motion::Delist { entry, ground }, .. })
                if ground.annuls() =>
            {
                let still_named_in = self.ballots.reader.entries_that_name(entry).await?;
                Ok(ApprovalWarnings { still_named_in, ..ApprovalWarnings::default() })
            }
            Action::Command(_) | Action::Set(_) => self.warnings_of_links(action.commands()).await,
            Action::Record(_) | Action::Recall(_) | Action::Policy(_) | Action::Pins(_) | Action::Log(_) => {
                let Some(transfer) = action.transfer() else { return Ok(ApprovalWarnings::default()) };
                let lose_earlier = self.parties_with_later_ends(&transfer).await?;
                Ok(ApprovalWarnings { lose_earlier, ..ApprovalWarnings::default() })
            }
        }
    }

    /// What has come that the replies and the refusals to delist among some shared records do not consider.
    pub(super) async fn cautions_of_messages(
        &self,
        person: &SpiffeId,
        transfer: &Transfer,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut askers = BTreeSet::new();
        let mut refused = Vec::new();
        for (id, message) in self.messages_among(person, transfer.shared()).await? {
            if let ReadBody::DelistingRefusal(refusal) = &message {
                refused.push(vec![CaseId::Proposal(refusal.about)]);
            } else if MessageRole::of(id, &message) == MessageRole::Reply {
                askers.extend(self.records.reader.askers_since(person, id, transfer.receivers()).await?);
            }
        }
        let backgrounds = self.ballots.cautions.backgrounds(person, &refused).await?;
        let since = (!askers.is_empty()).then(|| CautionCode::QuestionSince { askers: askers.into_iter().collect() });
        Ok(backgrounds.iter().flat_map(Background::cautions).chain(since).collect())
    }

    /// The parties that would lose a record earlier than now, because new terms replace those that they have.
    async fn parties_with_later_ends(&self, transfer: &Transfer) -> Result<BTreeSet<MemberId>, AppError> {
        let mut parties = BTreeSet::new();
        let Some(until) = transfer.terms.until else { return Ok(parties) };
        for id in transfer.shared() {
            let Some(row) = self.store.records().get(id).await.map_err(InternalError::Store)? else { continue };
            let lasts_longer = |party: &&MemberId| {
                row.shares.get(party).is_some_and(|share| share.until.is_none_or(|end| end > until))
            };
            parties.extend(transfer.receivers().iter().filter(lasts_longer));
        }
        Ok(parties)
    }

    /// One warning for all items. A voter gets it for a proposal whose node did not number its links.
    async fn warnings_of_links(&self, items: &[CommandAction]) -> Result<ApprovalWarnings, AppError> {
        let (list, mut links) = (self.agreed_list.consensus(), Vec::new());
        for step in items.chunks(ROWS_PER_STEP) {
            let (mut proposals, mut texts) = (Vec::new(), Vec::new());
            for item in step {
                match item {
                    CommandAction::Table { proposal, .. } => proposals.push(*proposal),
                    CommandAction::Vote { ballot, choice: Choice::Yes, .. } => {
                        texts.extend(list.read(|list| Some(list.ballot(ballot)?.public_part)));
                    }
                    _ => {}
                }
            }
            if !proposals.is_empty() {
                for row in self.store.records().get_many(&proposals).await.map_err(InternalError::Store)? {
                    links.extend(proposal_of(&row)?.subject.links.clone());
                }
            }
            let texts = list.public_texts(&texts).await.map_err(InternalError::List)?;
            let parts = texts.values().filter_map(|text| PublicPart::from_json(&text.bytes).ok());
            let tabled: Vec<Link> = parts.flat_map(|part| part.subject.links).filter(Link::has_name).collect();
            if !tabled.is_empty() {
                let network = self.agreed_list.network().await?;
                links.extend(tabled.into_iter().filter(|link| network.end_of(link).entry.is_some()));
            }
        }
        let names_in_links = links.into_iter().filter(Link::has_name).map(|link| link.name).collect();
        Ok(ApprovalWarnings { names_in_links, ..ApprovalWarnings::default() })
    }
}
