//! What a proposal's author can do in the console besides writing: withdraw, register evidence, amend an entry, answer
//! partners.

use comity_client::ContextsFile;
use comity_console::Person;
use comity_core::Role::{self, Admin, Approver, Operator};
use comity_core::values::canonical::Hex32;
use comity_testkit::wait_until_blocking;
use comity_tests::browser::Browser;
use serde_json::Value;

use crate::console::browser::{act_as, answer, axe, look, path, send, text, write};
use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_request_that_its_author_withdrew_cannot_be_decided() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let mut visitor = Visitor::at(&setup).await;
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    visitor.act_as("fr-operator-desk-1");
    let asked = visitor.send(&format!("/proposals/{proposal}/lay"), "amends=new");
    assert!(asked.text.contains("It now awaits a colleague’s approval"), "{}", asked.text);
    let waiting = setup.ok("FR", Operator, &["approve", "list"]).await;
    let id = waiting["approvals"][0]["id"].as_str().unwrap();
    let page = format!("/approvals/{id}");
    // An auditor asks for a record by its number.
    assert!(asked.text.contains(&format!(">{proposal}<")), "{}", asked.text);
    // The proposal's page links to the approval, so that nobody asks again.
    assert!(asked.text.contains(&format!("href=\"{page}\"")), "{}", asked.text);

    let start = visitor.get("/").text;
    assert!(start.contains(&page) && !start.contains("Finish this draft"), "{start}");
    let second = setup.draft_of("FR", "DOE, Ada", "Another case.").await;
    assert!(!visitor.get(&format!("/proposals/{second}")).text.contains(&page));

    // All text is in French, including the title that the node generates.
    visitor.read_in("fr");
    let shown = visitor.get(&page).text;
    let decided = shown.split("<details>").next().unwrap();
    assert!(decided.contains("Déposer la proposition de désigner DOE, Ada"), "{decided}");
    assert!(!decided.contains("public part") && !shown.contains("table the"), "{decided}");
    assert!(visitor.get("/approvals").text.contains("Déposer la proposition de désigner DOE, Ada"));

    // Only its author sees the option to withdraw it, and only its author can.
    visitor.act_as("fr-approver-desk-2");
    assert!(!visitor.get(&page).text.contains("take_back"));
    let refused = visitor.send(&page, "approve=take_back");
    assert_eq!(refused.status, 403, "{}", refused.text);
    visitor.act_as("fr-operator-desk-1");
    let back = visitor.send(&page, "");
    assert!(back.text.contains("Demande retirée"), "{}", back.text);
    let withdrawn = setup.ok("FR", Operator, &["approve", "show", id]).await;
    assert_eq!(withdrawn["state"], "refused");
    visitor.act_as("fr-approver-desk-2");
    assert!(!visitor.get(&page).text.contains("name=\"approve\""));

    // The approver is shown a ballot that was opened after the request. The author is shown the reason for the refusal.
    let again = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
    setup.approved("FR", Operator, &["proposal", "table", &second]).await;
    let page = format!("/approvals/{}", again["id"].as_str().unwrap());
    assert!(visitor.get(&page).text.contains("Un scrutin concernant DOE, Ada est en cours"));
    visitor.send(&page, "approve=no&reason=Un+doublon.");
    visitor.act_as("fr-operator-desk-1");
    let start = visitor.get("/").text;
    assert!(start.contains("Un doublon.") && start.contains("Terminer ce projet"), "{start}");

    assert_eq!(visitor.get("/list/zz").status, 404);
    assert!(visitor.get("/list?name=doe").text.contains("from=%2Flist%3Fname%3Ddoe"), "the search in English");
    let wrong = visitor.send("/proposals/new", "marking.tier=secret&marking.handling=never");
    assert!(wrong.status == 422 && wrong.text.contains("<strong>SECRET"), "{}", wrong.text);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_rejected_proposal_is_shown_as_rejected_until_it_is_tabled_again() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let mut visitor = Visitor::at(&setup).await;
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    let page = format!("/proposals/{proposal}");
    let assert_status = |visitor: &Visitor, status: &str, not: &str| {
        for address in ["/proposals", page.as_str()] {
            let shown = visitor.get(address).text;
            assert!(shown.contains(&format!(">{status}<")) && !shown.contains(&format!(">{not}<")), "{shown}");
        }
    };
    visitor.act_as("fr-operator-desk-1");
    let ballot = setup.table("FR", &proposal).await;
    assert_status(&visitor, "tabled", "draft");

    for member in ["DE", "CA"] {
        setup.ballot(member, &ballot, |_| true).await;
        setup.approved(member, Operator, &["ballot", "vote", &ballot, "no", "--yes"]).await;
    }
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "rejected").await;
    assert_status(&visitor, "rejected", "tabled");
    let shown = visitor.get(&page).text;
    assert!(shown.contains("Too few states voted yes.") && shown.contains(&format!("/ballots/{ballot}")), "{shown}");
    assert!(shown.contains("Table it again") && shown.contains(&format!("{page}/edit")), "{shown}");

    let again = setup.table("FR", &proposal).await;
    assert_status(&visitor, "tabled", "rejected");
    for member in ["FR", "DE"] {
        setup.vote(member, &again).await;
    }
    let adopted = setup.ballot("FR", &again, |ballot| ballot["state"] == "adopted").await;
    let entry = adopted["entry"].as_str().unwrap();
    assert_status(&visitor, "adopted", "tabled");
    assert_status(&visitor, &format!("as {entry}"), &format!("adopted as {entry}"));
    visitor.read_in("fr");
    assert_status(&visitor, &format!("sous le numéro {entry}"), "déposée");
}

