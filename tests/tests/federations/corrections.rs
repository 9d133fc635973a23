//! Mistakes are taken back in sets, and a corrected match shows what came from it.

use std::fs;

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use serde_json::{Value, json};

use crate::set_filters::{import, list_file, texts};
use crate::support::{PATIENCE, Setup};

pub(crate) const PEOPLE: [(&str, &str); 3] =
    [("Mira ORLANTE", "1962"), ("Karim DAHAN", "1971"), ("Yusuf QUIBELL", "1980")];

pub(crate) fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

pub(crate) async fn ok(setup: &Setup, line: &str) -> Value {
    setup.ok("FR", Operator, &words(line)).await
}

pub(crate) async fn as_approver(setup: &Setup, verb: &str, id: &Value) -> Value {
    setup.ok("FR", Approver, &words(&format!("approve {verb} {}", id.as_str().unwrap()))).await
}

/// France has the three people on its list `own`, which has no dates, and in its scope.
pub(crate) async fn with_a_list() -> Setup {
    let setup = Setup::start(&["FR"], "unanimity").await;
    ok(&setup, &format!("import un-xml {} --list own --member FR", list_file(&setup, &PEOPLE))).await;
    for id in 1..=PEOPLE.len() {
        ok(&setup, &format!("gaps include own:{id} --reason ours")).await;
    }
    setup
}

pub(crate) async fn draft_all(setup: &Setup) {
    ok(setup, "gaps draft --kind missing_entry --tier official").await;
    ok(setup, "proposal complete --incomplete --statement Agreed. --involvement produces").await;
}

pub(crate) async fn list_all(setup: &Setup) {
    for line in ["proposal table --all-drafts", "ballot vote --all-open yes"] {
        setup.approved("FR", Operator, &words(line)).await;
    }
}

