//! The subjects that follow the start page in the navigation. The start page shows their tasks.

use comity_core::Role;

use super::subject::Subject;
use super::{approvals, audit, ballots, list, partners, proposals, recalls, releases, requests};
use crate::page::Page;

pub(super) static SUBJECTS: &[Subject] = &[
    approvals::SUBJECT,
    proposals::SUBJECT,
    ballots::SUBJECT,
    list::SUBJECT,
    requests::SUBJECT,
    super::inquiries::SUBJECT,
    super::screening::SUBJECT,
    recalls::SUBJECT,
    releases::SUBJECT,
    super::record_actions::SUBJECT,
    partners::SUBJECT,
    super::cases::SUBJECT,
    super::news::SUBJECT,
    super::incidents::SUBJECT,
    super::handover::SUBJECT,
    super::sets::SUBJECT,
    super::staff::SUBJECT,
    audit::SUBJECT,
];

/// What operators and approvers use every day. They reach their other sections through `/more`.
const DAILY: [&str; 6] = ["/", "/approvals", "/proposals", "/ballots", "/list", "/more"];

/// Whether the header links to a page that is in the navigation. The other roles have few sections, and see them all.
pub(super) fn is_in_header(page: &Page, role: Role) -> bool {
    !matches!(role, Role::Operator | Role::Approver) || DAILY.contains(&page.path)
}
