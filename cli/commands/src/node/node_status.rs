//! `comity node`: the node's status and maintenance.

mod partner;

use clap::Subcommand;
use comity_client::Node;
use comity_client::answer::{
    self, ArchiveResult, ArchivedSegment, CommandHistory, LostLeaves, NodeStatus, NodeWarning, ServingState,
    StoreKeyRotation,
};
use comity_core::counted;
use comity_core::messages::disk_usage::ByteSize;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument::{TimeArgument, span};

/// The verbs of `comity node`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum NodeCommand {
    /// Show the node's status: list, access log, disk, how far partners are behind, and which document version each reads
    Status,
    /// Replace the database key, which encrypts the keys of records, while the node runs
    ///
    /// The new key is written to the key file before it is used, and the old key is removed from the file at the end.
    /// Back up the file afterwards. If the replacement is interrupted, it continues when the node starts.
    RotateStoreKey,
    /// Continue after the access log was rolled back: declare the missing part lost, and start a new log
    ///
    /// A node serves nothing while its access log is shorter than what other members have countersigned. If a newer
    /// copy of the database exists, restore that copy instead of using this command. Otherwise use this command to
    /// declare the loss; an approver must approve it. The first log entry of the new log permanently records
    /// what was lost and who declared it. The other members keep what they saw before.
    ///
    /// If the whole data folder came from a backup, its consensus.db cannot be used again, because Raft's vote and log
    /// must never be restored. The node detects this from what the other nodes remember, shows the state `put-back`,
    /// and serves nothing. Then first replace the node, with `comity-node setup --replace INVITE --same-machine`, which
    /// signs `comity member replace-node` with the recovery key. `comity-node restore` puts a backup on a new machine,
    /// or with --store-only in place of a lost national.db. Run this command afterwards.
    ///
    /// The folder docs/how-to/recovery of the manual has a page for each kind of loss, with the commands to type.
    ///
    /// Partners continue from the records that they have. Within a minute, each partner has what the policies and
    /// shares in the restored database allow. The exception is records that may have been withdrawn after the backup
    /// was made: a partner that cannot prove that it still has such a record does not get it until you share it again.
    /// Records that were shared after the backup was made are lost on this node, but partners keep them until they are
    /// recalled. `comity recall lost` lists both kinds.
    #[command(
        after_long_help = "Examples:\n  comity node status\n  comity node restore --declare-loss --reason \"the disk of 14 November failed; restored from the backup of the 13th\"\n  comity approve yes A-7K3M9QXT"
    )]
    Restore {
        /// Declare that the missing log entries are lost
        #[arg(long, required = true)]
        declare_loss: bool,
        /// The reason, which is recorded in the access log
        #[arg(long, value_name = "TEXT")]
        reason: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Move old entries of the access log into archive files that include their proof
    ///
    /// Each file is a bundle that `comity audit verify FILE` can check. It is written and read back before its log
    /// entries are removed from the database, and a new entry of the log records its name and digest. Only log entries
    /// that enough members have countersigned are moved, and none that are newer than the node's
    /// access_log.archive_after_days. Proofs and checkpoints do not change, because all hashes stay in the database.
    /// Only --in searches archives. Keep the files: they are the only copy of these log entries.
    ///
    /// The node does the same by itself, with compressed files, for log entries that are older than its
    /// access_log.auto_archive_after_days (400 by default). Use this command to archive them sooner.
    #[command(
        after_long_help = "Examples:\n  comity node archive --before 365d\n  comity node archive --before 2026-01-01"
    )]
    Archive {
        /// Archive log entries from before this instant or day, or older than this (365d)
        #[arg(long, value_name = "WHEN", default_value = "365d")]
        before: TimeArgument,
    },
    /// Let the node serve although too few members have confirmed its access log
    ///
    /// Until enough members have reported how much of the log they have seen, nobody knows whether it was rolled back.
    /// Your name and reason are recorded in the access log. The node's status and health show it as unconfirmed until
    /// enough members have answered. If one of them has seen more of the log than the node has, the node stops serving.
    /// This command does not start a node that is known to be behind.
    #[command(
        after_long_help = "Examples:\n  comity node start-unconfirmed --reason \"the connection to both partners is down until Monday\""
    )]
    StartUnconfirmed {
        /// The reason, which is recorded in the access log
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
        NodeCommand::Restore { declare_loss: _, reason, yes } => Box::pin(restore(session, reason, yes)).await,
        NodeCommand::Archive { before } => archive(session, before).await,
        NodeCommand::StartUnconfirmed { reason, yes } => start_unconfirmed(session, reason, yes).await,
    }
}

