//! The agreed list is compared with official lists. Its gaps are reported, drafted with one command, and voted on or
//! dismissed until none is left.

use std::path::PathBuf;

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_core::official::designation::Designation;
use comity_import::{Format, Progress};
use comity_testkit::{Need, need};
use serde_json::{Value, json};

const MEMBERS: [&str; 3] = ["FR", "DE", "AU"];

/// An invented list in the UN's format.
fn list(records: &[&str]) -> String {
    let of = |kind: &str| records.iter().filter(|r| r.starts_with(&format!("<{kind}>"))).copied().collect::<String>();
    let (people, bodies) = (of("INDIVIDUAL"), of("ENTITY"));
    format!(
        "<CONSOLIDATED_LIST dateGenerated=\"2026-01-01T00:00:00Z\"><INDIVIDUALS>{people}</INDIVIDUALS><ENTITIES>{bodies}</ENTITIES>\
         </CONSOLIDATED_LIST>"
    )
}

const CENTRE: &str = "<ENTITY><FIRST_NAME>MERIDAN CENTRE</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>10</REFERENCE_NUMBER>\
    <LISTED_ON>2005-06-28</LISTED_ON></ENTITY>";
const CENTRE_THERE: &str = "<ENTITY><FIRST_NAME>MERIDAN RESEARCH CENTER</FIRST_NAME><UN_LIST_TYPE>SYR</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>2361</REFERENCE_NUMBER><LISTED_ON>2011-05-13</LISTED_ON><ENTITY_ADDRESS><STREET>P.O. Box 4470</STREET>\
    <CITY>Damascus</CITY><COUNTRY>Syria</COUNTRY></ENTITY_ADDRESS></ENTITY>";
const FACTORY: &str = "<ENTITY><FIRST_NAME>TELLBAN MUNITIONS FACTORY</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>11</REFERENCE_NUMBER><LISTED_ON>2014-07-09</LISTED_ON></ENTITY>";
const GENERAL: &str = "<INDIVIDUAL><FIRST_NAME>BAHUR</FIRST_NAME><SECOND_NAME>QASRELI</SECOND_NAME><UN_LIST_TYPE>SYR</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>12</REFERENCE_NUMBER><INDIVIDUAL_DOCUMENT><TYPE_OF_DOCUMENT>Passport</TYPE_OF_DOCUMENT><NUMBER>000478882</NUMBER>\
    <ISSUING_COUNTRY>Syria</ISSUING_COUNTRY></INDIVIDUAL_DOCUMENT></INDIVIDUAL>";
const GENERAL_THERE: &str = "<INDIVIDUAL><FIRST_NAME>BAHUR IMDAD</FIRST_NAME><SECOND_NAME>KASRELI</SECOND_NAME><UN_LIST_TYPE>SYR</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>5413</REFERENCE_NUMBER><LISTED_ON>2012-02-24</LISTED_ON><INDIVIDUAL_DOCUMENT><TYPE_OF_DOCUMENT>Passport</TYPE_OF_DOCUMENT>\
    <NUMBER>000-478-882</NUMBER><ISSUING_COUNTRY>Syria</ISSUING_COUNTRY></INDIVIDUAL_DOCUMENT></INDIVIDUAL>";
const BYSTANDER: &str = "<INDIVIDUAL><FIRST_NAME>ADA</FIRST_NAME><SECOND_NAME>DOE</SECOND_NAME><UN_LIST_TYPE>SYR</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>13</REFERENCE_NUMBER></INDIVIDUAL>";

const SCOPE: &str = "[[include]]\nprogramme = { authority = \"UN-SC\", code = \"CHEM\" }\nbecause = \"the regime on chemical weapons\"\n";

/// Tables a draft with the command that is printed for it, and adopts it.
async fn adopt(setup: &Setup, draft: &Value) {
    let proposal = draft["proposal"].as_str().unwrap();
    let next: Vec<&str> = draft["next"].as_str().unwrap().split(' ').skip(1).collect();
    if draft["entry"].as_str().unwrap_or_default().is_empty() {
        setup.refused(Exit::Error, "FR", Operator, &next, &["To be completed before tabling"]).await;
    }
    setup.complete("FR", proposal).await;
    setup.approved("FR", Operator, &next).await;
    let shown = setup.ok("FR", Operator, &["proposal", "show", proposal]).await;
    let ballot = shown["ballot"].as_str().unwrap();
    for voter in ["FR", "DE"] {
        setup.vote(voter, ballot).await;
    }
    for member in MEMBERS {
        setup.ballot(member, ballot, |ballot| ballot["state"] == "adopted").await;
    }
}

