//! The node: it holds the services together.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use comity_consensus::Consensus;
use comity_consensus::cosigning::cosign::Cosigner;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::messages::reason::Reason;
use comity_core::records::clearance::People;
use comity_core::records::marking::equivalence::Equivalences;
use comity_core::{KnownSync, SpiffeId, Timestamp};
use comity_policy::Policies as PolicySet;
use comity_store::approvals::request_id::RequestKind;
use comity_store::{NationalStore, RotationError};
use tokio::sync::watch;

use crate::access_log::{AccessLog, LogSettings};
use crate::agreed_list::AgreedList;
use crate::approvals::{ApprovalServices, Approvals};
use crate::ballots::services::BallotServices;
use crate::boxed::boxed;
use crate::delistings::Delistings;
use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::exchange::{Exchange, ExchangeSettings};
use crate::idempotency::{self, CallStart};
use crate::inquiries::Inquiries;
use crate::members::{Keys, Members};
use crate::monitor::NodeMonitor;
use crate::official_lists::OfficialLists;
use crate::onward::OnwardReleases;
use crate::pins::PinnedKeys;
use crate::policies::Policies;
use crate::recalls::Recalls;
use crate::records::feed::{Encode, RecordFeed};
use crate::records::services::RecordServices;
use crate::reminders::Reminders;
use crate::rollback_check::RollbackCheck;
use crate::stand_ins::StandIns;
use crate::tasks::{self, Tasks};
use crate::watchers::Readers;
use crate::witness::Witness;

/// The parts of a node. The policies and clearances are those that [`crate::load_policies`] found valid.
pub struct NodeParts {
    /// This member's row from its own files, used until the roster has one.
    pub own: RosterMember,
    pub genesis: Arc<Genesis>,
    /// The exact bytes of the genesis file, for invitations.
    pub genesis_file: Vec<u8>,
    pub store: NationalStore,
    pub consensus: Consensus,
    /// The list's checkpoints.
    pub cosigner: Cosigner,
    /// The policies in force.
    pub policies: PolicySet,
    /// How far this member's people are cleared; `None` if nobody decided on it yet.
    pub people: Option<People>,
    /// The tiers of national markings.
    pub equivalences: Equivalences,
    /// For how many days backups of this node keep what was destroyed.
    pub backup_days: u32,
    /// How long a page waits for its receipt before the stream ends.
    pub receipt_timeout: Duration,
    /// Pages that are not full leave at multiples of this.
    pub answer_tick: Duration,
    /// The time between signed heads of the access log while it grows.
    pub checkpoint_interval: Duration,
    /// Where archived leaves of the access log are put.
    pub archive_dir: PathBuf,
    /// How old leaves must be to be archived.
    pub archive_age: Duration,
    /// The folder with the policy officers' copies of the policies.
    pub policy_dir: PathBuf,
    /// The file with the newest pinned keys.
    pub pins_file: PathBuf,
    pub keys: Keys,
}

/// One member's node, with all its services.
pub struct Node {
    /// Who belongs to the federation.
    pub members: Members,
    /// Warnings for administrators.
    pub monitor: NodeMonitor,
    /// The record of every access to this node.
    pub access_log: AccessLog,
    /// Whether this node may serve, according to the witnesses of its access log.
    pub rollback_check: RollbackCheck,
    /// Cosigns other members' access logs.
    pub witness: Witness,
    /// Policies for partners, and clearances of this member's people.
    pub policies: Policies,
    /// The keys that may act under each name and role.
    pub pins: PinnedKeys,
    /// The agreed entries and their publications.
    pub agreed_list: AgreedList,
    /// This member's records, and copies of partners'.
    pub records: RecordServices,
    /// Requests for delisting, and their refusals.
    pub delistings: Delistings,
    /// Requests for assistance, and the replies to them.
    pub inquiries: Inquiries,
    /// Requests for onward release, and their grants.
    pub onward: OnwardReleases,
    /// Evidence for prosecutors and courts, and what has changed since it was given.
    pub dossiers: Dossiers,
    /// Ballots, and this member's commands.
    pub ballots: BallotServices,
    /// Recalls by this member and by partners.
    pub recalls: Recalls,
    /// Pages to partners and from them.
    pub exchange: Exchange,
    /// Actions that wait for a second person.
    pub approvals: Approvals,
    /// Imported official lists, and their comparison with the agreed list.
    pub official_lists: OfficialLists,
    /// What waits for each person.
    pub tasks: Tasks,
    /// Who is told that something waits.
    pub reminders: Reminders,
    store: NationalStore,
    started: Timestamp,
    readers: Readers,
    stopping: watch::Sender<bool>,
}

