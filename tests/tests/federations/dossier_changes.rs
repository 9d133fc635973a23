//! Each public fact of a dossier is changed once, and both the prosecutor and the ministry are told.

use comity_core::Role::{Admin, Operator};
use serde_json::{Value, json};

use crate::corrections::{ok, words};
use crate::support::Setup;

/// A place in the colonel's text, its new value, and words that the change must have.
const OF_ENTRY: &[(&str, &str, &str)] = &[
    ("/subject/names/0/full", "DARWAN, Samer", "Name: was “DARWAN, Samir”, now “DARWAN, Samer”"),
    ("/subject/names/1/full", "Abu Tarek", "Other names: was “Abu Rami; alias”, now “Abu Tarek; alias”"),
    ("/subject/birth_dates/0", "1971", "was “1970”, now “1971”"),
    ("/subject/birth_places/0", "Hama", "was “Homs”, now “Hama”"),
    ("/subject/nationalities/0", "LB", "now “Lebanon”"),
    ("/subject/gender", "female", "Gender: was “male”, now “female”"),
    ("/subject/positions/0", "Major", "was “Colonel”, now “Major”"),
    ("/subject/identifiers/0/value", "N0071055", "now “passport; N0071055”"),
    ("/subject/addresses/0/city", "Aleppo", "was “Damascus”, now “Aleppo”"),
    ("/subject/source_records/0/id", "8", "was “List us (no. 7)”, now “List us (no. 8)”"),
    ("/subject/links/0/name", "Another firm", "Another firm; Named only"),
    ("/subject/notes/0", "Retired.", "was “Active.”, now “Retired.”"),
    ("/involvement/0", "assists", "Involvement: was"),
    ("/statement_of_case", "He was away.", "was “He took part.”, now “He was away.”"),
    ("/language", "de", "was “en”, now “de”"),
    ("/translations/0/statement_of_case", "Il était absent.", "now “Il était absent.”"),
    ("/incidents/0/roles/0", "carried_out", "role: ordered”, now “2017; Tellban; role: carried out”"),
    ("/events/0/kind", "acquittal", "was “2023; warrant”, now “2023; acquittal”"),
    ("/subject/kind", "organization", "Kind: was “person”, now “organization”"),
];
const OF_NEIGHBOUR: &[(&str, &str, &str)] = &[
    ("/subject/links/0/from", "2019", "2019"),
    ("/subject/links/0/from", "2015", "2015"),
    ("/subject/links/0/until", "2021", "2021"),
    ("/subject/links/0/relation", "owned_by", "now “Owns"),
    ("/subject/names/0/full", "Brigade 51", "Brigade 51"),
];

fn colonel() -> Value {
    json!({
        "title": "A case", "marking": { "tier": "official" }, "involvement": ["uses"],
        "subject": {
            "kind": "person", "gender": "male",
            "names": [{ "full": "DARWAN, Samir", "kind": "primary" }, { "full": "Abu Rami", "kind": "alias" }],
            "birth_dates": ["1970"], "birth_places": ["Homs"], "nationalities": ["SY"], "positions": ["Colonel"],
            "identifiers": [{ "kind": "passport", "value": "N0071044" }], "addresses": [{ "city": "Damascus" }],
            "source_records": [{ "list": "us", "id": "7" }], "notes": ["Active."],
            "links": [{ "relation": "owns", "name": "A firm" }],
        },
        "statement_of_case": "He took part.", "language": "en",
        "translations": [{ "language": "fr", "statement_of_case": "Il a participé." }],
        "incidents": [{ "date": "2017", "place": "Tellban", "roles": ["ordered"] }],
        "events": [{ "kind": "warrant", "date": "2023" }],
    })
}

fn unit(name: &str, commander: &str) -> Value {
    let links = json!([{ "relation": "commanded_by", "name": commander, "from": "2015", "until": "2020" }]);
    json!({
        "title": "A case", "marking": { "tier": "official" }, "involvement": ["uses"], "statement_of_case": "It flew.",
        "subject": { "kind": "organization", "names": [{ "full": name, "kind": "primary" }], "links": links },
    })
}

/// Tables and adopts a motion.
async fn decide(setup: &Setup, line: &str) {
    setup.approved("FR", Operator, &words(line)).await;
    for ballot in ok(setup, "ballot list --open").await["ballots"].as_array().unwrap() {
        setup.vote("FR", ballot["id"].as_str().unwrap()).await;
    }
}

/// Returns the newest entry.
async fn adopt(setup: &Setup, text: &Value, amends: Option<&str>) -> String {
    let draft = ok(setup, &format!("proposal draft -f {}", setup.file("text.json", &text.to_string()))).await;
    let amends = amends.map(|entry| format!(" --amends {entry}")).unwrap_or_default();
    decide(setup, &format!("proposal table {}{amends}", draft["id"].as_str().unwrap())).await;
    let entries = ok(setup, "list list").await;
    entries["entries"].as_array().unwrap().iter().filter_map(|entry| entry["id"].as_str()).max().unwrap().to_owned()
}

fn messages<'a>(changes: impl IntoIterator<Item = &'a Value>) -> Vec<String> {
    changes.into_iter().map(|change| change["message"].as_str().unwrap().to_owned()).collect()
}

async fn of_prosecutor(setup: &Setup) -> Vec<String> {
    let [dossier, genesis] = ["dossier", "genesis.json"].map(|name| setup.file_at(name).display().to_string());
    let list = setup.export("FR", "proof.json", &[]).await;
    let verify = ["dossier", "verify", &dossier, "--genesis", &genesis, "--list", &list, "-o", "json"];
    let answer = setup.run("FR", Operator, &verify).await;
    let verified: Value = serde_json::from_str(&answer.out).unwrap_or_else(|_| panic!("{}", answer.err));
    let changes = messages(verified["changes"].as_array().unwrap());
    assert_eq!(answer.exit.code() == 9, !changes.is_empty(), "{changes:?}: {}", answer.err);
    changes
}

