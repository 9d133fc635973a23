//! Starts and stops the node with systemd, and waits for it.

use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::error::SetupError;
use crate::config::Config;
use crate::monitoring::local_status::ask::ask;
use crate::monitoring::local_status::{LocalStatus, Standing};

const NODE: &str = "comity-node.service";
/// A first start replays the invitation, which can take longer. Then the person is told how to look again.
const OPEN_WITHIN: Duration = Duration::from_secs(120);
/// How long an open node gets to be confirmed by the other members. They may not run yet.
const SERVE_WITHIN: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(250);

/// `None` if the node does not answer.
pub(super) fn status(config: &Config) -> Option<LocalStatus> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    runtime.block_on(ask(config)).ok()
}

/// Enables and starts the node and the backups. Returns `None` if the node has not answered yet.
pub(super) fn start(config: &Config) -> Result<Option<LocalStatus>, SetupError> {
    systemctl(&["enable", "--quiet", NODE])?;
    systemctl(&["start", NODE]).map_err(|_| SetupError::Stopped)?;
    if config.backup.is_some() {
        systemctl(&["enable", "--quiet", "--now", "comity-backup.timer"])?;
    }
    wait(config)
}

/// Waits for a node that was started. Returns `None` if it has not answered yet.
pub(crate) fn wait(config: &Config) -> Result<Option<LocalStatus>, SetupError> {
    let (started, mut opened) = (Instant::now(), None);
    loop {
        std::thread::sleep(POLL);
        let found = status(config);
        if !succeeds(&["is-active", NODE]) {
            return Err(SetupError::Stopped);
        }
        let is_done = match &found {
            Some(LocalStatus { standing, waits_for, .. })
                if *standing == Standing::Waiting || !waits_for.is_empty() =>
            {
                opened.get_or_insert_with(Instant::now).elapsed() > SERVE_WITHIN
            }
            Some(LocalStatus { standing, .. }) => *standing != Standing::Starting && *standing != Standing::Stopping,
            None => false,
        };
        if is_done || started.elapsed() > OPEN_WITHIN {
            return Ok(found);
        }
    }
}

/// With the present drop-ins.
pub(crate) fn restart() -> Result<(), SetupError> {
    systemctl(&["daemon-reload"])?;
    systemctl(&["restart", NODE]).map_err(|_| SetupError::Stopped)
}

pub(crate) fn restart_if_running() -> Result<(), SetupError> {
    systemctl(&["daemon-reload"])?;
    systemctl(&["try-restart", NODE])
}

pub(super) fn stop() -> Result<(), SetupError> {
    systemctl(&["stop", NODE])
}

/// Begins a backup, without waiting for it. If it fails, the node warns that it has none.
pub(super) fn back_up() {
    succeeds(&["start", "--no-block", "comity-backup.service"]);
}

fn systemctl(arguments: &[&str]) -> Result<(), SetupError> {
    let status = Command::new("systemctl").args(arguments).status();
    let status = status.map_err(|source| SetupError::Program { program: "systemctl", source })?;
    if status.success() {
        Ok(())
    } else {
        Err(SetupError::Failed { command: format!("systemctl {}", arguments.join(" ")) })
    }
}

fn succeeds(arguments: &[&str]) -> bool {
    let status = Command::new("systemctl").args(arguments).stdout(Stdio::null()).stderr(Stdio::null()).status();
    status.is_ok_and(|status| status.success())
}
