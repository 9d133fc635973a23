//! Stored states: a newcomer begins at that of its invitation, and a node that fetches commands stores its own.

use std::sync::Arc;

use comity_consensus::ConsensusConfig;
use comity_core::list::{ListState, SEGMENT_COMMANDS};
use comity_core::testing::{History, member};
use comity_core::{Timestamp, sha256};
use comity_proto::v1;
use comity_testkit::wait_until;
use tonic_types::StatusExt as _;

use crate::support::fake::{Fake, Speaker};
use crate::support::{World, heads};

/// A segment of attestations and some more, and the list after the segment.
fn aged(world: &World) -> (History, Arc<ListState>) {
    let (mut history, mut state) = (History::new(world.federation.clone()), None);
    let (voters, created) = (world.federation.voters(), history.state.list_time().as_micros());
    for (serial, who) in (1..=SEGMENT_COMMANDS + 10).zip(voters.iter().cycle()) {
        let time = Timestamp::from_micros(created + serial as i64 * 600_000_000).unwrap();
        history.accept(&world.federation.attest(*who, time, serial));
        if history.state.is_state_due() {
            state = Some(Arc::new(history.state.clone()));
        }
    }
    (history, state.unwrap())
}

/// Offers FR a snapshot as DE until it is installed. Returns the reason if it is refused.
async fn offer(world: &World, history: &History) -> Option<String> {
    let mut speaker = Speaker::new(world, member("DE"), member("FR"));
    loop {
        let message = speaker.offer(history, 9, 10_000);
        match speaker.client.install_snapshot(message).await.map(|answer| answer.into_inner().result) {
            Ok(Some(v1::install_snapshot_response::Result::Vote(_))) => return None,
            Ok(_) => {}
            Err(status) => return Some(status.get_details_error_info().map_or(status.to_string(), |info| info.reason)),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomer_begins_at_the_state_of_its_invitation_and_restarts_from_it() {
    let world = World::edited(3, |genesis| genesis.rules_version = 3);
    let (history, state) = aged(&world);
    let fake = Fake::default();
    let serving = world.serve(member("DE"), fake.clone());
    let config = world.config(member("FR"), Arc::clone(&world.federation.genesis));
    let node = world.run(ConsensusConfig { start_state: Some(Arc::clone(&state)), ..config }).await.unwrap();

    // A leader cannot take it back before the state, or into another history.
    let mut stale = History::new(world.federation.clone());
    stale.accept(&history.accepted[0]);
    fake.tell(|told| told.leaves = stale.accepted.clone());
    assert_eq!(offer(&world, &stale).await.as_deref(), Some("SNAPSHOT_NOT_PULLED"));
    let mut other = history.clone();
    other.table(member("DE"));
    other.accepted.swap(0, 1);
    fake.tell(|told| told.leaves = other.accepted.clone());
    assert_eq!(offer(&world, &other).await.as_deref(), Some("SNAPSHOT_OTHER_HISTORY"));
    assert!(node.consensus.states().borrow().is_empty());

    fake.tell(|told| told.leaves = history.accepted.clone());
    fake.asked();
    assert_eq!(offer(&world, &history).await, None);
    // Without a leader, the node also asks for the commands after its invitation.
    let asked = fake.asked();
    assert!(asked.contains(&SEGMENT_COMMANDS), "{asked:?}");
    assert_eq!(node.consensus.read(heads), heads(&history.state));

    // It needs neither the invitation nor another node for a restart.
    drop(serving);
    node.kill();
    let node = world.start(member("FR")).await;
    assert_eq!(node.consensus.read(heads), heads(&history.state));
    assert_eq!(node.consensus.state_bytes(SEGMENT_COMMANDS).await, state.to_state_bytes());
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_that_the_leader_lacks_come_from_another_node_and_their_state_is_stored() {
    let world = World::new(3);
    let (history, state) = aged(&world);
    let complete = Fake::default();
    complete.tell(|told| told.leaves = history.accepted.clone());
    let _serving = (world.serve(member("DE"), Fake::default()), world.serve(member("CA"), complete));
    let node = world.start(member("FR")).await;
    assert_eq!(offer(&world, &history).await, None);
    assert_eq!(node.consensus.read(heads), heads(&history.state));
    let bytes = state.to_state_bytes().unwrap();
    let stored = node.consensus.states().borrow().clone();
    assert_eq!(Vec::from_iter(stored.iter().map(|state| state.digest.0)), [sha256(&bytes)]);

    // The kept state is rebuilt while the node runs.
    node.consensus.keep_state(SEGMENT_COMMANDS).await.unwrap();
    std::fs::write(world.folder(member("FR")).join("states/000000004096.gz"), b"damaged").unwrap();
    assert_eq!(node.consensus.state_bytes(SEGMENT_COMMANDS).await, None);
    assert_eq!(wait_until("the state", async || node.consensus.state_bytes(SEGMENT_COMMANDS).await).await, bytes);
}
