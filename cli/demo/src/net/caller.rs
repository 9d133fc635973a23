//! Finds out which node opened a connection. TLS does not show this to a proxy. But the kernel knows the process at the other end
//! (`/proc/net/tcp`, then `/proc/PID/fd`), and a node has the path of its configuration on its command line.

use std::fs;
use std::io;
use std::net::SocketAddr;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use tokio::net::TcpStream;

/// The connections of this machine, as text.
pub(super) const CONNECTIONS: &str = "/proc/net/tcp";

/// The nodes that can call.
#[derive(Debug, Default)]
pub(super) struct Callers {
    nodes: Mutex<Vec<Node>>,
}

#[derive(Debug)]
struct Node {
    config: PathBuf,
    /// The processes with that path on their command line, when they were last searched.
    processes: Vec<u32>,
}

impl Callers {
    /// Adds a node by its configuration. It becomes the next host.
    pub(super) fn add(&self, config: &Path) {
        let mut nodes = self.nodes.lock().unwrap_or_else(PoisonError::into_inner);
        nodes.push(Node { config: config.to_owned(), processes: Vec::new() });
    }

    /// The host of the node that opened a connection. `None` if the caller is not a node.
    pub(super) fn host(&self, accepted: &TcpStream) -> io::Result<Option<usize>> {
        let Some(inode) = inode(accepted.peer_addr()?, accepted.local_addr()?)? else { return Ok(None) };
        let end = format!("socket:[{inode}]");
        let mut nodes = self.nodes.lock().unwrap_or_else(PoisonError::into_inner);
        let calls = |node: &Node| node.processes.iter().any(|process| holds(*process, &end));
        if let Some(host) = nodes.iter().position(calls) {
            return Ok(Some(host));
        }
        // The node may have been started since the last search.
        find(&mut nodes)?;
        Ok(nodes.iter().position(calls))
    }
}

/// Searches all processes for the nodes.
fn find(nodes: &mut [Node]) -> io::Result<()> {
    nodes.iter_mut().for_each(|node| node.processes.clear());
    for entry in fs::read_dir("/proc")?.flatten() {
        let Some(process) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
        // The process may have ended.
        let Ok(line) = fs::read(entry.path().join("cmdline")) else { continue };
        let names =
            |node: &&mut Node| line.split(|byte| *byte == 0).any(|word| word == node.config.as_os_str().as_bytes());
        if let Some(node) = nodes.iter_mut().find(names) {
            node.processes.push(process);
        }
    }
    Ok(())
}

/// The inode of the socket at one end of an IPv4 connection. See proc(5), `/proc/net/tcp`.
fn inode(local: SocketAddr, remote: SocketAddr) -> io::Result<Option<u64>> {
    let (Some(local), Some(remote)) = (hexadecimal(local), hexadecimal(remote)) else { return Ok(None) };
    let table = fs::read_to_string(CONNECTIONS)?;
    let row = table.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    let mut row = row.filter(|row| row.get(1) == Some(&local.as_str()) && row.get(2) == Some(&remote.as_str()));
    Ok(row.next().and_then(|row| row.get(9)?.parse().ok()))
}

fn hexadecimal(address: SocketAddr) -> Option<String> {
    let SocketAddr::V4(address) = address else { return None };
    // The file has the address as an integer of this machine.
    Some(format!("{:08X}:{:04X}", u32::from_ne_bytes(address.ip().octets()), address.port()))
}

fn holds(process: u32, end: &str) -> bool {
    let Ok(files) = fs::read_dir(format!("/proc/{process}/fd")) else { return false };
    files.flatten().any(|file| fs::read_link(file.path()).is_ok_and(|to| to.as_os_str() == end))
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn the_calling_host_is_found_by_its_socket() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let dialled = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let (accepted, _) = listener.accept().await.unwrap();
        let callers = Callers::default();
        callers.add(Path::new("/no/such/node.toml"));
        assert_eq!(callers.host(&accepted).unwrap(), None);
        // The command line of this process has its own path.
        callers.add(Path::new(&std::env::args_os().next().unwrap()));
        assert_eq!(callers.host(&accepted).unwrap(), Some(1));
        drop(dialled);
    }
}
