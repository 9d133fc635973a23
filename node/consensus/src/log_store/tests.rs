use comity_core::Timestamp;
use comity_core::list::ListState;
use comity_core::testing::{Federation, member};
use openraft::StorageError;
use openraft::storage::RaftLogStorageExt as _;
use openraft::testing::log::{StoreBuilder, Suite};

use super::*;
use crate::state::applied::AppliedList;
use crate::state::state_machine::StateMachine;
use crate::submission::pool::Pool;
use crate::types::{Command, Payload, RaftLeaderId, TypeConfig, Vote};
use openraft::storage::{RaftLogReader as _, RaftLogStorage as _};

pub(super) fn owner(federation: &Federation) -> LogOwner {
    LogOwner { federation: federation.genesis.federation(), member: member("FR"), node: 1 }
}

pub(super) async fn open(folder: &tempfile::TempDir, federation: &Federation) -> LogStore {
    LogStore::open(folder.path().to_owned(), owner(federation)).await.unwrap()
}

pub(super) async fn reopen(folder: &tempfile::TempDir, federation: &Federation, old: LogStore) -> LogStore {
    old.close().await;
    open(folder, federation).await
}

pub(super) fn id(term: u64, index: u64) -> LogId {
    LogId { leader_id: RaftLeaderId { term, node_id: 1 }, index }
}

pub(super) fn blank(term: u64, index: u64) -> Entry {
    Entry { log_id: id(term, index), payload: Payload::Blank }
}

pub(super) fn table(federation: &Federation, term: u64, index: u64) -> Entry {
    let (submission, _) = federation.table(member("FR"), index);
    Entry { log_id: id(term, index), payload: Payload::Normal(Command::arriving(submission)) }
}

pub(super) fn submission(entry: &Entry) -> comity_core::list::Submission {
    match &entry.payload {
        Payload::Normal(command) => command.submission().clone(),
        other => panic!("{other:?}"),
    }
}

/// The state machine for a log without a purged part.
pub(super) fn machine(federation: &Federation, log: &LogStore) -> StateMachine {
    let list = ListState::new(Arc::clone(&federation.genesis));
    StateMachine::new(AppliedList::new(list, 0, log.leaves().clone(), None), log.clone(), Pool::new(2_000))
}

struct Builder;

impl StoreBuilder<TypeConfig, LogStore, StateMachine, tempfile::TempDir> for Builder {
    async fn build(&self) -> Result<(tempfile::TempDir, LogStore, StateMachine), StorageError<TypeConfig>> {
        let folder = tempfile::tempdir().unwrap();
        let federation = Federation::new(3);
        let log = open(&folder, &federation).await;
        let machine = machine(&federation, &log);
        Ok((folder, log, machine))
    }
}

/// All tests of openraft for log stores. They only use entries without commands.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn passes_the_storage_tests_of_openraft() {
    Box::pin(Suite::<TypeConfig, LogStore, StateMachine, Builder, tempfile::TempDir>::test_all(Builder)).await.unwrap();
}

#[tokio::test]
async fn acknowledged_writes_survive_a_restart() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    let membership = crate::types::Membership::from(crate::members::membership::founders(&federation.genesis));
    let mut entries = vec![Entry { log_id: id(0, 0), payload: Payload::Membership(membership) }, blank(1, 1)];
    entries.extend((2..200).map(|index| table(&federation, 1, index)));
    log.save_vote(&Vote::new_committed(1, 1)).await.unwrap();
    for part in entries.chunks(7) {
        log.blocking_append(part.to_vec()).await.unwrap();
    }
    log.save_committed(Some(id(1, 150))).await.unwrap();

    let mut log = reopen(&folder, &federation, log).await;
    assert_eq!(log.read_vote().await.unwrap(), Some(Vote::new_committed(1, 1)));
    assert_eq!(log.read_committed().await.unwrap(), Some(id(1, 150)));
    assert_eq!(log.get_log_state().await.unwrap().last_log_id, Some(id(1, 199)));
    let read = log.try_get_log_entries(..).await.unwrap();
    assert_eq!(read, entries);
    assert_eq!(submission(&read[150]), submission(&entries[150]), "text and all");
    let text = submission(&entries[150]).public_text.unwrap();
    assert_eq!(log.public_text(text.digest()).await.unwrap(), Some(text));
}

