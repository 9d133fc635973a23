//! Runs the renewal command when half of the certificate's lifetime has passed. The reload then finds the new files.

pub(crate) mod command;
mod fetch;

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::Timestamp;
use comity_core::messages::warning::Warning;
use comity_identity::{SharedCredentials, SharedTrust, with_causes};
use comity_system::now;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use self::fetch::{Fetcher, due_at};
use crate::config::Config;
use crate::keys::certificate_files::{self, ReplacementLock};

/// The key of its warning.
const SETTING: &str = "renewal";
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// The pause after an attempt. It is doubled after each failure.
const PAUSE_MIN: Duration = Duration::from_secs(60);
const PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// Renews the certificate until shutdown, if `[renewal]` is set.
pub(crate) async fn follow(
    node: Arc<Node>,
    config: Arc<Config>,
    (credentials, trust): (SharedCredentials, SharedTrust),
    shutdown: CancellationToken,
) {
    let Some(settings) = config.renewal.clone() else { return };
    let files = config.tls.clone();
    // If this fails, the key stays where `certificate_files::load` finds it, and the next renewal reports the cause.
    let complete = move || certificate_files::is_interrupted(&files) && ReplacementLock::begin(&files).is_ok();
    let _ = tokio::task::spawn_blocking(complete).await;
    let fetcher = Fetcher::new(settings, config.tls.clone(), config.member, trust);
    shutdown.run_until_cancelled(renew_when_due(&node, &credentials, fetcher)).await;
}

async fn renew_when_due(node: &Node, credentials: &SharedCredentials, mut fetcher: Fetcher) {
    // The certificates for which no attempt is made before that time. One that an administrator installs ends the pause.
    let (mut paused_for, mut paused_until, mut failures) = (Vec::new(), Instant::now(), 0);
    loop {
        let in_force = credentials.load();
        let is_paused = paused_for.contains(&in_force.certificate_sha256()) && Instant::now() < paused_until;
        if now() < due_at(&in_force, fetcher.trust()) {
            failures = 0;
            fetcher.forget_request();
            node.monitor.note_setting(SETTING, None);
        } else if !is_paused {
            paused_for = vec![in_force.certificate_sha256()];
            let pause = match fetcher.renew(&in_force).await {
                Ok(renewed) => {
                    let until = renewed.valid_until(fetcher.trust());
                    tracing::info!(%until, "the renewal command has fetched a new certificate");
                    failures = 0;
                    node.monitor.note_setting(SETTING, None);
                    paused_for.push(renewed.certificate_sha256());
                    pause_after_success(now(), until)
                }
                Err(error) => {
                    let (cause, pause) = (with_causes(&error), pause_after_failure(failures));
                    tracing::warn!(cause, again_in_s = pause.as_secs(), "the certificate was not renewed");
                    failures = failures.saturating_add(1);
                    node.monitor.note_setting(SETTING, Some(Warning::RenewalFailed { cause }));
                    pause
                }
            };
            paused_until = Instant::now() + pause;
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

fn pause_after_failure(earlier_failures: u32) -> Duration {
    PAUSE_MIN.saturating_mul(2_u32.saturating_pow(earlier_failures)).min(PAUSE_MAX)
}

/// Half of the time that is left. A certificate that was dated back far would otherwise be renewed again immediately.
fn pause_after_success(now: Timestamp, valid_until: Timestamp) -> Duration {
    let left_s = u64::try_from(valid_until.as_seconds() - now.as_seconds()).unwrap_or_default();
    Duration::from_secs(left_s / 2).max(PAUSE_MIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attempts_are_a_minute_to_an_hour_apart() {
        assert_eq!([0, 1, 5, 6, u32::MAX].map(|n| pause_after_failure(n).as_secs()), [60, 120, 1_920, 3_600, 3_600]);
        let [first, third] = ["2027-01-01T00:00:00Z", "2027-01-03T00:00:00Z"].map(|at| at.parse().unwrap());
        assert_eq!(pause_after_success(first, third), Duration::from_secs(86_400));
        assert_eq!(pause_after_success(third, first), PAUSE_MIN);
    }
}
