//! Reads the signed commands that prove a publication.

use std::io;

use comity_consensus::MissingSegment;
use comity_core::Envelope;
use comity_core::list::Evidence;
use comity_core::list::export::ExportedPublication;
use comity_core::messages::reason::Reason;
use comity_core::values::canonical::Hex32;

use crate::agreed_list::AgreedList;
use crate::error::{AppError, InternalError};

impl AgreedList {
    /// A publication with its evidence.
    pub(crate) async fn publication_without_text(&self, leaf: u64) -> Result<ExportedPublication, AppError> {
        let found = self.consensus.read(|list| Some((text(list.publication(leaf)?), list.evidence(leaf)?)));
        let (leaf, Evidence { commands, .. }) =
            found.ok_or_else(|| missing("publication", format!("log entry {leaf} has none")))?;
        let mut evidence = Vec::with_capacity(commands.len());
        for (command, hash) in commands {
            evidence.push(self.published(command, hash).await?);
        }
        Ok(ExportedPublication { leaf, text: None, evidence })
    }

    /// A command as it is published: only with its member's signature, so that people's keys do not become public.
    async fn published(&self, leaf: u64, hash: Hex32) -> Result<String, AppError> {
        let envelope = self.consensus.envelope(leaf).await.map_err(unreadable)?;
        let envelope = envelope.ok_or_else(|| missing("command", format!("log entry {leaf} is missing")))?;
        let envelope = Envelope::from_bytes(&envelope).map_err(|e| missing("command", e.to_string()))?;
        let published = envelope.published_as(hash);
        let published =
            published.ok_or_else(|| missing("command", format!("log entry {leaf} is not what was published")))?;
        Ok(text(&published.to_bytes()))
    }
}

/// The error for commands that cannot be read.
pub(super) fn unreadable(error: io::Error) -> AppError {
    match MissingSegment::of(&error) {
        Some(_) => segments_missing(),
        None => InternalError::List(error).into(),
    }
}

pub(super) fn segments_missing() -> AppError {
    AppError::Precondition {
        reason: Reason::SegmentsMissing,
        problem: "this node lacks old commands, and is fetching them from other members' nodes: try again later, or ask another member".into(),
    }
}

pub(super) fn missing(what: &'static str, problem: String) -> InternalError {
    InternalError::Corrupt { what, problem }
}

pub(super) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
