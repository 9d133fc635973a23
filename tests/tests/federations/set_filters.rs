//! A set takes along no namesake, no secret, and nothing that a person has taken out.

use std::fs;

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use serde_json::{Value, json};

use crate::support::Setup;

pub(crate) fn texts<'a>(rows: &'a Value, field: &str) -> Vec<&'a str> {
    let mut texts: Vec<&str> = rows.as_array().unwrap().iter().map(|row| row[field].as_str().unwrap()).collect();
    texts.sort_unstable();
    texts
}

/// Each person is a name and a year of birth, which can be empty.
pub(crate) fn list_file(setup: &Setup, people: &[(&str, &str)]) -> String {
    let person = |((name, year), id): (&(&str, &str), usize)| {
        let born = format!("<INDIVIDUAL_DATE_OF_BIRTH><YEAR>{year}</YEAR></INDIVIDUAL_DATE_OF_BIRTH>");
        let born = if year.is_empty() { "" } else { &born };
        format!(
            "<INDIVIDUAL><FIRST_NAME>{name}</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>{id}</REFERENCE_NUMBER>\
             <DESIGNATION><VALUE>Chemist</VALUE></DESIGNATION>{born}</INDIVIDUAL>"
        )
    };
    let people: String = people.iter().zip(1..).map(person).collect();
    let text = format!(
        "<CONSOLIDATED_LIST dateGenerated=\"2026-01-01T00:00:00Z\"><INDIVIDUALS>{people}</INDIVIDUALS><ENTITIES/></CONSOLIDATED_LIST>"
    );
    setup.file("list.xml", &text)
}

