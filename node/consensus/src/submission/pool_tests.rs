use std::sync::Arc;

use comity_core::list::{Choice, ListState};
use comity_core::testing::{Federation, member};

use super::*;
use crate::log_store::Leaves;

fn applied(list: ListState) -> AppliedList {
    AppliedList::new(list, 0, Leaves::default(), None)
}

fn sent_by(code: &str) -> Origin {
    Origin::Announced(member(code))
}

fn keeps(pool: &Pool, command: &Command) -> bool {
    pool.lock_contents().commands.contains_key(&command.leaf_hash())
}

fn vote(federation: &Federation, voter: MemberId, choice: Choice, serial: u64) -> Command {
    Command::arriving(federation.vote(voter, Hex32([1; 32]), choice, serial))
}

#[tokio::test]
async fn nobody_crowds_out_an_objection() {
    let federation = Federation::new(20);
    let applied = applied(ListState::new(Arc::clone(&federation.genesis)));
    let pool = Pool::new(1_000);
    let mut serials = 0..;
    // Every node fills its places with commands of France, and so does France itself.
    for sender in federation.voters() {
        for serial in serials.by_ref().take(MAX_OF_MEMBER) {
            pool.add(vote(&federation, member("FR"), Choice::Yes, serial), &applied, Origin::Announced(sender));
        }
    }
    let objection = vote(&federation, member("FR"), Choice::No, 9_999);
    pool.add(objection.clone(), &applied, sent_by("DE"));
    pool.add(objection.clone(), &applied, sent_by("FR"));
    for serial in serials.take(MAX_OF_MEMBER) {
        pool.add(vote(&federation, member("DE"), Choice::No, serial), &applied, sent_by("DE"));
    }
    let held = pool.lock_contents();
    assert_eq!(held.commands[&objection.leaf_hash()].origin, sent_by("FR"));
    assert_eq!(held.commands.len(), 20 * MAX_OF_MEMBER);
}

#[tokio::test(start_paused = true)]
async fn the_sender_keeps_a_whole_batch_and_feeds_it_to_the_pools_with_objections_first() {
    let federation = Federation::new(3);
    let applied = applied(ListState::new(Arc::clone(&federation.genesis)));
    let [own, other] = [Pool::new(1_000), Pool::new(1_000)];
    let choice = |serial| if serial < 300 { Choice::Yes } else { Choice::No };
    let batch = Vec::from_iter((0..400).map(|serial| vote(&federation, member("FR"), choice(serial), serial)));
    batch.iter().for_each(|command| own.add(command.clone(), &applied, Origin::Own));
    assert_eq!(own.pending().len(), 400);

    let outcome = Outcome::Decided(Err(comity_core::list::Refusal::Payload("so".into())));
    let mut fed = Vec::new();
    for _second in 0..100 {
        tokio::time::advance(Duration::from_secs(1)).await;
        let announced = own.announce_due(Instant::now());
        announced.iter().for_each(|command| other.add(command.clone(), &applied, sent_by("FR")));
        assert!(announced.iter().all(|command| keeps(&other, command)));
        assert!(own.announce_due(Instant::now()).is_empty(), "no place is free");
        for pool in [&own, &other] {
            pool.decided(announced.iter().map(|command| (command, &outcome)));
        }
        fed.extend(announced);
    }
    assert_eq!(fed, [&batch[300..], &batch[..300]].concat());
}

#[tokio::test]
async fn one_member_cannot_fill_the_pool() {
    let (federation, pool) = (Federation::new(3), Pool::new(1_000));
    let applied = applied(ListState::new(Arc::clone(&federation.genesis)));
    let add = |from: &str, serial| {
        let command = Command::arriving(federation.table(member(from), serial).0);
        pool.add(command.clone(), &applied, sent_by(from));
        keeps(&pool, &command)
    };
    let kept = (0..MAX_OF_MEMBER as u64 + 20).filter(|serial| add("FR", *serial)).count();
    assert_eq!(kept, MAX_OF_MEMBER);
    assert!(add("DE", 1_000));
    assert!(add("DE", 1_000), "twice is once");
    assert_eq!(pool.lock_contents().commands.len(), MAX_OF_MEMBER + 1);

    // Accepted and refused commands leave the pool.
    let decided = Command::arriving(federation.table(member("FR"), 3).0);
    pool.decided(std::iter::once((&decided, &Outcome::Decided(Err(comity_core::list::Refusal::Payload("so".into()))))));
    assert!(!keeps(&pool, &decided));
    assert!(add("FR", 2_000));
    assert!(!add("FR", 2_001));
}

