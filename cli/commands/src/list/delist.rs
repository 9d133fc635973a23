//! `comity list delist`: one entry, or many on one ground under one approval.

use clap::{ArgGroup, Args};
use comity_client::Node;
use comity_client::answer::{Ballot, BallotFilter, Entry, GapFilter, Gaps, RequestedBatch};
use comity_core::list::{BallotOutcome, EntryId, Ground, Motion};
use comity_core::official::gaps::GapKind;
use comity_offline::failure::Failure;
use comity_offline::page::one_line;

use super::entry_selection::ChosenEntries;
use crate::approvals::approve;
use crate::approvals::batches::set_refused;
use crate::connection::session::Session;
use crate::list::motions;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("which").required(true)))]
pub(crate) struct DelistOptions {
    #[command(flatten)]
    chosen: ChosenEntries,
    /// The entries on which all measures have ended, unless a review or a ballot has kept them
    #[arg(long, group = "which")]
    no_measure_left: bool,
    /// The ground: court_annulment, death, mistaken_identity, criteria_no_longer_met or other
    #[arg(long, value_name = "GROUND")]
    ground: Ground,
    /// The statement of reasons, which is published
    #[arg(long, value_name = "TEXT")]
    statement: String,
}

pub(super) async fn run(session: &mut Session<'_>, options: DelistOptions) -> Result<(), Failure> {
    let DelistOptions { chosen, no_measure_left, ground, statement } = options;
    if let Some(entry) = chosen.only_one().cloned() {
        let look = format!("comity list show {entry}");
        return motions::table(session, &Motion::Delist { entry, ground }, statement, &look).await;
    }
    let node = session.node_for_long().await?;
    session.output.working("checking the entries");
    let entries = if no_measure_left {
        let all = Ballot::list(&node, &BallotFilter::default(), usize::MAX).await;
        let all = all.map_err(|error| set_refused("ballots", error))?.0;
        let is_taken = |entry: &Entry, session: &mut Session<'_>| {
            let delistings = || all.iter().filter(|it| it.ground.is_some() && it.entry.as_ref() == Some(&entry.id));
            let was_kept =
                delistings().filter_map(|it| it.outcome.as_ref()?.code.as_ref()).any(BallotOutcome::is_refusal);
            if was_kept {
                let why = "the members have rejected its delisting. Review it, or name it to table it again";
                session.output.note(&format!("left out: {} ({}): {why}", entry.id, one_line(&entry.subject)));
            }
            !was_kept && !delistings().any(Ballot::is_open)
        };
        chosen.filtered(&node, without_measure(&node).await?, session, is_taken).await?
    } else {
        chosen.named()?
    };
    let requested = RequestedBatch::delist(&node, &entries, ground, &statement).await;
    let requested = requested.map_err(|error| set_refused("delistings", error))?;
    let id = requested.approval.as_ref().map(|approval| approval.id.clone());
    approve::deferred_set_with_texts(session, &node, requested, |it| it.delists(&entries, ground, &statement)).await?;
    if let Some(id) = id {
        motions::note_rule(session, &node, &id).await;
        session.output.note(&format!("for the rule and the deadline of each:  comity approve show {id}"));
    }
    Ok(())
}

async fn without_measure(node: &Node) -> Result<Vec<EntryId>, Failure> {
    let found = Gaps::all(node, &GapFilter { kinds: vec![GapKind::NoMeasureLeft], ..GapFilter::default() }).await;
    let found = found.map_err(|error| set_refused("gaps", error))?;
    let found = found.ok_or_else(|| Failure::error("gaps: the connection to the node was lost").next("comity gaps"))?;
    Ok(found.gaps.into_iter().filter_map(|gap| gap.entry).collect())
}
