//! The signed checkpoints of an access log: fetched from its node, or read from a file.

use std::path::Path;

use comity_client::Node;
use comity_client::heads::{Heads, NoHeads};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;

use crate::connection::refusal::CallContext;

/// The largest checkpoint that is read, in bytes.
pub(crate) const NOTE_MAX_BYTES: u64 = 64 * 1024;

/// The node's newest checkpoints.
pub(crate) async fn fetch(node: &Node) -> Result<Heads, Failure> {
    Heads::fetch(node).await.map_err(|error| match error {
        NoHeads::Call(error) => CallContext::about("access log", "comity node status").refused(error),
        error => Failure::new(Exit::VerificationFailed, format!("access log: NOT PROVEN: {error}"))
            .next("comity node status"),
    })
}

/// Reads a checkpoint from a file, without checking its signatures.
pub(crate) fn read_note(path: &Path) -> Result<SignedCheckpoint, Failure> {
    SignedCheckpoint::from_bytes(&read_bounded(path, NOTE_MAX_BYTES)?).map_err(|problem| {
        let message = format!("{}: not a checkpoint of an access log: {problem}", path.display());
        Failure::new(Exit::VerificationFailed, message).next("comity audit checkpoint -O FILE")
    })
}
