//! `proposal table`: one proposal, or many under one approval.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use comity_client::Node;
use comity_client::answer::{Draft, LeftOut, Record, RecordFilter, RecordState, RequestedSet};
use comity_core::list::{Command, EntryId, Motion};
use comity_core::{FieldProblem, RecordId, RecordKind, VersionId};

use super::{asked, ensure_kind, get};
use crate::exit::Exit;
use crate::failure::Failure;
use crate::session::Session;
use crate::sets::{ensure_fits, set_refused};
use crate::short_ids::{is_short_for, short_form};
use crate::{approve, filtered_drafts, id_file, typed};

const KIND: RecordKind = RecordKind::Proposal;
/// The most proposals that are fetched.
const FETCHED_MAX: usize = 100_000;

/// Which proposals are tabled.
#[derive(Debug, Clone, Args)]
pub(crate) struct TableOptions {
    /// The proposals
    #[arg(value_name = "ID", required_unless_present_any = ["file", "all_drafts"], conflicts_with_all = ["file", "all_drafts"])]
    ids: Vec<RecordId>,
    /// The proposals in this file, one id on each line; `-` reads stdin
    #[arg(short, long, value_name = "FILE", conflicts_with = "all_drafts")]
    file: Option<String>,
    /// All of this member's proposals that were never tabled, also shared ones; without those that have a higher
    /// marking than most, or that an approver struck
    #[arg(long)]
    all_drafts: bool,
    /// With --all-drafts: only those with this text in their title
    #[arg(long, value_name = "TEXT", conflicts_with_all = ["ids", "file"])]
    title: Option<String>,
    /// Without these proposals
    #[arg(long, value_name = "ID", value_delimiter = ',')]
    except: Vec<RecordId>,
    /// For one proposal: the entry whose text it replaces [default: the entry that it was drafted to amend]
    #[arg(long, value_name = "ENTRY", conflicts_with_all = ["file", "all_drafts", "except"])]
    amends: Option<EntryId>,
}

