//! `comity personal-data erase`.

use std::str::FromStr;

use clap::Args;
use comity_client::Node;
use comity_client::answer::{ErasurePreview, ErasuresPreview, PlannedErasure, ReviewReasons};
use comity_core::approvals::approval::ApprovalId;
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::ErasureObstacle;
use comity_core::{MemberId, RecordId, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, one_line};

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;
use crate::personal_data::erasure_residue;
use crate::records::call_context;

#[derive(Debug, Clone, Args)]
pub(crate) struct EraseOptions {
    /// The record, or up to 100; or the approval of one review, to erase its reasons
    #[arg(required = true, value_name = "RECORD")]
    targets: Vec<Target>,
    /// The reason, which stays in the approval; do not name the person in it
    #[arg(long, value_name = "TEXT", required_unless_present = "dry_run")]
    reason: Option<String>,
    /// Do not wait for these partners to answer the recall of one record
    #[arg(long, value_name = "PARTY", value_delimiter = ',')]
    overrule: Vec<MemberId>,
    /// Only show what prevents the erasure, and what would remain
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Debug, Clone)]
enum Target {
    Record(RecordId),
    Review(ApprovalId),
}

impl FromStr for Target {
    type Err = <RecordId as FromStr>::Err;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match typed::approval_id(text).and_then(|id| id.parse().ok()) {
            Some(review) => Ok(Self::Review(review)),
            None => text.parse().map(Self::Record),
        }
    }
}

pub(super) async fn run(options: EraseOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let mut records = Vec::new();
    for target in &options.targets {
        match target {
            Target::Record(record) => records.push(*record),
            Target::Review(id) if options.targets.len() == 1 => {
                return erase_reasons(id, &options, &node, session).await;
            }
            Target::Review(id) => {
                return Err(Failure::usage(format!("erase the reasons of {id} in a command of its own")));
            }
        }
    }
    if let Some(record) = records.iter().find(|record| record.originator() != node.member()) {
        let message = format!("{record} belongs to {}: ask that partner to recall it", record.originator());
        return Err(Failure::usage(message));
    }
    records.sort();
    records.dedup();
    let [record] = records[..] else { return erase_many(&records, options, &node, session).await };
    let mut preview = ErasurePreview::get(&node, record).await.map_err(|error| call_context(record).refused(error))?;
    let overruled = preview.overrule(|party| options.overrule.contains(party));
    let Some(reason) = options.reason.filter(|_| !options.dry_run && !preview.is_erased) else {
        return session.output.show(&preview, |style| page(style, &preview));
    };
    if let Some(first) = preview.obstacles.first() {
        let all = Vec::from_iter(preview.obstacles.iter().map(|it| it.english.as_str())).join("; ");
        let failure = Failure::new(Exit::Conflict, format!("{record} cannot be erased yet: {all}"));
        let next = first.code.as_ref().map(|obstacle| next_step(record, obstacle));
        return Err(next.into_iter().fold(failure.because(Reason::NotErasable), Failure::next));
    }
    session.output.note(&format!("marking: {}", one_line(&preview.banner)));
    for remainder in preview.remains.iter().filter_map(erasure_residue::coded_line) {
        session.output.note(&format!("will remain: {}", one_line(&remainder)));
    }
    session.confirm(&format!("{record} will be erased, which cannot be undone"), &record.to_string(), options.yes)?;
    let approval = ErasurePreview::request(&node, record, reason, &overruled).await;
    approve::report_pending(session, &node, approval.map_err(|error| call_context(record).refused(error))?, |_| false)
        .await
}

async fn erase_reasons(
    review: &ApprovalId,
    options: &EraseOptions,
    node: &Node,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let refused = |error| CallContext::about(format!("review {review}"), "comity approve list --all").refused(error);
    let Some(reasons) = ReviewReasons::of_approval(node, review).await.map_err(refused)? else {
        let message = format!("{review} is no review with reasons that you may read; other approvals cannot be erased");
        return Err(Failure::new(Exit::NotFound, message).next(format!("comity approve show {review}")));
    };
    let entries = counted(reasons.entries.len(), "entry");
    let what = format!("the reasons of {review}, for {entries}");
    let Some(reason) = options.reason.clone().filter(|_| !options.dry_run) else {
        return session.output.show(&reasons, |_| format!("{what}, can be erased. The review itself stays"));
    };
    session.confirm(&format!("{what}, will be erased, which cannot be undone"), review.as_str(), options.yes)?;
    let approval = ReviewReasons::erase(node, review, reason).await.map_err(refused)?;
    approve::report_pending(session, node, approval, |_| false).await
}

