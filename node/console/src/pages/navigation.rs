//! The subjects that follow the start page in the navigation. The start page shows their tasks.

use super::subject::Subject;
use super::{approvals, audit, ballots, list, partners, proposals, recalls, releases, requests};

pub(super) static SUBJECTS: [Subject; 9] = [
    approvals::SUBJECT,
    proposals::SUBJECT,
    ballots::SUBJECT,
    list::SUBJECT,
    requests::SUBJECT,
    recalls::SUBJECT,
    releases::SUBJECT,
    partners::SUBJECT,
    audit::SUBJECT,
];
