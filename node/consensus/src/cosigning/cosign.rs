//! Cosigning the list: each node signs the roots that it computed itself. A position is agreed once enough members have signed it.
//!
//! INVARIANT: no node signs two roots of one size. A root is written to the disk before it is signed. If a peer has validly signed another
//! root of a known size, the logs differ: both notes are kept, and the alarm stays on. The same holds for the digests of states and rosters.

mod digests;
mod newest;
mod signed;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_core::list::ListState;
use comity_core::list::export::{check_majority, cosigners_of};
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::members::roster::{Voter, Voters};
use comity_core::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp};
use ed25519_dalek::SigningKey;
use sqlx::pool::PoolConnection;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePool, SqlitePoolOptions, SqliteSynchronous};
use sqlx::{Connection as _, Row as _, Sqlite};
use tokio::sync::watch;

use self::newest::NewestRoots;
use self::signed::SigningPermission;
use crate::cosigning::digest::DigestKind;
use crate::log_store::on_disk::ensure_on_disk;
use crate::runtime::boxed::boxed;

/// The checkpoints of both logs at one position.
#[derive(Debug, Clone, PartialEq)]
pub struct Heads {
    /// The command log.
    pub commands: SignedCheckpoint,
    /// The public log, as it was at that size of the command log.
    pub public: SignedCheckpoint,
}

impl Heads {
    /// The heads of the list when its command log had `commands` leaves. `None` if it has fewer.
    pub fn at(state: &ListState, commands: u64) -> Option<Self> {
        let genesis = state.genesis();
        let public = state.public_size_at(commands);
        let head = |origin, size, root| SignedCheckpoint::unsigned(Checkpoint { origin, size, root });
        Some(Self {
            commands: head(genesis.command_log_origin(), commands, state.commands().root_at(commands)?),
            public: head(genesis.public_log_origin(), public, state.public_log().root_at(public)?),
        })
    }

    /// Adds the signatures that `other` has of the same checkpoints. The public one is the same at many positions.
    fn merge(&mut self, other: &Self) {
        self.commands.merge(&other.commands);
        self.public.merge(&other.public);
    }
}

/// A position that enough members have cosigned.
#[derive(Debug, Clone, PartialEq)]
pub struct Agreed {
    /// The cosigned heads.
    pub heads: Heads,
    /// The members that cosigned both.
    pub cosigners: Vec<MemberId>,
    /// When the last of them did so, in seconds since 1970 by its own clock.
    pub cosigned_seconds: u64,
}

/// Why a position was not cosigned, or a note not accepted.
#[derive(Debug, thiserror::Error)]
pub enum CosignError {
    /// The file cannot be used.
    #[error("checkpoints.db: {0}")]
    Database(#[from] sqlx::Error),
    /// A note is not valid.
    #[error("checkpoint of {member}: {source}")]
    Note {
        /// The member that sent the note.
        member: MemberId,
        /// What is wrong.
        source: InvalidCheckpoint,
    },
    /// This node signed another root of that size before, so its list was restored from a copy or changed.
    #[error(
        "{origin} at {size}: this node signed root {signed} before and now computes {computed}: it signs nothing there"
    )]
    OwnFork {
        /// The origin of the log.
        origin: String,
        /// The size of the log.
        size: u64,
        /// The root that this node signed before.
        signed: Hex32,
        /// The root that it computes now.
        computed: Hex32,
    },
    /// This node does not remember any more what it signed at that size.
    #[error("{origin} at {size}: this node has forgotten what it signed there, and signs nothing")]
    Pruned {
        /// The origin of the log.
        origin: String,
        /// The size of the log.
        size: u64,
    },
    /// A member signed another root of a size that this node knows.
    #[error("{member} signed another root of {origin} at {size}: both checkpoints are kept as evidence")]
    Fork {
        /// The member that signed the other root.
        member: MemberId,
        /// The origin of the log.
        origin: String,
        /// The size of the log.
        size: u64,
    },
}

/// Signs heads, and stores the signed and the agreed ones.
#[derive(Debug)]
pub struct Cosigner {
    own: RosterMember,
    key: Mutex<SigningKey>,
    db: SqlitePool,
    agreed: watch::Sender<Option<Agreed>>,
    by_majority: watch::Sender<Option<SignedCheckpoint>>,
    /// The newest position that other nodes have asked this one to sign, with their signatures.
    offered: Mutex<Option<Heads>>,
    /// The newest digest of each kind that enough members have cosigned.
    cosigned: Mutex<BTreeMap<DigestKind, SignedCheckpoint>>,
    alarm: AtomicBool,
    /// How many roots were recorded since old ones were last deleted.
    recorded: AtomicU32,
    newest: NewestRoots,
    /// Whether a write was started and may not be on the disk.
    unsettled: AtomicBool,
}

