//! The steps of docs/how-to/keep-list-up-to-date.md on the published official lists: a desk that has listed Syrian subjects from
//! OFAC's file of 2019 imports newer and other lists, and works until it has no gaps.

use std::collections::BTreeMap;

use comity_core::Role::Operator;
use comity_core::official::designation::Designation;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::subjects::subject::{NameKind, SourceRecord};
use comity_core::{Marking, Tier};
use comity_import::{Format, Progress};
use comity_testkit::{Need, need};
use serde_json::Value;

use super::{LISTS, Ministry, OfficialList, STATEMENT};
use crate::support::Setup;

const MEMBERS: [&str; 3] = ["US", "GB", "AU"];
const SUBJECTS: usize = 150;
const DISMISSALS_MAX: usize = 10;
const LATER: [OfficialList; 8] = [
    OfficialList { member: "US", format: "ofac-csv", file: "us-ofac-sdn-2021-07" },
    OfficialList { member: "GB", format: "uk-ofsi-csv", file: "uk/ofsi-sanctionsconlist-2018-04-13.csv" },
    OfficialList { member: "AU", format: "au-xlsx", file: "au/regulation8_consolidated-2024.xlsx" },
    OfficialList { member: "CA", format: "ca-xml", file: "ca/sema-lmes-2025-05.xml" },
    OfficialList { member: "US", format: "us-csl", file: "us-csl/consolidated-2022-05-16.csv.gz" },
    OfficialList { member: "US", format: "ofac-xml", file: "us-ofac-xml/consolidated-2025-03-28.xml" },
    OfficialList { member: "UN", format: "un-xml", file: "un/consolidated-2026-02-27.xml" },
    OfficialList { member: "EU", format: "eu-fsf", file: "eu/fsf-1.1-fixture-2026-08-05.xml" },
];

type Records = BTreeMap<SourceRecord, Designation>;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs outside test data"]
async fn a_desk_reaches_no_gaps_without_dismissing_a_true_change() {
    let folder = need(Need::Data("data/lists"));
    let setup = Setup::start(&MEMBERS, "unanimity").await;
    let ministries = MEMBERS.map(|member| Ministry::new(&setup, member));
    let desk = &ministries[0];
    list_subjects(&ministries, &folder).await;
    ministries.iter().for_each(Ministry::begin_counting);

    LATER.iter().for_each(|list| desk.import(&folder, list));
    let records = records_of(&folder);
    let accept = ["match", "accept", "--reason", "checked against the legal acts"];
    let shown = desk.json(Operator, &accept);
    desk.run(Operator, &[&accept[..], &["--shown", shown["code"].as_str().unwrap()]].concat());

    // Remarks come first, so that an entry needs one ballot. Their amendments are open while the filter drafts the rest.
    let gaps = gaps_of(desk);
    let is_to_read = |gap: &&Value| gap["next"].as_str().unwrap().contains("if it ends the listing");
    let to_read: Vec<&str> = gaps.iter().filter(is_to_read).map(|gap| gap["id"].as_str().unwrap()).collect();
    eprintln!("{} gaps, of which {} are about remarks and reasons", gaps.len(), to_read.len());
    desk.run(Operator, &["gaps", "draft", "--gap", &to_read.join(","), "--tier", "official"]);
    let of_texts = "missing_detail,withdrawn_detail,new_at_source,changed_at_source";
    let draft_rest = ["gaps", "draft", "--kind", of_texts, "--tier", "official"];
    desk.run(Operator, &draft_rest);
    adopt_drafts(&ministries).await;
    if desk.json(Operator, &draft_rest)["drafts"] != serde_json::json!([]) {
        adopt_drafts(&ministries).await;
    }

    let mut amended_by_hand = 0;
    for gap in gaps_of(desk).iter().filter(|gap| gap["kind"] == "changed_at_source") {
        eprintln!("by hand: {}", gap["what"]);
        amend_by_hand(&ministries, gap, &records[&gap["records"][0].as_str().unwrap().parse().unwrap()]).await;
        amended_by_hand += 1;
    }
    desk.attach_measures();
    let decisions = setup.file("decisions.json", &desk.run(Operator, &["match", "export"]));
    for other in &ministries[1..] {
        LATER.iter().filter(|list| list.member == other.member).for_each(|list| other.import(&folder, list));
        let take_over = ["match", "import", &decisions, "--reason", "agreed with the United States"];
        let shown = other.json(Operator, &take_over);
        other.run(Operator, &[&take_over[..], &["--shown", shown["code"].as_str().unwrap()]].concat());
        other.attach_measures();
    }
    setup.agreed(desk.member).await;
    for gap in gaps_of(desk).iter().filter(|gap| gap["kind"] == "delisted_at_source") {
        let review = desk.json(Operator, &["list", "review", gap["entry"].as_str().unwrap()]);
        desk.approve_one(&review);
    }

    let left = gaps_of(desk);
    left.iter().for_each(|gap| eprintln!("dismissed: {} {}", gap["kind"], gap["what"]));
    assert!(left.len() <= DISMISSALS_MAX);
    assert!(left.iter().all(|gap| !of_texts.contains(gap["kind"].as_str().unwrap())), "{left:#?}");
    for gap in &left {
        desk.run(Operator, &["gaps", "dismiss", gap["id"].as_str().unwrap(), "--reason", "the list is right"]);
    }
    assert_eq!(gaps_of(desk), [] as [Value; 0]);
    for Ministry { member, commands, approvals, .. } in &ministries {
        eprintln!("{member}: {} commands, of which {} are approvals", commands.get(), approvals.get());
    }
    eprintln!("{amended_by_hand} amendments by hand, {} dismissals", left.len());
    assert_entries_are_current(&setup, &records).await;
}

