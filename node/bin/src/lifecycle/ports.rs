//! Opens the node's ports, also at an address that the machine does not have yet.
//!
//! At boot, a VPN or DHCP can bring an address long after the node has started. Such a port is opened all the same, and
//! works from the moment at which the address is there. The other ports do not wait for it.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::messages::warning::Warning;
use tokio::net::{TcpListener, TcpSocket};
use tokio_util::sync::CancellationToken;

use crate::lifecycle::start_error::StartError;

/// How often the addresses are looked for.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How many connections may wait to be accepted. The kernel has a limit of its own.
const BACKLOG: u32 = 1_024;

/// The addresses at which ports were opened, with their settings.
#[derive(Debug, Default)]
pub(crate) struct Ports(Vec<(&'static str, SocketAddr)>);

impl Ports {
    pub(crate) async fn open(&mut self, setting: &'static str, address: &str) -> Result<TcpListener, StartError> {
        let fail = |source| StartError::Listen { setting, address: address.to_owned(), source };
        let parsed: SocketAddr = address.parse().map_err(|_| fail(io::ErrorKind::InvalidInput.into()))?;
        self.0.push((setting, parsed));
        match TcpListener::bind(parsed).await {
            Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => bind_in_advance(parsed).map_err(fail),
            bound => bound.map_err(fail),
        }
    }

    /// Warns of each address for as long as the machine lacks it, until shutdown.
    pub(crate) async fn warn_of_missing(self, node: Arc<Node>, shutdown: CancellationToken) {
        loop {
            for &(setting, address) in &self.0 {
                let warning = || Warning::AddressMissing { setting: setting.to_owned(), address: address.to_string() };
                node.monitor.note_setting(setting, is_missing(address).then(warning));
            }
            if shutdown.run_until_cancelled(tokio::time::sleep(LOOK_EVERY)).await.is_none() {
                return;
            }
        }
    }
}

fn socket_for(address: SocketAddr) -> io::Result<TcpSocket> {
    if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }
}

/// Binds a socket to any free port of the address, without listening.
fn is_missing(mut address: SocketAddr) -> bool {
    address.set_port(0);
    let bound = socket_for(address).and_then(|socket| socket.bind(address));
    bound.is_err_and(|error| error.kind() == io::ErrorKind::AddrNotAvailable)
}

/// With `IP_FREEBIND`, which needs no privilege.
#[cfg(target_os = "linux")]
fn bind_in_advance(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = socket_for(address)?;
    socket.set_reuseaddr(true)?;
    // Linux applies the option of IPv4 to sockets of IPv6, too.
    socket2::SockRef::from(&socket).set_freebind_v4(true)?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}

#[cfg(not(target_os = "linux"))]
fn bind_in_advance(_: SocketAddr) -> io::Result<TcpListener> {
    Err(io::ErrorKind::AddrNotAvailable.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_port_is_opened_at_a_missing_address_but_not_where_another_program_listens() {
        let mut ports = Ports::default();
        // An address for documentation. It is only bound.
        let early = ports.open("operator.listen", "192.0.2.33:0").await.unwrap();
        assert!(is_missing(early.local_addr().unwrap()));

        let used = ports.open("peer.listen", "127.0.0.1:0").await.unwrap();
        let address = used.local_addr().unwrap();
        assert!(!is_missing(address));
        let error = ports.open("health.listen", &address.to_string()).await.unwrap_err();
        assert!(error.to_string().contains("another node") && !error.needs_person(), "{error}");
    }
}
