//! `comity release`: requests for onward release, and their answers.

use clap::{Subcommand, ValueEnum};
use comity_client::Node;
use comity_client::answer::{Approval, NewReleaseRequest, OnwardRelease, ReleaseState, ReleaseTerms, Titles};
use comity_client::wire::text_or_empty;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{IntendedUse, Purpose};
use comity_core::{MemberId, RecordId};
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::table;
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::Selection;
use crate::input::time_argument::Until;
use crate::input::{time_argument, typed};
use crate::records::{call_context, warn_if_hidden_from};

/// The verbs of `comity release`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum ReleaseCommand {
    /// Ask a record's originator to release it to a third party; another person must approve
    ///
    /// This node never forwards a record that it received. If the originator grants the request, its own node releases
    /// the record.
    #[command(
        after_long_help = "Examples:\n  comity release request FR-E-8K3M9QXT2V4N6R7W --to CA --purpose 'for its own listing' --use lead --until 90d"
    )]
    Request {
        /// The record
        record: RecordId,
        /// The party that should get it
        #[arg(long, value_name = "PARTY")]
        to: MemberId,
        /// The purpose of the release
        #[arg(long, value_name = "TEXT")]
        purpose: String,
        /// lead (to direct an inquiry, not as evidence) or proceedings; a record marked `never` is refused for proceedings
        #[arg(long = "use", value_name = "USE", value_parser = typed::word::<IntendedUse>)]
        intended_use: Option<IntendedUse>,
        /// When the release expires: an instant, a last day, or a time from now such as 90d [default: never]
        #[arg(long, value_name = "WHEN")]
        until: Option<Until>,
    },
    /// Ask a record's originator for consent to use it in proceedings; another person must approve
    #[command(after_long_help = "Examples:\n  comity release consent FR-E-8K3M9QXT2V4N6R7W --court 'Koblenz, 9/19'")]
    Consent {
        /// A partner's record that this node has
        record: RecordId,
        /// The court and the case. A new consent replaces an earlier one, so name all that you need
        #[arg(long, value_name = "TEXT")]
        court: String,
        /// When your access ends: an instant, a last day, or a time from now such as 90d [default: as it does now]
        #[arg(long, value_name = "WHEN")]
        until: Option<Until>,
    },
    /// Grant a request, or release one of this member's records onward without a request; another person must approve
    ///
    /// Until the release expires, that party gets as much of the record as the policy for it allows, even if the marking
    /// does not name the party. Options that you leave out are taken from the request.
    #[command(
        after_long_help = "Examples:\n  comity release grant DE-Q-8K3M9QXT2V4N6R7W\n  comity release grant FR-E-8K3M9QXT2V4N6R7W --to CA --purpose 'trial in Toronto' --use proceedings --until 2026-12-31"
    )]
    Grant {
        /// The request, or one of this member's records
        about: RecordId,
        /// The party that gets it
        #[arg(long, value_name = "PARTY")]
        to: Option<MemberId>,
        /// The purpose of the release
        #[arg(long, value_name = "TEXT")]
        purpose: Option<String>,
        /// lead (to direct an inquiry, not as evidence) or proceedings; a record marked `never` is refused for proceedings
        #[arg(long = "use", value_name = "USE", value_parser = typed::word::<IntendedUse>)]
        intended_use: Option<IntendedUse>,
        /// When the release expires: an instant, a last day, or a time from now such as 90d
        #[arg(long, value_name = "WHEN")]
        until: Option<Until>,
    },
    /// Refuse a request; another person must approve
    Refuse {
        /// The request
        request: RecordId,
        /// The reason, for the member that made the request
        #[arg(long, alias = "because", value_name = "TEXT")]
        reason: String,
    },
    /// List the requests that this member made and received, with the status of each
    List {
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
        status: Option<StatusFilter>,
        #[command(flatten)]
        selection: Selection,
    },
}

/// The values of `--status`.
#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum StatusFilter {
    /// Not answered yet
    Open,
    /// Granted, and not expired
    Granted,
    /// Refused by the originator
    Refused,
    /// Granted, and expired, taken back or replaced by other terms
    Ended,
}

impl StatusFilter {
    fn matches(self, state: ReleaseState) -> bool {
        state
            == match self {
                Self::Open => ReleaseState::Open,
                Self::Granted => ReleaseState::Granted,
                Self::Refused => ReleaseState::Refused,
                Self::Ended => ReleaseState::Ended,
            }
    }
}

