//! The members raise the rules to a version that this software does not know. Its nodes stop and do not start again. They name the version,
//! and write nothing.

use std::collections::BTreeMap;
use std::path::Path;

use crate::support::{World, start_all};
use comity_core::list::{Choice, Command, ListState, Motion};
use comity_core::testing::member;
use comity_core::{MemberId, Timestamp};
use comity_testkit::wait_until;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _};

/// All rows of all tables of a stopped node. The files cannot be compared, because SQLite may move data between them at the start.
async fn rows(folder: &Path) -> BTreeMap<String, Vec<String>> {
    let copy = tempfile::tempdir().unwrap();
    for name in ["consensus.db", "consensus.db-wal"] {
        if folder.join(name).exists() {
            std::fs::copy(folder.join(name), copy.path().join(name)).unwrap();
        }
    }
    let options = SqliteConnectOptions::new().filename(copy.path().join("consensus.db"));
    let mut database = options.connect().await.unwrap();
    let tables = sqlx::query_scalar::<_, String>("SELECT name FROM sqlite_schema WHERE type = 'table'");
    let mut rows = BTreeMap::new();
    for table in tables.fetch_all(&mut database).await.unwrap() {
        let columns = sqlx::query_scalar::<_, String>("SELECT name FROM pragma_table_info($1)").bind(&table);
        let columns = columns.fetch_all(&mut database).await.unwrap();
        let all = columns.iter().map(|column| format!("quote({column})")).collect::<Vec<_>>().join(" || ' ' || ");
        let all = sqlx::query_scalar(AssertSqlSafe(format!("SELECT {all} FROM {table} ORDER BY 1")));
        rows.insert(table, all.fetch_all(&mut database).await.unwrap());
    }
    database.close().await.unwrap();
    rows
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_that_do_not_know_the_rules_stop_and_write_nothing() {
    let known = ListState::SUPPORTED_RULES;
    let needed = format!("the members raised the rules version to {}, and this software follows {known}", known + 1);
    let world = World::edited(3, |document| document.rules_version = known);
    let nodes = start_all(&world).await;
    let time: Timestamp = "2026-11-23T10:00:00Z".parse().unwrap();
    for voter in world.federation.voters() {
        // As nodes with the next version send it.
        let mut command = world.federation.attest_command(voter, time, world.serial());
        if let Command::AttestTime(attest) = &mut command {
            attest.supports = known + 1;
        }
        nodes[0].consensus.submit(world.federation.sign(&command, None)).await.unwrap();
    }
    let motion = Motion::RaiseVersion { version: known + 1 };
    let (tabling, ballot) = world.federation.motion(member("FR"), motion, world.serial());
    nodes[0].consensus.submit(tabling).await.unwrap();
    for voter in world.federation.voters() {
        let vote = world.federation.vote(voter, ballot, Choice::Yes, world.serial());
        // The last vote is not answered any more.
        let _ = nodes[0].consensus.submit(vote).await;
    }
    let has_stopped =
        |node: &crate::support::Node| node.consensus.status().stopped.is_some_and(|why| why.contains(&needed));
    // The last node does not learn that it is decided.
    wait_until("two have stopped", async || nodes.iter().filter(|node| has_stopped(node)).count() >= 2).await;
    let stopped: Vec<MemberId> = nodes.iter().filter(|node| has_stopped(node)).map(|n| n.consensus.member()).collect();
    for node in nodes {
        node.stop().await;
    }
    for voter in stopped {
        let before = rows(&world.closed_folder(voter).await).await;
        assert!(!before["raft_log"].is_empty());
        for _ in 0..2 {
            let refused = world.start_with(voter, world.federation.genesis.clone()).await.err().unwrap().to_string();
            assert!(refused.contains(&needed), "{refused}");
            assert_eq!(rows(&world.closed_folder(voter).await).await, before, "{voter}");
        }
    }
}
