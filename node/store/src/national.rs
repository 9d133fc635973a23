//! The whole store. It is opened once, and clones are passed around.

mod noted_damage;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, MemberId};
use sqlx::postgres::PgConnectOptions;
use tokio::sync::watch;

use crate::approvals;
use crate::approvals::Approvals;
use crate::approvals::idempotency::AnsweredCalls;
use crate::approvals::ticks::Ticks;
use crate::audit::access_log::AccessLog;
use crate::audit::used_keys::UsedKeys;
use crate::audit::witness::Witness;
use crate::backup::scratch;
use crate::boxed::boxed;
use crate::copies::{Copies, unconfirmed};
use crate::database::lease::{Lease, LeaseEnd};
use crate::database::location::StoreLocation;
use crate::database::lock::{Lock, create_private};
use crate::database::metadata::StoreMetadata;
use crate::database::space::Space;
use crate::database::{Database, Dialect};
use crate::database::{identity, incremental_vacuum, schema};
use crate::encryption::rotation;
use crate::encryption::seal::{KeyFile, Sealer};
use crate::error::StoreError;
use crate::notes::{NoteStore, gap_notes};
use crate::official::OfficialLists;
use crate::open_error::{OpenError, RotationError};
use crate::recalls::{Recalls, ReceivedRecalls, reasons};
use crate::records::Records;
use crate::records::erasing::Eraser;
use crate::records::feed_steps::FeedSteps;
use crate::records::marking_backfill;
use crate::records::markings::Markings;
use crate::records::message_times::MessageTimes;
use crate::records::titles::Titles;
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::lost::LostRecords;
use crate::restore::restored::RestoredFile;
use crate::restore::restrictions::Restrictions;
use crate::restore::{repeated_erasures, taken_back};
use crate::sharing::expulsions::Expulsions;
use crate::sharing::outbox::Outbox;
use crate::sharing::party_groups::PartyGroups;
use crate::sharing::policies::Policies;
use crate::sharing::shares;

/// The national store. Clones share one store.
#[derive(Debug, Clone)]
pub struct NationalStore {
    inner: KnownSync<Inner>,
}

#[derive(Debug)]
struct Inner {
    member: MemberId,
    federation: Hex32,
    database: Database,
    sealer: Sealer,
    key_file: KeyFile,
    records: Records,
    markings: Markings,
    eraser: Eraser,
    outbox: Outbox,
    copies: Copies,
    recalls: Recalls,
    lost_records: LostRecords,
    received_recalls: ReceivedRecalls,
    approvals: Approvals,
    metadata: StoreMetadata,
    party_groups: PartyGroups,
    policies: Policies,
    official_lists: OfficialLists,
    notes: NoteStore,
    answered_calls: AnsweredCalls,
    witness: Witness,
    access_log: AccessLog,
    lock: Mutex<Option<Lock>>,
}

impl NationalStore {
    /// Opens the store with its key and with the file of erasures, which is kept apart from the database. The file `last-write`
    /// beside it shows whether the store went back in time. Actions that were running when
    /// the node crashed wait for approval again. A change of the store's key that was interrupted is completed. A new store gets a new
    /// key, unless the key file has one.
    ///
    /// # Errors
    /// The store is in use, belongs to another member or federation, or was written by a newer comity, its key is missing, or its access
    /// log is not consistent. Then nothing is changed.
    #[boxed]
    pub async fn open(
        location: &StoreLocation,
        key_file: KeyFile,
        erasures: PathBuf,
        member: MemberId,
        federation: Hex32,
    ) -> Result<Self, OpenError> {
        let store = Self::open_as_it_is(location, key_file.clone(), erasures.clone(), member, federation).await?;
        // Only a store that has passed all checks is converted. Another one may be evidence.
        match location {
            StoreLocation::File(path) if store.space().needs_conversion().await.unwrap_or(false) => {
                store.close().await;
                incremental_vacuum::convert(path).await?;
                Self::open_as_it_is(location, key_file, erasures, member, federation).await
            }
            _ => Ok(store),
        }
    }

