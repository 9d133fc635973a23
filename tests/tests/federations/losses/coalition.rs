//! Members who share records while their stores are lost, and what each partner must hold in the end.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use comity_cli::Exit;
use comity_core::{MemberId, Role, Tier};
use comity_testkit::wait_until;
use comity_tests::initial_data::incident;
use comity_tests::seed::SeededRandom;
use jiff::Timestamp;
use serde_json::Value;

use crate::support::renewal::renew;
use crate::support::{PATIENCE, Setup};

const STOP: Duration = Duration::from_secs(20);
const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\n[exchange]\nbackoff_max_ms = 500\n";
const DATABASE: [&str; 3] = ["national.db", "national.db-wal", "national.db-shm"];
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;
pub(crate) const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

type Ids = BTreeSet<String>;

/// A member's own records that are not withdrawn, and with whom each is shared.
type Own = BTreeMap<String, Ids>;

/// A copy of a member's data folder, and what its store holds.
#[derive(Debug, Clone)]
pub(crate) struct Copied {
    pub(crate) folder: PathBuf,
    own: Own,
    /// When it was made.
    at: Timestamp,
    /// The number of the member's node that it was copied from.
    pub(crate) node: usize,
    /// How often the member's keys had been renewed by then.
    pub(crate) renewed: usize,
}

pub(crate) struct Coalition {
    pub(crate) setup: Setup,
    own: Vec<Own>,
    copies: Vec<Vec<Copied>>,
    taken: usize,
    /// How often each member's node was replaced.
    pub(crate) replaced: Vec<usize>,
    /// How often each member's keys were renewed.
    pub(crate) renewed: Vec<usize>,
    /// The periods for which each member's access log is lost.
    pub(crate) gaps: Vec<Vec<(Timestamp, Timestamp)>>,
    begun: Timestamp,
}

/// Copies a member's national store.
fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for name in DATABASE {
        let _ = fs::remove_file(to.join(name));
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        }
    }
}

/// Copies all of a member's data, and replaces what is at the destination.
pub(crate) fn copy_all(from: &Path, to: &Path) {
    let _ = fs::remove_dir_all(to);
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        if entry.file_type().unwrap().is_file() {
            fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
        }
    }
}

/// The values of one field in the records that a command lists.
fn listed(answer: &Value, name: &str) -> Ids {
    let records = answer["records"].as_array().cloned().unwrap_or_default();
    records.iter().filter_map(|record| Some(record[name].as_str()?.to_owned())).collect()
}

impl Coalition {
    pub(crate) async fn start() -> Self {
        let mut setup = Setup::laid_out_with(&MEMBERS, "quorum(2/3)", SETTINGS);
        setup.federation.start(PATIENCE).await.unwrap();
        let coalition = Self {
            setup,
            own: vec![Own::new(); MEMBERS.len()],
            copies: vec![Vec::new(); MEMBERS.len()],
            taken: 0,
            replaced: vec![0; MEMBERS.len()],
            renewed: vec![0; MEMBERS.len()],
            gaps: vec![Vec::new(); MEMBERS.len()],
            begun: Timestamp::now(),
        };
        for host in 0..MEMBERS.len() {
            coalition.apply_policies(host).await;
        }
        coalition
    }

    /// Each partner may read what is shared with it.
    async fn apply_policies(&self, host: usize) {
        let file = self.setup.file("reads.cedar", READS);
        for partner in MEMBERS.iter().filter(|partner| **partner != MEMBERS[host]) {
            self.setup.approved(MEMBERS[host], Role::Policy, &["policy", "apply", "--party", partner, &file]).await;
        }
    }

    /// A member shares two records with some partner, and sometimes withdraws one.
    pub(crate) async fn work(&mut self, host: usize, random: &mut SeededRandom) {
        let member = MEMBERS[host];
        for _ in 0..2 {
            let partner = MEMBERS[(host + 1 + random.below(MEMBERS.len() - 1)) % MEMBERS.len()];
            self.share(host, partner).await;
        }
        if random.once_in(2) {
            let at = random.below(self.own[host].len());
            let id = self.own[host].keys().nth(at).unwrap().clone();
            self.setup.ok(member, Role::Operator, &["incident", "withdraw", &id, "--yes"]).await;
            self.own[host].remove(&id);
        }
    }

    /// A member shares a record with each partner.
    pub(crate) async fn share_with_each(&mut self, host: usize) {
        for partner in MEMBERS.iter().filter(|partner| **partner != MEMBERS[host]) {
            self.share(host, partner).await;
        }
    }

