//! `comity approve list`.

use clap::ValueEnum;
use comity_client::answer::{Approval, ApprovalFilter, ApprovalState};
use comity_core::subjects::subject::SubjectKind;
use comity_names::NameSearch;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::summary;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;

/// The most pending approvals that are fetched. A node keeps fewer.
pub(super) const WAITING_MAX: usize = 100_000;

/// The status of an approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum StatusFilter {
    /// Waits for another person
    Pending,
    /// Approved, and carried out
    Done,
    /// Refused, or withdrawn by its author
    Refused,
    /// Approved, but could not be carried out
    Failed,
    /// Nobody decided in time
    Expired,
}

impl StatusFilter {
    const fn state(self) -> ApprovalState {
        match self {
            Self::Pending => ApprovalState::Pending,
            Self::Done => ApprovalState::Done,
            Self::Refused => ApprovalState::Refused,
            Self::Failed => ApprovalState::Failed,
            Self::Expired => ApprovalState::Expired,
        }
    }
}

/// Which approvals are listed.
pub(super) struct Filter {
    pub(super) all: bool,
    pub(super) name: Option<String>,
    pub(super) status: Option<StatusFilter>,
}

impl Filter {
    /// Whether decided approvals are included.
    fn is_all(&self) -> bool {
        self.all || self.status.is_some_and(|status| status != StatusFilter::Pending)
    }

    fn fits(&self, approval: &Approval) -> bool {
        let text = format!("{} {}", approval.id, approval.summary).to_lowercase();
        let is_subject =
            |name: NameSearch| approval.act.as_ref().is_some_and(|act| name.is_in(&act.subject, SubjectKind::Person));
        let has_name =
            |name: &str| text.contains(&name.trim().to_lowercase()) || NameSearch::new(name).is_some_and(is_subject);
        self.status.is_none_or(|status| status.state() == approval.state) && self.name.as_deref().is_none_or(has_name)
    }
}

pub(super) async fn run(session: &mut Session<'_>, wanted: &Filter, limit: usize) -> Result<(), Failure> {
    let all = wanted.is_all();
    let node = session.node().await?;
    let asked = CallContext::about("approvals", "comity node status");
    // Pending approvals are sorted by deadline, so fetch all of them before applying the limit.
    let is_filtered = wanted.name.is_some() || wanted.status.is_some();
    let fetch_max = if all && !is_filtered { limit } else { WAITING_MAX };
    let filter = ApprovalFilter { decided: all, about: None };
    let (mut approvals, mut more) = Approval::list(&node, &filter, fetch_max).await.map_err(|s| asked.refused(s))?;
    approvals.retain(|approval| wanted.fits(approval));
    let zone = TimeZone::system();
    if !all {
        approvals.sort_by_key(|approval| approval.deadline(&zone));
    }
    more |= approvals.len() > limit;
    approvals.truncate(limit);
    let view = ApprovalsView { approvals };
    session.output.show(&view, |style| {
        let rows = view.approvals.iter().map(|a| {
            let author = wire::short_id(&a.author.to_string());
            let due = a.due_day.map_or_else(|| time_argument::local(a.deadline(&zone)), |day| day.to_string());
            vec![a.id.to_string(), super::status::in_words(a), a.kind_name.clone(), author, due, summary::of(a)]
        });
        table(style, &["ID", "STATUS", "KIND", "AUTHOR", "DUE", "WHAT"], rows.collect())
    })?;
    if more {
        session.output.note(&format!("there are more than {limit}: ask for more with --limit"));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct ApprovalsView {
    approvals: Vec<Approval>,
}
