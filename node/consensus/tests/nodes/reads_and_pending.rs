//! Current reads, the age of the list, and undecided commands.

use std::time::Duration;

use crate::support::fake::{Fake, Speaker, wire};
use crate::support::{Node, World, leader, same_everywhere, start_all};
use comity_consensus::{ReadError, Timing, Tuning};
use comity_core::list::Choice;
use comity_core::testing::member;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use comity_testkit::wait_until;
use tonic::Code;

const A_WHILE: Duration = Duration::from_secs(10);

#[tokio::test(flavor = "multi_thread")]
async fn a_read_after_a_barrier_sees_all_earlier_commands() {
    let world = World::new(3);
    let mut nodes = start_all(&world).await;
    for serial in 1..=15 {
        let from = serial as usize % 3;
        let (tabling, ballot) = world.federation.table(member("FR"), serial);
        nodes[from].consensus.submit(tabling).await.unwrap();
        let reads = &nodes[(from + 1) % 3].consensus;
        reads.read_barrier(A_WHILE).await.unwrap();
        assert!(reads.read(|list| list.ballot(&ballot).is_some()), "{serial}");
        assert!(reads.age_ms().is_some());
    }
    // Also after a change of the leader.
    let leads = leader(&nodes).await;
    nodes.remove(leads).kill();
    let (tabling, ballot) = world.federation.table(member("DE"), 100);
    let ((), submitted) = tokio::join!(
        async { nodes[1].consensus.read_barrier(A_WHILE).await.unwrap() },
        nodes[0].consensus.submit(tabling)
    );
    submitted.unwrap();
    nodes[1].consensus.read_barrier(A_WHILE).await.unwrap();
    assert!(nodes[1].consensus.read(|list| list.ballot(&ballot).is_some()));

    // A minority of the nodes can read the list, says how old it is, and cannot confirm that it is current.
    nodes.remove(0).kill();
    wait_until("nothing is heard", async || nodes[0].consensus.age_ms().is_some_and(|ago| ago > 300)).await;
    let error = nodes[0].consensus.read_barrier(Duration::from_secs(1)).await.unwrap_err();
    assert!(matches!(error, ReadError::NoQuorum { .. }), "{error}");
    assert!(nodes[0].consensus.read(|list| list.ballot(&ballot).is_some()));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_isolated_node_has_no_list_age_and_no_quorum() {
    let world = World::new(3);
    let node = world.start(member("FR")).await;
    assert_eq!(node.consensus.age_ms(), None);
    let error = node.consensus.read_barrier(Duration::from_millis(300)).await.unwrap_err();
    assert!(matches!(error, ReadError::NoQuorum { waited_ms: 300, .. }), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn announced_commands_are_submitted_by_their_receiver() {
    let mut world = World::new(3);
    world.tuning = Tuning { resubmit_ms: 200, ..Tuning::default() };
    let nodes = start_all(&world).await;
    let (tabling, ballot) = world.federation.table(member("FR"), 1);
    nodes[0].consensus.submit(tabling.clone()).await.unwrap();
    same_everywhere(&nodes).await;

    // CA sends its vote only to the node of FR.
    let mut speaker = Speaker::new(&world, member("CA"), member("FR"));
    let vote = world.federation.vote(member("CA"), ballot, Choice::Yes, 2);
    let commands = vec![wire(&vote), wire(&tabling)];
    let message = v1::AnnounceRequest { sender: speaker.sender(), commands };
    speaker.client.announce(message).await.unwrap();
    wait_until("the vote is decided", async || nodes.iter().all(|node| node.consensus.status().commands == 2)).await;
    wait_until("nothing is pending", async || nodes[0].consensus.pending_commands().is_empty()).await;

    // Invalid commands are not kept.
    let mut altered = world.federation.vote(member("CA"), ballot, Choice::No, 3);
    let at = altered.envelope.len() / 3;
    altered.envelope[at] ^= 1;
    let message = v1::AnnounceRequest { sender: speaker.sender(), commands: vec![wire(&altered)] };
    assert_eq!(speaker.client.announce(message).await.unwrap_err().code(), Code::InvalidArgument);
    assert!(nodes[0].consensus.pending_commands().is_empty());
    // A refused command is decided, too.
    let late = world.federation.vote(member("CA"), Hex32([3; 32]), Choice::No, 4);
    let message = v1::AnnounceRequest { sender: speaker.sender(), commands: vec![wire(&late)] };
    speaker.client.announce(message).await.unwrap();
    wait_until("nothing is pending", async || nodes[0].consensus.pending_commands().is_empty()).await;
    assert_eq!(nodes[0].consensus.status().commands, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn undecided_commands_are_announced_and_kept() {
    let world = World::new(3);
    let fake = Fake::default();
    let serving = world.serve(member("DE"), fake.clone());
    let node = world.start(member("FR")).await;
    let (tabling, _) = world.federation.table(member("FR"), 1);
    let submit = tokio::spawn({
        let (consensus, tabling) = (node.consensus.clone(), tabling.clone());
        async move { consensus.submit(tabling).await }
    });
    wait_until("it is made known", async || !fake.told.lock().unwrap().announced.is_empty()).await;
    assert_eq!(fake.told.lock().unwrap().announced, [wire(&tabling)]);
    let pending = node.consensus.pending_commands();
    assert_eq!(pending.len(), 1);
    assert_eq!(pending[0].submission, tabling);
    assert_eq!(pending[0].checked.command().member(), member("FR"));
    submit.abort();
    // When the node of CA starts, the command is decided, although its sender does not wait any more.
    drop(serving);
    world.until_port_is_free(member("DE")).await;
    let others = [world.start(member("DE")).await, world.start(member("CA")).await];
    wait_until("it is decided", async || others.iter().all(|other| other.consensus.status().commands == 1)).await;
    wait_until("nothing is pending", async || node.consensus.pending_commands().is_empty()).await;
}

/// Three nodes whose leader changes only by a transfer. A transfer waits for several synced writes in a row. On a busy
/// disk these outlast a short election timeout: the old leader then stops waiting, or another node takes a later term.
async fn without_timeouts() -> (World, Vec<Node>) {
    let mut world = World::new(3);
    // The first election needs a timeout. Only France's node has a short one, and only until a leader is elected.
    let first = world.start(member("FR")).await;
    world.timing = Timing { election_min_ms: 60_000, election_max_ms: 61_000, ..Timing::default() };
    let mut nodes = vec![first, world.start(member("DE")).await, world.start(member("CA")).await];
    let tabling = world.tabling("DE");
    wait_until("a leader", async || nodes[0].consensus.submit(tabling.clone()).await).await;
    same_everywhere(&nodes).await;
    let first = nodes.remove(0);
    first.consensus.shutdown().await;
    first.kill();
    nodes.push(world.start(member("FR")).await);
    let tabling = world.tabling("CA");
    wait_until("a leader", async || nodes[0].consensus.submit(tabling.clone()).await).await;
    same_everywhere(&nodes).await;
    (world, nodes)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopping_leader_transfers_leadership() {
    let (world, mut nodes) = without_timeouts().await;
    for serial in 1..=5 {
        nodes[0].consensus.submit(world.federation.table(member("FR"), serial).0).await.unwrap();
    }
    same_everywhere(&nodes).await;
    for serial in 6..=7 {
        let leads = leader(&nodes).await;
        let term = nodes[leads].consensus.status().term;
        let stops = nodes.remove(leads);
        let heir = stops.consensus.shutdown().await.expect("it was taken over");
        // The new leader has the next term, so no other node held an election meanwhile.
        wait_until("the others know", async || nodes.iter().all(|node| node.consensus.status().leader == Some(heir)))
            .await;
        assert!(nodes.iter().all(|node| node.consensus.status().term == term + 1));
        let who = stops.consensus.member();
        stops.kill();
        nodes.push(world.start(who).await);
        // It knows the leader from its disk. Only a new command shows that the leader reaches it.
        nodes[0].consensus.submit(world.federation.table(member("FR"), serial).0).await.unwrap();
        same_everywhere(&nodes).await;
    }
    let stops = nodes.remove((leader(&nodes).await + 1) % 3);
    assert_eq!(stops.consensus.shutdown().await, None, "it did not lead");
}

#[tokio::test(flavor = "multi_thread")]
async fn leadership_is_not_transferred_to_a_node_that_is_down() {
    for down in 0..2 {
        let (world, mut nodes) = without_timeouts().await;
        nodes[0].consensus.submit(world.tabling("FR")).await.unwrap();
        same_everywhere(&nodes).await;
        let stops = nodes.remove(leader(&nodes).await);
        let gone = nodes[down].consensus.member();
        nodes.remove(down).kill();
        world.until_port_is_free(gone).await;
        // The other node answers these, and the log does not grow.
        for _ in 0..2 {
            stops.consensus.read_barrier(A_WHILE).await.unwrap();
        }
        assert_eq!(stops.consensus.shutdown().await, Some(nodes[0].consensus.member()));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_accepted_vote_that_other_nodes_resubmit_gets_no_further_entries() {
    let world = World::new(3);
    let nodes = start_all(&world).await;
    let leads = leader(&nodes).await;
    let (leader, behind) = (&nodes[leads].consensus, nodes[(leads + 1) % 3].consensus.member());
    let (tabling, ballot) = world.federation.table(behind, 1);
    let vote = world.federation.vote(leader.member(), ballot, Choice::Yes, 2);
    for command in [tabling, vote.clone()] {
        leader.submit(command).await.unwrap();
    }
    let (mut speaker, before) = (Speaker::new(&world, behind, leader.member()), leader.status().log_entries);
    for _ in 0..20 {
        let message = v1::SubmitRequest { commands: Vec::new(), sender: speaker.sender(), command: Some(wire(&vote)) };
        let answer = speaker.client.submit(message).await.unwrap().into_inner().result;
        assert!(matches!(answer, Some(v1::submit_response::Result::Committed(_))), "{answer:?}");
    }
    // An election would add an entry, too.
    assert!(leader.status().log_entries < before + 10);
}