#[tokio::test(start_paused = true)]
async fn undecided_commands_are_resubmitted_repeatedly() {
    let (federation, pool) = (Federation::new(3), Pool::new(60_000));
    let applied = applied(ListState::new(Arc::clone(&federation.genesis)));
    pool.add(Command::arriving(federation.table(member("FR"), 1).0), &applied, Origin::Own);
    pool.add(Command::arriving(federation.table(member("DE"), 2).0), &applied, sent_by("DE"));
    let after = |seconds| Instant::now() + Duration::from_secs(seconds);
    assert!(pool.announce_due(after(1)).is_empty(), "its text may still be on a slow line");
    let announced = || pool.announce_due(after(2)).len();
    assert_eq!((announced(), announced()), (1, 0), "only what was handed in here, and once");
    let due = |seconds| pool.resubmit_due(after(seconds)).len();
    assert_eq!((due(20), due(61)), (0, 2), "between half of it and all of it");
    assert_eq!((due(90), due(190)), (0, 2), "then the longest wait there is");
}

#[tokio::test(start_paused = true)]
async fn no_copy_of_a_text_leaves_while_the_last_one_may_be_on_its_way() {
    let federation = Federation::new(3);
    let pool = Pool::new(1_000);
    let command = Command::arriving(federation.table(member("FR"), 1).0);
    pool.add(command.clone(), &applied(ListState::new(Arc::clone(&federation.genesis))), Origin::Own);

    let slow_call = || tokio::time::sleep(Duration::from_secs(2));
    let both = tokio::join!(biased; pool.spaced(&command, slow_call()), pool.spaced(&command, slow_call()));
    assert_eq!(both, (Some(()), None));

    let later = Instant::now() + Duration::from_secs(60);
    assert_eq!((pool.overdue(later).len(), pool.overdue(later).len()), (1, 0));
    assert_eq!(pool.overdue(later + Duration::from_secs(5)).len(), 1);
}

#[tokio::test]
async fn the_pool_keeps_only_new_checked_and_recent_commands() {
    let (federation, pool) = (Federation::new(3), Pool::new(1_000));
    let mut list = ListState::new(Arc::clone(&federation.genesis));
    let (tabling, ballot) = federation.table(member("FR"), 1);
    list.apply(&tabling).unwrap();
    let applied = applied(list);
    pool.add(Command::arriving(tabling), &applied, sent_by("DE"));
    assert!(pool.is_empty());
    let mut altered = federation.vote(member("DE"), ballot, Choice::Yes, 2);
    let at = altered.envelope.len() / 3;
    altered.envelope[at] ^= 1;
    pool.add(Command::arriving(altered), &applied, sent_by("DE"));
    assert!(pool.is_empty());
    pool.add(Command::arriving(federation.vote(member("DE"), ballot, Choice::Yes, 3)), &applied, sent_by("DE"));
    pool.sweep(&applied);
    assert!(!pool.is_empty());
    // Many entries were added without it.
    let end = MAX_AGE_ENTRIES + 1;
    let later = AppliedList::new(ListState::new(Arc::clone(&federation.genesis)), end, Leaves::default(), None);
    pool.sweep(&later);
    assert!(pool.is_empty());
}

#[test]
fn few_of_forty_nodes_resubmit_a_command_at_first() {
    let pool = Pool::new(2_000);
    let early = |voters| (0..1_000).filter(|_| pool.first_pause_ms(voters) <= 2_000).count();
    assert_eq!((early(1), early(7)), (1_000, 1_000));
    assert!((20..250).contains(&early(40)));
}