fn lines(gaps: &Value, kind: &str) -> Vec<String> {
    let of_kind = gaps["gaps"].as_array().unwrap().iter().filter(|gap| gap["kind"] == kind);
    of_kind.map(|gap| format!("{} {}", gap["subject"].as_str().unwrap(), gap["what"].as_str().unwrap())).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn gaps_are_reported_drafted_and_voted_on_or_dismissed() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let of_us = setup.file("us.xml", &list(&[CENTRE, FACTORY, GENERAL, BYSTANDER]));
    let of_au = setup.file("au.xml", &list(&[CENTRE_THERE, GENERAL_THERE]));
    let scope = setup.file("scope.toml", SCOPE);
    let us = ["import", "un-xml", &of_us, "--list", "us-ofac-sdn", "--member", "US"];
    let au = ["import", "un-xml", &of_au, "--list", "au-dfat", "--member", "AU", "--imposes", "asset_freeze"];
    for member in ["FR", "AU"] {
        let imported = setup.ok(member, Operator, &us).await;
        assert_eq!(
            (&imported["snapshot"]["records"], &imported["unchanged"]),
            (&4.into(), &false.into()),
            "{imported}"
        );
        setup.ok(member, Operator, &au).await;
        setup.ok(member, Operator, &["gaps", "scope", "apply", &scope]).await;
    }
    assert_eq!(setup.ok("FR", Operator, &us).await["unchanged"], true);

    // At first the list has only the centre, imported from one state's list.
    let record = [&us[..5], &["--record", "10", "--tier", "official", "--draft"]].concat();
    let draft = setup.ok("FR", Operator, &record).await;
    let draft =
        json!({ "proposal": draft["id"], "next": format!("comity proposal table {}", draft["id"].as_str().unwrap()) });
    adopt(&setup, &draft).await;

    // A person links records that share no number, and includes a subject that no rule finds.
    let gaps = setup.ok("FR", Operator, &["gaps"]).await;
    assert_eq!(
        lines(&gaps, "missing_entry"),
        ["TELLBAN MUNITIONS FACTORY sanctioned by US, and not on the agreed list"]
    );
    assert_eq!(lines(&gaps, "missing_measure"), [""; 0]);
    for member in ["FR", "AU"] {
        let same = ["match", "same", "us-ofac-sdn:10", "au-dfat:2361", "--reason", "one centre, two spellings"];
        setup.ok(member, Operator, &same).await;
        let include = ["gaps", "include", "au-dfat:5413", "--reason", "he signed for the precursors"];
        setup.ok(member, Operator, &include).await;
    }
    let subject = setup.ok("FR", Approver, &["match", "show", "us-ofac-sdn:12"]).await;
    assert_eq!(subject["records"].as_array().unwrap().len(), 2, "one passport, one man: {subject}");
    assert_eq!(subject["is_in_scope"], true);

    let gaps = setup.ok("FR", Operator, &["gaps"]).await;
    assert_eq!(lines(&gaps, "missing_entry").len(), 2, "{gaps}");
    let measures = lines(&gaps, "missing_measure");
    assert!(matches!(measures.as_slice(), [only] if only.contains("no measure of AU")), "{gaps}");
    let details = lines(&gaps, "missing_detail").join("\n");
    assert!(details.contains("MERIDAN RESEARCH CENTER") && details.contains("P.O. Box 4470"), "{gaps}");
    assert_eq!(
        setup.ok("FR", Operator, &["gaps", "--member", "AU", "--kind", "missing_entry"]).await["gaps"]
            .as_array()
            .unwrap()
            .len(),
        1
    );

    // One command drafts all of them. Repeating it drafts nothing twice.
    let apply = ["gaps", "--apply", "drafts", "--tier", "official"];
    let drafted = setup.ok("FR", Operator, &apply).await;
    let drafts = drafted["drafts"].as_array().unwrap();
    assert_eq!(drafts.len(), 3, "two subjects and an amendment: {drafted}");
    let again = setup.ok("FR", Operator, &apply).await;
    assert_eq!(again["drafts"].as_array().unwrap().len(), 0, "{again}");
    assert!(again["drafted_before"].as_u64().unwrap() >= 3, "{again}");
    for draft in drafts {
        adopt(&setup, draft).await;
    }

    // Australia's list cites no legal act, so its measures are named and not drafted.
    let named = setup.ok("AU", Operator, &["gaps", "draft"]).await;
    assert_eq!((&named["drafts"], &named["left"]), (&json!([]), &json!(2)), "{named}");
    assert_eq!(named["incomplete"][1]["missing"], json!(["legal_act"]), "{named}");

    // With an act they are one set, which is not drafted twice. The dates are those of the list.
    let draft = ["gaps", "draft", "--programme", "SYR", "--legal-act", "Regulations 2011", "--from", "2026"];
    let set = setup.ok("AU", Operator, &draft).await;
    assert_eq!((&set["drafts"][0]["from"], &set["drafts"][1]["from"]), (&json!("2011-05-13"), &json!("2012-02-24")));
    assert_eq!(set["approvals"], json!([set["drafts"][1]["approval"]]), "{set}");
    assert_eq!(setup.ok("AU", Operator, &draft).await["drafted_before"], 2);

    // A struck measure is a gap again.
    setup.ok("AU", Approver, &["approve", "show", set["approvals"][0].as_str().unwrap()]).await;
    setup.ok("AU", Approver, &["approve", "yes", set["approvals"][0].as_str().unwrap(), "--strike", "2"]).await;
    let struck = setup.ok("AU", Operator, &draft).await;
    assert_eq!(struck["drafts"].as_array().unwrap().len(), 1, "{struck}");
    setup.approve("AU", struck["approvals"][0].as_str().unwrap()).await;

    // The remaining gaps are dismissed with a reason. Then none is left.
    let fr = setup.context("FR", Operator);
    let only_members_are_left = |gaps: &Value| lines(gaps, "missing_measure").is_empty();
    let left = setup.runner.until("Australia's measures", &fr, &["gaps"], only_members_are_left).await;
    for gap in left["gaps"].as_array().unwrap() {
        assert_eq!(gap["kind"], "no_contribution", "{left}");
        setup
            .ok("FR", Operator, &["gaps", "dismiss", gap["id"].as_str().unwrap(), "--reason", "it joined this year"])
            .await;
    }
    let gaps = setup.ok("FR", Operator, &["gaps"]).await;
    assert_eq!(gaps["gaps"].as_array().unwrap().len(), 0, "{gaps}");
    assert_eq!(gaps["dismissed"], left["gaps"].as_array().unwrap().len(), "{gaps}");
    let dismissed = setup.ok("FR", Operator, &["gaps", "dismissed"]).await;
    assert!(dismissed.to_string().contains("it joined this year"), "{dismissed}");

    // A dismissal lapses when the list gives the number to somebody else.
    for (name, is_dismissed) in [("HALVERD SHIPPING", true), ("ORMUZ DYE WORKS", false)] {
        let newcomer = FACTORY.replace("TELLBAN MUNITIONS FACTORY", name).replace(">11<", ">14<");
        setup.file("us.xml", &list(&[CENTRE, FACTORY, GENERAL, BYSTANDER, &newcomer]));
        setup.ok("FR", Operator, &us).await;
        let gaps = setup.ok("FR", Operator, &["gaps"]).await;
        let gap = gaps["gaps"].as_array().unwrap().iter().find(|gap| gap["subject"] == name).expect(name);
        if is_dismissed {
            setup.ok("FR", Operator, &["gaps", "dismiss", gap["id"].as_str().unwrap(), "--reason", "dissolved"]).await;
        }
        let dismissed = setup.ok("FR", Operator, &["gaps", "dismissed"]).await.to_string();
        assert_eq!(dismissed.contains("dissolved"), is_dismissed, "{dismissed}");
    }
}

