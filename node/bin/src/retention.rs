//! Removes what is old from the national store, every hour.
//! It uses `config` and `backup`.

pub(crate) mod destroying;

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::messages::warning::Warning;
use comity_identity::with_causes;
use tokio_util::sync::CancellationToken;

/// By then the node has compared its clock with the others.
const FIRST_AFTER: Duration = Duration::from_secs(60);
const EVERY: Duration = Duration::from_secs(3_600);

/// Leaves of the access log that are older than `archive_age` are archived. Start this only when the log is confirmed.
pub(crate) async fn follow(node: Arc<Node>, archive_age: Option<Duration>, shutdown: CancellationToken) {
    let forever = async {
        tokio::time::sleep(FIRST_AFTER).await;
        loop {
            // To a clock that is ahead, new leaves look old.
            let (is_clock_right, _) = node.monitor.clocks_agree();
            let failed = node.retain_access_log(archive_age.filter(|_| is_clock_right)).await.err();
            let warning = failed.map(|error| Warning::RetentionFailed { cause: with_causes(&error) });
            node.monitor.note_setting("retention", warning);
            tokio::time::sleep(EVERY).await;
        }
    };
    shutdown.run_until_cancelled(forever).await;
}
