//! `comity node`: the node's status and maintenance.

mod partner;

use clap::Subcommand;
use comity_client::Node;
use comity_client::answer::{ArchivedSegment, LostLeaves, NodeStatus};
use comity_core::counted;
use comity_proto::v1;
use serde::Serialize;

use crate::failure::Failure;
use crate::page::{Page, Style, table};
use crate::refusal::Asked;
use crate::session::Session;
use crate::when::{When, span};

/// The verbs of `comity node`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum NodeCommand {
    /// Show the node's state: list, access log, how far partners are behind
    Status,
    /// Exchange the key that wraps the keys of records for a fresh one, while the node serves
    ///
    /// The new key is in the key file before anything is wrapped with it, and the old one goes out of it at the end: back the
    /// file up afterwards. What is cut short goes on when the node starts.
    RotateStoreKey,
    /// Go on after the access log was rolled back: declare what is lost, which opens another incarnation of it
    ///
    /// A node that is behind what other members cosigned of its access log serves nothing. If a newer copy of the store is anywhere, put
    /// that back in place of this. If not, this asks that the loss be declared; an approver says yes. The leaf that opens the new
    /// incarnation names what was lost and who declared it, for ever; the other members keep what they saw before.
    ///
    /// Where the whole data folder came from a backup, its consensus.db is not used any more: Raft's vote and log are never restored. The
    /// node notices by what the others remember, stands as `put-back`, and serves nothing. Then, in this order: the recovery key
    /// signs `comity member replace-node`, which another member hands in, and invites the node anew; `comity member join` beside the old folder, whose national.db, erasures and store key are put into the new one before it is started; and this command.
    ///
    /// What to type in each case, a page for each loss: docs/recovery in the source.
    ///
    /// Partners go on from what they have: within a minute each holds what the policies and shares of the restored store allow, but for what
    /// may have been withdrawn since the copy was made. That is withheld from whoever does not prove to have it, until you share it again. What
    /// was shared after the copy was made, and is lost here, they keep until it is recalled. `comity recall lost` lists both.
    #[command(
        after_long_help = "Examples:\n  comity node status\n  comity node restore --declare-loss --reason \"the disk of 14 November failed; restored from the backup of the 13th\"\n  comity approve yes A-7K3M9QXT"
    )]
    Restore {
        /// Say that what is missing is lost
        #[arg(long, required = true)]
        declare_loss: bool,
        /// Why, for those who read the log later
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Move old leaves of the access log into files that prove them
    ///
    /// Each file is a bundle that `comity audit verify FILE` takes, written and read back before its leaves are taken out of the store; a leaf of the log
    /// names it with its digest. Only what enough members cosigned is moved, and nothing younger than the node's access_log.archive_after_days. Proofs and checkpoints do not change, for all hashes stay;
    /// searches do not look into archives. Keep the files: nothing else holds what is in them.
    #[command(
        after_long_help = "Examples:\n  comity node archive --before 365d\n  comity node archive --before 2026-01-01"
    )]
    Archive {
        /// Leaves from before this instant, this day, or so long ago (365d)
        #[arg(long, value_name = "WHEN", default_value = "365d")]
        before: When,
    },
    /// Serve although too few members have said how far they saw the access log
    ///
    /// Until enough have answered, nobody knows whether the log was rolled back. Whoever overrides that stands in the log with
    /// the reason. Until enough have answered, the node's status and health say so; if one saw more than there is, it stops. A node that is
    /// known to be behind is not started by this.
    #[command(
        after_long_help = "Examples:\n  comity node start-unconfirmed --reason \"the line to both partners is cut until Monday\""
    )]
    StartUnconfirmed {
        /// Why, for those who read the log later
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(command: NodeCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        NodeCommand::Status => show(session).await,
        NodeCommand::RotateStoreKey => rotate_store_key(session).await,
        NodeCommand::Restore { declare_loss: _, reason, yes } => restore(session, reason, yes).await,
        NodeCommand::Archive { before } => archive(session, before).await,
        NodeCommand::StartUnconfirmed { reason, yes } => start_unconfirmed(session, reason, yes).await,
    }
}

