//! Writes a `consensus.db` of 0.2.0. A node upgrades it when it starts.

use comity_core::members::roster::node_id;
use comity_demo::federation::Federation;
use comity_proto::v1;
use prost::Message as _;
use sqlx::sqlite::SqliteConnection;
use sqlx::{AssertSqlSafe, Connection as _};

use super::copy::{data_folder, open};
use crate::Problem;
use crate::signed::Signed;

/// Schema 4. It is a released format, so it does not follow the node's.
const SCHEMA: &str = "
CREATE TABLE meta (
    id INTEGER PRIMARY KEY CHECK (id = 1), schema_version INTEGER NOT NULL,
    federation BLOB NOT NULL, member TEXT NOT NULL, node_id INTEGER NOT NULL
);
CREATE TABLE raft_vote (
    id INTEGER PRIMARY KEY CHECK (id = 1), term INTEGER NOT NULL, node INTEGER NOT NULL, committed INTEGER NOT NULL
);
CREATE TABLE raft_committed (
    id INTEGER PRIMARY KEY CHECK (id = 1), term INTEGER NOT NULL, leader INTEGER NOT NULL, idx INTEGER NOT NULL
);
CREATE TABLE raft_log (
    idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, leader INTEGER NOT NULL, kind INTEGER NOT NULL, body BLOB, text_digest BLOB
);
CREATE INDEX raft_log_text ON raft_log (text_digest) WHERE text_digest IS NOT NULL;
CREATE TABLE public_text (digest BLOB PRIMARY KEY, salt BLOB NOT NULL, text BLOB NOT NULL);
CREATE TABLE command (leaf INTEGER PRIMARY KEY, envelope BLOB NOT NULL, text_digest BLOB);
CREATE INDEX command_text ON command (text_digest) WHERE text_digest IS NOT NULL;
CREATE TABLE purged (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    term INTEGER NOT NULL, leader INTEGER NOT NULL, idx INTEGER NOT NULL, commands INTEGER NOT NULL,
    membership_term INTEGER, membership_leader INTEGER, membership_idx INTEGER, membership BLOB
);
CREATE TABLE staged (leaf INTEGER PRIMARY KEY, envelope BLOB NOT NULL, text_digest BLOB, salt BLOB, text BLOB);
CREATE TABLE erased_text (digest BLOB PRIMARY KEY) WITHOUT ROWID;
CREATE TABLE access_log_mark (id INTEGER PRIMARY KEY CHECK (id = 1), incarnation INTEGER NOT NULL, size INTEGER NOT NULL);
CREATE TABLE witnessed_head (member TEXT PRIMARY KEY, note BLOB NOT NULL, at INTEGER NOT NULL);
";
/// The Raft log begins with the membership and the leader's blank entry.
const ENTRIES_BEFORE_COMMANDS: i64 = 2;
const ROWS_AT_ONCE: usize = 250;

/// The first host's `consensus.db` while it is written. That host led from the first term on. The commands must be valid, because a node
/// applies them when it starts.
#[derive(Debug)]
pub struct Database {
    connection: SqliteConnection,
    leader: i64,
    membership: v1::RaftMembership,
    commands: i64,
}

impl Database {
    /// Creates the file.
    ///
    /// # Errors
    /// The node has run already, or the file cannot be written.
    pub async fn create(federation: &Federation) -> Result<Self, Problem> {
        let host = federation.hosts.first().ok_or("no hosts")?;
        let mut connection = open(&data_folder(host)?).await?;
        sqlx::raw_sql(SCHEMA).execute(&mut connection).await?;
        let leader = i64::try_from(node_id(host.member, 1))?;
        sqlx::query("INSERT INTO meta VALUES (1, 4, $1, $2, $3)")
            .bind(federation.genesis.federation().0.as_slice())
            .bind(host.member.as_str())
            .bind(leader)
            .execute(&mut connection)
            .await?;
        let node = |member| v1::RaftNode { node_id: node_id(member, 1), member: member.to_string() };
        let nodes: Vec<_> = federation.voters().map(|host| node(host.member)).collect();
        let voters = v1::RaftVoters { node_ids: nodes.iter().map(|node| node.node_id).collect() };
        Ok(Self { connection, leader, membership: v1::RaftMembership { configs: vec![voters], nodes }, commands: 0 })
    }

    /// Adds commands and their texts.
    ///
    /// # Errors
    /// The file cannot be written.
    pub async fn append(&mut self, commands: &[Signed]) -> Result<(), Problem> {
        let mut transaction = self.connection.begin().await?;
        for commands in commands.chunks(ROWS_AT_ONCE) {
            let values = ["(?, ?, ?)"].repeat(commands.len()).join(", ");
            let mut insert = sqlx::query(AssertSqlSafe(format!("INSERT INTO command VALUES {values}")));
            for command in commands {
                let digest = command.text.as_ref().map(|text| text.digest().0.to_vec());
                insert = insert.bind(self.commands).bind(command.envelope.as_slice()).bind(digest);
                self.commands += 1;
            }
            insert.execute(&mut *transaction).await?;
        }
        for text in commands.iter().filter_map(|command| command.text.as_ref()) {
            sqlx::query("INSERT INTO public_text VALUES ($1, $2, $3)")
                .bind(text.digest().0.to_vec())
                .bind(text.salt.0.as_slice())
                .bind(text.bytes.as_slice())
                .execute(&mut *transaction)
                .await?;
        }
        Ok(transaction.commit().await?)
    }

    /// Marks everything as committed, and all but the last `unpurged` commands as purged from the Raft log.
    ///
    /// # Errors
    /// The file cannot be written.
    pub async fn finish(self, unpurged: u64) -> Result<(), Problem> {
        let Self { mut connection, leader, membership, commands } = self;
        let purged = (commands - i64::try_from(unpurged)?).max(0);
        let last_index = |commands: i64| ENTRIES_BEFORE_COMMANDS + commands - 1;
        let statements = format!(
            "INSERT INTO raft_log SELECT leaf + {ENTRIES_BEFORE_COMMANDS}, 1, {leader}, 1, envelope, text_digest \
                 FROM command WHERE leaf >= {purged};
             DELETE FROM command WHERE leaf >= {purged};
             INSERT INTO raft_vote VALUES (1, 1, {leader}, 1);
             INSERT INTO raft_committed VALUES (1, 1, {leader}, {});",
            last_index(commands)
        );
        sqlx::raw_sql(AssertSqlSafe(statements)).execute(&mut connection).await?;
        sqlx::query("INSERT INTO purged VALUES (1, 1, $1, $2, $3, 0, $1, 0, $4)")
            .bind(leader)
            .bind(last_index(purged))
            .bind(purged)
            .bind(membership.encode_to_vec())
            .execute(&mut connection)
            .await?;
        Ok(connection.close().await?)
    }
}