#[tokio::test(flavor = "multi_thread")]
async fn evidence_is_registered_by_its_hash_and_its_file_is_not_stored() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let page = format!("/proposals/{proposal}/evidence");
    visitor.act_as("fr-operator-desk-1");
    let content = "a recording\r\n--x\r\n".repeat(10_000);
    let sha256 = Hex32(comity_core::sha256(content.as_bytes())).to_string();
    let marking = "marking.tier=secret&marking.handling=never&marking.releasable_to=DE";
    let form = visitor.get(&page).text;
    assert!(
        !form.contains("multipart")
            && !form.split("type=\"file\"").nth(1).unwrap().split('>').next().unwrap().contains("name="),
        "no form sends the file"
    );

    // All errors are shown at once, and what was typed stays.
    let wrong = visitor.send(&page, &format!("{marking}&sha256={}&bytes=many", &sha256[1..]));
    assert_eq!(wrong.status, 422, "{}", wrong.text);
    for expected in [
        &sha256[1..],
        "enter its fingerprint: 64",
        "Enter a whole number",
        "Select the type of material",
        "Enter a title",
    ] {
        assert!(wrong.text.contains(expected), "{expected}: {}", wrong.text);
    }

    // Windows writes hashes in capitals.
    let file = format!("sha256={}&bytes={}&title=tape.wav", sha256.to_uppercase(), content.len());
    let sent = visitor.send(&page, &format!("{marking}&{file}&material=recording&holder=The+service"));
    assert_eq!(sent.status, 200, "{}", sent.text);
    let shown = visitor.get(&format!("/proposals/{proposal}")).text;
    assert!(shown.contains("tape.wav") && shown.contains("SECRET"), "{shown}");
    let listed = setup.ok("FR", Operator, &["evidence", "list"]).await;
    let id = listed["records"][0]["id"].as_str().unwrap();
    let document = setup.ok("FR", Operator, &["evidence", "show", id]).await["document"].clone();
    assert_eq!(
        (document["sha256"].as_str(), document["links"][0].as_str()),
        (Some(sha256.as_str()), Some(proposal.as_str()))
    );
    assert_eq!(document["bytes"].as_u64(), Some(content.len() as u64));

    // Sharing the reference needs another person's approval, as for a proposal.
    let reference = format!("/evidence/{id}");
    assert!(shown.contains(&format!("href=\"{reference}\"")), "{shown}");
    let page = visitor.get(&reference).text;
    assert!(page.contains(&sha256) && page.contains("Would see nothing") && page.contains("The service"), "{page}");
    let asked = visitor.send(&reference, "parties=DE");
    assert!(asked.text.contains("Share “tape.wav” with Germany. It now awaits"), "{}", asked.text);
    assert!(asked.text.contains("SECRET"), "what was asked for names a secret record: {}", asked.text);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_partners_release_request_is_shown_on_the_start_page() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    for (member, party) in [("FR", "DE"), ("DE", "FR")] {
        let text = format!(
            "@id(\"all\") permit (principal == Party::\"{party}\", action in [Action::\"discover\", Action::\"read\"], resource) \
             when {{ resource.tier <= 4 }};"
        );
        let file = setup.file("policy.cedar", &text);
        setup.approved(member, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
    }
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let operator = setup.context("DE", Operator);
    setup.runner.until("the proposal", &operator, &["proposal", "show", &proposal], |_| true).await;
    let request = ["release", "request", &proposal, "--to", "CA", "--purpose", "For its own listing.", "--use", "lead"];
    setup.approved("DE", Operator, &request).await;
    let is_there = |found: &Value| found["releases"].as_array().is_some_and(|all| !all.is_empty());
    setup.runner.until("the request", &setup.context("FR", Operator), &["release", "list"], is_there).await;

    visitor.act_as("fr-operator-desk-1");
    let start = visitor.get("/").text;
    assert!(
        start.contains("Answer the request of Germany for the onward release of “The quiet title” to Canada"),
        "{start}"
    );
    let id = start.split("href=\"/releases/").nth(1).unwrap().split('"').next().unwrap();
    let page = format!("/releases/{id}");
    let shown = visitor.get(&page).text;
    assert!(shown.contains("For its own listing.") && shown.contains(r#"value="lead" checked"#), "{shown}");
    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        browser.open(&visitor.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &visitor, "fr-operator-desk-1");
        look(&mut browser, &axe, &visitor.address, "/", "start-with-a-request");
        look(&mut browser, &axe, &visitor.address, &page, "release");
    }
    let wrong = visitor.send(&page, "grant=no&purpose=");
    assert!(wrong.status == 422 && wrong.text.contains("Give a reason"), "{}", wrong.text);
    let asked = visitor.send(&page, "grant=no&purpose=Not+now.");
    assert!(asked.text.contains("It now awaits a colleague’s approval"), "{}", asked.text);
    let waiting = setup.ok("FR", Approver, &["approve", "list"]).await;
    setup.approve("FR", waiting["approvals"][0]["id"].as_str().unwrap()).await;
    let start = visitor.get("/").text;
    assert!(!start.contains("/releases/"), "{start}");
    assert!(visitor.get(&page).text.contains("Not now."));

    let fields = "primary_name=DOE";
    let edited = visitor.send(&format!("/proposals/{proposal}/edit?page=names"), fields).text;
    assert!(edited.contains("It is no longer shared with Germany"), "{edited}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_partner_asks_on_the_proposals_page_and_is_answered_there() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    for (member, party) in [("FR", "DE"), ("DE", "FR")] {
        let text = format!(
            "@id(\"all\") permit (principal == Party::\"{party}\", action in [Action::\"discover\", Action::\"read\"], resource) \
             when {{ resource.tier <= 4 }};"
        );
        let file = setup.file("policy.cedar", &text);
        setup.approved(member, Role::Policy, &["policy", "apply", "--party", party, &file]).await;
    }
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let operator = setup.context("DE", Operator);
    setup.runner.until("the proposal", &operator, &["proposal", "show", &proposal], |_| true).await;
    let page = format!("/proposals/{proposal}");
    let say = format!("{page}/say");

    visitor.act_as("de-operator-desk-1");
    let form = visitor.get(&page).text;
    assert!(form.contains("Ask a question or give an opinion") && !form.contains("A source nobody may know"), "{form}");
    visitor.send(&say, "stance=question&text=On+what+does+it+rest%3F");
    let approve = async |member: &str| {
        let waiting = setup.ok(member, Approver, &["approve", "list"]).await;
        setup.approve(member, waiting["approvals"][0]["id"].as_str().unwrap()).await
    };
    visitor.act_as("de-approver-desk-2");
    let start = visitor.get("/").text;
    assert!(start.contains("Share “a question about The quiet title” with France"), "{start}");
    approve("DE").await;
    let is_there =
        |count: usize| move |found: &Value| found["records"].as_array().is_some_and(|all| all.len() == count);
    let opinions = ["opinion", "list", "--on", &proposal];
    setup.runner.until("the question", &setup.context("FR", Operator), &opinions, is_there(1)).await;

    visitor.act_as("fr-operator-desk-1");
    let start = visitor.get("/").text;
    assert!(start.contains("Answer Germany on the proposal “The quiet title”"), "{start}");
    assert!(visitor.get(&page).text.contains("On what does it rest?"));
    let answered = visitor.send(&say, "parties=DE&text=On+a+recording.");
    assert!(
        answered.text.contains("On a recording.") && !answered.text.contains("would see nothing"),
        "{}",
        answered.text
    );
    assert!(visitor.get("/").text.contains("Answer Germany"), "the answer may still be refused");
    approve("FR").await;
    assert!(!visitor.get("/").text.contains("Answer Germany"));
    setup.runner.until("the answer", &operator, &opinions, is_there(2)).await;
    visitor.act_as("de-operator-desk-1");
    assert!(visitor.get(&page).text.contains("On a recording."));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_partners_recall_is_shown_to_people_who_may_have_printed_the_record() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let text = "@id(\"all\") permit (principal == Party::\"DE\", action in [Action::\"discover\", Action::\"read\"], resource) \
                when { resource.tier <= 4 };";
    let file = setup.file("policy.cedar", text);
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &file]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let operator = setup.context("DE", Operator);
    setup.runner.until("the proposal", &operator, &["proposal", "show", &proposal], |_| true).await;
    // Germany has no policy for France.
    visitor.act_as("de-operator-desk-1");
    let asked = visitor.send(&format!("/proposals/{proposal}/say"), "stance=question&text=Why").text;
    assert!(asked.contains("would see nothing"), "{asked}");
    setup.approved("FR", Operator, &["recall", "start", &proposal, "--reason", "A reason.", "--yes"]).await;
    let is_there = |found: &Value| found["received"].as_array().is_some_and(|all| !all.is_empty());
    setup.runner.until("the recall", &operator, &["recall", "list"], is_there).await;

    visitor.act_as("de-operator-desk-1");
    let start = visitor.get("/").text;
    assert!(start.contains("a record recalled by France"), "{start}");
    let id = start.split("href=\"/recalls/").nth(1).unwrap().split('"').next().unwrap();
    let asked = visitor.send(&format!("/recalls/{id}"), "because=A+copy+is+with+a+court.");
    assert!(asked.text.contains("It now awaits a colleague’s approval"), "{}", asked.text);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_delisting_request_is_answered_by_tabling_the_delisting() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let visitor = Visitor::at(&setup).await;
    let request = "received=3+February+2026&due=3+May+2026&from=A+lawyer&note=";

    // Germany has no policy for France, so what it registers does not reach France.
    let german = setup.context("DE", Operator);
    setup.runner.until("the entry", &german, &["list", "show", &entry], |_| true).await;
    visitor.act_as(&german);
    let asked = visitor.send(&format!("/requests/register/{entry}"), request).text;
    let held_back = ") has not reached France";
    assert!(!visitor.get("/").text.contains(held_back), "nobody has approved it yet");
    let approval_in =
        |page: &str| page.split("href=\"/approvals/").nth(1).unwrap().split('"').next().unwrap().to_owned();
    let to_send = format!("Send the request to delist DOE, Ada ({entry}) to France, or withdraw it");
    assert!(!visitor.get("/").text.contains(&to_send), "an approver has that task");
    let refused = setup.ok("DE", Approver, &["approve", "no", &approval_in(&asked), "--reason", "Not yet."]).await;
    assert!(visitor.get("/").text.contains(&to_send));
    let page = format!("/requests/{}", refused["resource"].as_str().unwrap());
    let shown = visitor.get(&page).text;
    assert!(shown.contains("Send the request") && shown.contains("Withdraw the request"), "{shown}");
    let asked = visitor.send(&page, "").text;
    assert!(!asked.contains("Send the request") && !visitor.get("/").text.contains(&to_send), "{asked}");
    setup.approve("DE", &approval_in(&asked)).await;
    let start = visitor.get("/").text;
    assert!(start.contains(held_back) && start.contains("3 May 2026, 24:00"), "{start}");

    visitor.act_as("fr-operator-desk-1");
    let registered = visitor.send(&format!("/requests/register/{entry}"), request);
    let proposal = setup.ok("FR", Operator, &["list", "show", &entry]).await["proposal"].as_str().unwrap().to_owned();
    let shown = visitor.get(&format!("/proposals/{proposal}")).text;
    assert!(shown.contains("– delisting request") && !shown.contains(">Not sent<"), "{shown}");
    let delist = format!("/list/{entry}/delist");
    assert!(registered.text.contains(&format!("href=\"{delist}\"")), "{}", registered.text);
    let task = format!("Reply to the request to delist DOE, Ada ({entry})");
    let start = visitor.get("/").text;
    assert!(start.contains(&task), "{start}");

    let wrong = visitor.send(&delist, "ground=mistaken_identity&statement=");
    assert!(wrong.status == 422 && wrong.text.contains("Enter the statement of reasons"), "{}", wrong.text);
    let asked = visitor.send(&delist, "ground=mistaken_identity&statement=Somebody+else+was+meant.");
    assert!(asked.text.contains("It now awaits a colleague’s approval"), "{}", asked.text);
    let waiting = setup.ok("FR", Operator, &["approve", "list"]).await;
    visitor.act_as("fr-approver-desk-2");
    let page = format!("/approvals/{}", waiting["approvals"][0]["id"].as_str().unwrap());
    let shown = visitor.get(&page).text;
    let opened = shown.split("<details>").next().unwrap();
    assert!(opened.contains("Somebody else was meant."), "what the states will read stands open: {shown}");
    let done = visitor.send(&page, "approve=yes");
    assert!(done.text.contains("Approved and carried out"), "{}", done.text);
    visitor.act_as("fr-operator-desk-1");
    let start = visitor.get("/").text;
    assert!(!start.contains(&task) && start.contains("/ballots/"), "{start}");
}

