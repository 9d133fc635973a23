//! Reviews and delistings in sets, and what leads to them.

use std::process::Stdio;
use std::time::Duration;

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_demo::net::Net;
use comity_testkit::wait_until;
use comity_tests::drafts::draft_many;
use comity_tests::reader::Reader;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::corrections::{PEOPLE, as_approver, draft_all, list_all, ok, with_a_list, words};
use crate::set_filters::{list_file, texts};
use crate::support::{PATIENCE, Setup};

const DELIST: &str = "--ground criteria_no_longer_met --statement Ended.";

async fn approved(setup: &Setup, member: &str, line: &str) -> Value {
    setup.approved(member, Operator, &words(line)).await
}

/// The three people are listed, each with a measure of France.
async fn with_entries() -> Setup {
    let setup = with_a_list().await;
    draft_all(&setup).await;
    list_all(&setup).await;
    let drafted = ok(&setup, "gaps draft --legal-act Act-1 --imposes asset_freeze --from 2017").await;
    setup.approve("FR", drafted["approvals"][0].as_str().unwrap()).await;
    setup
}

async fn entry_of(setup: &Setup, name: &str) -> String {
    ok(setup, &format!("list list --name {name}")).await["entries"][0]["id"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dropped_subject_loses_its_measure_is_left_out_of_the_reviews_and_is_delisted() {
    let setup = &with_entries().await;
    let (first, dropped) = (entry_of(setup, "ORLANTE").await, entry_of(setup, "QUIBELL").await);
    let file = list_file(setup, &[PEOPLE[0], (PEOPLE[1].0, "1972")]);
    ok(setup, &format!("import un-xml {file} --list own --member FR")).await;
    let diff = ok(setup, "import diff own --listed").await;
    assert_eq!(["changed", "removed"].map(|part| diff[part].as_array().unwrap().len()), [1, 1], "{diff}");
    assert_eq!(texts(&approved(setup, "FR", "measure end --dropped").await["items"], "id"), [&dropped]);

    let asked = setup.run("FR", Operator, &words("list review --all -o json")).await;
    assert!(asked.err.contains(&format!("left out: {dropped} (Yusuf QUIBELL): all measures")), "{}", asked.err);
    let asked: Value = serde_json::from_str(&asked.out).unwrap();
    as_approver(setup, "show", &asked["id"]).await;
    ok(setup, &format!("delisting register {first} --received 2026-01-05 --due 2099-01-01")).await;
    let unseen = ["approve", "yes", asked["id"].as_str().unwrap()];
    setup.refused(Exit::Conflict, "FR", Approver, &unseen, &["has a new warning"]).await;
    let items = as_approver(setup, "show", &asked["id"]).await["items"].to_string();
    assert!(items.contains("a request for its delisting") && items.contains("withdrawn_detail"), "{items}");
    assert_eq!(as_approver(setup, "yes", &asked["id"]).await["set"]["done"], 2);
    setup.refused(Exit::Conflict, "FR", Operator, &words("list review --due"), &["no such entry"]).await;

    let delist = format!("list delist --no-measure-left {DELIST}");
    approved(setup, "FR", &delist).await;
    setup.refused(Exit::Conflict, "FR", Operator, &words(&delist), &["no such entry"]).await;
    setup.refused(Exit::Conflict, "FR", Operator, &words("ballot vote --all-open yes"), &["left out"]).await;
    approved(setup, "FR", "ballot vote --delistings yes").await;
    assert_eq!(ok(setup, &format!("list show {dropped}")).await["status"], "delisted");
}

#[tokio::test(flavor = "multi_thread")]
async fn equal_changes_are_one_item_whose_command_dismisses_them_all() {
    let setup = &with_entries().await;
    let file = list_file(setup, &PEOPLE);
    let changed = std::fs::read_to_string(&file)
        .unwrap()
        .replace("</INDIVIDUAL>", "<COMMENTS1>Reviewed.</COMMENTS1></INDIVIDUAL>");
    ok(setup, &format!("import un-xml {} --list own --member FR", setup.file("changed.xml", &changed))).await;
    let report = setup.read("FR", Operator, &words("gaps --kind new_at_source")).await;
    assert_eq!(report.matches("Reviewed.").count(), 1, "{report}");
    let (_, command) = report.split_once("gaps dismiss ").unwrap();
    let (ids, _) = command.split_once(" --reason").unwrap();

    let with_unknown = format!("gaps dismiss {ids} G-8K3M9QXT --reason Routine.");
    setup.refused(Exit::NotFound, "FR", Operator, &words(&with_unknown), &["nothing was dismissed"]).await;
    let dismissed = ok(setup, &format!("gaps dismiss {ids} --reason Routine.")).await;
    assert_eq!(dismissed["ids"].as_array().unwrap().len(), PEOPLE.len());
    assert_eq!(ok(setup, "gaps --kind new_at_source").await["gaps"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_freeze_that_its_list_has_lifted_is_ended_like_a_dropped_one() {
    let setup = &Setup::start(&["FR"], "unanimity").await;
    let import = async |source: &str| {
        let header = include_str!("../../../cli/import/samples/us-csl/consolidated.csv").lines().next().unwrap();
        let rows = format!("{header}\n7,{source},7,Entity,CHEM,Zarvand Solvents{}\n", ",".repeat(23));
        ok(setup, &format!("import us-csl {} --list own --member FR --force", setup.file("list.csv", &rows))).await;
    };
    import("Specially Designated Nationals (SDN) - Treasury Department").await;
    ok(setup, "gaps include own:7 --reason ours").await;
    draft_all(setup).await;
    list_all(setup).await;
    let drafted = ok(setup, "gaps draft --legal-act Act-1 --imposes asset_freeze --from 2017").await;
    setup.approve("FR", drafted["approvals"][0].as_str().unwrap()).await;
    import("Sectoral Sanctions Identifications List (SSI) - Treasury Department").await;
    let ended = approved(setup, "FR", "measure end --dropped").await;
    assert_eq!(texts(&ended["items"], "id"), [&entry_of(setup, "Zarvand").await]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_does_not_table_again_what_the_members_have_kept() {
    let setup = &Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let entry = setup.listed("FR", &["DE", "FR"], "DOE, Ada").await;
    let measure = "--id M --programme P --legal-act Act-1 --imposes asset_freeze --from 2017";
    approved(setup, "FR", &format!("measure attach {entry} {measure}")).await;
    approved(setup, "FR", &format!("measure end {entry} --all --ended 2020")).await;
    let delist = format!("list delist --no-measure-left {DELIST}");
    approved(setup, "FR", &delist).await;
    approved(setup, "DE", "ballot vote --delistings no").await;
    setup.refused(Exit::Conflict, "FR", Operator, &words(&delist), &["have rejected its delisting"]).await;
    let again = ok(setup, &format!("list delist -f {} {DELIST}", setup.file("again.txt", &entry))).await;
    let shown = as_approver(setup, "show", &again["id"]).await.to_string();
    assert!(shown.contains("rejected its delisting before") && shown.contains("DELISTINGS"), "{shown}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cohort_of_entries_gets_a_link_by_amendments_that_are_drafted_once() {
    let setup = &with_entries().await;
    let centre = entry_of(setup, "DAHAN").await;
    let link = format!("proposal complete --listed --text chemist --link employed_by={centre} --tier official");
    assert_eq!(texts(&ok(setup, &link).await["rows"], "result"), ["created", "created", "unchanged"]);
    assert_eq!(ok(setup, &link).await["is_stored"], false);
    list_all(setup).await;
    assert_eq!(ok(setup, "list list").await["entries"].as_array().unwrap().len(), PEOPLE.len());
    assert_eq!(texts(&ok(setup, &format!("list show {centre}")).await["ties"], "relation"), ["employs"; 2]);
    assert_eq!(texts(&ok(setup, &link).await["rows"], "result"), ["unchanged"; 3]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; thorough"]
async fn hundreds_are_reviewed_and_delisted_with_one_approval_each_also_after_a_kill() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "quorum(2/2)");
    let net = Net::lay(&setup.federation).await.unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    draft_many(&Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap(), 340).await.unwrap();
    list_all(&setup).await;
    approved(&setup, "DE", "ballot vote --all-open yes").await;
    assert_eq!(approved(&setup, "FR", "list review --all").await["set"]["done"], 340);

    let listed = ok(&setup, "list list").await;
    let file = setup.file("entries.txt", &texts(&listed["entries"], "id")[..200].join("\n"));
    let requested = ok(&setup, &format!("list delist -f {file} {DELIST}")).await;
    as_approver(&setup, "show", &requested["id"]).await;
    let approve = ["approve", "yes", requested["id"].as_str().unwrap()];
    let france = Reader::at(&setup.federation, setup.federation.host("FR").unwrap()).unwrap();
    let some = france.status().await.unwrap().commands + 25;
    net.set_round_trips(Duration::from_millis(400));
    let mut approver = setup.process("FR", Approver, &approve);
    let mut approver = approver.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    wait_until("a part of the set", async || france.known_status().await.is_ok_and(|it| it.commands >= some)).await;
    let host = setup.host_of("FR");
    setup.federation.kill(host);
    approver.kill().unwrap();
    approver.wait().unwrap();
    net.set_round_trips(Duration::ZERO);
    setup.federation.start(PATIENCE).await.unwrap();
    setup.runner.until("a quorum", &setup.context("FR", Approver), &["list", "status"], |_| true).await;
    let done = setup.ok("FR", Approver, &approve).await;
    assert_eq!([&done["set"]["done"], &done["set"]["not_done"]], [&json!(200), &json!(0)]);

    for member in ["FR", "DE"] {
        assert_eq!(approved(&setup, member, "ballot vote --delistings yes").await["set"]["done"], 200);
    }
    assert_eq!(ok(&setup, "list list").await["entries"].as_array().unwrap().len(), 140);
}
