//! Warnings for administrators about lost stores, and about partners that may hold what they should not.

use comity_core::genesis::RosterMember;
use comity_core::roster::MemberStatus;
use comity_core::{MemberId, SpiffeId, counted};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::fresh;
use crate::upkeep::warning::Warning;

/// What to do about a recipient that takes nothing from this node.
const RECIPIENT_NEEDS_INVITATION: &str = "It is a recipient, and does not learn by itself of this member's new keys, authority or address: if \
    they have changed, give it a new invitation (comity member invite)";

impl Exchange {
    /// Warnings about losses of this node's store and of partners' stores.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn loss_warnings(&self, person: &SpiffeId) -> Result<Vec<Warning>, AppError> {
        let mut warnings = Vec::new();
        let lost = match self.policies.may_count_records(person) {
            true => self.store.lost_records().not_recalled().await.map_err(InternalError::Store)?,
            false => Default::default(),
        };
        for (party, count) in lost {
            warnings.push(Warning {
                reason: "RECORDS_LOST",
                message: format!(
                    "{party} holds {} that this node's store has lost: an operator sees them with \
                     comity recall lost, and can recall them",
                    counted(count, "record of this member")
                ),
                within_days: None,
            });
        }
        let withheld = match self.policies.may_count_records(person) {
            true => self.store.outbox().withheld_counts().await.map_err(InternalError::Store)?,
            false => Default::default(),
        };
        for (party, count) in withheld {
            warnings.push(Warning {
                reason: "SHARES_WITHHELD",
                message: format!(
                    "{} with {party} may have been taken back after the copy was made from which this node's store was put back: {party} has \
                     not shown that it still has as much, and is not given it again. An operator sees it with comity recall lost, and shares \
                     it again or withdraws it",
                    counted(count, "share")
                ),
                within_days: None,
            });
        }
        if let Some(restored) = self.restored_lately().await?
            && self.store.outbox().shares_since_before(restored.at).await.map_err(InternalError::Store)?
        {
            warnings.push(Warning {
                reason: "STORE_RESTORED",
                message: format!(
                    "this node's store was put back from a copy, and goes on since {}: what was withdrawn, recalled or narrowed by a policy after the \
                     copy was made counts as it did before. A partner that had not given it up by then may go on reading it: withdraw it again, and \
                     look at the policies with comity policy list",
                    restored.at
                ),
                within_days: None,
            });
        }
        let restored = self.restored().await?;
        for row in self.members.partners() {
            let partner = row.member;
            let resume_point = self.store.outbox().resume_point(partner).await.map_err(InternalError::Store)?;
            let incarnation = resume_point.as_ref().map_or(0, |resume_point| resume_point.incarnation);
            let is_absent_since_loss = restored.is_some_and(|restored| incarnation < restored.incarnation);
            if is_absent_since_loss || resume_point.is_some_and(|resume_point| !resume_point.is_answered) {
                let next = match is_absent_since_loss && !row.voting {
                    true => RECIPIENT_NEEDS_INVITATION,
                    false => "Its node must be reached, and be of a version that says so",
                };
                warnings.push(holdings_unknown(partner, next));
            }
            if self.policies.may_count_records(person) {
                warnings.extend(self.unconfirmed_changes(&row).await?);
            }
            let health = self.peer_health(partner);
            if health.is_position_unknown {
                warnings.push(Warning {
                    reason: "PARTNER_PLACE_UNKNOWN",
                    message: format!(
                        "{partner}'s node came with a cursor that this node does not know, as after a change of keys, and cannot say how far it has \
                         got: where this node's store was put back from a copy, it may pass over what is released to it until it runs a \
                         version that says so"
                    ),
                    within_days: None,
                });
            }
            if let Some(restored) = health.restored {
                warnings.push(Warning {
                    reason: "PARTNER_RESTORED",
                    message: format!(
                        "{partner}'s node goes on since {restored} with a store from a copy, or with a new one: what it had shared before, and \
                         this node does not hold, comes again only once {partner}'s people decide on it. What this node holds of it may have \
                         been withdrawn shortly before the loss: {partner}'s people may have to withdraw it again"
                    ),
                    within_days: None,
                });
            }
            let lost = health.lost;
            if lost > 0 {
                warnings.push(Warning {
                    reason: "PARTNER_LOST_RECORDS",
                    message: format!(
                        "this node holds {} of {partner} that {partner}'s own node has lost: they stay until {partner} recalls them",
                        counted(lost, "record")
                    ),
                    within_days: None,
                });
            }
        }
        warnings.extend(self.holdings_of_inactive_parties().await?);
        Ok(warnings)
    }

    /// A warning if changes wait for a partner that has confirmed nothing for longer than a receipt may take.
    async fn unconfirmed_changes(&self, row: &RosterMember) -> Result<Option<Warning>, AppError> {
        let partner = row.member;
        let since = self.peer_health(partner).last_confirmed.unwrap_or(self.started);
        let silent_micros = u128::try_from(fresh::now().as_micros() - since.as_micros()).unwrap_or(0);
        if silent_micros < self.receipt_timeout.as_micros() {
            return Ok(None);
        }
        let lag = self.outbox_lag(partner).await?;
        let next = if row.voting { "Look at its row in comity node status" } else { RECIPIENT_NEEDS_INVITATION };
        Ok((lag.queued > 0 || lag.last_number > lag.receipted).then(|| Warning {
            reason: "CHANGES_NOT_CONFIRMED",
            message: format!(
                "changes wait for {partner}, which has confirmed nothing since {since}: it may go on reading what was withdrawn from it. {next}"
            ),
            within_days: None,
        }))
    }

    /// Warnings about suspended and expelled parties after a recent loss. They have no exchange in which to report their
    /// copies.
    async fn holdings_of_inactive_parties(&self) -> Result<Vec<Warning>, AppError> {
        let Some(restored) = self.restored_lately().await? else { return Ok(Vec::new()) };
        let own = self.members.member();
        let inactive: Vec<MemberId> = self.members.roster(|roster| {
            let others = roster.iter().filter(|it| it.status != MemberStatus::Active && it.row.member != own);
            others.map(|it| it.row.member).collect()
        });
        let mut warnings = Vec::new();
        for party in inactive {
            let resume_point = self.store.outbox().resume_point(party).await.map_err(InternalError::Store)?;
            if resume_point.is_none_or(|it| it.incarnation < restored.incarnation || !it.is_answered) {
                warnings.push(holdings_unknown(
                    party,
                    "It is suspended or expelled, and is asked once it takes part again",
                ));
            }
        }
        Ok(warnings)
    }
}

fn holdings_unknown(party: MemberId, next: &str) -> Warning {
    Warning {
        reason: "HOLDINGS_UNKNOWN",
        message: format!(
            "{party} has not said yet what it holds of what this node's store lost, so that is neither listed nor recalled. {next}"
        ),
        within_days: None,
    }
}
