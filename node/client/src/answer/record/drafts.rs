//! Many of this member's proposals, read and saved together.

use comity_core::approvals::approval::ApprovalId;
use comity_core::list::EntryId;
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::Proposal;
use comity_core::values::canonical;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, VersionId};
use comity_proto::v1;

use super::{Record, RecordState};
use crate::answer::entry::Entry;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::parse;

/// The most drafts that are read.
const DRAFTS_MAX: usize = 100_000;
const IDS_IN_REQUEST: usize = 200;
/// The size of the documents in one request. A node accepts 8 MiB.
const REQUEST_MAX_BYTES: usize = 7 * 1024 * 1024;

/// One of this member's proposals.
#[derive(Debug, Clone)]
pub struct Draft {
    pub id: RecordId,
    pub version: VersionId,
    pub state: RecordState,
    /// A SPIFFE id.
    pub author: String,
    /// The set from which an approver struck this version.
    pub struck_from: Option<ApprovalId>,
    /// Whether it was struck, also from a set that the reader may not see.
    pub is_struck: bool,
    /// Whether a filter has left it out for its marking, which is not lower since.
    pub was_left_out: bool,
    /// The parties that lose it if it is changed.
    pub shared_with: Vec<MemberId>,
    /// Without the assessment and the sources, unless it is from [`Self::whole`].
    pub proposal: Proposal,
}

/// A proposal to store.
#[derive(Debug, Clone)]
pub enum DraftWrite {
    /// A new draft, unless this person has one for the key.
    Create { key: String, proposal: Proposal },
    /// The same, for a draft that amends an entry.
    Amend { entry: EntryId, text_sha256: Hex32, key: String, proposal: Proposal },
    /// Replaces a version. Its assessment and its sources stay.
    Replace { id: RecordId, version: VersionId, proposal: Proposal },
    /// Replaces a version with its assessment and its sources.
    ReplaceWhole { id: RecordId, version: VersionId, proposal: Proposal },
}

/// The result for one draft.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DraftWritten {
    /// It could be stored, but was not.
    Valid,
    /// With the warnings about its text, in English.
    Stored(RecordId, Vec<String>),
    /// This draft was created for the key before.
    Existing(RecordId),
    /// This draft was created for the key, and was erased.
    Erased(RecordId),
    Refused {
        reason: Option<Reason>,
        message: String,
    },
}

impl Draft {
    /// Those of these proposals that the person may see. Without ids, all that can be edited.
    pub async fn list(node: &Node, ids: &[RecordId]) -> Result<Vec<Self>, CallError> {
        Self::read_all(ids, |request| async move { Ok(node.records().list_drafts(request).await?.into_inner()) }).await
    }

    /// Like [`Self::list`], but the node records it as an export. Also returns a new name, under which the node remembers these drafts.
    pub async fn export(node: &Node, ids: &[RecordId]) -> Result<(Vec<Self>, String), CallError> {
        let mut random = [0; 8];
        // It begins with a letter, so that no spreadsheet takes it for a number.
        let name =
            getrandom::fill(&mut random).map(|()| format!("X-{:016X}", u64::from_le_bytes(random))).unwrap_or_default();
        let export = |request| {
            let request = v1::ListDraftsRequest { export: name.clone(), ..request };
            async move { Ok(node.records().export_drafts(request).await?.into_inner()) }
        };
        Ok((Self::read_all(ids, export).await?, name))
    }

    /// The drafts of an export, as they are now. Empty if the node does not know it.
    pub async fn of_export(node: &Node, name: &str) -> Result<Vec<Self>, CallError> {
        let list = |request| async move {
            let request = v1::ListDraftsRequest { export: name.to_owned(), ..request };
            Ok(node.records().list_drafts(request).await?.into_inner())
        };
        Self::read_all(&[], list).await
    }

    /// One proposal with its assessment and its sources.
    pub async fn whole(node: &Node, id: RecordId) -> Result<Self, CallError> {
        Self::of(Record::get(node, id).await?)
    }

    pub fn can_be_edited(&self) -> bool {
        matches!(self.state, RecordState::Draft | RecordState::Shared)
    }

    async fn read_all<F>(ids: &[RecordId], call: impl Fn(v1::ListDraftsRequest) -> F) -> Result<Vec<Self>, CallError>
    where
        F: Future<Output = Result<v1::ListDraftsResponse, CallError>>,
    {
        // A node loads all ids of a request for each page.
        let (call, mut records) = (&call, Vec::new());
        for ids in ids.chunks(IDS_IN_REQUEST).chain(ids.is_empty().then_some(ids)) {
            let page = |_, page_token| async move {
                let request = v1::ListDraftsRequest {
                    ids: ids.iter().map(ToString::to_string).collect(),
                    page_token,
                    ..Default::default()
                };
                call(request).await.map(|page| (page.drafts, page.next_page_token))
            };
            records.extend(collect(DRAFTS_MAX, page).await?.0);
        }
        records.into_iter().map(|record| Self::of(Record::read(record)?)).collect()
    }

