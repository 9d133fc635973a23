//! One story through the users' jobs. What the commands and the console tell them is kept in `snapshots`, so that a
//! change of it shows in a diff. `INSTA_UPDATE=always` writes the snapshots anew: read the diff as those users would.

mod stable;
mod transcript;

use std::process::Command;

use comity_core::Role::{Approver, Auditor, Operator, Policy};

use self::stable::first_id;
use self::transcript::{Person, Transcript};

const DESK: Person = ("FR", Operator);
const APPROVER: Person = ("FR", Approver);
const POLICY_OFFICER: Person = ("FR", Policy);
const AUDITOR: Person = ("FR", Auditor);
const GERMANY: Person = ("DE", Operator);
const CANADA: Person = ("CA", Operator);

const POLICY: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource)
    when { resource.tier <= 3 };"#;

const PROPOSAL: &str = "title: VOLTRANE, Emeric
marking: {tier: restricted, releasable_to: [DE]}
subject:
  kind: person
  names: [{full: 'VOLTRANE, Emeric', kind: primary}]
statement_of_case: He directed the filling of munitions. He still holds the post.
involvement: [produces]
assessment: Two sources agree.
sources: [{description: A technician at the plant}]
";

const EVIDENCE: &str = "title: Intercepted call of 4 April 2017
marking: {tier: restricted, releasable_to: [DE]}
material: audio
description: Emeric Voltrane speaks of the delivery.
holder: The service
";

/// The case that the story follows.
struct Case {
    proposal: String,
    evidence: String,
    entry: String,
    /// The approval of the entry's review, which has its reasons.
    review: String,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn people_are_told_what_the_snapshots_say() {
    // Times are printed in the reader's zone, and a process cannot safely change its own.
    if !std::env::var("TZ").is_ok_and(|zone| zone == "UTC") {
        let name = "story::people_are_told_what_the_snapshots_say";
        let mut in_utc = Command::new(std::env::current_exe().unwrap());
        let output = in_utc.args(["--ignored", "--exact", name]).env("TZ", "UTC").output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("ok. 1 passed"), "{printed}{}", String::from_utf8_lossy(&output.stderr));
        return;
    }
    let story = &mut Transcript::start().await;
    let proposal = sharing(story).await;
    let case = listing(story, proposal).await;
    official_lists(story).await;
    court_and_bank(story, &case).await;
    annulment(story, &case).await;
    erasure(story, &case).await;
    audit(story, &case).await;
}

/// France shares a proposal, corrects it, takes it back, and shares it again. Returns the proposal.
async fn sharing(story: &mut Transcript) -> String {
    story.setup.file("de.cedar", POLICY);
    story.setup.file("case.yaml", PROPOSAL);
    let proposal = first_id(&story.command(DESK, "proposal draft -f ~/case.yaml").await, "FR-P-");
    story.command(DESK, "tasks").await;
    story.approved(DESK, &format!("proposal share {proposal} --with DE --until 90d")).await;
    story.command(POLICY_OFFICER, &format!("policy explain --party DE {proposal}")).await;
    story.approved(POLICY_OFFICER, "policy apply --party DE ~/de.cedar").await;
    story.command(GERMANY, &format!("proposal show {proposal}")).await;
    story.page(GERMANY, &format!("/cases/{proposal}"));
    story.command(CANADA, &format!("proposal show {proposal}")).await;

    let document = story.setup.read("FR", Operator, &["proposal", "show", &proposal, "--document"]).await;
    story.setup.file("case.yaml", &document.replace("still holds the post", "held the post until 2019"));
    story.approved(DESK, &format!("proposal edit {proposal} -f ~/case.yaml --keep-shares")).await;
    story.command(DESK, "recall held --party DE").await;

    story.approved(DESK, &format!("recall take-back {proposal} --from DE")).await;
    story.command(GERMANY, &format!("proposal show {proposal}")).await;
    story.approved(DESK, &format!("proposal share {proposal} --with DE")).await;
    story.command(DESK, &format!("proposal show {proposal}")).await;
    story.page(DESK, &format!("/cases/{proposal}"));
    story.end_chapter("1-sharing");
    proposal
}