    #[boxed]
    async fn open_as_it_is(
        location: &StoreLocation,
        key_file: KeyFile,
        erasures: PathBuf,
        member: MemberId,
        federation: Hex32,
    ) -> Result<Self, OpenError> {
        let last_write = erasures.with_file_name("last-write");
        let erasures = ErasureJournal::at(erasures);
        let (lock, database) = match location {
            StoreLocation::File(path) => Self::open_file(path).await?,
            StoreLocation::Server(options) => (None, Database::open_server(PgConnectOptions::clone(options)).await?),
        };
        let (access_log, sealer) = match prepare(&database, &key_file, &erasures, last_write, member, federation).await
        {
            Ok(prepared) => prepared,
            Err(error) => {
                database.close().await;
                return Err(error);
            }
        };
        let inner = Inner {
            member,
            federation,
            records: Records::new(database.clone(), sealer.clone(), member, erasures.clone()),
            markings: Markings::new(database.clone()),
            eraser: Eraser { database: database.clone(), sealer: sealer.clone(), erasures: erasures.clone() },
            outbox: Outbox::new(database.clone(), sealer.clone()),
            copies: Copies::new(database.clone(), sealer.clone()),
            recalls: Recalls::new(database.clone(), sealer.clone(), erasures.clone()),
            lost_records: LostRecords::new(database.clone()),
            received_recalls: ReceivedRecalls::new(database.clone(), sealer.clone(), erasures),
            approvals: Approvals::new(database.clone(), sealer.clone()),
            metadata: StoreMetadata::new(database.clone()),
            party_groups: PartyGroups::new(database.clone()),
            policies: Policies::new(database.clone()),
            official_lists: OfficialLists::new(database.clone()),
            notes: NoteStore::new(database.clone(), sealer.clone()),
            answered_calls: AnsweredCalls::new(database.clone(), sealer.clone()),
            witness: Witness::new(database.unwatched()),
            access_log,
            database,
            sealer,
            key_file,
            lock: Mutex::new(lock),
        };
        Ok(Self { inner: KnownSync::new(inner) })
    }

    async fn open_file(path: &Path) -> Result<(Option<Lock>, Database), OpenError> {
        let lock = Lock::take(path)?;
        create_private(path)?;
        incremental_vacuum::prepare(path).await?;
        Ok((Some(lock), Database::open_file(path).await?))
    }

    /// The member that the store belongs to.
    pub fn member(&self) -> MemberId {
        self.inner.member
    }

    /// The hash of the genesis.
    pub fn federation(&self) -> Hex32 {
        self.inner.federation
    }

    /// This member's own records.
    pub fn records(&self) -> &Records {
        &self.inner.records
    }

    pub fn eraser(&self) -> &Eraser {
        &self.inner.eraser
    }

    /// Notes that a restore must not forget.
    pub fn restrictions(&self) -> Restrictions {
        let Eraser { database, sealer, erasures } = self.eraser().clone();
        Restrictions { database, sealer, erasures }
    }

    pub fn expulsions(&self) -> Expulsions {
        Expulsions { database: self.inner.database.clone(), sealer: self.inner.sealer.clone() }
    }

    /// Whether the store is known to come from a backup, and nobody has declared that loss yet.
    pub fn has_undeclared_loss(&self) -> bool {
        !self.inner.database.lease().history().undeclared().is_empty()
    }

    /// What is released to each partner.
    pub fn outbox(&self) -> &Outbox {
        &self.inner.outbox
    }

    /// Copies of partners' records.
    pub fn copies(&self) -> &Copies {
        &self.inner.copies
    }

    /// Recalls by this member.
    pub fn recalls(&self) -> &Recalls {
        &self.inner.recalls
    }

