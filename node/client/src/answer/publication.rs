//! A leaf of the public log.

use comity_core::list::export::ExportedText;
use comity_core::list::{self, EntryId, PublishedEvent, Statement};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::{self, Hex32, InvalidJson};
use comity_proto::v1;
use serde::Serialize;
use serde_json::Value;
use tonic::Streaming;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{document_json, text_or_empty};

/// A leaf of the public log as the node sent it. It may belong to a later version, so it is parsed in a step of its own.
#[derive(Debug, Clone)]
pub struct PublicLeaf(v1::Publication);

impl PublicLeaf {
    /// Up to `limit` leaves in order: all of them, or those about one entry.
    pub async fn list(node: &Node, entry: Option<&EntryId>, limit: usize) -> Result<Vec<Self>, CallError> {
        let page = |page_size, page_token| async move {
            let request = v1::ListPublicationsRequest { page_size, page_token, entry: text_or_empty(entry) };
            let page = node.list().list_publications(request).await?.into_inner();
            Ok((page.publications.into_iter().map(Self).collect(), page.next_page_token))
        };
        Ok(collect(limit, page).await?.0)
    }

    /// Its number in the log, from 0.
    pub fn number(&self) -> u64 {
        self.0.leaf
    }

    /// # Errors
    /// It belongs to a later version, or is invalid.
    pub fn parse(self) -> Result<Publication, InvalidPublication> {
        let v1::Publication { leaf, publication: bytes, text, agreed } = self.0;
        let publication =
            list::Publication::from_bytes(&bytes).map_err(|problem| InvalidPublication { leaf, problem })?;
        Ok(Publication { number: leaf, publication, bytes, text, agreed })
    }
}

/// The leaves of the public log from one on, and then new ones as they are added.
#[derive(Debug)]
pub struct ListWatch(Streaming<v1::WatchListResponse>);

/// A message of a [`ListWatch`].
#[derive(Debug, Clone)]
pub enum ListWatchEvent {
    Leaf(PublicLeaf),
    /// The connection works, and there is no new leaf.
    Heartbeat,
}

impl ListWatch {
    /// With `agreed_only`, a leaf arrives only after enough members have cosigned it.
    pub async fn open(node: &Node, from: u64, agreed_only: bool) -> Result<Self, CallError> {
        Ok(Self(node.list().watch_list(v1::WatchListRequest { from, agreed_only }).await?.into_inner()))
    }

    /// `None` if the node closed the stream.
    pub async fn next(&mut self) -> Result<Option<ListWatchEvent>, CallError> {
        let Some(answer) = self.0.message().await? else { return Ok(None) };
        Ok(Some(answer.publication.map_or(ListWatchEvent::Heartbeat, |leaf| ListWatchEvent::Leaf(PublicLeaf(leaf)))))
    }
}

/// A leaf of the public log, parsed.
#[derive(Debug, Clone)]
pub struct Publication {
    /// Its number in the log, from 0.
    pub number: u64,
    pub publication: list::Publication,
    bytes: Vec<u8>,
    /// The text that was decided on, as JSON. Empty if there is none or it was erased.
    pub text: Vec<u8>,
    /// Whether enough members have cosigned the log up to this leaf.
    pub agreed: bool,
}

/// This version cannot read the leaf.
#[derive(Debug, thiserror::Error)]
#[error("publication {leaf}: this version cannot read it: {problem}")]
pub struct InvalidPublication {
    pub leaf: u64,
    pub problem: InvalidJson,
}

impl Publication {
    /// Whether it gives an entry its first text or a new one.
    pub fn sets_text(&self) -> bool {
        matches!(self.publication.event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. })
    }

    /// The text, if it is about a subject.
    pub fn public_part(&self) -> Option<PublicPart> {
        PublicPart::from_json(&self.text).ok()
    }

    /// The text, if it is the statement for another motion.
    pub fn statement(&self) -> Option<String> {
        canonical::from_slice::<Statement>(&self.text).ok().map(|text| text.statement)
    }

    /// The text as in an export, but without its salt.
    pub fn exported_text(&self) -> Option<ExportedText> {
        let text = (!self.text.is_empty()).then(|| String::from_utf8_lossy(&self.text).into_owned());
        text.map(|text| ExportedText { salt: Hex32([0; 32]), text })
    }

    /// The form for programs.
    pub fn to_json(&self) -> PublicationJson {
        PublicationJson {
            leaf: self.number,
            agreed: self.agreed,
            publication: document_json(&self.bytes),
            text: document_json(&self.text),
        }
    }
}

/// A leaf as `-o json` prints it.
#[derive(Debug, Clone, Serialize)]
pub struct PublicationJson {
    leaf: u64,
    agreed: bool,
    publication: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<Value>,
}
