//! One case from its draft to its annulment, as its originator, a partner and a third state see it and hear of it.

use comity_core::Role::{Auditor, Operator, Policy};
use comity_testkit::wait_until;
use comity_tests::browser::Browser;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const TITLE: &str = "The quiet title";

/// The page, once it has these words.
async fn shown(visitor: &Visitor, page: &str, words: &str) -> String {
    wait_until(words, async || {
        let text = visitor.get(page).text;
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
    .await
}

/// The current stage, and what is open.
fn summary(page: &str) -> (&str, &str) {
    let stage = page.split("aria-current=\"step\"><span>").nth(1).unwrap_or_else(|| panic!("{page}"));
    let step = page.split("<h2>Open on this case</h2>").nth(1).unwrap();
    (stage.split('<').next().unwrap(), step.split("</section>").next().unwrap())
}

#[track_caller]
fn assert_summary(page: &str, stage: &str, step: &str) {
    let found = summary(page);
    assert!(found.0 == stage && found.1.contains(step), "{found:?}");
}

/// Both states see what is linked to the entry or its proposal. Without the clearance, nothing of the secret tape shows. Then
/// France approves a dossier of them.
async fn evidence_and_incidents(setup: &Setup, visitor: &Visitor, entry: &str, proposal: &str) {
    let add = async |noun: &str, title: &str, tier: &str, rest: &str| {
        let text = format!("title: {title}\nmarking: {{tier: {tier}, releasable_to: [DE]}}\n{rest}");
        let added = setup.ok("FR", Operator, &[noun, "add", "-f", &setup.file("record.yaml", &text)]).await;
        let id = added["id"].as_str().unwrap().to_owned();
        setup.approved("FR", Operator, &[noun, "share", &id, "--with", "DE"]).await;
        id
    };
    let unrelated = add("incident", "Another attack", "restricted", "date: 2018-04-04\nplace: A town").await;
    let mut ids = Vec::new();
    for (title, tier, on, place) in [
        ("Photo", "restricted", proposal, "Tellban"),
        ("Tape", "secret", entry, "Orvat"),
        ("Stray", "restricted", &unrelated, "Elsewhere"),
    ] {
        let incident = add("incident", place, "restricted", "date: 2017-04-04\nplace: A village").await;
        ids.push(add("evidence", title, tier, &format!("material: audio\nlinks: [{on}, {incident}]")).await);
    }
    let page = format!("/list/{entry}");
    let titles = |text: String| {
        ["Photo", "Tellban", "Tape", "Orvat", "Stray", "Elsewhere"]
            .into_iter()
            .filter(|it| text.contains(it))
            .collect::<Vec<_>>()
    };
    for person in ["fr-operator-desk-1", "de-operator-desk-1"] {
        visitor.act_as(person);
        shown(visitor, &page, "Orvat").await;
        assert_eq!(titles(visitor.get(&page).text), ["Photo", "Tellban", "Tape", "Orvat"]);
    }
    assert_eq!(titles(setup.read("DE", Operator, &["evidence", "list", "--about", entry]).await), ["Photo", "Tape"]);
    let table = setup.file("people.yaml", "default: {tier: secret}\npeople: {desk-1: {tier: confidential}}");
    setup.approved("DE", Policy, &["policy", "people", "--apply", &table]).await;
    let text = visitor.get(&page).text;
    assert!(!text.contains("SECRET"), "{text}");
    assert_eq!(titles(text), ["Photo", "Tellban"]);
    setup
        .approved("DE", Policy, &["policy", "people", "--apply", &setup.file("people.yaml", "default: {tier: secret}")])
        .await;

    let make = ["dossier", "make", entry, "--for", "The <prosecutor>", "--case", "17/26", "--use", "lead"];
    let left_out = format!("{}=The witness is in danger.", ids[1]);
    let asked =
        setup.ok("FR", Operator, &[&make[..], &["--with-sources", &ids[0], "--leave-out", &left_out]].concat()).await;
    visitor.act_as("fr-approver-desk-2");
    let approval = format!("/approvals/{}", asked["id"].as_str().unwrap());
    let text = visitor.get(&approval).text;
    for words in
        ["prosecutor&", "With its sources", "Without its sources", "reason: The witness is in danger.", "SECRET"]
    {
        assert!(text.contains(words), "{words}: {text}");
    }
    assert_eq!(titles(text), ["Photo", "Tellban", "Tape"]);
    visitor.send(&approval, "approve=yes");
    shown(visitor, &approval, "can download it within 14 days").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_case_has_a_true_stage_a_next_step_and_news_on_every_path() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let mut visitor = Visitor::at(&setup).await;
    let policy = "@id(\"all\") permit (principal == Party::\"DE\", action in [Action::\"discover\", Action::\"read\"], resource) \
                  when { resource.tier <= 4 };";
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &setup.file("policy.cedar", policy)]).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let case = format!("/cases/{proposal}");
    visitor.act_as("fr-operator-desk-1");
    assert_summary(&visitor.get(&case).text, "Drafting", &format!("/proposals/{proposal}/edit"));
    assert_eq!(visitor.get("/cases/nonsense").status, 404);

    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    assert_summary(&visitor.get(&case).text, "Consultation", "Table the proposal");
    visitor.act_as("de-operator-desk-1");
    let start = shown(&visitor, "/", &format!("Proposal shared by France: {TITLE}")).await;
    assert!(start.contains(&format!("href=\"{case}\"")) && start.contains("CONFIDENTIAL"), "{start}");
    assert_summary(&visitor.get(&case).text, "Consultation", "Ask a question or give an opinion");
    visitor.act_as("ca-operator-desk-1");
    assert_eq!(visitor.get(&case).status, 404);

    // A rejected ballot has a name only for those who hold the proposal.
    let rejected = setup.table("FR", &proposal).await;
    let of_ballot = format!("/cases/{rejected}");
    let open = shown(&visitor, &of_ballot, "DOE, Ada").await;
    assert_summary(&open, "Ballot", "Respond to the ballot");
    assert!(open.contains("This name is not public yet"), "{open}");
    for member in ["DE", "CA"] {
        setup.ballot(member, &rejected, |_| true).await;
        setup.approved(member, Operator, &["ballot", "vote", &rejected, "no", "--yes"]).await;
    }
    assert!(!shown(&visitor, "/", "Motion tabled by France rejected").await.contains(TITLE));
    assert!(!shown(&visitor, &of_ballot, "You do not have access to the proposal").await.contains(TITLE));
    visitor.act_as("de-operator-desk-1");
    shown(&visitor, "/", &format!("rejected: Designate – {TITLE}")).await;
    visitor.act_as("fr-operator-desk-1");
    assert_summary(&shown(&visitor, &of_ballot, "Not adopted by the states").await, "Ballot", "Revise the proposal");

    let copy = format!("/proposals/new?copy={proposal}");
    assert!(visitor.get(&case).text.contains(&copy));
    let fields = format!("copy={proposal}&subject.kind=person&primary_name=DOE,+Ada&marking.tier=restricted");
    let sent = visitor.ask(
        "POST",
        "/proposals/new",
        &format!("{}&{fields}", keys(&visitor.get(&copy).text, "/proposals/new")),
    );
    let copy = sent.goes_on.expect(&sent.text).split('/').nth(2).unwrap().to_owned();
    let document = async |id: &str| setup.ok("FR", Operator, &["proposal", "show", id]).await["document"].clone();
    assert_ne!(copy, proposal);
    assert_eq!(document(&copy).await, document(&proposal).await);

    // A ballot that its proposer withdraws.
    let withdrawn = setup.table("FR", &copy).await;
    let asked = visitor.send(&format!("/ballots/{withdrawn}"), "choice=withdraw");
    assert_eq!(asked.status, 200, "{}", asked.text);
    let waiting = setup.ok("FR", Operator, &["approve", "list"]).await;
    visitor.act_as("fr-approver-desk-2");
    visitor.send(&format!("/approvals/{}", waiting["approvals"][0]["id"].as_str().unwrap()), "approve=yes");
    setup.ballot("DE", &withdrawn, |ballot| ballot["state"] == "withdrawn").await;
    visitor.act_as("fr-operator-desk-1");

    let adopted = setup.table("FR", &proposal).await;
    for member in ["FR", "DE"] {
        setup.vote(member, &adopted).await;
    }
    let ballot = setup.ballot("FR", &adopted, |ballot| ballot["state"] == "adopted").await;
    let entry = ballot["entry"].as_str().unwrap();
    let of_entry = format!("/cases/{entry}");
    for page in [&case, &of_ballot, &of_entry, &format!("/list/{entry}"), &format!("/proposals/{proposal}")] {
        let text = visitor.get(page).text;
        assert_summary(&text, "Listing", &format!("/list/{entry}/measure"));
        assert!([&rejected, &adopted].iter().all(|id| text.contains(&format!("/ballots/{id}"))), "{page}: {text}");
        // Only the proposal's own address opens it.
        assert_eq!(text.contains("What we think."), page.contains(&proposal), "{page}");
        assert!(text.contains(TITLE), "{page}: {text}");
    }
    shown(&visitor, "/", &format!("adopted: DOE, Ada ({entry})")).await;
    evidence_and_incidents(&setup, &visitor, entry, &proposal).await;
    visitor.act_as(&setup.context("FR", Auditor));
    let public = visitor.get(&of_entry).text;
    assert!(public.contains("DOE, Ada") && !public.contains(TITLE) && !public.contains("/ballots/"), "{public}");

    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        let other = Visitor::at(&setup).await;
        browser.open(&other.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &other, "de-operator-desk-1");
        for (page, name) in [(case.as_str(), "case"), ("/", "start-with-news"), ("/news", "news"), ("/more", "more")] {
            look(&mut browser, &axe, &other.address, page, name);
        }
    }

    // Four records at once are one line. A recalled one has no name.
    let mut several = Vec::new();
    for _ in 0..4 {
        several.push(setup.draft("FR", &["DE"]).await);
    }
    let ids = several.iter().map(String::as_str);
    let share: Vec<&str> = ["proposal", "share"].into_iter().chain(ids).chain(["--with", "DE"]).collect();
    setup.approved("FR", Operator, &share).await;
    visitor.act_as("de-operator-desk-1");
    shown(&visitor, "/", "Proposals shared by France: 5 in all").await;
    let each = "/news?kind=PROPOSAL_SHARED&state=FR";
    assert!(visitor.get(each).text.contains(&several[0]));
    setup.approved("FR", Operator, &["recall", "start", &several[0], "--reason", "Sent in error.", "--yes"]).await;
    shown(&visitor, "/", "Record recalled by France").await;
    wait_until("the copy to go", async || (!visitor.get(each).text.contains(&several[0])).then_some(())).await;
    assert_eq!(visitor.get(&format!("/cases/{}", several[0])).status, 404);

    let annul = ["list", "delist", entry, "--ground", "mistaken_identity", "--statement", "Somebody else was meant."];
    let annulment = setup.moved("FR", &annul).await;
    for member in ["DE", "CA"] {
        if setup.ballot(member, &annulment, |_| true).await["state"] == "open" {
            setup.vote(member, &annulment).await;
        }
    }
    visitor.act_as("ca-operator-desk-1");
    let start = shown(&visitor, "/", &format!("Entry annulled: {entry}")).await;
    assert!(!start.split_once("id=\"news\"").unwrap().1.contains("DOE"), "{start}");
    assert_summary(&visitor.get(&format!("/cases/{annulment}")).text, "Delisting", "No action is required");
    visitor.read_in("fr");
    shown(&visitor, "/", "Adoption de la désignation proposée par la France").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_case_of_a_delisted_person_begins_with_that_and_its_reason() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let proposal = setup.draft_of("FR", "DOE, Ada", "She mixed the agent.").await;
    let adopt = async |ballot: String| {
        if setup.ballot("FR", &ballot, |_| true).await["state"] == "open" {
            setup.vote("FR", &ballot).await;
        }
        setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await
    };
    let listing = adopt(setup.table("FR", &proposal).await).await;
    let entry = listing["entry"].as_str().unwrap();
    let employer = adopt(setup.table("FR", &setup.draft_of("FR", "ORLO, Anna", "She paid.").await).await).await;
    let link = format!("employed_by={}", employer["entry"].as_str().unwrap());
    let link = ["proposal", "complete", "--entry", entry, "--link", &link, "--tier", "official"];
    let drafted = setup.ok("FR", Operator, &link).await.to_string();
    let amendment = drafted.split('"').find(|part| part.starts_with("FR-P-")).unwrap();
    let delist = ["list", "delist", entry, "--ground", "criteria_no_longer_met", "--statement", "She was acquitted."];
    adopt(setup.moved("FR", &delist).await).await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    for id in [entry, &proposal] {
        let page = visitor.get(&format!("/cases/{id}")).text;
        let (top, rest) = page.split_once("She mixed the agent.").unwrap();
        assert!(top.contains("She was acquitted."), "{page}");
        // The proposal is a dated document below the entry.
        let of_entry = rest.split("<h2 id=\"proposal\">").next().unwrap();
        assert!(!of_entry.contains("She mixed the agent."), "{page}");
        assert!(!page.contains("criteria_no_longer_met"), "{page}");
    }
    let page = visitor.get(&format!("/cases/{amendment}")).text;
    assert!(page.contains("No action is required of you."), "{page}");
}