    /// Own records that partners have and that are missing here.
    pub fn lost_records(&self) -> &LostRecords {
        &self.inner.lost_records
    }

    /// Recalls by partners.
    pub fn received_recalls(&self) -> &ReceivedRecalls {
        &self.inner.received_recalls
    }

    pub fn approvals(&self) -> &Approvals {
        &self.inner.approvals
    }

    /// What people have done outside comity and ticked off.
    pub fn ticks(&self) -> Ticks {
        Ticks::new(self.inner.database.clone())
    }

    /// What followers of the feed of records were shown.
    pub fn feed_steps(&self) -> FeedSteps {
        FeedSteps::new(self.inner.database.unwatched())
    }

    /// Changes after each transaction that has changed anything but the access log, its witnessing or the feed's steps.
    pub fn watch_changes(&self) -> watch::Receiver<()> {
        self.inner.database.watch_changes()
    }

    /// Tells which records the transactions of [`Self::watch_changes`] have changed.
    pub fn follow_changes(&self) -> crate::database::changes::ChangeFollower {
        self.inner.database.follow_changes()
    }

    #[cfg(feature = "testing")]
    pub fn write_faults(&self) -> &crate::database::write_faults::WriteFaults {
        &self.inner.database.write_faults
    }

    pub fn used_keys(&self) -> UsedKeys {
        UsedKeys::new(self.inner.database.clone())
    }

    /// Small facts about the store itself.
    pub fn metadata(&self) -> &StoreMetadata {
        &self.inner.metadata
    }

    pub fn policies(&self) -> &Policies {
        &self.inner.policies
    }

    pub fn party_groups(&self) -> &PartyGroups {
        &self.inner.party_groups
    }

    pub fn official_lists(&self) -> &OfficialLists {
        &self.inner.official_lists
    }

    /// The encrypted notes of all services: people's decisions, and what a service must remember.
    pub fn notes(&self) -> &NoteStore {
        &self.inner.notes
    }

    /// Answers that are kept for repeated calls.
    pub fn answered_calls(&self) -> &AnsweredCalls {
        &self.inner.answered_calls
    }

    /// The heads of other members' access logs that this node cosigned.
    pub fn witness(&self) -> &Witness {
        &self.inner.witness
    }

    pub fn access_log(&self) -> &AccessLog {
        &self.inner.access_log
    }

    /// The markings of own records and of copies.
    pub fn markings(&self) -> &Markings {
        &self.inner.markings
    }

    /// When questions, opinions and replies were sent.
    pub fn message_times(&self) -> MessageTimes {
        MessageTimes::new(self.inner.database.clone())
    }

    /// Searches own records and copies without reading their documents.
    pub fn titles(&self) -> Titles {
        Titles::new(
            self.inner.database.clone(),
            self.inner.sealer.clone(),
            self.records().clone(),
            self.copies().clone(),
        )
    }

    pub fn space(&self) -> Space {
        Space::new(self.inner.database.clone())
    }

    /// Replaces the store's key while the store is in use. Returns how many records' keys were encrypted again.
    ///
    /// # Errors
    /// The key file or the database failed. The change is completed when the store is next opened, or when this is called again.
    #[boxed]
    pub async fn rotate_key(&self) -> Result<u64, RotationError> {
        rotation::rotate(&self.inner.database, &self.inner.sealer, &self.inner.key_file).await
    }

    /// Changes when a key was deleted or replaced. [`ReceivedRecalls::destroyed_unanswered`] then removes it from the files.
    pub fn watch_erasures(&self) -> watch::Receiver<bool> {
        self.inner.database.watch_erasures()
    }

    /// The ids of the records, copies and approvals that were found damaged. Lists leave them out.
    pub fn watch_damaged(&self) -> watch::Receiver<BTreeSet<String>> {
        self.inner.sealer.damaged.subscribe()
    }

