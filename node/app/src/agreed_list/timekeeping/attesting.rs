//! The task that attests whenever the schedule says so.

use std::time::Duration;

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::current_second;
use super::schedule::Schedule;
use crate::agreed_list::AgreedList;
use crate::error::AppError;

/// How often the schedule is checked while the list does not change.
const TICK: Duration = Duration::from_secs(1);
/// The shortest pause between two checks.
const PAUSE_MIN: Duration = Duration::from_millis(100);
/// The pauses after an attestation has failed.
const RETRY_MIN: Duration = Duration::from_secs(10);
const RETRY_MAX: Duration = Duration::from_secs(300);

impl AgreedList {
    /// Attests time until shutdown: at the start, at least once in `interval`, at deadlines, and in answer to other nodes.
    pub async fn attest_forever(self, interval: Duration, shutdown: CancellationToken) {
        tokio::select! {
            () = self.follow_schedule(interval) => {}
            () = shutdown.cancelled() => {}
        }
    }

    async fn follow_schedule(&self, interval: Duration) {
        let mut schedule = Schedule::new(self.members.member(), i64::try_from(interval.as_secs()).unwrap_or(i64::MAX));
        let mut news = self.consensus.subscribe();
        let mut retry = RETRY_MIN;
        sleep(TICK).await;
        loop {
            news.mark_unchanged();
            let now = current_second();
            if let Some(time) = self.consensus.read(|list| schedule.due(list, now)).filter(|_| self.can_attest()) {
                match self.attest(time).await {
                    Ok(()) => {
                        schedule.note_tried(now);
                        retry = RETRY_MIN;
                    }
                    Err(error @ AppError::Refused(_)) => {
                        tracing::debug!(%error, "an attestation of time was refused");
                        sleep(retry).await;
                        retry = (retry * 2).min(RETRY_MAX);
                    }
                    Err(error) => {
                        tracing::debug!(%error, "time was not attested");
                        sleep(RETRY_MIN).await;
                        // Wait for a quorum, and to catch up with it. Then try in any case: other nodes may pass the command on.
                        let _ = self.consensus.read_barrier(RETRY_MAX).await;
                    }
                }
            }
            sleep(PAUSE_MIN).await;
            let _ = tokio::time::timeout(TICK, news.changed()).await;
        }
    }
}
