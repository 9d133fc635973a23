//! The silence procedure as operators go through it: notice, presence, holds, objection, and time.

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role::Operator;
use comity_core::Timestamp;
use comity_core::list::ListState;
use comity_core::members::rule::{BallotKind, Rules};
use comity_demo::federation::Plan;
use comity_tests::commands::live;
use comity_tests::federation::plan_by;
use serde_json::Value;

const MEMBERS: [&str; 4] = ["FR", "DE", "CA", "AU"];
const SILENCE: &str = "no_objection(period=10,notice=5,presence=2/3)";

/// Uses version 1 of the rules, so that days can pass at once. From version 2 on, a leap of list time decides nothing.
async fn setup() -> Setup {
    Setup::start_plan(&Plan { rules_version: 1, ..planned(SILENCE) }).await
}

fn planned(listing: &str) -> Plan {
    let mut rules = Rules::uniform("quorum(3/4)".parse().unwrap());
    rules.set(BallotKind::List, listing.parse().unwrap());
    plan_by(&MEMBERS, rules).unwrap()
}

/// Tables a proposal, and waits until all nodes know it.
async fn tabled(setup: &Setup) -> String {
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    for member in MEMBERS {
        setup.ballot(member, &ballot, |_| true).await;
    }
    ballot
}

/// An instant of a ballot, some days later.
fn later(instant: &Value, days: i64) -> String {
    let instant: jiff::Timestamp = instant.as_str().unwrap().parse().unwrap();
    (instant + jiff::SignedDuration::from_hours(24 * days)).to_string()
}

