//! Signed pages: the numbered changes that a node sends to a partner, and the partner's receipt for them.
//!
//! Each item's leaf is `leaf_hash(salt || item bytes)`, and the page's signature covers the root over the leaves. So one stored item
//! proves who sent it, with its salt, its path and the page's envelope (see [`crate::sharing::view::ProvenItem`]).

use ed25519_dalek::{SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::document::Document;
use crate::records::record::RecordId;
use crate::sharing::view::documents::{
    DiscoverView, ItemDocument, LinksView, ReadSourcesView, ReadView, ViewName, commitment,
};
use crate::signatures::dsse::{Envelope, InvalidEnvelope};
use crate::signatures::merkle::{self, MerkleLog};
use crate::values::canonical::{self, Hex32, InvalidJson};
use crate::values::timestamp::Timestamp;

/// What the receiver must do with a record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Change {
    /// Store these documents, and delete older ones of this record.
    Upsert(Vec<ItemDocument>),
    /// Delete everything about this record.
    Retract,
}

/// A numbered change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PageItem {
    /// Each receiver has its own numbers without gaps, so that a receiver learns nothing from them.
    pub number: u64,
    pub record: RecordId,
    pub change: Change,
}

impl PageItem {
    /// The discover document. `None` for a retraction.
    ///
    /// # Errors
    /// The document is invalid. This is not possible after [`verify_page`].
    pub fn discover(&self) -> Result<Option<DiscoverView>, InvalidJson> {
        match &self.change {
            Change::Upsert(documents) => {
                let text = documents.first().map_or("", |document| document.text.as_str());
                canonical::from_slice(text.as_bytes()).map(Some)
            }
            Change::Retract => Ok(None),
        }
    }
}

/// The statement that the originator's node signs for a page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PageStatement {
    pub federation: Hex32,
    /// The member that releases the records.
    pub from: MemberId,
    /// The member that receives them.
    pub to: MemberId,
    pub first_number: u64,
    /// The number of items.
    pub count: u64,
    /// The root of the tree of items.
    pub root: Hex32,
    pub released_at: Timestamp,
}

/// The statement that the receiver's node signs when it has stored a page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReceiptStatement {
    pub federation: Hex32,
    /// The member that released the page.
    pub from: MemberId,
    /// The member that received the page and signs this.
    pub to: MemberId,
    /// The root of the page.
    pub root: Hex32,
    pub last_number: u64,
    /// When the page was on disk.
    pub received_at: Timestamp,
}

/// The payload type of a page.
pub const PAGE_TYPE: &str = "application/vnd.comity.page.v1+json";
/// The payload type of a receipt.
pub const RECEIPT_TYPE: &str = "application/vnd.comity.receipt.v1+json";

pub const PAGE_MAX_ITEMS: usize = 512;
/// The largest item. It has room for the largest document, whose characters are escaped twice, and for the other fields.
pub const ITEM_MAX_BYTES: usize = 3 * Document::MAX_BYTES;

/// An item as it is sent: its salt and its exact bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedItem {
    /// 32 new random bytes.
    pub salt: Hex32,
    /// The item as JSON.
    pub bytes: Vec<u8>,
}

impl SealedItem {
    /// Serializes an item.
    pub fn new(item: &PageItem, salt: Hex32) -> Self {
        Self { salt, bytes: canonical::to_vec(item) }
    }

