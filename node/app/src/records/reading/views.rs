//! Reads one record or one page of records for a person.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use comity_core::{Marking, RecordId, RecordKind, SpiffeId};
use comity_store::copies::StoredCopy;
use comity_store::records::titles::Search;

use crate::error::{AppError, InternalError};
use crate::records::reading::RecordReader;
use crate::records::view::{OwnRecord, ReceivedCopy, RecordFilter, RecordStanding, RecordView};
use crate::records::{Position, ROWS_PER_PAGE};

impl RecordReader {
    /// The marking of a record that a person may see, own or received.
    pub(crate) async fn marking_of(&self, person: &SpiffeId, record: RecordId) -> Result<Marking, AppError> {
        Ok(self.visible(person, record).await?.marking().clone())
    }

    /// A record that this person may see, for the node's own use: it still has the links that are hidden from them.
    pub(crate) async fn visible(&self, person: &SpiffeId, id: RecordId) -> Result<RecordView, AppError> {
        if id.originator() == self.members.member() {
            let row = self.visibility.own_row(person, id).await?;
            return Ok(RecordView::Own(Box::new(self.own(person, row).await?)));
        }
        let stored = self.store.copies().get(id).await.map_err(InternalError::Store)?;
        match stored.map(ReceivedCopy::read).transpose()? {
            Some(copy) if self.visibility.may_see_copy(person, &copy) => Ok(RecordView::Received(Box::new(copy))),
            _ => Err(AppError::NotFound(id.kind().as_str())),
        }
    }

    pub(super) async fn visible_if_any(&self, person: &SpiffeId, id: RecordId) -> Result<Option<RecordView>, AppError> {
        match self.visible(person, id).await {
            Err(AppError::NotFound(_)) => Ok(None),
            found => found.map(Some),
        }
    }

    /// Loads these own records and copies, and skips the ids that do not exist or are damaged. The own records are
    /// those of [`Self::own_without_parties`].
    pub(crate) async fn load_without_parties(
        &self,
        person: &SpiffeId,
        ids: &[RecordId],
    ) -> Result<Vec<RecordView>, AppError> {
        let (own, received): (Vec<RecordId>, Vec<RecordId>) =
            ids.iter().partition(|id| id.originator() == self.members.member());
        let rows = self.store.records().get_many(&own).await.map_err(InternalError::Store)?;
        let own = self.own_without_parties(person, rows).await?;
        let mut found: Vec<RecordView> = own.into_iter().map(|own| RecordView::Own(Box::new(own))).collect();
        for copy in self.store.copies().get_many(&received).await.map_err(InternalError::Store)? {
            found.push(RecordView::Received(Box::new(ReceivedCopy::read(copy)?)));
        }
        Ok(found)
    }

    /// As [`Self::rows_without_parties`], for the own records among `ids`, which an index has found.
    pub(super) async fn own_rows_among(
        &self,
        person: &SpiffeId,
        ids: &BTreeSet<RecordId>,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, RecordView)>, AppError> {
        let rows = self.store.records().get_many(&Vec::from_iter(ids.iter().copied())).await;
        let mut rows = rows.map_err(InternalError::Store)?;
        rows.retain(|row| below.is_none_or(|below| row.position < below));
        rows.sort_by_key(|row| Reverse(row.position));
        rows.truncate(limit);
        Ok(with_positions(self.own_without_parties(person, rows).await?))
    }

    /// One page. Its own records are those of [`Self::own_without_parties`].
    pub(crate) async fn rows_without_parties(
        &self,
        person: &SpiffeId,
        filter: &RecordFilter,
        place: Position,
    ) -> Result<Vec<(u64, RecordView)>, AppError> {
        let kind = filter.kind.map(RecordKind::base);
        let may_want = |id, title: &str| filter.wants_name(id, title);
        let search = Search { kind, below: place.below, limit: ROWS_PER_PAGE };
        if place.received {
            let copies = match filter.has_name() {
                true => self.store.titles().received(search, &may_want).await,
                false => self.store.copies().list(kind, place.below, ROWS_PER_PAGE).await,
            };
            let read = |copy: StoredCopy| {
                let position = copy.position;
                Ok((position, RecordView::Received(Box::new(ReceivedCopy::read(copy)?))))
            };
            return copies.map_err(InternalError::Store)?.into_iter().map(read).collect();
        }
        let rows = if filter.has_name() {
            self.store.titles().own(search, &may_want).await
        } else if filter.standing == Some(RecordStanding::Recalled) {
            self.store.records().list_recalled(kind, place.below, ROWS_PER_PAGE).await
        } else {
            self.store.records().list(kind, place.below, ROWS_PER_PAGE).await
        };
        Ok(with_positions(self.own_without_parties(person, rows.map_err(InternalError::Store)?).await?))
    }
}

fn with_positions(own: Vec<OwnRecord>) -> Vec<(u64, RecordView)> {
    own.into_iter().map(|own| (own.row.position, RecordView::Own(Box::new(own)))).collect()
}