fn names(of: &Value) -> Vec<&str> {
    of.as_array().unwrap().iter().map(|name| name.as_str().or(name["member"].as_str()).unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ballot_is_adopted_if_no_present_member_objects_in_time() {
    let setup = setup().await;
    let ballot = tabled(&setup).await;
    let shown = setup.ok("DE", Operator, &["ballot", "show", &ballot]).await;
    assert_eq!(names(&shown["silence"]["acknowledged"]), ["FR"], "who tables has notice");
    assert_eq!(names(&shown["silence"]["absent"]), ["AU", "CA", "DE"]);
    assert_eq!(shown["silence"]["presence_needed"], 3);
    assert!(shown["next"].as_str().unwrap().starts_with("2 more must acknowledge notice by "), "{}", shown["next"]);
    let page = setup.read("DE", Operator, &["ballot", "show", &ballot]).await;
    for line in [
        "  next            2 more must acknowledge",
        "  acknowledged    FR",
        "  not yet         AU, CA, DE",
        "DOE, Ada",
    ] {
        assert!(page.contains(line), "`{line}` in\n{page}");
    }

    // A person acknowledges. Doing so twice changes nothing. A vote also counts as an acknowledgement.
    setup.ok("DE", Operator, &["ballot", "acknowledge", &ballot]).await;
    let again = setup.ok("DE", Operator, &["ballot", "acknowledge", &ballot]).await;
    assert_eq!(names(&again["silence"]["acknowledged"]), ["DE", "FR"]);
    setup.vote("CA", &ballot).await;
    let present = setup.ballot("FR", &ballot, |b| names(&b["silence"]["acknowledged"]).len() == 3).await;
    assert!(present["next"].as_str().unwrap().starts_with("AU can acknowledge notice until "), "{}", present["next"]);

    // The time to acknowledge is over. A member that has not done so is absent, and cannot do it now. Nothing is
    // adopted early.
    setup.until(&later(&present["silence"]["notice_until"], 0)).await;
    let absent = setup.ballot("AU", &ballot, |b| b["silence"]["notice_over"] == true).await;
    assert_eq!(names(&absent["silence"]["absent"]), ["AU"]);
    assert_eq!(absent["state"], "open");
    setup.refused(Exit::Conflict, "AU", Operator, &["ballot", "acknowledge", &ballot], &["NOTICE_OVER"]).await;

    // A second before the period ends, the ballot is still open. At the end it is adopted.
    let end = absent["silence"]["complete_time"].as_str().unwrap();
    let just_before: jiff::Timestamp = end.parse::<jiff::Timestamp>().unwrap() - jiff::SignedDuration::from_secs(90);
    setup.until(&just_before.to_string()).await;
    assert_eq!(setup.ok("FR", Operator, &["ballot", "show", &ballot]).await["state"], "open");
    setup.until(end).await;
    let adopted = setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
    let entry = adopted["entry"].as_str().unwrap();
    let history = setup.read("DE", Operator, &["list", "history", entry]).await;
    for line in ["  consents        CA", "  silent          DE, FR", "  absent          AU", "no_objection"] {
        assert!(history.contains(line), "`{line}` in\n{history}");
    }
    let shown = setup.ok("DE", Operator, &["list", "show", entry]).await;
    assert_eq!((names(&shown["silent"]), names(&shown["absent"])), (vec!["DE", "FR"], vec!["AU"]), "{shown}");
    // Only the member that was absent sees the ballot as missed.
    for (member, missed) in [("AU", vec![adopted["id"].clone()]), ("DE", vec![])] {
        let listed = setup.ok(member, Operator, &["ballot", "list", "--missed"]).await;
        let found: Vec<Value> = listed["ballots"].as_array().unwrap().iter().map(|b| b["id"].clone()).collect();
        assert_eq!(found, missed, "{member}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_stops_the_clock_until_it_is_lifted() {
    let setup = setup().await;
    let ballot = tabled(&setup).await;
    for member in ["DE", "CA", "AU"] {
        setup.ok(member, Operator, &["ballot", "acknowledge", &ballot]).await;
    }
    setup.approved("DE", Operator, &["ballot", "hold", &ballot, "--reason", "The passport is being checked."]).await;
    let held = setup.ballot("FR", &ballot, |b| b["silence"]["holds"][0]["member"] == "DE").await;
    assert_eq!(held["silence"]["complete_time"], Value::Null);
    let next = held["next"].as_str().unwrap();
    assert!(next.contains("held by DE until ") && next.contains("10 working days"), "{next}");
    setup
        .refused(Exit::Conflict, "DE", Operator, &["ballot", "hold", &ballot, "--reason", "Again."], &["HOLD_SPENT"])
        .await;
    setup
        .refused(Exit::Conflict, "DE", Operator, &["ballot", "extend-hold", &ballot, "--holder", "DE"], &["EXTENSION"])
        .await;
    setup.refused(Exit::Conflict, "FR", Operator, &["ballot", "lift", &ballot], &["NO_HOLD"]).await;

    // The others may extend it once: more than half of them.
    for member in ["CA", "AU"] {
        setup.approved(member, Operator, &["ballot", "extend-hold", &ballot, "--holder", "DE"]).await;
    }
    let extended = setup.ballot("FR", &ballot, |b| b["silence"]["holds"][0]["extended"] == true).await;
    assert!(extended["silence"]["holds"][0]["until"].as_str() > held["silence"]["holds"][0]["until"].as_str());
    let page = setup.read("CA", Operator, &["ballot", "show", &ballot]).await;
    for line in ["Hold of DE", "The passport is being checked.", "(extended)", "  extension by    AU, CA"] {
        assert!(page.contains(line), "`{line}` in\n{page}");
    }

    // A month passes, and the period stays stopped.
    setup.until(&later(&held["silence"]["notice_until"], 30)).await;
    assert_eq!(setup.ok("FR", Operator, &["ballot", "show", &ballot]).await["state"], "open");
    setup.approved("DE", Operator, &["ballot", "lift", &ballot]).await;
    let lifted = setup.ballot("FR", &ballot, |b| b["silence"]["complete_time"] != Value::Null).await;
    assert_eq!(lifted["silence"]["holds"][0]["ended"], "lifted");
    setup.until(&later(&lifted["silence"]["complete_time"], 0)).await;
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_that_nobody_lifts_lapses() {
    let setup = setup().await;
    let ballot = tabled(&setup).await;
    for member in ["DE", "CA"] {
        setup.ok(member, Operator, &["ballot", "acknowledge", &ballot]).await;
    }
    setup.approved("CA", Operator, &["ballot", "hold", &ballot, "--reason", "One moment."]).await;
    let held = setup.ballot("FR", &ballot, |b| b["silence"]["holds"][0]["until"] != Value::Null).await;
    setup.until(&later(&held["silence"]["holds"][0]["until"], 0)).await;
    let lapsed = setup.ballot("FR", &ballot, |b| b["silence"]["holds"][0]["ended"] == "lapsed").await;
    assert_eq!((lapsed["state"].as_str(), names(&lapsed["silence"]["absent"])), (Some("open"), vec!["AU"]));
    setup.until(&later(&lapsed["silence"]["complete_time"], 0)).await;
    setup.ballot("FR", &ballot, |b| b["state"] == "adopted").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_objection_rejects_the_ballot_and_its_text_is_erased() {
    let setup = setup().await;
    let ballot = tabled(&setup).await;
    let object = ["ballot", "object", &ballot, "--reason", "It was another man."];
    // An action that cannot be undone needs `--yes` if nobody can be asked to confirm it.
    setup.refused(Exit::Usage, "CA", Operator, &object, &["--yes"]).await;
    setup.approved("CA", Operator, &[object.as_slice(), &["--yes"]].concat()).await;
    for member in MEMBERS {
        let rejected = setup.ballot(member, &ballot, |b| b["state"] == "rejected").await;
        assert!(rejected["outcome"].as_str().unwrap().contains("CA"), "{}", rejected["outcome"]);
        assert!(!rejected.to_string().contains("DOE, Ada"), "{rejected}");
    }
    setup.refused(Exit::Conflict, "DE", Operator, &["ballot", "acknowledge", &ballot], &["BALLOT_CLOSED"]).await;
    let page = setup.read("DE", Operator, &["ballot", "show", &ballot]).await;
    assert!(page.contains("It was another man."), "the others see why:\n{page}");
    // The log still verifies.
    setup.verified("FR").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_adopted_where_too_few_took_notice() {
    let setup = setup().await;
    let ballot = tabled(&setup).await;
    setup.ok("DE", Operator, &["ballot", "acknowledge", &ballot]).await;
    let shown = setup.ok("DE", Operator, &["ballot", "show", &ballot]).await;
    setup.until(&later(&shown["silence"]["notice_until"], 0)).await;
    let rejected = setup.ballot("FR", &ballot, |b| b["state"] == "rejected").await;
    assert!(rejected["outcome"].as_str().unwrap().contains("too few members were present"), "{}", rejected["outcome"]);
    setup.verified("FR").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_proposer_withdraws_and_votes_are_corrected() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case for publication.").await;
    let ballot = setup.table("FR", &proposal).await;
    setup.ballot("DE", &ballot, |_| true).await;
    setup.approved("DE", Operator, &["ballot", "vote", &ballot, "no", "--reason", "Too thin."]).await;
    setup.approved("DE", Operator, &["ballot", "vote", &ballot, "abstain", "--correct"]).await;
    let corrected = setup.ballot("FR", &ballot, |b| b["votes"][0]["choice"] == "abstain").await;
    assert_eq!(corrected["votes"].as_array().unwrap().len(), 1);
    setup.refused(Exit::Conflict, "DE", Operator, &["ballot", "acknowledge", &ballot], &["NO_SILENCE"]).await;
    setup
        .refused(Exit::Conflict, "DE", Operator, &["ballot", "withdraw", &ballot, "--yes"], &["NOT_THE_PROPOSER"])
        .await;
    setup.approved("FR", Operator, &["ballot", "withdraw", &ballot, "--yes"]).await;
    let withdrawn = setup.ballot("CA", &ballot, |b| b["state"] == "withdrawn").await;
    assert!(!withdrawn.to_string().contains("DOE, Ada"), "{withdrawn}");
    setup.verified("FR").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_member_that_is_cut_off_after_it_took_notice_does_not_consent() {
    let setup = Setup::start_plan(&planned("no_objection(period=1,notice=1,presence=3/4,off=2000-12-25)")).await;
    let ballot = tabled(&setup).await;
    for member in ["DE", "CA", "AU"] {
        setup.ok(member, Operator, &["ballot", "acknowledge", &ballot]).await;
    }
    let instant = |value: &Value| value.as_str().unwrap().parse::<Timestamp>().unwrap();
    let shown = setup.ballot("FR", &ballot, |b| names(&b["silence"]["acknowledged"]).len() == 4).await;
    assert_eq!((&shown["rules_version"], &shown["waited_days"]), (&ListState::SUPPORTED_RULES.into(), &0.into()));

    // AU's node is not heard any more. The period is extended for it, at most by its own length.
    let end = instant(&shown["silence"]["complete_time"]);
    live(&setup.federation, &["FR", "DE", "CA"], instant(&shown["list_time"]), end).await.unwrap();
    let waiting = setup.ballot("FR", &ballot, |b| b["waited_days"] == 1).await;
    assert_eq!((&waiting["state"], names(&waiting["unheard"])), (&"open".into(), vec!["AU"]));
    let page = setup.read("DE", Operator, &["ballot", "show", &ballot]).await;
    for line in [
        "  unreachable     AU",
        "  waited          1 day for unreachable members",
        "AU cannot be reached: the period is extended",
    ] {
        assert!(page.contains(line), "`{line}` in\n{page}");
    }
    live(&setup.federation, &["FR", "DE", "CA"], end, instant(&waiting["silence"]["complete_time"])).await.unwrap();
    let adopted = setup.ballot("AU", &ballot, |b| b["state"] == "adopted").await;
    assert_eq!(names(&adopted["silence"]["absent"]), ["AU"]);

    // Once it is back it sees what the others did without it.
    let missed = setup.ok("AU", Operator, &["ballot", "list", "--missed"]).await;
    assert_eq!(missed["ballots"][0]["id"], adopted["id"]);
    let missed = setup.ok("DE", Operator, &["ballot", "list", "--missed"]).await;
    assert_eq!(missed["ballots"], serde_json::json!([]));
}