    /// The hash of its leaf in the page's tree.
    pub fn leaf(&self) -> Hex32 {
        merkle::leaf_hash_of(&[&self.salt.0, &self.bytes])
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RefusedPage {
    #[error("page signature: {0}")]
    Signature(#[from] InvalidEnvelope),
    #[error("payload type `{0}`: expected a page or receipt of version 1")]
    PayloadType(String),
    #[error("page content: {0}")]
    Content(#[from] InvalidJson),
    #[error("page {field}: {found}, expected {expected}")]
    Mismatch { field: &'static str, found: String, expected: String },
    #[error("page items: {found}, expected 1 to {PAGE_MAX_ITEMS}")]
    Items { found: usize },
    #[error("item {number}: {bytes} bytes, expected at most {ITEM_MAX_BYTES}")]
    Size { number: u64, bytes: usize },
    #[error("the items do not hash to the signed root")]
    Root,
    #[error("item {number}: record {record} is not the sender's: only the originator sends it")]
    ForeignRecord { number: u64, record: RecordId },
    #[error("item {number}: {problem}")]
    Documents { number: u64, problem: &'static str },
}

pub fn sign_page(statement: &PageStatement, key: &SigningKey) -> Envelope {
    Envelope::sign(PAGE_TYPE, canonical::to_vec(statement), key)
}

pub fn sign_receipt(statement: &ReceiptStatement, key: &SigningKey) -> Envelope {
    Envelope::sign(RECEIPT_TYPE, canonical::to_vec(statement), key)
}

/// Verifies and parses a receipt.
///
/// # Errors
/// The signature or the content is invalid.
pub fn verify_receipt(envelope: &Envelope, key: &VerifyingKey) -> Result<ReceiptStatement, RefusedPage> {
    if envelope.payload_type != RECEIPT_TYPE {
        return Err(RefusedPage::PayloadType(envelope.payload_type.clone()));
    }
    envelope.verify(key)?;
    Ok(canonical::from_slice(&envelope.payload)?)
}

#[derive(Debug)]
pub struct VerifiedPage {
    pub statement: PageStatement,
    /// The items, each with its discover document unless it is a retraction.
    pub items: Vec<(PageItem, Option<DiscoverView>)>,
    /// The tree of the page, for proving single items.
    pub tree: MerkleLog,
}

/// Verifies a page: its signature, sender, receiver, numbers and root, and that each item is consistent and about a record of the sender.
///
/// # Errors
/// The first problem. Then nothing of the page may be stored.
pub fn verify_page(
    envelope: &Envelope,
    items: &[SealedItem],
    key: &VerifyingKey,
    federation: Hex32,
    from: MemberId,
    to: MemberId,
) -> Result<VerifiedPage, RefusedPage> {
    if envelope.payload_type != PAGE_TYPE {
        return Err(RefusedPage::PayloadType(envelope.payload_type.clone()));
    }
    envelope.verify(key)?;
    let statement: PageStatement = canonical::from_slice(&envelope.payload)?;
    let same = |field, found: String, expected: String| {
        if found == expected { Ok(()) } else { Err(RefusedPage::Mismatch { field, found, expected }) }
    };
    same("federation", statement.federation.to_string(), federation.to_string())?;
    same("from", statement.from.to_string(), from.to_string())?;
    same("to", statement.to.to_string(), to.to_string())?;
    same("count", statement.count.to_string(), items.len().to_string())?;
    if items.is_empty() || items.len() > PAGE_MAX_ITEMS {
        return Err(RefusedPage::Items { found: items.len() });
    }
    if let Some((item, number)) =
        items.iter().zip(statement.first_number..).find(|(i, _)| i.bytes.len() > ITEM_MAX_BYTES)
    {
        return Err(RefusedPage::Size { number, bytes: item.bytes.len() });
    }
    let mut tree = MerkleLog::default();
    items.iter().for_each(|item| tree.append(item.leaf()));
    if tree.root() != statement.root {
        return Err(RefusedPage::Root);
    }
    let mut read = Vec::with_capacity(items.len());
    for (sealed, number) in items.iter().zip(statement.first_number..) {
        let item: PageItem = canonical::from_slice(&sealed.bytes)?;
        if item.number != number {
            same("number", item.number.to_string(), number.to_string())?;
        }
        if item.record.originator() != from {
            return Err(RefusedPage::ForeignRecord { number, record: item.record });
        }
        let discover = match &item.change {
            Change::Upsert(documents) => Some(check_documents(number, item.record, documents)?),
            Change::Retract => None,
        };
        read.push((item, discover));
    }
    Ok(VerifiedPage { statement, items: read, tree })
}

/// Checks that the documents of an upsert belong together. Returns the discover document.
fn check_documents(number: u64, record: RecordId, documents: &[ItemDocument]) -> Result<DiscoverView, RefusedPage> {
    let refuse = |problem| Err(RefusedPage::Documents { number, problem });
    let Some((first, rest)) = documents.split_first() else {
        return refuse("no document");
    };
    let discover: DiscoverView = canonical::from_slice(first.text.as_bytes())?;
    if first.view != ViewName::Discover
        || first.salt.is_some()
        || discover.kind != record.kind()
        || discover.record != record
        || discover.originator != record.originator()
    {
        return refuse("the first document is not this record's discover view");
    }
    let mut last = first.view;
    for document in rest {
        let view = document.view;
        let (committed, named, version) = match view {
            ViewName::Discover => return refuse("two discover views"),
            ViewName::Read => {
                let view: ReadView = canonical::from_slice(document.text.as_bytes())?;
                if view.body.kind().base() != record.kind() {
                    return refuse("a read view of another kind");
                }
                (Some(discover.read_commitment), view.record, view.version)
            }
            ViewName::ReadSources => {
                let view: ReadSourcesView = canonical::from_slice(document.text.as_bytes())?;
                (Some(discover.read_sources_commitment), view.record, view.version)
            }
            ViewName::Links => {
                let view: LinksView = canonical::from_slice(document.text.as_bytes())?;
                (None, view.record, view.version)
            }
        };
        if view <= last || named != record || version != discover.version {
            return refuse("a document of another record or version");
        }
        match (committed, document.salt) {
            (Some(committed), Some(salt)) => {
                if commitment(salt, document.text.as_bytes()) != committed {
                    return refuse("a document does not open its commitment");
                }
            }
            (None, None) => {}
            _ => return refuse("a document without the salt of its commitment"),
        }
        last = view;
    }
    Ok(discover)
}

#[cfg(test)]
#[path = "page_tests.rs"]
mod tests;