async fn rotate_store_key(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("store key", "comity node status");
    let rotated =
        node.node().rotate_store_key(v1::RotateStoreKeyRequest::default()).await.map_err(|s| asked.refused(s))?;
    let view = RotatedView { wrapped: rotated.into_inner().wrapped };
    session.output.show(&view, |_| format!("exchanged; wrapped anew: {}", counted(view.wrapped, "key of records")))?;
    session.output.note("back up the key file now: without it the store does not open");
    Ok(())
}

async fn status_of(node: &Node) -> Result<NodeStatus, Failure> {
    let asked = Asked::about("node", "comity context check");
    NodeStatus::get(node).await.map_err(|s| asked.refused(s))
}

async fn restore(session: &mut Session<'_>, reason: String, yes: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    let status = status_of(&node).await?;
    let lost: Vec<String> = status.lost.iter().map(lost_range).collect();
    if !lost.is_empty() {
        let unheard: Vec<&str> =
            status.witnesses.iter().filter(|w| w.size.is_none()).map(|w| w.member.as_str()).collect();
        if !unheard.is_empty() {
            let unheard = unheard.join(", ");
            session.output.note(&format!(
                "{unheard} has not said how far it saw the log: what it saw beyond this is to be declared again"
            ));
        }
        session
            .output
            .note("partners go on holding what they were given of lost records: afterwards see comity recall lost");
        let what = format!("{} will be declared lost, for ever and in the open", lost.join("; "));
        session.confirm(&what, "lost", yes)?;
    }
    let asked = Asked::about("access log", "comity node status");
    let request = v1::DeclareLossRequest { reason, ..Default::default() };
    let approval = node.node().declare_loss(request).await.map_err(|s| asked.refused(s))?.into_inner();
    crate::approve::deferred(session, &node, approval, |_| false).await
}

async fn start_unconfirmed(session: &mut Session<'_>, reason: String, yes: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    session.confirm("the node will serve although its access log may have been rolled back", "unconfirmed", yes)?;
    let asked = Asked::about("access log", "comity node status");
    node.node()
        .start_unconfirmed(v1::StartUnconfirmedRequest { reason, ..Default::default() })
        .await
        .map_err(|s| asked.refused(s))?;
    session.output.note("the node serves; that you said so, and why, is in its access log");
    Ok(())
}

async fn archive(session: &mut Session<'_>, before: When) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("access log", "comity node status");
    session.output.note(&format!("leaves from before {}", before.said()));
    let (before, mut segments) = (before.to_proto(), Vec::new());
    loop {
        let request = v1::ArchiveLogRequest { before: Some(before), ..Default::default() };
        let done = node.node().archive_log(request).await.map_err(|s| asked.refused(s))?.into_inner();
        let Some(segment) = done.segment else { break };
        if done.remaining > 0 {
            session.output.note(&format!("{}; {} to go", segment.file, counted(done.remaining, "leaf")));
        }
        segments.push(ArchivedSegment::from(segment));
    }
    let view = SegmentsView { segments };
    session.output.show(&view, |style| segments_table(style, &view))?;
    if view.segments.is_empty() {
        session.output.note(
            "nothing to archive: what is older is archived, or not cosigned by enough members (comity audit witnesses)",
        );
    }
    Ok(())
}

/// Archived leaves, a file to a row.
pub(crate) fn segments_table(style: &Style, view: &SegmentsView) -> String {
    let rows = view.segments.iter().map(|segment| {
        let there = if segment.is_there { "yes" } else { "MISSING" };
        vec![
            format!("{} to {}", segment.first, segment.last),
            segment.file.clone(),
            there.to_owned(),
            segment.sha256.clone(),
        ]
    });
    table(style, &["LEAVES", "FILE", "THERE", "SHA-256"], rows.collect())
}

/// Archived leaves as `-o json` writes them.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct SegmentsView {
    pub(crate) segments: Vec<ArchivedSegment>,
}

fn lost_range(lost: &LostLeaves) -> String {
    format!("leaves {} to {} of {}", lost.first, lost.last, lost.origin)
}

