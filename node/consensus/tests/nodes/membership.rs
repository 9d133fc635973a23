//! The nodes that vote follow the roster when members join, leave, lose their machines and return.

use std::sync::Arc;

use crate::support::fake::Speaker;
use crate::support::{Node, World, decided_by, deciding, heads, leader, same_everywhere, start_all};
use comity_consensus::{OpenError, SubmitError, Tuning};
use comity_core::MemberId;
use comity_core::list::{Choice, Command, ListState, Motion, Refusal, ReplaceNode, Submission};
use comity_core::members::roster::node_id;
use comity_core::signatures::dsse::PublicKey;
use comity_core::testing::{MemberKeys, command_id, member};
use comity_proto::v1;
use comity_testkit::wait_until;
use tonic_types::StatusExt as _;

/// The list that a new member receives from a node.
fn list_of(node: &Node) -> Arc<ListState> {
    Arc::new(node.consensus.read(Clone::clone))
}

fn admit(world: &mut World, code: &str) -> Motion {
    Motion::Admit { member: Box::new(world.invite(code)) }
}

async fn table(node: &Node, world: &World, by: &str, count: u64) {
    for _ in 0..count {
        node.consensus.submit(world.tabling(by)).await.unwrap();
    }
}

/// Removes the node of a member from the running ones.
fn take(nodes: &mut Vec<Node>, who: MemberId) -> Node {
    let at = nodes.iter().position(|node| node.consensus.member() == who).unwrap();
    nodes.remove(at)
}

