//! Refuses connections that other users of this machine make.
//!
//! Browsers send a cookie to every port of a host. So a server that another user runs on this machine gets the console's cookie if the
//! person visits it. Linux says who owns each socket, and so that user cannot use the cookie.

use std::fs;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use axum::serve::Listener;
use tokio::io::AsyncWriteExt as _;
use tokio::net::{TcpListener, TcpStream};

/// The tables of sockets, see proc_net(5).
const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];
/// A table can leave out a row if other sockets open or close while it is read.
const READINGS_MAX: usize = 3;
const ROOT: u32 = 0;
/// How long a refused connection may stay open, so that its browser can read why.
const REFUSED_OPEN_MAX: Duration = Duration::from_secs(1);
const REFUSAL: &str = "HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n\
    This console answers only a browser of the user who started it, on the same machine. Start your own with: comity console\n\
    Cette console ne répond qu’au navigateur de l’utilisateur qui l’a lancée, sur la même machine. Lancez la vôtre : comity console\n";

/// A listener on loopback that passes on only the connections of some users.
pub(crate) struct OwnUserListener {
    listener: TcpListener,
    /// `None` on a system that does not say who owns a socket.
    users: Option<[u32; 2]>,
}

impl OwnUserListener {
    /// For the user of this process, and for root, who can read that user's keys anyway.
    pub(crate) fn new(listener: TcpListener) -> Self {
        let users = own_user().map(|own| [own, ROOT]);
        Self { listener, users }
    }

    async fn admits(&self, client: SocketAddr) -> bool {
        let Some(users) = self.users else { return true };
        let Ok(server) = self.listener.local_addr() else { return false };
        let owner = tokio::task::spawn_blocking(move || {
            let mut tables = TABLES.iter().cycle().take(READINGS_MAX * TABLES.len());
            tables.find_map(|table| owner_in(&fs::read_to_string(table).ok()?, client, server))
        });
        owner.await.ok().flatten().is_some_and(|owner| users.contains(&owner))
    }
}

impl Listener for OwnUserListener {
    type Io = TcpStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (TcpStream, SocketAddr) {
        loop {
            let (stream, client) = Listener::accept(&mut self.listener).await;
            if self.admits(client).await {
                return (stream, client);
            }
            tokio::spawn(tokio::time::timeout(REFUSED_OPEN_MAX, refuse(stream)));
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }
}

#[cfg(unix)]
fn own_user() -> Option<u32> {
    use std::os::unix::fs::MetadataExt as _;
    fs::metadata("/proc/self").ok().map(|process| process.uid())
}

#[cfg(not(unix))]
fn own_user() -> Option<u32> {
    None
}

async fn refuse(mut stream: TcpStream) -> io::Result<()> {
    stream.write_all(REFUSAL.as_bytes()).await?;
    stream.shutdown().await?;
    // Closing with an unread request would reset the connection before the answer is read.
    tokio::io::copy(&mut stream, &mut tokio::io::sink()).await.map(drop)
}

/// The user whose socket is connected from `client` to `server`.
fn owner_in(table: &str, client: SocketAddr, server: SocketAddr) -> Option<u32> {
    let (clients, servers) = (spellings(client), spellings(server));
    table.lines().find_map(|row| {
        let cells: Vec<&str> = row.split_whitespace().collect();
        let [_, local, remote, _, _, _, _, user, _, inode, ..] = cells.as_slice() else { return None };
        let is_this = clients.iter().zip(&servers).any(|(client, server)| client == local && server == remote);
        // A socket that its process has closed has no inode, and may be shown as root's.
        (is_this && *inode != "0").then(|| user.parse().ok())?
    })
}

/// An address as the tables write it. An IPv6 socket can connect to an IPv4 address, too.
fn spellings(address: SocketAddr) -> Vec<String> {
    let spell = |bytes: &[u8]| {
        let words = bytes.as_chunks::<4>().0.iter().map(|word| format!("{:08X}", u32::from_ne_bytes(*word)));
        format!("{}:{:04X}", words.collect::<Vec<_>>().concat(), address.port())
    };
    match address.ip() {
        IpAddr::V4(ip) => vec![spell(&ip.octets()), spell(&ip.to_ipv6_mapped().octets())],
        IpAddr::V6(ip) => vec![spell(&ip.octets())],
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use tokio::io::AsyncReadExt as _;

    use super::*;

    #[tokio::test]
    async fn only_the_user_who_started_the_console_is_answered() {
        let mut listener = OwnUserListener::new(TcpListener::bind("127.0.0.1:0").await.unwrap());
        let address = listener.local_addr().unwrap();
        let own = TcpStream::connect(address).await.unwrap();
        assert!(listener.admits(own.local_addr().unwrap()).await);
        assert_eq!(listener.accept().await.1, own.local_addr().unwrap());

        let another = listener.users.unwrap()[0] + 1;
        listener.users = Some([another, another]);
        let (mut stranger, mut answer) = (TcpStream::connect(address).await.unwrap(), String::new());
        stranger.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
        tokio::select! {
            _ = listener.accept() => panic!("another user's connection was passed on"),
            read = stranger.read_to_string(&mut answer) => read.unwrap(),
        };
        assert_eq!(answer, REFUSAL);
    }

    #[test]
    #[cfg(target_endian = "little")]
    fn the_owner_is_read_from_the_open_client_socket() {
        let (client, server) = ("127.0.0.1:40000".parse().unwrap(), "127.0.0.1:8080".parse().unwrap());
        let row = |from: &str, to: &str, user: u32, inode: u32| {
            format!("  1: {from} {to} 01 00000000:00000000 00:00000000 00000000 {user} 0 {inode} 1\n")
        };
        let servers_end = row("0100007F:1F90", "0100007F:9C40", 1000, 7);
        let open = row("0100007F:9C40", "0100007F:1F90", 1001, 8);
        assert_eq!(owner_in(&format!("{servers_end}{open}"), client, server), Some(1001));
        let closed = row("0100007F:9C40", "0100007F:1F90", 0, 0);
        assert_eq!(owner_in(&format!("{servers_end}{closed}"), client, server), None);
        let mapped = "0000000000000000FFFF00000100007F";
        let by_ipv6 = row(&format!("{mapped}:9C40"), &format!("{mapped}:1F90"), 1002, 9);
        assert_eq!(owner_in(&by_ipv6, client, server), Some(1002));
    }
}
