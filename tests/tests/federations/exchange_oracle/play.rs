//! Plays a case: the members carry out its steps, the nodes exchange records, and their copies are compared with the
//! oracle.

mod compare;
mod onward;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use comity_app::{AppError, NewGrant, Withdrawal};
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::audit::access::Outcome;
use comity_core::records::document::{DocumentVersion, GrantDecision, Stance};
use comity_core::{MemberId, RecordId, Timestamp};
use proptest::sample::Index;
use serde_json::{Value, json};

use crate::exchange_oracle::cluster::{Cluster, TestNode};
use crate::exchange_oracle::connection::Connections;
use crate::exchange_oracle::documents::written;
use crate::exchange_oracle::oracle::{Copy, DELISTING_REQUEST, Marking, Member, Oracle, Record, Terms, text_of};
use crate::exchange_oracle::plan::{CEILINGS, Case, End, KINDS, MEMBERS, Rule, Step};

/// The time until `Soon`, in microseconds.
const SOON: i64 = 300_000;
/// The time until `Later`.
const LATER: i64 = 1_000_000;
/// The time until `Far`.
const FAR: i64 = 3_600_000_000;
/// A share or policy that ends within this time may end during a step.
const MARGIN: i64 = FAR / 2;
/// More pages than any case has under way.
const PAGES: usize = 20;

const PAIRS: [(Member, Member); 6] = [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)];

pub async fn play(case: &Case) {
    let mut play = Play {
        cluster: Box::pin(Cluster::build()).await,
        oracle: Oracle { upgraded: [1].into(), ..Oracle::default() },
        connections: Connections::default(),
        requests: Vec::new(),
        recalls: BTreeSet::new(),
        refused: BTreeSet::new(),
        settled: 0,
        serial: 0,
    };
    for ((by, party), rules) in &case.policies {
        play.write_policy(*by, *party, rules).await;
    }
    for (n, round) in case.rounds.iter().enumerate() {
        for step in round {
            Box::pin(play.step(step)).await;
        }
        play.settle(n % 2 == 0).await;
    }
}

/// A request that was made, and what it asks for.
#[derive(Debug, Clone)]
struct Request {
    id: String,
    about: String,
    by: Member,
    to: Member,
    purpose: String,
    until: Option<i64>,
}

struct Play {
    cluster: Cluster,
    oracle: Oracle,
    connections: Connections,
    requests: Vec<Request>,
    recalls: BTreeSet<String>,
    /// The shared records that were refused to a party, at the last comparison.
    refused: BTreeSet<(Member, String)>,
    /// When the last exchange that was compared began.
    settled: i64,
    serial: usize,
}

fn now() -> i64 {
    comity_system::now().as_micros()
}

fn instant(micros: i64) -> Timestamp {
    Timestamp::from_micros(micros).unwrap()
}

fn ends(end: End) -> Option<i64> {
    match end {
        End::Never => None,
        End::Soon => Some(now() + SOON),
        End::Later => Some(now() + LATER),
        End::Far => Some(now() + FAR),
    }
}

fn code(member: Member) -> MemberId {
    MEMBERS[member].parse().unwrap()
}

fn id(text: &str) -> RecordId {
    text.parse().unwrap()
}

/// Whether a request was refused because its end time passed while it was being made.
fn too_late<T>(asked: &Result<T, AppError>, until: Option<i64>) -> bool {
    matches!(asked, Err(AppError::Invalid(_))) && until.is_some_and(|until| until <= now())
}

impl Play {
    fn test_node(&self, member: Member) -> &TestNode {
        self.cluster.test_node(member)
    }

    /// One of the records that people draft and share.
    fn chosen(&self, index: &Index) -> Option<Record> {
        let drafted = |record: &&Record| KINDS.contains(&record.kind.as_str()) && !record.withdrawn && !record.recalled;
        let records: Vec<&Record> = self.oracle.records.iter().filter(drafted).collect();
        (!records.is_empty()).then(|| (*index.get(&records)).clone())
    }

    /// Picks a copy that its holder's people can see and that does not expire soon.
    fn copy(&self, index: &Index, kinds: &[&str]) -> Option<(Member, String, Copy)> {
        let mut copies = Vec::new();
        for (holder, held) in &self.oracle.copies {
            for (record, copy) in held {
                let owner = Oracle::owner(record);
                let settled = self.connections.get(&(owner, *holder)).is_none_or(|connection| !connection.unsettled);
                let lasts = copy.until.is_none_or(|until| until > now() + MARGIN);
                let seen = self.oracle.tier(owner, &copy.marking) <= CEILINGS[*holder];
                let of_kind = kinds.contains(&self.oracle.record(record).kind.as_str());
                if settled && lasts && seen && of_kind && self.is_open((owner, *holder)) {
                    copies.push((*holder, record.clone(), copy.clone()));
                }
            }
        }
        (!copies.is_empty()).then(|| index.get(&copies).clone())
    }