/// The members list the subject, and France reviews the entry.
async fn listing(story: &mut Transcript, proposal: String) -> Case {
    story.setup.file("tape.wav", "a recording");
    story.setup.file("tape.yaml", &format!("{EVIDENCE}links: [{proposal}]"));
    let evidence = first_id(&story.command(DESK, "evidence add ~/tape.wav -f ~/tape.yaml").await, "FR-E-");
    let alone = story.command(DESK, &format!("proposal share {proposal} --with DE --until 90d")).await;
    story.unseen(DESK, &format!("approve withdraw {}", first_id(&alone, "A-"))).await;
    story.approved_unseen(DESK, &format!("proposal share {proposal} {evidence} --with DE")).await;

    let tabling = story.request(DESK, &format!("proposal table {proposal}")).await;
    story.command(APPROVER, "tasks").await;
    story.page(APPROVER, "/");
    story.command(APPROVER, &format!("approve yes {tabling}")).await;
    story.settle().await;

    let ballot = open_ballot(story).await;
    story.command(CANADA, "tasks").await;
    story.command(CANADA, &format!("ballot show {ballot}")).await;
    story.page(CANADA, &format!("/ballots/{ballot}"));
    story.approved_unseen(DESK, &format!("ballot vote {ballot} yes")).await;
    story.approved(GERMANY, &format!("ballot vote {ballot} yes")).await;

    let adopted = story.unseen(DESK, &format!("ballot show {ballot}")).await;
    let entry = adopted["entry"].as_str().unwrap().to_owned();
    let measure = "--id CHEM-19 --programme CHEM --legal-act 'Decree 2020-14' --imposes asset_freeze --from 2020-02-03";
    story.approved_unseen(DESK, &format!("measure attach {entry} {measure}")).await;
    let review = format!("list review {entry} --reason 'The call is confirmed.' --tier restricted");
    let review = story.approved(DESK, &review).await;
    story.command(CANADA, &format!("list show {entry}")).await;
    story.page(DESK, &format!("/cases/{entry}"));
    story.end_chapter("2-listing");
    Case { proposal, evidence, entry, review }
}

/// A subject of France's own list is listed. Then the list changes her post, and says that she has died.
async fn official_lists(story: &mut Transcript) {
    import_own_list(story, "2025-06-01", "Chemist", "Bought precursors.").await;
    story.unseen(DESK, "gaps include fr-list:1 --reason ours").await;
    story.command(DESK, "gaps").await;
    story.command(DESK, "gaps draft --kind missing_entry --tier official").await;
    story
        .command(DESK, "proposal complete --incomplete --statement 'Part of the network.' --involvement produces")
        .await;
    story.approved(DESK, "proposal table --all-drafts").await;
    adopt_open_ballot(story).await;
    story.approved(DESK, "gaps draft --legal-act 'Decree 2020-14' --from 2020-02-03").await;
    story.command(DESK, "gaps").await;

    import_own_list(story, "2025-07-01", "Head of the laboratory", "Reportedly deceased.").await;
    story.command(DESK, "tasks").await;
    let gaps = story.command(DESK, "gaps").await;
    story.page(DESK, "/proposals/gaps");
    let advice = gaps.lines().find(|line| line.starts_with("once you have read")).unwrap();
    let drafted = story.command(DESK, advice.split_once("comity ").unwrap().1).await;
    let amendment = first_id(&drafted, "FR-P-");
    story.page(DESK, &format!("/cases/{amendment}"));
    story.approved(DESK, &format!("proposal table {amendment}")).await;
    adopt_open_ballot(story).await;
    story.command(DESK, "gaps").await;
    story.command(DESK, "match find 'Mira Orlanti'").await;
    story.end_chapter("3-official-lists");
}

async fn import_own_list(story: &mut Transcript, date: &str, post: &str, remark: &str) {
    let list = format!(
        "<CONSOLIDATED_LIST dateGenerated=\"{date}T00:00:00Z\"><INDIVIDUALS><INDIVIDUAL>\
         <FIRST_NAME>Mira ORLANTE</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>1</REFERENCE_NUMBER>\
         <COMMENTS1>{remark}</COMMENTS1><DESIGNATION><VALUE>{post}</VALUE></DESIGNATION>\
         <INDIVIDUAL_DATE_OF_BIRTH><YEAR>1962</YEAR></INDIVIDUAL_DATE_OF_BIRTH>\
         </INDIVIDUAL></INDIVIDUALS><ENTITIES/></CONSOLIDATED_LIST>"
    );
    story.setup.file("list.xml", &list);
    story.command(DESK, "import un-xml ~/list.xml --list fr-list --member FR --imposes asset_freeze").await;
}

const VERIFY_DOSSIER: &str = "dossier verify ~/dossier --genesis ~/genesis.json";
const SCREEN_PAYMENTS: &str = "screen --customers ~/payments.csv --folder ~/list --genesis ~/genesis.json \
                               --receipts ~/receipts --key ~/screening.key --map ~/map.toml";

