//! Roles, the chain of command, events and translations, on the site and in the data files.

use std::path::Path;
use std::process::Command;

use comity_core::list::{EntryId, Ground};
use comity_core::official::ftm::{self, Entity};
use comity_testkit::{Need, need};
use serde_json::{Value, json};

use crate::followthemoney::assert_read;
use crate::fourth_rules::coalition;
use crate::independent::assert_accepted;
use crate::support::{Coalition, contents, full, person, text};

fn commander(name: &str, unit: &EntryId, from: Option<&str>, until: Option<&str>) -> Value {
    let mut part = person(name);
    part["subject"]["links"] = json!([{ "relation": "commands", "name": unit, "from": from, "until": until }]);
    part["incidents"] = json!([]);
    part
}

/// A brigade that carried out two attacks under two commanders. Returns it and them.
fn brigade() -> (Coalition, [EntryId; 3]) {
    let attack = |date, role| json!({ "date": date, "place": "Orvan", "roles": [role], "attributed_by": "A <panel>" });
    let (mut coalition, mut unit) = (coalition(), person("Brigade 9"));
    unit["subject"]["kind"] = "public_body".into();
    unit["incidents"] = json!([attack("2014-08-21", "carried_out"), attack("2017-04-04", "carried_out")]);
    let unit = coalition.list(&unit);
    let mut first = commander("Vek", &unit, Some("2013"), Some("2015"));
    first["incidents"] = json!([attack("2014-08-21", "ordered")]);
    first["events"] = json!([
        { "kind": "death", "date": "2025~" },
        { "kind": "acquittal", "date": "2024-05", "authority": "A court", "reference": "23/114" },
        { "kind": "warrant", "date": "2023-11-14", "authority": "A court", "reference": "23/114" },
        { "kind": "warrant_quashed", "date": "2023" },
        { "kind": "retired", "date": "2016" },
    ]);
    first["language"] = "en".into();
    first["translations"] = json!([{ "language": "fr-ca", "statement_of_case": "Les <motifs>." }]);
    let [first, second] = [first, commander("Orlo", &unit, Some("2016"), Some("2019"))].map(|it| coalition.list(&it));
    (coalition, [unit, first, second])
}

pub(crate) fn assert_in_order(page: &str, texts: &[&str]) {
    texts.iter().fold(page, |rest, text| rest.split_once(text).unwrap_or_else(|| panic!("{text}: {page}")).1);
}

#[test]
fn each_attack_shows_the_commander_of_its_day_and_follows_what_becomes_of_him() {
    let (home, (mut coalition, [unit, first, second])) = (tempfile::tempdir().unwrap(), brigade());
    let dir = home.path().join("list");
    let pages = |coalition: &Coalition| {
        coalition.publish_site(&dir);
        assert_eq!(coalition.problem(&dir), None);
        ["2014-08-21", "2017-04-04"].map(|day| text(&contents(&dir), &format!("en/incident/{day}-orvan/index.html")))
    };
    let [earlier, later] = pages(&coalition);
    assert_in_order(&earlier, &["Attributed by", "A &#60;panel", "Ordered it", "Vek", "Carried it out", "Brigade 9"]);
    assert_in_order(
        &earlier,
        &["Chain of command", "Vek", "Role: Ordered it", "Acquittal", "Brigade 9", "2013 – 2015"],
    );
    assert_in_order(&earlier, &["Ordered it", "Vek", "Acquittal (May 2024)", "Carried it out", "Chain of command"]);
    assert_in_order(&earlier, &["Who is listed for it", "Vek", "Acquittal (May 2024)"]);
    assert_in_order(&later, &["Orlo", "No role in this attack", "Brigade 9", "Commanded by"]);
    assert!(!earlier.contains("Orlo") && ["Vek", "Ordered", "uncertain"].iter().all(|it| !later.contains(it)));

    coalition.amend(&second, &commander("Orlo", &unit, None, None));
    assert_in_order(&pages(&coalition)[0], &["class=\"uncertain\"", "Orlo", "Vek", "Brigade 9", "dates unknown"]);
    let mut pilot = person("Pilot");
    pilot["incidents"] = json!([{ "date": "2014-08-21", "place": "Orvan", "roles": ["planned"] }]);
    pilot["subject"]["links"] = json!([{ "relation": "commanded_by", "name": "Vek" }]);
    coalition.list(&pilot);
    let [page, _] = pages(&coalition);
    assert_in_order(&page, &["Ordered it", "Attributed by: A", "Planned it", "Chain of command", "Not named", "Pilot"]);
    assert!(!page.split_once("Planned it").unwrap().1.split_once("</dd>").unwrap().0.contains("Attributed"));

    for (entry, ground, name) in [(second, Ground::Death, "Orlo"), (first, Ground::MistakenIdentity, "Vek")] {
        coalition.delist(&entry, ground);
        assert!(!pages(&coalition).concat().contains(name));
    }
}

