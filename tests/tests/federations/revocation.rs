//! Revoked certificates are refused by real nodes, also on open connections and by a node that was down.

use std::fs;

use comity_cli::Exit;
use comity_core::Role::{self, Admin, Operator};
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message;
use comity_proto::v1::line_service_client::LineServiceClient;
use comity_proto::v1::list_service_client::ListServiceClient;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use comity_testkit::wait_until;
use comity_tests::federation::{certificate, dial, dial_lazily};
use serde_json::{Value, json};

use crate::support::{PATIENCE, Setup};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn stolen_certificates_are_refused_by_every_node() {
    let mut setup = Setup::start_with_recipients(&["FR", "DE", "CA"], &["OPCW"], "quorum(2/3)").await;
    let keys = setup.federation.folder.display().to_string();
    let [fr, de, ca] = ["FR", "DE", "CA"].map(|member| setup.federation.host(member).unwrap().clone());
    let federation = setup.federation.genesis.federation().0.to_vec();
    let with_keys = |arguments: &[&'static str]| [&["pki"], arguments, &["--member", "FR", "--dir", &keys]].concat();

    // A person's stream ends, and they cannot connect again.
    let desk = certificate(&setup.federation, "FR", Operator, "desk-1");
    let mut list = ListServiceClient::new(dial(&setup.federation, &fr.operator, fr.member, &desk).await.unwrap());
    let mut watch = list.watch_list(v1::WatchListRequest::default()).await.unwrap().into_inner();
    setup.ok("FR", Admin, &with_keys(&["revoke", "--name", "desk-1", "--yes"])).await;
    setup.refused(Exit::NotAuthenticated, "FR", Operator, &["node", "status"], &["revoked"]).await;
    let ended = async { while let Ok(Some(_)) = watch.message().await {} };
    tokio::time::timeout(PATIENCE, ended).await.unwrap();
    let list_file = fr.folder.join("revoked.crl");
    let first = setup.file("first.crl", &fs::read_to_string(&list_file).unwrap());

    // A second certificate of the node is stolen while Canada's node is down, and the authority has lost its list.
    setup.ok("FR", Admin, &with_keys(&["issue", "--role", "node", "--name", "spare"])).await;
    let stolen = certificate(&setup.federation, "FR", Role::Node, "spare");
    let mut at_de = LineServiceClient::new(dial(&setup.federation, &de.peer, de.member, &stolen).await.unwrap());
    let greeting = v1::GreetRequest { federation: federation.clone(), ..Default::default() };
    at_de.greet(greeting.clone()).await.unwrap();
    let canada = setup.host_of("CA");
    setup.federation.stop(canada, PATIENCE).await;
    fs::remove_file(&list_file).unwrap();
    let revoked = setup.ok("FR", Admin, &with_keys(&["revoke", "--name", "spare", "--yes"])).await;
    assert_eq!(revoked["lists"][0]["revoked"], 3, "the node's list is included, with both roles of desk-1");
    let has_it = |status: &Value| status["lists"][0]["number"] == revoked["lists"][0]["number"];
    for member in ["DE", "OPCW"] {
        setup.runner.until("the list", &setup.context(member, Admin), &["pki", "revocations"], has_it).await;
    }
    assert!(at_de.greet(greeting).await.is_err());
    setup.refused(Exit::Conflict, "DE", Operator, &["pki", "submit-crl", &first], &["higher number"]).await;

    // Canada's node gives the thief nothing, however early the call comes.
    setup.federation.spawn(canada).unwrap();
    let at_ca = PeerServiceClient::new(dial_lazily(&setup.federation, &ca.peer, ca.member, &stolen).unwrap());
    wait_until("Canada's refusal", async || {
        let open = v1::ExchangeOpen { federation: federation.clone(), ..Default::default() };
        let asked =
            futures::stream::iter([v1::ExchangeRequest { message: Some(Message::Open(open)), ..Default::default() }]);
        let refusal = at_ca.clone().exchange(asked).await.expect_err("the thief was served");
        let refusal = format!("{refusal:?}");
        if refusal.to_lowercase().contains("revoked") { Ok(()) } else { Err(refusal) }
    })
    .await;

    // The certificate in use is revoked at another member. Germany's connection to France's node ends, too.
    setup.ok("FR", Admin, &with_keys(&["revoke", "--name", "node-1", "--offline", "--yes"])).await;
    let file = list_file.display().to_string();
    for member in ["DE", "FR"] {
        setup.ok(member, Admin, &["pki", "submit-crl", &file]).await;
    }
    setup.until_local_status("FR", "certificate is revoked").await;
    let is_cut_off = |status: &Value| {
        let partners = status["peers"].as_array().unwrap();
        partners.iter().any(|partner| partner["member"] == "FR" && partner["problem"] != "")
    };
    setup.runner.until("the end of the exchange", &setup.context("DE", Admin), &["node", "status"], is_cut_off).await;
    setup.ok("FR", Admin, &with_keys(&["issue", "--role", "node", "--name", "node-1", "--force", "--yes"])).await;
    let is_back = |status: &Value| status["unconfirmed"] == json!([]);
    setup.runner.until("all partners", &setup.context("FR", Admin), &["pki", "revocations"], is_back).await;
}