/// The record of an official list whose subject has a name with these words.
fn record_of(format: &str, files: &str, words: &[&str]) -> String {
    let format: Format = format.parse().unwrap();
    let mut found = None;
    let mut take = |designation: Designation| {
        let is_meant = |name: &str| words.iter().all(|word| name.contains(word));
        if designation.subject.names.iter().any(|name| is_meant(&name.full.to_lowercase())) {
            found.get_or_insert(designation.record);
        }
        Ok(())
    };
    let files = [PathBuf::from(files)];
    let encoding = comity_testkit::list_encoding(format.name()).parse().ok();
    let hints = comity_import::Hints { encoding, ..Default::default() };
    let list = format.list().parse().unwrap();
    comity_import::read_with(&hints, format, list, &files, &Progress::default(), &mut take).unwrap();
    found.unwrap_or_else(|| panic!("{words:?} in {files:?}")).to_string()
}

/// The coalition's present list is said to have the research centre, and to lack the factory, al-Hassan, Armanazi, and
/// the measures of Australia and Canada. The factory is only on the list of the United States.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs outside test data"]
async fn the_official_lists_show_what_the_present_list_misses() {
    let folder = need(Need::Data("data/lists"));
    let at = |file: &str| format!("{folder}/{file}");
    let us = ["ofac-csv", &at("us-ofac-sdn-2021-07")];
    let gb = ["uk-ofsi-csv", &at("uk/ofsi-sanctionsconlist-2018-04-13.csv")];
    let au = ["au-xlsx", &at("au/regulation8_consolidated-2024.xlsx")];
    let ca = ["ca-xml", &at("ca/sema-lmes-2025-05.xml")];
    let setup = Setup::start(&["FR", "AU", "CA"], "quorum(2/3)").await;
    for (member, [format, files]) in [("FR", us), ("FR", gb), ("FR", au), ("FR", ca), ("AU", au), ("CA", ca)] {
        let encoding = comity_testkit::list_encoding(format);
        let imported = setup.ok(member, Operator, &["import", format, files, "--encoding", encoding]).await;
        assert_eq!(imported["tally"]["records"], imported["snapshot"]["records"], "{imported}");
    }
    let scope = "[[include]]\nlinked_to = \"us-ofac-sdn:9352\"\nbecause = \"works for the research centre\"\n";
    setup.ok("FR", Operator, &["gaps", "scope", "apply", &setup.file("scope.toml", scope)]).await;

    // The present list.
    let record = ["import", us[0], us[1], "--record", "9352", "--tier", "official", "--draft"];
    let centre = setup.ok("FR", Operator, &record).await["id"].as_str().unwrap().to_owned();
    setup.complete("FR", &centre).await;
    let ballot = setup.table("FR", &centre).await;
    for voter in ["FR", "AU"] {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await;

    // People add what no number shows: which records are the same subject, and that al-Hassan and Armanazi are in
    // scope.
    for (id, others) in [
        ("9352", vec![(gb, vec!["scientific studies"]), (au, vec!["scientific studies"])]),
        ("16235", vec![(gb, vec!["hassan", "bassam"]), (au, vec!["hassan", "bassam"]), (ca, vec!["hassan", "bassam"])]),
        ("15488", vec![(gb, vec!["armanazi", "amr"]), (au, vec!["armanazi"]), (ca, vec!["armanazi", "amr"])]),
    ] {
        let known = format!("us-ofac-sdn:{id}");
        for ([format, files], words) in others {
            let other = record_of(format, files, &words);
            setup.ok("FR", Operator, &["match", "same", &known, &other, "--reason", "looked at side by side"]).await;
        }
    }
    for id in ["us-ofac-sdn:16235", "us-ofac-sdn:15488"] {
        setup.ok("FR", Operator, &["gaps", "include", id, "--reason", "named by the commission of inquiry"]).await;
    }

    let gaps = setup.ok("FR", Operator, &["gaps"]).await;
    let all = gaps["gaps"].as_array().unwrap();
    let in_all = ["au-dfat", "ca-sema", "uk-ofsi-conlist", "us-ofac-sdn"];
    let missed: Vec<&Value> =
        [("21623", "METALLIC", &in_all[3..]), ("16235", "HASSAN", &in_all), ("15488", "ARMAN", &in_all)]
            .into_iter()
            .map(|(id, name, lists)| {
                let record = format!("us-ofac-sdn:{id}");
                let is_it = |gap: &&Value| gap["records"].as_array().unwrap().iter().any(|r| *r == record.as_str());
                let mut missing = all.iter().filter(|gap| gap["kind"] == "missing_entry");
                let gap = missing.find(is_it).unwrap_or_else(|| panic!("{record}: {gaps}"));
                assert!(gap["subject"].as_str().unwrap().to_uppercase().contains(name), "{gap}");
                let records = gap["records"].as_array().unwrap().iter();
                let mut found: Vec<&str> = records.map(|r| r.as_str().unwrap().split(':').next().unwrap()).collect();
                found.sort_unstable();
                assert_eq!(found, lists, "{gap}");
                gap
            })
            .collect();
    assert!(lines(&gaps, "missing_measure").iter().any(|line| line.contains("no measure of AU")), "{gaps}");
    assert!(lines(&gaps, "missing_detail").iter().any(|line| line.contains("Barzeh")), "{gaps}");

    // One command drafts all of them. Three of them and the centre's fuller text are voted on. The rest is refused with
    // a reason.
    let drafted = setup.ok("FR", Operator, &["gaps", "--apply", "drafts", "--tier", "official"]).await;
    let drafts = drafted["drafts"].as_array().unwrap();
    let is_voted_on = |draft: &&Value| draft["entry"] != "" || missed.iter().any(|gap| draft["gaps"][0] == gap["id"]);
    let (voted_on, refused): (Vec<&Value>, Vec<&Value>) = drafts.iter().partition(is_voted_on);
    assert_eq!(voted_on.len(), 4, "{drafted}");
    for draft in voted_on {
        let proposal = draft["proposal"].as_str().unwrap();
        setup.complete("FR", proposal).await;
        let table: Vec<&str> = draft["next"].as_str().unwrap().split(' ').skip(1).collect();
        setup.approved("FR", Operator, &table).await;
        let shown = setup.ok("FR", Operator, &["proposal", "show", proposal]).await;
        let ballot = shown["ballot"].as_str().unwrap();
        for voter in ["FR", "AU"] {
            setup.vote(voter, ballot).await;
        }
        for member in ["FR", "AU", "CA"] {
            setup.ballot(member, ballot, |ballot| ballot["state"] == "adopted").await;
        }
    }
    for draft in refused {
        let gap = draft["gaps"][0].as_str().unwrap();
        setup.ok("FR", Operator, &["gaps", "dismiss", gap, "--reason", "no case of its own yet"]).await;
    }

    // Australia and Canada attach the measures that their own lists have.
    for member in ["AU", "CA"] {
        // Where the list cites the act, each measure can have its own approval, as released commands expect.
        let apply = ["gaps", "--apply", "drafts", "--kind", "missing_measure", "--tier", "official"];
        let singly = setup.ok(member, Operator, &apply).await;
        assert_eq!(singly["approvals"].as_array().unwrap().len(), singly["drafts"].as_array().unwrap().len());
        let rest = setup.ok(member, Operator, &["gaps", "draft", "--legal-act", "Regulations 2011"]).await;
        for approval in [singly, rest].iter().flat_map(|asked| asked["approvals"].as_array().unwrap()) {
            setup.approve(member, approval.as_str().unwrap()).await;
        }
    }
    let fr = setup.context("FR", Operator);
    let attached = |gaps: &Value| lines(gaps, "missing_measure").is_empty();
    let left = setup.runner.until("the members' measures", &fr, &["gaps"], attached).await;
    // No filter drafts the first remarks of the centre's British and Australian records.
    let kinds: Vec<&Value> = left["gaps"].as_array().unwrap().iter().map(|gap| &gap["kind"]).collect();
    assert_eq!(kinds, ["new_at_source"; 2], "{left}");
    assert!(left["dismissed"].as_u64().unwrap() > 0, "{left}");
}
