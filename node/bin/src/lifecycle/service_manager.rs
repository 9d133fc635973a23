//! Tells systemd that the node has started, by the protocol of sd_notify(3).

use std::ffi::OsStr;
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::time::Duration;

/// The exit code after which the unit is not restarted: `EX_CONFIG` of sysexits(3).
pub(crate) const NEEDS_PERSON: u8 = 78;
/// apt and the boot wait for the start. So it counts as done after this time, even if the store is not open: its
/// server may be away, its disk full, or another node may hold it.
const STARTED_AT_THE_LATEST: Duration = Duration::from_secs(20);

/// Does nothing unless systemd has started the node. Saying it again has no effect.
pub(crate) fn report_started() {
    let Some(socket) = std::env::var_os("NOTIFY_SOCKET") else { return };
    if let Err(error) = send_ready(&socket) {
        tracing::warn!(%error, "systemd could not be told that the node has started");
    }
}

/// For a start that waits.
pub(crate) async fn report_started_at_the_latest() {
    tokio::time::sleep(STARTED_AT_THE_LATEST).await;
    report_started();
}

fn send_ready(socket: &OsStr) -> io::Result<()> {
    let address = match socket.as_bytes() {
        #[cfg(target_os = "linux")]
        [b'@', name @ ..] => <SocketAddr as std::os::linux::net::SocketAddrExt>::from_abstract_name(name)?,
        _ => SocketAddr::from_pathname(socket)?,
    };
    let sender = UnixDatagram::unbound()?;
    sender.set_write_timeout(Some(Duration::from_secs(1)))?;
    sender.send_to_addr(b"READY=1", &address).map(drop)
}