async fn rotate_store_key(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("database key", "comity node status");
    session.output.working("encrypting the keys of records again");
    let view = StoreKeyRotation::run(&node).await.map_err(|e| asked.refused(e))?;
    session
        .output
        .show(&view, |_| format!("replaced; encrypted again: {}", counted(view.wrapped, "key of records")))?;
    session.output.note("back up the key file now: without it the database does not open");
    Ok(())
}

async fn status_of(node: &Node) -> Result<NodeStatus, Failure> {
    let asked = CallContext::about("node", "comity context check");
    NodeStatus::get(node).await.map_err(|e| asked.refused(e))
}

async fn restore(session: &mut Session<'_>, reason: String, yes: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    let status = status_of(&node).await?;
    let mut lost: Vec<String> = status.lost.iter().map(lost_range).collect();
    if lost.is_empty() && status.state == ServingState::Behind {
        lost.push("the last writes to the national database".to_owned());
    }
    if !lost.is_empty() {
        let unheard: Vec<&str> =
            status.witnesses.iter().filter(|w| w.size.is_none()).map(|w| w.member.as_str()).collect();
        if !unheard.is_empty() {
            let unheard = unheard.join(", ");
            session.output.note(&format!(
                "{unheard} has not reported how much of the log it has seen: if it saw more, that must be declared too"
            ));
        }
        session.output.note("partners keep their copies of lost records: afterwards see comity recall lost");
        session.output.note("all pending approvals will end, because they may have been decided after the backup");
        session.output.note(
            "approved dossiers will end, and the addressees of those that were written after the backup are lost",
        );
        let what = format!("{} will be declared lost, permanently and visibly to all members", lost.join("; "));
        session.confirm(&what, "lost", yes)?;
    }
    let asked = CallContext::about("access log", "comity node status");
    let approval = answer::declare_loss(&node, &reason).await.map_err(|e| asked.refused(e))?;
    let whole = answer::Approval::get(&node, &approval.id).await.map_err(|e| asked.refused(e))?;
    crate::approvals::approve::note_returning(session, &whole);
    crate::approvals::approve::report_pending(session, &node, approval, |_| false).await
}

async fn start_unconfirmed(session: &mut Session<'_>, reason: String, yes: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    session.confirm("the node will serve although its access log may have been rolled back", "unconfirmed", yes)?;
    let asked = CallContext::about("access log", "comity node status");
    answer::start_unconfirmed(&node, &reason).await.map_err(|e| asked.refused(e))?;
    session.output.note("the node serves; your decision and its reason are in its access log");
    Ok(())
}

async fn archive(session: &mut Session<'_>, before: TimeArgument) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("access log", "comity node status");
    session.output.note(&format!("log entries from before {}", before.in_local_and_utc()));
    let mut segments = Vec::new();
    let unreviewed = loop {
        let ArchiveResult { segment, remaining, unreviewed } =
            ArchiveResult::next(&node, before.0).await.map_err(|e| asked.refused(e))?;
        let Some(segment) = segment else { break unreviewed };
        if remaining > 0 {
            session.output.note(&format!("{}; {} to go", segment.file, counted(remaining, "log entry")));
        }
        segments.push(segment);
    };
    let view = SegmentsView { segments };
    session.output.show(&view, |style| segments_table(style, &view))?;
    if unreviewed > 0 {
        let kept = counted(unreviewed, "log entry");
        session.output.note(&format!("not archived: {kept}, unreviewed. Repeat this after an auditor's next sign-off"));
    } else if view.segments.is_empty() {
        session.output.note(
            "nothing to archive: what is older is archived, or not countersigned by enough members (comity audit \
             witnesses)",
        );
    }
    Ok(())
}

