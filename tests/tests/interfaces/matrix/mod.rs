//! Calls each RPC as each role, in each relation of the caller to the record. `outcomes.md` has the expected outcomes,
//! and the test fails for an RPC that is missing there.

mod calls;
mod fields;
mod fixture;
mod inventory;
mod recorded;
mod table;
mod uncleared;
mod wire;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use comity_api::table::{Listener, RPCS};
use comity_core::Role::{self, Admin, Approver, Auditor, Node, Operator, Policy};
use comity_core::audit::access::Outcome;
use comity_tests::stores;
use futures::StreamExt as _;
use tokio::sync::Mutex;
use tonic::Code;
use tonic::transport::Channel;

use crate::support::Setup;
use calls::Caller;
use fixture::{Fixture, OWN};
use recorded::{Journal, NODE};
use table::{Found, Line, RELATIONS, as_found, lines};
use wire::{Answer, call, channel_to};

const PEOPLE: [(Role, &str); 5] =
    [(Operator, "desk-1"), (Approver, "desk-2"), (Policy, "legal-1"), (Auditor, "audit-1"), (Admin, "ops-1")];
/// The party for each relation.
const PARTIES: [&str; 6] = [OWN, "DE", "CA", "AU", "OPCW", "IIIM"];
/// The relations in which no answer may reveal that the record exists.
const WITHOUT_ACCESS: [usize; 2] = [2, 5];
/// The order in which the relations call. The originator's people change the record, so they come last.
const ORDER: [usize; 6] = [2, 5, 1, 4, 3, 0];
/// These are called last, in this order, because they show the results of other calls or change the record for all
/// later calls.
const LAST: [&str; 8] = [
    "BallotService/CastVote",
    "RecordService/CorrectRecord",
    "ApprovalService/ListApprovals",
    "ReleaseService/ListReleases",
    "ApprovalService/DecideApproval",
    "ApprovalService/WithdrawApproval",
    "RecordService/UpdateRecord",
    "RecordService/WithdrawRecord",
];
/// The number of concurrent calls.
const CONCURRENT_CALLS: usize = 24;
/// Only one federation runs at a time, so that one's connections do not take the ports that another found free.
static ONE_FEDERATION: Mutex<()> = Mutex::const_new(());

fn is_for_people(method: &str) -> bool {
    RPCS.iter().any(|rpc| rpc.name == method && rpc.listener == Listener::Operator)
}

#[test]
fn the_table_names_every_rpc_once() {
    let mut declared = BTreeSet::new();
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../proto/comity/v1")).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        let mut service = "";
        for line in text.lines().map(str::trim) {
            if let Some(rest) = line.strip_prefix("service ") {
                service = rest.split([' ', '{']).next().unwrap();
            } else if let Some(rest) = line.strip_prefix("rpc ") {
                declared.insert(format!("{service}/{}", rest.split('(').next().unwrap().trim()));
            }
        }
    }
    let lines = lines();
    let listed: BTreeSet<String> = lines.iter().map(|line| line.method.clone()).collect();
    assert_eq!(lines.len(), listed.len(), "a line is there twice");
    assert_eq!(listed, declared, "outcomes.md has a line for each RPC of proto/");
    let served: BTreeSet<String> = RPCS.iter().map(|rpc| rpc.name.to_owned()).collect();
    assert_eq!(listed, served, "outcomes.md has a line for each RPC that a node serves");
    for line in lines {
        let callers = if is_for_people(&line.method) { !line.roles.contains(&Node) } else { line.roles == [Node] };
        assert!(callers, "{}: people call on the operator port, nodes on the peer port", line.method);
    }
}

/// One relation's connections to the node that it calls, by role.
async fn channels(fixture: &Fixture, relation: usize) -> BTreeMap<&'static str, Channel> {
    let (federation, party) = (&fixture.setup.federation, PARTIES[relation]);
    let mut channels = BTreeMap::new();
    for (role, name) in PEOPLE {
        channels.insert(role.as_str(), channel_to(federation, party, true, party, role, name).await.unwrap());
    }
    channels.insert(Node.as_str(), channel_to(federation, OWN, false, party, Node, NODE).await.unwrap());
    channels
}

