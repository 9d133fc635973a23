//! The file of pinned keys: `comity-node unpin` changes it, and the running node follows it.

use std::io::Write as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Node, PinsFile, PinsFileError};
use comity_core::members::pins::Pins;
use comity_core::members::pins::in_force::PinsVersion;
use tokio_util::sync::CancellationToken;

use crate::config::config_file::ConfigFile;
use crate::config::{Config, ConfigError};
use crate::host::node_user::NodeUser;

const LOOK_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
pub(crate) enum UnpinError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    File(#[from] PinsFileError),
    #[error("{} cannot be used: run this as root", path.display())]
    DataDir { path: PathBuf, source: std::io::Error },
    #[error("{} has no file `pins`. If keys are pinned, start the node to write it, and repeat this", .0.display())]
    NoFile(PathBuf),
}

/// Follows the file until shutdown.
pub(crate) async fn follow(node: Arc<Node>, shutdown: CancellationToken) {
    while shutdown.run_until_cancelled(tokio::time::sleep(LOOK_EVERY)).await.is_some() {
        if node.access_log.can_record()
            && let Err(error) = node.pins.follow_file().await
        {
            tracing::error!(%error, "the newer pinned keys in the file `pins` are not in force yet");
        }
    }
}

/// Switches pinning off, whether or not the node runs. The keys stay in the document.
pub(crate) fn unpin(config: &ConfigFile) -> Result<(), UnpinError> {
    let data_dir = Config::load(&config.path, std::env::vars())?.data_dir;
    let switch_off = || -> Result<_, UnpinError> {
        let file = PinsFile::in_folder(&data_dir);
        let last = file.read()?.ok_or_else(|| UnpinError::NoFile(data_dir.clone()))?;
        if !last.pins.enforced {
            return Ok("pinning is off already, and nothing was changed");
        }
        let off = Pins { enforced: false, ..last.pins.clone() };
        file.write(&PinsVersion::after(Some(&last), off, None, comity_system::now()))?;
        Ok("pinning is switched off within seconds, or when the node starts. The access log records it, and everybody \
            is warned until an auditor confirms it\n\
            Smart cards work only while pinning is on: until then, their holders need a certificate of comity\n\
            next:  two people correct the keys and switch it on again:  comity policy pins --document")
    };
    let done = NodeUser::owner_of(&data_dir).and_then(|user| user.run(switch_off));
    let done = done.map_err(|source| UnpinError::DataDir { path: data_dir.clone(), source })??;
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{done}");
    Ok(())
}