pub(super) async fn table(session: &mut Session<'_>, options: TableOptions) -> Result<(), Failure> {
    options.ids.iter().try_for_each(|id| ensure_kind(KIND, *id))?;
    if let ([id], []) = (options.ids.as_slice(), options.except.as_slice()) {
        return table_one(session, *id, options.amends).await;
    }
    if options.amends.is_some() {
        return Err(Failure::usage("--amends is for one proposal: one entry gets one text"));
    }
    let is_id = |cell: &str| typed::record(cell).map(Ok).ok().or_else(|| short_form(cell).map(Err));
    let in_file = options.file.as_ref().map(|file| id_file::read(file, "a proposal's id", is_id)).transpose()?;
    let node = session.node_for_long().await?;
    session.output.working("checking each proposal");
    let named = match in_file {
        Some(ids) => whole_ids(&node, ids).await?.into_iter().map(|id| (id, None)).collect(),
        None if options.all_drafts => drafts(&node, options.title.unwrap_or_default()).await?,
        None => options.ids.into_iter().map(|id| (id, None)).collect(),
    };
    let mut proposals = without(named, &options.except)?;
    if options.all_drafts && !proposals.is_empty() {
        proposals = taken_along(&node, proposals, session).await?;
    }
    ensure_fits(proposals.len(), "proposals", "choose fewer with --title, --except or --file")?;
    if proposals.is_empty() {
        let failure = Failure::new(Exit::Conflict, "there is no such draft to table; nothing was done");
        return Err(failure.next("comity proposal list"));
    }
    let requested = RequestedSet::table(&node, &proposals).await.map_err(|error| set_refused("proposals", error))?;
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

async fn table_one(session: &mut Session<'_>, id: RecordId, amends: Option<EntryId>) -> Result<(), Failure> {
    let node = session.node().await?;
    let record = get(&node, id).await?;
    let amends = amends.or_else(|| record.amends.clone());
    let motion = match amends.clone() {
        None => Motion::List { proposal: id },
        Some(entry) => Motion::Amend { entry, proposal: id },
    };
    let approval = Record::table(&node, id, record.etag, amends.as_ref()).await.map_err(|e| asked(id).refused(e))?;
    let text = record.own_proposal().map(|proposal| proposal.public_part());
    let is_asked = |command: &Command| text.as_ref().is_ok_and(|text| approval.tables_proposal(command, &motion, text));
    approve::deferred(session, &node, approval.clone(), is_asked).await
}

/// A proposal, and its version if it is known.
type Named = (RecordId, Option<VersionId>);

async fn proposals(node: &Node, title: String) -> Result<Vec<Record>, Failure> {
    let listed = Record::list(node, &RecordFilter { title, ..RecordFilter::of_kind(KIND) }, FETCHED_MAX).await;
    Ok(listed.map_err(|error| set_refused("proposals", error))?.0)
}

/// Oldest first.
async fn drafts(node: &Node, title: String) -> Result<Vec<Named>, Failure> {
    let is_draft =
        |record: &Record| matches!(record.state, RecordState::Draft | RecordState::Shared) && record.ballot.is_none();
    Ok(proposals(node, title).await?.into_iter().rev().filter(is_draft).map(|it| (it.id, Some(it.etag))).collect())
}

/// Those that a filter may take, in the same order.
async fn taken_along(node: &Node, mut proposals: Vec<Named>, session: &mut Session<'_>) -> Result<Vec<Named>, Failure> {
    let ids: Vec<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    let mut drafts = Draft::list(node, &ids).await.map_err(|error| set_refused("proposals", error))?;
    filtered_drafts::leave_out(&mut drafts, session);
    let taken: BTreeSet<RecordId> = drafts.iter().map(|draft| draft.id).collect();
    proposals.retain(|(id, _)| taken.contains(id));
    Ok(proposals)
}

/// Completes the ids of which a file has only the beginning, from one list of all proposals.
async fn whole_ids(node: &Node, ids: Vec<Result<RecordId, String>>) -> Result<Vec<RecordId>, Failure> {
    let known = if ids.iter().any(Result::is_err) { proposals(node, String::new()).await? } else { Vec::new() };
    // By the last part of the id, which is what every short form ends with.
    let last_part = |id: &str| id.rsplit('-').next().unwrap_or_default().to_owned();
    let known: BTreeMap<String, RecordId> = known.iter().map(|it| (last_part(&it.id.to_string()), it.id)).collect();
    let find = |short: String| {
        let digits = last_part(&short);
        let near = known.range(digits.clone()..).take_while(|(key, _)| key.starts_with(&digits));
        let found: Vec<RecordId> = near.map(|(_, id)| *id).filter(|id| is_short_for(&short, &id.to_string())).collect();
        match found.as_slice() {
            [id] => Ok(*id),
            [] => {
                let message = format!("{short}: there is no proposal whose id begins with this, or you may not see it");
                Err(Failure::new(Exit::NotFound, message).next("comity proposal list"))
            }
            _ => Err(Failure::usage(format!("{short} is the beginning of several ids: write more of it"))),
        }
    };
    ids.into_iter().map(|id| id.or_else(find)).collect()
}

/// Removes duplicates and exceptions.
///
/// INVARIANT: an exception that removes nothing is refused, because it may be a typing error.
fn without(mut proposals: Vec<Named>, except: &[RecordId]) -> Result<Vec<Named>, Failure> {
    let all: BTreeSet<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    if let Some(unknown) = except.iter().find(|id| !all.contains(id)) {
        let message = format!("--except {unknown}: it is not among these proposals; nothing was done");
        return Err(Failure::usage(message).next("comity proposal list"));
    }
    let mut taken: BTreeSet<RecordId> = except.iter().copied().collect();
    proposals.retain(|(id, _)| taken.insert(*id));
    Ok(proposals)
}
