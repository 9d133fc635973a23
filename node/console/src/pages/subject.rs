//! The items that the module of each subject provides.

use jiff::Timestamp;

use crate::page::{Page, PageFuture};
use crate::visit::Visit;

/// The pages of one subject, and its tasks for the start page.
pub(crate) struct Subject {
    pub(crate) pages: &'static [Page],
    /// The tasks for this person. It only makes calls that the role may make.
    pub(crate) waiting: for<'a> fn(&'a Visit) -> PageFuture<'a, Vec<Task>>,
}

/// A task on the start page.
#[derive(Debug)]
pub(crate) struct Task {
    /// The task, shown as a link.
    pub(crate) text: String,
    /// The address of its page.
    pub(crate) to: String,
    /// Who asked for it, or what it is about.
    pub(crate) note: String,
    /// The deadline. The earliest is shown first.
    pub(crate) due: Option<Timestamp>,
    /// The marking line of the record in the text, from the node. Empty if there is none.
    pub(crate) banner: String,
}

/// For subjects without tasks.
pub(super) fn nothing_waits(_: &Visit) -> PageFuture<'_, Vec<Task>> {
    Box::pin(async { Ok(Vec::new()) })
}
