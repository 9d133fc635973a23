//! Opens TCP connections through an HTTP proxy, with CONNECT (RFC 9110, section 9.3.6). TLS runs inside, from end to end.

use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use zeroize::Zeroizing;

/// The longest status line and headers of a proxy's answer.
const ANSWER_MAX_BYTES: usize = 16 * 1024;

/// An HTTP proxy, and the hosts that are reached without it. Cheap to clone. The password is never printed.
#[derive(Clone)]
pub struct Proxy {
    address: Arc<str>,
    user: Option<Arc<str>>,
    password: Option<Arc<Zeroizing<String>>>,
    exceptions: Arc<[String]>,
}

/// Why a text does not describe a proxy. It does not repeat the URL, which may contain a password.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidProxy {
    #[error("expected http://HOST:PORT or http://USER@HOST:PORT, such as http://proxy.ministry.example:3128")]
    Url,
    #[error("it contains a password: write http://USER@HOST:PORT, and put the password into a file of its own")]
    Password,
    #[error(
        "`{0}`: expected a host as in the member list, without its port, or a domain with a dot before it, such as \
         .ministry.example"
    )]
    Exception(String),
}

/// Why a proxy gave no connection to a node.
#[derive(Debug, thiserror::Error)]
pub enum ProxyProblem {
    #[error("cannot be reached: {0}; check its address, and that it runs")]
    Unreachable(io::Error),
    #[error(
        "did not connect within {timeout_ms} ms; check that it can reach that address, and that the node there runs"
    )]
    TimedOut { timeout_ms: u64 },
    #[error(
        "requires a user and password, or refused those that it got (status {0}); only Basic authentication is supported"
    )]
    Authentication(u16),
    #[error("refused the connection (status {0}); ask its administrator to allow CONNECT to that host and port")]
    Forbidden(u16),
    #[error("could not connect (status {0}); check the address, and that the node runs and the proxy can reach it")]
    Failed(u16),
    #[error("did not answer CONNECT with HTTP; check its address and port")]
    NotHttp,
    #[error(
        "connected to something that is not a node; if it inspects TLS, ask its administrator to exempt that host and port"
    )]
    NoNode,
}

impl Proxy {
    /// Parses `http://HOST:PORT` or `http://USER@HOST:PORT`. Each exception is a host, or a domain with a dot before it.
    ///
    /// # Errors
    /// The URL or an exception has another form.
    pub fn parse(url: &str, exceptions: &[String]) -> Result<Self, InvalidProxy> {
        let rest = url.strip_prefix("http://").ok_or(InvalidProxy::Url)?;
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        let (user, address) = rest.rsplit_once('@').map_or((None, rest), |(user, address)| (Some(user), address));
        if user.is_some_and(|user| user.contains(':')) {
            return Err(InvalidProxy::Password);
        }
        if host_of(address).is_none() || user.is_some_and(|user| user.is_empty() || user.contains(char::is_control)) {
            return Err(InvalidProxy::Url);
        }
        if let Some(wrong) = exceptions.iter().find(|host| !is_host(host)) {
            return Err(InvalidProxy::Exception(wrong.clone()));
        }
        let exceptions = exceptions.iter().map(|host| host.to_ascii_lowercase()).collect();
        Ok(Self { address: address.into(), user: user.map(Into::into), password: None, exceptions })
    }

    /// The password of the URL's user.
    #[must_use]
    pub fn with_password(self, password: &str) -> Self {
        Self { password: Some(Arc::new(Zeroizing::new(password.to_owned()))), ..self }
    }

    /// `host:port`.
    pub fn address(&self) -> &str {
        &self.address
    }

    pub fn has_user(&self) -> bool {
        self.user.is_some()
    }

    /// Whether connections to `host:port` go through the proxy. It then resolves the name.
    pub fn is_used_for(&self, address: &str) -> bool {
        let host = address.rsplit_once(':').map_or(address, |(host, _)| host).to_ascii_lowercase();
        !self
            .exceptions
            .iter()
            .any(|other| *other == host || (other.starts_with('.') && host.ends_with(other.as_str())))
    }

    /// A connection to `address`, which [`host_of`] must have accepted. The time limit is for each of the two steps.
    pub(crate) async fn open(&self, address: &str, timeout_ms: u64) -> Result<TcpStream, ProxyProblem> {
        let limit = Duration::from_millis(timeout_ms);
        let socket = tokio::time::timeout(limit, TcpStream::connect(self.address())).await;
        let socket = socket.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
        let mut socket = socket.map_err(ProxyProblem::Unreachable)?;
        crate::socket::avoid_delays(&socket).map_err(ProxyProblem::Unreachable)?;
        let status = tokio::time::timeout(limit, status_of(&mut socket, self.request(address))).await;
        match status.map_err(|_| ProxyProblem::TimedOut { timeout_ms })?.ok_or(ProxyProblem::NotHttp)? {
            200..=299 => Ok(socket),
            // tinyproxy answers a wrong password with 401.
            status @ (401 | 407) => Err(ProxyProblem::Authentication(status)),
            status @ 500.. => Err(ProxyProblem::Failed(status)),
            status => Err(ProxyProblem::Forbidden(status)),
        }
    }

    fn request(&self, address: &str) -> Zeroizing<String> {
        let start = format!("CONNECT {address} HTTP/1.1\r\nHost: {address}\r\n");
        let Some(user) = &self.user else { return Zeroizing::new(start + "\r\n") };
        let password = self.password.as_ref().map_or("", |password| password.as_str());
        let encoded = Zeroizing::new(STANDARD.encode(Zeroizing::new([user, ":", password].concat()).as_bytes()));
        Zeroizing::new([start.as_str(), "Proxy-Authorization: Basic ", encoded.as_str(), "\r\n\r\n"].concat())
    }
}

/// Sends a request and reads the headers of the answer, and nothing after them. `None` if it is not HTTP.
async fn status_of(socket: &mut TcpStream, request: Zeroizing<String>) -> Option<u16> {
    socket.write_all(request.as_bytes()).await.ok()?;
    loop {
        // Interim answers, such as `100 Continue`, come before the real one (RFC 9110, section 15.2).
        let status = next_status(socket).await?;
        if !(100..200).contains(&status) {
            return Some(status);
        }
    }
}

async fn next_status(socket: &mut TcpStream) -> Option<u16> {
    let mut answer = Vec::new();
    while !answer.ends_with(b"\n\r\n") && !answer.ends_with(b"\n\n") {
        if answer.len() >= ANSWER_MAX_BYTES {
            return None;
        }
        answer.push(socket.read_u8().await.ok()?);
    }
    let text = String::from_utf8_lossy(&answer);
    text.strip_prefix("HTTP/1.")?.split_ascii_whitespace().nth(1)?.parse().ok()
}

/// The host of `host:port`. INVARIANT: an address from the roster cannot add anything to a request.
pub(crate) fn host_of(address: &str) -> Option<&str> {
    let (host, port) = address.rsplit_once(':')?;
    (is_host(host) && port.parse::<u16>().is_ok()).then_some(host)
}

/// A name, an IPv4 address, or an IPv6 address in brackets.
fn is_host(text: &str) -> bool {
    match text.strip_prefix('[').and_then(|text| text.strip_suffix(']')) {
        Some(address) => address.parse::<std::net::Ipv6Addr>().is_ok(),
        None => !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte)),
    }
}

impl fmt::Debug for Proxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Proxy")
            .field("address", &self.address)
            .field("exceptions", &self.exceptions)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
#[path = "proxy_tests.rs"]
mod tests;