/// The first days of the measures in force, on all entries.
async fn dates(setup: &Setup) -> String {
    let mut all = Vec::new();
    for entry in texts(&ok(setup, "list list").await["entries"], "id") {
        all.push(texts(&ok(setup, &format!("measure list {entry}")).await["measures"], "from").join("+"));
    }
    all.join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_dates_are_replaced_by_two_sets_and_no_entry_is_ever_without_a_measure() {
    let setup = &with_a_list().await;
    draft_all(setup).await;
    list_all(setup).await;
    let draft = "gaps draft --legal-act Act-1 --imposes asset_freeze --from 2017";
    let one = ok(setup, &format!("{draft} --name ORLANTE")).await["approvals"][0].clone();
    assert!(setup.run("FR", Approver, &["approve", "show", one.as_str().unwrap()]).await.err.contains("was typed"));
    let rest = ok(setup, draft).await;
    let shown = as_approver(setup, "show", &rest["approvals"][0]).await;
    assert!(
        rest["drafts"][0]["from_is_typed"] == true && shown["items"][1].to_string().contains("2017, was typed"),
        "{shown}"
    );
    for approval in [&one, &rest["approvals"][0]] {
        setup.approve("FR", approval.as_str().unwrap()).await;
    }
    for line in ["gaps draft --replace", "gaps draft --replace --from 2081"] {
        assert_eq!(ok(setup, line).await["approvals"], json!([]));
    }

    let replace = "gaps draft --replace --from 2018";
    let sets = ok(setup, replace).await["approvals"].clone();
    assert_eq!(ok(setup, replace).await["drafted_before"], 3);
    assert!(as_approver(setup, "show", &sets[1]).await.to_string().contains("must be approved first"));
    assert!(
        as_approver(setup, "show", &sets[0]).await.to_string().contains("replaces the measure under Act-1, from 2017")
    );
    as_approver(setup, "yes --strike 2", &sets[0]).await;
    assert_eq!(dates(setup).await, "2017+2018 2017 2017+2018");
    // The second item cannot be done, and the third is struck.
    as_approver(setup, "show --all", &sets[1]).await;
    setup.run("FR", Approver, &["approve", "yes", sets[1].as_str().unwrap(), "--strike", "3"]).await;
    assert_eq!(dates(setup).await, "2018 2017 2017+2018");
    let sets = ok(setup, replace).await["approvals"].clone();
    for (set, items) in [(&sets[0], 1), (&sets[1], 2)] {
        assert_eq!(setup.approve("FR", set.as_str().unwrap()).await["set"]["done"], items);
    }
    assert_eq!(dates(setup).await, "2018 2018 2018");

    let entries = texts(&ok(setup, "list list").await["entries"], "id").join(" ");
    let attach =
        format!("measure attach {entries} --id D --programme P --legal-act Act-2 --imposes travel_ban --from 2019");
    setup.approved("FR", Operator, &words(&attach)).await;
    assert_eq!(ok(setup, replace).await["approvals"], json!([]), "the new measures stand on no record");
    assert_eq!(texts_of(&ok(setup, "gaps draft --replace --from 2016").await["ambiguous"]), entries);
    for (which, left) in [("--legal-act Act-1", "2019 2019 2019"), (&format!("{entries} --id D"), "  ")] {
        let end = format!("measure end {which} --ended 2020");
        assert_eq!(setup.approved("FR", Operator, &words(&end)).await["set"]["done"], 3);
        assert_eq!(dates(setup).await, left);
        setup.refused(Exit::Conflict, "FR", Operator, &words(&end), &["no such measure"]).await;
    }
}

fn texts_of(array: &Value) -> String {
    array.as_array().unwrap().iter().map(|it| it.as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_match_names_the_draft_and_the_entry_that_mix_two_people() {
    let setup = &with_a_list().await;
    import(setup, "other", &PEOPLE[..2]).await;
    for pair in ["own:1 other:1", "own:2 other:2"] {
        ok(setup, &format!("match same {pair} --reason alike")).await;
    }
    draft_all(setup).await;
    let mixed = ok(setup, "match different own:1 other:1 --reason twins").await["mixed"].clone();
    assert_eq!(texts(&mixed, "name"), ["Mira ORLANTE"]);
    // Its two records have no entries yet, so it is stored.
    ok(setup, "match same own:2 own:3 --reason wrong").await;
    list_all(setup).await;
    assert_eq!(texts(&ok(setup, "list list").await["entries"], "subject"), ["Karim DAHAN", "Yusuf QUIBELL"]);
    assert_eq!(ok(setup, "proposal withdraw --all-drafts --yes").await["records"][0]["id"], mixed[0]["id"]);

    let kinds = async || {
        texts(&ok(setup, "gaps --kind missing_entry,mixed_entry,ignored_match").await["gaps"], "kind").join(" ")
    };
    assert_eq!(kinds().await, "ignored_match missing_entry");
    let again = words("match same other:2 own:3 --reason wrong --force");
    setup.refused(Exit::Conflict, "FR", Operator, &again, &["one subject of the entries", "list merge"]).await;
    assert_eq!(ok(setup, "match different own:2 own:3 --reason right").await["mixed"], Value::Null);
    assert_eq!(
        texts(&ok(setup, "match different own:2 other:2 --reason twins").await["mixed"], "name"),
        ["Karim DAHAN"]
    );
    assert_eq!(kinds().await, "missing_entry mixed_entry");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn sets_are_tabled_and_withdrawn_through_a_leader_that_takes_few_calls() {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "unanimity");
    for host in &setup.federation.hosts {
        let config = fs::read_to_string(host.config()).unwrap();
        fs::write(host.config(), config.replace("\n\n[operator]", "\nmax_calls = 1\n\n[operator]")).unwrap();
    }
    setup.federation.start(PATIENCE).await.unwrap();
    let leader = comity_tests::connection::leader(&setup.federation).await.unwrap().to_string();
    let member = if leader == "FR" { "DE" } else { "FR" };
    let foreign = setup.table("CA", &setup.draft("CA", &[]).await).await;
    let mut ids = Vec::new();
    for n in 0..80 {
        ids.push(setup.draft_of(member, &format!("PERSON {n}"), "The case.").await);
    }
    assert_eq!(setup.approved(member, Operator, &words("proposal table --all-drafts")).await["set"]["done"], 80);
    setup
        .refused(
            Exit::Conflict,
            member,
            Operator,
            &["proposal", "withdraw", &ids[0], &ids[1], "--yes"],
            &["no such draft"],
        )
        .await;
    assert_eq!(setup.approved(member, Operator, &words("ballot withdraw --all-open --yes")).await["set"]["done"], 80);
    assert_eq!(texts(&setup.ok(member, Operator, &words("ballot list --open")).await["ballots"], "id"), [foreign]);
    assert_eq!(setup.ok(member, Operator, &["proposal", "show", &ids[79]]).await["state"], "withdrawn");
}
