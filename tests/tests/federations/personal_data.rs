//! One approval erases a person from many records, and what is particular to an answer is said.

use std::fs;
use std::time::Duration;

use comity_core::Role::{Auditor, Operator, Policy};
use serde_json::Value;
use sqlx::ConnectOptions as _;

use crate::set_filters::import;
use crate::support::Setup;

const NAME: &str = "Quorvath";
const ALL: &str = r#"@id("all") permit(principal, action, resource);"#;
const PATIENCE: Duration = Duration::from_secs(60);

async fn until_found(setup: &Setup, member: &str, count: usize) {
    let is_it = |found: &Value| found["total"] == count;
    setup
        .runner
        .until("the holdings", &setup.context(member, Operator), &["personal-data", "search", NAME], is_it)
        .await;
}

/// The sealed keys of France's records. Whoever has one of them and the store's key can read that record.
async fn sealed_keys(setup: &Setup, records: &[String]) -> Vec<Vec<u8>> {
    let path = setup.federation.host("FR").unwrap().folder.join("data/national.db");
    let options = sqlx::sqlite::SqliteConnectOptions::new().filename(path).read_only(true);
    let mut database = options.connect().await.unwrap();
    let mut keys = Vec::new();
    for record in records {
        let select = sqlx::query_scalar("SELECT seal_key FROM record WHERE id = $1").bind(record);
        keys.push(select.fetch_one(&mut database).await.unwrap());
    }
    sqlx::Connection::close(database).await.unwrap();
    keys
}

#[tokio::test(flavor = "multi_thread")]
async fn nine_records_go_with_one_approval_despite_a_silent_partner_and_a_restart() {
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let mut records = Vec::new();
    for number in 1..=9 {
        let marking = "{tier: restricted, releasable_to: [DE, CA]}";
        let text = format!("title: {NAME}, tape {number}\nmarking: {marking}\nmaterial: audio");
        let added = setup.ok("FR", Operator, &["evidence", "add", "-f", &setup.file("tape.yaml", &text)]).await;
        records.push(added["id"].as_str().unwrap().to_owned());
    }
    let ids = Vec::from_iter(records.iter().map(String::as_str));
    for (partner, shared) in [("DE", &ids[..5]), ("CA", &ids[3..5])] {
        setup.approved("FR", Policy, &["policy", "apply", "--party", partner, &setup.file("all.cedar", ALL)]).await;
        setup.approved("FR", Operator, &[&["evidence", "share", "--with", partner], shared].concat()).await;
        until_found(&setup, partner, shared.len()).await;
    }
    let copy = setup.file_at("copy.html").display().to_string();
    setup.ok("FR", Operator, &[&["personal-data", "copy", "-O", &copy], &ids[..]].concat()).await;
    let copy = fs::read_to_string(copy).unwrap();
    assert_eq!([NAME, "Germany on", "Canada on"].map(|words| copy.matches(words).count()), [9, 5, 2]);
    let keys = sealed_keys(&setup, &records).await;

    let [france, canada] = ["FR", "CA"].map(|member| setup.host_of(member));
    setup.federation.kill(canada);
    let erase = ["personal-data", "erase", "--reason", "File 27/3.", "--yes"];
    setup.approved("FR", Operator, &[&erase[..], &ids[..]].concat()).await;
    until_found(&setup, "DE", 0).await;
    until_found(&setup, "FR", 2).await;

    setup.federation.kill(france);
    for host in [france, canada] {
        setup.federation.spawn(host).unwrap();
    }
    for host in [france, canada] {
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }
    until_found(&setup, "FR", 0).await;
    setup.federation.stop(france, PATIENCE).await;
    let files = fs::read_dir(setup.federation.host("FR").unwrap().folder.join("data")).unwrap();
    for path in files.map(|file| file.unwrap().path()).filter(|path| path.is_file()) {
        let bytes = fs::read(&path).unwrap();
        for trace in keys.iter().map(Vec::as_slice).chain([NAME.as_bytes()]) {
            assert!(!bytes.windows(trace.len()).any(|window| window == trace), "{}", path.display());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gaps_reader_is_logged_under_its_draft_whose_erasure_says_that_it_dismisses_the_gap() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    import(&setup, "us-ofac-sdn", &[("Mira ORLANTE", "1962")]).await;
    setup.ok("FR", Operator, &["gaps", "include", "us-ofac-sdn:1", "--reason", "ours"]).await;
    setup.ok("FR", Operator, &["gaps", "draft", "--kind", "missing_entry", "--tier", "official"]).await;
    let gaps = setup.ok("FR", Operator, &["gaps", "--kind", "missing_entry"]).await;
    let draft = gaps["gaps"][0]["drafted"].as_str().unwrap();
    assert!(setup.ok("FR", Auditor, &["audit", "who-saw", draft]).await.to_string().contains("ListGaps"));

    for (record, is_dismissed) in [(draft, true), (&setup.draft("FR", &[]).await, false)] {
        let preview = setup.read("FR", Operator, &["personal-data", "erase", record, "--dry-run"]).await;
        assert_eq!(preview.contains("dismissal"), is_dismissed, "{preview}");
    }
}