#[tokio::test]
async fn batch_and_single_reads_give_the_same_texts() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    let entries: Vec<Entry> = (0..300).map(|index| table(&federation, 1, index)).collect();
    log.blocking_append(entries.clone()).await.unwrap();
    let texts: Vec<_> = entries.iter().map(|entry| submission(entry).public_text.unwrap()).collect();
    let digests: Vec<Hex32> = texts.iter().map(|text| text.digest()).collect();
    let mut log = reopen(&folder, &federation, log).await;
    log.save_committed(Some(id(1, 299))).await.unwrap();
    log.erase_text(digests[7]).await.unwrap();
    log.blocking_append([table(&federation, 1, 300)]).await.unwrap();
    let found = log.public_texts(&digests).await.unwrap();
    assert_eq!(found.len(), 299);
    for (digest, text) in digests.iter().zip(&texts) {
        let alone = log.public_text(*digest).await.unwrap();
        assert_eq!((found.get(digest), alone.is_none()), (alone.as_ref(), *digest == digests[7]));
        assert!(alone.is_none_or(|alone| alone == *text));
    }
}

#[tokio::test]
async fn a_commit_beyond_the_durable_entries_is_not_written() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    log.blocking_append([blank(1, 0), blank(1, 1)]).await.unwrap();
    log.save_committed(Some(id(1, 1))).await.unwrap();
    log.save_vote(&Vote::new(2, 1)).await.unwrap();
    // A quorum of other nodes may have entries that this disk does not have.
    log.save_committed(Some(id(1, 7))).await.unwrap();
    let mut log = reopen(&folder, &federation, log).await;
    assert_eq!(log.read_committed().await.unwrap(), Some(id(1, 1)));
}

#[tokio::test]
async fn batches_from_memory_and_disk_are_bounded() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    let entries: Vec<Entry> = (0..300).map(|index| table(&federation, 1, index)).collect();
    log.blocking_append(entries.clone()).await.unwrap();
    let one = recent::entry_bytes(&entries[0]);
    let check = async |log: &LogStore| {
        let few = log.entries(10, 300, one * 5).await.unwrap();
        assert!((3..=5).contains(&few.len()), "{}", few.len());
        assert_eq!(few[0].log_id, id(1, 10));
        assert_eq!(log.entries(10, 300, 1).await.unwrap().len(), 1, "one in any case");
        assert_eq!(log.entries(0, 1_000, usize::MAX).await.unwrap(), entries);
        assert_eq!(log.entries(300, 301, 1).await.unwrap(), []);
    };
    check(&log).await;
    let mut log = reopen(&folder, &federation, log).await;
    check(&log).await;
    // Reads from the file and from memory at once.
    log.blocking_append([blank(2, 300), blank(2, 301)]).await.unwrap();
    let last = log.entries(298, 302, usize::MAX).await.unwrap();
    assert_eq!(
        last.iter().map(|entry| entry.log_id).collect::<Vec<_>>(),
        [id(1, 298), id(1, 299), id(2, 300), id(2, 301)]
    );
    assert_eq!(log.entries(298, 302, one * 2 + 100).await.unwrap().len(), 2);
}

#[tokio::test]
async fn truncation_deletes_the_text() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    let entries: Vec<Entry> = (0..4).map(|index| table(&federation, 1, index)).collect();
    log.blocking_append(entries.clone()).await.unwrap();
    // The same command again, as if it was submitted twice.
    let again = Entry { log_id: id(1, 4), payload: entries[1].payload.clone() };
    log.blocking_append([again]).await.unwrap();
    log.truncate_after(Some(id(1, 1))).await.unwrap();
    let digest = |n: usize| submission(&entries[n]).public_text.unwrap().digest();
    for (n, stays) in [(0, true), (1, true), (2, false), (3, false)] {
        assert_eq!(log.public_text(digest(n)).await.unwrap().is_some(), stays, "{n}");
    }
    log.blocking_append([blank(2, 2)]).await.unwrap();
    let mut log = reopen(&folder, &federation, log).await;
    assert_eq!(log.get_log_state().await.unwrap().last_log_id, Some(id(2, 2)));
    assert!(log.public_text(digest(2)).await.unwrap().is_none());
}

