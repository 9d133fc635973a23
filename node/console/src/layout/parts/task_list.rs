//! The steps of a long piece of work, each with its state: `parts/task_list.html`.

use super::table::Cell;

/// A link to a step, and the tag of its state.
#[derive(Debug)]
pub(crate) struct TaskRow {
    pub(crate) link: Cell,
    pub(crate) state: Cell,
}

impl TaskRow {
    pub(crate) fn new(link: Cell, state: Cell) -> Self {
        Self { link, state }
    }

    pub(crate) fn cells(&self) -> [&Cell; 2] {
        [&self.link, &self.state]
    }
}
