//! The table of people, and what an auditor learns from the log.

use comity_cli::Exit;
use comity_core::Role::{Approver, Auditor, Operator, Policy};
use serde_json::Value;

use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 4 };"#;

async fn newest_approval(setup: &Setup, member: &str) -> String {
    setup.ok(member, Approver, &["approve", "list", "--all"]).await["approvals"][0]["id"].as_str().unwrap().to_owned()
}

async fn approve_newest(setup: &Setup, member: &str) {
    setup.approve(member, &newest_approval(setup, member).await).await;
}

/// The actions by which Germany's people have accessed a record.
async fn actions_on(setup: &Setup, record: &str, person: &str) -> Vec<String> {
    let saw = setup.ok("DE", Auditor, &["audit", "who-saw", record]).await;
    let rows = saw["people"].as_array().unwrap().iter().filter(|row| row["who"].as_str().unwrap().ends_with(person));
    rows.map(|row| row["action"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn two_people_keep_the_staff_table_and_the_auditor_sees_who_read_what() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let policy = setup.file("de.cedar", READS);
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let record = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &record, "--with", "DE"]).await;
    let reader = setup.context("DE", Operator);
    let shown = setup.runner.until("the proposal", &reader, &["proposal", "show", &record], |_| true).await;
    let title = shown["title"].as_str().unwrap();

    lists_open_nothing(&setup, &visitor, &record, title).await;
    let records = || {
        visitor.act_as("de-auditor-audit-1");
        visitor.get("/audit/records").text
    };
    let page = records();
    assert!(page.contains(&record) && !page.contains(title) && page.contains("right to see titles"), "{page}");
    the_table_is_changed_by_two_people(&setup, &visitor).await;
    assert!(records().contains(title));
    let answer = format!("/audit/record?record={record}&details=yes");
    let page = visitor.get(&answer).text;
    assert!(page.contains(title) && page.contains("Anna Maria Weber") && page.contains("read titles only"), "{page}");
    assert!(!visitor.get(&format!("{answer}&save=csv")).text.contains(title));
    assert!(visitor.get("/audit/person?name=anna+maria+weber&role=operator").text.contains(&record));
    let checked = visitor.get("/audit/check").text;
    assert!(checked.contains("against its signed checkpoint") && !checked.contains("box error"), "{checked}");

    // The console refuses these without a call that would be logged.
    visitor.act_as("de-approver-desk-2");
    assert_eq!(visitor.get("/staff/default").status, 403);
    assert_eq!(visitor.get("/proposals/a-secret-name").status, 404);
    visitor.act_as("de-auditor-audit-1");
    let refused = visitor.get("/audit/refused?since=").text;
    assert!(
        refused.contains("console page /staff/default") && refused.contains("console page /proposals/{id}"),
        "{refused}"
    );
    assert!(!refused.to_lowercase().contains("a-secret-name"), "{refused}");

    // A title needs the clearance, and goes with the record.
    visitor.act_as("de-policy-legal-1");
    visitor.send("/staff/person?name=audit-1", "tier=public&sees_titles=yes");
    approve_newest(&setup, "DE").await;
    assert!(!records().contains(title));
    setup.ok("FR", Operator, &["proposal", "withdraw", &record, "--yes"]).await;
    let is_gone = |found: &Value| found["records"].as_array().is_none_or(Vec::is_empty);
    setup.runner.until("the withdrawal", &reader, &["proposal", "list"], is_gone).await;
    visitor.act_as("de-approver-desk-2");
    assert!(!visitor.get("/approvals").text.contains(title));
}

async fn lists_open_nothing(setup: &Setup, visitor: &Visitor, record: &str, title: &str) {
    let opinion = setup.ok("DE", Operator, &["opinion", "give", record, "--stance", "support"]).await;
    setup.approve("DE", opinion["id"].as_str().unwrap()).await;
    visitor.act_as("de-approver-desk-2");
    let (list, _) = (visitor.get("/approvals").text, visitor.get("/"));
    assert!(list.contains(title), "{list}");
    let actions = actions_on(setup, record, "/desk-2").await;
    assert!(actions.iter().any(|action| action == "RecordService/ListTitles"), "{actions:?}");
    assert!(!actions.iter().any(|action| action == "RecordService/GetRecord"), "{actions:?}");
}

async fn the_table_is_changed_by_two_people(setup: &Setup, visitor: &Visitor) {
    visitor.act_as("de-policy-legal-1");
    let add = |fields: &str| visitor.send("/staff/person", &format!("tier=secret&{fields}")).text;
    for name in ["%3Cb%3EAnna", "Anna%E2%80%AE"] {
        assert!(add(&format!("name=desk-1&display_name={name}")).contains("without brackets or invisible characters"));
    }
    add("name=desk-1&display_name=Anna+Weber");
    assert!(!visitor.get("/staff").text.contains("Anna Weber"), "nothing changes before the approval");
    approve_newest(setup, "DE").await;
    assert!(visitor.get("/staff").text.contains("Anna Weber"));
    assert!(add("name=desk-1").contains("already has an entry"));

    // It stays pending for another approver.
    add("name=desk-2&compartments=tiger");
    let own = newest_approval(setup, "DE").await;
    setup.refused(Exit::RoleMayNot, "DE", Approver, &["approve", "yes", &own], &["own rights"]).await;
    assert_eq!(setup.ok("DE", Approver, &["approve", "show", &own]).await["state"], "pending");

    add("name=audit-1&sees_titles=yes");
    approve_newest(setup, "DE").await;
    visitor.send("/staff/person?name=desk-1", "tier=secret&display_name=Anna+Maria+Weber");
    approve_newest(setup, "DE").await;
    let people = &setup.ok("DE", Policy, &["policy", "people"]).await["people"];
    assert_eq!(people["desk-1"], serde_json::json!({ "tier": "secret", "display_name": "Anna Maria Weber" }));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_approver_sees_effective_clearances_and_an_old_form_or_request_undoes_no_change() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    let apply = async |tier: &str| {
        let table = format!("default: {{tier: secret}}\npeople:\n  desk-1: {{tier: {tier}, display_name: Camille}}\n");
        setup.approved("FR", Policy, &["policy", "people", "--apply", &setup.file("people.yaml", &table)]).await;
    };
    apply("secret").await;
    visitor.act_as("fr-policy-legal-1");
    let form = "/staff/person?name=desk-1";
    let old_form = keys(&visitor.get(form).text, "/staff/person");
    visitor.send(form, "tier=secret&display_name=Camille+Verdier");
    let overtaken = newest_approval(&setup, "FR").await;
    apply("confidential").await;

    let sent = visitor.ask("POST", "/staff/person", &format!("{old_form}&tier=secret&display_name=C"));
    let page = visitor.get(&sent.goes_on.unwrap()).text;
    assert!(page.contains("Nothing was requested"), "{page}");
    let staff = visitor.get("/staff").text;
    assert!(staff.contains("Can no longer be approved"), "{staff}");
    setup.refused(Exit::Conflict, "FR", Approver, &["approve", "yes", &overtaken], &["VERSION_CHANGED"]).await;

    visitor.send(form, "tier=confidential&remove=yes");
    let removal = newest_approval(&setup, "FR").await;
    let printed = setup.read("FR", Approver, &["approve", "show", &removal]).await;
    assert!(printed.contains("Camille (desk-1): confidential, shown as \"Camille\" → secret (default)"), "{printed}");
    visitor.act_as("fr-approver-desk-2");
    let page = visitor.get(&format!("/approvals/{removal}")).text.to_lowercase();
    assert!(page.contains("→ secret (default)"), "{page}");
}