const SCHEMA: &str = "
CREATE TABLE IF NOT EXISTS signed (
    origin TEXT NOT NULL, size INTEGER NOT NULL, root BLOB NOT NULL, PRIMARY KEY (origin, size)
) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS pruned (origin TEXT PRIMARY KEY, below INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS cosigned (kind TEXT PRIMARY KEY, note BLOB NOT NULL);
CREATE TABLE IF NOT EXISTS agreed (
    id INTEGER PRIMARY KEY CHECK (id = 1), commands BLOB NOT NULL, public BLOB NOT NULL
);
CREATE TABLE IF NOT EXISTS fork_evidence (
    origin TEXT NOT NULL, size INTEGER NOT NULL, member TEXT NOT NULL, ours BLOB NOT NULL, theirs BLOB NOT NULL,
    PRIMARY KEY (origin, size, member)
) WITHOUT ROWID;
";

impl Cosigner {
    /// Opens `checkpoints.db` in a folder.
    ///
    /// # Errors
    /// The file cannot be used.
    #[boxed]
    pub async fn open(folder: &Path, own: RosterMember, key: SigningKey) -> Result<Self, CosignError> {
        let options = SqliteConnectOptions::new()
            .filename(folder.join("checkpoints.db"))
            .create_if_missing(true)
            .journal_mode(SqliteJournalMode::Wal)
            .synchronous(SqliteSynchronous::Full);
        let db = SqlitePoolOptions::new().max_connections(1).connect_with(options).await?;
        // The last process may have stopped after a failed sync.
        ensure_on_disk(&mut *db.acquire().await?).await?;
        sqlx::raw_sql(SCHEMA).execute(&db).await?;
        let evidence: i64 = sqlx::query("SELECT count(*) FROM fork_evidence").fetch_one(&db).await?.get(0);
        let (agreed, _) = watch::channel(None);
        let (by_majority, alarm) = (watch::Sender::new(None), AtomicBool::new(evidence > 0));
        let (cosigned, recorded, unsettled) = (Mutex::default(), AtomicU32::new(0), AtomicBool::new(false));
        let (newest, offered) = (NewestRoots::default(), Mutex::default());
        let cosigner = Self {
            own,
            key: Mutex::new(key),
            db,
            agreed,
            by_majority,
            offered,
            cosigned,
            alarm,
            recorded,
            newest,
            unsettled,
        };
        cosigner.prune().await;
        Ok(cosigner)
    }

    /// Signs with another node key from now on.
    pub fn replace_key(&self, key: SigningKey) {
        *self.key() = key;
    }

    /// Whether these voters include this node's member with the key that it signs with.
    pub fn has_key_of(&self, voters: &Voters) -> bool {
        let key = PublicKey(self.key().verifying_key());
        voters.get(&self.own.member).is_some_and(|own| own.node_key == Some(key))
    }

    fn key(&self) -> MutexGuard<'_, SigningKey> {
        self.key.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Deletes old signed roots. After a failure, for example on a full disk, they stay until the next time.
    async fn prune(&self) {
        self.recorded.store(0, Ordering::Relaxed);
        let pruned = async {
            let mut db = self.writer().await?;
            signed::prune(&mut db).await?;
            self.written(db);
            Ok::<(), sqlx::Error>(())
        };
        if let Err(error) = pruned.await {
            tracing::warn!(%error, "old roots could not be deleted from checkpoints.db");
        }
    }

    /// The only connection, for writing. [`Self::written`] must follow.
    async fn writer(&self) -> Result<PoolConnection<Sqlite>, sqlx::Error> {
        let mut db = self.db.acquire().await?;
        if self.unsettled.swap(true, Ordering::AcqRel) {
            ensure_on_disk(&mut db).await?;
        }
        Ok(db)
    }

    /// Notes that the last write is on the disk.
    fn written(&self, _by: PoolConnection<Sqlite>) {
        self.unsettled.store(false, Ordering::Release);
    }

    /// Reads the last agreed position and the cosigned digests after a restart. `voters_at` returns the voters for a size of the command log.
    ///
    /// # Errors
    /// The file cannot be read.
    pub async fn restore(&self, voters_at: impl Fn(u64) -> Arc<Voters>) -> Result<(), CosignError> {
        self.restore_digests(&voters_at).await?;
        let Some(row) = sqlx::query("SELECT commands, public FROM agreed").fetch_optional(&self.db).await? else {
            return Ok(());
        };
        let read = |bytes: Vec<u8>| SignedCheckpoint::from_bytes(&bytes);
        if let (Ok(commands), Ok(public)) = (read(row.get(0)), read(row.get(1)))
            && let voters = voters_at(commands.checkpoint.size)
            && let Some(agreed) = judge(Heads { commands, public }, &voters)
        {
            self.agreed.send_replace(Some(agreed));
        }
        Ok(())
    }

    /// The agreed position, if there is one. The receiver is notified of the next.
    pub fn agreed(&self) -> watch::Receiver<Option<Agreed>> {
        self.agreed.subscribe()
    }

    /// The newest checkpoint of the public log that a majority has cosigned although it is not agreed. It proves annulments. It is only in
    /// memory, because each round of cosigning gives a new one.
    pub fn by_majority(&self) -> watch::Receiver<Option<SignedCheckpoint>> {
        self.by_majority.subscribe()
    }

    /// Keeps a checkpoint of the public log for [`Self::by_majority`], if a majority of the voters of the agreed position has cosigned it.
    pub fn note_not_agreed(&self, public: SignedCheckpoint, agreed_voters: &Voters) {
        if check_majority(&public, agreed_voters).is_ok() {
            self.by_majority.send_replace(Some(public));
        }
    }

    /// Whether different roots of one size were ever seen.
    pub fn fork_alarm(&self) -> bool {
        self.alarm.load(Ordering::Relaxed)
    }

    /// Signs heads that this node computed itself, after writing them to the disk.
    ///
    /// # Errors
    /// This node signed another root of that size before or has forgotten that size, or the heads cannot be stored.
    #[boxed]
    pub async fn sign(&self, mut heads: Heads, at: Timestamp) -> Result<Heads, CosignError> {
        self.sign_notes(&mut [&mut heads.commands, &mut heads.public], at).await?;
        Ok(heads)
    }

    /// Signs all notes or none.
    async fn sign_notes(&self, notes: &mut [&mut SignedCheckpoint], at: Timestamp) -> Result<(), CosignError> {
        if !notes.iter().all(|note| self.newest.contains(&note.checkpoint)) {
            self.record(notes).await?;
        }
        let name = Genesis::cosigner_name(&self.own.trust_domain);
        for note in notes {
            note.cosign(&name, &self.key(), at);
        }
        Ok(())
    }

    /// Writes the roots of all notes to the disk, or of none.
    async fn record(&self, notes: &[&mut SignedCheckpoint]) -> Result<(), CosignError> {
        let mut db = self.writer().await?;
        let mut transaction = db.begin().await?;
        for note in notes {
            let Checkpoint { origin, size, root } = note.checkpoint.clone();
            match signed::record(&mut transaction, &note.checkpoint).await? {
                SigningPermission::New => {
                    self.recorded.fetch_add(1, Ordering::Relaxed);
                }
                SigningPermission::Same => {}
                SigningPermission::Other(signed) => {
                    self.alarm.store(true, Ordering::Relaxed);
                    return Err(CosignError::OwnFork { origin, size, signed, computed: root });
                }
                SigningPermission::Pruned => return Err(CosignError::Pruned { origin, size }),
            }
        }
        transaction.commit().await?;
        self.written(db);
        notes.iter().for_each(|note| self.newest.note(&note.checkpoint));
        if self.recorded.load(Ordering::Relaxed) >= signed::KEPT_ROOTS {
            self.prune().await;
        }
        Ok(())
    }

    /// Compares the heads that a member signed with those that this node computed for the same sizes, and adds its signatures.
    ///
    /// # Errors
    /// The signature is wrong, or the member signed another root: a fork.
    #[boxed]
    pub async fn merge(
        &self,
        ours: &mut Heads,
        theirs: Heads,
        member: MemberId,
        voter: &Voter,
    ) -> Result<(), CosignError> {
        self.merge_note(&mut ours.commands, theirs.commands, member, voter).await?;
        self.merge_note(&mut ours.public, theirs.public, member, voter).await
    }

    /// As [`Self::merge`], for one note.
    ///
    /// # Errors
    /// The signature is wrong, or the member signed another root: a fork.
    #[boxed]
    pub async fn merge_note(
        &self,
        ours: &mut SignedCheckpoint,
        mut theirs: SignedCheckpoint,
        member: MemberId,
        voter: &Voter,
    ) -> Result<(), CosignError> {
        let name = Genesis::cosigner_name(&voter.trust_domain);
        let unsigned = |source| CosignError::Note { member, source };
        // A revoked key cannot cosign.
        let key = voter.node_key.ok_or_else(|| unsigned(InvalidCheckpoint::Unsigned(name.clone())))?;
        theirs.verify_cosigner(&name, &key.0).map_err(unsigned)?;
        theirs.retain_cosigner(&name, &key.0);
        let (head, other) = (&ours.checkpoint, &theirs.checkpoint);
        if head.origin == other.origin && head.size == other.size && head.root != other.root {
            self.keep_evidence(ours, &theirs, member).await?;
            let (origin, size) = (head.origin.clone(), head.size);
            return Err(CosignError::Fork { member, origin, size });
        }
        ours.merge(&theirs);
        Ok(())
    }

    async fn keep_evidence(
        &self,
        ours: &SignedCheckpoint,
        theirs: &SignedCheckpoint,
        member: MemberId,
    ) -> Result<(), CosignError> {
        self.alarm.store(true, Ordering::Relaxed);
        let mut db = self.writer().await?;
        sqlx::query(
            "INSERT INTO fork_evidence (origin, size, member, ours, theirs) VALUES ($1, $2, $3, $4, $5) \
             ON CONFLICT DO NOTHING",
        )
        .bind(&ours.checkpoint.origin)
        .bind(i64::try_from(ours.checkpoint.size).unwrap_or(i64::MAX))
        .bind(member.as_str())
        .bind(ours.to_bytes())
        .bind(theirs.to_bytes())
        .execute(&mut *db)
        .await?;
        self.written(db);
        Ok(())
    }

    /// Keeps the signatures in a member's request, which [`Self::merge`] has checked. `voters` are those at its position.
    ///
    /// Readers ask for the cosignatures of the voters that they know. So one that comes after the position was agreed is still added.
    ///
    /// # Errors
    /// The heads cannot be stored.
    #[boxed]
    pub async fn keep_offered(&self, mut heads: Heads, voters: &Voters) -> Result<(), CosignError> {
        let size = heads.commands.checkpoint.size;
        {
            let mut offered = self.offered.lock().unwrap_or_else(PoisonError::into_inner);
            match offered.as_mut() {
                Some(newer) if newer.commands.checkpoint.size > size => newer.merge(&heads),
                other => {
                    other.inspect(|other| heads.merge(other));
                    *offered = Some(heads.clone());
                }
            }
        }
        let lacks_them = |agreed: &Agreed| {
            let mut more = agreed.heads.commands.clone();
            more.merge(&heads.commands);
            more.signature_count() > agreed.heads.commands.signature_count()
        };
        if self.agreed.borrow().as_ref().is_some_and(lacks_them) {
            self.settle(heads, voters).await?;
        }
        Ok(())
    }

    /// Stores heads as agreed if enough members have cosigned both, with all other signatures that this node has of them. Returns whether
    /// they are enough.
    ///
    /// # Errors
    /// The heads cannot be stored.
    #[boxed]
    pub async fn settle(&self, mut heads: Heads, voters: &Voters) -> Result<bool, CosignError> {
        self.offered.lock().unwrap_or_else(PoisonError::into_inner).iter().for_each(|offered| heads.merge(offered));
        self.agreed.borrow().iter().for_each(|agreed| heads.merge(&agreed.heads));
        let Some(agreed) = judge(heads, voters) else { return Ok(false) };
        let is_newer = || {
            let rank = |agreed: &Agreed| (agreed.heads.commands.checkpoint.size, agreed.cosigners.len());
            self.agreed.borrow().as_ref().is_none_or(|known| rank(known) < rank(&agreed))
        };
        if !is_newer() {
            return Ok(true);
        }
        let mut db = self.writer().await?;
        // Another task may have stored a newer position while this one waited for the connection.
        if is_newer() {
            sqlx::query(
                "INSERT INTO agreed (id, commands, public) VALUES (1, $1, $2) \
                 ON CONFLICT (id) DO UPDATE SET commands = excluded.commands, public = excluded.public",
            )
            .bind(agreed.heads.commands.to_bytes())
            .bind(agreed.heads.public.to_bytes())
            .execute(&mut *db)
            .await?;
            self.agreed.send_replace(Some(agreed));
        }
        self.written(db);
        Ok(true)
    }
}

/// The agreed position, if enough of its voters have cosigned both logs.
fn judge(heads: Heads, voters: &Voters) -> Option<Agreed> {
    let (commands, _) = cosigners_of(&heads.commands, voters).ok()?;
    let (public, cosigned_seconds) = cosigners_of(&heads.public, voters).ok()?;
    let cosigners: Vec<MemberId> = commands.into_iter().filter(|m| public.contains(m)).collect();
    (cosigners.len() >= Genesis::cosigners_needed(voters.len())).then_some(Agreed {
        heads,
        cosigners,
        cosigned_seconds,
    })
}

#[cfg(test)]
#[path = "cosign_tests.rs"]
mod tests;
