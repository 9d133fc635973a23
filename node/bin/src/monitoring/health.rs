//! Reports the node's health, and retries writing an access log that failed.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Node, ServingState};
use tokio_util::sync::CancellationToken;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

const HEALTH_EVERY: Duration = Duration::from_millis(500);
/// How soon a log that failed is tried again, and the longest pause after further failures.
const AGAIN_AFTER: Duration = Duration::from_millis(250);
const AGAIN_AFTER_MAX: Duration = Duration::from_secs(5);

/// The node as a whole.
pub(crate) const NODE: &str = "";
/// Whether the access log can be written, and contains the leaves that other members have seen.
const ACCESS_LOG: &str = "access-log";
/// Not serving if a person started the node before enough members had confirmed its access log.
const CONFIRMED: &str = "access-log-confirmed";
/// Whether this node takes part in the list and knows its leader. Always serving for a recipient.
const LIST: &str = "list";
/// Whether enough nodes cosign the list. Only a warning.
const LIST_AGREED: &str = "list-agreed";

/// Whether this node's clock agrees with those of most others.
const CLOCK: &str = "clock";
/// Whether each partner's clock agrees with this node's. Only a warning.
const PARTNERS_CLOCKS: &str = "partners-clocks";

/// Whether the node's certificates and its member's authority are valid for this many more days. Only warnings.
const LASTS: [(&str, u32); 2] = [("certificates-14-days", 14), ("certificates-7-days", 7)];
/// Whether all partners' certificates are valid for two more weeks. Only a warning.
const PARTNERS_LAST: &str = "partners-certificates";

/// What the health services and the metrics report.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Health {
    log: bool,
    pub(crate) confirmed: bool,
    pub(crate) list: bool,
    pub(crate) agreed: bool,
    pub(crate) clock: bool,
    partners_clocks: bool,
    certified: bool,
}

impl Health {
    pub(crate) fn of(node: &Node) -> Self {
        let is_serving = node.rollback_check.serving_state() == ServingState::Serving;
        let is_led = node.agreed_list.list_view().leader.is_some() && node.members.list_stopped().is_none();
        let (clock, partners_clocks) = node.monitor.clocks_agree();
        Self {
            log: node.access_log.can_record() && is_serving,
            confirmed: is_serving && node.rollback_check.unconfirmed().is_none(),
            list: node.agreed_list.consensus().observes() || is_led,
            agreed: node.monitor.quorum().is_none_or(|quorum| !quorum.is_stalled()),
            clock,
            partners_clocks,
            certified: node.monitor.is_certified(),
        }
    }

    /// The health of the node as a whole.
    pub(crate) fn serves(self) -> bool {
        self.log && self.list && self.clock && self.certified
    }
}

/// Reports the health of the node and of its parts until shutdown.
pub(crate) async fn report(node: Arc<Node>, reporter: HealthReporter, shutdown: CancellationToken) {
    let mut known = None;
    loop {
        let health = Health::of(&node);
        let Health { log, confirmed, list, agreed, clock, partners_clocks, certified } = health;
        let [fortnight, week] = LASTS.map(|(part, days)| (part, node.monitor.lasts(days)));
        let parts = [
            (ACCESS_LOG, log),
            (CONFIRMED, confirmed),
            (LIST, list),
            (LIST_AGREED, agreed),
            (CLOCK, clock),
            (PARTNERS_CLOCKS, partners_clocks),
            fortnight,
            week,
            (PARTNERS_LAST, node.monitor.partners_valid_for(14)),
            (NODE, health.serves()),
        ];
        if known.replace(parts) != Some(parts) {
            for (part, serves) in parts {
                reporter.set_service_status(part, status(serves)).await;
            }
            tracing::info!(access_log = log, confirmed, list, agreed, clock, partners_clocks, certified, "health");
        }
        tokio::select! {
            () = tokio::time::sleep(HEALTH_EVERY) => {}
            () = shutdown.cancelled() => break,
        }
    }
    for (part, _) in known.into_iter().flatten() {
        reporter.set_service_status(part, ServingStatus::NotServing).await;
    }
}

fn status(serves: bool) -> ServingStatus {
    if serves { ServingStatus::Serving } else { ServingStatus::NotServing }
}

/// Retries whenever the access log cannot be written. Calls are refused meanwhile, so none of them would find out that it works again.
pub(crate) async fn try_log_again(node: Arc<Node>, shutdown: CancellationToken) {
    loop {
        let (since, why) = tokio::select! {
            problem = node.access_log.wait_for_write_failure() => problem,
            () = shutdown.cancelled() => return,
        };
        tracing::error!(why, "the access log cannot be written: nothing is answered until it can");
        if !until_it_works(&shutdown, || node.access_log.record_log_written_again(since, why)).await {
            return;
        }
        tracing::info!(%since, why, "the access log is written again");
    }
}

/// Writes buffered records as soon as the access log can be written again.
pub(crate) async fn write_unwritten(node: Arc<Node>, shutdown: CancellationToken) {
    loop {
        tokio::select! {
            () = node.access_log.wait_for_unwritten() => {}
            () = shutdown.cancelled() => return,
        }
        if !until_it_works(&shutdown, || node.access_log.write_unwritten()).await {
            return;
        }
        tracing::info!("what could not be written to the access log when it happened is there now");
    }
}

/// Retries with growing pauses. Returns whether it worked before shutdown. A running attempt is never cancelled.
async fn until_it_works<E, F>(shutdown: &CancellationToken, mut attempt: impl FnMut() -> F) -> bool
where
    F: Future<Output = Result<(), E>>,
{
    let mut pause = AGAIN_AFTER;
    loop {
        tokio::select! {
            () = tokio::time::sleep(pause) => pause = (2 * pause).min(AGAIN_AFTER_MAX),
            () = shutdown.cancelled() => return false,
        }
        if attempt().await.is_ok() {
            return true;
        }
    }
}