impl std::fmt::Debug for Node {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Node").field("member", &self.members.member()).finish_non_exhaustive()
    }
}

impl Node {
    /// Creates the services in order, and gives each the earlier ones that it needs.
    pub fn new(parts: NodeParts) -> Self {
        let NodeParts { store, consensus, .. } = parts;
        let stopping = watch::Sender::new(false);
        let readers = Readers::new(stopping.subscribe());
        let members = Members::new(parts.own, (parts.genesis, parts.genesis_file), parts.keys, consensus.clone());
        let log_settings = LogSettings {
            checkpoint_interval: parts.checkpoint_interval,
            archive_dir: parts.archive_dir,
            archive_age: parts.archive_age,
        };
        let access_log = AccessLog::new(&store, members.clone(), readers.clone(), log_settings);
        let rollback_check = RollbackCheck::new(members.clone(), consensus.clone(), access_log.clone());
        let cosigner = KnownSync::new(parts.cosigner);
        let agreed_list = AgreedList::new(members.clone(), store.clone(), consensus.clone(), cosigner, readers.clone());
        let monitor = NodeMonitor::new(members.clone(), agreed_list.cosigner().agreed(), parts.receipt_timeout);
        let in_force = (parts.policies, parts.people);
        let policies = Policies::new(
            members.clone(),
            store.clone(),
            consensus.clone(),
            monitor.clone(),
            in_force,
            parts.equivalences,
            parts.policy_dir,
        );
        let records = RecordServices::new(&members, &store, &agreed_list, &policies);
        let delistings = Delistings::new(members.clone(), store.clone(), consensus.clone(), &records);
        let inquiries = Inquiries::new(members.clone(), store.clone(), policies.clone(), &records);
        let onward = OnwardReleases::new(members.clone(), store.clone(), policies.clone(), &records);
        let dossiers = Dossiers::new(
            members.clone(),
            store.clone(),
            consensus.clone(),
            agreed_list.clone(),
            policies.clone(),
            &records,
        );
        let ballots = BallotServices::new(&members, &store, &access_log, &agreed_list, &delistings, &records);
        let recalls = Recalls::new(
            members.clone(),
            (store.clone(), consensus.clone()),
            access_log.clone(),
            policies.clone(),
            &records,
            dossiers.clone(),
            parts.backup_days,
        );
        let exchange = Exchange::new(
            members.clone(),
            (store.clone(), consensus.clone()),
            access_log.clone(),
            policies.clone(),
            recalls.clone(),
            ExchangeSettings { receipt_timeout: parts.receipt_timeout, answer_tick: parts.answer_tick },
        );
        let pins =
            PinnedKeys::new(members.clone(), store.clone(), monitor.clone(), access_log.clone(), parts.pins_file);
        let approvals = Approvals::new(
            store.clone(),
            ApprovalServices {
                members: members.clone(),
                monitor: monitor.clone(),
                access_log: access_log.clone(),
                rollback_check: rollback_check.clone(),
                policies: policies.clone(),
                pins: pins.clone(),
                agreed_list: agreed_list.clone(),
                records: records.clone(),
                delistings: delistings.clone(),
                inquiries: inquiries.clone(),
                onward: onward.clone(),
                dossiers: dossiers.clone(),
                ballots: ballots.clone(),
                recalls: recalls.clone(),
            },
        );
        let official_lists = OfficialLists::new(
            members.clone(),
            store.clone(),
            consensus.clone(),
            agreed_list.clone(),
            &records,
            &ballots,
            approvals.clone(),
        );
        let tasks = Tasks::new(tasks::TaskServices {
            store: store.clone(),
            access_log: access_log.clone(),
            members: members.clone(),
            monitor: monitor.clone(),
            agreed_list: agreed_list.clone(),
            policies: policies.clone(),
            pins: pins.clone(),
            records: records.clone(),
            delistings: delistings.clone(),
            inquiries: inquiries.clone(),
            onward: onward.clone(),
            dossiers: dossiers.clone(),
            ballots: ballots.clone(),
            recalls: recalls.clone(),
            approvals: approvals.clone(),
            official_lists: official_lists.clone(),
        });
        Self {
            monitor,
            witness: Witness::new(members.clone(), consensus, store.clone()),
            members,
            access_log,
            rollback_check,
            policies,
            pins,
            agreed_list,
            records,
            delistings,
            inquiries,
            onward,
            dossiers,
            ballots,
            recalls,
            exchange,
            approvals,
            official_lists,
            reminders: Reminders::new(store.clone(), tasks.clone()),
            tasks,
            store,
            started: comity_system::now(),
            readers,
            stopping,
        }
    }

