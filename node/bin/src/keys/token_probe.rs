//! Asks the token with the decision key for a signature from time to time, and warns while it gives none.

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::messages::warning::Warning;
use tokio_util::sync::CancellationToken;

const EVERY: Duration = Duration::from_secs(10);

pub(crate) async fn run(node: Arc<Node>, shutdown: CancellationToken) {
    let probing = async {
        loop {
            let failure = node.members.keys().decision.probe().await.err();
            node.monitor.note_setting("token", failure.map(|cause| Warning::TokenUnavailable { cause }));
            tokio::time::sleep(EVERY).await;
        }
    };
    shutdown.run_until_cancelled(probing).await;
}
