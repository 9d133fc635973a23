//! A separate node for each test of a service, and sample data.
//!
//! The node is that of FR, with a SQLite store in a temporary folder and the list's log in memory. DE and CA are
//! recipients. So FR decides alone, and calls no other node. Until a table is applied, everybody is cleared to SECRET.

use std::ops::Deref;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use comity_consensus::Consensus;
use comity_consensus::cosigning::cosign::Cosigner;
use comity_core::list::EntryId;
use comity_core::records::clearance::People;
use comity_core::records::document::Document;
use comity_core::records::marking::equivalence::Equivalences;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::view::{Change, PageItem, SealedItem, Terms, Views};
use comity_core::testing::{Federation, member, roster_member};
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, RecordKind, SpiffeId, Tier, VersionId};
use comity_store::approvals::ApprovalState;
use comity_store::copies::{ReceivedItem, ReceivedPage};
use comity_store::records::StoredRecord;
use comity_store::{KeyFile, NationalStore, StoreLocation};
use tempfile::TempDir;

use crate::action::ApprovalRequest;
use crate::approvals::view::{ApprovalView, ApproverDecision, BatchDecision};
use crate::boxed::boxed;
use crate::error::AppError;
use crate::members::Keys;
use crate::node::{Node, NodeParts};
use crate::policies::files::load_policies;
use crate::records::reading::shown::{Origin, OwnFacts};

/// The folder is deleted when this is dropped.
pub(crate) struct TestNode {
    node: Node,
    pub(crate) store: NationalStore,
    pub(crate) folder: TempDir,
}

impl Deref for TestNode {
    type Target = Node;

    fn deref(&self) -> &Node {
        &self.node
    }
}

impl TestNode {
    pub(crate) async fn new() -> Self {
        Self::with_rules(1).await
    }

    pub(crate) async fn with_rules(version: u32) -> Self {
        Self::in_folder(tempfile::tempdir().unwrap(), version).await
    }

    /// A node with an empty list, and with the store in this folder if it has one.
    pub(crate) async fn in_folder(folder: TempDir, version: u32) -> Self {
        Self::among(3, folder, version).await
    }

    /// Creates a node in a federation with this number of members.
    pub(crate) async fn among(members: usize, folder: TempDir, version: u32) -> Self {
        Self::start(members, folder, version, None).await
    }

    /// FR's node of a saved run, with its list. This thread's clock is set to the time of that run.
    pub(crate) async fn of_saved_run(name: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path();
        comity_testkit::unpack_saved_run(name, path);
        let read = |file| std::fs::read_to_string(path.join(file)).unwrap();
        let clock = comity_system::simulation::Clock::default();
        clock.set(read("time").parse().unwrap());
        clock.use_on_this_thread();
        for (saved, file) in [("national.db", "store.db"), ("store.key", "store.key"), ("erasures", "erasures")] {
            // A run in which nothing was taken back has no file of erasures.
            if saved != "erasures" || path.join("FR/erasures").exists() {
                std::fs::rename(path.join("FR").join(saved), path.join(file)).unwrap();
            }
        }
        let genesis = federation(3, 4).genesis;
        let consensus = Consensus::start_alone(genesis, member("FR")).await.unwrap();
        for command in serde_json::from_str::<Vec<_>>(&read("list.json")).unwrap() {
            consensus.submit(command).await.unwrap();
        }
        Self::start(3, folder, 4, Some(consensus)).await
    }

    /// Closes the store and opens it again. The members' log stays as it is. Only for a node [`Self::with_rules`].
    pub(crate) async fn restart(self) -> Self {
        self.restart_after(|_| {}).await
    }

    /// A copy of the database. Nothing may write meanwhile.
    pub(crate) fn back_up(&self) -> TempDir {
        let backup = tempfile::tempdir().unwrap();
        copy_database(self.folder.path(), backup.path());
        backup
    }

    /// Restarts with the database of [`Self::back_up`], and with the newest file of erasures.
    pub(crate) async fn restore(self, backup: &TempDir) -> Self {
        self.restart_after(|folder| copy_database(backup.path(), folder)).await
    }

    /// Restarts, and calls `change` with the folder while the store is closed.
    pub(crate) async fn restart_after(self, change: impl FnOnce(&Path)) -> Self {
        let Self { node, store, folder } = self;
        let consensus = node.agreed_list.consensus().clone();
        let version = consensus.read(|list| list.rules_version());
        store.close().await;
        drop(node);
        change(folder.path());
        Self::start(3, folder, version, Some(consensus)).await
    }

