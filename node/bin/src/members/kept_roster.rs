//! Stores the newest roster that this node has verified in the data folder. If `consensus.db` is lost or old, the node can still reach the
//! others and accept its own people, even if keys, authorities or addresses have changed since the genesis. A recipient has
//! only this file, so that it never goes back to the roster of its invitation.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::KeptRoster;
use comity_system::file;
use tokio_util::sync::CancellationToken;

const FILE: &str = "roster.json";
/// After the file could not be written.
const AGAIN_AFTER: Duration = Duration::from_secs(60);

/// The roster that the node stored when it last ran. An unusable file is logged and ignored, because the log and other nodes have the
/// roster, too.
pub(crate) fn read(data_dir: &Path, genesis: &Genesis) -> Option<KeptRoster> {
    let path = data_dir.join(FILE);
    let bytes = match std::fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
        Err(error) => {
            tracing::warn!(%error, "{} cannot be read: the members are known only from the list", path.display());
            return None;
        }
    };
    let read = KeptRoster::from_bytes(&bytes, genesis);
    read.inspect_err(|error| tracing::warn!(%error, "{} is ignored", path.display())).ok()
}

/// Keeps the roster whenever it has changed.
pub(crate) async fn follow(node: Arc<Node>, data_dir: PathBuf, shutdown: CancellationToken) {
    let (mut news, mut kept) = (node.agreed_list.consensus().subscribe(), None);
    loop {
        news.borrow_and_update();
        let version = node.members.roster(|roster| roster.version());
        if kept != Some(version) {
            let (node, path) = (Arc::clone(&node), data_dir.join(FILE));
            let written = tokio::task::spawn_blocking(move || match node.agreed_list.consensus().roster_to_keep() {
                Some(roster) => {
                    file::write(&path, &roster.to_bytes(node.members.genesis().federation()), file::ORDINARY)
                }
                // The file is newer than this node's current list.
                None => Ok(()),
            });
            let written = written.await.unwrap_or_else(|error| Err(io::Error::other(error)));
            if let Err(error) = &written {
                tracing::warn!(%error, "{FILE} in the data folder could not be written");
            }
            kept = written.is_ok().then_some(version);
        }
        tokio::select! {
            changed = news.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(AGAIN_AFTER), if kept.is_none() => {}
            () = shutdown.cancelled() => return,
        }
    }
}