    async fn share(&mut self, host: usize, partner: &str) {
        let member = MEMBERS[host];
        let parties = MEMBERS.iter().filter(|party| **party != member).map(|party| party.parse().unwrap());
        let parties: Vec<MemberId> = parties.collect();
        let file = self.setup.file("incident.json", &incident(Tier::Restricted, &parties, "What was seen."));
        let added = self.setup.ok(member, Role::Operator, &["incident", "add", "-f", &file]).await;
        let id = added["id"].as_str().unwrap().to_owned();
        self.setup.approved(member, Role::Operator, &["incident", "share", &id, "--with", partner]).await;
        self.own[host].insert(id, Ids::from([partner.to_owned()]));
    }

    /// Keeps a copy of a member's data folder.
    pub(crate) async fn back_up(&mut self, host: usize) {
        self.setup.federation.stop(host, STOP).await;
        self.taken += 1;
        let folder = self.setup.file_at(&format!("copy-{}", self.taken));
        copy_all(&self.data(host), &folder);
        let (own, at, node) = (self.own[host].clone(), Timestamp::now(), self.replaced[host]);
        self.copies[host].push(Copied { folder, own, at, node, renewed: self.renewed[host] });
        self.setup.federation.spawn(host).unwrap();
        self.setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }

    pub(crate) fn data(&self, host: usize) -> PathBuf {
        self.setup.federation.hosts[host].folder.join("data")
    }

    /// Restores the stores of these members at the same time, each from one of its copies.
    pub(crate) async fn put_back(&mut self, hosts: &[usize], random: &mut SeededRandom) {
        for host in hosts {
            self.setup.federation.stop(*host, STOP).await;
            let copied = self.some_copy(*host, random);
            self.restore(*host, &copied);
        }
        self.go_on(hosts).await;
    }

    pub(crate) fn has_copy(&self, host: usize) -> bool {
        !self.copies[host].is_empty()
    }

    /// One of a member's copies, or no copy if none can be used any more.
    pub(crate) fn some_copy(&self, host: usize, random: &mut SeededRandom) -> Copied {
        let at = random.below(self.copies[host].len());
        self.copies[host].get(at).cloned().unwrap_or_else(|| self.no_copy())
    }

    fn no_copy(&self) -> Copied {
        Copied { folder: "/nonexistent".into(), own: Own::new(), at: self.begun, node: 0, renewed: 0 }
    }

    /// Deletes a member's store.
    pub(crate) async fn delete(&mut self, host: usize) {
        self.setup.federation.stop(host, STOP).await;
        self.restore(host, &self.no_copy());
        self.go_on(&[host]).await;
    }

    /// Replaces a member's national store with a copy, while its node is stopped.
    pub(crate) fn restore(&mut self, host: usize, copied: &Copied) {
        copy(&copied.folder, &self.data(host));
        // The policies that are approved in the store are written again at the start.
        let _ = fs::remove_dir_all(self.setup.federation.hosts[host].folder.join("policies"));
        self.own[host] = copied.own.clone();
        self.gaps[host].push((copied.at, Timestamp::now()));
    }

    /// Starts nodes. They serve once their people have declared the loss.
    pub(crate) async fn go_on(&mut self, hosts: &[usize]) {
        for host in hosts {
            self.setup.federation.spawn(*host).unwrap();
        }
        for host in hosts {
            self.declare(MEMBERS[*host]).await;
        }
        for host in hosts {
            self.until_serving(*host).await;
            let policies = self.setup.ok(MEMBERS[*host], Role::Policy, &["policy", "list"]).await;
            if policies["policies"].as_array().is_none_or(Vec::is_empty) {
                self.apply_policies(*host).await;
            }
        }
    }

    /// A member that answers late may have seen more than was declared. Then that is declared, too, after a restart if the node asks for one.
    async fn until_serving(&mut self, host: usize) {
        let member = MEMBERS[host];
        wait_until(&format!("{member} to serve"), async || {
            let Err(error) = self.setup.federation.wait_serving(host, Duration::from_secs(5)).await else {
                return Ok(());
            };
            let status = self.setup.run(member, Role::Admin, &["node", "status"]).await;
            let said = format!("{member}: {error}\n{}{}", status.out, status.err);
            if self.setup.federation.process_id(host).is_none() {
                assert!(said.contains("other members countersigned more than is known here"), "{said}");
                self.setup.federation.spawn(host).unwrap();
            }
            self.declare(member).await;
            Err(said)
        })
        .await;
    }