#[tokio::test]
async fn entries_leave_memory_only_once_they_are_durable() {
    let federation = Federation::new(3);
    let mut recent = RecentEntries::starting_at(0);
    let large = |index| {
        let (mut submission, _) = federation.table(member("FR"), index);
        submission.public_text.as_mut().unwrap().bytes = vec![0; 256 * 1024];
        Entry { log_id: id(1, index), payload: Payload::Normal(Command::arriving(submission)) }
    };
    for index in 0..40 {
        recent.push(large(index));
    }
    recent.mark_durable(0);
    assert_eq!(recent.first(), Some(0), "nothing is durable: nothing goes");
    recent.mark_durable(40);
    assert!(recent.first().unwrap() > 20, "{:?}", recent.first());
    assert_eq!(recent.range(35, 38).map(|entry| entry.log_id.index).collect::<Vec<_>>(), [35, 36, 37]);
    recent.truncate(36);
    assert_eq!(recent.range(30, 100).last().map(|entry| entry.log_id.index), Some(35));
}

#[tokio::test]
async fn a_newer_schema_is_refused() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let log = open(&folder, &federation).await;
    log.close().await;
    let file = sqlx::sqlite::SqliteConnectOptions::new().filename(folder.path().join("consensus.db"));
    let mut db = sqlx::ConnectOptions::connect(&file).await.unwrap();
    sqlx::query("UPDATE meta SET schema_version = 99").execute(&mut db).await.unwrap();
    sqlx::Connection::close(db).await.unwrap();
    let refused = LogStore::open(folder.path().to_owned(), owner(&federation)).await.map(|_| ()).unwrap_err();
    assert!(matches!(refused, OpenLogError::NewerSchema { found: 99, .. }), "{refused}");
}

#[tokio::test]
async fn an_older_schema_is_brought_up_to_date() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let mut log = open(&folder, &federation).await;
    let entries: Vec<Entry> = (0..5).map(|index| table(&federation, 1, index)).collect();
    log.blocking_append(entries.clone()).await.unwrap();
    log.close().await;
    let file = sqlx::sqlite::SqliteConnectOptions::new().filename(folder.path().join("consensus.db"));
    let mut db = sqlx::ConnectOptions::connect(&file).await.unwrap();
    let older = "DROP TABLE command; DROP TABLE purged; DROP TABLE staged; DROP TABLE erased_text; \
                 DROP TABLE archive; DROP TABLE access_log_mark; DROP TABLE witnessed_head; INSERT INTO raft_vote VALUES (1, 1, 1, 0); UPDATE meta SET schema_version = 1";
    sqlx::raw_sql(older).execute(&mut db).await.unwrap();
    sqlx::Connection::close(db).await.unwrap();
    let log = open(&folder, &federation).await;
    assert_eq!(log.entries(0, 10, usize::MAX).await.unwrap(), entries);
    log.erase_text(Hex32([1; 32])).await.unwrap();
    assert_eq!(log.mark_before(), Some(AccessLogMark::default()), "it cannot know how far the access log was");
}

#[tokio::test]
async fn the_largest_offered_size_of_the_access_log_is_stored() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let log = open(&folder, &federation).await;
    assert_eq!(log.mark_before(), None);
    // After the access log was restored from a copy, fewer leaves are offered.
    for size in [7, 9, 4] {
        log.save_mark(AccessLogMark { incarnation: 1, size }).await.unwrap();
    }
    log.close().await;
    assert_eq!(open(&folder, &federation).await.mark_before(), Some(AccessLogMark { incarnation: 1, size: 9 }));
}

#[tokio::test]
async fn the_last_cosigned_head_of_each_log_is_stored() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let log = open(&folder, &federation).await;
    assert_eq!(log.witnessed_before(), []);
    let head = |member: &str, second: i64| WitnessedHead {
        member: member.parse().unwrap(),
        note: second.to_string().into_bytes(),
        at: Timestamp::from_micros(second * 1_000_000).unwrap(),
    };
    for head in [head("DE", 1), head("CA", 2), head("DE", 3)] {
        log.save_witnessed(head).await.unwrap();
    }
    log.close().await;
    let mut found = open(&folder, &federation).await.witnessed_before().to_vec();
    found.sort_by_key(|head| head.member);
    assert_eq!(found, [head("CA", 2), head("DE", 3)]);
}
