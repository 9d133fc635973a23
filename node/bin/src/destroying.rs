//! Removes deleted copies from the store's files and answers their recalls, as soon as no reader of the database prevents it.

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::warning::Warning;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// The pause after each attempt, because nobody can write during one.
const PAUSE: Duration = Duration::from_millis(250);
/// After so many attempts, the reader is hardly a call to this node. Administrators are warned, and the pause is longer.
const QUIET_ATTEMPTS: u32 = 8;
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// A server may store a commit some time after the node has seen it fail.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(30);

/// `erasures` changes when something is deleted.
pub(crate) async fn follow(node: Arc<Node>, mut erasures: watch::Receiver<bool>, shutdown: CancellationToken) {
    let mut prevented: u32 = 0;
    loop {
        erasures.mark_unchanged();
        let done = node.recalls.answer_destroyed().await;
        match &done {
            Ok(true) => prevented = 0,
            Ok(false) => prevented = prevented.saturating_add(1),
            Err(error) => tracing::error!(%error, "recalls of deleted copies are not answered yet"),
        }
        let warning = (prevented >= QUIET_ATTEMPTS).then_some(Warning::DeletedDataRemains);
        if let Some(warning) = warning.as_ref().filter(|_| prevented == QUIET_ATTEMPTS) {
            tracing::warn!("{warning}");
        }
        let pause = if warning.is_some() || done.is_err() { PAUSE_MAX } else { PAUSE };
        node.upkeep.note_setting("deleted", warning);
        let due = async {
            tokio::time::sleep(pause).await;
            if matches!(done, Ok(true)) {
                // The sender belongs to the node, so it is not dropped meanwhile.
                let _ = tokio::time::timeout(LOOK_AGAIN_AFTER, erasures.changed()).await;
            }
        };
        tokio::select! {
            () = due => {}
            () = shutdown.cancelled() => return,
        }
    }
}
