//! Ports of 127.0.0.1 for nodes. No port is given out twice, even by two processes, so that a node keeps its port while it is stopped.

use std::collections::BTreeSet;
use std::hash::{BuildHasher as _, RandomState};
use std::io;
use std::net::TcpListener;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use tokio::net::TcpSocket;

/// Lower than the ports that the system uses for outgoing connections, which could take a node's port before the node starts.
const PORTS: Range<u16> = 20_000..30_000;
const BLOCK: u16 = 50;
/// Blocks with the ports of a federation in `tests/released`, which its genesis fixes.
const KEPT: [u16; 4] = [21_150, 21_250, 25_950, 29_750];

/// Ports that nobody listens on now.
///
/// # Errors
/// There are not enough.
pub fn free_ports(count: usize) -> io::Result<Vec<u16>> {
    static OWN: Mutex<ReservedPorts> = Mutex::new(ReservedPorts { blocks: Vec::new(), unused: 0..0 });
    let mut own = OWN.lock().unwrap_or_else(PoisonError::into_inner);
    (0..count).map(|_| own.take()).collect()
}

/// Reserves ports that a process which has ended got from [`free_ports`], for as long as the result is kept.
///
/// # Errors
/// Another process has reserved one of them.
pub fn reserve_again(ports: impl IntoIterator<Item = u16>) -> io::Result<Vec<TcpListener>> {
    let firsts = BTreeSet::from_iter(ports.into_iter().map(|port| port - port % BLOCK));
    firsts.into_iter().map(|first| listen(first).ok_or_else(|| io::ErrorKind::AddrInUse.into())).collect()
}

/// A process reserves a block of ports by listening on the first one until it ends.
#[derive(Default)]
struct ReservedPorts {
    blocks: Vec<TcpListener>,
    unused: Range<u16>,
}

impl ReservedPorts {
    fn take(&mut self) -> io::Result<u16> {
        loop {
            if let Some(port) = self.unused.find(|port| probe(*port).is_ok()) {
                return Ok(port);
            }
            // In random order, to avoid the ports of a kept federation that is started again.
            let (mut firsts, random) = (PORTS.step_by(BLOCK.into()).collect::<Vec<_>>(), RandomState::new());
            firsts.retain(|first| !KEPT.contains(first));
            firsts.sort_by_key(|first| random.hash_one(first));
            let found = firsts.into_iter().find_map(|first| Some((first, listen(first)?)));
            let (first, listener) = found.ok_or(io::ErrorKind::AddrInUse)?;
            self.blocks.push(listener);
            self.unused = first + 1..first + BLOCK;
        }
    }
}

/// Fails if somebody listens on the port. It does not listen itself: a child process that is being started would keep
/// the socket for a moment, and block the port.
fn probe(port: u16) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    // On Windows, this option would allow a port that is in use.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(([127, 0, 0, 1], port).into())?;
    Ok(socket)
}

fn listen(port: u16) -> Option<TcpListener> {
    TcpListener::bind(("127.0.0.1", port)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processes_get_different_ports_although_nobody_listens_on_them() {
        let mut processes: [ReservedPorts; 30] = Default::default();
        let ports = processes.iter_mut().flat_map(|process| (0..60).map(|_| process.take().unwrap()));
        assert_eq!(ports.collect::<BTreeSet<_>>().len(), 30 * 60);
    }

    #[test]
    fn a_port_is_reserved_again_only_if_nobody_has_its_block() {
        assert!(reserve_again(free_ports(1).unwrap()).is_err());
        // No process takes a kept block by chance.
        let [first, ..] = KEPT;
        let _reserved = reserve_again([first + 1, first + BLOCK - 1]).unwrap();
        assert!(listen(first).is_none());
    }

    #[test]
    fn a_probe_finds_a_listener_and_blocks_none() {
        let port = free_ports(1).unwrap()[0];
        let (_inherited, _listener) = (probe(port).unwrap(), listen(port).unwrap());
        assert!(probe(port).is_err());
    }
}