/// A prosecutor checks a dossier, and a bank dismisses a namesake.
async fn court_and_bank(story: &mut Transcript, case: &Case) {
    let make = format!("dossier make {} --for 'National Prosecutor' --case 17/25 --use lead", case.entry);
    let approval = story.approved(DESK, &make).await;
    story.command(DESK, &format!("dossier write {approval} ~/dossier")).await;
    story.command(DESK, VERIFY_DOSSIER).await;
    story.unseen(DESK, "list publish ~/list --files-only").await;
    story.command(DESK, "list verify ~/list --genesis ~/genesis.json").await;

    let payments = "Beneficiary,Beneficiary IBAN,Text\n\
                    Emeric Voltrane,DE89370400440532013000,Rent\n\
                    Helga Brandt,DE02120300000000202051,Invoice 4\n";
    story.setup.file("payments.csv", payments);
    story.command(DESK, "screen --customers ~/payments.csv --print-map").await;
    story.setup.file("map.toml", "\"Beneficiary IBAN\" = \"beneficiary.account\"");
    story.unseen(DESK, "screen key ~/screening.key").await;
    let alert = first_id(&story.command(DESK, SCREEN_PAYMENTS).await, "H");
    story
        .command(
            DESK,
            &format!(
                "screen dismiss {alert} --receipts ~/receipts --key ~/screening.key --by Weber --reason 'Born in 1994'"
            ),
        )
        .await;
    story.setup.file("payments.csv", &format!("{payments}Emeric Voltrane,LB62099900000001001901229114,Rent\n"));
    story.command(DESK, SCREEN_PAYMENTS).await;
    story.end_chapter("4-court-and-bank");
}

/// The listed man was somebody else. The members annul his entry, and the court and the bank learn of it.
async fn annulment(story: &mut Transcript, case: &Case) {
    let entry = &case.entry;
    story
        .command(DESK, &format!("delisting register {entry} --received 2025-01-12 --due 2025-04-12 --from 'A lawyer'"))
        .await;
    story.page(DESK, &format!("/cases/{entry}"));
    story.approved(DESK, &format!("list delist {entry} --ground mistaken_identity --statement 'A namesake.'")).await;
    let ballot = open_ballot(story).await;
    story.approved(GERMANY, &format!("ballot vote {ballot} yes")).await;
    story.command(DESK, "tasks").await;
    story.page(DESK, "/");
    story.page(DESK, &format!("/cases/{entry}"));
    story.command(CANADA, &format!("list show {entry}")).await;

    story.unseen(DESK, "list publish ~/list --files-only").await;
    story.command(DESK, &format!("{VERIFY_DOSSIER} --list ~/list")).await;
    story.command(DESK, "screen --name 'Emeric Voltrane' --folder ~/list --genesis ~/genesis.json").await;
    story.end_chapter("5-annulment");
}

/// An auditor asks who saw the evidence. The man asks what is kept on him, and has it erased.
async fn erasure(story: &mut Transcript, case: &Case) {
    let records = format!("{} {}", case.proposal, case.evidence);
    story.approved_unseen(DESK, &format!("measure end {} --id CHEM-19 --ended 2025-05-01", case.entry)).await;
    story.command(AUDITOR, &format!("audit who-saw {}", case.evidence)).await;
    story.command(DESK, "personal-data search 'Emerik Voltrane'").await;
    story.command(DESK, &format!("personal-data copy {records} -O ~/copy.html")).await;
    story.command(DESK, &format!("personal-data erase {records} --dry-run")).await;
    story.unseen(DESK, "tasks tick authority_told --all").await;
    story.approved(DESK, &format!("personal-data erase {records} --reason 'File 2025/114' --yes")).await;
    story.until_erased(&case.proposal).await;
    story.command(DESK, "tasks").await;
    story.command(DESK, "tasks tick authority_told --all").await;
    story.until_erased(&case.evidence).await;
    story.command(DESK, "personal-data search 'Emerik Voltrane'").await;
    story.approved(DESK, &format!("personal-data erase {} --reason 'File 2025/114' --yes", case.review)).await;
    story.end_chapter("6-erasure");
}

/// The log has the readers of the review's reasons under the entry, and each erasure under its approver. Its other
/// leaves depend on timing, so this has no snapshot.
async fn audit(story: &Transcript, case: &Case) {
    let readers = story.unseen(AUDITOR, &format!("audit who-saw {}", case.entry)).await;
    assert!(readers.to_string().contains("review_reasons"), "{readers}");
    let report = story.audit_report().await;
    let erasures = report["figures"].as_array().unwrap().iter().filter(|figure| figure["kind"] == "records_erased");
    let erasures = Vec::from_iter(erasures.map(|figure| (figure["subject"].as_str().unwrap(), &figure["count"])));
    assert!(matches!(erasures[..], [(person, count)] if person.contains("approver") && *count == 3), "{erasures:?}");
}

async fn open_ballot(story: &Transcript) -> String {
    story.unseen(DESK, "ballot list --open").await["ballots"][0]["id"].as_str().unwrap().to_owned()
}

async fn adopt_open_ballot(story: &Transcript) {
    let ballot = open_ballot(story).await;
    for voter in [DESK, GERMANY] {
        story.approved_unseen(voter, &format!("ballot vote {ballot} yes")).await;
    }
}
