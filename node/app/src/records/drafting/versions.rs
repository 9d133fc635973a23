//! What is needed to store a first or a further version of an own record.

use comity_core::SpiffeId;
use comity_core::list::{BallotId, BallotState};
use comity_core::records::document::Document;
use comity_store::records::{NewRecord, RecordState, StoredRecord};

use crate::error::InternalError;
use crate::fresh;
use crate::records::drafting::RecordEditor;

impl RecordEditor {
    /// A new record of this member.
    pub(crate) fn new_record(&self, author: &SpiffeId, document: Document) -> Result<NewRecord, InternalError> {
        Ok(NewRecord {
            id: fresh::record(self.members.member(), document.kind())?,
            version: fresh::version()?,
            document,
            author: author.clone(),
            at: comity_system::now(),
            salts: [fresh::salt()?, fresh::salt()?],
            request_id: None,
        })
    }

    /// The latest ballot of a tabled proposal, if it was rejected or withdrawn. A node that is behind does not know that yet.
    pub(crate) fn unsuccessful_ballot(&self, row: &StoredRecord) -> Option<BallotId> {
        let ballot = row.ballot.filter(|_| row.state == RecordState::Tabled)?;
        self.consensus.read(|list| {
            let has_failed = matches!(list.ballot(&ballot)?.state, BallotState::Rejected(_) | BallotState::Withdrawn);
            (has_failed && list.ballot_of(row.id).is_none()).then_some(ballot)
        })
    }
}
