use std::sync::Arc;

use comity_core::list::{Choice, Refusal};
use comity_core::testing::{Federation, command_id, member};

use super::*;
use crate::log_store::LogOwner;
use crate::state::applied::Position;
use crate::types::{Entry, Payload, RaftLeaderId};

fn entry(index: u64, payload: Payload) -> io::Result<EntryResponder<TypeConfig>> {
    let log_id = LogId { leader_id: RaftLeaderId { term: 1, node_id: 1 }, index };
    Ok((Entry { log_id, payload }, None))
}

#[tokio::test]
async fn refusals_are_reported_and_only_accepted_commands_become_leaves() {
    let federation = Federation::new(3);
    let folder = tempfile::tempdir().unwrap();
    let owner = LogOwner { federation: federation.genesis.federation(), member: member("FR"), node: 1 };
    let log = LogStore::open(folder.path().to_owned(), owner).await.unwrap();
    let list = ListState::new(Arc::clone(&federation.genesis));
    let applied = AppliedList::new(list, 0, log.leaves().clone(), None);
    let mut machine = StateMachine::new(applied.clone(), log.clone(), Pool::new(2_000));
    let (tabling, ballot) = federation.table(member("FR"), 1);
    let command = |submission| Payload::Normal(Command::settled(submission));
    // A stored command whose text was erased is applied, too.
    let mut erased = tabling.clone();
    erased.public_text = None;
    let closed = federation.vote(member("FR"), Hex32([5; 32]), Choice::Yes, 2);
    let mut waiting = applied.wait_for(comity_core::signatures::merkle::leaf_hash(&closed.envelope), command_id(2));
    let yes = federation.vote(member("DE"), ballot, Choice::Yes, 3);
    let entries = [
        entry(0, Payload::Blank),
        entry(1, command(erased)),
        entry(2, command(closed)),
        entry(3, Payload::Blank),
        entry(4, command(yes.clone())),
        entry(5, command(yes)),
    ];
    machine.get_snapshot_builder().await;
    machine.apply(futures::stream::iter(entries)).await.unwrap();
    let offered = machine.get_current_snapshot().await.unwrap().unwrap();
    assert_eq!(offered.snapshot.commands, 2, "a leader offers what it has applied now");
    assert_eq!(*applied.position().borrow(), Position { commands: 2, publications: 0, applied: 6 });
    assert_eq!(log.leaves().indexes(), [1, 4], "neither what is refused nor what is repeated has a leaf");
    assert!(matches!(waiting.decided().await, Some(Err(Refusal::NoSuchBallot(_)))));
    drop(waiting);
    assert!(!applied.is_awaited());
}
