use std::path::PathBuf;
use std::sync::LazyLock;

use comity_core::Timestamp;
use comity_core::list::{AcceptedCommand, Refusal, Submission};
use comity_core::testing::{Federation, History, command_id, member};
use comity_core::values::canonical::Hex32;
use openraft::storage::RaftStateMachine as _;

use super::*;
use crate::log_store::{LogOwner, PurgedLog};
use crate::runtime::packed_file;
use crate::state::applied::AppliedList;
use crate::state::state_machine::StateMachine;
use crate::submission::pool::Pool;
use crate::types::{Command, Entry, LogId, Payload, RaftLeaderId, StoredMembership};

const FIRST: u64 = SEGMENT_COMMANDS;
const SECOND: u64 = 2 * SEGMENT_COMMANDS;
const ALL: u64 = SECOND + 10;

/// Two segments and some commands under version 1 of the rules, and the list after each segment. The serial of leaf n is n + 1.
static AGED: LazyLock<(History, Vec<Arc<ListState>>)> = LazyLock::new(|| {
    let (mut history, mut states) = (History::new(Federation::new(1)), Vec::new());
    let (who, created) = (history.federation.voters()[0], history.state.list_time().as_micros());
    for serial in 1..=ALL {
        let time = Timestamp::from_micros(created + serial as i64 * 1_800_000_000).unwrap();
        history.accept(&history.federation.attest(who, time, serial));
        if history.state.is_state_due() {
            states.push(Arc::new(history.state.clone()));
        }
    }
    (history, states)
});

fn log_id(index: u64) -> LogId {
    LogId { leader_id: RaftLeaderId { term: 1, node_id: 1 }, index }
}

/// A data folder whose log has these commands, all purged.
struct Disk {
    folder: tempfile::TempDir,
    log: LogStore,
}

impl Disk {
    async fn with(commands: &[Submission]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let owner = LogOwner { federation: AGED.0.federation.genesis.federation(), member: member("FR"), node: 1 };
        let log = LogStore::open(folder.path().to_owned(), owner).await.unwrap();
        log.stage(0, commands.iter().cloned().map(Command::settled).collect()).await.unwrap();
        let commands = commands.len() as u64;
        let purged = PurgedLog { last: log_id(commands), commands, membership: StoredMembership::default() };
        log.install(purged, 0, Vec::new()).await.unwrap();
        log.close().await;
        let log = LogStore::open(folder.path().to_owned(), owner).await.unwrap();
        Self { folder, log }
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join("states").join(name)
    }

    async fn states(&self) -> StoredStates {
        StoredStates::open(self.folder.path(), AGED.0.federation.genesis.federation(), false).await.unwrap()
    }

    /// The size of the state with which a restart begins.
    async fn begins_at(&self) -> Option<u64> {
        let state = newest_state(&AGED.0.federation.genesis, &self.log, &self.states().await, ALL).await;
        state.unwrap().map(|state| state.commands().size())
    }

    async fn restart(&self) -> (ListState, StoredStates) {
        let states = self.states().await;
        let list = list(&AGED.0.federation.genesis, &self.log, &states, None).await.unwrap();
        assert_eq!(list.commands().root(), AGED.0.state.commands().root());
        (list, states)
    }

    /// Restarts, and applies one more command.
    async fn decide(&self, submission: Submission) -> Result<AcceptedCommand, Refusal> {
        let (list, states) = Box::pin(self.restart()).await;
        assert_eq!(list.accepted_at(command_id(1)), None, "an old id is not in memory");
        let applied = AppliedList::new(list, ALL + 1, self.log.leaves().clone(), None);
        let mut machine = StateMachine::new(applied.clone(), self.log.clone(), Pool::new(2_000)).with_states(states);
        let mut waiting = applied.wait_for(merkle::leaf_hash(&submission.envelope), command_id(1));
        let entry = Entry { log_id: log_id(ALL + 1), payload: Payload::Normal(Command::settled(submission)) };
        Box::pin(machine.apply(futures::stream::iter([std::io::Result::Ok((entry, None))]))).await.unwrap();
        waiting.decided().await.unwrap()
    }
}

