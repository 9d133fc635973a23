//! An operator and an approver keep the list up to date in the browser. Commands import, and make the first entries.

use std::fs;

use comity_core::Role::Operator;
use comity_testkit::{Need, need};
use serde_json::Value;

use crate::console::browser::{path, text};
use crate::console::desk::{CONFIRM, Desk};
use crate::support::Setup;

const GAPS: &str = "/proposals/gaps";

impl Desk {
    /// The operator of a federation of one.
    async fn alone() -> Self {
        Self::start(Setup::start(&["US"], "quorum(1/1)").await, "us-operator-desk-1").await
    }

    /// Follows a link from the page of gaps, and goes on with all that the next page offers.
    #[track_caller]
    fn all(&mut self, address: &str) -> &mut Self {
        self.open(GAPS).follow(address).click("button[value='all']")
    }

    /// The approver approves the open set, which must have so many items.
    async fn approve(&mut self, items: usize) {
        let approval = path(&mut self.browser);
        assert!(approval.starts_with("/approvals/"), "{approval}: {}", text(&mut self.browser));
        self.act_as("us-approver-desk-2");
        self.open(&format!("{approval}/items")).open(&approval).fill("input[value='yes']", "").click(CONFIRM);
        self.until(&approval, &format!("Done: {items}. Not done: 0.")).await.act_as("us-operator-desk-1");
    }

    async fn run(&self, arguments: &[&str]) -> Value {
        self.setup.ok("US", Operator, arguments).await
    }

    async fn list_all_drafts(&self) {
        let statement = "The subject works for a programme of chemical weapons.";
        self.run(&["proposal", "complete", "--incomplete", "--statement", statement, "--involvement", "associated"])
            .await;
        for request in [&["proposal", "table", "--all-drafts"][..], &["ballot", "vote", "--all-open", "yes"]] {
            let approval = self.run(request).await;
            self.setup.approve("US", approval["id"].as_str().unwrap()).await;
        }
    }

    /// Each person is an id, a name, a date of birth and a programme.
    async fn import(&self, (list, member): (&str, &str), day: &str, people: &[[&str; 4]]) {
        let people = people.iter().map(|[id, name, born, programme]| {
            format!(
                "<INDIVIDUAL><FIRST_NAME>{name}</FIRST_NAME><UN_LIST_TYPE>{programme}</UN_LIST_TYPE><REFERENCE_NUMBER>\
                 {id}</REFERENCE_NUMBER><INDIVIDUAL_DATE_OF_BIRTH><TYPE_OF_DATE>EXACT</TYPE_OF_DATE><DATE>{born}</DATE>\
                 </INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>"
            )
        });
        let people = format!("<INDIVIDUALS>{}</INDIVIDUALS><ENTITIES/>", String::from_iter(people));
        let xml = format!("<CONSOLIDATED_LIST dateGenerated='{day}T00:00:00Z'>{people}</CONSOLIDATED_LIST>");
        self.run(&["import", "un-xml", &self.setup.file("list.xml", &xml), "--list", list, "--member", member]).await;
    }

    /// Requests the measures in the open form, with the parts that the list lacks.
    fn measures(&mut self, from: &str) -> &mut Self {
        self.fill("[name='together.legal_act']", "Test Act 1").fill("[name='together.from']", from);
        self.fill("[value='asset_freeze']", "").click(CONFIRM)
    }