    async fn start(members: usize, folder: TempDir, version: u32, consensus: Option<Consensus>) -> Self {
        let fr = member("FR");
        let federation = federation(members, version);
        let (own, keys) = (roster_member(0, fr), federation.keys(fr));
        let path = folder.path();
        let (location, key) = (StoreLocation::File(path.join("store.db")), KeyFile::at(path.join("store.key")));
        let store = NationalStore::open(&location, key, path.join("erasures"), fr, federation.genesis.federation());
        let store = store.await.unwrap();
        let (policies, people) = load_policies(&store).await.unwrap();
        let cosigner = Cosigner::open(path, own.clone(), keys.node.clone()).await.unwrap();
        let consensus = match consensus {
            Some(consensus) => consensus,
            None => Consensus::start_alone(Arc::clone(&federation.genesis), fr).await.unwrap(),
        };
        let node = Node::new(NodeParts {
            own,
            genesis: Arc::clone(&federation.genesis),
            genesis_file: federation.bytes.clone(),
            store: store.clone(),
            consensus,
            cosigner,
            policies,
            people: people.or_else(|| Some(People::all_cleared_to(Tier::Secret))),
            equivalences: Equivalences::from_json(Equivalences::BUILT_IN.as_bytes()).unwrap(),
            backup_days: 0,
            receipt_timeout: Duration::from_secs(60),
            answer_tick: Duration::ZERO,
            checkpoint_interval: Duration::from_secs(60),
            archive_dir: path.join("access-archive"),
            archive_age: Duration::from_secs(24 * 3_600),
            policy_dir: path.join("policies"),
            pins_file: path.join("pins"),
            keys: Keys { decision: keys.decision.clone().into(), node: keys.node.clone() },
        });
        node.load_restrictions().await.unwrap();
        Self { node, store, folder }
    }

    /// Stores a request, and lets [`approver`] approve it.
    #[boxed]
    pub(crate) async fn approve(&self, asked: ApprovalRequest) {
        let id = self.approvals.ask(asked).await.unwrap().approval.id;
        self.approve_with(&id, BatchDecision::default()).await.unwrap();
    }

    /// Lets [`approver`] approve, and waits until it is carried out.
    #[boxed]
    pub(crate) async fn approve_with(&self, id: &str, decision: BatchDecision) -> Result<ApprovalView, AppError> {
        let mut view = self.approvals.decide(&approver(), id, ApproverDecision::YesToSet(decision)).await?;
        while view.approval.state == ApprovalState::Running {
            tokio::time::sleep(Duration::from_millis(50)).await;
            view = self.approvals.approval(&approver(), id).await?;
        }
        Ok(view)
    }

    /// A new [`proposal`] by [`operator`].
    pub(crate) async fn draft(&self) -> StoredRecord {
        let document = proposal("A title");
        let created =
            self.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await;
        self.stored(created.unwrap().id).await
    }

    /// What a person is told of an own proposal in a page of drafts.
    pub(crate) async fn facts_of_draft(&self, person: &SpiffeId, id: RecordId) -> OwnFacts {
        let (mut drafts, _) = self.records.reader.drafts(person, &[id], "", 1).await.unwrap();
        let Origin::Own(facts) = drafts.remove(0).origin else { panic!("{id} is a partner's") };
        *facts
    }

    /// Lets [`operator`] and [`approver`] erase a record.
    pub(crate) async fn erase(&self, record: RecordId) {
        let asked = self.recalls.request_erasure(&operator(), record, "A mistake.".into(), [].into()).await;
        self.approve(asked.unwrap()).await;
        assert!(self.store.eraser().is_erased(record).await.unwrap());
    }

    /// Replaces a record's document, as [`operator`].
    pub(crate) async fn edit(&self, record: RecordId, document: &str) {
        let version = self.stored(record).await.version;
        self.records
            .editor
            .update_record(&operator(), record, version, document.as_bytes(), crate::IfShared::EndShares)
            .await
            .unwrap();
    }

    /// Stores a new version of a partner's record, or its retraction, without an exchange.
    pub(crate) async fn receive(&self, record: RecordId, document: Option<&str>) {
        self.receive_version(record, crate::fresh::version().unwrap(), document).await;
    }