    /// Two people declare what a member's access log lost, until its node serves.
    async fn declare(&self, member: &str) {
        let restore = ["node", "restore", "--declare-loss", "--reason", "the disk failed", "--yes", "-o", "json"];
        wait_until(&format!("{member} to serve"), async || {
            let status = self.setup.run(member, Role::Admin, &["node", "status", "-o", "json"]).await;
            let status: Value = serde_json::from_str(&status.out).unwrap_or_default();
            if status["standing"] == "serving" {
                return Ok(());
            }
            let asked = self.setup.run(member, Role::Admin, &restore).await;
            if asked.exit == Exit::Ok {
                let asked: Value = serde_json::from_str(&asked.out).unwrap();
                for step in ["show", "yes"] {
                    self.setup.run(member, Role::Approver, &["approve", step, asked["id"].as_str().unwrap()]).await;
                }
            }
            Err(format!("{status}\n{}", asked.err))
        })
        .await;
        self.setup.confirm_after_loss(member).await;
    }

    /// A member's authority, node key and address are replaced.
    pub(crate) async fn renew(&mut self, host: usize) {
        renew(&mut self.setup, MEMBERS[host]).await;
        self.renewed[host] += 1;
    }

    /// A node is killed and started again.
    pub(crate) async fn kill(&mut self, host: usize) {
        self.setup.federation.kill(host);
        self.setup.federation.spawn(host).unwrap();
        self.setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }

    /// Recalls the records that members' stores have lost, until every partner holds exactly what policies and shares
    /// allow and no problem is reported.
    pub(crate) async fn settle(&mut self, after: &str) {
        for (host, member) in MEMBERS.iter().enumerate() {
            wait_until(&format!("the records of {member} to settle ({after})"), async || {
                let open = self.open(host).await;
                if open.is_empty() {
                    return Ok(());
                }
                self.recall_lost(host).await;
                self.share_again(host).await;
                Err(open)
            })
            .await;
        }
    }

    async fn recall_lost(&mut self, host: usize) {
        let member = MEMBERS[host];
        let lost = listed(&self.answer(member, &["recall", "lost"]).await, "record");
        if lost.is_empty() {
            return;
        }
        let asked = self.setup.run(
            member,
            Role::Operator,
            &["recall", "start", "--lost", "--reason", "The database was lost.", "--yes", "-o", "json"],
        );
        let asked = asked.await;
        // They may be recalled already, but not deleted yet.
        let Ok(asked) = serde_json::from_str::<Value>(&asked.out) else { return };
        self.setup.approve(member, asked["id"].as_str().unwrap()).await;
        // What was recalled is not shared again by an older copy.
        self.copies[host].retain(|copied| copied.own.keys().all(|id| !lost.contains(id)));
    }

    /// Shares again everything that is shared in a restored copy and that partners do not hold.
    async fn share_again(&self, host: usize) {
        let lost = self.answer(MEMBERS[host], &["recall", "lost"]).await;
        for share in lost["withheld"].as_array().into_iter().flatten() {
            for party in share["parties"].as_array().unwrap() {
                let (id, party) = (share["record"].as_str().unwrap(), party.as_str().unwrap());
                self.setup.approved(MEMBERS[host], Role::Operator, &["incident", "share", id, "--with", party]).await;
            }
        }
    }

    /// The differences between what partners hold of a member's records and what they may hold.
    async fn open(&self, host: usize) -> Vec<String> {
        let mut open = Vec::new();
        for partner in MEMBERS.iter().filter(|partner| **partner != MEMBERS[host]) {
            let may = self.own[host].iter().filter(|(_, shared)| shared.contains(*partner)).map(|(id, _)| id.clone());
            let (may, listed) =
                (may.collect::<Ids>(), listed(&self.answer(partner, &["incident", "list"]).await, "id"));
            let holds: Ids = listed.into_iter().filter(|id| id.starts_with(MEMBERS[host])).collect();
            if holds != may {
                let (lacks, beyond) = (may.difference(&holds), holds.difference(&may));
                let (lacks, beyond): (Vec<_>, Vec<_>) = (lacks.collect(), beyond.collect());
                open.push(format!("{partner} lacks {lacks:?} and holds {beyond:?} beyond"));
            }
        }
        open
    }

    async fn answer(&self, member: &str, arguments: &[&str]) -> Value {
        let answer = self.setup.run(member, Role::Operator, &[arguments, &["-o", "json"]].concat()).await;
        serde_json::from_str(&answer.out).unwrap_or_default()
    }
}
