//! One vote on many ballots, and the objection to, acknowledgement or withdrawal of many.

use std::collections::BTreeSet;

use comity_client::answer::{AcknowledgeError, AcknowledgeResult, Ballot, OpenBallots, RequestedBatch};
use comity_client::{BallotAction, signing};
use comity_core::counted;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{BallotId, Choice, Command};
use comity_core::messages::reason::Reason;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Style, table};

use super::selection::BallotSelection;
use crate::approvals::approve;
use crate::approvals::batches::{left_out_table, name_in_cell, set_refused};
use crate::connection::client_errors::{Explain as _, Explained as _};
use crate::connection::session::Session;
use crate::connection::wire;

/// The vote that is cast on each ballot.
#[derive(Debug)]
pub(super) struct Vote {
    pub(super) choice: Choice,
    pub(super) reason: String,
    pub(super) correct: bool,
}

pub(super) async fn vote(
    session: &mut Session<'_>,
    chosen: &BallotSelection,
    vote: Vote,
    yes: bool,
) -> Result<(), Failure> {
    let Vote { choice, reason, correct } = vote;
    let node = session.node_for_long().await?;
    session.output.working("reading the open ballots");
    let open = OpenBallots::get(&node).await.map_err(|error| set_refused("ballots", error))?;
    let has_voted = |ballot: &Ballot| !correct && ballot.vote_of(node.member()).is_some();
    let (ids, dropped) = chosen.ids(&open, has_voted)?;
    if dropped > 0 {
        session.output.note(&format!(
            "left out: {} on which this member has voted already, or of another kind",
            counted(dropped, "ballot")
        ));
    }
    let ballots: Vec<&Ballot> = ids.iter().filter_map(|id| open.find(id)).collect();
    let ended =
        ballots.iter().filter(|it| it.silence.is_some() && it.class() == Some(chosen.class) && !has_voted(it)).count();
    if choice == Choice::No && ended > 0 {
        let ballots = counted(ended, "ballot");
        session.confirm(
            &format!("silence decides {ballots}: a no objects to each and ends it, which cannot be undone"),
            "no",
            yes,
        )?;
    }
    session.output.working("checking each ballot");
    let requested =
        RequestedBatch::vote(&node, (&ids, chosen.class), chosen.is_filter(), choice, &reason, correct).await;
    let requested = requested.map_err(|error| set_refused("votes", error))?;
    let asked: BTreeSet<BallotId> = ballots.iter().map(|ballot| ballot.id).collect();
    let action = BallotAction::Vote { choice, reason, correct };
    let is_asked =
        |command: &Command| command.ballot().is_some_and(|id| asked.contains(&id) && action.matches(command, id));
    approve::deferred_set(session, &node, requested, is_asked).await
}

pub(super) async fn object(
    session: &mut Session<'_>,
    chosen: &BallotSelection,
    reason: String,
    yes: bool,
) -> Result<(), Failure> {
    if chosen.class != BallotClass::Delistings {
        return Err(Failure::usage("only delistings are objected to together: add --delistings")
            .next("to object to many listings:  comity ballot vote --all-open no --reason TEXT"));
    }
    let node = session.node_for_long().await?;
    session.output.working("reading the open ballots");
    let open = OpenBallots::get(&node).await.map_err(|error| set_refused("ballots", error))?;
    let (ids, _) = chosen.ids(&open, |ballot| ballot.silence.is_none())?;
    let ballots = ids.iter().filter_map(|id| open.find(id)).filter(|it| it.class() == Some(chosen.class));
    let (asked, others): (Vec<&Ballot>, Vec<&Ballot>) = ballots.partition(|it| it.silence.is_some());
    if !others.is_empty() {
        let others = counted(others.len(), "delisting");
        session
            .output
            .note(&format!("to keep the entries of {others} that take votes:  comity ballot vote --delistings no"));
    }
    if !asked.is_empty() {
        let what = format!("the objections end {}, which cannot be undone", counted(asked.len(), "delisting"));
        session.confirm(&what, "object", yes)?;
    }
    let requested =
        RequestedBatch::object(&node, &ids, &reason).await.map_err(|error| set_refused("objections", error))?;
    let action = BallotAction::Object { reason };
    let is_asked = |command: &Command| asked.iter().any(|ballot| action.matches(command, ballot.id));
    approve::deferred_set(session, &node, requested, is_asked).await
}