/// Lists the first subjects of OFAC's programme on Syria, and leaves the scope empty.
async fn list_subjects(ministries: &[Ministry<'_>], folder: &str) {
    let desk = &ministries[0];
    desk.import(folder, &LISTS[0]);
    let syria = "[[include]]\nprogramme = { authority = \"US-OFAC\", code = \"SYRIA\" }\nbecause = \"Syria\"\n";
    desk.run(Operator, &["gaps", "scope", "apply", &desk.setup.file("scope.toml", syria)]);
    let mut missing = gaps_of(desk);
    missing.retain(|gap| gap["kind"] == "missing_entry");
    missing.sort_by_key(|gap| gap["records"][0].as_str().unwrap().split(':').nth(1).unwrap().parse::<u32>().unwrap());
    missing.truncate(SUBJECTS);
    let ids: Vec<&str> = missing.iter().map(|gap| gap["id"].as_str().unwrap()).collect();
    desk.run(Operator, &["gaps", "draft", "--gap", &ids.join(","), "--tier", "official"]);
    desk.run(
        Operator,
        &["proposal", "complete", "--incomplete", "--statement", STATEMENT, "--involvement", "associated"],
    );
    assert_eq!(adopt_drafts(ministries).await, SUBJECTS);
    let only_listed = format!("[[include]]\nrecord = {}\nbecause = \"listed\"\n", missing[0]["records"][0]);
    desk.run(Operator, &["gaps", "scope", "apply", &desk.setup.file("scope.toml", &only_listed)]);
}

fn gaps_of(desk: &Ministry<'_>) -> Vec<Value> {
    desk.json(Operator, &["gaps"])["gaps"].as_array().unwrap().clone()
}

/// Tables and adopts the drafts, and returns how many were adopted.
async fn adopt_drafts(ministries: &[Ministry<'_>]) -> usize {
    let tabled = ministries[0].request_and_approve(&["proposal", "table", "--all-drafts"]);
    vote(ministries).await;
    tabled
}

async fn vote(ministries: &[Ministry<'_>]) {
    for ministry in ministries {
        ministry.request_and_approve(&["ballot", "vote", "--all-open", "yes"]);
    }
    ministries[0].setup.agreed(ministries[0].member).await;
}

/// No draft is made for another primary name, an issuer, a place of birth or a programme.
async fn amend_by_hand(ministries: &[Ministry<'_>], gap: &Value, record: &Designation) {
    let desk = &ministries[0];
    let entry = gap["entry"].as_str().unwrap();
    let mut part = text_of(desk.setup, entry).await;
    let subject = &mut part.subject;
    subject.programmes.retain(|it| it.authority != "US-OFAC");
    subject.programmes.extend(record.subject.programmes.clone());
    subject.identifiers.retain(|own| record.subject.identifiers.iter().all(|it| it.value != own.value));
    subject.identifiers.extend(record.subject.identifiers.clone());
    subject.names.retain(|own| record.subject.names.iter().all(|it| it.full != own.full));
    subject.names.iter_mut().filter(|it| it.kind == NameKind::Primary).for_each(|it| it.kind = NameKind::Alias);
    subject.names.extend(record.subject.names.clone());
    subject.gender = subject.gender.take().or(record.subject.gender.clone());
    let proposal = serde_json::to_string(&Proposal::of_text(part, Marking::originator_only(Tier::Official))).unwrap();
    let draft = desk.json(Operator, &["proposal", "draft", "-f", &desk.setup.file("amendment.json", &proposal)]);
    desk.approve_one(&desk.json(Operator, &["proposal", "table", draft["id"].as_str().unwrap(), "--amends", entry]));
    vote(ministries).await;
}

async fn text_of(setup: &Setup, entry: &str) -> PublicPart {
    serde_json::from_value(setup.ok("US", Operator, &["list", "show", entry]).await["public_part"].take()).unwrap()
}

fn records_of(folder: &str) -> Records {
    let mut records = Records::new();
    for list in &LATER {
        let format: Format = list.format.parse().unwrap();
        let files = [format!("{folder}/{}", list.file).into()];
        let mut take = |record: Designation| {
            records.insert(record.record.clone(), record);
            Ok(())
        };
        let hints = comity_import::Hints {
            encoding: comity_testkit::list_encoding(format.name()).parse().ok(),
            ..comity_import::Hints::default()
        };
        let list = format.list_in(&files, None).parse().unwrap();
        comity_import::read_with(&hints, format, list, &files, &Progress::default(), &mut take).unwrap();
    }
    records
}

/// Each entry has the present posts and reasons of the records that it cites, and no other post.
async fn assert_entries_are_current(setup: &Setup, records: &Records) {
    let letters = |text: &str| text.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect::<String>();
    for entry in setup.ok("US", Operator, &["list", "list"]).await["entries"].as_array().unwrap() {
        let id = entry["id"].as_str().unwrap();
        let part = text_of(setup, id).await;
        let cited: Vec<&Designation> = part.subject.source_records.iter().filter_map(|it| records.get(it)).collect();
        // The subject of such an entry has left OFAC's list, and the entry keeps what that said last.
        if cited.iter().all(|record| record.record.list.as_str() != "us-ofac-sdn") {
            continue;
        }
        let mut posts: Vec<String> = cited.iter().flat_map(|it| &it.subject.positions).map(|it| letters(it)).collect();
        let own: Vec<String> = part.subject.positions.iter().map(|it| letters(it)).collect();
        assert!(own.iter().all(|post| posts.contains(post)), "{id}: {own:?} beside {posts:?}");
        posts.retain(|post| !own.contains(post));
        assert_eq!(posts, [""; 0], "{id}");
        let statement = letters(&part.statement_of_case);
        for reasons in cited.iter().flat_map(|record| &record.reasons) {
            assert!(statement.contains(&letters(reasons)), "{id}: {reasons}");
        }
    }
}
