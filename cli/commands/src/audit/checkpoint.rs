//! `comity audit checkpoint`: the signed head of the access log, fetched, checked and kept.

use std::path::Path;

use comity_offline::failure::Failure;

use super::remembered_heads::RememberedCheckpoint;
use super::trust::TrustOptions;
use crate::connection::session::Session;

pub(crate) async fn run(session: &mut Session<'_>, out: Option<&Path>) -> Result<(), Failure> {
    let node = session.node().await?;
    let remembered = RememberedCheckpoint::for_node(session, &node)?;
    let (heads, _) = TrustOptions::without_cosignatures().verified_heads(session, &node, &[], &remembered).await?;
    let note = heads.head;
    match out {
        None => session.output.bytes(&note.to_bytes()),
        Some(path) => {
            session.write_new(path, &note.to_bytes(), false)?;
            let size = note.checkpoint.size;
            session
                .output
                .note(&format!("{}: the access log at {size} log entries, signature checked", path.display()));
            session.output.note(&format!("next:  comity audit verify --against {}", path.display()));
            Ok(())
        }
    }
}
