//! Calls each RPC for people as a person of the same member who is not cleared for the records. No answer reveals them,
//! and each attempt is in the log with what was asked for.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_api::table::{Listener, RPCS};
use comity_core::MemberId;
use comity_core::Role::{self, Operator, Policy};
use comity_core::audit::access::Outcome;
use comity_identity::Authority;
use comity_proto::v1;
use comity_tests::stores;
use prost::Message as _;
use serde_json::Value;
use tonic::Code;

use crate::matrix::calls::Caller;
use crate::matrix::fixture::{Fixture, OWN, Subject};
use crate::matrix::wire::{call, channel_to};
use crate::matrix::{ONE_FEDERATION, PEOPLE, find_leak};

/// A person who is cleared for none of the fixture's records.
const UNCLEARED: &str = "novice-1";
/// A partner that holds what France shared with it.
const HOLDER: &str = "DE";
/// Left out, because auditors must be able to read who touched which record.
const AUDIT_SERVICE: &str = "AuditService/";

fn id(value: &Value) -> String {
    value["id"].as_str().unwrap_or_else(|| panic!("no id in {value}")).to_owned()
}

/// Issues a certificate in each role for a member's uncleared person, and gives that person a low clearance.
async fn add_uncleared_person(fixture: &Fixture, member: &str) {
    let host = fixture.setup.federation.host(member).unwrap();
    let (authority, now) = (Authority::load(&host.folder).unwrap(), comity_system::now());
    for (role, _) in PEOPLE {
        let day = Duration::from_secs(24 * 3600);
        authority.issue(role, UNCLEARED, now, day).unwrap().save(&host.folder, false).unwrap();
    }
    let people = format!("default: {{tier: secret}}\npeople:\n  {UNCLEARED}: {{tier: official}}\n");
    let people = fixture.setup.file("novices.yaml", &people);
    fixture.setup.approved(member, Policy, &["policy", "people", "--apply", &people]).await;
}

