//! Links in the data files: edges that end at entries, one stub for anybody else, and nothing of an annulled entry.

use std::collections::BTreeSet;
use std::fs;

use comity_core::list::Ground;
use comity_core::list::entry_graph::VOCABULARY;
use comity_testkit::{Need, need};
use serde_json::{Value, json};

use crate::followthemoney::assert_read;
use crate::independent::assert_accepted;
use crate::support::{Coalition, contents, full, person, replayed, text};

fn linked(name: &str, kind: &str, links: Value) -> Value {
    let mut part = person(name);
    part["subject"] = json!({
        "kind": kind, "names": [{ "full": name, "kind": "primary" }], "links": links, "source_records": [{ "list": "un-sc", "id": name }],
    });
    part
}

#[test]
#[ignore = "needs Python"]
fn an_edge_follows_its_end_from_a_stub_to_an_entry_and_off_the_list() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let dir = home.path().join("list");
    // The end of each row of `links.csv`, and how many entries the newest delta changes.
    let ends = |coalition: &Coalition| {
        let index = coalition.publish(&dir);
        assert_eq!(replayed(&dir, &index), full(&dir));
        let rows = csv::Reader::from_path(dir.join("links.csv")).unwrap().into_records().map(Result::unwrap);
        let rows: Vec<String> = rows.map(|row| [&row[6], &row[5], &row[4]].join(" ")).collect();
        (rows.join("; "), index.deltas.last().unwrap().modified)
    };
    let to_centre =
        |relation, name| json!([{ "relation": relation, "name": name, "record": { "list": "un-sc", "id": "Centre" } }]);
    coalition.list(&linked("Front", "organization", to_centre("front_for", "=Centre")));
    assert_eq!(ends(&coalition), ("Representation name_only '=Centre".into(), 0));
    coalition.list(&linked("Ada", "person", to_centre("director_of", "The Center")));
    assert_eq!(ends(&coalition), ("Representation name_only '=Centre; Directorship name_only '=Centre".into(), 1));
    let lines = full(&dir);
    let stubs: Vec<&str> = lines.lines().filter(|line| line.starts_with("{\"id\":\"CW-unlisted-")).collect();
    assert!(stubs.len() == 2 && stubs[0] == stubs[1] && stubs[0].contains("\"Organization\""), "{stubs:?}");

    let centre = coalition.list(&linked("Centre", "public_body", json!([])));
    assert_eq!(ends(&coalition), ("Representation listed Centre; Directorship listed Centre".into(), 2));
    assert!(full(&dir).contains(&format!("\"client\":[\"{centre}\"]")) && !full(&dir).contains("unlisted"));
    let same = coalition.list(&linked("Institute", "organization", json!([{ "relation": "part_of", "name": centre }])));
    coalition.merge(&centre, &same);
    assert_eq!(ends(&coalition), ("Representation listed Institute; Directorship listed Institute".into(), 2));
    coalition.delist(&same, *Ground::ALL.iter().find(|ground| !ground.annuls()).unwrap());
    let former = format!("Representation delisted {same} (delisted); Directorship delisted {same} (delisted)");
    assert_eq!(ends(&coalition), (former.clone(), 2));

    let wrong = coalition.list(&linked("Meridan", "person", json!([])));
    let ship = coalition.list(&linked("Orion", "vessel", json!([{ "relation": "owned_by", "name": wrong }])));
    assert_eq!(ends(&coalition), (format!("{former}; Ownership listed Meridan"), 0));
    coalition.delist(&wrong, Ground::MistakenIdentity);
    assert_eq!(ends(&coalition), (former, 3));
    let files = contents(&dir);
    assert!(
        files
            .keys()
            .filter(|name| name.ends_with(".json"))
            .all(|name| !text(&files, name).contains(&format!("{ship}-link")))
    );
    assert_accepted(&coalition, &dir);
}

#[test]
#[ignore = "needs FollowTheMoney, Python"]
fn every_relation_between_all_kinds_of_subjects_fits_its_schema() {
    let python = need(Need::FollowTheMoney);
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let kinds = ["person", "organization", "public_body", "vessel", "aircraft"];
    let entries = kinds.map(|kind| coalition.list(&linked(kind, kind, json!([]))).to_string());
    let relations: BTreeSet<&str> =
        VOCABULARY.iter().flatten().map(|(code, _)| *code).chain(["owner_of", "feeds"]).collect();
    for kind in kinds {
        // The links to one stub contradict each other. Each of the others has one relation.
        for end in entries.iter().map(|id| Some(id.as_str())).chain([Some("Anybody"), None]) {
            let links = relations.iter().map(|code| json!({ "relation": code, "name": end.unwrap_or(code) }));
            coalition.list(&linked("Linker", kind, links.collect()));
        }
    }
    let dir = home.path().join("list");
    coalition.publish(&dir);
    assert_eq!(fs::read_to_string(dir.join("links.csv")).unwrap().lines().count(), 1 + 5 * 7 * relations.len());
    assert_read(&python, &dir);
    assert_accepted(&coalition, &dir);
}
