//! Warnings for administrators about lost stores, and about partners that may hold what they should not.

use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::MemberStatus;
use comity_core::messages::warning::{UnreportedCause, Warning};
use comity_core::{MemberId, SpiffeId};
use comity_store::records::markings::HiddenMarkings;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::restored;

impl Exchange {
    /// Warnings about losses of this node's store and of partners' stores.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn loss_warnings(&self, person: &SpiffeId) -> Result<Vec<Warning>, AppError> {
        let (mut warnings, hidden) = (Vec::new(), self.policies.uncounted(person).await?);
        if let Some(hidden) = &hidden {
            let lost = self.store.lost_records().not_recalled().await.map_err(InternalError::Store)?;
            warnings.extend(lost.into_iter().map(|(partner, count)| Warning::RecordsLost { partner, count }));
            let withheld = self.store.outbox().withheld_counts(hidden).await.map_err(InternalError::Store)?;
            warnings.extend(withheld.into_iter().map(|(partner, count)| Warning::SharesWithheld { partner, count }));
        }
        if let Some(restored) = restored::lately(&self.store).await?
            && self.store.outbox().shares_since_before(restored.at).await.map_err(InternalError::Store)?
        {
            warnings.push(Warning::StoreRestored { at: restored.at });
        }
        if let Some(hidden) = &hidden {
            warnings.extend(self.unconfirmed_copies(hidden).await?);
        }
        let restored = restored::last(&self.store).await?;
        for row in self.members.partners() {
            let partner = row.member;
            let resume_point = self.store.outbox().resume_point(partner).await.map_err(InternalError::Store)?;
            let incarnation = resume_point.as_ref().map_or(0, |resume_point| resume_point.incarnation);
            let is_absent_since_loss = restored.is_some_and(|restored| incarnation < restored.incarnation);
            if restored::lacks_report(restored, resume_point.as_ref()) {
                let is_recipient = is_absent_since_loss && !row.voting;
                let cause = if is_recipient { UnreportedCause::Recipient } else { UnreportedCause::NoAnswer };
                warnings.push(Warning::HoldingsUnknown { partner, cause });
            }
            if let Some(hidden) = &hidden {
                warnings.extend(self.unconfirmed_changes(&row, hidden).await?);
            }
            let health = self.peer_health(partner);
            if health.is_position_unknown {
                warnings.push(Warning::PartnerPositionUnknown { partner });
            }
            if let Some(at) = health.restored {
                warnings.push(Warning::PartnerRestored { partner, at });
            }
            if health.lost > 0 && hidden.is_some() {
                warnings.push(Warning::PartnerLostRecords { partner, count: health.lost });
            }
        }
        warnings.extend(self.holdings_of_inactive_parties().await?);
        Ok(warnings)
    }

    /// A warning if copies are hidden after a restore. Suspended and expelled parties cannot confirm theirs, so they are named only
    /// while the loss is recent.
    async fn unconfirmed_copies(&self, hidden: &HiddenMarkings) -> Result<Option<Warning>, AppError> {
        let mut partners = self.store.copies().unconfirmed_origins(hidden).await.map_err(InternalError::Store)?;
        if !partners.is_empty() && restored::lately(&self.store).await?.is_none() {
            partners.retain(|partner| self.members.exchanges_with(*partner));
        }
        Ok((!partners.is_empty()).then_some(Warning::CopiesUnconfirmed { partners }))
    }

    /// A warning if changes wait for a partner that has confirmed nothing for longer than a receipt may take.
    async fn unconfirmed_changes(
        &self,
        row: &RosterMember,
        hidden: &HiddenMarkings,
    ) -> Result<Option<Warning>, AppError> {
        let partner = row.member;
        let since = self.peer_health(partner).last_confirmed.unwrap_or(self.started);
        let silent_micros = u128::try_from(comity_system::now().as_micros() - since.as_micros()).unwrap_or(0);
        if silent_micros < self.receipt_timeout.as_micros() {
            return Ok(None);
        }
        let lag = self.outbox_lag(partner, hidden).await?;
        let warning = Warning::ChangesNotConfirmed { partner, since, partner_is_recipient: !row.voting };
        Ok((lag.queued > 0 || lag.unacknowledged > 0).then_some(warning))
    }

    /// Warnings about suspended and expelled parties after a recent loss. They are not told of it, and so report no
    /// copies.
    async fn holdings_of_inactive_parties(&self) -> Result<Vec<Warning>, AppError> {
        let Some(restored) = restored::lately(&self.store).await? else { return Ok(Vec::new()) };
        let own = self.members.member();
        let inactive: Vec<MemberId> = self.members.roster(|roster| {
            let others = roster.iter().filter(|it| it.status != MemberStatus::Active && it.row.member != own);
            others.map(|it| it.row.member).collect()
        });
        let mut warnings = Vec::new();
        for party in inactive {
            let resume_point = self.store.outbox().resume_point(party).await.map_err(InternalError::Store)?;
            // A party that resumes where this store left it is known to hold nothing else.
            if restored::lacks_report(Some(restored), resume_point.as_ref()) {
                warnings.push(Warning::HoldingsUnknown { partner: party, cause: UnreportedCause::SuspendedOrExpelled });
            }
        }
        Ok(warnings)
    }
}