    async fn step(&mut self, step: &Step) {
        match step {
            Step::Draft { by, kind, marking, links } => self.draft(*by, kind, marking, links).await,
            Step::Share { record, with, end } => self.share(record, with, *end).await,
            Step::Revise { record, marking, links } => self.revise(record, marking, links).await,
            Step::Withdraw { record } => {
                let Some(record) = self.chosen(record) else { return };
                let test_node = self.test_node(record.by);
                let done = test_node
                    .node()
                    .records
                    .editor
                    .withdraw_record(&test_node.operator, id(&record.id), None)
                    .await
                    .unwrap();
                assert!(matches!(done, Withdrawal::Done));
                self.oracle.record_mut(&record.id).withdrawn = true;
            }
            Step::Policy { by, party, rules } => self.write_policy(*by, *party, rules).await,
            Step::Opine { copy } => self.opine(copy).await,
            Step::RequestDelisting { copy } => self.request_delisting(copy).await,
            Step::Version { member, is_upgraded: true } => self.oracle.upgraded.extend([*member]),
            Step::Version { member, is_upgraded: false } => self.oracle.upgraded.retain(|upgraded| upgraded != member),
            Step::Request { copy, end } => self.request(copy, *end).await,
            Step::Answer { request, granted, end } => self.answer(request, *granted, *end).await,
            Step::Grant { record, to, end } => self.grant(record, to, *end).await,
            Step::Recall { record } => self.recall(record).await,
            Step::Cut { arrive } => {
                for pair in PAIRS {
                    self.cut(pair, *arrive).await;
                }
            }
            Step::Wait => {
                let now = now();
                let next = self.oracle.ends().filter(|end| now < *end && *end < now + MARGIN).min();
                let left = next.map_or(0, |end| end - now).unsigned_abs();
                tokio::time::sleep(Duration::from_micros(left + 1)).await;
            }
            Step::Restart { wording_counts, suspended } => {
                // A suspended member keeps its copies. Exchange first, so that the oracle knows them.
                self.settle(true).await;
                Box::pin(self.cluster.reopen(*wording_counts, *suspended)).await;
                self.oracle.wording_counts = *wording_counts;
                self.oracle.suspended = *suspended;
            }
        }
    }

    /// Changes a marking so that its author may use it: within its node's accreditation, and without a wording that
    /// means a higher tier.
    fn allowed_marking(&self, by: Member, marking: &Marking) -> Marking {
        let tier = marking.tier.min(CEILINGS[by]);
        let plain = Marking { tier, wording: false, ..marking.clone() };
        let worded = Marking { wording: marking.wording && by == 0, ..plain.clone() };
        if self.oracle.tier(by, &worded) > tier { plain } else { worded }
    }

    fn links(&self, kind: &str, links: &[Index]) -> BTreeSet<String> {
        let targets = self.oracle.records.iter().filter(|r| ["proposal", "incident"].contains(&r.kind.as_str()));
        let targets: Vec<&String> = targets.map(|record| &record.id).collect();
        if kind != "evidence" || targets.is_empty() {
            return BTreeSet::new();
        }
        links.iter().map(|link| (*link.get(&targets)).clone()).collect()
    }

    async fn draft(&mut self, by: Member, kind: &str, marking: &Marking, links: &[Index]) {
        self.serial += 1;
        let (marking, links) = (self.allowed_marking(by, marking), self.links(kind, links));
        let document = written(kind, self.serial, &marking, &links);
        let test_node = self.test_node(by);
        let bytes = document.whole.to_string();
        let made = test_node.node().records.editor.create_record(
            &test_node.operator,
            kind.parse().unwrap(),
            bytes.as_bytes(),
            None,
        );
        let row = made.await.unwrap();
        self.add_record(by, row.id, row.version.to_string(), kind, marking, (document.read, document.sources));
        self.oracle.record_mut(&row.id.to_string()).links = links;
    }

    /// Adds a record without shares to the oracle.
    fn add_record(
        &mut self,
        by: Member,
        id: RecordId,
        version: String,
        kind: &str,
        marking: Marking,
        (read, sources): (Value, Value),
    ) {
        self.oracle.records.push(Record {
            id: id.to_string(),
            version,
            by,
            kind: kind.to_owned(),
            marking,
            read,
            sources,
            links: BTreeSet::new(),
            answers: None,
            shares: BTreeMap::new(),
            withdrawn: false,
            recalled: false,
            went_to: BTreeSet::new(),
        });
    }

