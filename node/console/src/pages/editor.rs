//! Edits a draft on short pages, each of which saves its own part.

pub(super) mod correction;
pub(super) mod input;
pub(super) mod lines;
pub(super) mod marking;
mod merge;
pub(super) mod occurrence;
pub(super) mod reader;
pub(super) mod sources;
pub(super) mod step;
pub(super) mod step_page;
pub(super) mod task_list;
