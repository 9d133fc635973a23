//! The client of the local status: `comity-node status`.

use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::net::UnixStream as StdStream;
use std::path::PathBuf;
use std::time::Duration;

use tokio::io::AsyncReadExt as _;
use tokio::net::UnixStream;

use super::{LocalStatus, address, own_user};
use crate::config::Config;

/// An answer comes from memory.
const ANSWER_WITHIN: Duration = Duration::from_secs(10);
/// Far more than the answer for the largest roster.
const ANSWER_MAX_BYTES: u64 = 4 * 1024 * 1024;

/// Why there was no answer.
#[derive(Debug, thiserror::Error)]
pub enum AskError {
    #[error("no node is running on {}: the configuration is valid; its log says why it stopped", data_dir.display())]
    NotRunning { data_dir: PathBuf },
    #[error("the node on {} answers only its own user and root: run this as one of them, for example with sudo", data_dir.display())]
    Refused { data_dir: PathBuf },
    #[error("user {user} answers instead of the node on {}, whose folder belongs to another user: find out who that is", data_dir.display())]
    Stranger { data_dir: PathBuf, user: u32 },
    #[error("the node on {} cannot be asked: {source}", data_dir.display())]
    Failed { data_dir: PathBuf, source: io::Error },
}

/// Asks the node of a configuration how it is.
pub(crate) async fn ask(config: &Config) -> Result<LocalStatus, AskError> {
    let data_dir = || config.data_dir.clone();
    let failed = |source| AskError::Failed { data_dir: data_dir(), source };
    let connected = address(config).and_then(|address| StdStream::connect_addr(&address));
    let stream = connected.map_err(|error| match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => AskError::NotRunning { data_dir: data_dir() },
        _ => failed(error),
    })?;
    let open = || {
        stream.set_nonblocking(true)?;
        let stream = UnixStream::from_std(stream)?;
        let user = stream.peer_cred()?.uid();
        let owner = std::fs::metadata(&config.data_dir)?.uid();
        Ok((stream, user, [0, own_user()?, owner].contains(&user)))
    };
    let (stream, user, is_node) = open().map_err(failed)?;
    if !is_node {
        return Err(AskError::Stranger { data_dir: data_dir(), user });
    }
    let mut answer = Vec::new();
    let read = tokio::time::timeout(ANSWER_WITHIN, stream.take(ANSWER_MAX_BYTES).read_to_end(&mut answer)).await;
    read.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())).map_err(failed)?;
    if answer.is_empty() {
        return Err(AskError::Refused { data_dir: data_dir() });
    }
    comity_core::values::canonical::from_slice(&answer)
        .map_err(|error| failed(io::Error::new(io::ErrorKind::InvalidData, error.to_string())))
}
