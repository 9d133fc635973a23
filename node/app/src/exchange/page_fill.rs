//! Which rows of a partner's queue go into its next page: a state machine without the store.
//!
//! It reads the queue after the last record that was sent, so that every record gets its turn, and then from its
//! beginning. It gathers the rows that the partner may hear of, and has them released together. A row can turn out to
//! change nothing for the partner, and then more are gathered.
//!
//! INVARIANT: rows that the partner never got and may not get change neither what is released together nor where the
//! queue is read on. That matters because a release queues the records that link to it.

use std::collections::BTreeSet;

use comity_core::RecordId;

/// The fewest rows that are read at once.
const READ_MIN: usize = 64;

/// The filling of one page. `Row` is what the caller needs to release a record.
#[derive(Debug)]
pub(super) struct PageFill<Row> {
    /// How many more items fit.
    room: usize,
    position: Position,
    /// The records that have had their turn for this page.
    taken: BTreeSet<RecordId>,
    /// Gathered, and not yet released. At most `room`.
    batch: Vec<Row>,
}

/// What the caller does next.
#[derive(Debug)]
pub(super) enum Step<Row> {
    /// Read and decide the next rows of the queue, and tell [`PageFill::was_read`].
    Read { after: Option<RecordId>, limit: usize },
    /// Release these rows in one transaction, and tell [`PageFill::was_released`].
    Release(Vec<Row>),
    /// The page is full, or the whole queue was read.
    Done,
}

/// Where the queue is read on. Only the database knows its order, so ids are never compared here.
#[derive(Debug, Clone, Copy)]
enum Position {
    /// Between the last record that was sent and the end.
    InRest {
        after: RecordId,
    },
    /// In the pass over the whole queue that follows.
    InWhole {
        after: Option<RecordId>,
    },
    AtEnd,
}

impl Position {
    fn after(self, record: RecordId) -> Self {
        match self {
            Self::InRest { .. } => Self::InRest { after: record },
            Self::InWhole { .. } => Self::InWhole { after: Some(record) },
            Self::AtEnd => Self::AtEnd,
        }
    }

    fn after_last_row(self) -> Self {
        match self {
            Self::InRest { .. } => Self::InWhole { after: None },
            Self::InWhole { .. } | Self::AtEnd => Self::AtEnd,
        }
    }
}

impl<Row> PageFill<Row> {
    /// For a page of at most `room` items.
    pub(super) fn new(last_sent: Option<RecordId>, room: usize) -> Self {
        let position = match last_sent {
            Some(after) => Position::InRest { after },
            None => Position::InWhole { after: None },
        };
        Self { room, position, taken: BTreeSet::new(), batch: Vec::new() }
    }

    pub(super) fn next_step(&mut self) -> Step<Row> {
        let lacking = self.room.saturating_sub(self.batch.len());
        let limit = lacking.max(READ_MIN);
        match self.position {
            Position::InRest { after } if lacking > 0 => Step::Read { after: Some(after), limit },
            Position::InWhole { after } if lacking > 0 => Step::Read { after, limit },
            _ if self.batch.is_empty() => Step::Done,
            _ => Step::Release(std::mem::take(&mut self.batch)),
        }
    }

    /// Whether a record has had its turn for this page, so that it need not be decided again.
    pub(super) fn has_taken(&self, record: RecordId) -> bool {
        self.taken.contains(&record)
    }

    /// `last` is the last of all rows that were read, if there were any. `visible` are those of them, in order, that
    /// the partner may get or once got.
    pub(super) fn was_read(&mut self, last: Option<RecordId>, visible: Vec<(RecordId, Row)>) {
        for (record, row) in visible {
            if self.taken.insert(record) {
                self.batch.push(row);
            }
            if self.batch.len() >= self.room {
                // Not after `last`, even if only hidden rows follow: the release may queue a record among them.
                self.position = self.position.after(record);
                return;
            }
        }
        self.position = match last {
            Some(last) => self.position.after(last),
            None => self.position.after_last_row(),
        };
    }

    /// So many of the released rows have become items of the page.
    pub(super) fn was_released(&mut self, items: usize) {
        self.room = self.room.saturating_sub(items);
    }
}

#[cfg(test)]
mod tests;
