//! `comity list delist`: one entry, or many on one ground under one approval.

use clap::{ArgGroup, Args};
use comity_client::Node;
use comity_client::answer::{GapFilter, Gaps, OpenBallots, RequestedSet};
use comity_core::gaps::GapKind;
use comity_core::list::{EntryId, Ground, Motion};

use super::chosen::ChosenEntries;
use crate::failure::Failure;
use crate::session::Session;
use crate::sets::set_refused;
use crate::{approve, motions};

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("which").required(true)))]
pub(crate) struct DelistOptions {
    #[command(flatten)]
    chosen: ChosenEntries,
    /// The entries on which all measures have ended, unless a review has kept them since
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
        let open = OpenBallots::get(&node).await.map_err(|error| set_refused("ballots", error))?;
        let delistings = open.all().iter().filter(|ballot| ballot.ground.is_some());
        let tabled = Vec::from_iter(delistings.filter_map(|ballot| ballot.entry.as_ref()));
        chosen.filtered(&node, without_measure(&node).await?, session, |it, _| !tabled.contains(&&it.id)).await?
    } else {
        chosen.named()?
    };
    let requested = RequestedSet::delist(&node, &entries, ground, &statement).await;
    let requested = requested.map_err(|error| set_refused("delistings", error))?;
    approve::deferred_set_with_texts(session, &node, requested, |it| it.delists(&entries, ground, &statement)).await
}

async fn without_measure(node: &Node) -> Result<Vec<EntryId>, Failure> {
    let found = Gaps::all(node, &GapFilter { kinds: vec![GapKind::NoMeasureLeft], ..GapFilter::default() }).await;
    let found = found.map_err(|error| set_refused("gaps", error))?;
    let found = found.ok_or_else(|| Failure::error("gaps: the connection to the node was lost").next("comity gaps"))?;
    Ok(found.gaps.into_iter().filter_map(|gap| gap.entry).collect())
}