    /// Puts into force what a restore or an expulsion restricts. Call this before the node serves.
    ///
    /// # Errors
    /// The store or the file of erasures failed.
    #[boxed]
    pub async fn load_restrictions(&self) -> Result<(), AppError> {
        StandIns::make_all(&self.store, &self.records).await?;
        self.policies.note_expulsions().await?;
        self.policies.load_unconfirmed().await
    }

    /// Opens a person's feed of changes to records, after a cursor that it has given them or from the beginning.
    ///
    /// # Errors
    /// They must start again without the cursor, too many watches are open, or the store failed.
    #[boxed]
    pub async fn record_feed(&self, person: &SpiffeId, cursor: &str, encode: Encode) -> Result<RecordFeed, AppError> {
        let log_origin = self.access_log.access_log_origin();
        RecordFeed::open(&self.records.reader, &self.readers, person, log_origin, cursor, encode).await
    }

    /// Begins a call with a request id that creates neither an approval nor a draft.
    ///
    /// # Errors
    /// The same request is still running, or the store cannot be read.
    #[boxed]
    pub async fn begin_call(&self, author: &SpiffeId, request_id: String) -> Result<CallStart, AppError> {
        idempotency::begin(&self.store, author, RequestKind::Other, request_id).await
    }

    /// Ends all watches, so that a shutdown need not wait for them.
    pub fn begin_stop(&self) {
        self.stopping.send_replace(true);
    }

    /// Becomes true once the node stops.
    pub fn stopping(&self) -> watch::Receiver<bool> {
        self.stopping.subscribe()
    }

    /// When this node began to serve.
    pub fn started(&self) -> Timestamp {
        self.started
    }

    /// Deletes superseded checkpoints of the access log, archives its leaves that are older than `archive_age`, and
    /// gives the space of deleted data back.
    ///
    /// # Errors
    /// The first step that failed. The others are done all the same, because each of them can make room on a full disk.
    #[boxed]
    pub async fn retain_access_log(&self, archive_age: Option<Duration>) -> Result<(), AppError> {
        let deleted = self.store.access_log().delete_superseded_checkpoints().await.map_err(InternalError::from);
        let space = self.store.space();
        let given_back = space.give_back().await;
        let archived = match archive_age {
            Some(age) => self.access_log.archive_due(age).await,
            None => Ok(()),
        };
        let given_back = given_back.and(space.give_back().await);
        let rewritten = space.remove_destroyed_keys().await;
        deleted?;
        archived?;
        Ok(given_back.and(rewritten).map_err(InternalError::Store)?)
    }

    /// Signs with these keys from now on. Cursors and page tokens stay valid, because their secret was derived at the start.
    pub fn replace_signing_keys(&self, keys: Keys) {
        self.agreed_list.cosigner().replace_key(keys.node.clone());
        self.members.replace_keys(keys);
    }

    /// Replaces the key that wraps the keys of records. Returns how many were wrapped again.
    ///
    /// # Errors
    /// The key's file or the store failed. The rotation resumes at the next call or the next start. Or a reader of the
    /// database keeps what the old key opens in its files.
    #[boxed]
    pub async fn rotate_store_key(&self) -> Result<u64, AppError> {
        self.access_log
            .record_own("rotate store key", "this node".to_owned(), Some(self.members.member()), Vec::new())
            .await?;
        self.store.rotate_key().await.map_err(|error| match error {
            RotationError::StillInLog => {
                AppError::Precondition { reason: Reason::OldKeysRemain, problem: error.to_string() }
            }
            RotationError::File(error @ comity_store::KeyFileError::Credential { .. }) => {
                AppError::Precondition { reason: Reason::KeyIsSealed, problem: error.to_string() }
            }
            error => InternalError::Rotation(error).into(),
        })
    }
}