async fn show(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = status_of(&node).await?;
    session.output.show(&view, |style| page(style, &view))?;
    match view.standing.as_str() {
        "waiting" => session.output.note(&format!(
            "nothing is served yet: {} of {} members have said how far they saw the access log;  comity node start-unconfirmed  does not wait",
            view.witnesses_heard, view.witnesses_asked
        )),
        "behind" => session.output.note(
            "nothing is served: the access log was rolled back or rewritten. Put the newer store back, or: comity node restore --declare-loss",
        ),
        "put-back" => session.output.note(
            "nothing is served: consensus.db was put back from a copy, or is gone, and is never used again. Put the newer file back, or see \
             comity node restore --help",
        ),
        _ => {}
    }
    if !view.unconfirmed_by.is_empty() {
        session.output.note(&format!(
            "served on the word of {}: {} of {} members have said how far they saw the access log. If one saw more than there is, the node stops",
            view.unconfirmed_by, view.witnesses_heard, view.witnesses_asked
        ));
    }
    if view.witness_conflicts > 0 {
        session.output.note(
            "another member's access log was rewritten: an auditor sees the evidence with comity audit conflicts",
        );
    }
    for warning in &view.warnings {
        session.output.note(&format!("warning: {}", warning.message));
    }
    if !view.access_log_healthy {
        session.output.note("the access log cannot be written: the node refuses every access until it can");
    }
    if view.leader.is_empty() && !view.recipient {
        session.output.note("no leader is known: too few members' nodes reach one another to decide anything");
    }
    Ok(())
}

fn page(style: &Style, view: &NodeStatus) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("Node of {}, version {}", view.member, view.version));
    page.field("federation", &view.federation);
    page.field("you are", &view.caller);
    page.field("up", span(view.uptime_seconds));
    if view.recipient {
        page.field("part", "receives; has no vote and holds no list");
        let roster = match view.commands {
            0 => "that of the genesis".to_owned(),
            commands => format!("as of command {commands} of the list, as this node was given it"),
        };
        page.field("roster", roster);
    } else {
        let leader = match view.leader.as_str() {
            "" => "none is known".to_owned(),
            leader => format!("{leader}, term {}", view.term),
        };
        page.field("leader", leader);
        page.field("commands", view.commands.to_string());
        page.field("publications", format!("{}, of which {} agreed", view.publications, view.agreed_publications));
    }
    let healthy = match (view.access_log_healthy, view.lost.is_empty()) {
        (true, true) => "healthy",
        (true, false) => "LEAVES ARE MISSING",
        (false, _) => "CANNOT BE WRITTEN",
    };
    page.field("access log", format!("{healthy}, {}", counted(view.access_log_size, "leaf")));
    if view.access_log_incarnation > 1 {
        page.field("", format!("incarnation {}: it was restored", view.access_log_incarnation));
    }
    if !view.unconfirmed_by.is_empty() {
        page.field("", format!("UNCONFIRMED for {}", span(view.unconfirmed_seconds)));
    }
    page.field("witnessed", witnessed(view));
    page.fields("MISSING", view.lost.iter().map(lost_range));
    let mut text = page.finish();
    if !view.peers.is_empty() {
        text.push('\n');
        text.push_str(&partner::partners(style, &view.peers));
    }
    text
}

/// How far others have cosigned the access log, in one line.
fn witnessed(node: &NodeStatus) -> String {
    if node.witnesses.is_empty() {
        return "nobody else votes: nobody cosigns it".to_owned();
    }
    let behind = node.access_log_size.saturating_sub(node.access_log_witnessed);
    let (needed, of) = (node.witnesses_needed, node.witnesses.len());
    let laggards: Vec<&str> =
        node.witnesses.iter().filter(|w| !w.problem.is_empty()).map(|w| w.member.as_str()).collect();
    let laggards = if laggards.is_empty() { String::new() } else { format!("; not by {}", laggards.join(", ")) };
    format!(
        "{} by {needed} of {}, {behind} since; every {} s{laggards}",
        counted(node.access_log_witnessed, "leaf"),
        counted(of, "member"),
        node.checkpoint_interval_seconds
    )
}

#[derive(Debug, Clone, Serialize)]
struct RotatedView {
    wrapped: u64,
}
