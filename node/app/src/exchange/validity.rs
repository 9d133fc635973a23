//! Expiry of shares, onward releases and policies. The affected releases are decided again automatically.

use std::time::Duration;

use comity_core::{MemberId, Timestamp};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;

/// The longest sleep, because the clock may be changed or the machine suspended.
const SLEEP_MAX: Duration = Duration::from_secs(60);

impl Exchange {
    /// Queues expired shares, and all records for partners whose policy expired after `before`, or whose records were
    /// decided while the clock was ahead. Returns how long to sleep until the next call.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn requeue_expired(&self, before: Timestamp) -> Result<Duration, AppError> {
        let outbox = self.store.outbox();
        for party in outbox.requeue_after_clock_jump().await.map_err(InternalError::Store)? {
            tracing::warn!(%party, "the clock has jumped back: all that the partner may have is decided again");
        }
        let now = comity_system::now();
        outbox.requeue_ended(before, now).await.map_err(InternalError::Store)?;
        let policies = self.policies.in_force.load_full();
        let mut next = outbox.next_end(now).await.map_err(InternalError::Store)?;
        for policy in policies.iter() {
            if policy.ends().any(|end| before < end && end <= now) {
                let queued = outbox.requeue_everything(policy.party()).await.map_err(InternalError::Store)?;
                tracing::info!(party = %policy.party(), queued, "a policy has ended: all that the partner may have is decided again");
            }
            next = policy.ends().filter(|end| *end > now).chain(next).min();
        }
        let sleep = next.map_or(SLEEP_MAX, |next| {
            Duration::from_micros((next.as_micros() - now.as_micros()).max(0).unsigned_abs())
        });
        // Wake up just after the expiry, not before it.
        Ok(sleep.min(SLEEP_MAX) + Duration::from_millis(5))
    }

    /// The first `before` for [`Self::requeue_expired`], early enough to include what expired while the node was down.
    pub fn expiry_scan_start(&self) -> Timestamp {
        Timestamp::from_micros(0).unwrap_or_else(comity_system::now)
    }

    /// Queues all records for every partner if the tiers of national markings have changed since the node last ran.
    ///
    /// # Errors
    /// The store failed.
    #[boxed]
    pub async fn apply_equivalences(&self) -> Result<(), AppError> {
        let digest = comity_core::values::canonical::Hex32(self.policies.equivalences.sha256()).to_string();
        let noted = self.store.metadata().get(EQUIVALENCES).await.map_err(InternalError::Store)?;
        if noted.as_ref() == Some(&digest) {
            return Ok(());
        }
        // Include suspended parties: this check does not run again when they are readmitted.
        let own = self.members.member();
        let parties: Vec<MemberId> =
            self.members.roster(|roster| roster.iter().map(|s| s.row.member).filter(|member| *member != own).collect());
        for party in parties {
            self.store.outbox().requeue_everything(party).await.map_err(InternalError::Store)?;
        }
        self.store.metadata().set(EQUIVALENCES, digest).await.map_err(InternalError::Store)?;
        Ok(())
    }
}

const EQUIVALENCES: &str = "equivalences_sha256";
