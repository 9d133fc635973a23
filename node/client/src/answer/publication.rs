//! A leaf of the public log.

use comity_core::canonical::{self, Hex32, InvalidJson};
use comity_core::export::ExportedText;
use comity_core::list::{self, PublishedEvent, Statement};
use comity_core::proposal::PublicPart;
use comity_proto::v1;
use serde::Serialize;
use serde_json::Value;

use crate::wire::embedded;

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
#[error("publication {leaf}: the node's answer is none that this version knows: {problem}")]
pub struct InvalidPublication {
    pub leaf: u64,
    pub problem: InvalidJson,
}

impl Publication {
    /// Parses a leaf.
    ///
    /// # Errors
    /// It belongs to a later version, or is invalid.
    pub fn read(leaf: v1::Publication) -> Result<Self, InvalidPublication> {
        let publication = list::Publication::from_bytes(&leaf.publication)
            .map_err(|problem| InvalidPublication { leaf: leaf.leaf, problem })?;
        let (number, text, agreed) = (leaf.leaf, leaf.text, leaf.agreed);
        Ok(Self { number, publication, bytes: leaf.publication, text, agreed })
    }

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
            publication: embedded(&self.bytes),
            text: embedded(&self.text),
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
