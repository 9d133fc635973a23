//! The documents in which a partner receives a record.
//!
//! `discover`, `read` and `read_sources` each give one more document. The discover document has a salted commitment to each of the
//! other two. The links of a record are a document of their own, made for one receiver.

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::document::{Document, LinkTarget, ReadBody, SourcesBody};
use crate::records::marking::Marking;
use crate::records::record::{RecordId, RecordKind, VersionId};
use crate::sharing::release::ReleaseLevel;
use crate::values::canonical::{self, Hex32};
use crate::values::digest::sha256_of;
use crate::values::timestamp::Timestamp;

/// Shows that the record exists, without its title or subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiscoverView {
    pub record: RecordId,
    pub version: VersionId,
    /// The base kind.
    pub kind: RecordKind,
    /// The member that the record belongs to.
    pub originator: MemberId,
    pub marking: Marking,
    /// A commitment to the exact bytes of the read document.
    pub read_commitment: Hex32,
    /// A commitment to the exact bytes of the sources document.
    pub read_sources_commitment: Hex32,
    /// Special terms for this receiver, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub terms: Option<Terms>,
}

/// The terms on which a receiver has a record.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Terms {
    /// The receiver may show it to nobody after this time, even if it cannot be reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// Only for an onward release. The marking need not name the receiver then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
}

impl DiscoverView {
    /// Whether the receiver may have the record: its marking names the receiver, or the originator released it onward.
    pub fn is_for(&self, receiver: MemberId) -> bool {
        self.marking.releasable_to.contains(&receiver) || self.terms.as_ref().is_some_and(|t| t.purpose.is_some())
    }

    /// When the receiver must delete it.
    pub fn until(&self) -> Option<Timestamp> {
        self.terms.as_ref().and_then(|terms| terms.until)
    }
}

/// The content, without what reveals sources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReadView {
    pub record: RecordId,
    pub version: VersionId,
    pub body: ReadBody,
}

/// The part that reveals sources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReadSourcesView {
    pub record: RecordId,
    pub version: VersionId,
    pub body: SourcesBody,
}

/// The links of a record that the receiver may discover. There is no commitment to them, because nobody may find out how many links were
/// left out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinksView {
    pub record: RecordId,
    pub version: VersionId,
    pub links: Vec<LinkTarget>,
}

/// The read document and the sources document of a version, each with the salt of its commitment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Views {
    pub record: RecordId,
    pub version: VersionId,
    pub read: Vec<u8>,
    /// The salt of the commitment to it.
    pub read_salt: Hex32,
    pub read_sources: Vec<u8>,
    /// The salt of the commitment to it.
    pub read_sources_salt: Hex32,
}

impl Views {
    /// Makes the documents of a version. The salts must be new random bytes.
    pub fn of(record: RecordId, version: VersionId, document: &Document, salts: [Hex32; 2]) -> Self {
        let [read_salt, read_sources_salt] = salts;
        let read = canonical::to_vec(&ReadView { record, version, body: document.read_body() });
        let read_sources = canonical::to_vec(&ReadSourcesView { record, version, body: document.sources_body() });
        Self { record, version, read, read_salt, read_sources, read_sources_salt }
    }

    /// The documents that a receiver gets for an allowed action, the least revealing first.
    pub fn up_to(
        &self,
        action: ReleaseLevel,
        marking: &Marking,
        terms: Option<Terms>,
        links: Vec<LinkTarget>,
    ) -> Vec<ItemDocument> {
        let (record, version) = (self.record, self.version);
        let discover = canonical::to_vec(&DiscoverView {
            record,
            version,
            kind: record.kind(),
            originator: record.originator(),
            marking: marking.clone(),
            read_commitment: commitment(self.read_salt, &self.read),
            read_sources_commitment: commitment(self.read_sources_salt, &self.read_sources),
            terms,
        });
        let mut documents = vec![ItemDocument { view: ViewName::Discover, salt: None, text: lossless(&discover) }];
        if action >= ReleaseLevel::Read {
            documents.push(ItemDocument {
                view: ViewName::Read,
                salt: Some(self.read_salt),
                text: lossless(&self.read),
            });
        }
        if action >= ReleaseLevel::ReadSources {
            documents.push(ItemDocument {
                view: ViewName::ReadSources,
                salt: Some(self.read_sources_salt),
                text: lossless(&self.read_sources),
            });
        }
        if action >= ReleaseLevel::Read && !links.is_empty() {
            let links = canonical::to_vec(&LinksView { record, version, links });
            documents.push(ItemDocument { view: ViewName::Links, salt: None, text: lossless(&links) });
        }
        documents
    }

    /// The size of both documents in bytes.
    pub fn len(&self) -> usize {
        self.read.len() + self.read_sources.len()
    }

    /// Always false, because each document has the id of its record.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

fn lossless(bytes: &[u8]) -> String {
    // INVARIANT: `to_vec` wrote these documents as JSON, so they are UTF-8.
    String::from_utf8_lossy(bytes).into_owned()
}

/// A commitment to bytes that are not shown: `SHA-256("comity-commitment/1" 0x00 salt bytes)`. The salt has 32 random bytes.
pub fn commitment(salt: Hex32, bytes: &[u8]) -> Hex32 {
    Hex32(sha256_of([b"comity-commitment/1\0".as_slice(), &salt.0, bytes]))
}

/// The names of the documents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ViewName {
    /// That the record exists.
    Discover,
    /// The content.
    Read,
    ReadSources,
    /// What the record points to.
    Links,
}

impl ViewName {
    /// The text in documents and in the access log.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Discover => "discover",
            Self::Read => "read",
            Self::ReadSources => "read_sources",
            Self::Links => "links",
        }
    }

    /// The action that gives this document. `None` if it is only sent with others.
    pub const fn level(self) -> Option<&'static str> {
        match self {
            Self::Links => None,
            view => Some(view.as_str()),
        }
    }
}

/// A document in an item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ItemDocument {
    pub view: ViewName,
    /// The salt of its commitment in the discover document. `None` for the discover document itself and for links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub salt: Option<Hex32>,
    /// The exact text.
    pub text: String,
}
