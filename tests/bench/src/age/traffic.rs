//! Counts the bytes between nodes, with a proxy before each peer port.
//!
//! The demonstration's proxies find out who calls, which is too slow for the thousands of connections between forty nodes.

use std::fs;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use comity_demo::federation::Federation;
use comity_tests::Problem;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

const BUFFER_BYTES: usize = 16 * 1024;

/// The proxies end when this is dropped.
#[derive(Debug)]
pub(super) struct Traffic {
    bytes: Arc<AtomicU64>,
    _proxies: JoinSet<()>,
}

impl Traffic {
    /// Puts proxies before the nodes of a federation that is not running.
    pub(super) async fn count(federation: &Federation) -> Result<Self, Problem> {
        // Each connection takes two files.
        let limit = getrlimit(Resource::Nofile);
        setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit }).map_err(io::Error::from)?;
        let (bytes, mut proxies) = (Arc::default(), JoinSet::new());
        for host in &federation.hosts {
            // The proxy takes the address in the roster, and the node the same port of the next loopback address.
            let listener = TcpListener::bind(&host.peer).await?;
            let node = format!("127.0.0.2:{}", listener.local_addr()?.port());
            fs::write(host.config(), fs::read_to_string(host.config())?.replacen(&host.peer, &node, 1))?;
            proxies.spawn(proxy(listener, node, Arc::clone(&bytes)));
        }
        Ok(Self { bytes, _proxies: proxies })
    }

    /// All bytes so far, in both directions: with TLS, without the headers of TCP and IP.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }
}

async fn proxy(listener: TcpListener, node: String, bytes: Arc<AtomicU64>) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept() => if let Ok((caller, _)) = accepted {
                connections.spawn(connect(caller, node.clone(), Arc::clone(&bytes)));
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

async fn connect(mut caller: TcpStream, node: String, bytes: Arc<AtomicU64>) -> io::Result<()> {
    let mut node = TcpStream::connect(node).await?;
    caller.set_nodelay(true)?;
    node.set_nodelay(true)?;
    let ((from_caller, to_caller), (from_node, to_node)) = (caller.split(), node.split());
    tokio::try_join!(copy(from_caller, to_node, &bytes), copy(from_node, to_caller, &bytes)).map(drop)
}

async fn copy(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>, bytes: &AtomicU64) -> io::Result<()> {
    let mut buffer = Vec::with_capacity(BUFFER_BYTES);
    while from.read_buf(&mut buffer).await? > 0 {
        bytes.fetch_add(buffer.len() as u64, Ordering::Relaxed);
        to.write_all(&buffer).await?;
        buffer.clear();
    }
    to.shutdown().await
}
