//! The subjects that follow the start page in the navigation.

use comity_core::Role;

use super::{approvals, audit, ballots, list, partners, proposals, recalls, releases, requests};
use crate::layout::page::Page;

pub(super) static SUBJECTS: &[&[Page]] = &[
    approvals::PAGES,
    proposals::PAGES,
    super::evidence::PAGES,
    ballots::PAGES,
    list::PAGES,
    super::official_lists::PAGES,
    super::gaps::PAGES,
    super::matches::PAGES,
    super::scope::PAGES,
    requests::PAGES,
    super::inquiries::PAGES,
    super::dossiers::PAGES,
    super::screening::PAGES,
    super::personal_data::PAGES,
    recalls::PAGES,
    releases::PAGES,
    super::record_actions::PAGES,
    partners::PAGES,
    super::cases::PAGES,
    super::standing::PAGES,
    super::news::PAGES,
    super::tasks::PAGES,
    super::incidents::PAGES,
    super::handover::PAGES,
    super::batches::PAGES,
    super::staff::PAGES,
    audit::PAGES,
];

/// What operators and approvers use every day. They reach their other sections through `/more`.
const DAILY: [&str; 9] =
    ["/", "/approvals", "/proposals", "/evidence", "/ballots", "/list", "/inquiries", "/screening", "/more"];

/// Whether the header links to a page that is in the navigation. The other roles have few sections, and see them all.
pub(super) fn is_in_header(page: &Page, role: Role) -> bool {
    !matches!(role, Role::Operator | Role::Approver) || DAILY.contains(&page.path)
}