/// One of France's people with a key of their own, enrolled by its administrator.
async fn signer(setup: &Setup, role: Role, name: &str) -> Person {
    let host = setup.federation.host("FR").unwrap();
    let key = host.folder.join(format!("{name}.key"));
    setup.ok("FR", Operator, &["pki", "person", "--name", name, "-O", key.to_str().unwrap()]).await;
    let (role_name, path) = (role.to_string(), key.display().to_string());
    setup.approved("FR", Admin, &["member", "enroll", name, "--role", &role_name, "--key", &path]).await;
    let contexts = ContextsFile::read(&setup.federation.contexts()).unwrap();
    let (id, mut context) = contexts.choose(Some(&host.context(role, name))).unwrap();
    context.signing_key = Some(key);
    Person { id, member: host.member, role, name: name.to_owned(), context, state_folder: None }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_amendment_is_shown_old_and_new_and_signed_by_two_people_with_their_own_keys() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let people = vec![signer(&setup, Operator, "desk-1").await, signer(&setup, Approver, "desk-2").await];
    setup.approved("FR", Admin, &["member", "require-signatures", "on"]).await;
    let mut visitor = Visitor::of(people).await;

    visitor.act_as("fr-operator-desk-1");
    assert!(visitor.get(&format!("/list/{entry}")).text.contains(&format!("/proposals/new?entry={entry}")));
    let form = visitor.get(&format!("/proposals/new?entry={entry}")).text;
    assert!(form.contains("value=\"DOE, Ada\""), "{form}");
    let proposal = setup.draft_of("FR", "DOE, Ada", "The longer case for publication.").await;
    let lay = format!("/proposals/{proposal}/lay");
    assert!(visitor.get(&lay).text.contains(&format!("What would change in {entry}")));
    // The approver of a new entry is warned that one seems to exist already.
    let twice = visitor.send(&lay, "amends=new").text;
    let page = format!("/approvals/{}", twice.split("/approvals/").nth(1).unwrap().split('"').next().unwrap());
    visitor.act_as("fr-approver-desk-2");
    let shown = visitor.get(&page).text;
    assert!(shown.contains(&format!("DOE, Ada is on the list already, as {entry}")), "{shown}");
    visitor.act_as("fr-operator-desk-1");
    visitor.send(&page, "");
    let asked = visitor.send(&lay, &format!("amends={entry}"));
    assert!(asked.text.contains("signed with your key"), "{}", asked.text);
    let waiting = setup.ok("FR", Operator, &["approve", "list"]).await;
    let page = format!("/approvals/{}", waiting["approvals"][0]["id"].as_str().unwrap());

    visitor.act_as("fr-approver-desk-2");
    let shown = visitor.get(&page).text;
    assert!(shown.contains("What changes") && shown.contains("If you approve, your own key signs"), "{shown}");
    assert!(shown.contains("<mark>The longer</mark> case for publication."), "{shown}");
    // A key signs only what its owner was shown. A digest other than the page's means another text.
    let digest = shown.split("name=\"signs\" value=\"").nth(1).unwrap().split('"').next().unwrap();
    let other = keys(&shown, &page).replace(digest, &"0".repeat(64));
    let refused = visitor.ask("POST", &page, &format!("{other}&approve=yes"));
    assert!(refused.text.contains("Nothing was signed and nothing was done"), "{}", refused.text);
    let done = visitor.send(&page, "approve=yes");
    assert!(done.text.contains("Approved and carried out"), "{}", done.text);

    let open = setup.ok("FR", Operator, &["ballot", "list", "--open"]).await;
    visitor.act_as("fr-operator-desk-1");
    let ballot = format!("/ballots/{}", open["ballots"][0]["id"].as_str().unwrap());
    assert!(visitor.get(&ballot).text.contains("What changes in the entry"));
    let voted = visitor.send(&ballot, "choice=yes&reason=");
    assert!(voted.text.contains("signed with your key"), "{}", voted.text);

    let measure = "measure.imposes=asset_freeze&measure.legal_act=Act+7&measure.programme=CW&measure.from=3+May+2026";
    let asked = visitor.send(&format!("/list/{entry}/measure"), measure).text;
    // The case also lists the approval of the vote.
    let mut links = asked.split("href=\"/approvals/").skip(1).filter_map(|link| link.split("</a>").next());
    let link = links.find(|link| link.contains("measure")).unwrap();
    let page = format!("/approvals/{}", link.split('"').next().unwrap());
    visitor.act_as("fr-approver-desk-2");
    visitor.read_in("fr");
    let shown = visitor.get(&page).text;
    assert!(shown.contains("gel des avoirs, Act 7, CW, à partir du 3 mai 2026"), "what the key signs: {shown}");
    visitor.send(&page, "approve=yes");
    visitor.act_as("fr-operator-desk-1");
    let form = visitor.get(&format!("/list/{entry}/measure")).text;
    assert!(form.contains("name=\"measure.programme\" value=\"CW\""), "the state's programme is offered: {form}");
}

