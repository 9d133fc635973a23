//! Removes deleted copies from the store's files and answers their recalls, as soon as no reader of the database prevents it.

use std::sync::Arc;
use std::time::Duration;

use comity_app::{InternalError, Node};
use comity_core::messages::warning::Warning;
use comity_store::NationalStore;
use tokio_util::sync::CancellationToken;

use crate::backup::files;
use crate::config::Config;

/// The pause after each attempt, because nobody can write during one.
const PAUSE: Duration = Duration::from_millis(250);
/// After so many attempts, the reader is hardly a call to this node. Administrators are warned, and the pause is longer.
const QUIET_ATTEMPTS: u32 = 8;
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// A server may store a commit some time after the node has seen it fail, and an overdue backup may be gone.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(30);

pub(crate) async fn follow(node: Arc<Node>, store: NationalStore, config: Arc<Config>, shutdown: CancellationToken) {
    let mut erasures = store.watch_erasures();
    let mut prevented: u32 = 0;
    loop {
        erasures.mark_unchanged();
        // INVARIANT: the answer promises that backups keep a copy for at most `store.backup_days`, so it waits while
        // one is older.
        let done = if has_overdue_backup(&config).await {
            store.eraser().empty_log().await.map_err(|error| InternalError::Store(error).into())
        } else {
            node.recalls.answer_destroyed().await
        };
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
        node.monitor.note_setting("deleted", warning);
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

async fn has_overdue_backup(config: &Arc<Config>) -> bool {
    let config = Arc::clone(config);
    tokio::task::spawn_blocking(move || files::has_overdue(&config, comity_system::now())).await.unwrap_or(true)
}
