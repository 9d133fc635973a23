//! Two real nodes with one listed entry, and the connections of their people.

use std::collections::HashMap;
use std::time::Duration;

use comity_client::accesses::{Access, AccessFilter, AccessWatch, Touch, WatchRange};
use comity_client::{CallSettings, Context, Freshness, Node};
use comity_core::Role;
use comity_identity::Authority;
use comity_proto::v1;
use comity_testkit::{PATIENCE, wait_until};
use comity_tests::federation::certificate;
use comity_tests::staff::Staff;
use serde_json::Value;

use crate::record_model::documents::people;
use crate::record_model::model::Model;
use crate::record_model::plan::{MEMBERS, Member, Person, STAFF, SUSPENDED};
use crate::support::Setup;

/// The nodes start, elect and exchange without the pauses that long distances need.
const SETTINGS: &str = "[consensus]\nheartbeat_ms = 200\nelection_min_ms = 500\nelection_max_ms = 1000\n\
                        [exchange]\nanswer_tick_ms = 0\nbackoff_max_ms = 500\n";

/// Who has a certificate at each member, besides `STAFF`.
const HEADS: [(&str, Role); 4] =
    [("desk-1", Role::Operator), ("desk-2", Role::Approver), ("audit-1", Role::Auditor), ("ops-1", Role::Admin)];
const STAFF_ROLES: [Role; 3] = [Role::Operator, Role::Approver, Role::Policy];

/// The person in a role who is cleared for everything. A policy officer's clearance is drawn.
pub fn head(member: Member, role: Role) -> Person {
    let name = HEADS.iter().find(|it| it.1 == role).map_or(STAFF[0], |it| it.0);
    Person { member, name, role }
}

pub struct Ministries {
    pub setup: Setup,
    nodes: HashMap<Person, Node>,
    /// The first leaf of each access log that was not read yet.
    next_leaf: [u64; 2],
    pub entry: String,
}

impl Ministries {
    /// Starts the nodes with the model's clearances and policies.
    pub async fn start(model: &Model) -> Self {
        let mut setup = Setup::laid_out_with(&MEMBERS, "quorum(2/3)", SETTINGS);
        for host in &setup.federation.hosts {
            let authority = Authority::load(&host.folder).unwrap();
            for (name, role) in STAFF.into_iter().flat_map(|name| STAFF_ROLES.map(|role| (name, role))) {
                let issued = authority.issue(role, name, comity_system::now(), Duration::from_secs(7 * 24 * 3_600));
                issued.unwrap().save(&host.folder, false).unwrap();
            }
        }
        setup.federation.start(PATIENCE).await.unwrap();
        let entry = setup.listed(MEMBERS[0], &MEMBERS, "DOE, Ada").await;
        for (member, code) in MEMBERS.into_iter().enumerate() {
            setup.agreed(code).await;
            let staff = Staff::of(&setup.federation, code.parse().unwrap()).unwrap();
            staff.apply_policy(MEMBERS[1 - member].parse().unwrap(), &model.policies[member].cedar()).await.unwrap();
            let request = v1::ApplyPeopleRequest { document: people(model.clearances[member]), ..Default::default() };
            staff.approve(staff.policies().apply_people(request).await.unwrap().into_inner()).await.unwrap();
        }
        let mut ministries = Self { setup, nodes: HashMap::new(), next_leaf: [0; 2], entry };
        ministries.connect(0).await;
        ministries.connect(1).await;
        ministries
    }

    async fn connect(&mut self, member: Member) {
        let federation = &self.setup.federation;
        let staff = STAFF.into_iter().flat_map(|name| STAFF_ROLES.map(|role| (name, role)));
        for (name, role) in staff.chain(HEADS) {
            let path = certificate(federation, MEMBERS[member], role, name);
            let context = Context {
                endpoint: federation.hosts[member].operator.clone(),
                certificate: path.with_extension("pem"),
                key: path.with_extension("key"),
                genesis: federation.folder.join("genesis.json"),
                ..Context::default()
            };
            // No step changes the list, so no answer needs to wait for a leader.
            let calling = CallSettings { timeout: PATIENCE, stale_ok: true, long_calls_ok: true };
            let node = Node::connect(&context, calling, Freshness::default()).await.unwrap();
            self.nodes.insert(Person { member, name, role }, node);
        }
    }

