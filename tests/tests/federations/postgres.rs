//! A node with its national store on PostgreSQL works like the others, restarts after a kill with a new lease, and
//! waits for its database server.

mod standby;

use std::io::Write as _;

use crate::support::Setup;
use comity_core::Role;
use comity_testkit::{Need, need, wait_until};
use comity_tests::postgres::{Pooler, Server, put_store};
use sqlx::postgres::PgConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, Row as _};
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

const READS: &str = r#"@id("reads") permit (principal, action, resource) when { resource.tier <= 4 };"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs PostgreSQL"]
async fn a_node_on_postgres_shares_audits_and_comes_back_after_a_kill() {
    let url = need(Need::Postgres);
    let options: PgConnectOptions = url.parse().unwrap();
    let name = format!("federation_{}", std::process::id());
    let mut shell = options.connect().await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(format!("DROP SCHEMA IF EXISTS {name} CASCADE; CREATE SCHEMA {name}")))
        .execute(&mut shell)
        .await
        .unwrap();
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.host_of("FR");
    let join = if url.contains('?') { '&' } else { '?' };
    let setting = format!("\n[store]\nurl = \"{url}{join}options=-c%20search_path%3D{name}\"\n");
    let config = setup.federation.hosts[host].config();
    std::fs::OpenOptions::new().append(true).open(config).unwrap().write_all(setting.as_bytes()).unwrap();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    assert!(!setup.federation.hosts[host].folder.join("data").join("national.db").exists());

    let policy = setup.file("de.cedar", READS);
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Role::Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let de = setup.context("DE", Role::Operator);
    setup.runner.until("the proposal", &de, &["proposal", "show", &proposal], |_| true).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let rows =
        sqlx::query(AssertSqlSafe(format!("SELECT document FROM {name}.record_version"))).fetch_all(&mut shell).await;
    for row in rows.unwrap() {
        let document: Vec<u8> = row.get(0);
        assert!(!String::from_utf8_lossy(&document).contains("quiet title"), "it is sealed there, too");
    }

    setup.federation.kill(host);
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, crate::support::PATIENCE).await.unwrap();
    setup.ok("FR", Role::Operator, &["proposal", "show", &proposal]).await;
    setup.ok("FR", Role::Admin, &["node", "rotate-store-key"]).await;
    setup.ok("FR", Role::Operator, &["proposal", "withdraw", &proposal, "--yes"]).await;
    wait_until("Germany to lose the proposal", async || {
        setup.run("DE", Role::Operator, &["proposal", "show", &proposal]).await.exit != comity_cli::Exit::Ok
    })
    .await;
    shell.close().await.unwrap();
}

async fn is_healthy(setup: &Setup, member: &str) -> bool {
    let address = format!("http://{}", setup.federation.host(member).unwrap().health);
    let Ok(channel) = Endpoint::from_shared(address).unwrap().connect().await else { return false };
    let answer = HealthClient::new(channel).check(HealthCheckRequest::default()).await;
    answer.is_ok_and(|answer| answer.into_inner().status() == ServingStatus::Serving)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs initdb"]
async fn a_node_waits_for_its_server_and_a_server_restart_fails_no_request() {
    need(Need::Program("initdb"));
    let server = Server::new().unwrap();
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.host_of("FR");
    put_store(&setup.federation.hosts[host].config(), &server.url()).unwrap();
    setup.federation.spawn(host).unwrap();
    setup
        .until_local_status("FR", "waits for      the national database's server (store.url), which is unreachable")
        .await;
    server.start().unwrap();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    let proposal = setup.draft("FR", &[]).await;
    // Many concurrent calls, so that the greatest possible number of connections is open.
    let list = async || {
        let asked = (0..12).map(|_| setup.run("FR", Role::Operator, &["proposal", "list"]));
        futures::future::join_all(asked).await
    };
    list().await;

    server.stop().unwrap();
    server.start().unwrap();
    wait_until(
        "a healthy node",
        async || {
            if is_healthy(&setup, "FR").await { Ok(()) } else { Err(setup.local_status("FR")) }
        },
    )
    .await;
    for answer in list().await {
        assert!(answer.out.contains(&proposal), "{}", answer.err);
    }

    // A longer outage is noticed without any call, and the first calls after it are answered.
    server.stop().unwrap();
    setup.until_local_status("FR", "its database cannot be reached").await;
    for answer in list().await {
        assert!(answer.err.contains("its database cannot be reached"), "{}", answer.err);
    }
    server.start().unwrap();
    for answer in list().await {
        assert!(answer.out.contains(&proposal), "{}", answer.err);
    }
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs initdb, pgbouncer"]
async fn a_pooler_works_with_sessions_and_other_modes_are_reported() {
    need(Need::Program("initdb"));
    need(Need::Program("pgbouncer"));
    let server = Server::new().unwrap();
    server.start().unwrap();
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.host_of("FR");
    let config = setup.federation.hosts[host].config();
    const IGNORE: &str = "ignore_startup_parameters = extra_float_digits";
    for (settings, says) in [
        ("pool_mode = session", "set ignore_startup_parameters = extra_float_digits"),
        (&format!("pool_mode = transaction\n{IGNORE}"), "set pool_mode = session"),
        (&format!("pool_mode = statement\n{IGNORE}"), "set pool_mode = session"),
    ] {
        let pooler = Pooler::start(&server, settings).unwrap();
        put_store(&config, &pooler.url()).unwrap();
        setup.federation.spawn(host).unwrap();
        let refused = setup.federation.wait_serving(host, crate::support::PATIENCE).await.unwrap_err().to_string();
        assert!(refused.contains(says), "{settings}: {refused}");
    }
    let pooler = Pooler::start(&server, &format!("pool_mode = session\n{IGNORE}")).unwrap();
    put_store(&config, &pooler.url()).unwrap();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    let proposal = setup.draft("FR", &[]).await;
    setup.ok("FR", Role::Operator, &["proposal", "show", &proposal]).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}

/// The pooler gives the clients of one database their own sessions, but not those of the other databases.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs PgBouncer"]
async fn a_node_keeps_its_records_through_a_pooler_with_sessions_and_refuses_one_without() {
    let url = need(Need::PgBouncer);
    let mut shell = url.parse::<PgConnectOptions>().unwrap().connect().await.unwrap();
    sqlx::raw_sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public").execute(&mut shell).await.unwrap();
    shell.close().await.unwrap();
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let host = setup.host_of("FR");
    let config = setup.federation.hosts[host].config();
    let (server, _) = url.rsplit_once('/').unwrap();
    for database in ["by_transaction", "by_statement"] {
        put_store(&config, &format!("{server}/{database}")).unwrap();
        setup.federation.spawn(host).unwrap();
        let refused = setup.federation.wait_serving(host, crate::support::PATIENCE).await.unwrap_err().to_string();
        assert!(refused.contains("set pool_mode = session"), "{database}: {refused}");
    }
    put_store(&config, &url).unwrap();
    setup.federation.start(crate::support::PATIENCE).await.unwrap();
    let proposal = setup.draft("FR", &[]).await;
    setup.federation.kill(host);
    setup.federation.spawn(host).unwrap();
    setup.federation.wait_serving(host, crate::support::PATIENCE).await.unwrap();
    setup.ok("FR", Role::Operator, &["proposal", "show", &proposal]).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
}
