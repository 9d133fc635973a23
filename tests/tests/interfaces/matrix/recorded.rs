//! Checks that every call has a record in the access log of the node that was called, with its caller, address, method
//! and outcome.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use std::time::Duration;

use comity_api::table::{RPCS, RecordingRule};
use comity_app::WATCH_ENDED;
use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::audit::access::{AccessRecord, Outcome, PAGE_SENT};
use comity_core::sharing::view::PageStatement;
use comity_core::signatures::dsse::Envelope;
use comity_core::{MemberId, Role, Timestamp};
use comity_demo::federation::Federation;
use comity_identity::Authority;
use comity_proto::v1;
use comity_proto::v1::exchange_response::Message;
use comity_tests::stores;
use prost::Message as _;

use crate::matrix::wire::Answer;

/// The name of the calling nodes. They have their own certificates, so that their calls can be told from those of the
/// real nodes.
pub const NODE: &str = "matrix-1";

/// Gives every party a certificate for the node of this name.
pub fn issue_node_certificates(federation: &Federation) {
    let now = comity_system::now();
    for host in &federation.hosts {
        let authority = Authority::load(&host.folder).unwrap();
        let day = Duration::from_secs(24 * 3600);
        authority.issue(Role::Node, NODE, now, day).unwrap().save(&host.folder, false).unwrap();
    }
}

/// One call as the log must record it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Call {
    at: String,
    who: String,
    action: String,
    outcome: &'static str,
    reason: Option<String>,
}

/// The calls that were made and the pages that were received.
#[derive(Debug)]
pub struct Journal {
    begun: Timestamp,
    calls: Mutex<BTreeMap<Call, u64>>,
    /// For each page: the member that asked for it, its root and its last number.
    pages: Mutex<BTreeSet<(MemberId, String, u64)>>,
}

impl Journal {
    pub fn begin() -> Self {
        Self { begun: comity_system::now(), calls: Mutex::default(), pages: Mutex::default() }
    }

    /// Notes a call by a person or node of `of` to the node of `at`, and its answer.
    pub fn note(&self, at: &str, of: &str, role: Role, name: &str, method: &str, answer: &Answer) {
        let (outcome, reason) = answer.recorded();
        let who = id_of(of, role, name);
        let call = Call { at: at.to_owned(), who, action: method.to_owned(), outcome: outcome.as_str(), reason };
        *self.calls.lock().unwrap().entry(as_it_is_recorded(call)).or_default() += 1;
        if method == "PeerService/Exchange" && !answer.body.is_empty() {
            let message = v1::ExchangeResponse::decode(answer.body.as_slice()).unwrap().message;
            if let Some(Message::Page(page)) = message {
                let envelope = Envelope::from_bytes(&page.envelope).unwrap();
                let page: PageStatement = comity_core::values::canonical::from_slice(&envelope.payload).unwrap();
                self.pages.lock().unwrap().insert((
                    of.parse().unwrap(),
                    page.root.to_string(),
                    page.first_number + page.count - 1,
                ));
            }
        }
    }

    /// Stops the nodes and compares their logs with the calls. Returns the records that are missing, extra or wrong.
    pub async fn compare(&self, federation: &mut Federation, callers: &[(Role, &str)]) -> Vec<String> {
        federation.shut_down(Duration::from_secs(20)).await;
        let (mut recorded, mut pages, mut wrong) = (BTreeMap::<Call, u64>::new(), BTreeSet::new(), Vec::new());
        for host in &federation.hosts {
            for record in stores::access_records(federation, host.member).await.unwrap() {
                let Some(who) = &record.who else { continue };
                let ours = callers.contains(&(who.role(), who.name()));
                // Counts are written when the node stops, also those of the fixture's connections without a call.
                if record.at < self.begun || !ours || record.action == "handshake" {
                    continue;
                }
                // The leaf of a connection is no call, and a call that has begun has another leaf for its end.
                if LoggedCertificate::of_connection(&record).is_some() || record.begun_call().is_some() {
                    continue;
                }
                let who = who.to_string();
                wrong.extend(find_missing_fields(&record));
                // The end of a watch, an answer of the feed and a refused page are second records of the same call.
                let is_of_feed = record.action == "RecordService/WatchRecords" && !record.touched.is_empty();
                if is_of_feed || record.action == WATCH_ENDED || record.action.starts_with("console page ") {
                    continue;
                }
                if let (PAGE_SENT, Some(page), Some(member)) = (record.action.as_str(), &record.page, record.member) {
                    pages.insert((member, page.root.to_string(), page.last_number));
                    continue;
                }
                let call = Call {
                    at: host.member.to_string(),
                    who,
                    action: record.action,
                    outcome: record.outcome.as_str(),
                    reason: record.reason,
                };
                *recorded.entry(call).or_default() += record.count;
            }
        }
        let called = self.calls.lock().unwrap().clone();
        for call in called.keys().chain(recorded.keys()).collect::<BTreeSet<_>>() {
            let (calls, leaves) = (called.get(call).unwrap_or(&0), recorded.get(call).unwrap_or(&0));
            // The counts also have the fixture's requests for the status of the list.
            let has_more = call.action == "ListService/GetListStatus" && call.who.ends_with("/operator/desk-1");
            if leaves < calls || leaves > calls && !has_more {
                wrong.push(format!("{call:?}: called {calls} times, recorded {leaves} times"));
            }
        }
        for rpc in RPCS {
            if !recorded.keys().any(|call| call.action == rpc.name) {
                wrong.push(format!("{}: no call of it left a record", rpc.name));
            }
        }
        let came = self.pages.lock().unwrap().clone();
        if came.is_empty() {
            wrong.push("no page came, so that nothing is known of their records".to_owned());
        }
        wrong.extend(came.difference(&pages).map(|page| format!("a page without a record: {page:?}")));
        wrong
    }
}

/// Checks the fields that every record must have besides those in [`Call`].
fn find_missing_fields(record: &AccessRecord) -> Option<String> {
    let by_connection = match recording_of(&record.action) {
        RecordingRule::EachCall => false,
        RecordingRule::ByConnection => true,
        RecordingRule::Routine => record.outcome == Outcome::Allowed && record.touched.is_empty(),
    };
    let member = record.who.as_ref().map(|who| who.trust_domain().to_string());
    let expected = record.member.map(|member| format!("{}.comity.example", member.to_lowercase()));
    let from = match by_connection {
        true => record.from.parse::<std::net::IpAddr>().is_ok(),
        false => record.from.parse::<std::net::SocketAddr>().is_ok(),
    };
    let request = record.request_id.is_some() || by_connection;
    let whole = member == expected && from && request && (by_connection || record.count == 1);
    (!whole).then(|| format!("a record that does not tell all: {record:?}"))
}

fn recording_of(action: &str) -> RecordingRule {
    RPCS.iter().find(|rpc| rpc.name == action).map_or(RecordingRule::EachCall, |rpc| rpc.recording)
}

/// A method that is recorded by connection has only counts of allowed and denied calls, without reasons.
fn as_it_is_recorded(call: Call) -> Call {
    let denied = call.outcome == Outcome::Denied.as_str();
    match recording_of(&call.action) {
        RecordingRule::ByConnection if denied => Call { reason: None, ..call },
        RecordingRule::ByConnection => Call { reason: None, outcome: Outcome::Allowed.as_str(), ..call },
        RecordingRule::EachCall | RecordingRule::Routine => call,
    }
}

pub fn id_of(member: &str, role: Role, name: &str) -> String {
    format!("spiffe://{}.comity.example/{role}/{name}", member.to_lowercase())
}
