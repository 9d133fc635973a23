//! Drafts and entries that mix two subjects.

use comity_core::records::document::LinkTarget;
use comity_core::subjects::subject::SourceRecord;
use comity_proto::v1;
use serde::Serialize;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{parse, text_or_empty};

/// It names two records that a person has decided to be different subjects.
#[derive(Debug, Clone, Serialize)]
pub struct MixedText {
    /// An entry, or a proposal of this member that is not decided.
    pub id: LinkTarget,
    pub name: String,
    pub records: Vec<String>,
}

impl MixedText {
    /// All, or those with a record of one subject.
    pub async fn list(node: &Node, about: Option<&SourceRecord>) -> Result<Vec<Self>, CallError> {
        let pages = collect(usize::MAX, |page_size, page_token| async move {
            let request = v1::ListMixedTextsRequest { page_size, page_token, about: text_or_empty(about) };
            let page = node.matches().list_mixed_texts(request).await?.into_inner();
            Ok((page.texts, page.next_page_token))
        });
        let read = |v1::MixedText { id, name, records }| Ok(Self { id: parse("id", &id)?, name, records });
        pages.await?.0.into_iter().map(read).collect()
    }
}