    /// Takes the only amendment that the gaps ask for to its adoption.
    async fn amend(&mut self) {
        self.all("/gaps/amend").look_at_answer("amend").click(CONFIRM).says("Drafts created: 1.");
        self.follow("/sets/table").click("button[value='all']").click(CONFIRM).approve(1).await;
        self.open("/sets/votes")
            .click("button[value='all']")
            .fill("[type='radio'][value='yes']", "")
            .click(CONFIRM)
            .approve(1)
            .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn the_scope_matches_and_each_kind_of_gap_are_handled_in_the_browser() {
    let (mut desk, own) = (Desk::alone().await, ("us-own", "US"));
    let mut people = vec![
        ["1", "TOLAN VERIK", "1961-03-14", "CHEM"],
        ["2", "MIRA ORLANTE", "1970-05-02", "CHEM"],
        ["3", "OSKAR DRAVENNE", "1955-01-09", "CHEM"],
        ["4", "NADJA TALVERI", "1980-07-30", "OTHER"],
        ["5", "BAHUR QASRELI", "1966-11-21", "CHEM"],
    ];
    desk.import(own, "2026-01-05", &people).await;
    desk.import(("ca-own", "CA"), "2026-01-05", &[["9", "MYRA ORLANTE", "1970-05-02", "SEMA"]]).await;
    desk.run(&["gaps", "exclude", "us-own:4", "--reason", "another matter"]).await;

    desk.open("/scope")
        .look("scope")
        .says("CHEM (4)")
        .fill("[value*='CHEM']", "")
        .click(CONFIRM)
        .says("Enter the reason");
    desk.fill("[name='because']", "our regime").click(CONFIRM).says("Subjects added: 4.").says("another matter");

    desk.open("/gaps/draft").says("all that the filter shows (3)");
    desk.open(GAPS).follow("/matches/pair").look("pair").says("Pair 1 of 1").click("a[rel='next']");
    desk.says("still undecided (1)").follow("/matches/pair").click("[value='false']").says("No further pair");
    desk.open("/matches").look("matches").follow("/matches/pair").fill("[name='because']", "one passport");
    desk.click("[value='true']").says("one passport");
    desk.all("/gaps/draft").click(CONFIRM).says("Drafts created: 4.").list_all_drafts().await;

    desk.all("/gaps/attach").click(CONFIRM).says("Your list does not give").look_at_answer("incomplete");
    desk.follow("/gaps/attach?programme=CHEM").click("button[value='all']");
    desk.measures("5 January 2026").follow("/approvals/").approve(4).await;

    (people[0][2], people[2][3]) = ("1958-11-22", "PARS");
    people.pop();
    desk.import(own, "2026-02-01", &people).await;
    desk.open("/official-lists").look("official-lists").says("Date of birth: 14 March 1961 → 22 November 1958");
    desk.open(GAPS).look("all-gaps").amend().await;
    desk.all("/gaps/replace").measures("1 February 2026").says("approval: 1.").says("View the second request");
    desk.open("/tasks?kind=delisted_at_source").follow("/proposals/gaps/").look("removed").follow("/gaps/end");
    desk.says("as of 1 February 2026").click(CONFIRM).approve(1).await;

    desk.all("/gaps/dismiss?kind=no_measure_left").fill("[name='because']", "it stands").click(CONFIRM);
    desk.says("Gaps dismissed: 1 of 1.").follow("/gaps/dismissed").look("dismissed").follow("/gaps/dismissed/");
    desk.fill("[name='because']", "it does not").click(CONFIRM).says("open again");
    desk.all("/sets/delistings").says("Selected items (1)").says("QASRELI");

    let entries = desk.run(&["list", "list"]).await;
    let id = |name: &str| {
        let entry = entries["entries"].as_array().unwrap().iter().find(|it| it["subject"].to_string().contains(name));
        entry.unwrap()["id"].as_str().unwrap()
    };
    let corrected = desk.run(&["list", "show", id("VERIK")]).await;
    assert_eq!(corrected["public_part"]["subject"]["birth_dates"], serde_json::json!(["1958-11-22"]));
    let (stays, goes) = (id("VERIK"), id("QASRELI"));
    desk.open(&format!("/matches/pair?a=agreed:{stays}&b=agreed:{goes}")).click("a[href*='/merge']").look("merge");
    desk.fill(&format!("[name='into'][value='{stays}']"), "").fill("[name='statement']", "One man.").click(CONFIRM);
    assert_eq!(path(&mut desk.says("awaits a colleague’s approval").browser), format!("/list/{goes}"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs chromium, axe-core, outside test data"]
async fn a_correction_and_201_removals_from_a_real_list_are_handled_in_the_browser() {
    let (mut desk, lists) = (Desk::alone().await, need(Need::Data("data/lists")));
    let ofac = format!("{lists}/us-ofac-sdn-2021-07");
    desk.run(&["import", "ofac-csv", &ofac]).await;
    let ofsi = format!("{lists}/uk/ofsi-sanctionsconlist-2018-04-13.csv");
    desk.run(&["import", "uk-ofsi-csv", &ofsi, "--encoding", "windows-1252"]).await;
    let scope = desk.setup.file("scope.toml", include_str!("../../../../cli/commands/src/official/gaps/scope.toml"));
    desk.run(&["gaps", "scope", "apply", &scope]).await;
    desk.open("/scope").look("real-scope").open("/matches/pair").look("real-pair");
    desk.all("/gaps/draft").click(CONFIRM).list_all_drafts().await;
    let missing = desk.run(&["gaps", "--kind", "missing_measure", "--programme", "SYRIA"]).await;
    let records = missing["gaps"].as_array().unwrap().iter().map(|gap| gap["records"][0].as_str().unwrap());
    let ids = Vec::from_iter(records.map(|record| format!("{},", record.strip_prefix("us-ofac-sdn:").unwrap())));
    desk.open("/gaps/attach?programme=SYRIA").click("button[value='all']");
    desk.measures("24 April 2017").follow("/approvals/").approve(ids.len()).await;

    let ((removed, kept), later, mut is_corrected) = (ids.split_at(201), desk.setup.file_at("later"), false);
    fs::create_dir(&later).unwrap();
    for name in ["sdn.csv", "alt.csv", "add.csv", "sdn_comments.csv"] {
        let file = fs::read_to_string(format!("{ofac}/{name}")).unwrap();
        let lines =
            file.split_inclusive('\n').filter(|line| !removed.iter().any(|id| line.starts_with(id))).map(|line| {
                let is_wrong = !is_corrected && line.contains(" Jan 19") && kept.iter().any(|id| line.starts_with(id));
                is_corrected |= is_wrong;
                if is_wrong { line.replacen(" Jan 19", " Mar 19", 1) } else { line.to_owned() }
            });
        fs::write(later.join(name), String::from_iter(lines)).unwrap();
    }
    desk.run(&["import", "ofac-csv", later.to_str().unwrap()]).await;

    desk.open("/official-lists").look("real-lists").says("added: 0, changed: 1, removed: 201");
    desk.open(GAPS).look("real-gaps").amend().await;
    desk.open("/matches/pair?kind=delisted_at_source");
    while !text(&mut desk.browser).contains("No further pair") {
        desk.click("[value='false']");
    }
    desk.all("/gaps/end").look_at_answer("real-end").click(CONFIRM).approve(201).await;
    desk.all("/sets/delistings?kind=no_measure_left").fill("[value='criteria_no_longer_met']", "");
    desk.fill("[name='statement']", "The measures were lifted.").click(CONFIRM).approve(201).await;
    let left = desk.run(&["gaps", "--kind", "missing_detail,withdrawn_detail"]).await;
    assert_eq!(left["gaps"], serde_json::json!([]));
}
