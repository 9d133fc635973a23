//! From a recipient's request for assistance to the consent to use a record in court, and a dossier, in the browser.

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use serde_json::json;

use crate::console::browser::{path, text};
use crate::console::desk::{CONFIRM, Desk};
use crate::console::inquiries::evidence;
use crate::console::records::{pending, permit};
use crate::support::Setup;

const ASKER: &str = "opcw-operator-desk-1";
const FRANCE: &str = "fr-operator-desk-1";
const CONDITION: &str = "Ask the witness first";

/// A member's approver reads these words in its only pending approval, and approves it.
async fn approve(desk: &mut Desk, member: &str, words: &str) {
    let (id, approver) = (pending(&desk.setup, member).await, desk.setup.context(member, Approver));
    desk.act_as(&approver).open(&format!("/approvals/{id}")).says(words).look_at_answer("approval-with-terms");
    desk.fill("input[value='yes']", "").click(CONFIRM).says("Approved");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_recipient_asks_two_members_and_gets_consent_to_use_a_record_in_court() {
    let setup = Setup::start_with_recipients(&["FR", "DE"], &["OPCW"], "unanimity").await;
    for (member, party) in [("OPCW", "FR"), ("OPCW", "DE"), ("FR", "OPCW"), ("DE", "OPCW")] {
        permit(&setup, member, party).await;
    }
    let entry = setup.listed("FR", &["FR", "DE"], "QASRELI, Bahur").await;
    // A recipient cannot know that this proposal is the entry's.
    let proposal = setup.ok("FR", Operator, &["proposal", "list"]).await["records"][0]["id"].clone();
    let tape = evidence(&setup, "FR", "The tape", json!({"tier": "restricted"}), &[proposal.as_str().unwrap()]).await;
    let (desk, page) = (&mut Desk::start(setup, FRANCE).await, format!("/evidence/{tape}"));
    desk.open(&page).click("a[href$='/conditions']").fill("[name='add']", CONDITION).click(CONFIRM).look("conditions");

    let request = ask(desk, &entry).await;
    desk.act_as("de-operator-desk-1")
        .until(&request, "Flight records")
        .await
        .click("a[href$='/decline']")
        .click(CONFIRM);
    approve(desk, "DE", "IIT 14").await;
    desk.act_as(FRANCE).until(&request, "The tape").await.click("a[href$='/answer']");
    desk.fill(&format!("[value='{tape}']"), "").click(CONFIRM).says(CONDITION);
    let unread = ["approve", "yes", &pending(&desk.setup, "FR").await];
    desk.setup.refused(Exit::Conflict, "FR", Approver, &unread, &["have not been shown"]).await;
    approve(desk, "FR", CONDITION).await;
    desk.act_as(ASKER).until(&request, "Declined").await.until(&request, "that may fit: 1").await.look("own-request");

    desk.follow(&page).says("only with the originator’s consent").click("a[href$='/consent']").look("consent");
    let release = path(&mut desk.fill("[name='purpose']", "Trial in Koblenz").click(CONFIRM).browser);
    approve(desk, "OPCW", "Trial in Koblenz").await;
    desk.act_as(FRANCE)
        .open(&format!("{page}/conditions?remove=1"))
        .fill("[name='reason']", "She agreed")
        .click(CONFIRM);
    desk.until("/", "for consent to use “The tape”").await.follow(&release).fill("[value='yes']", "").click(CONFIRM);
    approve(desk, "FR", "removed by desk-1, with the reason “She agreed”").await;
    desk.act_as(ASKER).until(&page, "Consent given").await.says("Trial in Koblenz").look("with-consent");
    assert!(!text(&mut desk.browser).contains(CONDITION));

    desk.act_as(FRANCE).open(&format!("/list/{entry}")).click("a[href$='/dossier']").look("dossier-request");
    desk.fill("[name='authority']", "The prosecutor").fill("[name='case']", "17/26").fill("[value='proceedings']", "");
    desk.fill("[name='with_sources']", "").click(CONFIRM).says("With its sources");
    approve(desk, "FR", CONDITION).await;
    desk.open("/dossiers").says("Its requester can download it").look("dossiers");

    desk.act_as(FRANCE).open(&page).click("a[href$='/grant']").look("grant");
    desk.fill("[name='to']", "OPCW").fill("[name='purpose']", "Inquiry").fill("[value='lead']", "").click(CONFIRM);
    approve(desk, "FR", "no longer apply: “Trial in Koblenz").await;
    desk.open(&release).says("later terms have replaced it");
    desk.act_as(ASKER).until(&release, "later terms have replaced it").await;
    let listed = desk.setup.process("OPCW", Operator, &["evidence", "list", "--about", &entry]).output().unwrap();
    assert!(String::from_utf8_lossy(&listed.stderr).contains("a recipient has no list"));

    // An edit takes the record from the asker. That revives no consent, and a new one does not bring it back.
    let again = desk.setup.approved("OPCW", Operator, &["release", "consent", &tape, "--court", "Paris"]).await;
    let again = again["resource"].as_str().unwrap();
    let edited = json!({"title": "The tape", "material": "audio", "marking": {"tier": "restricted"}});
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, edited.to_string()).unwrap();
    desk.act_as(FRANCE).until(&format!("/releases/{again}"), "Paris").await;
    desk.setup
        .ok("FR", Operator, &["evidence", "edit", &tape, "-f", file.path().to_str().unwrap(), "--end-shares"])
        .await;
    desk.open(&release).says("the access has ended");
    let granted = desk.setup.process("FR", Operator, &["release", "grant", again]).output().unwrap();
    assert!(String::from_utf8_lossy(&granted.stderr).contains("is not shared with it"), "{granted:?}");
}

/// Writes, corrects and sends the request. Returns the address of its page.
async fn ask(desk: &mut Desk, entry: &str) -> String {
    desk.act_as(ASKER).open("/inquiries").follow("/inquiries/new").look("new-request");
    desk.fill("[name='case']", "IIT 14").fill("[name='wanted']", "Records").fill("[value='proceedings']", "");
    desk.fill("[name='entries']", entry).fill("[value='FR']", "").fill("[value='DE']", "");
    desk.fill("[name='due']", "1 March 2020").click(CONFIRM).says("The due date is in the past");
    let request = path(&mut desk.fill("[name='due']", "1 March 2099").click(CONFIRM).says("Saved").browser);
    desk.click("a[href$='/edit']")
        .click("a[href$='=request']")
        .fill("[name='wanted']", "Flight records")
        .click(CONFIRM);
    desk.open(&request).look("send-request").fill("[value='FR']", "").fill("[value='DE']", "").click(CONFIRM);
    approve(desk, "OPCW", "Flight records").await;
    request
}
