//! Keeps the time at which the roster was last confirmed, so that a restart does not begin the day anew after which
//! releases wait.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_consensus::{Consensus, RosterStanding};
use comity_core::Timestamp;
use comity_system::{file, now};
use tokio_util::sync::CancellationToken;

const FILE: &str = "roster-confirmed";
/// The time in the file is at most so much too early.
const WRITTEN_EVERY: Duration = Duration::from_secs(60);

/// For how long the roster has been unconfirmed. `None` at a node's first start.
pub(crate) fn unconfirmed_for(data_dir: &Path) -> Option<Duration> {
    let confirmed: Timestamp = std::fs::read_to_string(data_dir.join(FILE)).ok()?.trim().parse().ok()?;
    // After a time that a wrong clock has put into the future, nothing is known to be recent.
    Some(Duration::from_secs(now().as_seconds().abs_diff(confirmed.as_seconds())))
}

pub(crate) async fn follow(consensus: Consensus, data_dir: PathBuf, shutdown: CancellationToken) {
    let forever = async {
        // The day of a node whose roster was never confirmed begins at its first start.
        if unconfirmed_for(&data_dir).is_none() {
            write_now(&data_dir).await;
        }
        loop {
            consensus.until_roster_standing(|standing| standing == RosterStanding::Confirmed).await;
            write_now(&data_dir).await;
            tokio::time::sleep(WRITTEN_EVERY).await;
        }
    };
    shutdown.run_until_cancelled(forever).await;
}

async fn write_now(data_dir: &Path) {
    let path = data_dir.join(FILE);
    let written = tokio::task::spawn_blocking(move || file::write(&path, now().to_string().as_bytes(), file::ORDINARY));
    if let Err(error) = written.await.unwrap_or_else(|error| Err(io::Error::other(error))) {
        tracing::warn!(%error, "{FILE} in the data folder could not be written");
    }
}
