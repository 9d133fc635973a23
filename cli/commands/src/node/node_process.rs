//! Runs a node as a child process of this executable. The node exits when its parent does.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use comity_offline::failure::Failure;

/// The first argument that makes this executable run as a node. It starts nodes as its own child processes.
pub const NODE_PROCESS: &str = "node-process";
/// How often the child's status is checked.
const POLL: Duration = Duration::from_millis(100);

/// Runs a node until this process is asked to end, or the node ends by itself.
pub(crate) async fn run(config: &Path) -> Result<(), Failure> {
    let failed = |e: std::io::Error| Failure::error(format!("the node cannot be started: {e}"));
    let program = std::env::current_exe().map_err(failed)?;
    let mut child = Command::new(program)
        .args([NODE_PROCESS, "run", "--until-stdin-closes", "--config"])
        .arg(config)
        // The node exits when this pipe closes, so it is not left running even if its parent is killed.
        .stdin(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    let mut stop = std::pin::pin!(wait_for_stop_signal());
    let mut is_stopping = false;
    loop {
        if let Some(status) = child.try_wait().map_err(failed)? {
            return if status.success() {
                Ok(())
            } else {
                Err(Failure::error(format!("the node exited: {status}; its output is above"))
                    .next(format!("comity-node run --config {}", config.display())))
            };
        }
        tokio::select! {
            () = tokio::time::sleep(POLL) => {}
            () = &mut stop, if !is_stopping => {
                is_stopping = true;
                drop(child.stdin.take());
            }
        }
    }
}

/// Resolves when the person or the system asks this process to end.
pub async fn wait_for_stop_signal() {
    use tokio::signal::unix::{SignalKind, signal};
    let mut terminate = match signal(SignalKind::terminate()) {
        Ok(signal) => signal,
        Err(_) => return std::future::pending().await,
    };
    tokio::select! {
        _ = tokio::signal::ctrl_c() => {}
        _ = terminate.recv() => {}
    }
}