/// The result of replaying all commands of a node from the genesis.
async fn replayed(
    node: &Node,
) -> (u64, comity_core::values::canonical::Hex32, u64, comity_core::values::canonical::Hex32, usize) {
    let genesis = Arc::clone(node.consensus.genesis());
    let federation = genesis.federation();
    let mut list = ListState::new(genesis);
    let all = node.consensus.status().commands;
    while list.commands().size() < all {
        for envelope in node.consensus.envelopes(list.commands().size(), 100).await.unwrap() {
            let checked = comity_core::list::check_for_replay(federation, &envelope).unwrap();
            assert!(!list.apply_checked(&checked).unwrap().repeated);
        }
    }
    heads(&list)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_member_joins_and_decides() {
    let mut world = World::new(3);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "FR", 5).await;
    // Its list is older than the ballot. It says which nodes to reach, and these send the newer commands.
    let before = list_of(&nodes[0]);
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    table(&nodes[0], &world, "FR", 5).await;
    wait_until("it is waited for", async || nodes[0].consensus.status().awaited.contains(&member("JP"))).await;
    nodes.push(world.join(member("JP"), 1, before).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["CA", "DE", "FR", "JP"]).await;
    same_everywhere(&nodes).await;
    assert!(nodes[3].consensus.status().awaited.is_empty());

    // Its vote counts: three of four nodes are needed.
    let (tabling, ballot) = world.federation.table(member("JP"), world.serial());
    nodes[3].consensus.submit(tabling).await.unwrap();
    take(&mut nodes, member("CA")).kill();
    for code in ["JP", "DE", "FR"] {
        let vote = world.federation.vote(member(code), ballot, Choice::Yes, world.serial());
        nodes[2].consensus.submit(vote).await.unwrap();
    }
    assert_eq!(nodes[2].consensus.read(ListState::entry_count), 1);
    // It joins again without help.
    take(&mut nodes, member("JP")).kill();
    nodes.push(world.start(member("JP")).await);
    table(&nodes[2], &world, "JP", 1).await;
    same_everywhere(&nodes).await;
    assert_eq!(replayed(&nodes[2]).await, nodes[0].consensus.read(heads));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_member_pulls_purged_commands() {
    let mut world = World::new(3);
    world.tuning = Tuning { snapshot_every_entries: 20, keep_entries: 2, ..Tuning::default() };
    let mut nodes = start_all(&world).await;
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    let list = list_of(&nodes[0]);
    table(&nodes[0], &world, "FR", 60).await;
    wait_until("the log is purged", async || nodes.iter().all(|node| node.consensus.status().purged_entries > 30))
        .await;
    nodes.push(world.join(member("JP"), 1, list).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["CA", "DE", "FR", "JP"]).await;
    same_everywhere(&nodes).await;
    assert!(nodes[3].consensus.status().purged_entries > 0, "it has not got what is purged elsewhere as entries");
    assert_eq!(replayed(&nodes[3]).await, nodes[0].consensus.read(heads));
    table(&nodes[3], &world, "JP", 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_absent_new_member_blocks_nothing() {
    let mut world = World::new(3);
    let mut nodes = start_all(&world).await;
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    // KR is admitted later and starts earlier.
    let motion = admit(&mut world, "KR");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE", "CA"]).await;
    nodes.push(world.join(member("KR"), 1, list_of(&nodes[0])).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["CA", "DE", "FR", "KR"]).await;
    // A member can leave meanwhile.
    world.decide(&nodes[0], Motion::Expel { target: member("CA") }, "FR", &["FR", "DE", "KR"]).await;
    take(&mut nodes, member("CA")).kill();
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["DE", "FR", "KR"]).await;
    let awaited = nodes.iter().all(|node| node.consensus.status().awaited.contains(&member("JP")));
    assert!(awaited);
    world.decide(&nodes[0], Motion::Expel { target: member("JP") }, "FR", &["FR", "DE"]).await;
    wait_until("it is forgotten", async || nodes.iter().all(|node| node.consensus.status().awaited.is_empty())).await;
    // Nothing is left to do: the next step is the one for the next admission.
    let steps = || {
        let status = nodes[0].consensus.status();
        status.log_entries - status.commands
    };
    let before = steps();
    let motion = admit(&mut world, "NZ");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    wait_until("NZ is awaited", async || nodes[0].consensus.status().awaited.contains(&member("NZ"))).await;
    assert_eq!(steps(), before + 1, "no step is taken for ever");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_unreachable_member_is_expelled_and_its_votes_still_verify() {
    let world = World::new(4);
    let mut nodes = start_all(&world).await;
    let (tabling, ballot) = world.federation.table(member("FR"), 1);
    nodes[3].consensus.submit(tabling).await.unwrap();
    let vote = |code, serial| world.federation.vote(member(code), ballot, Choice::Yes, serial);
    nodes[3].consensus.submit(vote("AU", 2)).await.unwrap();
    nodes[3].consensus.submit(vote("DE", 3)).await.unwrap();
    same_everywhere(&nodes).await;
    take(&mut nodes, member("AU")).kill();
    world.decide(&nodes[0], Motion::Expel { target: member("AU") }, "FR", &["FR", "DE"]).await;
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["CA", "DE", "FR"]).await;

    // The vote of AU counted when the entry was decided. It does not count any more, and its signature stays valid for ever.
    let late = world.federation.vote(member("AU"), ballot, Choice::No, 4);
    let error = nodes[0].consensus.submit(late.clone()).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(Refusal::Expelled(_))), "{error}");
    nodes[0].consensus.submit(vote("FR", 5)).await.unwrap();
    assert_eq!(nodes[0].consensus.read(ListState::entry_count), 1);
    same_everywhere(&nodes).await;
    assert_eq!(replayed(&nodes[1]).await, nodes[0].consensus.read(heads));

    // Two of three nodes are enough now. The node of AU runs again and is ignored.
    let back = world.start(member("AU")).await;
    let term = nodes[0].consensus.status().term;
    take(&mut nodes, member("CA")).kill();
    table(&nodes[0], &world, "FR", 3).await;
    same_everywhere(&nodes).await;
    wait_until("both nodes to refuse it", async || {
        let unreachable = back.consensus.status().unreachable;
        nodes.iter().all(|node| unreachable.contains_key(&node.consensus.member()))
    })
    .await;
    let mut speaker = Speaker::new(&world, member("AU"), member("FR"));
    let message = v1::ReadIndexRequest { sender: speaker.sender() };
    let status = speaker.client.read_index(message).await.unwrap_err();
    assert_eq!(status.get_details_error_info().unwrap().reason, "NOT_A_VOTER");
    assert!(nodes[0].consensus.status().term <= term + 2, "it keeps nobody from deciding");
    back.consensus.submit(late).await.unwrap_err();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_member_decides_nothing_until_it_is_readmitted() {
    let world = World::new(4);
    let mut nodes = start_all(&world).await;
    let (tabling, ballot) = world.federation.table(member("FR"), 1);
    nodes[0].consensus.submit(tabling).await.unwrap();
    world.decide(&nodes[0], Motion::Suspend { target: member("CA") }, "FR", &["FR", "DE"]).await;
    let ca = take(&mut nodes, member("CA"));
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["AU", "DE", "FR"]).await;
    // Neither through its own node nor through another one.
    let vote = world.federation.vote(member("CA"), ballot, Choice::Yes, 2);
    for node in &nodes {
        let error = node.consensus.submit(vote.clone()).await.unwrap_err();
        assert!(matches!(error, SubmitError::Refused(Refusal::Suspended(_))), "{error}");
    }
    let mut speaker = Speaker::new(&world, member("CA"), member("FR"));
    let message = v1::SubmitRequest {
        commands: Vec::new(),
        sender: speaker.sender(),
        command: Some(crate::support::fake::wire(&vote)),
    };
    let status = speaker.client.submit(message).await.unwrap_err();
    assert_eq!(status.get_details_error_info().unwrap().reason, "NOT_A_VOTER");
    let commands = nodes[0].consensus.status().commands;
    assert!(ca.consensus.status().commands <= commands);
    table(&nodes[0], &world, "FR", 2).await;
    assert!(ca.consensus.status().commands <= commands, "it is told nothing more");

    world.decide(&nodes[0], Motion::Readmit { target: member("CA") }, "FR", &["FR", "DE"]).await;
    nodes.push(ca);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["AU", "CA", "DE", "FR"]).await;
    // Open ballots continue without it.
    let vote = world.federation.vote(member("CA"), ballot, Choice::Yes, 3);
    let error = nodes[3].consensus.submit(vote).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(Refusal::NotInElectorate(_))), "{error}");
    table(&nodes[3], &world, "CA", 1).await;
    same_everywhere(&nodes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expelled_leader_is_replaced() {
    let world = World::new(4);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "FR", 2).await;
    let leads = leader(&nodes).await;
    let led = nodes[leads].consensus.member();
    let others: Vec<String> =
        world.federation.voters().iter().filter(|member| **member != led).map(ToString::to_string).collect();
    let others: Vec<&str> = others.iter().map(String::as_str).collect();
    let via = (leads + 1) % 4;
    world.decide(&nodes[via], Motion::Expel { target: led }, others[0], &others[..2]).await;
    let out = take(&mut nodes, led);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &others).await;
    table(&nodes[0], &world, others[0], 2).await;
    same_everywhere(&nodes).await;
    assert_ne!(nodes[leader(&nodes).await].consensus.member(), led);
    assert_eq!(out.consensus.status().stopped, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_that_lost_its_machine_comes_back_as_another_node() {
    let mut world = World::new(3);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "CA", 3).await;
    same_everywhere(&nodes).await;
    let lost = take(&mut nodes, member("CA"));
    let stolen = world.federation.clone();
    lost.kill();
    let old_folder = world.closed_folder(member("CA")).await;
    let kept = world.folder(member("CA")).with_extension("old");
    std::fs::rename(&old_folder, &kept).unwrap();
    let keys = Box::new(world.replace_keys(member("CA"), 2));
    world.decide(&nodes[0], Motion::ReplaceKeys { target: member("CA"), keys }, "FR", &["FR", "DE"]).await;
    let list = list_of(&nodes[0]);
    nodes.push(world.join(member("CA"), 2, Arc::clone(&list)).await);
    let wanted = [("CA".to_owned(), 2), ("DE".to_owned(), 1), ("FR".to_owned(), 1)].into();
    wait_until("the new node decides", async || nodes.iter().all(|node| deciding(node) == wanted)).await;
    table(&nodes[2], &world, "CA", 1).await;
    same_everywhere(&nodes).await;

    // Its old keys are not valid any more, and its old node is rejected.
    let error = nodes[0].consensus.submit(stolen.table(member("CA"), 900).0).await.unwrap_err();
    assert!(matches!(error, SubmitError::Refused(_)), "{error}");
    let mut speaker = Speaker::new(&world, member("CA"), member("FR"));
    let mut message = v1::VoteRequest {
        sender: speaker.sender(),
        vote: Some(v1::RaftVote { term: 50, node_id: node_id(member("CA"), 1), committed: false }),
        ..v1::VoteRequest::default()
    };
    let status = speaker.client.vote(message.clone()).await.unwrap_err();
    assert_eq!(status.get_details_error_info().unwrap().reason, "OTHER_SENDER");
    message.sender.as_mut().unwrap().node_id = node_id(member("CA"), 2);
    let status = speaker.client.vote(message).await.unwrap_err();
    assert_eq!(status.get_details_error_info().unwrap().reason, "OTHERS_VOTE");
    // It does not start with a list that names the new node.
    let genesis = Arc::clone(&world.federation.genesis);
    let old = comity_consensus::ConsensusConfig {
        folder: kept,
        bootstrap: Some(list),
        ..world.config(member("CA"), genesis)
    };
    let error = comity_consensus::Consensus::open(old).await.unwrap_err();
    assert!(matches!(error, OpenError::Retired { incarnation: 1, now: 2, .. }), "{error}");
    // Two of three nodes decide, including the new one.
    take(&mut nodes, member("DE")).kill();
    table(&nodes[1], &world, "CA", 2).await;
    same_everywhere(&nodes).await;
}