/// Describes how the answer about a hidden record differs from the answer about one that does not exist, if it does.
fn find_leak(fixture: &Fixture, method: &str, about: &Answer, absent: &Answer) -> Option<String> {
    let nothing = fixture.subject.absent();
    let mut about = about.clone();
    for (id, other) in fixture.subject.ids().into_iter().zip(nothing.ids()) {
        about = about.with(id, other);
    }
    // A call that creates something returns a new id and time each time, so its body is not compared.
    let reads = ["Get", "List", "Fetch", "Explain", "Export"].iter().any(|verb| method.contains(verb));
    let made = about.code == Code::Ok && about.left_out.is_none() && !reads;
    if made {
        about.body.clone_from(&absent.body);
    }
    (about != *absent).then(|| format!("{method}: {about:?}\n  and about nothing: {absent:?}"))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn each_rpc_as_each_role_in_each_relation() {
    let _lock = ONE_FEDERATION.lock().await;
    let mut fixture = Fixture::build().await;
    recorded::issue_node_certificates(&fixture.setup.federation);
    let journal = Journal::begin();
    let lines = lines();
    let (mut found, mut wrong) = (Found::new(), Vec::new());
    for relation in ORDER {
        let channels = channels(&fixture, relation).await;
        let member = PARTIES[relation].parse().unwrap();
        let noted = async |role: Role, method: &str, message: Vec<u8>| {
            let answer = call(&channels[role.as_str()], method, message).await;
            let (at, name) = match PEOPLE.iter().find(|(of, _)| *of == role) {
                Some((_, name)) => (PARTIES[relation], *name),
                None => (OWN, NODE),
            };
            journal.note(at, PARTIES[relation], role, name, method, &answer);
            answer
        };
        let ask = async |line: &Line, role: Role| {
            let caller = Caller { fixture: &fixture, member, role };
            let message = caller.request(&line.method, &fixture.subject);
            let answer = noted(role, &line.method, message.clone()).await;
            let absent = caller.request(&line.method, &fixture.subject.absent());
            // Also asks about ids that do not exist, if that changes the request.
            let leak = if WITHOUT_ACCESS.contains(&relation) && line.roles.contains(&role) && absent != message {
                let nothing = noted(role, &line.method, absent).await;
                find_leak(&fixture, &line.method, &answer, &nothing)
            } else {
                None
            };
            (line.clone(), role, answer.outcome(&fixture.subject.ids()), leak)
        };
        let roles = |line: &Line| -> Vec<Role> {
            if is_for_people(&line.method) { PEOPLE.map(|(role, _)| role).to_vec() } else { vec![Node] }
        };
        let asked = |line: &'_ Line| roles(line).into_iter().map(|role| (line.clone(), role)).collect::<Vec<_>>();
        let (last, first): (Vec<&Line>, Vec<&Line>) = lines.iter().partition(|line| LAST.contains(&&*line.method));
        let first = futures::stream::iter(first.into_iter().flat_map(asked));
        let ask = &ask;
        let mut answers: Vec<_> = first
            .map(|(line, role)| async move { ask(&line, role).await })
            .buffer_unordered(CONCURRENT_CALLS)
            .collect()
            .await;
        for method in LAST {
            let line = last.iter().find(|line| line.method == method).unwrap();
            for (line, role) in asked(line) {
                answers.push(ask(&line, role).await);
            }
        }
        answers.sort_by_key(|(line, role, ..)| (line.method.clone(), line.roles.iter().position(|r| r == role)));
        for (line, role, outcome, leak) in answers {
            wrong.extend(leak);
            if !line.roles.contains(&role) {
                if outcome != "ROLE_NOT_ALLOWED" {
                    wrong.push(format!("{} as {role}, {}: {outcome}", line.method, RELATIONS[relation]));
                }
                continue;
            }
            if !line.expects(relation, role, &outcome) {
                wrong.push(format!("{} as {role}, {}: {outcome}", line.method, RELATIONS[relation]));
            }
            found.entry((line.method.clone(), relation)).or_default().push((role, outcome));
        }
    }
    let as_found: Vec<String> = lines.iter().map(|line| as_found(line, &found)).collect();
    assert!(wrong.is_empty(), "{}\n\nall that was found:\n{}", wrong.join("\n"), as_found.join("\n"));

    // Every call, including refused ones, and every received page is in the access log of the node that was called.
    let callers = [&PEOPLE[..], &[(Node, NODE)]].concat();
    let missing = journal.compare(&mut fixture.setup.federation, &callers).await;
    assert!(missing.is_empty(), "{}", missing.join("\n"));

    fixture.setup.federation.start(comity_testkit::PATIENCE).await.unwrap();
    every_leaf_is_in_one_row_of_the_report(&mut fixture.setup).await;
}

async fn every_leaf_is_in_one_row_of_the_report(setup: &mut Setup) {
    let report = setup.runner.until("a report", &setup.context(OWN, Auditor), &["audit", "report"], |_| true).await;
    setup.federation.shut_down(comity_testkit::PATIENCE).await;
    let mut log = stores::access_records(&setup.federation, OWN.parse().unwrap()).await.unwrap();
    log.truncate(report["log"]["size"].as_u64().unwrap().try_into().unwrap());
    log.retain(|record| record.at <= report["until"].as_str().unwrap().parse().unwrap());
    let rows = report["leaves"].as_array().unwrap().iter().map(|row| row["count"].as_u64().unwrap());
    assert_eq!(rows.sum::<u64>(), log.len() as u64);
    assert_eq!(report["total_leaves"], log.len());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn each_port_admits_its_own_callers_and_serves_its_own_methods() {
    let _lock = ONE_FEDERATION.lock().await;
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let connect =
        async |operator_port, of, role, name| channel_to(&setup.federation, OWN, operator_port, of, role, name).await;
    // A node at the operator port, a person at the peer port, another member's person: refused in the handshake, so that the first
    // call fails.
    let people = PEOPLE.map(|(role, name)| (false, OWN, role, name));
    let foreign = PEOPLE.map(|(role, name)| (true, "DE", role, name));
    let mut turned_away = BTreeMap::<&str, u64>::new();
    for (operator_port, of, role, name) in people.into_iter().chain(foreign).chain([(true, OWN, Node, "node-1")]) {
        *turned_away.entry(if operator_port { "handshake operator" } else { "handshake peer" }).or_default() += 1;
        let method = if operator_port { "NodeService/GetNodeStatus" } else { "ConsensusService/ReadIndex" };
        let answered = match connect(operator_port, of, role, name).await {
            Ok(channel) => call(&channel, method, Vec::new()).await.code,
            Err(_) => Code::Unavailable,
        };
        assert!(matches!(answered, Code::Unavailable | Code::Unknown | Code::Cancelled), "{of} {role}: {answered:?}");
    }
    // Methods of the other port and methods that do not exist are unknown.
    let unknown_methods = ["ListService/Rewrite", "NoService/Nothing"];
    let of = |people: bool| RPCS.iter().map(|rpc| rpc.name).filter(move |name| is_for_people(name) == people);
    for (role, name) in PEOPLE {
        let channel = connect(true, OWN, role, name).await.unwrap();
        for method in of(false).chain(unknown_methods) {
            assert_eq!(call(&channel, method, Vec::new()).await.outcome(&[]), "METHOD_UNKNOWN", "{method} as {role}");
        }
    }
    let node = connect(false, "DE", Node, "node-1").await.unwrap();
    for method in of(true).chain(unknown_methods) {
        assert_eq!(call(&node, method, Vec::new()).await.outcome(&[]), "METHOD_UNKNOWN", "{method} on the peer port");
    }
    // Every peer service whose request names a federation refuses a caller of another federation.
    for method in ["PeerService/FetchRecalls", "PeerService/AnswerRecall", "CheckpointService/Cosign"] {
        assert_eq!(call(&node, method, Vec::new()).await.outcome(&[]), "OTHER_FEDERATION", "{method}");
    }
    // Calls of unknown methods and refused handshakes are recorded, too.
    drop(node);
    setup.federation.shut_down(Duration::from_secs(20)).await;
    let records = stores::access_records(&setup.federation, OWN.parse().unwrap()).await.unwrap();
    let unlisted = |listener_of_people: bool, method: &str| {
        let action = format!("unlisted /comity.v1.{method}");
        let asked = records.iter().filter(|r| r.action == action && r.outcome == Outcome::Denied);
        asked.filter(|r| r.who.as_ref().is_some_and(|who| (who.role() != Node) == listener_of_people)).count()
    };
    for method in of(false).chain(unknown_methods) {
        assert_eq!(unlisted(true, method), PEOPLE.len(), "{method}");
    }
    for method in of(true).chain(unknown_methods) {
        assert_eq!(unlisted(false, method), 1, "{method}");
    }
    for (action, at_least) in turned_away {
        let refused = records.iter().filter(|r| r.action == action && r.outcome == Outcome::Denied);
        let count: u64 = refused.map(|r| r.count).sum();
        assert!(count >= at_least, "{action}: {count} recorded, {at_least} turned away");
    }
}

/// A message with one field of this number.
fn field_of(number: u8, bytes: &[u8]) -> Vec<u8> {
    let mut message = vec![number << 3 | 2];
    prost::encode_length_delimiter(bytes.len(), &mut message).unwrap();
    message.extend(bytes);
    message
}

/// Puts line breaks, terminal control codes and a megabyte into each field of each request and of its nested messages.
/// Every call still gives one record that is small and safe to show.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn any_field_content_gives_one_bounded_access_record() {
    const FIELDS: u8 = 6;
    let _lock = ONE_FEDERATION.lock().await;
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let hostile = "x\n1  2026-01-01  FR admin/ops-1\r\u{1b}[2J\u{9b}31m\u{202e}\u{0}";
    let (long, short) = (hostile.repeat(1024 * 1024 / hostile.len()), hostile.repeat(40));
    let mut called = BTreeMap::<&str, u64>::new();
    for rpc in RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator) {
        let (role, name) = PEOPLE.iter().copied().find(|(role, _)| rpc.roles.contains(role)).unwrap();
        let channel = channel_to(&setup.federation, OWN, true, OWN, role, name).await.unwrap();
        let nested = (1..=FIELDS).flat_map(|outer| (1..=FIELDS).map(move |inner| (outer, inner)));
        // Every fifth pair still covers each outer field.
        let nested = nested.step_by(if comity_core::testing::is_thorough() { 1 } else { 5 });
        let nested = nested.map(|(outer, inner)| field_of(outer, &field_of(inner, short.as_bytes())));
        let messages: Vec<Vec<u8>> = (1..=FIELDS).map(|n| field_of(n, long.as_bytes())).chain(nested).collect();
        // This one waits until the list grows, each time.
        let most = if rpc.name == "ListService/WatchList" { 1 } else { messages.len() };
        for message in messages.into_iter().take(most) {
            call(&channel, rpc.name, message).await;
            *called.entry(rpc.name).or_default() += 1;
        }
    }
    // Reads the log with the command line, as a person does.
    setup.read("FR", Auditor, &["audit", "log", "--limit", "3000"]).await;
    setup.federation.shut_down(Duration::from_secs(20)).await;
    let mut recorded = BTreeMap::<String, u64>::new();
    for record in stores::access_records(&setup.federation, OWN.parse().unwrap()).await.unwrap() {
        let bytes = comity_core::values::canonical::to_vec(&record);
        assert!(bytes.len() < 4 * 1024 && !bytes.iter().any(u8::is_ascii_control), "{} bytes: {record:?}", bytes.len());
        *recorded.entry(record.action).or_default() += record.count;
    }
    for (method, calls) in called {
        // A person's command asks for the log and the node's state as well.
        let found = recorded.get(method).copied().unwrap_or_default();
        assert!(found >= calls && found <= calls + 20, "{method}: called {calls} times, recorded {found} times");
    }
}