/// A table of archived leaves, with one row for each file.
pub(crate) fn segments_table(style: &Style, view: &SegmentsView) -> String {
    let rows = view.segments.iter().map(|segment| {
        let present = if segment.is_there { "yes" } else { "MISSING" };
        vec![
            format!("{} to {}", segment.first, segment.last),
            segment.file.clone(),
            present.to_owned(),
            segment.sha256.clone(),
        ]
    });
    table(style, &["ENTRIES", "FILE", "PRESENT", "SHA-256"], rows.collect())
}

/// Archived leaves as `-o json` writes them.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct SegmentsView {
    pub(crate) segments: Vec<ArchivedSegment>,
}

fn lost_range(lost: &LostLeaves) -> String {
    format!("log entries {} to {} of {}", lost.first, lost.last, lost.origin)
}

async fn show(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = status_of(&node).await?;
    session.output.show(&view, |style| summary_page(style, &view))?;
    session.output.flush()?;
    note_problems(session, &view);
    if session.output.format() == Format::Table {
        let details = details_page(&session.output.style(), &view);
        session.output.line(&format!("\n{details}"))?;
    }
    Ok(())
}

fn note_problems(session: &mut Session<'_>, view: &NodeStatus) {
    let reported = format!(
        "{} of {} members have reported how much of the access log they have seen",
        view.witnesses_heard, view.witnesses_asked
    );
    match view.state {
ServingState::Waiting => session.output.note(&format!("nothing is served yet: {reported};  comity node start-unconfirmed  does not wait")),
ServingState::Behind => session.output.note(
    "nothing is served: the access log was rolled back or rewritten, or the national database was rolled back. \
     Restore the newer store, or: comity node restore --declare-loss",
),
ServingState::ConsensusRolledBack => session.output.note(
    "nothing is served: consensus.db was rolled back, or is missing, and is never used again. Return the newer file to its place, or see \
     comity node restore --help",
),
ServingState::Unknown => session.output.note("the node is in a state that this version of comity does not know: upgrade comity"),
ServingState::Serving => {}
}
    if let Some(person) = &view.unconfirmed_by {
        session.output.note(&format!(
            "served on the authority of {person}: {reported}. If one saw more than there is, the node stops"
        ));
    }
    if view.witness_conflicts > 0 {
        session.output.note(
            "another member's access log was rewritten: an auditor sees the evidence with comity audit conflicts",
        );
    }
    for warning in &view.warnings {
        session.output.note(&warning_note(warning));
    }
    if !view.access_log_healthy {
        session.output.note("the access log cannot be written: the node refuses every access until it can");
    }
    if view.leader.is_none() && !view.recipient {
        session.output.note("no leader is known: too few members' nodes reach one another to decide anything");
    }
}

/// A warning of the node with its next step.
pub(crate) fn warning_note(warning: &NodeWarning) -> String {
    let next =
        warning.message.code.as_ref().and_then(comity_client::advice::next_step).map(|next| format!("\nnext:  {next}"));
    format!("warning: {}{}", warning.message.english, next.unwrap_or_default())
}

fn summary_page(style: &Style, view: &NodeStatus) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("Node of {}, version {}", view.member, view.version));
    let state = match view.state {
        ServingState::Serving if view.access_log_healthy => "serving",
        ServingState::Serving | ServingState::Waiting | ServingState::Behind | ServingState::ConsensusRolledBack => {
            "NOT SERVING"
        }
        ServingState::Unknown => "in an unknown state",
    };
    let leader = if view.leader.is_none() && !view.recipient { "; NO LEADER" } else { "" };
    page.field("summary", format!("{state}{leader}; {}", counted(view.warnings.len(), "warning")));
    page.field("partners", partner::summary(&view.peers));
    page.fields("PROBLEMS", partner::problems(&view.peers));
    page.finish()
}

