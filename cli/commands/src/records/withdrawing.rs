//! `proposal withdraw`: one proposal, or many drafts.

use std::collections::BTreeMap;

use comity_client::answer::{Record, RecordChange};
use comity_core::{RecordId, RecordKind, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::member_codes::in_cell;
use comity_offline::page::{Style, table};

use super::call_context;
use super::proposal_selection::{ChosenProposals, proposals};
use super::view::{RecordsView, title};
use crate::connection::session::Session;

pub(super) async fn withdraw(session: &mut Session<'_>, chosen: ChosenProposals, yes: bool) -> Result<(), Failure> {
    if let Some(id) = chosen.only_one()? {
        return super::withdraw(session, RecordKind::Proposal, id, yes).await;
    }
    let (is_filter, (node, named)) = (chosen.all_drafts, chosen.resolve(session).await?);
    let mut known: BTreeMap<RecordId, Record> =
        proposals(&node, String::new()).await?.into_iter().map(|it| (it.id, it)).collect();
    let mut drafts = Vec::new();
    for (id, _) in named {
        let why = match known.remove(&id).filter(|it| it.originator == node.member()) {
            None => "this member has no such proposal, or you may not see it",
            Some(it) if it.is_withdrawn_or_recalled() => "it is withdrawn or recalled already",
            Some(it) if it.ballot.is_some() => {
                "it was tabled. Withdraw it alone, or while its ballot is open with  comity ballot withdraw"
            }
            Some(it) if is_filter && it.author != node.caller().to_string() => {
                "somebody else drafted it. To include it, name it by its id"
            }
            Some(draft) => {
                drafts.push(draft);
                continue;
            }
        };
        session.output.note(&format!("left out: {id}: {why}"));
    }
    if drafts.is_empty() {
        return Err(
            Failure::new(Exit::Conflict, "there is no such draft; nothing was done").next("comity proposal list")
        );
    }
    let style = session.output.style();
    session.output.note(&rows(&style, &drafts));
    for draft in drafts.iter().filter(|draft| draft.held_by.iter().any(|holder| holder.is_lost_version)) {
        let whole = Record::get(&node, draft.id).await.map_err(|error| call_context(draft.id).refused(error))?;
        crate::approvals::approve::warnings::caution(session, &whole.last_copies_ended());
    }
    session.confirm(
        &format!("{} will be withdrawn, which cannot be undone", counted(drafts.len(), "draft")),
        "withdraw",
        yes,
    )?;
    session.output.working("withdrawing");
    let (mut view, mut ended) = (RecordsView { records: Vec::new() }, Ok(()));
    for Record { id, etag, .. } in &drafts {
        match Record::withdraw(&node, *id, *etag).await {
            Ok(RecordChange::Done(record)) => {
                if !record.all_shares.is_empty() || !record.held_by.is_empty() {
                    let withdrawn = Record::get_with_grants(&node, *id).await;
                    crate::approvals::approve::warnings::caution(
                        session,
                        &withdrawn.map(|it| it.grants).unwrap_or_default(),
                    );
                }
                view.records.push(*record);
            }
            Ok(RecordChange::Pending(approval)) => {
                session.output.note(&format!("{id} was tabled meanwhile, and waits for approval {}", approval.id))
            }
            Err(error) => {
                ended = Err(call_context(*id).refused(error).next("repeat this for the rest"));
                break;
            }
        }
    }
    session
        .output
        .show(&view, |_| format!("{} of {} withdrawn", view.records.len(), counted(drafts.len(), "draft")))?;
    ended
}

fn rows(style: &Style, drafts: &[Record]) -> String {
    let rows = drafts.iter().map(|it| vec![title(&it.title), it.id.to_string(), in_cell(&it.readers())]);
    table(style, &["TITLE", "ID", "SHARED WITH"], rows.collect())
}
