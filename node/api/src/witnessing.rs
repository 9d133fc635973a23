//! Gets this node's access log cosigned. Other members are asked for their heads of it before anything is served, and are
//! offered a head at fixed intervals while it grows.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{AppError, Node, ServingState};
use comity_core::MemberId;
use comity_core::audit::access::witness::OpeningLeaf;
use comity_core::members::roster::Voter;
use comity_core::messages::peer_problem::WitnessProblem;
use comity_core::messages::warning::Warning;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use comity_proto::v1::witness_service_client::WitnessServiceClient;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tonic::transport::Channel;
use tonic::{Request, Status};
use tonic_types::StatusExt as _;

use crate::head_comparison::compare_in_turns;

/// How long one member may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// How many checkpoint intervals routine leaves wait for a new head, and the longest wait. Calls are counted for a quarter
/// of an hour before that, by default, so they are cosigned within an hour.
const ROUTINE_INTERVALS: u32 = 45;
const ROUTINE_WAIT_MAX: Duration = Duration::from_secs(45 * 60);
/// How many checkpoint intervals pass between two comparisons with all other witnesses.
const COMPARISON_INTERVALS: u32 = 5;
/// The first and the longest pause before members that have not answered are asked again.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(5);
/// How often a head is offered to a member that names another previous head than expected.
const TRIES: usize = 3;

/// Asks the other members for their heads of this node's log until it may serve. The remaining members' heads are checked
/// later.
///
/// # Errors
/// The log cannot be read.
pub async fn confirm_log(node: &Arc<Node>) -> Result<(), AppError> {
    let mut state = node.rollback_check.watch_serving_state();
    let mut pause = PAUSE_MIN;
    loop {
        node.rollback_check.decide_serving_state().await?;
        let now = state.borrow_and_update().clone();
        if now == ServingState::Serving {
            return Ok(());
        }
        ask_unheard(node).await;
        node.rollback_check.decide_serving_state().await?;
        let now = state.borrow_and_update().clone();
        // Warn only at the longest pause: the nodes of a new federation find each other before that.
        let lacks =
            (pause == PAUSE_MAX && matches!(now, ServingState::Waiting { .. })).then(|| lacks_roster(node)).flatten();
        node.monitor.note_setting("roster", lacks);
        if now == ServingState::Serving {
            return Ok(());
        }
        tokio::select! {
            () = tokio::time::sleep(pause) => pause = (pause * 2).min(PAUSE_MAX),
            _ = state.changed() => {}
        }
    }
}

