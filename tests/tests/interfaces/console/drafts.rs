//! Writing on the pages of a task list, alone and with a colleague. Incidents, and the chain of custody of evidence.

use comity_core::Role::{self, Approver, Operator};
use comity_tests::browser::Browser;
use serde_json::json;

use crate::console::browser::{act_as, axe, look};
use crate::console::visitor::{Answer, Visitor, keys};
use crate::support::Setup;

/// Sends a form from a page that was shown earlier.
fn send_from(visitor: &Visitor, shown: &str, action: &str, fields: &str) -> Answer {
    visitor.ask("POST", action, &format!("{}&{fields}", keys(shown, action)))
}

/// Creates a draft, and returns its id.
fn create(visitor: &Visitor, page: &str, fields: &str) -> String {
    let sent = send_from(visitor, &visitor.get(page).text, page, fields);
    sent.goes_on.unwrap_or_else(|| panic!("{}", sent.text)).split('/').nth(2).unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn documents_and_addresses_are_stored_field_by_field() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let mut visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    let page = format!("/proposals/{proposal}/edit?page=identifiers");
    let stored =
        async || setup.ok("FR", Operator, &["proposal", "show", &proposal]).await["document"]["subject"].take();
    let (document, address) = ("subject.identifiers[new]", "subject.addresses[new]");
    let passport =
        |number: &str| format!("{document}.kind=passport&{document}.country=Syria&{document}.value={number}");
    for number in ["N0012345+(Syria)", "N0054321,+Syria,+expires+12+May+2029"] {
        let refused = visitor.send(&page, &passport(number));
        assert!(refused.status == 422 && refused.text.contains("Enter one number and nothing"), "{}", refused.text);
    }
    let again = visitor.send(&page, &format!("{}&then=subject.identifiers", passport("N0054321"))).text;
    assert!(again.contains("<h2>Document 1</h2>"), "{again}");
    let more = format!("{document}.scheme=Homs&{address}.city=Los+Angeles&{address}.region=CA");
    visitor.send(&page, &format!("{}&{more}&subject.gender=male", passport("N0012345")));
    visitor.send(&page, "subject.identifiers[0].remove=yes");
    let subject = stored().await;
    let expected = json!([{ "kind": "passport", "value": "N0012345", "country": "SY", "scheme": "Homs" }]);
    assert_eq!(subject["identifiers"], expected);
    assert_eq!(subject["addresses"], json!([{ "city": "Los Angeles", "region": "CA" }]));
    assert!(visitor.get(&format!("/proposals/{proposal}")).text.contains(">Male<"));
    visitor.read_in("fr");
    assert!(visitor.get(&format!("/proposals/{proposal}")).text.contains(">Masculin<"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_switch_of_the_language_keeps_what_was_typed_and_stores_nothing() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let switched = visitor.send("/proposals/new", "subject.kind=person&primary_name=QUENZAL&switch_language=fr");
    assert_eq!((switched.status, switched.goes_on.as_deref()), (200, None));
    assert!(switched.text.contains("<html lang=\"fr\"") && switched.text.contains("value=\"QUENZAL\""));
    assert!(!visitor.get("/proposals").text.contains("QUENZAL"));
    let fields = "subject.kind=person&primary_name=QUENZAL&marking.tier=restricted";
    assert!(send_from(&visitor, &switched.text, "/proposals/new", fields).goes_on.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_draft_takes_ten_pages() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let (mut address, mut steps) = ("/proposals/new".to_owned(), Vec::new());
    let fields = "subject.kind=person&primary_name=DOE&marking.tier=restricted";
    while !address.ends_with("/edit") && steps.len() < 20 {
        let sent = send_from(&visitor, &visitor.get(&address).text, address.split('?').next().unwrap(), fields);
        address = sent.goes_on.unwrap_or_else(|| panic!("{}", sent.text));
        steps.push(address.rsplit(['=', '/']).next().unwrap().to_owned());
    }
    assert_eq!(steps.join(" "), "names identifiers details case incidents assessment sources marking edit");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn drafts_are_written_page_by_page_and_nobodys_text_is_lost() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let proposal = setup.draft("FR", &["DE"]).await;
    let edit = format!("/proposals/{proposal}/edit");
    let page = |name: &str| format!("{edit}?page={name}");
    let stored = async || setup.ok("FR", Operator, &["proposal", "show", &proposal]).await["document"].clone();

    // Each page changes its own part, also if it was opened before another was saved.
    let before = stored().await;
    let identifiers = visitor.get(&page("identifiers")).text;
    visitor.send(&page("names"), "weak_names=Doc&former_names=ROE&original_names=%D8%B9%D8%AF%D8%A7");
    let wrong = send_from(&visitor, &identifiers, &edit, "subject.nationalities=Congolese");
    assert!(wrong.status == 422 && wrong.text.contains("specify which state you mean"), "{}", wrong.text);
    assert_eq!(send_from(&visitor, &identifiers, &edit, "subject.nationalities=Syrian%0Alibanaise").status, 303);
    let mut after = stored().await;
    let names = &after["subject"]["names"];
    assert_eq!([&names[1]["script"], &names[2]["quality"], &names[3]["kind"]], ["Arab", "weak", "former"]);
    assert_eq!(after["subject"]["nationalities"], json!(["SY", "LB"]));
    after["subject"] = before["subject"].clone();
    assert_eq!(after, before);

    // Two people change one field.
    let mine = visitor.get(&page("assessment")).text;
    visitor.send(&page("assessment"), "assessment=Their+view.");
    let both = send_from(&visitor, &mine, &edit, "assessment=My+view.");
    assert!(
        both.status == 422 && both.text.contains("Their view.</dd>") && both.text.contains("My view.</textarea>"),
        "{}",
        both.text
    );
    assert_eq!(stored().await["assessment"], "Their view.");
    assert_eq!(send_from(&visitor, &both.text, &edit, "assessment=Both+views.").status, 303);
    assert_eq!(stored().await["assessment"], "Both views.");

    // Two people each add a source, and one of them clicks twice.
    let mine = visitor.get(&page("sources")).text;
    visitor.send(&page("sources"), "sources[new].description=Theirs");
    for _ in 0..2 {
        assert_eq!(send_from(&visitor, &mine, &edit, "sources[new].description=Mine").status, 303);
    }
    let sources =
        json!([{ "description": "A source nobody may know" }, { "description": "Theirs" }, { "description": "Mine" }]);
    assert_eq!(stored().await["sources"], sources);

    // Both remove the first source. The one that took its place stays.
    let mine = visitor.get(&page("sources")).text;
    let removal = "sources[0].description=&sources[1].description=Theirs&sources[2].description=Mine";
    visitor.send(&page("sources"), removal);
    assert_eq!(send_from(&visitor, &mine, &edit, removal).status, 303);
    assert!(visitor.get(&edit).text.contains("Your changes are already saved."));
    assert_eq!(stored().await["sources"], json!([{ "description": "Theirs" }, { "description": "Mine" }]));

    // An incident is reported, shared without its sources, and cited.
    let wrong = visitor.send("/incidents/new", "title=Tellban&marking.tier=confidential");
    assert!(wrong.status == 422 && wrong.text.contains("Enter the date of the incident"), "{}", wrong.text);
    let facts = "title=The+attack&date=4+April+2017&place=Tellban&country=Syria&agent=sarin&marking.tier=confidential";
    let incident = create(&visitor, "/incidents/new", facts);
    let shown = format!("/incidents/{incident}");
    visitor.send(&format!("{shown}/edit?page=attributions"), "attributions[new].to=Unit+9&attributions[new].by=OPCW");
    visitor.send(&format!("{shown}/edit?page=sources"), "sources[new].description=A+witness");
    visitor.send(&format!("{shown}/edit?page=marking"), "marking.releasable_to=DE");
    let policy = "@id(\"all\") permit (principal == Party::\"DE\", action in [Action::\"discover\", Action::\"read\"], resource) \
                  when { resource.tier <= 4 };";
    setup
        .approved("FR", Role::Policy, &["policy", "apply", "--party", "DE", &setup.file("policy.cedar", policy)])
        .await;
    visitor.send(&shown, "parties=DE");
    let waiting = setup.ok("FR", Approver, &["approve", "list"]).await;
    setup.approve("FR", waiting["approvals"][0]["id"].as_str().unwrap()).await;
    let unchanged = visitor.send(&format!("{shown}/edit?page=facts"), "title=The+attack").text;
    assert!(unchanged.contains("no changes to save") && unchanged.contains("is shared with Germany"), "{unchanged}");
    visitor.send(&page("incidents"), &format!("recorded={incident}"));
    assert_eq!(
        stored().await["incidents"],
        json!([{ "date": "2017-04-04", "place": "Tellban", "country": "SY", "agent": "sarin" }])
    );
    let lower = create(&visitor, "/proposals/new", "subject.kind=vessel&primary_name=ORION&marking.tier=restricted");
    let refused = visitor.send(&format!("/proposals/{lower}/edit?page=incidents"), &format!("recorded={incident}"));
    assert!(refused.status == 422 && refused.text.contains("higher marking"), "{}", refused.text);
    assert!(visitor.get(&format!("/proposals/{lower}/edit")).text.contains("Incomplete"));

    // Handovers are recorded in order.
    let reference = json!({ "title": "The tape", "marking": { "tier": "restricted" }, "material": "recording", "holder": "The service", "links": [incident] });
    let (tape, reference) = (setup.file("tape.wav", "a recording"), setup.file("tape.json", &reference.to_string()));
    let added = setup.ok("FR", Operator, &["evidence", "add", &tape, "-f", &reference]).await;
    let handover = format!("/evidence/{}/handover", added["id"].as_str().unwrap());
    let recorded = visitor.send(&handover, "from=The+service&to=The+court&at=5+May+2020&time=9h30&seal=S-4472").text;
    assert!(recorded.contains("has been recorded") && recorded.contains("5 May 2020, 09:30"), "{recorded}");
    let early = visitor.send(&handover, "from=The+court&to=The+archive&at=4+May+2020&time=10:00");
    assert!(early.status == 422 && early.text.contains("earlier than the last handover"), "{}", early.text);

    {
        let axe = axe();
        let mut browser = Browser::start().unwrap();
        browser.open(&visitor.link).unwrap();
        browser.arrive_at("/people").unwrap();
        act_as(&mut browser, &visitor, "fr-operator-desk-1");
        for (path, name) in [
            (page("names"), "draft-names"),
            (page("incidents"), "draft-incidents"),
            ("/incidents".to_owned(), "incidents"),
            (shown.clone(), "incident"),
            (handover, "handover"),
        ] {
            look(&mut browser, &axe, &visitor.address, &path, name);
        }
    }

    // A tabled proposal keeps what was typed, and says why it cannot be saved.
    let late = visitor.get(&page("assessment")).text;
    setup.table("FR", &proposal).await;
    let refused = send_from(&visitor, &late, &edit, "assessment=Too+late.");
    assert!(refused.status == 409 && refused.text.contains("Too late.</textarea>"), "{}", refused.text);
    assert!(visitor.get(&page("assessment")).text.contains("cannot be edited"));

    setup
        .runner
        .until("the incident", &setup.context("DE", Operator), &["incident", "show", &incident], |_| true)
        .await;
    visitor.act_as("de-operator-desk-1");
    assert!(visitor.get("/incidents").text.contains("The attack"));
    let received = visitor.get(&shown).text;
    assert!(
        received.contains("Unit 9") && !received.contains("A witness") && !received.contains("/edit"),
        "{received}"
    );
    assert_eq!(visitor.get(&format!("{shown}/edit")).status, 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draft_is_offered_the_listed_attacks_and_warned_of_another_spelling() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/3)").await;
    let first = json!({
        "title": "First", "marking": { "tier": "official" }, "statement_of_case": "He ordered it.",
        "subject": { "kind": "person", "names": [{ "full": "QASRELI, Bahur", "kind": "primary" }] },
        "incidents": [{ "date": "2017-04-04", "place": "Tellban", "country": "SY" }],
    });
    let first = setup.ok("FR", Operator, &["proposal", "draft", "-f", &setup.file("a.json", &first.to_string())]).await;
    let ballot = setup.table("FR", first["id"].as_str().unwrap()).await;
    for voter in ["FR", "DE"] {
        setup.vote(voter, &ballot).await;
    }
    let entry = setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await["entry"].clone();
    let visitor = Visitor::at(&setup).await;
    let attack = setup.ok("FR", Operator, &["list", "attacks"]).await["attacks"][0].clone();
    assert_eq!(attack["entries"], json!([entry]));
    let [key, date, place] = ["key", "date", "place"].map(|field| attack[field].as_str().unwrap());

    visitor.act_as(&setup.context("FR", Operator));
    let draft = create(&visitor, "/proposals/new", "subject.kind=person&primary_name=ORLO&marking.tier=restricted");
    let (page, warning) = (format!("/proposals/{draft}/edit?page=incidents"), "may be spelt in two ways");
    assert!(visitor.get(&page).text.contains(&format!("value=\"{key}\"")));
    let typed = visitor.send(&page, &format!("incidents[new].date={date}&incidents[new].place=Elsewhere")).text;
    assert!(typed.contains(warning) && typed.contains(place), "{typed}");
    let selected = visitor.send(&page, &format!("incidents[0].remove=yes&listed={key}")).text;
    assert!(!selected.contains(warning), "{selected}");
    let stored = setup.ok("FR", Operator, &["proposal", "show", &draft]).await.to_string();
    assert!(stored.contains(place) && !stored.contains("Elsewhere"), "{stored}");
}