async fn untold(setup: &Setup) -> Vec<String> {
    let listed = ok(setup, "dossier list").await;
    messages(listed["dossiers"][0]["changes"].as_array().unwrap().iter().filter(|change| change["is_told"] == false))
}

/// Both sides have the same new change, with these words. Its task is then ticked off.
async fn both_are_told(setup: &Setup, expected: &str) {
    let last = of_prosecutor(setup).await.pop().unwrap_or_default();
    assert!(last.contains(expected), "{expected}: {last}");
    assert_eq!(untold(setup).await, [last]);
    ok(setup, "tasks tick authority_told --all").await;
}

async fn amend_each(setup: &Setup, entry: &str, mut text: Value, edits: &[(&str, &str, &str)]) {
    for (place, value, expected) in edits {
        *text.pointer_mut(place).unwrap() = json!(value);
        adopt(setup, &text, Some(entry)).await;
        both_are_told(setup, expected).await;
    }
}

/// A dossier on the colonel. Returns his entry and that of his brigade.
async fn given() -> (Setup, String, String) {
    let setup = Setup::start(&["FR"], "unanimity").await;
    let entry = adopt(&setup, &colonel(), None).await;
    let brigade = adopt(&setup, &unit("Brigade 50", &entry), None).await;
    let make = format!("dossier make {entry} --for Prosecutor --case 1/26 --use lead");
    let approval = setup.approved("FR", Operator, &words(&make)).await;
    let folder = setup.file_at("dossier");
    ok(&setup, &format!("dossier write {} {}", approval["id"].as_str().unwrap(), folder.display())).await;
    (setup, entry, brigade)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn each_public_fact_that_changes_is_told_to_both_sides_in_the_same_words() {
    let (setup, entry, brigade) = &given().await;
    let mut text = unit("Brigade 50", entry);
    text["statement_of_case"] = "The dossier does not show this.".into();
    adopt(setup, &text, Some(brigade)).await;
    assert_eq!(of_prosecutor(setup).await, [""; 0]);

    let attach =
        format!("measure attach {entry} --id D --programme P --legal-act Act-2 --imposes travel_ban --from 2019");
    setup.approved("FR", Operator, &words(&attach)).await;
    assert!(of_prosecutor(setup).await[0].contains("added “France; travel ban; Act-2; 2019"));
    assert_eq!(untold(setup).await, [""; 0]);

    amend_each(setup, brigade, text, OF_NEIGHBOUR).await;
    amend_each(setup, entry, colonel(), OF_ENTRY).await;
    let all = of_prosecutor(setup).await.concat();
    let index = std::fs::read_to_string(setup.file_at("dossier/data/index.html")).unwrap();
    for rest in index.split_once(">The entry ").unwrap().1.split("<dt>").skip(1) {
        let label = rest.split_once('<').unwrap().0;
        assert!(all.contains(&format!("{label}: was")), "no edit has changed {label}");
    }

    let squadron = adopt(setup, &unit("Squadron 7", entry), None).await;
    both_are_told(setup, "Network: added").await;
    decide(setup, &format!("list merge {squadron} --into {brigade} --statement Same.")).await;
    both_are_told(setup, &format!("was merged into {brigade}. Network: removed")).await;
    decide(setup, &format!("list delist {brigade} --ground criteria_no_longer_met --statement Gone.")).await;
    both_are_told(setup, "was delisted").await;
    setup.approved("FR", Admin, &words("member contact --email desk@fr.example")).await;
    both_are_told(setup, "Contact: added “desk@fr.example”").await;
    decide(setup, &format!("list delist {entry} --ground criteria_no_longer_met --statement Acquitted.")).await;
    both_are_told(setup, "Reasons for the delisting: added “Acquitted.”").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_an_erasure_the_task_names_only_the_entry_and_a_later_neighbour_is_not_forgotten() {
    let (setup, entry, brigade) = &given().await;
    adopt(setup, &unit("Brigade 51", entry), Some(brigade)).await;
    assert!(untold(setup).await[0].contains("Brigade 50"));
    decide(setup, &format!("list erase-texts {brigade} --statement Wrong.")).await;
    assert_eq!(untold(setup).await, [format!("{brigade}, which concerns its network, was amended")]);
    assert!(of_prosecutor(setup).await[0].contains("Brigade 50"), "the dossier's own proof has the old text");

    let squadron = adopt(setup, &unit("Squadron 7", entry), None).await;
    ok(setup, "tasks tick authority_told --all").await;
    decide(setup, &format!("list delist {squadron} --ground mistaken_identity --statement Wrong.")).await;
    assert_eq!(untold(setup).await, [format!("{squadron}, which is in its network, was ANNULLED")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_task_on_a_neighbour_outlasts_the_erasure_of_the_text_that_linked_to_it() {
    let (setup, entry, brigade) = &given().await;
    let mut text = colonel();
    text["subject"]["links"][0]["record"] = json!({ "list": "us", "id": "9" });
    adopt(setup, &text, Some(entry)).await;
    let mut firm = unit("The firm", brigade);
    firm["subject"]["source_records"] = json!([{ "list": "us", "id": "9" }]);
    let firm = adopt(setup, &firm, None).await;
    text["statement_of_case"] = "He was away.".into();
    adopt(setup, &text, Some(entry)).await;
    decide(setup, &format!("list erase-texts {entry} --statement Wrong.")).await;
    assert_eq!(untold(setup).await[1], format!("{firm}, which concerns its network, was listed"));
}
