//! Has the node warn if backups are not made, or not deleted.

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::warning::Warning;
use tokio_util::sync::CancellationToken;

use super::files;
use crate::config::Config;

const EVERY: Duration = Duration::from_secs(300);
/// So that a warning ends soon after the next backup.
const WHILE_WARNED: Duration = Duration::from_secs(2);

pub(crate) async fn follow(node: Arc<Node>, config: Arc<Config>, shutdown: CancellationToken) {
    if config.backup.is_none() {
        return;
    }
    let forever = async {
        loop {
            let config = Arc::clone(&config);
            let warnings =
                tokio::task::spawn_blocking(move || files::warnings(&config, files::now())).await.unwrap_or_default();
            let pause = if warnings.is_empty() { EVERY } else { WHILE_WARNED };
            let (mut old, mut overdue): (Vec<_>, Vec<_>) =
                warnings.into_iter().partition(|it| matches!(it, Warning::BackupOld { .. }));
            node.upkeep.note_setting("backup", old.pop());
            node.upkeep.note_setting("backup-days", overdue.pop());
            tokio::time::sleep(pause).await;
        }
    };
    shutdown.run_until_cancelled(forever).await;
}