/// A command that replaces CA's lost node, signed by its recovery key and by the new node's keys.
fn replacement(world: &World, next: &MemberKeys) -> Submission {
    let command = Command::ReplaceNode(ReplaceNode {
        federation: world.federation.genesis.federation(),
        command_id: command_id(world.serial()),
        member: member("CA"),
        incarnation: 2,
        node_key: PublicKey(next.node.verifying_key()),
        decision_key: None,
        roots_pem: None,
        endpoint: None,
    });
    let mut envelope = command.sign(&world.federation.keys(member("CA")).recovery);
    envelope.add_signature(&next.node);
    Submission { envelope: envelope.to_bytes(), public_text: None }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_key_alone_brings_a_lost_member_back() {
    let world = World::edited(3, |document| document.rules_version = 2);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "CA", 3).await;
    same_everywhere(&nodes).await;
    let kept = list_of(&nodes[0]);
    take(&mut nodes, member("CA")).kill();
    world.lose(member("CA")).await;
    // It can be submitted through the node of any other member.
    nodes[1].consensus.submit(replacement(&world, &MemberKeys::of(90))).await.unwrap();
    let list = list_of(&nodes[1]);
    nodes.push(world.join(member("CA"), 2, Arc::clone(&list)).await);
    let wanted = [("CA".to_owned(), 2), ("DE".to_owned(), 1), ("FR".to_owned(), 1)].into();
    wait_until("the new node decides", async || nodes.iter().all(|node| deciding(node) == wanted)).await;
    table(&nodes[2], &world, "CA", 1).await;
    same_everywhere(&nodes).await;

    // The old machine is found and started beside the new one. The others reject it and everything that it signs.
    let mut speaker = Speaker::new(&world, member("CA"), member("FR"));
    let vote = Some(v1::RaftVote { term: 50, node_id: node_id(member("CA"), 1), committed: false });
    let message = v1::VoteRequest { sender: speaker.sender(), vote, ..v1::VoteRequest::default() };
    let status = speaker.client.vote(message).await.unwrap_err();
    assert_eq!(status.get_details_error_info().unwrap().reason, "OTHER_SENDER");
    let time = kept.list_time();
    let attested = nodes[0].consensus.submit(world.federation.attest(member("CA"), time, world.serial())).await;
    assert!(matches!(attested, Err(SubmitError::Refused(Refusal::Signature { .. }))), "{attested:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_that_need_newer_rules_never_reach_the_log() {
    let world = World::new(3);
    let nodes = start_all(&world).await;
    table(&nodes[0], &world, "FR", 1).await;
    same_everywhere(&nodes).await;
    let entries = |node: &Node| node.consensus.status().log_entries;
    let before: Vec<u64> = nodes.iter().map(entries).collect();
    // A node that only knows version 1 would reject the entry and everything after it.
    for node in &nodes {
        let refused = node.consensus.submit(replacement(&world, &MemberKeys::of(90))).await.unwrap_err();
        assert!(matches!(refused, SubmitError::Refused(Refusal::RulesTooOld { needed: 2, .. })), "{refused}");
    }
    assert_eq!(nodes.iter().map(entries).collect::<Vec<_>>(), before);
    // The same holds if another node submits it without checking the rules version.
    let leads = leader(&nodes).await;
    let from = nodes[(leads + 1) % 3].consensus.member();
    let mut speaker = Speaker::new(&world, from, nodes[leads].consensus.member());
    let Submission { envelope, .. } = replacement(&world, &MemberKeys::of(90));
    let command = Some(v1::RaftCommand { envelope, ..v1::RaftCommand::default() });
    let status = speaker
        .client
        .submit(v1::SubmitRequest { commands: Vec::new(), sender: speaker.sender(), command })
        .await
        .unwrap_err();
    assert!(status.message().contains("needs version 2 of the rules"), "{status}");
    assert_eq!(nodes.iter().map(entries).collect::<Vec<_>>(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_member_becomes_two_and_three_and_one_again() {
    let mut world = World::new(1);
    let mut nodes = vec![world.start(member("FR")).await];
    table(&nodes[0], &world, "FR", 3).await;
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR"]).await;
    // It continues to decide alone until the other node has started.
    table(&nodes[0], &world, "FR", 3).await;
    nodes.push(world.join(member("JP"), 1, list_of(&nodes[0])).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["FR", "JP"]).await;
    let motion = admit(&mut world, "KR");
    world.decide(&nodes[1], motion, "JP", &["JP", "FR"]).await;
    nodes.push(world.join(member("KR"), 1, list_of(&nodes[1])).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["FR", "JP", "KR"]).await;
    table(&nodes[2], &world, "KR", 2).await;
    same_everywhere(&nodes).await;
    assert_eq!(replayed(&nodes[2]).await, nodes[0].consensus.read(heads));

    // Back to one member: if half of them leave, the one that leaves must answer once more.
    world.decide(&nodes[0], Motion::Suspend { target: member("KR") }, "FR", &["FR", "JP"]).await;
    decided_by(&[&nodes[0], &nodes[1]], &["FR", "JP"]).await;
    world.decide(&nodes[0], Motion::Suspend { target: member("JP") }, "FR", &["FR"]).await;
    decided_by(&[&nodes[0]], &["FR"]).await;
    table(&nodes[0], &world, "FR", 2).await;
    let told = nodes[1].consensus.status().commands;
    table(&nodes[0], &world, "FR", 2).await;
    assert_eq!(nodes[1].consensus.status().commands, told, "it is told nothing more");
    // The remaining member can readmit it alone.
    world.decide(&nodes[0], Motion::Readmit { target: member("JP") }, "FR", &["FR"]).await;
    decided_by(&[&nodes[0], &nodes[1]], &["FR", "JP"]).await;
    table(&nodes[1], &world, "JP", 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_members_become_three() {
    let mut world = World::new(2);
    let mut nodes = start_all(&world).await;
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    nodes.push(world.join(member("JP"), 1, list_of(&nodes[0])).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["DE", "FR", "JP"]).await;
    // From now on any one node can be away.
    for code in ["FR", "DE", "JP"] {
        let away = member(code);
        take(&mut nodes, away).kill();
        let by = nodes[0].consensus.member().to_string();
        table(&nodes[0], &world, &by, 1).await;
        nodes.push(world.start(away).await);
        same_everywhere(&nodes).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_returning_node_accepts_a_new_member_as_leader() {
    let mut world = World::new(4);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "FR", 2).await;
    same_everywhere(&nodes).await;
    take(&mut nodes, member("AU")).kill();
    let motion = admit(&mut world, "JP");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE", "CA"]).await;
    nodes.push(world.join(member("JP"), 1, list_of(&nodes[0])).await);
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["AU", "CA", "DE", "FR", "JP"]).await;
    // Leadership is passed on until JP has it.
    loop {
        let leads = nodes.remove(leader(&nodes).await);
        let who = leads.consensus.member();
        if who == member("JP") {
            nodes.push(leads);
            break;
        }
        leads.consensus.shutdown().await;
        leads.kill();
        nodes.push(world.start(who).await);
        same_everywhere(&nodes).await;
    }
    // The node of AU does not know JP.
    let away = world.start(member("AU")).await;
    let leads = nodes[leader(&nodes).await].consensus.member();
    assert_eq!(leads, member("JP"));
    nodes.push(away);
    table(&nodes[3], &world, "JP", 1).await;
    same_everywhere(&nodes).await;
    assert_eq!(nodes[4].consensus.status().leader, Some(member("JP")));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expelled_member_rejoins_with_a_new_node() {
    let mut world = World::new(3);
    let mut nodes = start_all(&world).await;
    table(&nodes[0], &world, "CA", 2).await;
    world.decide(&nodes[0], Motion::Expel { target: member("CA") }, "FR", &["FR", "DE"]).await;
    take(&mut nodes, member("CA")).kill();
    decided_by(&nodes.iter().collect::<Vec<_>>(), &["DE", "FR"]).await;
    world.lose(member("CA")).await;
    let motion = admit(&mut world, "CA");
    world.decide(&nodes[0], motion, "FR", &["FR", "DE"]).await;
    nodes.push(world.join(member("CA"), 2, list_of(&nodes[0])).await);
    let wanted = [("CA".to_owned(), 2), ("DE".to_owned(), 1), ("FR".to_owned(), 1)].into();
    wait_until("it decides", async || nodes.iter().all(|node| deciding(node) == wanted)).await;
    table(&nodes[2], &world, "CA", 2).await;
    same_everywhere(&nodes).await;
    assert_eq!(replayed(&nodes[2]).await, nodes[0].consensus.read(heads));
}
