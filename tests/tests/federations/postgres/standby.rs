//! PostgreSQL behind an address that moves: a failover, a standby, a silent connection, and the server's certificate.

use comity_cli::Exit;
use comity_core::Role;
use comity_core::values::canonical::Hex32;
use comity_store::audit::access_log::WriteProblem;
use comity_store::{KeyFile, NationalStore, OpenError, StoreLocation};
use comity_testkit::{Need, PATIENCE, need, wait_until};
use comity_tests::postgres::proxy::Proxy;
use comity_tests::postgres::{Server, put_store};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use serde_json::Value;
use sqlx::{Connection as _, PgConnection};
use tempfile::TempDir;

use crate::support::Setup;

fn started() -> Server {
    let server = Server::new().unwrap();
    server.start().unwrap();
    server
}

async fn open(url: &str, folder: &TempDir) -> Result<NationalStore, OpenError> {
    let (location, at) = (StoreLocation::server(url, None)?, |name| folder.path().join(name));
    NationalStore::open(&location, KeyFile::at(at("key")), at("erasures"), "FR".parse().unwrap(), Hex32([7; 32])).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs initdb"]
async fn after_a_failover_that_lost_commits_nothing_is_served_until_the_loss_is_declared() {
    need(Need::Program("initdb"));
    let primary = started();
    let standby = primary.standby().unwrap();
    standby.start().unwrap();
    let proxy = Proxy::to(&primary).await.unwrap();
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.host_of("FR");
    put_store(&setup.federation.hosts[host].config(), &proxy.url()).unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    let kept = setup.draft("FR", &[]).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let size = setup.log_size("FR").await;
    let mut shell = PgConnection::connect(&standby.url()).await.unwrap();
    wait_until("the standby to catch up", async || {
        let leaves = sqlx::query_scalar::<_, i64>("SELECT COUNT(*) FROM access_leaf").fetch_one(&mut shell).await;
        leaves.is_ok_and(|leaves| leaves.unsigned_abs() >= size)
    })
    .await;

    standby.stop().unwrap();
    let lost = setup.draft("FR", &[]).await;
    primary.stop().unwrap();
    standby.start().unwrap();
    standby.promote().unwrap();
    proxy.lead_to(&standby);

    // Without any call, and without anybody starting the node again.
    declare_loss(&mut setup, "a failover").await;
    let listed = setup.ok("FR", Role::Operator, &["proposal", "list"]).await.to_string();
    assert!(listed.contains(&kept) && !listed.contains(&lost), "{listed}");
    let proven = setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    assert!(proven["origin"].as_str().unwrap().ends_with("/access-log/2"), "{proven}");
    assert_eq!(proven["losses"][0]["reason"], "a failover", "{proven}");

    // The store is as if it had lost writes, and no leaf among them. The lease is ended so that the node need not wait for it.
    let mut shell = PgConnection::connect(&standby.url()).await.unwrap();
    let older = "UPDATE store_lease SET expires_at = 0; UPDATE store_note SET value = '1' WHERE name = 'last_write'";
    sqlx::raw_sql(older).execute(&mut shell).await.unwrap();
    declare_loss(&mut setup, "no log entry").await;
    let proven = setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    assert!(proven["origin"].as_str().unwrap().ends_with("/access-log/3"), "{proven}");
}

/// Waits until FR's node is behind, declares the loss, and waits until the witnesses have cosigned the declaration.
async fn declare_loss(setup: &mut Setup, reason: &str) {
    setup.until_local_status("FR", ": behind").await;
    let have_answered = |status: &Value| status["witnesses"].as_array().unwrap().iter().all(|it| it["size"].is_u64());
    setup.runner.until("the witnesses", &setup.context("FR", Role::Admin), &["node", "status"], have_answered).await;
    setup.refused(Exit::Error, "FR", Role::Operator, &["proposal", "list"], &["ACCESS_LOG_BEHIND"]).await;
    let size = setup.log_size("FR").await;
    setup.approved("FR", Role::Admin, &["node", "restore", "--declare-loss", "--reason", reason, "--yes"]).await;
    let host = setup.host_of("FR");
    setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    setup.ok("FR", Role::Policy, &["policy", "confirm"]).await;
    setup.witnessed("FR", size + 1).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs initdb"]
async fn a_store_goes_on_after_its_address_led_to_a_standby_and_after_a_connection_went_silent() {
    need(Need::Program("initdb"));
    let primary = started();
    let standby = primary.standby().unwrap();
    standby.start().unwrap();
    let (proxy, folder) = (Proxy::to(&primary).await.unwrap(), tempfile::tempdir().unwrap());
    let store = open(&format!("{}?target_session_attrs=read-write", proxy.url()), &folder).await.unwrap();
    let set =
        async |value: &str| tokio::time::timeout(PATIENCE, store.metadata().set("fact", value.into())).await.unwrap();

    proxy.lead_to(&standby);
    proxy.cut();
    wait_until("the standby to be noticed", async || {
        assert!(set("on the standby").await.is_err() && store.metadata().get("fact").await.is_err());
        store.access_log().write_problem() == Some(WriteProblem::ServerReadOnly)
    })
    .await;
    assert!(open(&proxy.url(), &folder).await.unwrap_err().is_unreachable(), "a start waits for the primary");
    proxy.lead_to(&primary);
    wait_until("a write to the primary", async || set("on the primary").await).await;

    // The server keeps the transaction of the silent connection, and its lock.
    proxy.go_silent_at("never arrives");
    assert!(set("never arrives").await.is_err());
    wait_until("a write after the silence", async || set("afterwards").await).await;
    assert_eq!(store.metadata().get("fact").await.unwrap().as_deref(), Some("afterwards"));
    assert_eq!(store.access_log().undeclared_losses(), []);
    store.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs initdb"]
async fn only_the_authority_in_sslrootcert_is_trusted() {
    need(Need::Program("initdb"));
    let folder = tempfile::tempdir().unwrap();
    let [(right, issuer), (other, _)] = ["right", "other"].map(|name| {
        let (mut params, key) = (CertificateParams::default(), KeyPair::generate().unwrap());
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let path = folder.path().join(format!("{name}.pem"));
        std::fs::write(&path, params.self_signed(&key).unwrap().pem()).unwrap();
        (path.display().to_string(), Issuer::new(params, key))
    });
    let key = KeyPair::generate().unwrap();
    let certificate = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap().signed_by(&key, &issuer).unwrap();
    let server = Server::new().unwrap();
    server.offer_tls(&certificate.pem(), &key.serialize_pem()).unwrap();
    server.start().unwrap();
    for mode in ["prefer", "require", "verify-ca", "verify-full"] {
        let url = |roots: &str| format!("{}?sslmode={mode}&sslrootcert={roots}", server.url());
        let refused = open(&url(&other), &folder).await;
        assert!(matches!(refused, Err(OpenError::Tls(_))), "{mode}: {refused:?}");
        open(&url(&right), &folder).await.unwrap().close().await;
    }
}