    /// DE's request that an entry be delisted, which it has received yesterday.
    pub(crate) async fn receive_delisting_request(&self, entry: &EntryId) -> RecordId {
        let today = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        let request = serde_json::json!({
            "marking": {"tier": "official", "releasable_to": ["FR"]},
            "about": self.agreed_list.consensus().read(|list| list.entry(entry).unwrap().proposal),
            "entry": entry, "received": today.yesterday().unwrap(), "due": today,
        });
        let id = crate::fresh::record(member("DE"), RecordKind::DelistingRequest).unwrap();
        self.receive(id, Some(&request.to_string())).await;
        id
    }

    pub(crate) async fn receive_version(&self, record: RecordId, version: VersionId, document: Option<&str>) {
        self.receive_change(record, document.map_or(Change::Retract, |json| upsert(record, version, json, None))).await;
    }

    pub(crate) async fn receive_on_terms(&self, record: RecordId, version: u8, document: &str, terms: Terms) {
        self.receive_change(record, upsert(record, VersionId::new([version; 16]), document, Some(terms))).await;
    }

    async fn receive_change(&self, record: RecordId, change: Change) {
        let (from, copies) = (record.originator(), self.store.copies());
        let item = PageItem { number: copies.progress(from).await.unwrap().last_number + 1, record, change };
        let sealed = SealedItem::new(&item, Hex32([2; 32]));
        let items = vec![ReceivedItem { sealed, item, leaf_index: 0, path: Vec::new(), is_refused: false }];
        let at = comity_system::now();
        let page = ReceivedPage { from, envelope: Vec::new(), items, cursor: Vec::new(), released_at: at, at };
        self.exchange.note_early_links(&page).await.unwrap();
        copies.apply_page(page).await.unwrap();
    }

    /// A record as it is in the store, without a check of who may see it.
    pub(crate) async fn stored(&self, record: RecordId) -> StoredRecord {
        self.store.records().get(record).await.unwrap().unwrap()
    }
}

/// Only FR votes in it.
fn federation(members: usize, rules_version: u32) -> Federation {
    Federation::with(members, |document| {
        document.rules_version = rules_version;
        for row in &mut document.members {
            row.voting = row.member == member("FR");
        }
    })
}

fn copy_database(from: &Path, to: &Path) {
    for name in ["store.db", "store.db-wal"] {
        std::fs::copy(from.join(name), to.join(name)).unwrap();
    }
}

fn upsert(record: RecordId, version: VersionId, json: &str, terms: Option<Terms>) -> Change {
    // Requests for assistance and for a delisting have the id of an opinion.
    let read = |kind| Document::from_json(kind, json.as_bytes());
    let kinds =
        [RecordKind::Inquiry, RecordKind::InquiryReply, RecordKind::DelistingRequest, RecordKind::DelistingRefusal];
    let document = kinds.into_iter().find_map(|kind| read(kind).ok()).unwrap_or_else(|| read(record.kind()).unwrap());
    let views = Views::of(record, version, &document, [Hex32([1; 32]); 2]);
    Change::Upsert(views.up_to(ReleaseLevel::Read, document.marking(), terms, document.links().to_vec()))
}

pub(crate) fn person(role: &str, name: &str) -> SpiffeId {
    format!("spiffe://fr.comity.example/{role}/{name}").parse().unwrap()
}

pub(crate) fn operator() -> SpiffeId {
    person("operator", "desk-1")
}

pub(crate) fn approver() -> SpiffeId {
    person("approver", "desk-2")
}

pub(crate) fn policy_officer() -> SpiffeId {
    person("policy", "legal-1")
}

/// The JSON of a confidential proposal that can be tabled, and shared with DE and CA.
pub(crate) fn proposal(title: &str) -> String {
    format!(
        r#"{{"title":"{title}","marking":{{"tier":"confidential","releasable_to":["DE","CA"]}},
        "subject":{{"kind":"person","names":[{{"full":"DOE, Ada","kind":"primary"}}]}},
        "statement_of_case":"The case.","involvement":["uses"]}}"#
    )
}

/// A policy that allows a party these actions on every record that is shared with it.
pub(crate) fn policy(party: &str, actions: &[&str]) -> String {
    let actions: Vec<String> = actions.iter().map(|action| format!(r#"Action::"{action}""#)).collect();
    format!(r#"@id("shared") permit(principal == Party::"{party}", action in [{}], resource);"#, actions.join(", "))
}
