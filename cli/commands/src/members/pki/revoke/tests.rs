use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::node::demonstration::no_demonstration;
use crate::{Exit, Output};

/// Runs `comity pki` for France in this keys folder, without any context.
async fn pki(dir: &Path, arguments: &str) -> (Exit, Value, String) {
    let (mut output, captured) = Output::captured();
    let dir = dir.display();
    let line = format!("comity pki {arguments} --member FR --dir {dir} --config {dir}/none.toml -o json");
    let exit = crate::run(line.split(' '), &mut output, no_demonstration).await;
    (exit, serde_json::from_str(&captured.out()).unwrap_or_default(), captured.err())
}

async fn ok(dir: &Path, arguments: &str) -> Value {
    let (exit, answer, error) = pki(dir, arguments).await;
    assert_eq!(exit, Exit::Ok, "{arguments}: {error}");
    answer
}

#[tokio::test]
async fn a_name_revokes_replaced_certificates_too_and_each_list_keeps_the_one_before() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    ok(dir, "init").await;
    for name in ["desk-1", "desk-1", "desk-2"] {
        ok(dir, &format!("issue --role operator --name {name} --force --yes")).await;
    }
    assert_eq!(pki(dir, "revoke --name desk-1 --offline").await.0, Exit::Usage, "it asks first");
    assert_eq!(pki(dir, "revoke --name desk-1 --role admin --offline --yes").await.0, Exit::NotFound);
    assert!(!dir.join("fr/revoked.crl").exists());

    let first = ok(dir, "revoke --name desk-1 --offline --yes").await;
    assert_eq!(first["lists"][0]["revoked"], 2);
    assert_eq!(ok(dir, "revoke --name desk-1 --offline --yes").await, first);
    let file = dir.join("fr/operator-desk-2.pem");
    let second = ok(dir, &format!("revoke {} --serial 4f:09 --offline --yes", file.display())).await;
    assert_eq!(second["lists"][0]["revoked"], 4);
    let number = |answer: &Value| answer["lists"][0]["number"].as_str().unwrap().parse::<u64>().unwrap();
    assert!(number(&second) > number(&first));

    fs::write(dir.join("fr/revoked.crl"), "damaged").unwrap();
    let (exit, _, error) = pki(dir, "revoke --serial 01 --offline --yes").await;
    assert!(exit == Exit::Error && error.contains("revoked.crl"), "{error}");
}

#[tokio::test]
async fn each_authority_signs_its_own_list_and_it_is_written_without_a_node() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    ok(dir, "init").await;
    ok(dir, "issue --role admin --name ops-1").await;
    ok(dir, "revoke --serial 01 --offline --yes").await;
    ok(dir, "new-authority").await;
    ok(dir, "issue --role admin --name ops-1 --force --yes").await;

    let (exit, answer, error) = pki(dir, "revoke --name ops-1 --yes").await;
    assert!(exit != Exit::Ok && error.contains("submit-crl"), "{error}");
    for (list, name, revoked) in [(0, "revoked-2.crl", 1), (1, "revoked.crl", 2)] {
        let list = &answer["lists"][list];
        assert_eq!(list["file"], dir.join("fr").join(name).display().to_string());
        assert!(list["revoked"] == revoked && list["is_submitted"] == false, "{list}");
    }
}
