//! Which proposals a command is for: those that are named, those in a file, or all drafts.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use comity_client::Node;
use comity_client::answer::{Record, RecordFilter, RecordState};
use comity_core::{RecordId, RecordKind, VersionId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::ensure_kind;
use crate::approvals::batches::set_refused;
use crate::connection::session::Session;
use crate::input::short_ids::{is_short_for, short_form};
use crate::input::{id_file, typed};

const KIND: RecordKind = RecordKind::Proposal;
/// The most proposals that are fetched.
const FETCHED_MAX: usize = 100_000;

#[derive(Debug, Clone, Args)]
pub(crate) struct ChosenProposals {
    /// The proposals
    #[arg(value_name = "ID", required_unless_present_any = ["file", "all_drafts"], conflicts_with_all = ["file", "all_drafts"])]
    ids: Vec<RecordId>,
    /// The proposals in this file, one id on each line; `-` reads stdin
    #[arg(short, long, value_name = "FILE", conflicts_with = "all_drafts")]
    file: Option<String>,
    /// All of this member's proposals that were never tabled, also shared ones; those that must be chosen by their id are
    /// named and left out
    #[arg(long)]
    pub(super) all_drafts: bool,
    /// With --all-drafts: only those with this text in their title
    #[arg(long, value_name = "TEXT", conflicts_with_all = ["ids", "file"])]
    title: Option<String>,
    /// Without these proposals
    #[arg(long, value_name = "ID", value_delimiter = ',')]
    except: Vec<RecordId>,
}

impl ChosenProposals {
    pub(super) fn only_one(&self) -> Result<Option<RecordId>, Failure> {
        self.ids.iter().try_for_each(|id| ensure_kind(KIND, *id))?;
        Ok(self.ids.first().copied().filter(|_| self.ids.len() == 1 && self.except.is_empty()))
    }

    pub(super) async fn resolve(self, session: &mut Session<'_>) -> Result<(Node, Vec<ProposalArgument>), Failure> {
        let is_id = |cell: &str| typed::record(cell).map(Ok).ok().or_else(|| short_form(cell).map(Err));
        let in_file = self.file.as_ref().map(|file| id_file::read(file, "a proposal's id", is_id)).transpose()?;
        let node = session.node_for_long().await?;
        session.output.working("checking each proposal");
        let named = match in_file {
            Some(ids) => whole_ids(&node, ids).await?.into_iter().map(|id| (id, None)).collect(),
            None if self.all_drafts => drafts(&node, self.title.unwrap_or_default()).await?,
            None => self.ids.into_iter().map(|id| (id, None)).collect(),
        };
        Ok((node, without(named, &self.except)?))
    }
}

/// A proposal, and its version if it is known.
pub(super) type ProposalArgument = (RecordId, Option<VersionId>);

pub(super) async fn proposals(node: &Node, title: String) -> Result<Vec<Record>, Failure> {
    let listed = Record::list(node, &RecordFilter { title, ..RecordFilter::of_kind(KIND) }, FETCHED_MAX).await;
    Ok(listed.map_err(|error| set_refused("proposals", error))?.0)
}

/// The drafts with this title, the oldest first.
async fn drafts(node: &Node, title: String) -> Result<Vec<ProposalArgument>, Failure> {
    let is_draft =
        |record: &Record| matches!(record.state, RecordState::Draft | RecordState::Shared) && record.ballot.is_none();
    Ok(proposals(node, title).await?.into_iter().rev().filter(is_draft).map(|it| (it.id, Some(it.etag))).collect())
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
fn without(mut proposals: Vec<ProposalArgument>, except: &[RecordId]) -> Result<Vec<ProposalArgument>, Failure> {
    let all: BTreeSet<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    if let Some(unknown) = except.iter().find(|id| !all.contains(id)) {
        let message = format!("--except {unknown}: it is not among these proposals; nothing was done");
        return Err(Failure::usage(message).next("comity proposal list"));
    }
    let mut taken: BTreeSet<RecordId> = except.iter().copied().collect();
    proposals.retain(|(id, _)| taken.insert(*id));
    Ok(proposals)
}
