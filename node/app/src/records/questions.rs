//! Partners' questions about this member's proposals, and their requests for onward release.

use std::collections::BTreeSet;

use comity_core::document::{Document, ReadBody, Stance};
use comity_core::{RecordId, RecordKind, SpiffeId, Timestamp};

use crate::error::{AppError, InternalError};
use crate::records::Records;
use crate::records::view::ReceivedCopy;

/// How many rows of each kind are looked at; the newest ones.
const ROWS_MAX: usize = 200;

impl Records {
    /// The questions and requests received after `since` that the person may see. Answered requests are left out;
    /// answers to questions are not tracked.
    pub(crate) async fn asked_since(&self, person: &SpiffeId, since: Timestamp) -> Result<Vec<RecordId>, AppError> {
        let mut asked = Vec::new();
        for kind in [RecordKind::Opinion, RecordKind::Request] {
            let copies = self.store.copies().list(Some(kind), None, ROWS_MAX).await.map_err(InternalError::Store)?;
            for copy in copies.into_iter().filter(|copy| copy.received >= since) {
                let copy = ReceivedCopy::read(copy)?;
                if self.asks(&copy) && self.may_see_copy(person, &copy) {
                    asked.push(copy.record);
                }
            }
        }
        if asked.iter().any(|record| record.kind() == RecordKind::Request) {
            let answered = self.answered_requests().await?;
            asked.retain(|record| !answered.contains(record));
        }
        Ok(asked)
    }

    fn asks(&self, copy: &ReceivedCopy) -> bool {
        let about = match copy.body.clone().map(ReadBody::upgraded) {
            // Requests for delisting are no opinions here: they have a due date and their own reminders.
            Some(ReadBody::Opinion(opinion)) if opinion.stance == Stance::Question => opinion.about,
            Some(ReadBody::Request(request)) => request.about,
            _ => return false,
        };
        about.originator() == self.members.member()
    }

    async fn answered_requests(&self) -> Result<BTreeSet<RecordId>, AppError> {
        let grants = self.store.records().list(Some(RecordKind::Grant), None, ROWS_MAX);
        let grants = grants.await.map_err(InternalError::Store)?;
        let requests = grants.into_iter().filter_map(|row| match row.document {
            Document::Grant(grant) => grant.request,
            _ => None,
        });
        Ok(requests.collect())
    }
}
