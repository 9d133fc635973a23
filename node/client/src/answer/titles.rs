//! The titles of records. Reading them opens no record, and the access log says so.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::Pin;

use comity_core::records::document::Title;
use comity_core::{RecordId, Role};
use comity_proto::v1;

use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::parse;

type BoxedTitles<'a> = Pin<Box<dyn Future<Output = Result<Titles, CallError>> + Send + 'a>>;

/// The most ids of one call.
const IDS_MAX: usize = 1_000;

/// Those of some records that the node holds and the caller is cleared for. Withdrawn and recalled ones are left out.
#[derive(Debug, Clone, Default)]
pub struct Titles {
    titles: BTreeMap<RecordId, RecordTitle>,
    /// The caller is an auditor without the right to see titles.
    pub is_withheld: bool,
}

#[derive(Debug, Clone)]
pub struct RecordTitle {
    pub title: Coded<Title>,
    /// The marking, in one line.
    pub banner: String,
}

impl Titles {
    /// There are none for a role that reads no records.
    pub fn get(node: &Node, ids: impl IntoIterator<Item = RecordId>) -> BoxedTitles<'_> {
        // The iterator is not kept in the future, which must be `Send`.
        let ids: BTreeSet<RecordId> = ids.into_iter().collect();
        Box::pin(Self::of_ids(node, ids.iter().map(RecordId::to_string).collect()))
    }

    async fn of_ids(node: &Node, ids: Vec<String>) -> Result<Self, CallError> {
        let mut found = Self::default();
        for ids in ids.chunks(IDS_MAX) {
            let request = v1::ListTitlesRequest { ids: ids.to_vec(), ..Default::default() };
            let answer = match node.caller().role() {
                Role::Operator | Role::Approver => node.records().list_titles(request).await,
                Role::Auditor => node.audit().list_audited_titles(request).await,
                Role::Policy | Role::Admin | Role::Node => break,
            };
            let answer = answer?.into_inner();
            if answer.withheld {
                found.is_withheld = true;
                break;
            }
            for v1::RecordTitle { id, title, title_code, banner } in answer.titles {
                found.titles.insert(parse("id", &id)?, RecordTitle { title: Coded::read(title_code, title), banner });
            }
        }
        Ok(found)
    }

    pub fn of(&self, id: RecordId) -> Option<&RecordTitle> {
        self.titles.get(&id)
    }

    /// The marking of each.
    pub fn banners(&self) -> impl Iterator<Item = &str> {
        self.titles.values().map(|title| title.banner.as_str())
    }
}
