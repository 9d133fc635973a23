//! What a process and its child with the vendor's library say to each other: a kind, a length and bytes.

use std::io::{self, Read as _, Write as _};
use std::os::unix::net::UnixStream;

use zeroize::Zeroizing;

/// More than the largest command.
const MAX_BYTES: usize = 256 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// The first request: the URI, a line break and the PIN.
    Open,
    Generate,
    Sign,
    Done,
    Failed,
    WrongPin,
}

const KINDS: [Kind; 6] = [Kind::Open, Kind::Generate, Kind::Sign, Kind::Done, Kind::Failed, Kind::WrongPin];

pub(super) fn send(mut stream: &UnixStream, kind: Kind, bytes: &[u8]) -> io::Result<()> {
    stream.write_all(&Zeroizing::new([&[kind as u8][..], &(bytes.len() as u64).to_be_bytes(), bytes].concat()))
}

pub(super) fn receive(mut stream: &UnixStream) -> io::Result<(Kind, Zeroizing<Vec<u8>>)> {
    let mut head = [0; 9];
    stream.read_exact(&mut head)?;
    let [kind, length @ ..] = head;
    let length = usize::try_from(u64::from_be_bytes(length)).ok().filter(|length| *length <= MAX_BYTES);
    let (kind, length) = KINDS.get(usize::from(kind)).zip(length).ok_or(io::ErrorKind::InvalidData)?;
    let mut bytes = Zeroizing::new(vec![0; length]);
    stream.read_exact(&mut bytes)?;
    Ok((*kind, bytes))
}
