//! Many pairs are decided as one set, and another member takes over the decisions and the scope.

use comity_cli::Exit;
use comity_core::Role::Operator;
use serde_json::{Value, json};

use crate::support::Setup;

const NAMES: [&str; 4] =
    ["MERIDAN RESEARCH CENTRE", "TELLBAN MUNITIONS FACTORY", "HALVERD SHIPPING", "ORMUZ DYE WORKS"];

/// Imports the first `count` of the invented names, with the ids 1, 2, …
async fn import(setup: &Setup, member: &str, list: &str, count: usize) {
    import_names(setup, member, list, &NAMES[..count]).await;
}

async fn import_names(setup: &Setup, member: &str, list: &str, names: &[&str]) {
    let entity = |(name, id): (&&str, usize)| {
        format!(
            "<ENTITY><FIRST_NAME>{name}</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>{id}</REFERENCE_NUMBER></ENTITY>"
        )
    };
    let entities: String = names.iter().zip(1..).map(entity).collect();
    let text = format!(
        "<CONSOLIDATED_LIST dateGenerated=\"2026-01-01T00:00:00Z\"><INDIVIDUALS></INDIVIDUALS><ENTITIES>{entities}</ENTITIES></CONSOLIDATED_LIST>"
    );
    setup.ok(member, Operator, &["import", "un-xml", &setup.file("list.xml", &text), "--list", list]).await;
}

fn outcomes(results: &Value) -> Vec<&str> {
    results.as_array().unwrap().iter().map(|result| result["outcome"].as_str().unwrap()).collect()
}

fn confirmed<'a>(command: &[&'a str], shown: &'a Value) -> Vec<&'a str> {
    [command, &["--shown", shown["code"].as_str().unwrap()]].concat()
}

async fn decided(setup: &Setup, member: &str) -> usize {
    setup.ok(member, Operator, &["match", "list", "--decided"]).await["decisions"].as_array().unwrap().len()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_set_that_was_shown_is_decided_and_another_member_takes_it_over() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/3)").await;
    import(&setup, "FR", "us-ofac-sdn", 4).await;
    import(&setup, "FR", "au-dfat", 3).await;
    for record in ["us-ofac-sdn:1", "us-ofac-sdn:2", "au-dfat:3"] {
        setup.ok("FR", Operator, &["gaps", "include", record, "--reason", "a quiet reason"]).await;
    }
    let gaps = async || setup.ok("FR", Operator, &["gaps", "--kind", "missing_entry"]).await["gaps"].clone();
    let before = gaps().await;
    let centre = before.as_array().unwrap().iter().find(|gap| gap["subject"] == NAMES[0]).unwrap();
    assert_eq!(centre["undecided"], json!(["au-dfat:1"]), "{before}");

    // A pair that appears after the table was shown is not decided unseen.
    let accept = ["match", "accept", "--all", "--reason", "a quiet reason"];
    let shown = setup.ok("FR", Operator, &accept).await;
    assert_eq!(outcomes(&shown["pairs"]), ["new"; 3]);
    import(&setup, "FR", "au-dfat", 4).await;
    setup.refused(Exit::Conflict, "FR", Operator, &confirmed(&accept, &shown), &["not the batch that was shown"]).await;
    assert_eq!(decided(&setup, "FR").await, 0);
    let shown = setup.ok("FR", Operator, &accept).await;
    assert_eq!(setup.ok("FR", Operator, &confirmed(&accept, &shown)).await["is_stored"], true);
    assert_eq!(decided(&setup, "FR").await, 4);
    assert!(!gaps().await.to_string().contains("undecided"));

    let pairs = "us-ofac-sdn:1 au-dfat:2\nau-dfat:2 us-ofac-sdn:1\nus-ofac-sdn:1 au-dfat:1\nus-ofac-sdn:1 au-dfat:9\n";
    let pairs = setup.file("pairs.txt", pairs);
    let reject = ["match", "reject", "-f", &pairs, "--reason", "a quiet reason"];
    let shown = setup.ok("FR", Operator, &reject).await;
    let stored = setup.ok("FR", Operator, &confirmed(&reject, &shown)).await;
    assert_eq!(outcomes(&stored["pairs"]), ["new", "duplicate", "contradicts", "not_imported"]);
    assert_eq!(decided(&setup, "FR").await, 5);

    // Germany has an older Australian list, and has made two decisions of its own.
    let exported = setup.ok("FR", Operator, &["match", "export"]).await.to_string();
    assert!(!exported.contains("quiet") && !exported.contains("operator"), "{exported}");
    let file = setup.file("decisions.json", &exported);
    import(&setup, "DE", "us-ofac-sdn", 4).await;
    import(&setup, "DE", "au-dfat", 2).await;
    setup.ok("DE", Operator, &["match", "different", "us-ofac-sdn:2", "au-dfat:2", "--reason", "two firms"]).await;
    setup.ok("DE", Operator, &["gaps", "exclude", "us-ofac-sdn:2", "--reason", "another matter"]).await;
    let take_over = ["match", "import", &file, "--reason", "agreed with France"];
    let shown = setup.ok("DE", Operator, &take_over).await;
    assert_eq!(outcomes(&shown["rules"]), ["new", "contradicts", "not_imported"]);
    let mut pairs = outcomes(&shown["pairs"]);
    pairs.sort_unstable();
    assert_eq!(pairs, ["contradicts", "new", "new", "not_imported", "not_imported"]);
    assert_eq!(decided(&setup, "DE").await, 1);

    setup.ok("DE", Operator, &confirmed(&take_over, &shown)).await;
    assert_eq!(decided(&setup, "DE").await, 3);
    assert_eq!(setup.ok("DE", Operator, &["match", "show", "au-dfat:1"]).await["scope"], "agreed with France");
    let again = setup.ok("DE", Operator, &take_over).await;
    assert!(!outcomes(&again["rules"]).contains(&"new") && !outcomes(&again["pairs"]).contains(&"new"), "{again}");

    // A rule about an id that now names another subject is not passed on.
    import_names(&setup, "FR", "us-ofac-sdn", &["BRIGHTWATER BAKERY", NAMES[1], NAMES[2], NAMES[3]]).await;
    let exported = setup.ok("FR", Operator, &["match", "export"]).await;
    assert_eq!(exported["include"], json!([{"record": "us-ofac-sdn:2"}, {"record": "au-dfat:3"}]));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn several_pairs_are_told_apart_in_one_command_or_none_is() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    for list in ["aa", "bb"] {
        import(&setup, "FR", list, 2).await;
    }
    let different = |records: &[&'static str]| [&["match", "different"], records, &["--reason", "namesakes"]].concat();
    setup.refused(Exit::Usage, "FR", Operator, &different(&["aa:1", "bb:1", "aa:2"]), &["3 records"]).await;
    setup.refused(Exit::Error, "FR", Operator, &different(&["aa:1", "bb:1", "aa:2", "bb:9"]), &["bb:9"]).await;
    assert_eq!(decided(&setup, "FR").await, 0);
    setup.ok("FR", Operator, &different(&["aa:1", "bb:1", "aa:2", "bb:2"])).await;
    assert_eq!(decided(&setup, "FR").await, 2);
}