/// An invented official list in the UN's format.
const OFFICIAL: &str = "<CONSOLIDATED_LIST dateGenerated=\"2026-01-01T00:00:00Z\"><INDIVIDUALS><INDIVIDUAL><FIRST_NAME>BAHUR</FIRST_NAME>\
    <SECOND_NAME>QASRELI</SECOND_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><REFERENCE_NUMBER>12</REFERENCE_NUMBER>\
    <LISTED_ON>2014-07-09</LISTED_ON><COMMENTS1>He signed for the precursors of the munitions of 4 April.</COMMENTS1>\
    <INDIVIDUAL_ALIAS><QUALITY>Good</QUALITY><ALIAS_NAME>بحور قصرلي</ALIAS_NAME></INDIVIDUAL_ALIAS></INDIVIDUAL></INDIVIDUALS>\
    <ENTITIES><ENTITY><FIRST_NAME>TELLBAN MUNITIONS FACTORY</FIRST_NAME><UN_LIST_TYPE>SYR</UN_LIST_TYPE>\
    <REFERENCE_NUMBER>11</REFERENCE_NUMBER><LISTED_ON>2014-07-09</LISTED_ON></ENTITY></ENTITIES></CONSOLIDATED_LIST>";
const SCOPE: &str = "[[include]]\nprogramme = { authority = \"UN-SC\", code = \"CHEM\" }\nbecause = \"the regime on chemical weapons\"\n";