async fn erase_many(
    records: &[RecordId],
    options: EraseOptions,
    node: &Node,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    if !options.overrule.is_empty() {
        return Err(Failure::usage(
            "--overrule is for one record: a partner that stays silent gives you a task for it",
        ));
    }
    let refused = |error| CallContext::about("one of the records", "comity personal-data search NAME").refused(error);
    let preview = ErasuresPreview::get(node, records).await.map_err(refused)?;
    let Some(reason) = options.reason.filter(|_| !options.dry_run) else {
        return session.output.show(&preview, |style| page_of_many(style, &preview));
    };
    let obstacles =
        Vec::from_iter(preview.records.iter().flat_map(|it| it.obstacles.iter().map(|why| (it.record, why))));
    if let Some((record, first)) = obstacles.first() {
        let all = Vec::from_iter(obstacles.iter().map(|(record, why)| format!("{record}: {}", why.english))).join("; ");
        let failure =
            Failure::new(Exit::Conflict, format!("some cannot be erased yet, so nothing was requested. {all}"));
        let next = first.code.as_ref().map(|obstacle| next_step(*record, obstacle));
        return Err(next.into_iter().fold(failure.because(Reason::NotErasable), Failure::next));
    }
    session.output.note(&format!("marking: {}", one_line(&preview.banner)));
    for planned in &preview.records {
        session.output.note(&format!("{}: {}", planned.record, one_line(&fate_of(planned))));
    }
    for remainder in preview.remains.iter().filter_map(erasure_residue::coded_line) {
        session.output.note(&format!("will remain: {}", one_line(&remainder)));
    }
    let count = counted(preview.records.len(), "record");
    session.confirm(&format!("{count} will be erased, which cannot be undone"), "erase", options.yes)?;
    let approval = ErasuresPreview::request(node, records, reason).await.map_err(refused)?;
    approve::report_pending(session, node, approval, |_| false).await
}

fn page_of_many(style: &Style, preview: &ErasuresPreview) -> String {
    let mut page = Page::new(style);
    for planned in &preview.records {
        page.heading(&planned.record.to_string());
        page.field("would be", fate_of(planned));
        for obstacle in &planned.obstacles {
            page.field("obstacle", &obstacle.english);
            obstacle.code.iter().for_each(|obstacle| page.command("next", &next_step(planned.record, obstacle)));
        }
    }
    let has_obstacles = preview.records.iter().any(|planned| !planned.obstacles.is_empty());
    page.heading(if has_obstacles { "They cannot all be erased yet" } else { "Their erasure can be requested" });
    page.field("marking", &preview.banner);
    page.fields("remains", preview.remains.iter().filter_map(erasure_residue::coded_line));
    page.finish()
}

fn fate_of(planned: &PlannedErasure) -> String {
    match planned.is_stopped {
        true => erasure_residue::stop(planned.stop),
        false => erasure_residue::conditions(&planned.parties, &planned.authorities),
    }
}

fn page(style: &Style, preview: &ErasurePreview) -> String {
    let (mut page, record) = (Page::new(style), preview.record);
    page.heading(&match (preview.is_erased, preview.obstacles.is_empty()) {
        (true, _) => format!("{record} is erased"),
        (false, true) => format!("{record} can be erased"),
        (false, false) => format!("{record} cannot be erased yet"),
    });
    page.field("marking", &preview.banner);
    for obstacle in &preview.obstacles {
        page.field("obstacle", &obstacle.english);
        obstacle.code.iter().for_each(|obstacle| page.command("next", &next_step(record, obstacle)));
    }
    page.fields("remains", preview.remains.iter().filter_map(erasure_residue::coded_line));
    page.finish()
}

fn next_step(record: RecordId, obstacle: &ErasureObstacle) -> String {
    match obstacle {
        ErasureObstacle::OpenBallot { .. } | ErasureObstacle::EvidenceInUse { .. } => {
            format!("comity {} withdraw {record}", record.kind())
        }
        ErasureObstacle::ListedEntry { entry } => format!("comity list delist {entry} --help"),
        ErasureObstacle::WaitingApproval { approval } => format!("comity approve show {approval}"),
        ErasureObstacle::UntoldAuthority { .. } => "comity dossier list".to_owned(),
        ErasureObstacle::WritableDossier { .. } | ErasureObstacle::NotRecalled => {
            format!("comity recall start {record} --reason TEXT")
        }
        ErasureObstacle::Unanswered { party } => {
            format!("comity recall status {record}, or repeat this with --overrule {party}")
        }
        ErasureObstacle::PartOf { record } => format!("comity personal-data erase {record} --dry-run"),
    }
}