    pub fn node(&self, person: Person) -> &Node {
        &self.nodes[&person]
    }

    pub async fn restart(&mut self, member: Member, is_killed: bool) {
        if is_killed {
            self.setup.federation.kill(member);
        } else {
            self.setup.federation.stop(member, PATIENCE).await;
        }
        self.setup.federation.start(PATIENCE).await.unwrap();
        self.connect(member).await;
    }

    /// Lets the other member suspend [`SUSPENDED`], or readmit it.
    pub async fn decide_status(&self, is_suspended: bool) {
        let [verb, status] = if is_suspended { ["suspend", "suspended"] } else { ["readmit", "active"] };
        let voter = MEMBERS[1 - SUSPENDED];
        let motion = ["member", verb, MEMBERS[SUSPENDED], "--statement", "Reasons."];
        self.setup.approved(voter, Role::Operator, &motion).await;
        let open = self.setup.ok(voter, Role::Operator, &["ballot", "list", "--open"]).await;
        for ballot in open["ballots"].as_array().unwrap() {
            self.setup.vote(voter, ballot["id"].as_str().unwrap()).await;
        }
        for member in MEMBERS.into_iter().filter(|it| !is_suspended || *it == voter) {
            let is_known = |list: &Value| {
                let mut members = list["members"].as_array().unwrap().iter();
                members.any(|it| it["member"] == MEMBERS[SUSPENDED] && it["status"] == status)
            };
            let operator = self.setup.context(member, Role::Operator);
            self.setup.runner.until(status, &operator, &["member", "list"], is_known).await;
            self.setup.agreed(member).await;
        }
    }

    /// Waits until both nodes have sent everything, and the answers to recalls have arrived. Notes the ids of recalls.
    pub async fn settle(&self, model: &mut Model) {
        let operator = |member| self.node(head(member, Role::Operator));
        if model.is_suspended {
            let request = v1::ListHeldRecordsRequest { party: MEMBERS[SUSPENDED].to_owned(), ..Default::default() };
            wait_until("the retractions", async || {
                let held = operator(1 - SUSPENDED).recalls().list_held_records(request.clone()).await.unwrap();
                held.get_ref().records.iter().flat_map(|it| &it.holder).all(|it| it.state != "retracting")
            })
            .await;
        }
        for member in (0..MEMBERS.len()).filter(|_| !model.is_suspended) {
            wait_until("the end of the exchange", async || {
                let status = operator(member).node().get_node_status(v1::GetNodeStatusRequest {}).await.unwrap();
                status.get_ref().peers.iter().all(|peer| peer.queued + peer.unacknowledged == 0)
            })
            .await;
        }
        for record in &mut model.records {
            let Some(recall) = &mut record.recall else { continue };
            recall.id = wait_until(&format!("the answer {:?} for {}", recall.answer, record.id), async || {
                let (mut own, mut partners) = (operator(record.owner).recalls(), operator(1 - record.owner).recalls());
                let received = partners.list_recalls(v1::ListRecallsRequest::default()).await.unwrap().into_inner();
                let made = own.get_recall(v1::GetRecallRequest { id: record.id.clone() }).await.unwrap().into_inner();
                let delivered = received.received.iter().find(|it| it.id == made.id && it.deliver_time.is_some());
                let answers = [made.parties.first().map(|it| &*it.standing), delivered.map(|it| &*it.answer)];
                if answers == [recall.answer; 2] { Ok(made.id.clone()) } else { Err(format!("{answers:?}")) }
            })
            .await;
        }
    }

    /// The rows that `comity audit who-saw` makes of the leaves since the last call.
    pub async fn new_touches(&mut self, member: Member) -> Vec<Touch> {
        let (auditor, from) = (self.node(head(member, Role::Auditor)), self.next_leaf[member]);
        let watch = AccessWatch::open(auditor, &AccessFilter::default(), WatchRange::ToPresent { from }).await;
        let (mut watch, mut touches) = (watch.unwrap(), Vec::new());
        while let Some(batch) = watch.next().await.unwrap() {
            touches.extend(batch.accesses.into_iter().flat_map(|it| Access::read(it).unwrap().touches()));
            self.next_leaf[member] = batch.next;
        }
        touches
    }
}
