//! All pages, in one file for each subject. To add a page, add a row to the `PAGES` of its subject. Nothing changes
//! here.
//! It mainly uses `language`, `layout`, `server` and `messages`.

pub(crate) mod approvals;
mod audit;
mod background;
mod ballots;
mod batches;
mod case_part;
mod cases;
mod dossiers;
mod editor;
mod evidence;
mod gaps;
mod handover;
mod help;
mod incidents;
mod inquiries;
mod last_day;
mod list;
mod list_work;
mod matches;
mod more;
mod navigation;
mod news;
mod official_lists;
mod partners;
mod pending_requests;
mod personal_data;
mod proposals;
mod recalls;
mod record_actions;
mod record_page;
mod related;
mod releases;
mod requests;
mod review_reasons;
mod scope;
mod screening;
pub(crate) mod search;
mod staff;
mod standing;
mod start;
mod tasks;

use comity_core::Role;

use self::navigation::SUBJECTS;
use crate::layout::page::Page;

/// Every page.
pub fn all() -> impl Iterator<Item = &'static Page> {
    start::PAGES
        .iter()
        .chain(SUBJECTS.iter().copied().flatten())
        .chain([more::PAGES, search::PAGES, help::PAGES, review_reasons::PAGES].into_iter().flatten())
}

/// Whether the header has a link to this page of the navigation.
pub(crate) fn is_in_header(page: &Page, role: Role) -> bool {
    navigation::is_in_header(page, role)
}