#[tokio::test]
async fn a_damaged_state_is_noticed_and_stored_again() {
    let disk = Disk::with(&AGED.0.accepted).await;
    assert_eq!(disk.begins_at().await, None);
    let (_, states) = disk.restart().await;
    let bytes = AGED.1[1].to_state_bytes().unwrap();
    assert_eq!(states.bytes(SECOND).await.as_ref(), Some(&bytes), "a replay gives the state of a running node");
    states.store(Arc::clone(&AGED.1[0])).await.unwrap();
    assert_eq!(disk.begins_at().await, Some(SECOND));

    let path = disk.file("000000008192.gz");
    let whole = std::fs::read(&path).unwrap();
    let edited = String::from_utf8(bytes.clone()).unwrap().replace("\"rules_version\":1", "\"rules_version\":2");
    let foreign = ListState::new(Federation::new(2).genesis).to_state_bytes().unwrap();
    let damages: [&dyn Fn(); 4] = [
        &|| std::fs::write(&path, &whole[..whole.len() / 2]).unwrap(),
        &|| packed_file::write(&path, edited.as_bytes()).unwrap(),
        &|| packed_file::write(&path, &foreign).unwrap(),
        &|| std::fs::remove_file(&path).unwrap(),
    ];
    for damage in damages {
        damage();
        assert_eq!(disk.begins_at().await, Some(FIRST));
    }
    assert_eq!(disk.restart().await.1.bytes(SECOND).await.as_ref(), Some(&bytes));
    assert_eq!(disk.begins_at().await, Some(SECOND));

    // Without their digests, no state is used.
    std::fs::write(disk.file("digests.gz"), b"damaged").unwrap();
    assert_eq!(disk.begins_at().await, None);
}

#[tokio::test]
async fn a_state_of_another_log_or_federation_is_not_used() {
    let mut commands = AGED.0.accepted[..FIRST as usize].to_vec();
    commands.swap(7, 8);
    let disk = Disk::with(&commands).await;
    disk.states().await.store(Arc::clone(&AGED.1[0])).await.unwrap();
    let state = newest_state(&AGED.0.federation.genesis, &disk.log, &disk.states().await, ALL).await;
    assert!(matches!(state, Err(ReplayError::OtherLog { commands: FIRST })));
    assert!(disk.states().await.at(FIRST).is_some());
    let other = StoredStates::open(disk.folder.path(), Hex32([9; 32]), false).await.unwrap();
    assert_eq!(other.at(FIRST), None);
    // Beside a new log, the folder is left from an earlier one.
    StoredStates::open(disk.folder.path(), AGED.0.federation.genesis.federation(), true).await.unwrap();
    assert!(!disk.file("").exists());
}

#[tokio::test]
async fn an_old_id_stays_used_even_if_the_index_is_damaged() {
    let (disk, federation) = (Disk::with(&AGED.0.accepted).await, &AGED.0.federation);
    let same_id = federation.table(federation.voters()[0], 1).0;
    assert_eq!(disk.decide(same_id.clone()).await, Err(Refusal::CommandIdSpent(command_id(1))));
    let again = disk.decide(AGED.0.accepted[0].clone()).await.unwrap();
    assert_eq!((again.leaf, again.repeated), (0, true));
    let index = std::fs::read(disk.file("ids.db")).unwrap();
    std::fs::write(disk.file("ids.db"), &index[..index.len() / 2]).unwrap();
    assert_eq!(disk.decide(same_id).await, Err(Refusal::CommandIdSpent(command_id(1))));

    let ids = disk.states().await.ids().clone();
    assert_eq!(ids.find(&disk.log, 5, &[command_id(5), command_id(6)]).await.unwrap().len(), 1, "only earlier leaves");
    ids.remove().await.unwrap();
    assert!(!disk.file("ids.db").exists());
}

#[tokio::test]
async fn ids_of_fetched_commands_stay_out_of_the_index() {
    let disk = Disk::with(&[]).await;
    let (ids, mut list) = (disk.states().await.ids().clone(), ListState::clone(&AGED.1[0]));
    let used = list.used_id(command_id(1)).unwrap();
    ids.move_fetched(&mut list).await.unwrap();
    assert_eq!(list.used_id(used.id), None);
    assert_eq!(ids.find_fetched(&[used.id, command_id(ALL)]).await.unwrap(), [used]);
    assert_eq!(ids.find(&disk.log, FIRST, &[used.id]).await.unwrap(), []);
    ids.clear_fetched().await.unwrap();
    assert_eq!(ids.find_fetched(&[used.id]).await.unwrap(), []);
}

#[tokio::test]
async fn the_kept_state_is_known_after_a_restart() {
    let disk = Disk::with(&[]).await;
    let states = disk.states().await;
    states.keep(SECOND).await.unwrap();
    states.keep(FIRST).await.unwrap();
    assert_eq!(disk.states().await.kept(), SECOND);
}