    fn of(record: Record) -> Result<Self, CallError> {
        let proposal = record.own_proposal().map_err(|_| CallError::InvalidAnswer { field: "document" })?;
        let shared_with = record.losing_by_edit();
        let Record { id, etag: version, state, author, struck_from, is_struck, was_left_out, .. } = record;
        Ok(Self { id, version, state, author, struck_from, is_struck, was_left_out, shared_with, proposal })
    }
}

impl DraftWrite {
    /// An amendment of an entry's present text. The same new text gives the same draft.
    pub fn amending(entry: &Entry, proposal: Proposal) -> Self {
        let key = Hex32(comity_core::sha256(&canonical::to_vec(&(&entry.id, proposal.public_part())))).to_string();
        Self::Amend { text_sha256: entry.text_sha256(), entry: entry.id.clone(), key, proposal }
    }

    /// Checks up to 1,000 drafts, and stores nothing.
    pub async fn check_all(node: &Node, drafts: &[&Self]) -> Result<Vec<DraftWritten>, CallError> {
        let mut results = Vec::new();
        for drafts in requests(drafts) {
            results.extend(call(node, drafts, true).await?);
        }
        Ok(results)
    }

    /// Stores up to 1,000 drafts. Those of one request are stored together or not at all, and most sets need only one request. Returns
    /// the results up to the first request that failed, and its error.
    pub async fn save_all(node: &Node, drafts: &[&Self]) -> (Vec<DraftWritten>, Option<CallError>) {
        let mut results = Vec::new();
        for drafts in requests(drafts) {
            match call(node, drafts, false).await {
                Ok(written) => results.extend(written),
                Err(error) => return (results, Some(error)),
            }
        }
        (results, None)
    }

    fn to_wire(&self) -> v1::DraftWrite {
        let (id, etag, key, proposal) = match self {
            Self::Create { key, proposal } => (String::new(), String::new(), key.clone(), proposal),
            Self::Amend { proposal, .. } => (String::new(), String::new(), String::new(), proposal),
            Self::Replace { id, version, proposal } | Self::ReplaceWhole { id, version, proposal } => {
                (id.to_string(), version.to_string(), String::new(), proposal)
            }
        };
        v1::DraftWrite {
            id,
            etag,
            key,
            document: canonical::to_vec(proposal),
            amendment: match self {
                Self::Amend { entry, text_sha256, key, .. } => Some(v1::NewAmendment {
                    entry: entry.to_string(),
                    key: key.clone(),
                    text_sha256: text_sha256.to_string(),
                }),
                _ => None,
            },
            is_whole: matches!(self, Self::ReplaceWhole { .. }),
        }
    }
}

/// Divides drafts into requests that a node accepts.
fn requests(drafts: &[&DraftWrite]) -> Vec<Vec<v1::DraftWrite>> {
    let (mut requests, mut bytes) = (Vec::<Vec<_>>::new(), 0);
    for draft in drafts.iter().map(|draft| draft.to_wire()) {
        bytes += draft.document.len();
        match requests.last_mut() {
            Some(request) if bytes <= REQUEST_MAX_BYTES => request.push(draft),
            _ => {
                bytes = draft.document.len();
                requests.push(vec![draft]);
            }
        }
    }
    requests
}

async fn call(node: &Node, drafts: Vec<v1::DraftWrite>, check_only: bool) -> Result<Vec<DraftWritten>, CallError> {
    let (count, request_id) = (drafts.len(), if check_only { String::new() } else { node.request_id() });
    let answer =
        node.records().save_drafts(v1::SaveDraftsRequest { drafts, check_only, request_id }).await?.into_inner();
    if answer.drafts.len() != count {
        return Err(CallError::InvalidAnswer { field: "drafts" });
    }
    let read = |draft: v1::DraftWritten| match draft.refusal {
        Some(code) => Ok(DraftWritten::Refused { reason: code.code.parse().ok(), message: draft.message }),
        None if draft.is_erased => parse("drafts.id", &draft.id).map(DraftWritten::Erased),
        None if draft.is_existing => parse("drafts.id", &draft.id).map(DraftWritten::Existing),
        None if answer.is_stored => {
            let warnings = draft.cautions.into_iter().map(|it| it.message).collect();
            Ok(DraftWritten::Stored(parse("drafts.id", &draft.id)?, warnings))
        }
        None => Ok(DraftWritten::Valid),
    };
    answer.drafts.into_iter().map(read).collect()
}
