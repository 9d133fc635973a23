//! The options of the sockets between nodes.

use std::io;

use tokio::net::TcpStream;

/// How much may wait in the kernel beyond what is on the line. Linux would take megabytes, and on a slow line every
/// other call of the connection would wait behind them.
#[cfg(target_os = "linux")]
const UNSENT_MAX_BYTES: u32 = 32 * 1024;

/// Makes small messages leave soon. It fails only if the socket is closed already.
pub(crate) fn avoid_delays(socket: &TcpStream) -> io::Result<()> {
    // Not every kernel has the option, and the connection works without it.
    #[cfg(target_os = "linux")]
    let _ = socket2::SockRef::from(socket).set_tcp_notsent_lowat(UNSENT_MAX_BYTES);
    // Otherwise small frames wait for acknowledgements.
    socket.set_nodelay(true)
}