fn details_page(style: &Style, view: &NodeStatus) -> String {
    let mut page = Page::new(style);
    page.heading("Details");
    page.field("coalition", view.federation.to_string());
    page.field("you are", view.caller.to_string());
    page.field("up", span(view.uptime_seconds));
    if view.recipient {
        page.field("part", "receives; has no vote and holds no list");
        let roster = match view.commands {
            0 => "that of the founding file".to_owned(),
            commands => format!("as of command {commands} of the list"),
        };
        page.field("member list", roster);
    } else {
        let leader = match view.leader {
            None => "none is known".to_owned(),
            Some(leader) => format!("{leader}, term {}", view.term),
        };
        page.field("leader", leader);
        page.field("log entries", view.commands.to_string());
        page.fields("history", view.history.filter(|history| history.segments > 0).map(history_line));
        page.field(
            "decisions",
            format!("{}, of which {} confirmed for publication", view.publications, view.agreed_publications),
        );
        crate::node::quorum::add_lines(&mut page, view.quorum.as_ref());
    }
    let healthy = match (view.access_log_healthy, view.lost.is_empty()) {
        (true, true) => "healthy",
        (true, false) => "LOG ENTRIES ARE MISSING",
        (false, _) => "CANNOT BE WRITTEN",
    };
    page.field("access log", format!("{healthy}, {}", counted(view.access_log_size, "log entry")));
    if view.access_log_incarnation > 1 {
        page.field("", format!("log number {}: it was restored", view.access_log_incarnation));
    }
    if view.unconfirmed_by.is_some() {
        page.field("", format!("UNCONFIRMED for {}", span(view.unconfirmed_seconds)));
    }
    page.field("countersigned", witness_summary(view));
    page.fields("MISSING", view.lost.iter().map(lost_range));
    for disk in &view.disks {
        page.field("data", disk.size_text());
        page.field("growth", disk.growth_text());
    }
    let mut text = page.finish();
    if !view.peers.is_empty() {
        text.push('\n');
        text.push_str(&partner::partners(style, &view.peers));
    }
    text
}

fn history_line(history: CommandHistory) -> String {
    let missing = match history.missing {
        0 => "all here".to_owned(),
        missing => format!("{missing} MISSING"),
    };
    format!("{}, {missing}; {} in archives", counted(history.segments, "segment"), ByteSize(history.archive_bytes))
}

/// How far others have cosigned the access log, in one line.
fn witness_summary(node: &NodeStatus) -> String {
    if node.witnesses.is_empty() {
        return "nobody else votes: nobody countersigns it".to_owned();
    }
    let behind = node.access_log_size.saturating_sub(node.access_log_witnessed);
    let (needed, of) = (node.witnesses_needed, node.witnesses.len());
    let failing: Vec<&str> = node.witnesses.iter().filter(|w| w.problem.is_some()).map(|w| w.member.as_str()).collect();
    let failing = if failing.is_empty() { String::new() } else { format!("; not by {}", failing.join(", ")) };
    format!(
        "{} by {needed} of {}, {behind} since; every {} s, routine calls hourly{failing}",
        counted(node.access_log_witnessed, "log entry"),
        counted(of, "member"),
        node.checkpoint_interval_seconds
    )
}

#[cfg(test)]
mod tests {
    use comity_client::Coded;
    use comity_core::messages::warning::Warning;

    use super::*;

    #[test]
    fn a_known_warning_has_its_next_step_and_an_unknown_one_its_english_text() {
        let note = |code| {
            warning_note(&NodeWarning {
                reason: "RECORDS_LOST".to_owned(),
                message: Coded { code, english: "lost".to_owned() },
            })
        };
        let known = Warning::RecordsLost { partner: "DE".parse().unwrap(), count: 2 };
        assert_eq!(note(Some(known)), "warning: lost\nnext:  as a desk officer:  comity recall lost");
        assert_eq!(note(None), "warning: lost");
    }
}