    /// Returns when another process has taken the store, or when it went back in time. Nothing can be written then, and the node must
    /// stop.
    #[boxed]
    pub async fn lost(&self) -> LeaseEnd {
        self.inner.database.lease().ended().await
    }

    /// Writes the waiting records of the access log, then closes every connection. Other handles fail from then on.
    #[boxed]
    pub async fn close(&self) {
        self.inner.access_log.close().await;
        Lease::give_up(&self.inner.database).await;
        self.inner.database.close().await;
        self.inner.lock.lock().unwrap_or_else(PoisonError::into_inner).take();
    }
}

async fn prepare(
    database: &Database,
    key_file: &KeyFile,
    erasures: &ErasureJournal,
    last_write: PathBuf,
    member: MemberId,
    federation: Hex32,
) -> Result<(AccessLog, Sealer), OpenError> {
    identity::check(&mut database.writer().await?, member, federation).await?;
    migrate_with_lease(database).await?;
    if database.dialect() == Dialect::Postgres {
        scratch::unmark(&mut database.writer().await?).await?;
    }
    let sealer = identity::keys(&mut database.writer().await?, key_file).await?;
    let access_log = AccessLog::open(database.unwatched()).await?;
    let lease = Arc::clone(database.lease());
    let restored = RestoredFile::beside(&last_write)?;
    lease.history().open(&mut database.writer().await?, last_write, access_log.position()).await?;
    let is_restored = restored.is_some();
    if is_restored {
        lease.history().note_restored();
    }
    let claiming = sealer.clone();
    // This is the first write. Any other one could make a crash forget that the store has gone back in time.
    let claimed = database.write(move |connection| {
        Box::pin(async move {
            lease.history().store_undeclared(connection).await?;
            if is_restored {
                unconfirmed::hide_all(connection).await?;
            }
            identity::claim(connection, member, federation, &claiming).await
        })
    });
    claimed.await?;
    shares::migration::complete(database, &sealer).await?;
    let again = repeat_erasures(database, &sealer, erasures).await?;
    if let Some(file) = restored {
        file.remove().await?;
    }
    if again > 0 {
        tracing::warn!(
            records = again,
            "the database is from a copy: what was taken back after that was made is taken back again"
        );
    }
    rotation::finish(database, &sealer, key_file).await?;
    marking_backfill::run(database, &sealer).await?;
    reasons::seal_earlier(database, &sealer).await?;
    gap_notes::remove_names(database, &sealer).await?;
    // INVARIANT: an erased record is erased again before anybody reads, whichever backup the database comes from.
    let eraser = Eraser { database: database.clone(), sealer: sealer.clone(), erasures: erasures.clone() };
    eraser.erase_again(comity_system::now()).await?;
    Ok((access_log, sealer))
}

/// Returns how many records the store had not taken back.
///
/// INVARIANT: this is done before anybody reads, whichever backup the database comes from.
async fn repeat_erasures(database: &Database, sealer: &Sealer, erasures: &ErasureJournal) -> Result<usize, OpenError> {
    let lines = erasures.lines_after(taken_back::applied_bytes(&mut database.writer().await?).await?)?;
    let sealer = sealer.clone();
    let written = database.write(move |connection| {
        Box::pin(async move {
            let again = repeated_erasures::apply(connection, &sealer, lines, None).await?;
            approvals::put_back_running(connection, &sealer).await?;
            Ok::<_, StoreError>(again)
        })
    });
    Ok(written.await?)
}

/// INVARIANT: no table changes while another node has the store. A SQLite file is locked already.
async fn migrate_with_lease(database: &Database) -> Result<(), OpenError> {
    if database.dialect() == Dialect::Postgres && schema::has_lease(&mut database.writer().await?).await? {
        Lease::take(database).await?;
        return schema::migrate(&mut database.writer().await?).await;
    }
    schema::migrate(&mut database.writer().await?).await?;
    Lease::take(database).await
}

#[cfg(test)]
#[path = "national_tests.rs"]
mod tests;