/// Reloads the start page until the node has compared the lists. The page itself does not wait for that.
fn compared(browser: &mut Browser, address: &str) -> String {
    wait_until_blocking("the comparison of the lists", || {
        browser.open(&format!("http://{address}/")).unwrap();
        Some(text(browser)).filter(|start| !start.contains("the lists are being compared"))
    })
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_gap_becomes_an_entry_and_the_entry_is_amended_on_accessible_pages() {
    let axe = axe();
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let (list, scope) = (setup.file("list.xml", OFFICIAL), setup.file("scope.toml", SCOPE));
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    assert!(visitor.get("/proposals/gaps").text.contains("No official list has been imported"));
    setup.ok("FR", Operator, &["import", "un-xml", &list, "--list", "us-ofac-sdn", "--member", "US"]).await;
    assert!(visitor.get("/proposals/gaps").text.contains("No scope has been defined"));
    setup.ok("FR", Operator, &["gaps", "scope", "apply", &scope]).await;
    let mut browser = Browser::start().unwrap();
    let browser = &mut browser;
    browser.set_scripts(false).unwrap();
    browser.open(&visitor.link).unwrap();
    browser.arrive_at("/people").unwrap();
    let address = visitor.address.as_str();
    let open = |browser: &mut Browser, path: &str| browser.open(&format!("http://{address}{path}")).unwrap();

    // Make a draft from the gap, with the contents of the official list.
    act_as(browser, &visitor, "fr-operator-desk-1");
    let waiting = "Review gaps in the agreed list: 1";
    let start = compared(browser, address);
    assert!(start.contains(waiting), "{start}");
    look(browser, &axe, address, "/proposals/gaps", "gaps");
    open(browser, "/proposals/gaps?name=kasreli");
    browser.click("main table a[href^='/proposals/gaps/']").unwrap();
    let gap = path(browser);
    look(browser, &axe, address, &gap, "gap");
    open(browser, &gap);
    let said = send(browser);
    assert!(said.contains("Draft created: "), "{said}");
    let statement =
        ("textarea[name='statement_of_case']", "He signed for the precursors on 4 April at night in person.");
    write(browser, "case", &[statement, ("input[name='involvement'][value='produces']", "")]);
    write(
        browser,
        "assessment",
        &[("textarea[name='assessment']", "Our man: he signed for the precursors on 4 April at night.")],
    );
    let remark = ("textarea[name='subject.notes[new]']", "A corrected remark.");
    write(browser, "details", &[remark, ("input[name='leave_out'][value$='CHEM']", "")]);
    write(browser, "marking", &[("input[name='marking.releasable_to'][value='DE']", "")]);
    assert!(text(browser).contains("also appear in your assessment"), "{}", text(browser));
    let edited = path(browser);
    open(browser, edited.trim_end_matches("/edit"));
    let saved = text(browser);
    assert!(saved.contains("A corrected remark.") && saved.contains("no. 12") && !saved.contains("CHEM"), "{saved}");
    let proposal = path(browser);
    assert_eq!(browser.find("document.querySelectorAll('main mark').length").unwrap(), 2, "in both places");
    for (page, name) in
        [("", "proposal-marked"), ("/preview", "preview"), ("/evidence", "evidence"), ("/lay", "lay-marked")]
    {
        look(browser, &axe, address, &format!("{proposal}{page}"), name);
    }
    let reference = serde_json::json!({
        "title": "The tape", "marking": { "tier": "secret", "releasable_to": ["DE", "CA"] }, "material": "recording",
        "description": "He orders it.", "holder": "The service", "links": [proposal.rsplit('/').next()],
    });
    let (tape, reference) = (setup.file("tape.wav", "a recording"), setup.file("tape.json", &reference.to_string()));
    let added = setup.ok("FR", Operator, &["evidence", "add", &tape, "-f", &reference]).await;
    look(browser, &axe, address, &format!("/evidence/{}", added["id"].as_str().unwrap()), "reference");
    open(browser, &format!("{proposal}/preview?as=public"));
    let shown = text(browser);
    assert!(shown.contains("Preview for the public") && !shown.contains("Our man"), "{shown}");
    assert_eq!(browser.find("document.querySelectorAll('main mark').length").unwrap(), 1, "in the preview, too");

    let start = compared(browser, address);
    assert!(!start.contains(waiting), "somebody writes a proposal on them: {start}");

    // A person on an official list who is not a gap is found with another spelling.
    open(browser, "/proposals/official?name=telban");
    assert!(text(browser).contains("TELLBAN MUNITIONS FACTORY"));
    look(browser, &axe, address, "/proposals/official?name=munitions", "official");
    open(browser, "/proposals/official?name=telban");
    browser.click("main table a[href^='/proposals/new']").unwrap();
    assert_eq!(
        browser.find("document.querySelector(\"[name='primary_name']\").value").unwrap(),
        "TELLBAN MUNITIONS FACTORY"
    );

    // The states adopt it, and then an amendment.
    for is_amendment in [false, true] {
        let page = if is_amendment {
            open(browser, "/list?name=qasreli");
            browser.click("main table a[href^='/list/']").unwrap();
            browser.click("main a[href^='/proposals/new?entry=']").unwrap();
            send(browser);
            let statement = "He signed for the precursors on 5 April at night in person.";
            write(browser, "case", &[("textarea[name='statement_of_case']", statement)]);
            path(browser).trim_end_matches("/edit").to_owned()
        } else {
            proposal.clone()
        };
        open(browser, &format!("{page}/lay"));
        if is_amendment {
            let aim = browser.find("document.querySelector(\"[name='amends']:checked\").value").unwrap();
            assert!(aim.as_str().unwrap().starts_with("CW-"), "the draft knows what it is for: {aim}");
        } else {
            browser.fill("input[name='amends'][value='new']", "").unwrap();
        }
        let said = send(browser);
        assert!(said.contains("It now awaits a colleague’s approval"), "{said}");
        act_as(browser, &visitor, "fr-approver-desk-2");
        if is_amendment {
            browser.click("main table a[href^='/approvals/']").unwrap();
            let approval = path(browser);
            assert_eq!(browser.find("document.querySelector('main ins mark').textContent.trim()").unwrap(), "5");
            look(browser, &axe, address, &approval, "approval-of-an-amendment");
            act_as(browser, &visitor, "fr-approver-desk-2");
        } else {
            browser.click("main table a[href^='/approvals/']").unwrap();
            for place in ["main mark", "main .warning li"] {
                let common = browser.find(&format!("document.querySelector('{place}').textContent")).unwrap();
                assert_eq!(common, "He signed for the precursors on 4 April at night");
            }
            assert_eq!(browser.accessibility_violations(&axe).unwrap(), Vec::<String>::new());
            open(browser, "/");
        }
        let said = answer(browser, "approvals", "yes");
        assert!(said.contains("Approved and carried out"), "{said}");
        for member in ["fr", "de"] {
            act_as(browser, &visitor, &format!("{member}-operator-desk-1"));
            if is_amendment && member == "de" {
                browser.click("main table a[href^='/ballots/']").unwrap();
                let ballot = path(browser);
                look(browser, &axe, address, &ballot, "ballot-on-an-amendment");
                act_as(browser, &visitor, "de-operator-desk-1");
            }
            answer(browser, "ballots", "yes");
            act_as(browser, &visitor, &format!("{member}-approver-desk-2"));
            answer(browser, "approvals", "yes");
        }
        act_as(browser, &visitor, "fr-operator-desk-1");
    }
    open(browser, "/list?name=qasreli");
    browser.click("main table a[href^='/list/']").unwrap();
    let entry = path(browser);
    assert!(text(browser).contains("on 5 April at night"));
    look(browser, &axe, address, &entry, "entry-after-an-amendment");
}
