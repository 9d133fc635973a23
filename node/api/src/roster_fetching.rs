//! A recipient's node asks the members' nodes in turn for a newer roster. One that answers honestly is enough, and none is trusted.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_consensus::Consensus;
use comity_core::MemberId;
use comity_core::list::export::{ExportedPublication, RosterProof, UnprovenRoster};
use comity_core::members::roster::{KeptRoster, Roster};
use comity_proto::v1;
use comity_proto::v1::checkpoint_service_client::CheckpointServiceClient;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior};
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::transport::Channel;

use crate::read_consistency::ROSTER_UNCONFIRMED;
use crate::serve::MESSAGE_MAX_BYTES;

/// The time between two calls, each to another member.
const INTERVAL: Duration = Duration::from_secs(2);
/// How long a roster may take to arrive with its proof.
const PROOF_TIMEOUT: Duration = Duration::from_secs(300);
/// The pause for a node whose roster was not proven.
const UNPROVEN_PAUSE: Duration = Duration::from_secs(600);
/// For how long a confirmation counts, beyond the time in which every member has its turn.
const CONFIRMED_FOR: Duration = Duration::from_secs(3);
/// How many members must confirm the roster after a start. One alone could be the member that was expelled.
const CONFIRMATIONS_AT_START: usize = 2;

/// What a member's node has answered.
enum RosterResponse {
    Newer(Arc<KeptRoster>),
    /// It knows that there is no newer roster.
    Confirmed,
    /// It has none to give, or did not answer in time.
    Nothing,
}

/// The answers since the node started.
#[derive(Default)]
struct StartCheck {
    answered: BTreeSet<MemberId>,
    confirming: BTreeSet<MemberId>,
}

impl StartCheck {
    /// Notes how a call to a member has ended. Returns whether enough of the `voters` were asked.
    fn is_done_after(&mut self, member: MemberId, is_confirmed: bool, voters: &[MemberId]) -> bool {
        self.answered.insert(member);
        self.confirming.extend(is_confirmed.then_some(member));
        self.confirming.len() >= CONFIRMATIONS_AT_START || voters.iter().all(|voter| self.answered.contains(voter))
    }
}

/// Puts each newer roster in force that is proven, until shutdown. It does nothing on a member's node.
pub async fn fetch_rosters_forever(node: Arc<Node>, shutdown: CancellationToken) {
    let consensus = node.agreed_list.consensus();
    if !consensus.observes() {
        return;
    }
    // From when on each member may be asked again. The one that has waited longest is next.
    let mut due: BTreeMap<MemberId, Instant> = BTreeMap::new();
    let mut answers = JoinSet::new();
    let mut start_check = StartCheck::default();
    let mut turn = tokio::time::interval(INTERVAL);
    turn.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            _ = turn.tick() => {
                let (version, voters) = consensus.roster(|roster| (roster.version(), Arc::clone(roster.voters())));
                let (now, due_of) = (Instant::now(), |member: &MemberId| due.get(member).copied());
                let next = voters.keys().copied().filter(|member| due_of(member) <= Some(now)).min_by_key(due_of);
                let Some(member) = next else { continue };
                due.insert(member, now + PROOF_TIMEOUT + INTERVAL);
                let Some(channel) = consensus.channel(member) else { continue };
                let fetched = tokio::time::timeout(PROOF_TIMEOUT, fetch(consensus.clone(), channel, version));
                answers.spawn(async move { (member, version, fetched.await.unwrap_or(Ok(RosterResponse::Nothing))) });
            }
            Some(Ok((member, version, answer))) = answers.join_next() => {
                let is_confirmed = matches!(answer, Ok(RosterResponse::Confirmed | RosterResponse::Newer(_)));
                due.insert(member, Instant::now() + take_up(consensus, member, version, answer));
                let voters = consensus.roster(|roster| Vec::from_iter(roster.voters().keys().copied()));
                if is_confirmed {
                    let round = INTERVAL.saturating_mul(u32::try_from(voters.len()).unwrap_or(u32::MAX));
                    consensus.note_roster_confirmed(round + CONFIRMED_FOR);
                }
                if start_check.is_done_after(member, is_confirmed, &voters) {
                    consensus.note_start_checked();
                }
            }
            () = shutdown.cancelled() => return,
        }
    }
}

enum NoRoster {
    Call(Status),
    Unproven(UnprovenRoster),
}

/// Uses the answer to a call that was made with this version in force. Returns the pause before the member is asked again.
fn take_up(
    consensus: &Consensus,
    member: MemberId,
    version: u64,
    answer: Result<RosterResponse, NoRoster>,
) -> Duration {
    match answer {
        // INVARIANT: a roster replaces only the one against which it was proven.
        _ if consensus.roster(Roster::version) != version => {}
        Ok(RosterResponse::Confirmed | RosterResponse::Nothing) => {}
        Ok(RosterResponse::Newer(roster)) => {
            tracing::info!(from = %member, commands = roster.commands(), "a newer member list is in force");
            consensus.remember_roster(roster);
        }
        Err(NoRoster::Call(status)) => tracing::debug!(%member, code = ?status.code(), "sent no member list"),
        Err(NoRoster::Unproven(problem)) => {
            tracing::warn!(%member, %problem, "a newer member list is not verified, and is ignored");
            return UNPROVEN_PAUSE;
        }
    }
    Duration::ZERO
}

/// Only one publication is in memory at a time.
async fn fetch(consensus: Consensus, channel: Channel, known_version: u64) -> Result<RosterResponse, NoRoster> {
    let mut client = CheckpointServiceClient::new(channel).max_decoding_message_size(MESSAGE_MAX_BYTES);
    let request = v1::GetRosterRequest { federation: consensus.genesis().federation().0.to_vec(), known_version };
    let response = client.get_roster(request).await.map_err(NoRoster::Call)?;
    let without_roster = match response.metadata().contains_key(ROSTER_UNCONFIRMED) {
        true => RosterResponse::Nothing,
        false => RosterResponse::Confirmed,
    };
    let mut messages = response.into_inner();
    let Some(first) = messages.message().await.map_err(NoRoster::Call)? else { return Ok(without_roster) };
    let begin =
        move || RosterProof::new(consensus.genesis(), consensus.recipients_roster(), &first.roster, &first.note);
    let mut proof = verifying(begin).await?;
    while let Some(message) = messages.message().await.map_err(NoRoster::Call)? {
        let exported = ExportedPublication { leaf: message.publication, text: None, evidence: message.evidence };
        proof = verifying(move || proof.follow(&exported)).await?;
    }
    proof.finish().map(Arc::new).map(RosterResponse::Newer).map_err(NoRoster::Unproven)
}

async fn verifying(
    step: impl FnOnce() -> Result<RosterProof, UnprovenRoster> + Send + 'static,
) -> Result<RosterProof, NoRoster> {
    let done = tokio::task::spawn_blocking(step).await;
    done.map_err(|error| NoRoster::Call(Status::cancelled(error.to_string())))?.map_err(NoRoster::Unproven)
}