pub(super) async fn withdraw(session: &mut Session<'_>, chosen: BallotSelection, yes: bool) -> Result<(), Failure> {
    let node = session.node_for_long().await?;
    session.output.working("reading the open ballots");
    let open = OpenBallots::get(&node).await.map_err(|error| set_refused("ballots", error))?;
    let (class, (ids, _)) = (chosen.class, chosen.by_default_from(node.member()).ids(&open, |_| false)?);
    let what = match class {
        BallotClass::Listings => "listings and amendments will be withdrawn with their proposals",
        BallotClass::Delistings => "delistings will be withdrawn",
    };
    let what = format!("of {}, the {what}, which cannot be undone", counted(ids.len(), "ballot"));
    session.confirm(&what, "withdraw", yes)?;
    let requested =
        RequestedBatch::withdraw(&node, &ids, class).await.map_err(|error| set_refused("withdrawals", error))?;
    let asked: BTreeSet<BallotId> = ids.iter().filter_map(|id| open.find(id)).map(|ballot| ballot.id).collect();
    let is_asked = |command: &Command| matches!(command, Command::Withdraw(it) if asked.contains(&it.ballot));
    approve::deferred_set(session, &node, requested, is_asked).await
}

pub(super) async fn acknowledge(session: &mut Session<'_>, chosen: &BallotSelection, yes: bool) -> Result<(), Failure> {
    let node = session.node_for_long().await?;
    let refused = |error| set_refused("acknowledgements", error);
    session.output.working("reading the open ballots");
    let open = OpenBallots::get(&node).await.map_err(refused)?;
    let is_needless =
        |ballot: &Ballot| ballot.silence.as_ref().is_none_or(|it| it.acknowledgement_of(node.member()).is_some());
    let (ids, dropped) = chosen.ids(&open, is_needless)?;
    if dropped > 0 {
        session.output.note(&format!(
            "left out: {} acknowledged already, decided by votes, or of another kind",
            counted(dropped, "ballot")
        ));
    }
    session.output.working("acknowledging");
    let answer = match (AcknowledgeResult::send(&node, &ids, chosen.class).await, node.signing_key()) {
        // Only the node knows whether the member requires personal signatures.
        (Err(error), Some(path)) if error.reason() == Some(Reason::SignatureMissing) => {
            let key = signing::load(path).explained()?;
            let id = signing::key_id(&key);
            if session.output.can_ask() && !yes {
                let listings: Vec<&Ballot> =
                    ids.iter().filter_map(|id| open.find(id)).filter(|it| it.class() == Some(chosen.class)).collect();
                let rows = listings.iter().map(|it| row(&it.subject, &it.id.to_string(), &open)).collect();
                let list = table(&session.output.style(), &["NAME", "BALLOT", "KIND", "PROPOSER"], rows);
                session.output.note(&list);
                session.confirm(
                    &format!("your key {id} will sign {}", counted(listings.len(), "acknowledgement")),
                    "sign",
                    false,
                )?;
            } else {
                session.output.note(&format!("signing with key {id}: each acknowledgement, checked against its text"));
            }
            session.output.working("acknowledging");
            AcknowledgeResult::send_signed(&node, &ids, chosen.class, &key).await.map_err(|error| match error {
                AcknowledgeError::Call(error) => refused(error),
                AcknowledgeError::Wrong(error) => error.explain(),
                AcknowledgeError::Random(error) => error.explain(),
            })?
        }
        (answer, _) => answer.map_err(refused)?,
    };
    session.output.show(&answer, |style| acknowledged_page(style, &answer, &open))?;
    if answer.acknowledged.is_empty() {
        return Err(Failure::new(Exit::Conflict, "everything was left out, so nothing was acknowledged"));
    }
    session
        .output
        .note("without a hold or an objection, this member now consents by silence\nnext:  comity ballot show BALLOT");
    Ok(())
}

fn row(name: &str, id: &str, open: &OpenBallots) -> Vec<String> {
    let about = open.find(id).map(|it| [it.kind.to_string(), it.proposer.to_string()]).unwrap_or_default();
    [name_in_cell(name), wire::digits(id)].into_iter().chain(about).collect()
}

fn acknowledged_page(style: &Style, answer: &AcknowledgeResult, open: &OpenBallots) -> String {
    let rows = answer.acknowledged.iter().map(|item| row(&item.name, &item.id.to_string(), open));
    let (done, left_out) = (answer.acknowledged.len(), answer.left_out.len());
    let parts = [
        (done > 0).then(|| table(style, &["ACKNOWLEDGED", "BALLOT", "KIND", "PROPOSER"], rows.collect())),
        (left_out > 0).then(|| left_out_table(style, &answer.left_out)),
        Some(format!("{} acknowledged, {left_out} left out", counted(done, "ballot"))),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join("\n\n")
}
