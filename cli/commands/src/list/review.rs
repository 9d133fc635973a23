//! `comity list review`: one entry, or many under one approval.

use clap::{ArgGroup, Args};
use comity_client::Node;
use comity_client::answer::{Entry, EntryFilter, NewReviewReasons, RequestedBatch, Tasks};
use comity_core::Tier;
use comity_core::list::{Command, EntryId};
use comity_core::records::marking::Compartment;
use comity_offline::failure::Failure;
use comity_offline::page::one_line;

use super::entry_selection::ChosenEntries;
use crate::approvals::approve;
use crate::approvals::batches::set_refused;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("which").required(true)))]
pub(crate) struct ReviewOptions {
    #[command(flatten)]
    chosen: ChosenEntries,
    /// The entries whose review is a task of this member: it is overdue, or due within 30 days
    #[arg(long, group = "which")]
    due: bool,
    /// All listed entries that this member proposed, or the members after --from, whenever they are due
    #[arg(long, group = "which")]
    all: bool,
    /// Why the entries stay; it is kept on your node and never published
    #[arg(long, value_name = "TEXT", requires = "tier")]
    reason: Option<String>,
    /// How secret the reason is: at least as secret as the evidence on the entries
    #[arg(long, value_name = "TIER", requires = "reason")]
    tier: Option<Tier>,
    /// A compartment for the reason, beside those of that evidence; may be repeated
    #[arg(long, value_name = "NAME", value_delimiter = ',', requires = "tier")]
    compartment: Vec<Compartment>,
}

impl ReviewOptions {
    fn reasons(&self) -> Option<NewReviewReasons> {
        Some(NewReviewReasons { text: self.reason.clone()?, tier: self.tier?, compartments: self.compartment.clone() })
    }
}

pub(super) async fn run(session: &mut Session<'_>, options: &ReviewOptions) -> Result<(), Failure> {
    if options.reason.is_none() {
        session.output.note("warning: without --reason, your state cannot show a court why the entry stays");
    }
    if let Some(entry) = options.chosen.only_one() {
        let node = session.node().await?;
        let asked = CallContext::about(format!("entry {entry}"), format!("comity list show {entry}"));
        let approval = Entry::review(&node, entry, options.reasons()).await;
        let approval = approval.map_err(|error| asked.refused(error))?;
        let is_asked = |c: &Command| matches!(c, Command::Review(review) if review.entry == *entry);
        return approve::report_pending(session, &node, approval, is_asked).await;
    }
    let node = session.node_for_long().await?;
    session.output.working("checking the entries");
    let entries = if options.due || options.all {
        options.chosen.filtered(&node, find_entries(&node, options).await?, session, is_taken).await?
    } else {
        options.chosen.named()?
    };
    let requested = RequestedBatch::review(&node, &entries, options.reasons()).await;
    let requested = requested.map_err(|error| set_refused("reviews", error))?;
    let is_asked = |c: &Command| matches!(c, Command::Review(review) if entries.contains(&review.entry));
    approve::deferred_set(session, &node, requested, is_asked).await
}

async fn find_entries(node: &Node, options: &ReviewOptions) -> Result<Vec<EntryId>, Failure> {
    let refused = |error| set_refused("reviews", error);
    if options.due {
        return Tasks::reviews(node).await.map_err(refused);
    }
    let (entries, _) = Entry::list(node, &EntryFilter::default(), usize::MAX).await.map_err(refused)?;
    let is_meant = |entry: &Entry| !options.chosen.from.is_empty() || entry.proposer == node.member();
    Ok(entries.into_iter().filter(is_meant).map(|entry| entry.id).collect())
}

fn is_taken(entry: &Entry, session: &mut Session<'_>) -> bool {
    let Some(why) = entry.needs_own_review() else { return true };
    let (id, name) = (&entry.id, one_line(&entry.subject));
    session.output.note(&format!("left out: {id} ({name}): {why}. To include it, name it"));
    false
}