pub(crate) async fn import(setup: &Setup, list: &str, people: &[(&str, &str)]) {
    setup.ok("FR", Operator, &["import", "un-xml", &list_file(setup, people), "--list", list]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_alone_joins_nobody_in_a_set_and_needs_attention_if_a_person_joins_it() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    import(&setup, "us-ofac-sdn", &[("Mira ORLANTE", "1962"), ("Karim DAHAN", "1971")]).await;
    import(&setup, "au-dfat", &[("Mira ORLANTE", "1962"), ("Karim DAHAN", "")]).await;
    let accept = ["match", "accept", "--all", "--reason", "checked"];
    let table = setup.read("FR", Operator, &accept).await;
    assert!(["1971", "Chemist", "left out"].iter().all(|word| table.contains(word)), "{table}");
    let shown = setup.ok("FR", Operator, &accept).await;
    assert_eq!(texts(&shown["pairs"], "name_a"), ["Mira ORLANTE"]);
    assert_eq!(texts(&shown["to_decide_singly"], "support"), ["name_only"]);
    setup.ok("FR", Operator, &[&accept[..], &["--shown", shown["code"].as_str().unwrap()]].concat()).await;

    setup.ok("FR", Operator, &["match", "same", "us-ofac-sdn:2", "au-dfat:2", "--reason", "I know him"]).await;
    for record in ["us-ofac-sdn:1", "us-ofac-sdn:2"] {
        setup.ok("FR", Operator, &["gaps", "include", record, "--reason", "ours"]).await;
    }
    setup.ok("FR", Operator, &["gaps", "draft", "--kind", "missing_entry", "--tier", "official"]).await;
    let complete = ["proposal", "complete", "--incomplete", "--statement", "We agree.", "--involvement", "produces"];
    setup.ok("FR", Operator, &complete).await;
    let asked = setup.ok("FR", Operator, &["proposal", "table", "--all-drafts"]).await;
    let items = setup.ok("FR", Approver, &["approve", "show", asked["id"].as_str().unwrap()]).await["items"].clone();
    assert_eq!(items[0]["name"], "Karim DAHAN");
    assert!(items[0]["attention"].to_string().contains("joined au-dfat:2 and us-ofac-sdn:2 by name alone"), "{items}");
    assert_eq!(items[1]["attention"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn filters_leave_out_a_higher_marking_a_deleted_row_and_a_struck_draft() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    let mut ids = Vec::new();
    for name in ["QASRELI, Bahur", "TALVERI, Nadja", "OSTREVAN, Milo"] {
        ids.push(setup.draft_of("FR", name, "The case.").await);
    }
    let secret = setup.draft("FR", &[]).await;
    let completed = setup.run("FR", Operator, &["proposal", "complete", "--all", "--statement", "We agree."]).await;
    assert!(
        completed.err.contains(&format!("left out: {secret}")) && completed.err.contains("3 stored"),
        "{}",
        completed.err
    );

    let sheet = setup.file_at("drafts.csv").display().to_string();
    let exported = setup.ok("FR", Operator, &["proposal", "export", &sheet]).await;
    assert_eq!(exported["marking"], "OFFICIAL");
    let text = fs::read_to_string(&sheet).unwrap();
    fs::write(&sheet, text.split_inclusive("\r\n").filter(|row| !row.contains(&ids[2])).collect::<String>()).unwrap();
    for (options, is_withdrawn) in
        [(&[][..], false), (&["--withdraw-missing", "--dry-run"], false), (&["--withdraw-missing"], true)]
    {
        let imported = setup.ok("FR", Operator, &[&["proposal", "import", &sheet], options].concat()).await;
        assert_eq!(
            imported["missing"],
            json!([{"id": ids[2], "name": "OSTREVAN, Milo", "is_withdrawn": is_withdrawn}])
        );
    }
    assert!(setup.ok("FR", Operator, &["proposal", "import", &sheet]).await["missing"].is_null());
    fs::write(&sheet, text.replace("X-", "X-0")).unwrap();
    let unknown = ["proposal", "import", &sheet, "--withdraw-missing"];
    setup.refused(Exit::Error, "FR", Operator, &unknown, &["deleted rows cannot be found"]).await;
    fs::write(&sheet, text.replacen("X-", "X-0", 1)).unwrap();
    setup.refused(Exit::Error, "FR", Operator, &unknown, &["several exports"]).await;

    let asked = setup.ok("FR", Operator, &["proposal", "table", "--all-drafts"]).await;
    let approval = asked["id"].as_str().unwrap();
    let items = setup.ok("FR", Approver, &["approve", "show", approval]).await["items"].clone();
    assert_eq!(texts(&items, "title"), ["QASRELI, Bahur", "TALVERI, Nadja"]);
    assert_eq!(texts(&items, "banner"), ["OFFICIAL"; 2]);
    setup.ok("FR", Approver, &["approve", "yes", approval, "--strike", &ids[1]]).await;
    assert_eq!(setup.ok("FR", Operator, &["proposal", "show", &ids[1]]).await["struck_from"], approval);
    let both = [&secret, "an approver excluded it"];
    setup.refused(Exit::Conflict, "FR", Operator, &["proposal", "table", "--all-drafts"], &both).await;

    // The secret draft is now all that the filter finds.
    let alone = ["proposal", "table", "--all-drafts", "--except", &ids[1]];
    setup.refused(Exit::Conflict, "FR", Operator, &alone, &[&secret, "an earlier filter left it out"]).await;

    let by_id = setup.ok("FR", Operator, &["proposal", "table", &ids[1], &secret]).await;
    let shown = setup.read("FR", Approver, &["approve", "show", by_id["id"].as_str().unwrap()]).await;
    assert!(shown.contains("2 to look at first") && shown.contains("The quiet title"), "{shown}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_row_and_a_higher_tier_are_shown_and_stored_on_request() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    let import = async |cells: &str, options: &[&str]| {
        let file = setup.file("ours.csv", &format!("Name,Type,Function,Notes\nAnna Orlo,person,{cells}\n"));
        setup.ok("FR", Operator, &[&["proposal", "import", &file, "--tier"], options].concat()).await["rows"][0].clone()
    };
    let tried = import("Chemist,Ask Weber", &["official", "--dry-run"]).await;
    assert!(texts(&tried["changes"], "after").contains(&"Chemist"), "{tried}");
    let id = import("Chemist,Ask Weber", &["official"]).await["id"].clone();
    let again = import("Director,", &["restricted"]).await;
    assert_eq!((&again["result"], &again["id"]), (&json!("imported_before"), &id));
    assert_eq!(texts(&again["differences"], "field"), ["assessment", "marking", "positions"]);

    let partly = import("Director,", &["restricted", "--update=positions"]).await;
    assert_eq!(texts(&partly["changes"], "after"), ["Director", "RESTRICTED"]);
    assert_eq!(texts(&import("Director,", &["restricted", "--update"]).await["changes"], "before"), ["Ask Weber"]);
    assert_eq!(import("Director,", &["official", "--update"]).await["result"], "imported_before");
}
