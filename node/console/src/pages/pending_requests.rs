//! Pending and unsuccessful approvals, shown so that people do not ask twice or wait for a request that has ended.

use std::collections::HashSet;
use std::fmt::Display;

use comity_client::answer::{Approval, ApprovalFilter, ApprovalState};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::{MemberId, Role};
use jiff::{SignedDuration, Timestamp};

use super::approvals::outcome;
use super::approvals::status::{cause_of_lapse, state};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Pending and unsuccessful approvals", "Approbations en attente ou sans suite";
    what: "Action", "Action";
    state: "Status", "Statut";
} }

/// How many waiting approvals are read.
const PENDING_MAX: usize = 200;
/// How many of the newest approvals are searched for refused, failed or expired ones.
const NEWEST_MAX: usize = 50;
/// How long these are shown.
const ENDED_SHOWN: SignedDuration = SignedDuration::from_hours(7 * 24);

#[derive(Default)]
pub(super) struct PendingRequests(Vec<Approval>);

impl PendingRequests {
    /// The ministry's pending approvals, and an operator's own unsuccessful ones. Those that were requested again are left out,
    /// except sets.
    pub(super) async fn of_person(context: &RequestContext) -> Result<Self, Problem> {
        let (mut ended, pending) = match context.person.role {
            Role::Operator => futures::try_join!(Self::ended(context), Self::pending(context, None))?,
            Role::Policy => return Self::pending(context, None).await,
            _ => return Ok(Self::default()),
        };
        ended.0.extend(pending.0);
        Ok(ended)
    }

    pub(super) async fn pending(context: &RequestContext, about: Option<String>) -> Result<Self, Problem> {
        let (mut approvals, _) =
            Approval::list(context.node(), &ApprovalFilter { decided: false, about }, PENDING_MAX).await?;
        approvals.retain(|approval| approval.state == ApprovalState::Pending);
        Ok(Self(approvals))
    }

    async fn ended(context: &RequestContext) -> Result<Self, Problem> {
        let filter = ApprovalFilter { decided: true, about: None };
        let mut asked = Self(Approval::list(context.node(), &filter, NEWEST_MAX).await?.0);
        let (now, mut seen) = (Timestamp::now(), HashSet::new());
        asked.0.retain(|approval| {
            let is_newest = seen.insert((approval.kind, approval.resource.clone())) || approval.set.is_some();
            is_newest
                && (is_unsuccessful(approval.state) || is_incomplete_set(approval))
                && approval.is_by(context.node().caller())
                && !approval.is_withdrawn()
                && approval.decide_time.or(approval.expire_time).is_some_and(|at| now.duration_since(at) < ENDED_SHOWN)
        });
        Ok(asked)
    }

    /// The address of the first of them that can still be approved.
    pub(super) fn address(&self) -> Option<String> {
        self.0.iter().find(|approval| !approval.has_lapsed()).map(|approval| format!("/approvals/{}", approval.id))
    }

    /// The status of the first of them that can no longer be approved.
    pub(super) fn lapse(&self, language: Language) -> Option<Cell> {
        self.0.iter().find(|approval| approval.has_lapsed()).map(|approval| state(language, approval))
    }

    pub(super) fn marking(&self) -> HighestMarking {
        HighestMarking::of_approvals(&self.0)
    }

    async fn links(&self, context: &RequestContext) -> Vec<Cell> {
        let text = context.approval_sentences(&self.0).await;
        self.0.iter().zip(text).map(|(it, text)| Cell::link(text, format!("/approvals/{}", it.id))).collect()
    }

    pub(super) async fn table(&self, context: &RequestContext) -> Table {
        let (language, words) = (context.language, Words::of(context.language));
        let links = self.links(context).await;
        let rows = self.0.iter().zip(links).map(|(approval, link)| {
            let note = match approval.state {
                ApprovalState::Refused | ApprovalState::Failed | ApprovalState::Done => {
                    outcome::of(language, approval).unwrap_or_default()
                }
                ApprovalState::Pending => cause_of_lapse(language, approval).to_owned(),
                ApprovalState::Running | ApprovalState::Expired | ApprovalState::Unknown => String::new(),
            };
            vec![link.note(context.colleague(&approval.author.to_string())), state(language, approval).note(note)]
        });
        Table::new(language, words.title, &[words.what, words.state], rows.collect())
    }
}

/// The partners whose policy it would replace.
fn policy_parties(approval: &Approval) -> &[MemberId] {
    match &approval.act {
        Some(act) if approval.kind == Some(ApprovalKind::Policy) => &act.parties,
        _ => &[],
    }
}

/// Whether it is a set that was carried out without some of its items.
fn is_incomplete_set(approval: &Approval) -> bool {
    approval.state == ApprovalState::Done && approval.set.as_ref().is_some_and(|set| set.done < set.items)
}

const fn is_unsuccessful(state: ApprovalState) -> bool {
    match state {
        ApprovalState::Refused | ApprovalState::Failed | ApprovalState::Expired => true,
        ApprovalState::Pending | ApprovalState::Running | ApprovalState::Done | ApprovalState::Unknown => false,
    }
}

impl PageContent {
    async fn with_links_to(mut self, context: &RequestContext, asked: PendingRequests) -> Self {
        for (approval, link) in asked.0.iter().zip(asked.links(context).await) {
            match approval.has_lapsed() {
                true => self.lapsed.push(link.note(cause_of_lapse(context.language, approval))),
                // An earlier attempt may have taken effect.
                false => self.undecided.push(link.note(outcome::of(context.language, approval).unwrap_or_default())),
            }
        }
        Self { marking: self.marking.and(&asked.marking()), ..self }
    }

    /// Adds links to the pending approvals about a record, ballot, entry or policy.
    pub(super) async fn with_undecided(
        self,
        context: &RequestContext,
        about: impl Display + Send,
    ) -> Result<Self, Problem> {
        let about = about.to_string();
        let may_see = match context.person.role {
            Role::Operator | Role::Approver => true,
            role => {
                role == Role::Policy && (about.starts_with("policy/") || ["people", "pins"].contains(&about.as_str()))
            }
        };
        if !may_see {
            return Ok(self);
        }
        let asked = PendingRequests::pending(context, Some(about)).await?;
        Ok(self.with_links_to(context, asked).await)
    }

    /// Adds links to the pending approvals of policies for any of these partners.
    pub(super) async fn with_undecided_policies(
        self,
        context: &RequestContext,
        parties: &[MemberId],
    ) -> Result<Self, Problem> {
        if !matches!(context.person.role, Role::Policy | Role::Approver) {
            return Ok(self);
        }
        let mut asked = PendingRequests::pending(context, None).await?;
        asked.0.retain(|approval| policy_parties(approval).iter().any(|party| parties.contains(party)));
        Ok(self.with_links_to(context, asked).await)
    }
}
