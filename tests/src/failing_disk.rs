//! Simulates a failing disk: with strace, system calls of a process on one file fail.

use std::path::Path;
use std::process::{Child, Command, Stdio};

use comity_testkit::wait_until;
use rustix::process::{Pid, Signal, kill_process};

/// While this exists, system calls on one file fail.
#[derive(Debug)]
pub struct Injected(Child);

impl Injected {
    /// Starts the failures. `calls` has strace's syntax: `fsync,fdatasync:error=EIO`.
    ///
    /// # Panics
    /// If strace cannot attach.
    #[allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]
    pub async fn into(process: u32, file: &Path, calls: &str) -> Self {
        let mut strace = Command::new("strace");
        strace.args(["-f", "-q", "-e", &format!("inject={calls}"), "-e", "trace=pwrite64,fsync,fdatasync", "-P"]);
        strace.arg(file).args(["-o", "/dev/null", "-p", &process.to_string()]);
        let child = strace.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        let traced = || {
            let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
            status.lines().any(|line| line.starts_with("TracerPid:") && !line.ends_with("\t0"))
        };
        wait_until("strace to attach", async || traced()).await;
        Self(child)
    }
}

impl Drop for Injected {
    fn drop(&mut self) {
        // With SIGTERM, strace detaches from every thread.
        let _ = kill_process(Pid::from_child(&self.0), Signal::TERM);
        let _ = self.0.wait();
    }
}