    async fn revise(&mut self, record: &Index, marking: &Marking, links: &[Index]) {
        let Some(record) = self.chosen(record) else { return };
        self.serial += 1;
        let (marking, links) = (self.allowed_marking(record.by, marking), self.links(&record.kind, links));
        let document = written(&record.kind, self.serial, &marking, &links);
        let test_node = self.test_node(record.by);
        let (before, bytes) = (record.version.parse().unwrap(), document.whole.to_string());
        let row = test_node
            .node()
            .records
            .editor
            .update_record(
                &test_node.operator,
                id(&record.id),
                before,
                bytes.as_bytes(),
                comity_app::IfShared::EndShares,
            )
            .await
            .unwrap();
        let known = self.oracle.record_mut(&record.id);
        // The shares were approved for the earlier version only.
        known.shares.clear();
        (known.version, known.marking, known.links) = (row.version.to_string(), marking, links);
        (known.read, known.sources) = (document.read, document.sources);
    }

    async fn share(&mut self, record: &Index, with: &[Member], end: End) {
        let Some(record) = self.chosen(record) else { return };
        let parties = with.iter().copied().filter(|party| {
            *party != record.by && Some(*party) != self.oracle.suspended && record.marking.to.contains(party)
        });
        let parties: Vec<Member> = parties.collect();
        if parties.is_empty() {
            return;
        }
        let until = ends(end);
        let test_node = self.test_node(record.by);
        let codes = parties.iter().map(|party| code(*party)).collect();
        let wanted = vec![(id(&record.id), None)];
        let asked = test_node
            .node()
            .records
            .sharing
            .request_share(&test_node.operator, wanted, codes, until.map(instant))
            .await;
        if too_late(&asked, until) {
            return;
        }
        test_node.approve(&asked.unwrap()).await;
        let terms = Terms { until, purpose: None };
        self.oracle.record_mut(&record.id).shares.extend(parties.into_iter().map(|party| (party, terms.clone())));
    }

    async fn write_policy(&mut self, by: Member, party: Member, rules: &[Rule]) {
        let records: Vec<String> = self.oracle.records.iter().map(|record| record.id.clone()).collect();
        let file: Vec<_> = rules.iter().map(|rule| rule.written(ends, &records)).collect();
        let text: String = file.iter().map(|written| written.cedar(written.until.map(text_of))).collect();
        let test_node = self.test_node(by);
        let asked =
            test_node.node().policies.request_policy(&test_node.officer, code(party), text, None).await.unwrap();
        test_node.approve(&asked).await;
        self.oracle.policies.insert((by, party), file);
    }

    async fn opine(&mut self, copy: &Index) {
        let Some((by, about, copy)) = self.copy(copy, &["proposal"]) else { return };
        let test_node = self.test_node(by);
        let text = "On what does it rest?";
        let asked = test_node
            .node()
            .records
            .sharing
            .request_opinion(&test_node.operator, [id(&about)].into(), Stance::Question, Some(text.into()))
            .await
            .unwrap();
        test_node.approve(&asked).await;
        let marking = copy.marking.answering(Oracle::owner(&about));
        let read = json!({ "marking": marking.json(), "about": about, "stance": "question", "text": text });
        self.add_answer(by, &asked.action, "opinion", marking, read, Oracle::owner(&about));
    }

    async fn request_delisting(&mut self, copy: &Index) {
        let Some((by, about, copy)) = self.copy(copy, &["proposal"]) else { return };
        let (test_node, owner) = (self.test_node(by), Oracle::owner(&about));
        let marking = copy.marking.answering(owner);
        let read = json!({
            "marking": marking.json(), "about": about, "entry": "CW-2026-0001", "received": "2026-01-12", "due": "2026-04-12",
        });
        let (records, kind, bytes) = (&test_node.node().records, DELISTING_REQUEST.parse().unwrap(), read.to_string());
        let row = records.editor.create_record(&test_node.operator, kind, bytes.as_bytes(), None).await.unwrap();
        let asked = records
            .sharing
            .request_share(&test_node.operator, vec![(row.id, None)], vec![code(owner)], None)
            .await
            .unwrap();
        test_node.approve(&asked).await;
        self.add_answer(by, &asked.action, DELISTING_REQUEST, marking, read, owner);
    }

    /// The receiver names its version, as when it opens a stream.
    async fn name_version(&self, (from, to): (Member, Member)) {
        let version = if self.oracle.upgraded.contains(&to) { DocumentVersion::SECOND } else { DocumentVersion::FIRST };
        self.test_node(from).node().exchange.note_document_version(code(to), version).await.unwrap();
    }

