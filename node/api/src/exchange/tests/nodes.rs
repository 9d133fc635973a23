//! FR and two recipients, with real stores and the real exchange over channels in memory. FR decides ballots alone.
//!
//! Nothing runs in the background: a party has news only after [`Nodes::exchange`].

use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Weak};
use std::time::Duration;

use comity_app::{Keys, Node, NodeParts, load_policies};
use comity_consensus::Consensus;
use comity_consensus::cosigning::cosign::Cosigner;
use comity_consensus::simulation::Dialler;
use comity_core::audit::access::certificate::{LoggedCertificate, Port};
use comity_core::list::Submission;
use comity_core::messages::peer_problem::ExchangeProblem;
use comity_core::records::clearance::People;
use comity_core::records::marking::equivalence::Equivalences;
use comity_core::testing::{Federation, member};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, SpiffeId};
use comity_identity::Peer;
use comity_proto::v1::peer_service_server::PeerServiceServer;
use comity_store::{KeyFile, NationalStore, RESTORED_FILE, StoreLocation};
use futures::StreamExt as _;
use tempfile::TempDir;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::transport::{Channel, Server};
use tower::Service as _;

use super::steps::PARTIES;
use crate::exchange::{Stream, recalls};
use crate::services::Peers;
use crate::{AccessScope, Caller, InProcess, Lifetime};

const DAY: Duration = Duration::from_secs(24 * 3_600);
const DATABASE: &str = "national.db";
const ERASURES: &str = "erasures";

pub(super) struct Nodes {
    pub(super) fr: Running,
    pub(super) parties: Vec<Running>,
    /// FR's present node, for its server.
    served: watch::Sender<Weak<Node>>,
    federation: Federation,
    folder: TempDir,
    /// The text of the `erasures` that the last restore had to do without.
    lost_erasures: String,
}

pub(super) struct Running {
    pub(super) node: Arc<Node>,
    pub(super) store: NationalStore,
    folder: PathBuf,
}

impl Nodes {
    /// Starts with the stores that this folder has, and with the list that these commands give.
    pub(super) async fn start(folder: TempDir, commands: Vec<Submission>) -> Self {
        let federation = Federation::with(3, |document| {
            document.rules_version = 4;
            document.members.iter_mut().for_each(|row| row.voting = row.member == member("FR"));
        });
        let voter = Consensus::start_alone(Arc::clone(&federation.genesis), member("FR")).await.unwrap();
        for command in commands {
            voter.submit(command).await.unwrap();
        }
        let fr = Running::start(&federation, member("FR"), voter, folder.path()).await;
        let served = watch::Sender::new(Arc::downgrade(&fr.node));
        let mut parties = Vec::new();
        for party in PARTIES.map(member) {
            let channel = serve(party, served.subscribe());
            let dialler: Dialler = Arc::new(move |_, _| channel.clone());
            let consensus = Consensus::observe_simulated(Arc::clone(&federation.genesis), party, dialler).unwrap();
            parties.push(Running::start(&federation, party, consensus, folder.path()).await);
        }
        Self { fr, parties, served, federation, folder, lost_erasures: String::new() }
    }

    /// The party calls FR until it is up to date or refused, and answers its recalls.
    pub(super) async fn exchange(&self, party: usize) {
        let node = &self.parties[party].node;
        let partner = member("FR");
        let (told, announced) = watch::channel(0);
        let stream = Stream { node: Arc::clone(node), partner, recalls: told, cursor_rejected: AtomicBool::new(false) };
        let is_left_out = !self.fr.node.members.takes_part(node.members.member());
        node.exchange.note_heard(partner, false);
        tokio::select! {
            ended = stream.once() => {
                assert!(is_left_out && matches!(ended, Err(ExchangeProblem::Refused { .. })), "{ended:?}");
            }
            () = until(|| node.exchange.peer_health(partner).up_to_date) => assert!(!is_left_out),
        }
        if is_left_out || *announced.borrow() > 0 {
            recalls::exchange(node, partner).await.unwrap();
            node.recalls.answer_destroyed().await.unwrap();
            recalls::exchange(node, partner).await.unwrap();
        }
        // FR's end of the stream must not see the next step.
        until(|| Arc::strong_count(&self.fr.node) == 1).await;
    }

    pub(super) async fn back_up(&mut self) {
        self.fr.store.close().await;
        copy(&[DATABASE, "national.db-wal", ERASURES], &self.fr.folder, self.folder.path());
        self.restart_fr().await;
    }

    /// As `comity-node restore`. The loss is not declared yet.
    pub(super) async fn restore(&mut self, has_erasures: bool) {
        self.fr.store.close().await;
        copy(&[DATABASE, "national.db-wal", "national.db-shm"], self.folder.path(), &self.fr.folder);
        self.lost_erasures.clear();
        if !has_erasures {
            self.lost_erasures = std::fs::read_to_string(self.fr.folder.join(ERASURES)).unwrap_or_default();
            copy(&[ERASURES], self.folder.path(), &self.fr.folder);
        }
        std::fs::write(self.fr.folder.join(RESTORED_FILE), "").unwrap();
        self.restart_fr().await;
    }

    /// As `comity-node restore`, when it is run again with a newer `erasures`.
    pub(super) async fn merge_late_erasures(&mut self) {
        let late = std::mem::take(&mut self.lost_erasures);
        let Some(restored) = self.fr.store.restored_at().await.unwrap() else { return };
        self.fr.store.merge_late_erasures(&late, restored).await.unwrap();
        self.fr.store.close().await;
        self.restart_fr().await;
    }

