//! What the folder says of entries that have left the list.

use comity_core::list::{EntryId, Ground, Motion};
use comity_core::testing::member;
use comity_publish::{Edition, FollowedFolder, How, Pages, publish};
use serde_json::{Value, json};

use crate::fourth_rules::coalition;
use crate::independent::assert_accepted;
use crate::support::{Coalition, FILES_ALONE, contents, full, person, replayed, text};

fn with_record(name: &str, id: &str) -> Value {
    let mut part = person(name);
    part["subject"]["source_records"] = json!([{ "list": "us-ofac-sdn", "id": id }]);
    part
}

fn erase(coalition: &mut Coalition, entry: &EntryId) {
    coalition.history.decide(member("DE"), Motion::EraseTexts { entry: entry.clone(), count: 1 });
}

#[test]
#[ignore = "needs Python"]
fn the_files_for_banks_keep_the_names_and_numbers_of_merged_entries() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = coalition();
    let mut part = person("Talvorin");
    part["subject"]["identifiers"] = json!([{ "kind": "passport", "value": "P7720415" }]);
    let [stays, second, third] = [person("Borskavi"), person("Vek"), part].map(|part| coalition.list(&part));
    coalition.publish_site(&dir);
    for (entry, into) in [(&third, &second), (&second, &stays)] {
        coalition.merge(entry, into);
        coalition.publish_site(&dir);
    }
    for file in ["targets.simple.csv", "entities.ftm.json", "list.xml"] {
        let found = std::fs::read_to_string(dir.join(file)).unwrap();
        assert_eq!(["Talvorin", "P7720415"].map(|word| found.contains(word)), [true; 2], "{file}");
    }
    for name in ["Talvorin", "Borskavi"] {
        coalition.amend(&stays, &person(name));
        coalition.publish_site(&dir);
    }
    let names = std::fs::read_to_string(dir.join("names.txt")).unwrap();
    assert_eq!(["Talvorin", "Vek"].map(|name| names.contains(name)), [false, true], "an amendment has removed one");
    assert_accepted(&coalition, &dir);

    let later = coalition.list(&person("Talvorin"));
    coalition.merge(&later, &stays);
    coalition.publish_site(&dir);
    let names = std::fs::read_to_string(dir.join("names.txt")).unwrap();
    assert!(names.contains("Talvorin"), "that amendment came before this merger");
    assert_accepted(&coalition, &dir);
}

#[test]
#[ignore = "needs Python"]
fn only_the_proof_names_the_duplicates_of_a_wholly_erased_entry() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = coalition();
    let mut part = person("Halberg");
    part["incidents"][0]["place"] = "Halberg's farm".into();
    let [entry, second, third] = [(); 3].map(|()| coalition.list(&part));
    let mut agent = person("Vek");
    agent["subject"]["links"] = json!([{ "relation": "acts_for", "name": third }]);
    coalition.list(&agent);
    coalition.publish_site(&dir);
    coalition.amend(&third, &person("Halberg, Nora"));
    coalition.publish_site(&dir);
    coalition.merge(&third, &second);
    coalition.merge(&second, &entry);
    coalition.delist(&entry, Ground::CriteriaNoLongerMet);
    coalition.publish_site(&dir);
    let has_statement = || text(&contents(&dir), &format!("en/entry/{entry}.html")).contains("Why it was delisted");
    assert!(has_statement());

    erase(&mut coalition, &entry);
    let index = coalition.publish_site(&dir).index;
    let mut naming = contents(&dir);
    naming.retain(|_, bytes| String::from_utf8_lossy(bytes).to_lowercase().contains("halberg"));
    assert_eq!(Vec::from_iter(naming.keys()), ["proof.json"]);
    assert!(!has_statement());
    assert_eq!(replayed(&dir, &index), full(&dir));
    assert_accepted(&coalition, &dir);

    publish(&dir, &coalition.proven().with_edition(Edition::Eighth), FILES_ALONE).unwrap();
    assert!(text(&contents(&dir), "feed.atom").contains("Halberg"), "a released edition keeps its bytes");
    assert_accepted(&coalition, &dir);
}

#[test]
fn a_former_entry_has_its_events_and_leads_to_its_relisting_until_either_is_erased() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut folder = FollowedFolder::new(&dir, None);
    let mut coalition = coalition();
    let mut part = with_record("Vek", "1");
    part["events"] = json!([{ "kind": "acquittal", "date": "2024-05" }]);
    let former = coalition.list(&part);
    let duplicate = coalition.list(&with_record("Wek", "2"));
    coalition.merge(&duplicate, &former);
    coalition.delist(&former, Ground::CriteriaNoLongerMet);
    let mut has = |coalition: &Coalition, words: &str| {
        folder.publish(&coalition.proven(), How { pages: Pages::With, replaces_edited: false }).unwrap();
        assert!(folder.known().is_some());
        assert_eq!(coalition.problem(&dir), None);
        text(&contents(&dir), &format!("en/entry/{former}.html")).contains(words)
    };
    assert!(has(&coalition, "Acquittal"));

    let namesake = coalition.list(&with_record("Vek", "3"));
    assert!(!has(&coalition, &namesake.to_string()));
    coalition.amend(&namesake, &with_record("Vek", "1"));
    assert!(has(&coalition, &namesake.to_string()));
    coalition.delist(&namesake, Ground::MistakenIdentity);
    assert!(!has(&coalition, &namesake.to_string()));

    let again = coalition.list(&with_record("Vek", "2")).to_string();
    assert!(has(&coalition, &again));
    erase(&mut coalition, &former);
    assert!(!has(&coalition, &again));
}