pub(crate) async fn run(command: ReleaseCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let approval = match command {
        ReleaseCommand::List { status, selection } => return list(session, status, &selection).await,
        ReleaseCommand::Request { record, to, purpose, intended_use, until } => {
            request(session, &node, (record, to), Purpose { intended_use, text: purpose }, until).await?
        }
        ReleaseCommand::Consent { record, court, until } => {
            let purpose = Purpose { intended_use: Some(IntendedUse::Proceedings), text: court };
            request(session, &node, (record, node.member()), purpose, until).await?
        }
        ReleaseCommand::Grant { about, to, purpose, intended_use, until } => {
            let terms = ReleaseTerms { to, purpose, intended_use, until: until.map(Until::instant) };
            let approval =
                OnwardRelease::grant(&node, about, terms).await.map_err(|error| call_context(about).refused(error))?;
            until.iter().for_each(|until| session.output.note(&until.in_local_and_utc()));
            approval
        }
        ReleaseCommand::Refuse { request, reason } => {
            OnwardRelease::refuse(&node, request, reason).await.map_err(|error| call_context(request).refused(error))?
        }
    };
    approve::report_pending(session, &node, approval, |_| false).await
}

async fn request(
    session: &mut Session<'_>,
    node: &Node,
    (record, to): (RecordId, MemberId),
    Purpose { intended_use, text: purpose }: Purpose,
    until: Option<Until>,
) -> Result<Approval, Failure> {
    let new = NewReleaseRequest { record, to, purpose, intended_use, until: until.map(Until::instant) };
    let approval = OnwardRelease::request(node, new).await.map_err(|error| {
        let (reason, failure) = (error.reason().filter(|_| to == node.member()), call_context(record).refused(error));
        match reason {
            Some(Reason::NeverInProceedings) => failure.next("ask its originator to change the marking"),
            Some(Reason::FieldInvalid) => failure.next("comity release consent --help"),
            _ => failure,
        }
    })?;
    if let Some(request) = approval.record() {
        warn_if_hidden_from(session, node, request, record.originator()).await;
    }
    until.iter().for_each(|until| session.output.note(&until.in_local_and_utc()));
    Ok(approval)
}

async fn list(session: &mut Session<'_>, status: Option<StatusFilter>, selection: &Selection) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("onward releases", "comity node status");
    let mut found = OnwardRelease::all(&node).await.map_err(|error| asked.refused(error))?;
    found.retain(|it| {
        let [request, grant, record] = [it.request, it.grant, Some(it.record)].map(text_or_empty);
        status.is_none_or(|status| status.matches(it.state))
            && selection.matches(&[&request, &grant, &record, it.requested_by.as_str(), it.to.as_str(), &it.purpose])
    });
    let mut titles = Titles::default();
    if session.output.format() == Format::Table {
        let open = found.iter().filter(|it| it.state == ReleaseState::Open).map(|it| it.record);
        titles = Titles::get(&node, open).await.map_err(|error| asked.refused(error))?;
        // Open requests come first, then the grants that expire first.
        found.sort_by_key(|it| (it.state, it.until.map_or(i64::MAX, |until| until.as_second())));
    }
    let left_out = selection.limit.cut(&mut found, session.output.format());
    let view = ReleasesView { releases: found };
    session.output.show(&view, |style| {
        let rows = view.releases.iter().map(|r| {
            let until = time_argument::local(r.until);
            vec![
                text_or_empty(r.request.or(r.grant)),
                if r.has_lapsed(&titles) { "lapsed".to_owned() } else { r.state.to_string() },
                r.record.to_string(),
                r.requested_by.to_string(),
                r.to.to_string(),
                if until.is_empty() { "-".to_owned() } else { until },
                match r.intended_use {
                    Some(intended_use) if r.state != ReleaseState::Refused => {
                        format!("{}: {}", intended_use.in_words(), r.purpose)
                    }
                    _ => r.purpose.clone(),
                },
            ]
        });
        table(style, &["ID", "STATUS", "RECORD", "REQUESTED BY", "TO", "UNTIL", "PURPOSE"], rows.collect())
    })?;
    left_out.tell(session.output);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct ReleasesView {
    releases: Vec<OnwardRelease>,
}
