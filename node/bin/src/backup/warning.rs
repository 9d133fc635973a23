//! Has the node warn if backups are not made, find damage, or are not deleted.

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::values::code::Code as _;
use tokio_util::sync::CancellationToken;

use super::files;
use crate::config::Config;

/// So that a warning begins or ends soon after a backup.
const EVERY: Duration = Duration::from_secs(3);

/// The demonstration sets this variable for its nodes, whose invented records need no backup.
pub const DEMONSTRATION_VARIABLE: &str = "COMITY_DEMONSTRATION";

pub(crate) async fn follow(node: Arc<Node>, config: Arc<Config>, shutdown: CancellationToken) {
    if config.backup.is_none() && std::env::var_os(DEMONSTRATION_VARIABLE).is_some() {
        return;
    }
    let forever = async {
        loop {
            let config = Arc::clone(&config);
            let warnings = tokio::task::spawn_blocking(move || files::warnings(&config, files::this_second()))
                .await
                .unwrap_or_default();
            for code in ["NO_BACKUPS", "BACKUP_OLD", "BACKUP_DAMAGED", "BACKUPS_NOT_DELETED"] {
                node.monitor.note_setting(code, warnings.iter().find(|warning| warning.code() == code).cloned());
            }
            tokio::time::sleep(EVERY).await;
        }
    };
    shutdown.run_until_cancelled(forever).await;
}
