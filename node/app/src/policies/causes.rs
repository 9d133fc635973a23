//! What a person is told of why a party gets nothing, or nothing more.
//!
//! INVARIANT: a link to an annulled proposal may be hidden, so only this file tells anybody of that cause.

use comity_core::records::document::LinkTarget;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::{Party, ReleaseLevel};
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_policy::{Delivery, DeliveryInputs};
use comity_store::records::markings::MarkedVersion;
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

impl Policies {
    /// Why a party gets nothing new by a delivery, as far as the reader may know.
    pub(super) async fn cause_for(
        &self,
        reader: &SpiffeId,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
        delivery: Delivery,
    ) -> Result<Option<NoAccess>, AppError> {
        let cause = situation.cause_of(delivery);
        if cause == Some(NoAccess::Annulled) && !self.may_know_annulment(reader, candidate).await? {
            return Ok(delivery.view().is_none().then_some(NoAccess::Policy));
        }
        Ok(cause)
    }

    /// The obstacle that no explanation of the policy has: a pause, or that the record was withdrawn.
    pub(super) async fn obstacle_for(
        &self,
        reader: &SpiffeId,
        party: &Party,
        candidate: &DeliveryCandidate,
        delivery: Delivery,
    ) -> Result<Option<Obstacle>, AppError> {
        let record = candidate.record;
        let party = party.member;
        let Some(cause) = delivery.cause() else { return Ok(None) };
        Ok(match cause {
            NoAccess::Withdrawn => Some(Obstacle::Withdrawn { record }),
            NoAccess::Withheld => Some(Obstacle::ShareWithheld { party }),
            NoAccess::BeforeExpulsion => Some(Obstacle::BeforeExpulsion { party }),
            NoAccess::UnseenCondition => Some(Obstacle::UnseenCondition { party }),
            NoAccess::Annulled if self.may_know_annulment(reader, candidate).await? => {
                Some(Obstacle::Annulled { record })
            }
            NoAccess::Annulled if delivery.view().is_none() => Some(Obstacle::NotShared { party }),
            NoAccess::Annulled => Some(Obstacle::ShareFrozen { party }),
            NoAccess::Policy
            | NoAccess::Suspended
            | NoAccess::Expelled
            | NoAccess::AboveCeiling
            | NoAccess::NotReleasable
            | NoAccess::Expired
            | NoAccess::HeldBack
            | NoAccess::WithoutProposal
            | NoAccess::Refused => None,
        })
    }

    /// Whether a person who sees a record can tell that it is about an annulled entry.
    pub(super) async fn may_know_annulment(
        &self,
        reader: &SpiffeId,
        candidate: &DeliveryCandidate,
    ) -> Result<bool, AppError> {
        if candidate.record.kind() == RecordKind::Proposal || candidate.accompanied.is_some() {
            return Ok(true);
        }
        let origins = self.annulled_origins(&candidate.links).await?;
        let mut proposals = Vec::new();
        for link in candidate.links.iter().filter(|link| origins.contains_key(link)) {
            match link {
                LinkTarget::Entry(_) => return Ok(true),
                LinkTarget::Record(proposal) => proposals.push(*proposal),
            }
        }
        let histories = self.store.markings().histories(&proposals).await.map_err(InternalError::Store)?;
        let mut newest = histories.iter().filter_map(|(proposal, history)| Some((*proposal, history.last()?)));
        Ok(newest.any(|(proposal, version)| self.may_know_proposal(reader, proposal, version)))
    }

    fn may_know_proposal(&self, reader: &SpiffeId, proposal: RecordId, version: &MarkedVersion) -> bool {
        // A policy officer may know of own records, and of no partner's.
        self.is_cleared(reader, proposal.originator(), &version.marking, version.since)
            || self.may_discover_version(reader, proposal, version)
    }

    pub(crate) fn may_discover(&self, person: &SpiffeId, candidate: &DeliveryCandidate) -> bool {
        self.may_see(person, ReleaseLevel::Discover, &self.candidate_header(candidate), None)
    }
}
