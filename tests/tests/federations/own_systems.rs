//! A ministry's own systems: the feed as lines of JSON, restricted names, and the schemas of documents.

use comity_cli::Exit;
use comity_core::Role::{Auditor, Operator, Policy};
use comity_testkit::wait_until;
use serde_json::{Value, json};

use crate::support::Setup;
use crate::support::schemas::objection;

/// The change, id and reason of each line.
async fn changes(setup: &Setup, member: &str) -> Vec<String> {
    let cursor = setup.file_at(&format!("{member}.cursor"));
    let printed = setup.run(member, Operator, &["changes", "--cursor", cursor.to_str().unwrap()]).await;
    assert_eq!(printed.exit, Exit::Ok, "{}", printed.err);
    let lines = printed.out.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    lines
        .map(|line| Vec::from_iter(["change", "id", "reason"].iter().filter_map(|it| line[it].as_str())).join(" "))
        .collect()
}

async fn shared_with_germany(setup: &Setup) -> String {
    let policy = setup.file("de.cedar", crate::onward::READS);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let id = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &id, "--with", "DE"]).await;
    wait_until("the copy", async || setup.run("DE", Operator, &["proposal", "show", &id]).await.exit != Exit::NotFound)
        .await;
    id
}

#[tokio::test(flavor = "multi_thread")]
async fn the_command_prints_each_change_once_and_starts_again_after_a_crash() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let id = shared_with_germany(&setup).await;
    assert_eq!(changes(&setup, "DE").await, [format!("created {id}")]);
    assert!(changes(&setup, "DE").await.is_empty());
    assert!(setup.ok("DE", Auditor, &["audit", "who-saw", &id]).await.to_string().contains("WatchRecords"));
    for stale in ["unfinished", "00ff"] {
        setup.file("DE.cursor", stale);
        assert_eq!(changes(&setup, "DE").await, ["start_again".to_owned(), format!("created {id}")]);
    }
    let text = std::fs::read_to_string(setup.file_at("draft.json")).unwrap();
    let edited = setup.file("edited.json", &text.replace("quiet", "second"));
    setup.ok("FR", Operator, &["proposal", "edit", &id, "-f", &edited, "--end-shares"]).await;
    wait_until("the retraction", async || changes(&setup, "DE").await == [format!("gone {id}")]).await;
    setup.approved("FR", Operator, &["recall", "start", &id, "--reason", "a source is at risk", "--yes"]).await;
    wait_until("the recall", async || setup.ok("DE", Operator, &["recall", "list"]).await.to_string().contains(&id))
        .await;
    assert!(changes(&setup, "DE").await.contains(&format!("gone {id} recalled")));
    assert!(changes(&setup, "DE").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_system_drafts_but_neither_shares_nor_takes_back() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let shared = shared_with_germany(&setup).await;
    for (member, field) in [("FR", "drafts_only"), ("DE", "read_only")] {
        let pins = setup.file("pins.yaml", &format!("enforced: false\n{field}: [desk-1]\n"));
        setup.approved(member, Policy, &["policy", "pins", "--apply", &pins]).await;
        assert_eq!(changes(&setup, member).await, [format!("created {shared}")]);
    }
    let draft = setup.draft("FR", &["DE"]).await;
    let text = std::fs::read_to_string(setup.file_at("draft.json")).unwrap();
    let file = setup.file("edited.json", &text.replace("quiet", "second"));
    setup.ok("FR", Operator, &["proposal", "edit", &draft, "-f", &file]).await;
    for command in [["proposal", "share", &draft, "--with", "DE"], ["proposal", "edit", &shared, "-f", &file]] {
        setup.refused(Exit::RoleMayNot, "FR", Operator, &command, &["DRAFTS_ONLY"]).await;
    }
    setup.refused(Exit::RoleMayNot, "DE", Operator, &["proposal", "draft", "-f", &file], &["READ_ONLY"]).await;
}

/// As an editor reads it.
async fn example(setup: &Setup, kind: &str) -> Value {
    let verb = if kind == "proposal" { "draft" } else { "add" };
    let schema: Value = serde_json::from_str(&setup.run("FR", Operator, &[kind, verb, "--schema"]).await.out).unwrap();
    assert_eq!(schema["title"].as_str().unwrap().to_lowercase(), kind);
    let text = setup.run("FR", Operator, &[kind, verb, "--example"]).await.out;
    assert!(text.starts_with(&format!("# yaml-language-server: $schema={kind}.schema.json\n")));
    serde_saphyr::from_str(&text).unwrap()
}

#[tokio::test]
async fn the_examples_are_valid_under_their_schemas_and_the_usual_mistakes_are_not() {
    let setup = Setup::laid_out(&["FR"], "quorum(1/1)");
    for (kind, place, field, value, is_valid) in [
        ("proposal", "/subject", "birth_dates", json!([1962, "1960/1962", "1961-02~"]), true),
        ("proposal", "/subject", "identifiers", json!([{ "kind": "passport", "value": 4471 }]), true),
        ("proposal", "/subject", "birth_dates", json!(["07/02/1961"]), false),
        ("proposal", "/subject", "nationalities", json!(["UK"]), false),
        ("proposal", "/subject", "names", json!(["DOE, Ada"]), false),
        ("proposal", "/subject", "names", json!([]), false),
        ("proposal", "", "statment_of_case", json!("Reasons."), false),
        ("incident", "", "marking", json!({}), false),
        ("incident", "/marking", "tier", json!("top secret"), false),
        ("incident", "/marking", "releasable_to", json!("DE"), false),
        ("evidence", "", "credibility", json!(7), false),
        ("evidence", "", "sha256", json!("4be1"), false),
        ("inquiry", "", "due", json!("1 March"), false),
        ("inquiry", "", "entries", json!(["CW-26-1"]), false),
    ] {
        let mut document = example(&setup, kind).await;
        assert_eq!(objection(kind, &document), None);
        document.pointer_mut(place).unwrap()[field] = value;
        assert_eq!(objection(kind, &document).is_none(), is_valid, "{kind}: {field}");
    }
}