/// Adds approvals and drafts that are about hidden records. Returns all ids that an uncleared person must not learn.
async fn add_related(fixture: &Fixture) -> Vec<String> {
    let (setup, Subject { record, recall, recalled, approval, set, .. }) = (&fixture.setup, &fixture.subject);
    let because = ["--reason", "an order of a court"];
    let retain = [&["recall", "retain", record][..], &because].concat();
    let retained = id(&setup.ok(HOLDER, Operator, &retain).await);
    let cannot = [&["recall", "cannot-comply", recall][..], &because].concat();
    let cannot = id(&setup.ok(HOLDER, Operator, &cannot).await);
    let include = [&["gaps", "include", "un-sc:QDi.900"][..], &because].concat();
    setup.ok(OWN, Operator, &include).await;
    let drafted = setup.ok(OWN, Operator, &["gaps", "--apply", "drafts", "--tier", "confidential"]).await;
    let drafted =
        drafted["drafts"].as_array().unwrap().iter().map(|draft| draft["proposal"].as_str().unwrap().to_owned());
    let hidden = [record, recall, recalled, approval, set].map(String::clone);
    hidden.into_iter().chain([retained, cannot]).chain(drafted.filter(|id| !id.is_empty())).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn whoever_is_not_cleared_learns_nothing_from_any_call() {
    let _lock = ONE_FEDERATION.lock().await;
    let mut fixture = Fixture::build().await;
    let hidden = add_related(&fixture).await;
    assert!(hidden.len() > 7, "a gap was drafted, too: {hidden:?}");
    let link = serde_json::json!({
        "marking": { "tier": "official" }, "material": "document", "title": "A paper", "links": [fixture.subject.record],
    });
    let description = fixture.setup.file("paper.json", &link.to_string());
    let digest = "ab".repeat(32);
    let paper =
        id(&fixture.setup.ok(OWN, Operator, &["evidence", "add", "--sha256", &digest, "-f", &description]).await);

    let ids: Vec<&str> = hidden.iter().map(String::as_str).collect();
    let (mut wrong, mut attempts) = (Vec::new(), BTreeSet::new());
    for party in [OWN, HOLDER] {
        add_uncleared_person(&fixture, party).await;
        let member: MemberId = party.parse().unwrap();
        for (role, _) in PEOPLE {
            let channel = channel_to(&fixture.setup.federation, party, true, party, role, UNCLEARED).await.unwrap();
            for rpc in
                RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator && !rpc.name.starts_with(AUDIT_SERVICE))
            {
                let caller = Caller { fixture: &fixture, member, role };
                let message = caller.request(rpc.name, &fixture.subject);
                let answer = call(&channel, rpc.name, message.clone()).await;
                let absent = caller.request(rpc.name, &fixture.subject.absent());
                let names_one = absent != message;
                if names_one {
                    // A call for many items succeeds without those that it leaves out.
                    attempts.insert((party, rpc.name, role, answer.code == Code::Ok));
                }
                if !rpc.roles.contains(&role) {
                    continue;
                }
                // The answer about a missing id names no hidden id either, so this also holds for requests that name
                // one.
                if answer.outcome(&ids) == "shows" {
                    wrong.push(format!("{} as {role} of {party} names what is hidden", rpc.name));
                }
                if names_one {
                    let nothing = call(&channel, rpc.name, absent).await;
                    wrong.extend(find_leak(&fixture, rpc.name, &answer, &nothing));
                }
            }
            if role == Operator && party == OWN {
                let shown = call(
                    &channel,
                    "RecordService/GetRecord",
                    v1::GetRecordRequest { id: paper.clone(), with_grants: true }.encode_to_vec(),
                )
                .await;
                assert_eq!(shown.outcome(&[&paper]), "shows", "what is marked official");
                assert_eq!(shown.outcome(&ids), "ok", "where it points is hidden");
                // Saving a record must not remove a link that the person cannot see.
                let v1::Record { id, etag, document, .. } = v1::Record::decode(shown.body.as_slice()).unwrap();
                let saved = v1::UpdateRecordRequest { id, etag, document, ..Default::default() }.encode_to_vec();
                assert_eq!(call(&channel, "RecordService/UpdateRecord", saved).await.outcome(&ids), "ok");
                let whole = fixture.setup.ok(OWN, Operator, &["evidence", "show", &paper]).await;
                assert_eq!(whole["document"]["links"], serde_json::json!([fixture.subject.record]));
            }
            let status = call(&channel, "NodeService/GetNodeStatus", Vec::new()).await;
            for peer in v1::NodeStatus::decode(status.body.as_slice()).unwrap().peers {
                let counts = [peer.queued, peer.unacknowledged, peer.copies, peer.last_receipt_seconds];
                assert_eq!(counts, [-1; 4], "{role} of {party} counts what is hidden");
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    every_attempt_says_what_was_asked_for(&mut fixture, attempts).await;
}

/// This includes callers whose role may not call the method at all.
async fn every_attempt_says_what_was_asked_for(fixture: &mut Fixture, asked: BTreeSet<(&str, &str, Role, bool)>) {
    assert!(asked.iter().any(|(.., role, _)| *role == Role::Auditor) && asked.len() > 40, "{asked:?}");
    fixture.setup.federation.shut_down(Duration::from_secs(20)).await;
    let ids = fixture.subject.ids();
    for party in [OWN, HOLDER] {
        let records = stores::access_records(&fixture.setup.federation, party.parse().unwrap()).await.unwrap();
        for (_, method, role, is_allowed) in asked.iter().filter(|(at, ..)| *at == party) {
            let of = |who: &comity_core::SpiffeId| who.name() == UNCLEARED && who.role() == *role;
            let refused =
                records.iter().filter(|r| (r.outcome == Outcome::Allowed) == *is_allowed && r.action == *method);
            let mut refused = refused.filter(|r| r.who.as_ref().is_some_and(of));
            let is_named = refused.any(|r| r.touched.iter().any(|touched| ids.contains(&touched.resource.as_str())));
            assert!(is_named, "{method} as {role} of {party}: the log does not say what was asked for");
        }
    }
}
