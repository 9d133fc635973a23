//! `comity personal-data erase`.

use clap::Args;
use comity_client::answer::ErasurePreview;
use comity_core::erasure::ErasureObstacle;
use comity_core::reason::Reason;
use comity_core::{MemberId, RecordId};

use crate::approve;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::page::{Page, Style, one_line};
use crate::records::asked;
use crate::remains;
use crate::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct EraseOptions {
    /// The record
    record: RecordId,
    /// The reason, which stays in the approval; do not name the person in it
    #[arg(long, value_name = "TEXT", required_unless_present = "dry_run")]
    reason: Option<String>,
    /// Do not wait for these partners to answer the recall
    #[arg(long, value_name = "PARTY", value_delimiter = ',')]
    overrule: Vec<MemberId>,
    /// Only show what prevents the erasure, and what would remain
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(options: EraseOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (node, record) = (session.node().await?, options.record);
    if record.originator() != node.member() {
        let message = format!("{record} belongs to {}: ask that partner to recall it", record.originator());
        return Err(Failure::usage(message));
    }
    let mut preview = ErasurePreview::get(&node, record).await.map_err(|error| asked(record).refused(error))?;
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
    for remainder in preview.remains.iter().filter_map(remains::coded_line) {
        session.output.note(&format!("will remain: {}", one_line(&remainder)));
    }
    session.confirm(&format!("{record} will be erased, which cannot be undone"), &record.to_string(), options.yes)?;
    let approval = ErasurePreview::request(&node, record, reason, &overruled).await;
    approve::deferred(session, &node, approval.map_err(|error| asked(record).refused(error))?, |_| false).await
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
    page.fields("remains", preview.remains.iter().filter_map(remains::coded_line));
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
