//! `proposal table`: one proposal, or many under one approval.

use std::collections::BTreeSet;

use clap::Args;
use comity_client::Node;
use comity_client::answer::{Draft, FilteredDrafts, LeftOut, MixedText, Record, RequestedBatch};
use comity_core::list::{Command, EntryId, Motion};
use comity_core::records::document::LinkTarget;
use comity_core::{FieldProblem, RecordId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::one_line;

use super::proposal_selection::{ChosenProposals, ProposalArgument};
use super::{call_context, get};
use crate::approvals::approve;
use crate::approvals::batches::{ensure_fits, set_refused};
use crate::connection::session::Session;
use crate::records::filtered_drafts;

/// Which proposals are tabled.
#[derive(Debug, Clone, Args)]
pub(crate) struct TableOptions {
    #[command(flatten)]
    chosen: ChosenProposals,
    /// For one proposal: the entry whose text it replaces [default: the entry that it was drafted to amend]
    #[arg(long, value_name = "ENTRY", conflicts_with_all = ["file", "all_drafts", "except"])]
    amends: Option<EntryId>,
    /// For one amendment: confirm that you have compared it with the entry, which was amended after it was drafted
    #[arg(long, conflicts_with_all = ["file", "all_drafts", "except"])]
    confirm_base: bool,
}

pub(super) async fn table(session: &mut Session<'_>, options: TableOptions) -> Result<(), Failure> {
    if let Some(id) = options.chosen.only_one()? {
        return table_one(session, id, options.amends, options.confirm_base).await;
    }
    if options.amends.is_some() {
        return Err(Failure::usage("--amends is for one proposal: one entry gets one text"));
    }
    if options.confirm_base {
        return Err(Failure::usage("--confirm-base is for one amendment: compare each with its entry"));
    }
    let (is_filter, (node, mut proposals)) = (options.chosen.all_drafts, options.chosen.resolve(session).await?);
    if is_filter && !proposals.is_empty() {
        proposals = taken_along(&node, proposals, session).await?;
    }
    ensure_fits(proposals.len(), "proposals", "choose fewer with --title, --except or --file")?;
    if proposals.is_empty() {
        let failure = Failure::new(Exit::Conflict, "there is no such draft to table; nothing was done");
        return Err(failure.next("comity proposal list"));
    }
    let requested =
        RequestedBatch::table(&node, &proposals, is_filter).await.map_err(|error| set_refused("proposals", error))?;
    let asked: BTreeSet<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    let is_asked = |command: &Command| matches!(command, Command::Table(table) if table.motion.proposal().is_some_and(|id| asked.contains(&id)));
    let is_incomplete = |item: &LeftOut| matches!(item.problem, Some(FieldProblem::NoCase | FieldProblem::Unfinished));
    let has_incomplete = requested.left_out.iter().any(is_incomplete);
    let reported = approve::deferred_set(session, &node, requested, is_asked).await;
    if has_incomplete {
        session.output.note("for the incomplete drafts:  comity proposal export drafts.xlsx --incomplete");
    }
    reported
}

async fn table_one(
    session: &mut Session<'_>,
    id: RecordId,
    amends: Option<EntryId>,
    confirm_base: bool,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let record = get(&node, id).await?;
    let amends = amends.or_else(|| record.amends.clone());
    let motion = match amends.clone() {
        None => Motion::List { proposal: id },
        Some(entry) => Motion::Amend { entry, proposal: id },
    };
    let approval = Record::table(&node, id, record.etag, amends.as_ref(), confirm_base).await;
    let approval = approval.map_err(|e| call_context(id).refused(e))?;
    let text = record.own_proposal().map(|proposal| proposal.public_part());
    let is_asked = |command: &Command| text.as_ref().is_ok_and(|text| approval.tables_proposal(command, &motion, text));
    approve::report_pending(session, &node, approval.clone(), is_asked).await
}

/// Selects the proposals that a filter may table, in the same order.
async fn taken_along(
    node: &Node,
    mut proposals: Vec<ProposalArgument>,
    session: &mut Session<'_>,
) -> Result<Vec<ProposalArgument>, Failure> {
    let ids: Vec<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    let mut drafts = Draft::list(node, &ids).await.map_err(|error| set_refused("proposals", error))?;
    filtered_drafts::leave_out(node, FilteredDrafts::drafts(&drafts).for_tabling(), &mut drafts, |_| true, session)
        .await?;
    let mut taken: BTreeSet<RecordId> = drafts.iter().map(|draft| draft.id).collect();
    for MixedText { id, name, records } in
        MixedText::list(node, None).await.map_err(|error| set_refused("proposals", error))?
    {
        if matches!(id, LinkTarget::Record(id) if taken.remove(&id)) {
            let why = format!("it mixes {}, which are two subjects. Edit it, or withdraw it", records.join(" and "));
            session.output.note(&one_line(&format!("left out: {id} ({name}): {why}")));
        }
    }
    proposals.retain(|(id, _)| taken.contains(id));
    Ok(proposals)
}
