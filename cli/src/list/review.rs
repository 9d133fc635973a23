//! `comity list review`: one entry, or many under one approval.

use clap::{ArgGroup, Args};
use comity_client::Node;
use comity_client::answer::{Entry, EntryFilter, RequestedSet, Tasks};
use comity_core::list::{Command, EntryId};

use super::chosen::ChosenEntries;
use crate::approve;
use crate::failure::Failure;
use crate::page::one_line;
use crate::refusal::Asked;
use crate::session::Session;
use crate::sets::set_refused;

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
}

pub(super) async fn run(session: &mut Session<'_>, options: &ReviewOptions) -> Result<(), Failure> {
    if let Some(entry) = options.chosen.only_one() {
        let node = session.node().await?;
        let asked = Asked::about(format!("entry {entry}"), format!("comity list show {entry}"));
        let approval = Entry::review(&node, entry).await.map_err(|error| asked.refused(error))?;
        let is_asked = |c: &Command| matches!(c, Command::Review(review) if review.entry == *entry);
        return approve::deferred(session, &node, approval, is_asked).await;
    }
    let node = session.node_for_long().await?;
    session.output.working("checking the entries");
    let entries = if options.due || options.all {
        options.chosen.filtered(&node, found(&node, options).await?, session, is_taken).await?
    } else {
        options.chosen.named()?
    };
    let requested = RequestedSet::review(&node, &entries).await.map_err(|error| set_refused("reviews", error))?;
    let is_asked = |c: &Command| matches!(c, Command::Review(review) if entries.contains(&review.entry));
    approve::deferred_set(session, &node, requested, is_asked).await
}

async fn found(node: &Node, options: &ReviewOptions) -> Result<Vec<EntryId>, Failure> {
    let refused = |error| set_refused("reviews", error);
    if options.due {
        let is_old = || Failure::error("reviews: this node is too old to say which are due").next("have it upgraded");
        return Tasks::reviews(node).await.map_err(refused)?.ok_or_else(is_old);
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
