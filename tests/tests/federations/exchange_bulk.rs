//! Releases, retractions, repeated releases and refusals of more records than fit into a page or wait in memory. These
//! tests use no sockets.

use std::collections::BTreeSet;

use comity_app::ApproverDecision;
use comity_core::audit::access::Outcome;
use comity_core::sharing::view::{Change, PageItem};
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, Tier};
use comity_node::config::Config;
use comity_node::{OpenedNode, open};
use comity_store::audit::access_log::{AccessFilter, Order};
use comity_tests::federation::{lay_out, plan};
use comity_tests::initial_data::InitialData;

const RECORDS: usize = 3_000;
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;
const PUBLIC: &str = r#"@id("public") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier == 0 };"#;

/// A node with records that are shared with a partner.
struct Setup {
    opened: OpenedNode,
    partner: MemberId,
    /// The records of each tier.
    ids: Vec<BTreeSet<RecordId>>,
    sent: u64,
    _folder: tempfile::TempDir,
}

impl Setup {
    /// Stores many records of each of these tiers.
    async fn stocked(policy: &'static str, tiers: &[Tier]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let members = plan(&["FR", "DE", "CA"], "quorum(2/3)").unwrap();
        let federation = lay_out(folder.path(), &members, std::env::current_exe().unwrap()).unwrap();
        let partner: MemberId = "DE".parse().unwrap();
        let (member, parties) = ("FR".parse().unwrap(), vec![partner]);
        let (mut initial_data, mut ids) =
            (InitialData { member, records: RECORDS, bytes: 300, tier: Tier::Public, parties, policy }, Vec::new());
        for tier in tiers {
            initial_data.tier = *tier;
            ids.push(initial_data.put(&federation).await.unwrap().into_iter().collect());
        }
        let mut config = Config::load(&federation.host("FR").unwrap().config(), std::iter::empty()).unwrap();
        config.exchange.answer_tick_ms = 0;
        let opened = open(&config).await.unwrap();
        // It runs without the other nodes.
        opened.consensus.note_start_checked();
        Self { opened, partner, ids, sent: 0, _folder: folder }
    }

    async fn policy(&self, text: &str) {
        let person = |path: &str| format!("spiffe://fr.comity.example/{path}").parse().unwrap();
        let node = &self.opened.node;
        let asked =
            node.policies.request_policy(&person("policy/legal-1"), self.partner, text.to_owned(), None).await.unwrap();
        let asked = node.approvals.request_by(&asked.author.clone().into(), asked).await.unwrap();
        node.approvals
            .decide_as_seen(
                (&person("approver/desk-2"), comity_core::values::canonical::Hex32([0; 32])),
                &asked.approval.id,
                ApproverDecision::Yes(None),
                None,
            )
            .await
            .unwrap();
    }

    /// Pulls all pages, and checks that their numbers have no gaps. Returns the released and the retracted records.
    async fn pull(&mut self) -> (BTreeSet<RecordId>, BTreeSet<RecordId>) {
        let (mut told, mut taken_back) = (BTreeSet::new(), BTreeSet::new());
        while let Some(page) = self.opened.node.exchange.next_page(self.partner, self.sent).await.unwrap() {
            for sealed in &page.items {
                let item: PageItem = canonical::from_slice(&sealed.bytes).unwrap();
                self.sent += 1;
                assert_eq!(item.number, self.sent, "numbers are dense");
                let new = match item.change {
                    Change::Upsert(_) => told.insert(item.record),
                    Change::Retract => taken_back.insert(item.record),
                };
                assert!(new, "{} is told once", item.record);
            }
            assert_eq!(page.sent.last_number, self.sent);
        }
        self.opened.node.exchange.record_refusals(self.partner).await.unwrap();
        assert_eq!(
            self.opened.node.exchange.outbox_lag(self.partner, &Default::default()).await.unwrap().queued,
            0,
            "nothing waits any more"
        );
        (told, taken_back)
    }

    /// What the access log says was refused to the partner.
    async fn refused(&self) -> Vec<String> {
        let filter = AccessFilter {
            action: Some("release".into()),
            outcome: Some(Outcome::Denied),
            member: Some(self.partner),
            ..AccessFilter::default()
        };
        let log = self.opened.store.access_log();
        let found = log.query(&filter, Order::NewestFirst, 0..log.head().size, 1_000).await.unwrap();
        found.iter().flat_map(|leaf| leaf.record().unwrap().touched).map(|touched| touched.resource).collect()
    }

    async fn close(self) {
        self.opened.consensus.shutdown().await;
        self.opened.store.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn many_records_are_retracted_once_each() {
    let mut setup = Setup::stocked(READS, &[Tier::Restricted]).await;
    let all = setup.ids[0].clone();
    assert_eq!(setup.pull().await, (all.clone(), BTreeSet::new()));
    setup.policy(PUBLIC).await;
    assert_eq!(setup.pull().await, (BTreeSet::new(), all.clone()));
    setup.policy(READS).await;
    assert_eq!(setup.pull().await, (all, BTreeSet::new()));
    setup.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn many_refused_records_are_recorded_once_and_leave_the_queue() {
    let mut setup = Setup::stocked(PUBLIC, &[Tier::Restricted]).await;
    assert_eq!(setup.pull().await, (BTreeSet::new(), BTreeSet::new()));
    let mut refused = setup.refused().await;
    refused.sort();
    assert_eq!(refused, setup.ids[0].iter().map(ToString::to_string).collect::<Vec<_>>());
    setup.policy(READS).await;
    let all = setup.ids[0].clone();
    assert_eq!(setup.pull().await, (all, BTreeSet::new()));
    setup.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn allowed_records_between_refused_ones_arrive_without_another_event() {
    let mut setup = Setup::stocked(PUBLIC, &[Tier::Public, Tier::Restricted]).await;
    let (public, restricted) = (setup.ids[0].clone(), setup.ids[1].clone());
    assert_eq!(setup.pull().await, (public.clone(), BTreeSet::new()));
    setup.policy(READS).await;
    assert_eq!(setup.pull().await, (restricted.clone(), BTreeSet::new()));
    setup.policy(PUBLIC).await;
    assert_eq!(setup.pull().await, (BTreeSet::new(), restricted.clone()));
    setup.policy("").await;
    assert_eq!(setup.pull().await, (BTreeSet::new(), public));
    setup.policy(READS).await;
    let (told, taken_back) = setup.pull().await;
    assert_eq!((told.len(), taken_back.len()), (2 * RECORDS, 0));
    setup.close().await;
}
