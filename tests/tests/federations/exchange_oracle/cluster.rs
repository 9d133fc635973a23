//! The nodes of a case, opened in one process without servers. The test passes their messages, in the same order as
//! `comity-api`.

use std::sync::Arc;

use comity_app::{AppError, ApprovalRequest, ApproverDecision, Node, Page};
use comity_core::audit::access::{self, AccessRecord, AccessedResource, Outcome};
use comity_core::members::genesis::{Genesis, GenesisDocument};
use comity_core::{MemberId, SpiffeId, Tier, Timestamp};
use comity_demo::federation::{Federation, Host};
use comity_node::config::Config;
use comity_node::{OpenedNode, open};
use comity_store::audit::access_log::{AccessFilter, Order};
use comity_testkit::wait_until;
use comity_tests::federation::{lay_out, plan};
use serde_json::json;

use crate::exchange_oracle::oracle::WORDING;
use crate::exchange_oracle::plan::{CEILINGS, MEMBERS, TIERS};
use crate::exchange_oracle::suspension::list_without;

const PEOPLE: &str = r#"{"default":{"tier":"TIER","compartments":["TIGER"]}}"#;

/// A federation on disk, and its nodes.
pub struct Cluster {
    federation: Federation,
    genesis: Arc<Genesis>,
    config: Vec<String>,
    test_nodes: Vec<TestNode>,
    _folder: tempfile::TempDir,
}

/// One member's node.
pub struct TestNode {
    opened: OpenedNode,
    /// When the node last searched for expired shares and policies.
    expiry_checked_at: Timestamp,
    pub operator: SpiffeId,
    pub officer: SpiffeId,
    approver: SpiffeId,
}

impl Cluster {
    pub async fn build() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let federation = lay_out(folder.path(), &plan(&MEMBERS, "quorum(2/3)").unwrap(), "nothing is started".into());
        let federation = federation.unwrap();
        let mut document: GenesisDocument = federation.genesis.document().clone();
        for (row, ceiling) in document.members.iter_mut().zip(CEILINGS) {
            row.ceiling = Tier::ALL[usize::from(ceiling)];
        }
        let bytes = comity_core::values::canonical::to_vec(&document);
        let genesis = Arc::new(Genesis::from_bytes(&bytes).unwrap());
        let counts = json!({
            "format": "comity-equivalences/1",
            "equivalences": [{ "country": "FR", "wording": WORDING, "tier": "secret", "source": "invented" }],
        });
        let empty_table = json!({ "format": "comity-equivalences/1", "equivalences": [] });
        let mut config = Vec::new();
        for host in &federation.hosts {
            std::fs::write(host.folder.join("genesis.json"), &bytes).unwrap();
            std::fs::write(host.folder.join("wording-counts.json"), counts.to_string()).unwrap();
            std::fs::write(host.folder.join("wording-is-unknown.json"), empty_table.to_string()).unwrap();
            config.push(std::fs::read_to_string(host.config()).unwrap());
        }
        let mut cluster = Self { federation, genesis, config, test_nodes: Vec::new(), _folder: folder };
        cluster.open(false, None).await;
        for (n, ceiling) in CEILINGS.into_iter().enumerate() {
            let people = PEOPLE.replace("TIER", TIERS[usize::from(ceiling)]);
            let test_node = &cluster.test_nodes[n];
            let asked = test_node
                .node()
                .policies
                .request_table_of_people(&test_node.officer, people.as_bytes(), None)
                .await
                .unwrap();
            test_node.approve(&asked).await;
        }
        cluster
    }

    async fn open(&mut self, wording_counts: bool, suspended: Option<usize>) {
        for (host, config) in self.federation.hosts.iter().zip(&self.config) {
            let table = if wording_counts { "wording-counts" } else { "wording-is-unknown" };
            let mut settings = format!("equivalences = \"{table}.json\"\n");
            if let Some(member) = suspended {
                let target = MEMBERS[member].parse().unwrap();
                let list = list_without(&self.federation, &self.genesis, target);
                std::fs::write(host.folder.join("list.json"), list).unwrap();
                settings.push_str("bootstrap = \"list.json\"\n");
            }
            std::fs::write(host.config(), settings + config).unwrap();
            self.test_nodes.push(TestNode::open(host).await);
        }
    }

    /// Closes every node and opens it again. The nodes are not told of a readmission, as if they had been down at that
    /// time. A readmitted member must still get what changed meanwhile.
    pub async fn reopen(&mut self, wording_counts: bool, suspended: Option<usize>) {
        let versions = |cluster: &Self| -> Vec<_> {
            let known_at = |test_node: &TestNode| {
                MEMBERS.map(|code| test_node.node().members.document_version_of(code.parse().unwrap()))
            };
            cluster.test_nodes.iter().map(known_at).collect()
        };
        let before = versions(self);
        for test_node in std::mem::take(&mut self.test_nodes) {
            test_node.opened.consensus.shutdown().await;
            test_node.opened.store.close().await;
        }
        self.open(wording_counts, suspended).await;
        assert_eq!(versions(self), before, "the versions of partners outlast a restart");
    }

    pub fn test_node(&self, member: usize) -> &TestNode {
        &self.test_nodes[member]
    }

    /// Every node decides again on what has expired.
    pub async fn requeue_expired(&mut self) {
        for test_node in &mut self.test_nodes {
            let now = comity_system::now();
            test_node.node().exchange.requeue_expired(test_node.expiry_checked_at).await.unwrap();
            test_node.expiry_checked_at = now;
        }
    }
}

