//! All pages, in one file for each subject. To add a page, add a row to the `PAGES` of its subject. Nothing changes here.

mod approvals;
mod asked;
mod audit;
mod ballots;
mod list;
mod navigation;
mod partners;
mod proposals;
mod recalls;
mod releases;
mod requests;
mod start;
mod subject;

use self::navigation::SUBJECTS;
use crate::page::Page;

/// Every page.
pub fn all() -> impl Iterator<Item = &'static Page> {
    start::SUBJECT.pages.iter().chain(SUBJECTS.iter().flat_map(|subject| subject.pages))
}

/// Whether there is a page with this address pattern.
pub(crate) fn has(path: &str) -> bool {
    all().any(|page| page.path == path)
}
