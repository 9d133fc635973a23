//! Counts statements and rows, for tests which show that work does not grow with the store.

use std::cell::Cell;

/// What the store has done for one piece of work.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SqlCounts {
    pub statements: usize,
    /// The rows that the statements have returned.
    pub rows: usize,
}

thread_local! {
    static COUNTS: Cell<SqlCounts> = const { Cell::new(SqlCounts { statements: 0, rows: 0 }) };
}

impl SqlCounts {
    /// Runs `work`, and counts all that this thread does meanwhile. So the test's runtime must have only one thread.
    pub async fn of<T>(work: impl Future<Output = T>) -> (T, Self) {
        COUNTS.take();
        let output = work.await;
        (output, COUNTS.take())
    }
}

pub(crate) fn note_statement(rows: usize) {
    COUNTS.update(|counts| SqlCounts { statements: counts.statements + 1, rows: counts.rows + rows });
}