    pub(super) async fn lose_store_of(&mut self, party: usize) {
        self.parties[party].store.close().await;
        std::fs::remove_dir_all(&self.parties[party].folder).unwrap();
        self.parties[party] = self.started_again(&self.parties[party].node).await;
    }

    async fn restart_fr(&mut self) {
        self.fr = self.started_again(&self.fr.node).await;
        self.served.send_replace(Arc::downgrade(&self.fr.node));
    }

    async fn started_again(&self, node: &Node) -> Running {
        let consensus = node.agreed_list.consensus().clone();
        Running::start(&self.federation, node.members.member(), consensus, self.folder.path()).await
    }
}

impl Running {
    async fn start(federation: &Federation, member: MemberId, consensus: Consensus, parent: &Path) -> Self {
        let folder = parent.join(member.as_str());
        std::fs::create_dir_all(&folder).unwrap();
        let genesis = Arc::clone(&federation.genesis);
        let own = genesis.member(member).unwrap().clone();
        let keys = federation.keys(member);
        let location = StoreLocation::File(folder.join(DATABASE));
        let key = KeyFile::at(folder.join("store.key"));
        let store = NationalStore::open(&location, key, folder.join(ERASURES), member, genesis.federation());
        let store = store.await.unwrap();
        let (policies, people) = load_policies(&store).await.unwrap();
        // The node before a restart still has its file, and nothing is cosigned here.
        let checkpoints = tempfile::tempdir_in(parent).unwrap().keep();
        let node = Node::new(NodeParts {
            cosigner: Cosigner::open(&checkpoints, own.clone(), keys.node.clone()).await.unwrap(),
            own,
            genesis,
            genesis_file: federation.bytes.clone(),
            store: store.clone(),
            consensus,
            policies,
            people: people.or_else(|| Some(People::all_cleared_to(comity_core::Tier::Secret))),
            equivalences: Equivalences::from_json(Equivalences::BUILT_IN.as_bytes()).unwrap(),
            backup_days: 0,
            receipt_timeout: DAY,
            answer_tick: Duration::ZERO,
            checkpoint_interval: DAY,
            archive_dir: folder.join("access-archive"),
            archive_age: DAY,
            policy_dir: folder.join("policies"),
            pins_file: folder.join("pins"),
            keys: Keys { decision: keys.decision.clone().into(), node: keys.node.clone() },
        });
        node.load_restrictions().await.unwrap();
        node.exchange.load_document_versions().await.unwrap();
        node.exchange.apply_equivalences().await.unwrap();
        for witness in node.members.partners() {
            node.rollback_check.note_witness_heads(witness.member, Vec::new()).await.unwrap();
        }
        node.rollback_check.decide_serving_state().await.unwrap();
        Self { node: Arc::new(node), store, folder }
    }
}

pub(super) fn person(member: &str, role: &str, name: &str) -> SpiffeId {
    format!("spiffe://{}.comity.example/{role}/{name}", member.to_lowercase()).parse().unwrap()
}

/// A party's channel to FR's `PeerService`. The caller is given, in place of TLS and the access layer.
fn serve(party: MemberId, served: watch::Receiver<Weak<Node>>) -> Channel {
    let caller = caller(party);
    let (server, incoming) = InProcess::new();
    let channel = server.channel(caller.peer.clone(), caller.remote);
    let service = tower::service_fn(move |mut request: http::Request<tonic::body::Body>| {
        request.extensions_mut().insert(caller.clone());
        request.extensions_mut().insert(AccessScope::default());
        PeerServiceServer::new(Peers::new(served.borrow().upgrade().unwrap())).call(request)
    });
    let incoming = incoming.map(|(.., connection)| std::io::Result::Ok(connection));
    tokio::spawn(Server::builder().serve_with_incoming(service, incoming));
    channel
}

fn caller(party: MemberId) -> Caller {
    let not_after = "2099-01-01T00:00:00Z".parse().unwrap();
    let logged = LoggedCertificate { key: Hex32([0; 32]), serial: "01".to_owned(), issued: comity_system::now() };
    let id = person(party.as_str(), "node", "node-1");
    Caller {
        peer: Peer { member: party, id, not_after, certificate_sha256: [0; 32], logged, chain: [].into() },
        remote: ([127, 0, 0, 1], 0).into(),
        request_id: "model".to_owned(),
        lifetime: Lifetime::new(DAY, not_after, CancellationToken::new()),
        port: Port::Peer,
        connection_leaf: Arc::default(),
    }
}

/// Makes these files in one folder what they are in another, also if they are missing there.
fn copy(names: &[&str], from: &Path, to: &Path) {
    for name in names {
        if from.join(name).exists() {
            std::fs::copy(from.join(name), to.join(name)).unwrap();
        } else if to.join(name).exists() {
            std::fs::remove_file(to.join(name)).unwrap();
        }
    }
}

/// It looks more often than `wait_until`, because each step waits four times.
async fn until(is_so: impl Fn() -> bool) {
    let wait = async {
        while !is_so() {
            tokio::time::sleep(Duration::from_micros(100)).await;
        }
    };
    tokio::time::timeout(comity_testkit::PATIENCE, wait).await.expect("the exchange does not end");
}