/// After an unconfirmed start, keeps asking until enough members have answered.
pub async fn retry_log_confirmation(node: Arc<Node>, shutdown: CancellationToken) {
    while node.rollback_check.unconfirmed().is_some() {
        let asked = async {
            ask_unheard(&node).await;
            if let Err(error) = node.rollback_check.decide_serving_state().await {
                tracing::error!(%error, "whether the access log is confirmed is not known");
            }
            tokio::time::sleep(PAUSE_MAX).await;
        };
        tokio::select! {
            () = asked => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// A warning for a node that cannot reach the others, perhaps because its roster is older than their keys or addresses.
fn lacks_roster(node: &Node) -> Option<Warning> {
    let is_founding = node.members.roster(|roster| roster.version()) == 0;
    let members = node.rollback_check.unheard_witnesses();
    match is_founding {
        _ if members.is_empty() => None,
        true => Some(Warning::RosterOfGenesis { members }),
        false => Some(Warning::RosterMayBeOld { members }),
    }
}

async fn ask_unheard(node: &Arc<Node>) {
    ask(node, node.rollback_check.unheard_witnesses()).await;
}

/// Asks members for their heads of this node's log.
async fn ask(node: &Arc<Node>, members: Vec<MemberId>) {
    let mut answers = JoinSet::new();
    for member in members {
        let channel = node.agreed_list.consensus().channel(member);
        let request = v1::GetWitnessedRequest { federation: node.members.genesis().federation().0.to_vec() };
        answers.spawn(async move {
            let answer = async { client(channel)?.get_witnessed(with_timeout(request)).await };
            (member, answer.await)
        });
    }
    while let Some(answer) = answers.join_next().await {
        let Ok((member, answer)) = answer else { continue };
        let heard = match answer {
            Ok(answer) => hear(node, member, answer.into_inner()).await.map_err(not_processed),
            Err(status) => Err(problem(&status)),
        };
        if let Err(problem) = heard
            && node.rollback_check.note_witness_problem(member, problem.clone())
        {
            tracing::warn!(%member, %problem, "did not report how much of the access log it has seen");
        }
    }
}

async fn hear(node: &Arc<Node>, member: MemberId, answer: v1::GetWitnessedResponse) -> Result<(), AppError> {
    node.rollback_check.note_older_heads(member, &answer.older)?;
    node.rollback_check.note_witness_heads(member, answer.notes).await
}

/// Has this node's log cosigned while it grows, and compares the logs of others, until shutdown. `every` is the
/// checkpoint interval.
pub async fn witness_forever(node: Arc<Node>, every: Duration, shutdown: CancellationToken) {
    tokio::select! {
        () = offer_at_intervals(&node, every) => {}
        () = compare_in_turns(&node, every * COMPARISON_INTERVALS) => {}
        () = shutdown.cancelled() => {}
    }
}

/// Never returns.
async fn offer_at_intervals(node: &Arc<Node>, every: Duration) {
    // Start soon, to get the leaves from before a crash cosigned.
    tokio::time::sleep(Duration::from_secs(1).min(every)).await;
    let mut last: Option<(u64, Instant)> = None;
    loop {
        let (listed, now) = (node.access_log.listed_leaves().await, Instant::now());
        let head = last.map_or(Head::Current, |(before, at)| Head::due(listed > before, now - at, every));
        match offer(node, head).await {
            Ok(_) if head == Head::Current => last = Some((listed, now)),
            Ok(_) => {}
            Err(error) => tracing::error!(%error, "no countersigned checkpoint of the access log"),
        }
        tokio::time::sleep(every).await;
    }
}

/// Which head is offered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Head {
    /// The log as it is now.
    Current,
    /// The one that was signed last. If all have cosigned it, nobody is called.
    Last,
}

impl Head {
    /// `age` is the time since the current head was last offered.
    fn due(has_listed_leaves: bool, age: Duration, every: Duration) -> Self {
        let routine_wait = (every * ROUTINE_INTERVALS).min(ROUTINE_WAIT_MAX);
        if has_listed_leaves || age + every > routine_wait { Self::Current } else { Self::Last }
    }
}

/// Signs a head and offers it to the witnesses, but waits for one timeout at most. Later cosignatures are still stored.
///
/// # Errors
/// The log cannot be read or written.
pub async fn offer_head_with_timeout(node: &Arc<Node>) -> Result<SignedCheckpoint, AppError> {
    let round = Arc::clone(node);
    let round = tokio::spawn(async move { offer(&round, Head::Current).await });
    match tokio::time::timeout(ANSWER_TIMEOUT, round).await {
        Ok(Ok(offered)) => offered,
        Ok(Err(_)) | Err(_) => node.access_log.access_checkpoint().await,
    }
}

/// Offers a head to the members that have not cosigned it yet. Returns it with the received cosignatures.
///
/// # Errors
/// The log cannot be read or written.
async fn offer(node: &Arc<Node>, head: Head) -> Result<SignedCheckpoint, AppError> {
    let Some(_turn) = node.rollback_check.lock_offering().await else {
        return node.access_log.access_checkpoint().await;
    };
    let mut note = match head {
        Head::Current => node.rollback_check.head_to_offer().await?,
        Head::Last => node.rollback_check.head_to_offer_again().await?,
    };
    let before = note.signature_count();
    let cosigned = node.rollback_check.cosigners_of(&note);
    let mut asked = node.access_log.witnesses();
    asked.retain(|member, _| !cosigned.contains(member));
    // A witness that cannot check a restored log relies on the others' cosignatures, so offer it again with those.
    while !asked.is_empty() {
        let known = note.signature_count();
        let refused = offer_round(node, &mut note, &asked).await;
        asked.retain(|member, _| refused.contains(member));
        if note.signature_count() == known {
            break;
        }
    }
    if note.signature_count() > before {
        node.rollback_check.keep_cosigned(note.clone()).await?;
    }
    Ok(note)
}

/// Offers a head to members and adds their cosignatures to it. Returns those that refused.
async fn offer_round(
    node: &Arc<Node>,
    note: &mut SignedCheckpoint,
    members: &BTreeMap<MemberId, Voter>,
) -> Vec<MemberId> {
    let mut answers = JoinSet::new();
    for (member, voter) in members {
        let (node, note, member, voter) = (Arc::clone(node), note.clone(), *member, voter.clone());
        answers.spawn(async move { (member, offer_to(&node, member, &voter, note).await) });
    }
    let mut refused = Vec::new();
    while let Some(answer) = answers.join_next().await {
        let Ok((member, answer)) = answer else { continue };
        let problem = match answer {
            Ok(cosigned) => {
                note.merge(&cosigned);
                continue;
            }
            Err(CosignFailure::Refused(problem)) => {
                refused.push(member);
                problem
            }
            Err(CosignFailure::Failed(problem)) => problem,
        };
        if node.rollback_check.note_witness_problem(member, problem.clone()) {
            tracing::warn!(%member, %problem, "did not countersign the access log");
        }
    }
    refused
}

/// Why a member's cosignature did not come.
enum CosignFailure {
    /// The member refused.
    Refused(WitnessProblem),
    /// It did not answer, or could not be asked.
    Failed(WitnessProblem),
}

impl From<WitnessProblem> for CosignFailure {
    fn from(problem: WitnessProblem) -> Self {
        Self::Failed(problem)
    }
}

async fn offer_to(
    node: &Arc<Node>,
    member: MemberId,
    voter: &Voter,
    mut note: SignedCheckpoint,
) -> Result<SignedCheckpoint, CosignFailure> {
    let mut named = None;
    for _ in 0..TRIES {
        let offer = node.rollback_check.offer_to(member, &note, named.take()).await.map_err(not_processed)?;
        let request = v1::AddCheckpointRequest {
            federation: node.members.genesis().federation().0.to_vec(),
            note: offer.note.to_bytes(),
            old_size: offer.old_size,
            consistency: hashes(offer.consistency),
            openings: offer.openings.into_iter().map(opening).collect(),
        };
        let channel = node.agreed_list.consensus().channel(member);
        let answer = async { client(channel)?.add_checkpoint(with_timeout(request)).await };
        let answer = answer.await.map_err(|status| problem(&status))?.into_inner();
        if !answer.cosigned.is_empty() {
            let taken = node.rollback_check.take_cosignature(member, voter, &mut note, &answer.cosigned);
            return taken
                .map(|()| note)
                .map_err(|e| WitnessProblem::InvalidCosignature { cause: e.to_string() }.into());
        }
        if answer.known.is_empty() {
            // The witness has no conflicting head itself. So another witness has a different head of this size, or an
            // incarnation is undeclared.
            return Err(CosignFailure::Refused(WitnessProblem::OtherHistory));
        }
        named = SignedCheckpoint::from_bytes(&answer.known).ok().map(|known| known.checkpoint);
        node.rollback_check.note_witness_heads(member, vec![answer.known]).await.map_err(not_processed)?;
        if node.rollback_check.serving_state() != ServingState::Serving {
            // Fetch its earlier heads, which show how much of the log is not lost.
            ask(node, vec![member]).await;
            return Err(WitnessProblem::SawMissingLeaves.into());
        }
    }
    Err(CosignFailure::Refused(WitnessProblem::NotCosigned))
}

fn opening(opening: OpeningLeaf) -> v1::AccessLogOpening {
    let leaf = v1::AccessLeaf {
        leaf: opening.n,
        salt: opening.leaf.salt.0.to_vec(),
        record: opening.leaf.record,
        annex: opening.leaf.annex,
        ..Default::default()
    };
    v1::AccessLogOpening { leaf: Some(leaf), inclusion: hashes(opening.inclusion) }
}

fn hashes(hashes: Vec<Hex32>) -> Vec<Vec<u8>> {
    hashes.into_iter().map(|hash| hash.0.to_vec()).collect()
}

fn client(channel: Option<Channel>) -> Result<WitnessServiceClient<Channel>, Status> {
    channel.map(WitnessServiceClient::new).ok_or_else(|| Status::unavailable("no way to it is known"))
}

fn with_timeout<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(ANSWER_TIMEOUT);
    request
}

/// Describes a failure for the administrator: its reason if there is one, else its kind.
fn problem(status: &Status) -> WitnessProblem {
    match status.get_details_error_info() {
        Some(info) => WitnessProblem::Refused { reason: info.reason },
        None if comity_consensus::ran_out_of_time(status) => WitnessProblem::NoAnswer,
        // A status from the other node has no source. A status for a broken connection has one.
        None if std::error::Error::source(status).is_some() => WitnessProblem::NoConnection,
        None => WitnessProblem::Refused { reason: format!("{:?}", status.code()) },
    }
}

fn not_processed(error: impl ToString) -> WitnessProblem {
    WitnessProblem::NotProcessed { cause: error.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn routine_leaves_wait_for_45_minutes_at_most_and_others_do_not_wait() {
        let minutes = |count: u64| Duration::from_secs(60 * count);
        assert_eq!(Head::due(true, minutes(1), minutes(1)), Head::Current);
        assert_eq!(Head::due(false, minutes(44), minutes(1)), Head::Last);
        assert_eq!(Head::due(false, minutes(45), minutes(1)), Head::Current);
        assert_eq!(Head::due(false, minutes(30), minutes(30)), Head::Current);
    }

    #[test]
    fn timeouts_and_lost_connections_are_reported_differently() {
        assert_eq!(problem(&Status::from_error(Box::new(tonic::TimeoutExpired(())))), WitnessProblem::NoAnswer);
        let reset = std::io::Error::from(std::io::ErrorKind::ConnectionReset);
        assert_eq!(problem(&Status::from_error(Box::new(reset))), WitnessProblem::NoConnection);
    }
}
