//! `comity news`: what partners have sent and what the states have decided lately.

use clap::Args;
use clap::builder::PossibleValuesParser;
use comity_client::answer::{News, NewsLine};
use comity_core::MemberId;
use comity_core::messages::news::{NEWS_DAYS, NewsKind};
use comity_core::values::code::{Code as _, RawCode};
use comity_offline::failure::Failure;
use comity_offline::page::{one_line, table};
use jiff::tz::TimeZone;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;

/// The arguments of `comity news`.
#[derive(Debug, Clone, Args)]
#[command(after_long_help = "Examples:\n  comity news\n  comity news --kind CORRECTED --member DE")]
pub(crate) struct NewsCommand {
    /// Only news of this kind, each event on a line of its own
    #[arg(long, value_name = "KIND", ignore_case = true, value_parser = PossibleValuesParser::new(NewsKind::CODES))]
    kind: Option<String>,
    /// Only what this member has sent or tabled
    #[arg(long, value_name = "MEMBER")]
    member: Option<MemberId>,
    /// Show at most this many lines
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u16).range(1..=1_000), value_name = "N")]
    limit: u16,
}

pub(crate) async fn run(command: NewsCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let kind = command.kind.and_then(|code| NewsKind::from_raw(&RawCode::new(code.to_ascii_uppercase())));
    let news = News::get(&node, kind, command.member, command.limit).await;
    let news = news.map_err(|error| CallContext::about("news", "comity node status").refused(error))?;
    session.output.show(&news, |style| {
        if news.lines.is_empty() {
            return format!("no news in the last {NEWS_DAYS} days, as far as you are cleared");
        }
        table(style, &["NEWS", "ABOUT", "MEMBER", "WHEN"], news.lines.iter().map(row).collect())
    })?;
    if news.is_incomplete || news.lines.len() >= usize::from(command.limit) {
        session.output.note("there may be more: ask for them with --kind, --member or --limit");
    }
    Ok(())
}

fn row(line: &NewsLine) -> Vec<String> {
    let member = line.member.map(|member| member.to_string()).unwrap_or_default();
    vec![in_words(line.kind).to_owned(), about(line), member, when(line)]
}

fn about(line: &NewsLine) -> String {
    if line.count > 1 {
        return format!("{} in all: see --kind {}", line.count, line.kind.code());
    }
    let ballot = line.ballot.map(|(id, _)| format!("ballot {}", wire::digits(&id.to_string())));
    let subject = Some(one_line(&line.subject)).filter(|name| !name.is_empty());
    let ids = [line.entry.as_ref().map(ToString::to_string), line.record.map(|record| record.to_string()), ballot];
    subject.into_iter().chain(ids.into_iter().flatten()).collect::<Vec<_>>().join("  ")
}

fn when(line: &NewsLine) -> String {
    let time = match line.time.filter(|_| line.has_list_time()) {
        Some(time) => time.to_zoned_datetime(TimeZone::system()).date().to_string(),
        None => time_argument::minute(line.time),
    };
    match line.first_receive_time.filter(|_| line.count == 1) {
        Some(first) => format!("{time}; first received {}", time_argument::minute(Some(first))),
        None if line.ballot.is_some() => format!("tabled {time}"),
        None => time,
    }
}

const fn in_words(kind: NewsKind) -> &'static str {
    match kind {
        NewsKind::ProposalShared => "proposal shared",
        NewsKind::IncidentShared => "incident shared",
        NewsKind::EvidenceShared => "evidence shared",
        NewsKind::CoveringNote => "covering note",
        NewsKind::Commented => "question or opinion",
        NewsKind::Answered => "reply on a proposal",
        NewsKind::DelistingRefused => "delisting request refused",
        NewsKind::InquiryReplied => "reply to a request for assistance",
        NewsKind::ReleaseGranted => "release granted",
        NewsKind::ReleaseRefused => "release refused",
        NewsKind::Corrected => "corrected",
        NewsKind::Unavailable => "is no longer available",
        NewsKind::Recalled => "recalled",
        NewsKind::Listed => "listed",
        NewsKind::Delisted => "delisted",
        NewsKind::Annulled => "annulled",
        NewsKind::Adopted => "motion adopted",
        NewsKind::Rejected => "motion rejected",
        NewsKind::Withdrawn => "motion withdrawn",
        NewsKind::Unanswered => "decided before this member answered",
    }
}