    fn is_open(&self, (from, to): (Member, Member)) -> bool {
        self.oracle.suspended.is_none_or(|suspended| ![from, to].contains(&suspended))
    }

    /// The sender makes all its pages. The first `arrive` arrive at once and the others late. No receipt arrives.
    async fn cut(&mut self, pair: (Member, Member), arrive: usize) {
        if !self.is_open(pair) {
            return;
        }
        self.name_version(pair).await;
        let (from, to) = (self.cluster.test_node(pair.0), self.cluster.test_node(pair.1));
        let connection = self.connections.entry(pair).or_default();
        let stored = to.node().exchange.progress_from(from.member()).await.unwrap();
        let mut sent =
            from.node().exchange.resume(to.member(), &stored.cursor, Some(stored.last_number)).await.unwrap();
        let mut late = Vec::new();
        for n in 0..PAGES {
            let begin = now();
            let Some(page) = from.page(to.member(), sent).await.unwrap() else { break };
            connection.check_page(&mut self.oracle, pair, sent, &page, [begin, now()]);
            connection.unsettled = true;
            sent = page.sent.last_number;
            if n < arrive { drop(to.receive(from.member(), page).await) } else { late.push(page) }
        }
        // A page that is sent twice arrives late only once, in its first form.
        if connection.late.is_empty() {
            connection.late = late;
        }
    }

    /// Sends everything that one member has for another. Returns the number of pages.
    async fn exchange(&mut self, pair: (Member, Member)) -> usize {
        let (from, to) = (self.cluster.test_node(pair.0), self.cluster.test_node(pair.1));
        if !self.is_open(pair) {
            // `record_model` has the retractions that a suspended member still gets.
            if self.oracle.suspended != Some(pair.1) {
                let asks = to.node().members.partners().iter().any(|row| row.member == from.member());
                assert!(!asks, "a suspended member is asked for pages");
            }
            return 0;
        }
        self.name_version(pair).await;
        let connection = self.connections.entry(pair).or_default();
        for page in std::mem::take(&mut connection.late) {
            to.receive(from.member(), page).await;
        }
        connection.unsettled = false;
        for recalled in to.node().recalls.recalls_received(&to.operator, None, 200).await.unwrap() {
            let copy = to.store().copies().get(recalled.record).await.unwrap();
            assert!(copy.is_none(), "{} was destroyed, and came back", recalled.record);
        }
        let mut pages = 0;
        loop {
            let stored = to.node().exchange.progress_from(from.member()).await.unwrap();
            let sent =
                from.node().exchange.resume(to.member(), &stored.cursor, Some(stored.last_number)).await.unwrap();
            let begin = now();
            let Some(page) = from.page(to.member(), sent).await.unwrap() else { return pages };
            connection.check_page(&mut self.oracle, pair, sent, &page, [begin, now()]);
            let (underway, touched) = (page.sent, page.touched.clone());
            let receipt = to.receive(from.member(), page).await;
            let received = to.last_record("receive page", Outcome::Allowed, from.member()).await.unwrap();
            let named = |touched: &[comity_core::audit::access::AccessedResource]| -> Vec<_> {
                touched.iter().map(|t| (t.resource.clone(), t.version, t.view.clone())).collect()
            };
            assert_eq!(named(&received), named(&touched), "both logs say the same of a page");
            let told = from.node().exchange.acknowledge(to.member(), &receipt, [underway]).await.unwrap();
            assert_eq!(told, underway.last_number);
            pages += 1;
        }
    }

    async fn carry_out_all_recalls(&self) {
        for (from, to) in PAIRS {
            self.test_node(to).carry_out_recalls(self.test_node(from)).await;
        }
    }

    /// Exchanges everything and compares each member's copies with the oracle. With `recalls_first`, recalls are
    /// fetched before pages, so a page may bring a record that was just destroyed.
    async fn settle(&mut self, recalls_first: bool) {
        loop {
            let begin = now();
            self.cluster.requeue_expired().await;
            if recalls_first {
                self.carry_out_all_recalls().await;
            }
            for pair in PAIRS {
                self.exchange(pair).await;
            }
            self.carry_out_all_recalls().await;
            let mut again = 0;
            for pair in PAIRS {
                again += self.exchange(pair).await;
            }
            let held = self.held().await;
            let seen = self.seen().await;
            let end = now();
            if self.oracle.ends().any(|at| begin < at && at <= end) {
                // A share or policy ended meanwhile, so either state would be right. Try again: each end causes this
                // only once.
                continue;
            }
            assert_eq!(again, 0, "a second exchange moves something");
            self.compare(&held, &seen, begin).await;
            self.settled = begin;
            return;
        }
    }
}
