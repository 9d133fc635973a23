//! What waits for one person, by role. It is what their start page in the console shows.

use comity_core::{Role, SpiffeId, Timestamp};

use crate::approvals::Approvals;
use crate::ballots::Ballots;
use crate::error::AppError;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::Records;
use crate::upkeep::Upkeep;

/// How long an item without a deadline or a final state counts as pending.
const NEW_DAYS: i64 = 14;
/// How long before a deadline the second reminder is sent.
const AGAIN_DAYS: i64 = 2;
/// The same for certificates and policies, which take longer to renew.
const EXPIRY_AGAIN_DAYS: i64 = 7;
const DAY_MICROS: i64 = 86_400_000_000;

/// One item of pending work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Waiting {
    /// A unique key.
    pub(super) what: String,
    /// Its deadline, if it has one.
    pub(super) until: Option<Timestamp>,
    /// How long before the deadline the second reminder is sent.
    pub(super) again_days: i64,
    /// Ballots that were tabled together have the same number.
    pub(super) group: Option<usize>,
}

impl Waiting {
    fn new(kind: &str, id: impl std::fmt::Display, until: Option<Timestamp>) -> Self {
        Self { what: format!("{kind}/{id}"), until, again_days: AGAIN_DAYS, group: None }
    }

    fn end(kind: &str, id: impl std::fmt::Display, at: Timestamp) -> Self {
        // The key includes the expiry time, so a renewed one is a new item.
        Self { what: format!("{kind}/{id}/{at}"), until: Some(at), again_days: EXPIRY_AGAIN_DAYS, group: None }
    }
}

/// The rooms that can have pending work.
pub(crate) struct Rooms {
    pub(crate) policies: Policies,
    pub(crate) records: Records,
    pub(crate) ballots: Ballots,
    pub(crate) recalls: Recalls,
    pub(crate) approvals: Approvals,
    pub(crate) upkeep: Upkeep,
}

impl Rooms {
    /// INVARIANT: nobody is reminded of an item that is hidden from them.
    pub(super) async fn waiting_for(&self, person: &SpiffeId, now: Timestamp) -> Result<Vec<Waiting>, AppError> {
        Ok(match person.role() {
            Role::Approver => {
                let approvals = self.approvals.decidable_by(person, now).await?;
                approvals.into_iter().map(|(id, expires)| Waiting::new("approval", id, Some(expires))).collect()
            }
            Role::Operator => self.for_operator(person, now).await?,
            Role::Policy => {
                let ends = self.policies.ends_until(now, days_from(now, NEW_DAYS));
                let ends = ends.into_iter().map(|(party, at)| Waiting::end("policy", party, at));
                let groups = self.policies.groups().await?;
                let undecided = groups.iter().flat_map(|group| {
                    group.undecided.iter().map(|party| Waiting::new("group", format!("{}/{party}", group.name), None))
                });
                ends.chain(undecided).collect()
            }
            Role::Admin => {
                let ends = self.upkeep.own_ends_until(days_from(now, NEW_DAYS));
                ends.into_iter().map(|(what, at)| Waiting::end("certificate", what, at)).collect()
            }
            Role::Auditor | Role::Node => Vec::new(),
        })
    }

    async fn for_operator(&self, person: &SpiffeId, now: Timestamp) -> Result<Vec<Waiting>, AppError> {
        let since = days_from(now, -NEW_DAYS);
        let ballots = self.ballots.unanswered().into_iter().enumerate().flat_map(|(group, ballots)| {
            ballots
                .into_iter()
                .map(move |(id, until)| Waiting { group: Some(group), ..Waiting::new("ballot", id, until) })
        });
        let asked = self.records.asked_since(person, since).await?;
        let recalls = self.recalls.destroyed_since(person, since).await?;
        let delistings = self.records.delistings_to_answer(person).await?;
        let delistings = delistings.into_iter().map(|(id, due)| Waiting::new("delisting", id, Some(due)));
        let inquiries = self.records.inquiries_to_answer(person).await?;
        let inquiries = inquiries.into_iter().map(|(id, due)| Waiting::new("inquiry", id, Some(due)));
        let records = asked.into_iter().chain(recalls).map(|record| Waiting::new("record", record, None));
        let to_amend = self.ballots.naming_annulled(true).await?;
        let to_amend = to_amend.iter().flat_map(|(id, annulled)| {
            annulled.iter().map(move |it| Waiting::new("amend", format!("{id}/{it}"), None))
        });
        Ok(ballots.chain(delistings).chain(inquiries).chain(records).chain(to_amend).collect())
    }
}

fn days_from(now: Timestamp, days: i64) -> Timestamp {
    Timestamp::from_micros(now.as_micros().saturating_add(days * DAY_MICROS)).unwrap_or(now)
}