#[test]
fn an_attack_has_the_date_of_the_texts_in_force() {
    let (home, mut coalition, mut vague) = (tempfile::tempdir().unwrap(), coalition(), person("Vek"));
    vague["incidents"][0]["date"] = "2017-04-04~".into();
    let entry = coalition.list(&vague);
    coalition.amend(&entry, &person("Vek"));
    coalition.publish_site(&home.path().join("list"));
    let page = text(&contents(&home.path().join("list")), "en/incident/2017-04-04-sy-khan-shaykhun/index.html");
    assert!(page.contains(">4 April 2017<"), "{page}");
}

#[test]
fn an_entry_has_its_events_in_order_and_its_reasons_in_the_language_of_the_page() {
    let (home, (coalition, [_, entry, _])) = (tempfile::tempdir().unwrap(), brigade());
    coalition.publish_site(&home.path().join("list"));
    let files = contents(&home.path().join("list"));
    let [english, french, arabic] = ["en", "fr", "ar"].map(|code| text(&files, &format!("{code}/entry/{entry}.html")));
    assert_in_order(
        &english,
        &["Role: Ordered it", "what\">Arrest warrant issued", "quashed", "what\">Acquittal", "Death"],
    );
    assert_in_order(&french, &["Les &#60;motifs", "fait foi", "Texte original (anglais)", "What Vek did."]);
    assert_in_order(&arabic, &["What Vek did.", "<details>", "Les &#60;motifs"]);
    assert!(text(&files, "assets/index.js").contains("Les <motifs>."));
    assert!(text(&files, "assets/index.js").contains("Acquittal (May 2024, A court, 23/114)"));
}

fn is_valid(dir: &Path, schema: &str) -> bool {
    let mut xmllint = Command::new(need(Need::Program("xmllint")));
    xmllint.args(["--noout", "--schema", schema, "list.xml"]).current_dir(dir).output().unwrap().status.success()
}

#[test]
#[ignore = "needs FollowTheMoney, Python, xmllint"]
fn the_data_files_have_every_field_and_other_programs_read_them() {
    let (home, (mut coalition, [_, entry, _]), mut ship) = (tempfile::tempdir().unwrap(), brigade(), person("Star"));
    ship["subject"]["kind"] = "vessel".into();
    ship["incidents"] =
        json!([{ "date": "2013", "place": "A" }, { "date": "2014", "place": "B", "roles": ["supplied", "hid"] }]);
    ship["events"] = json!([{ "kind": "death", "date": "2020" }, { "kind": "warrant", "date": "2020" }]);
    let (ship, dir) = (coalition.list(&ship), home.path().join("list"));
    coalition.publish(&dir);
    assert_read(&need(Need::FollowTheMoney), &dir);
    assert_accepted(&coalition, &dir);
    assert!(is_valid(&dir, "list.xsd"));

    let all: Vec<Entity> = full(&dir).lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let of = |entry: &EntryId, end: &str| all.iter().find(|it| it.id == format!("{entry}{end}")).unwrap();
    assert_eq!(["deathDate", "topics"].map(|it| of(&entry, "").values(it)), [["2025"], ["sanction"]]);
    assert_eq!(of(&ship, "-incident-2-role").values("role"), ["hid", "supplied"]);
    let steps = ["2023-11-14: warrant, A court, 23/114", "2024-05: acquittal, A court, 23/114"];
    assert_eq!(of(&entry, "-case-2").values("summary"), steps);
    assert!(all.iter().all(|it| it.schema != "Sanction" || it.id.ends_with("-listing")));
    let imported = ftm::read(of(&entry, ""), &Vec::from_iter(&all)).unwrap().subject.links;
    assert_eq!(Vec::from_iter(imported.iter().map(|link| &link.name)), ["Brigade 9"]);
    for file in ["list.xml", "list.xlsx", "entities.ftm.json"] {
        let text = String::from_utf8_lossy(&contents(&dir)[file]).into_owned();
        assert!(["ordered", "panel", "acquittal", "retired", "motifs"].iter().all(|it| text.contains(it)), "{file}");
    }
}

#[test]
#[ignore = "needs xmllint"]
fn a_list_without_the_new_fields_is_valid_under_the_released_schema() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), coalition());
    let (unit, dir) = (coalition.list(&person("Orlo")), home.path().join("list"));
    coalition.list(&commander("Vek", &unit, None, None));
    coalition.publish(&dir);
    assert!(is_valid(&dir, concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released/22a40dc0/published/list.xsd")));
}
