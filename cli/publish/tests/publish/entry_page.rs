//! An entry's page begins with the reasons, and stays true as time passes.

use comity_core::list::{EntryId, Ground};
use serde_json::json;

use crate::support::{Coalition, contents, person, text};

const DAY: i64 = 24 * 3600;

/// The English page of each entry.
fn pages<const N: usize>(coalition: &Coalition, entries: [&EntryId; N]) -> [String; N] {
    let home = tempfile::tempdir().unwrap();
    coalition.publish_site(&home.path().join("list"));
    let files = contents(&home.path().join("list"));
    entries.map(|entry| text(&files, &format!("en/entry/{entry}.html")))
}

#[test]
fn the_reasons_come_before_the_names_and_an_address_can_be_compared() {
    let (mut coalition, mut part) = (Coalition::new(), person("Ada"));
    part["subject"]["identifiers"] = json!([]);
    let with_address = coalition.list(&part);
    part["subject"]["addresses"] = json!([]);
    let without = coalition.list(&part);
    let [page, bare] = pages(&coalition, [&with_address, &without]);
    assert!(["Khan Shaykhun", "What Ada did.", "All names"].map(|it| page.find(it).unwrap()).is_sorted());
    assert!(!page.contains("distinctive") && !page.contains("Latin"), "{page}");
    assert_eq!([page, bare].map(|page| page.contains("no date of birth, address")), [false, true]);
}

#[test]
fn the_end_of_the_last_measure_is_said_once_it_has_come() {
    let mut coalition = Coalition::new();
    let [over, running, open] = ["Over", "Running", "Open"].map(|name| coalition.list(&person(name)));
    for (entry, last) in [(&over, "2026-11-03"), (&running, "2099-05-06"), (&open, "")] {
        coalition.attach_so("DE", entry, &format!("{entry}"), |it| it.until = last.parse().ok());
        coalition.attach_so("FR", entry, &format!("{entry}"), |it| it.until = "2026-11-02".parse().ok());
    }
    let [over, running, open] = pages(&coalition, [&over, &running, &open]);
    assert!(over.contains("<p data-all-ended>") && over.contains("the last one: 3 November 2026."), "{over}");
    assert!(!over.contains("No measure known here."), "{over}");
    assert!(running.contains("<p data-all-ended hidden>") && running.contains("the last one: 6 May 2099."));
    assert!(!open.contains("data-all-ended"));
}

#[test]
fn each_other_authority_has_one_line_with_the_day_on_which_it_last_changed() {
    let (mut coalition, mut part) = (Coalition::new(), person("Ada"));
    let records = [("ca-sema", "syria-2-190-9590"), ("us-ofac-sdn", "15488"), ("us-csl", "0a1b2c3d")];
    part["subject"]["source_records"] = json!(records.map(|(list, id)| json!({"list": list, "id": id})));
    let mut programmes =
        vec![json!({"authority": "CA-GAC", "code": "Syria"}), json!({"authority": "ftm", "code": "X"})];
    part["subject"]["programmes"] = json!(programmes);
    let entry = coalition.list(&part);
    coalition.pass(2 * DAY);
    programmes.push(json!({"authority": "US-OFAC", "code": "NPWMD"}));
    part["subject"]["programmes"] = json!(programmes);
    coalition.amend(&entry, &part);

    let [page] = pages(&coalition, [&entry]);
    let section = page.split("id=\"other-lists\"").nth(1).unwrap().split("</section>").next().unwrap();
    let lines = Vec::from_iter(section.split("<dt>").skip(1));
    let expected = [["Canada", "Syria", "23 November"], ["United States", "OFAC SDN 15488 · NPWMD", "25 November"]];
    assert_eq!(lines.len(), expected.len(), "{section}");
    assert!(lines.iter().zip(expected).all(|(line, parts)| parts.iter().all(|it| line.contains(it))), "{section}");
    assert!(!page.contains("9590") && !page.contains("0a1b2c3d"));
}

#[test]
fn the_statement_of_a_delisting_is_shown_and_that_of_an_annulment_never() {
    for ground in Ground::ALL.iter() {
        let mut coalition = Coalition::new();
        let [entry, merged] = ["Ada", "Double"].map(|name| coalition.list(&person(name)));
        coalition.merge(&merged, &entry);
        coalition.delist(&entry, *ground);
        let has_statement = pages(&coalition, [&entry, &merged]).map(|page| page.contains(">Reasons "));
        assert_eq!(has_statement, [!ground.annuls(), false], "{ground}");
    }
}