impl TestNode {
    async fn open(host: &Host) -> Self {
        let mut config = Config::load(&host.config(), std::iter::empty()).unwrap();
        // The test checks what a partner gets, not when.
        config.exchange.answer_tick_ms = 0;
        let opened = open(&config).await.unwrap();
        // It runs without the other nodes.
        opened.consensus.note_start_checked();
        opened.node.exchange.apply_equivalences().await.unwrap();
        let domain = format!("{}.comity.example", host.member.as_str().to_lowercase());
        let person = |path: &str| format!("spiffe://{domain}/{path}").parse().unwrap();
        Self {
            expiry_checked_at: opened.node.exchange.expiry_scan_start(),
            opened,
            operator: person("operator/desk-1"),
            officer: person("policy/legal-1"),
            approver: person("approver/desk-2"),
        }
    }

    pub fn node(&self) -> &Arc<Node> {
        &self.opened.node
    }

    pub fn store(&self) -> &comity_store::NationalStore {
        &self.opened.store
    }

    pub fn member(&self) -> MemberId {
        self.opened.node.members.member()
    }

    /// Submits an action for approval, and approves it as another person.
    pub async fn approve(&self, asked: &ApprovalRequest) {
        let waiting = self.node().approvals.request_by(&asked.author.clone().into(), asked.clone()).await.unwrap();
        self.node()
            .approvals
            .decide_as_seen(
                (&self.approver, comity_core::values::canonical::Hex32([0; 32])),
                &waiting.approval.id,
                ApproverDecision::Yes(None),
                None,
            )
            .await
            .unwrap();
    }

    /// Makes the next page for a partner and records it, so that it may be sent.
    pub async fn page(&self, partner: MemberId, sent: u64) -> Result<Option<Page>, AppError> {
        let page = self.node().exchange.next_page(partner, sent).await?;
        self.node().exchange.record_refusals(partner).await?;
        let Some(page) = page else { return Ok(None) };
        let record = AccessRecord {
            member: Some(partner),
            touched: page.touched.clone(),
            page: Some(page.sent.exchanged()),
            ..AccessRecord::new(comity_system::now(), "a test", access::PAGE_SENT)
        };
        self.node().access_log.record_access(record).await?;
        Ok(Some(page))
    }

    /// Verifies and stores a partner's page, and returns the receipt.
    pub async fn receive(&self, from: MemberId, page: Page) -> Vec<u8> {
        let node = self.node();
        let verified = node.exchange.verify_page(from, page.envelope, page.items, page.next_cursor).unwrap();
        node.exchange.store_page(verified).await.unwrap()
    }

    /// What the newest access record with this action, outcome and member touched.
    pub async fn last_record(&self, action: &str, outcome: Outcome, member: MemberId) -> Option<Vec<AccessedResource>> {
        let filter = AccessFilter {
            action: Some(action.into()),
            outcome: Some(outcome),
            member: Some(member),
            ..AccessFilter::default()
        };
        let found = self.store().access_log().query(&filter, Order::NewestFirst, 0..u64::MAX, 1).await.unwrap();
        found.first().map(|leaf| leaf.record().unwrap().touched)
    }

    /// Whether the access log says that a record was refused to a member at this instant or later.
    pub async fn refused_since(&self, record: &str, member: MemberId, since: i64) -> bool {
        let filter = AccessFilter {
            action: Some("release".into()),
            outcome: Some(Outcome::Denied),
            member: Some(member),
            resource: Some(record.to_owned()),
            since: Timestamp::from_micros(since),
            ..AccessFilter::default()
        };
        !self.store().access_log().query(&filter, Order::NewestFirst, 0..u64::MAX, 1).await.unwrap().is_empty()
    }

    /// Fetches what another member recalls, carries it out, and answers.
    pub async fn carry_out_recalls(&self, originator: &Self) {
        let (node, from, to) = (self.node(), originator.member(), self.member());
        loop {
            let after = node.recalls.recall_position(from).await.unwrap();
            let told = originator.node().recalls.outgoing_recalls(to, after).await.unwrap();
            if told.recalls.is_empty() {
                break;
            }
            for recall in &told.recalls {
                node.recalls.carry_out_recall(from, recall).await.unwrap();
            }
            node.recalls.set_recall_position(from, told.position).await.unwrap();
        }
        wait_until("no reader", async || node.recalls.answer_destroyed().await.unwrap()).await;
        for answer in node.recalls.answers_due(from).await.unwrap() {
            originator.node().recalls.keep_answer(to, &answer.reply).await.unwrap();
            node.recalls.answer_delivered(&answer).await.unwrap();
        }
    }
}
