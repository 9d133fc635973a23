//! Follows what records refer to, to find those that concern a case.
//!
//! INVARIANT: only records that the person may see are read, so no hidden link is followed.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::{LinkTarget, ReadBody};
use comity_core::{RecordId, RecordKind, SpiffeId};

use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::reading::RecordReader;
use crate::records::view::{ReceivedCopy, RecordView};

/// The longest chain: a recall of a grant for evidence that links to the case.
const STEPS_MAX: usize = 3;

/// A record as far as one person may read it.
pub(crate) struct Readable {
    pub(crate) id: RecordId,
    /// `None` if only its existence was released.
    pub(crate) body: Option<ReadBody>,
    links: Vec<LinkTarget>,
}

/// What is known of some records and a case.
pub(crate) struct ReferenceFacts {
    /// The records that refer to the case.
    pub(crate) found: BTreeSet<RecordId>,
    /// The records that could refer to a case, and that are gone or hidden.
    pub(crate) unreadable: BTreeSet<RecordId>,
}

impl RecordReader {
    /// Finds those of these records that refer to one of a case's ids, directly or through other records.
    pub(crate) async fn concerning(
        &self,
        person: &SpiffeId,
        records: BTreeSet<RecordId>,
        case: &BTreeSet<String>,
    ) -> Result<ReferenceFacts, AppError> {
        let mut references = BTreeMap::<RecordId, Vec<LinkTarget>>::new();
        let mut unread = records.clone();
        for _ in 0..STEPS_MAX {
            // Proposals and incidents refer to nothing, and a batch can have hundreds of them.
            unread.retain(|id| can_refer(*id));
            for Readable { id, body, mut links } in self.readable(person, unread).await? {
                links.extend(body.into_iter().flat_map(ReadBody::references));
                references.insert(id, links);
            }
            let targets = references.values().flatten().filter_map(record_of);
            unread = targets.filter(|id| !references.contains_key(id)).collect();
        }
        let mut found = BTreeSet::new();
        for _ in 0..STEPS_MAX {
            for (id, targets) in &references {
                let leads_to_case = |target: &LinkTarget| {
                    case.contains(&target.to_string()) || record_of(target).is_some_and(|next| found.contains(&next))
                };
                if targets.iter().any(leads_to_case) {
                    found.insert(*id);
                }
            }
        }
        // A partner's recall is no copy that could be read. Its task names the recalled record, too.
        let is_unreadable =
            |id: &RecordId| can_refer(*id) && id.kind() != RecordKind::Recall && !references.contains_key(id);
        Ok(ReferenceFacts { found, unreadable: records.into_iter().filter(is_unreadable).collect() })
    }

    /// Those of these own records and copies that the person may see.
    pub(crate) async fn readable(
        &self,
        person: &SpiffeId,
        ids: impl IntoIterator<Item = RecordId>,
    ) -> Result<Vec<Readable>, AppError> {
        let (own, received): (Vec<_>, Vec<_>) =
            ids.into_iter().partition(|id| id.originator() == self.members.member());
        let mut found = Vec::new();
        for ids in own.chunks(ROWS_PER_PAGE) {
            for (id, row) in self.visibility.visible_rows(person, ids).await? {
                found.push(Readable { id, body: Some(row.document.read_body()), links: row.document.links().to_vec() });
            }
        }
        for ids in received.chunks(ROWS_PER_PAGE) {
            for copy in self.store.copies().get_many(ids).await.map_err(InternalError::Store)? {
                let copy = RecordView::Received(Box::new(ReceivedCopy::read(copy)?));
                if self.visibility.may_see_view(person, &copy) {
                    found.push(Readable { id: copy.id(), body: copy.body(), links: copy.links() });
                }
            }
        }
        Ok(found)
    }
}

fn can_refer(id: RecordId) -> bool {
    !matches!(id.kind(), RecordKind::Proposal | RecordKind::Incident)
}

const fn record_of(target: &LinkTarget) -> Option<RecordId> {
    match target {
        LinkTarget::Record(id) => Some(*id),
        LinkTarget::Entry(_) => None,
    }
}
