//! A member requires personal signatures: each decision needs two people, and nobody can sign for another person.

use crate::corrections::words;
use crate::support::{Setup, flat};
use comity_cli::Exit;
use comity_core::Role::{Admin, Approver, Operator};
use comity_core::list::Choice;
use comity_core::members::rule::BallotKind;
use comity_tests::commands::{Authors, commit};
use comity_tests::drafts::draft_many;
use comity_tests::seed::SeededRandom;
use comity_tests::staff::Staff;
use serde_json::Value;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];

/// A person's key, and a context that uses it.
struct Signer {
    context: String,
}

impl Signer {
    /// Makes a key for the certificate of a role and name, and a context with both.
    async fn new(setup: &Setup, role: comity_core::Role, name: &str, key: &str) -> Self {
        let folder = setup.federation.host("FR").unwrap().folder.clone();
        let key = folder.join(format!("{key}.key"));
        if !key.exists() {
            let made = ["pki", "person", "--name", name, "-O", key.to_str().unwrap()];
            setup.ok("FR", Operator, &made).await;
        }
        let context = format!("signs-{role}-{name}-{}", key.file_stem().unwrap().to_str().unwrap());
        let file = |ending: &str| folder.join(format!("{role}-{name}.{ending}")).display().to_string();
        let endpoint = setup.federation.host("FR").unwrap().operator.clone();
        let genesis = setup.federation.folder.join("genesis.json").display().to_string();
        let (certificate, certificate_key) = (file("pem"), file("key"));
        let add = [
            "context",
            "add",
            &context,
            "--endpoint",
            &endpoint,
            "--certificate",
            &certificate,
            "--key",
            &certificate_key,
            "--genesis",
            &genesis,
            "--signing-key",
            key.to_str().unwrap(),
        ];
        let added = setup.run("FR", Operator, &add).await;
        assert_eq!(added.exit, Exit::Ok, "{}", added.err);
        Self { context }
    }

    async fn asks(&self, setup: &Setup, arguments: &[&str]) -> Value {
        setup.runner.json(&self.context, arguments).await.unwrap()
    }

    async fn is_refused(&self, setup: &Setup, exit: Exit, arguments: &[&str], words: &[&str]) {
        let answer = setup.runner.run(&self.context, arguments).await;
        assert_eq!(answer.exit, exit, "{arguments:?}: {}{}", answer.out, answer.err);
        words.iter().for_each(|word| assert!(answer.err.contains(word), "`{word}` in\n{}", answer.err));
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn decisions_need_two_signatures_and_acknowledgements_one() {
    let silence = [(BallotKind::List, "no_objection(period=10,notice=5)")];
    let setup = Setup::start_by(&MEMBERS, "quorum(2/3)", &silence).await;
    let (desk_1, desk_2) = (
        Signer::new(&setup, Operator, "desk-1", "desk-1").await,
        Signer::new(&setup, Approver, "desk-2", "desk-2").await,
    );
    let ops_1 = Signer::new(&setup, Admin, "ops-1", "ops-1").await;

    // Nobody is enrolled yet, so signatures cannot be required.
    let require = ["member", "require-signatures", "on"];
    setup.refused(Exit::Conflict, "FR", Admin, &require, &["TOO_FEW_PEOPLE"]).await;
    enroll_and_require(&setup).await;
    let shown = setup.read("DE", Operator, &["member", "show", "FR"]).await;
    assert!(flat(&shown).contains("two enrolled people") && shown.contains("desk-1, operator"), "{shown}");

    // Without keys, the request waits unsigned and cannot be approved.
    let proposal = setup.draft_of("FR", "DOE, Ada", "The case for publication.").await;
    let table = ["proposal", "table", &proposal];
    let asked = setup.run("FR", Operator, &table).await;
    assert!(asked.err.contains("comity approve sign"), "{}", asked.err);
    let asked = setup.ok("FR", Operator, &["approve", "list"]).await;
    let waiting = asked["approvals"].as_array().unwrap().iter().find(|approval| approval["kind"] == "table");
    let asked = waiting.unwrap();
    let id = asked["id"].as_str().unwrap().to_owned();
    assert_eq!((asked["signatures_needed"].as_i64(), &asked["signed_by"]), (Some(2), &serde_json::json!([])));
    setup.refused(Exit::Error, "FR", Approver, &["approve", "yes", &id], &["--signing-key"]).await;
    // The approver has signed, the author has not.
    desk_2.is_refused(&setup, Exit::Conflict, &["approve", "yes", &id], &["SIGNATURE_MISSING", "desk-1"]).await;
    // Nobody can sign for another person, or sign twice.
    let twice = Signer::new(&setup, Approver, "desk-1", "desk-1").await;
    twice.is_refused(&setup, Exit::RoleMayNot, &["approve", "yes", &id], &["same person"]).await;
    let stolen = Signer::new(&setup, Approver, "desk-2", "desk-1").await;
    stolen.is_refused(&setup, Exit::Error, &["approve", "yes", &id], &["enrolled for desk-1"]).await;

    let signed = desk_1.asks(&setup, &["approve", "sign", &id]).await;
    // The approver's earlier signature is kept, because it was valid.
    assert_eq!(signed["signed_by"], serde_json::json!(["desk-2", "desk-1"]));
    let done = desk_2.asks(&setup, &["approve", "yes", &id]).await;
    assert_eq!(done["state"], "done", "{done}");
    let ballot = setup.ok("FR", Operator, &["proposal", "show", &proposal]).await["ballot"].clone();
    let ballot = ballot.as_str().unwrap();

    // After an edit there is nothing to sign. The approval is still shown, and can be refused but not approved.
    let edited = setup.draft_of("FR", "POE, Pia", "The first case.").await;
    let other = setup.draft_of("FR", "LOE, Lia", "The first case.").await;
    let first = desk_1.asks(&setup, &["proposal", "table", &edited]).await;
    let second = desk_1.asks(&setup, &["proposal", "table", &other]).await;
    let [first, second] = [&first, &second].map(|asked| asked["id"].as_str().unwrap());
    setup.complete("FR", &edited).await;
    setup.complete("FR", &other).await;
    assert_eq!(desk_2.asks(&setup, &["approve", "show", first]).await["details"]["changed_since"][0], edited);
    assert_eq!(desk_2.asks(&setup, &["approve", "no", first, "--reason", "Outdated."]).await["state"], "refused");
    desk_2.is_refused(&setup, Exit::Conflict, &["approve", "yes", second], &["must be requested again"]).await;

    // If the context has a key, a request is signed when it is made.
    let hold = desk_1.asks(&setup, &["ballot", "hold", ballot, "--reason", "One moment."]).await;
    assert_eq!(hold["signed_by"], serde_json::json!(["desk-1"]));
    desk_2.asks(&setup, &["approve", "yes", hold["id"].as_str().unwrap()]).await;
    setup.ballot("DE", ballot, |b| b["silence"]["holds"][0]["member"] == "FR").await;

    // An acknowledgement needs only one person, but is signed, too.
    let proposal = setup.draft_of("DE", "ROE, Rita", "The case for publication.").await;
    let ballot = setup.table("DE", &proposal).await;
    setup.ballot("FR", &ballot, |_| true).await;
    let acknowledge = ["ballot", "acknowledge", &ballot];
    setup.refused(Exit::Conflict, "FR", Operator, &acknowledge, &["SIGNATURE_MISSING"]).await;
    let seen = desk_1.asks(&setup, &acknowledge).await;
    assert_eq!(seen["silence"]["acknowledged"].as_array().unwrap().len(), 2, "{seen}");

    sets_are_signed_item_by_item(&setup, &desk_1, &desk_2).await;

    // A vote signed only with the member's decision key is committed and then refused by every node. An accepted `no`
    // would end the ballot.
    let authors = Authors::of(&setup.federation).unwrap();
    let alone = authors.vote(0, ballot.parse().unwrap(), Choice::No, &mut SeededRandom::fresh().unwrap()).unwrap();
    commit(&setup.federation, &alone).await.unwrap();
    for member in MEMBERS {
        let shown = setup.ok(member, Operator, &["ballot", "show", &ballot]).await;
        assert_eq!((&shown["state"], &shown["votes"]), (&"open".into(), &serde_json::json!([])), "{member}");
    }

    // A revoked person's key cannot sign any more. At least two people must remain.
    let people = setup.ok("DE", Operator, &["member", "show", "FR"]).await["people"].clone();
    let key_of = |name: &str| {
        let person = people.as_array().unwrap().iter().find(|person| person["name"] == name).unwrap();
        person["key"].as_str().unwrap().to_owned()
    };
    let revoke = ops_1.asks(&setup, &["member", "revoke-person", &key_of("desk-1")]).await;
    desk_2.asks(&setup, &["approve", "yes", revoke["id"].as_str().unwrap()]).await;
    desk_1.is_refused(&setup, Exit::Error, &["ballot", "vote", &ballot, "yes"], &["no enrolled person"]).await;
    let revoke = ops_1.asks(&setup, &["member", "revoke-person", &key_of("ops-1")]).await;
    let last = ["approve", "yes", revoke["id"].as_str().unwrap()];
    desk_2.is_refused(&setup, Exit::Conflict, &last, &["TOO_FEW_PEOPLE"]).await;
    setup.verified("DE").await;
}

/// Enrols the three people whose keys [`Signer::new`] has made.
async fn enroll_and_require(setup: &Setup) {
    for (name, role) in [("desk-1", "operator"), ("desk-2", "approver"), ("ops-1", "admin")] {
        let key = setup.federation.host("FR").unwrap().folder.join(format!("{name}.key")).display().to_string();
        setup.approved("FR", Admin, &["member", "enroll", name, "--role", role, "--key", &key]).await;
    }
    setup.approved("FR", Admin, &["member", "require-signatures", "on"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn sets_of_reviews_and_delistings_and_their_answers_are_signed() {
    let (members, silence) = (["FR", "DE"], [(BallotKind::Delist, "no_objection(period=10,notice=5)")]);
    let setup = &Setup::start_by(&members, "unanimity", &silence).await;
    let (a, b) = (setup.listed("FR", &members, "DOE, Ada").await, setup.listed("FR", &members, "ROE, Rita").await);
    let desk_1 = Signer::new(setup, Operator, "desk-1", "desk-1").await;
    let desk_2 = Signer::new(setup, Approver, "desk-2", "desk-2").await;
    Signer::new(setup, Admin, "ops-1", "ops-1").await;
    enroll_and_require(setup).await;
    let signed = async |line: &str| {
        let asked = desk_1.asks(setup, &words(line)).await;
        let done = desk_2.asks(setup, &["approve", "yes", asked["id"].as_str().unwrap()]).await;
        assert_eq!(done["set"]["done"], 2, "{line}: {done}");
    };
    let delist = format!("list delist {a} {b} --ground other --statement Ended.");
    for line in ["list review --all", &delist, "ballot vote --delistings yes", "ballot withdraw --delistings --yes"] {
        signed(line).await;
    }
    let has_none = |open: &Value| open["ballots"] == serde_json::json!([]);
    setup.runner.until("the withdrawals", &setup.context("DE", Operator), &words("ballot list --open"), has_none).await;
    setup.approved("DE", Operator, &words(&delist)).await;
    for ballot in setup.ok("DE", Operator, &words("ballot list --open")).await["ballots"].as_array().unwrap() {
        setup.ballot("FR", ballot["id"].as_str().unwrap(), |it| it["public_part"].is_object()).await;
    }
    let acknowledged = desk_1.asks(setup, &words("ballot acknowledge --delistings")).await;
    assert_eq!(acknowledged["acknowledged"].as_array().unwrap().len(), 2, "{acknowledged}");
    signed("ballot object --delistings --reason No. --yes").await;
}

/// Every node checks the personal signatures of each command, so an item that is done had them.
async fn sets_are_signed_item_by_item(setup: &Setup, desk_1: &Signer, desk_2: &Signer) {
    let drafts = async |member: &str, count| {
        draft_many(&Staff::of(&setup.federation, member.parse().unwrap()).unwrap(), count).await.unwrap()
    };
    let own = drafts("FR", 3).await;
    let unsigned = setup.ok("FR", Operator, &["proposal", "table", &own[0], &own[1], &own[2]]).await;
    let id = unsigned["id"].as_str().unwrap();
    let approve = ["approve", "yes", id, "--strike", "2"];
    setup.refused(Exit::Error, "FR", Approver, &approve, &["--signing-key"]).await;
    desk_2.is_refused(setup, Exit::Conflict, &approve, &["SIGNATURE_MISSING"]).await;
    desk_1.asks(setup, &["approve", "sign", id]).await;
    let tabled = desk_2.asks(setup, &approve).await;
    assert_eq!([&tabled["set"]["done"], &tabled["set"]["struck"]], [2, 1], "{tabled}");

    let other = drafts("CA", 2).await;
    setup.approved("CA", Operator, &["proposal", "table", &other[0], &other[1]]).await;
    let acknowledge = ["ballot", "acknowledge", "--all-open", "--from", "CA"];
    setup.refused(Exit::Conflict, "FR", Operator, &acknowledge, &["SIGNATURE_MISSING"]).await;
    let acknowledged = desk_1.asks(setup, &acknowledge).await;
    assert_eq!(acknowledged["acknowledged"].as_array().unwrap().len(), 2, "{acknowledged}");
    let votes = desk_1.asks(setup, &["ballot", "vote", "--all-open", "yes", "--from", "CA"]).await;
    assert_eq!(votes["signed_by"], serde_json::json!(["desk-1"]));
    desk_2.asks(setup, &["approve", "show", votes["id"].as_str().unwrap()]).await;
    let voted = desk_2.asks(setup, &["approve", "yes", votes["id"].as_str().unwrap()]).await;
    assert_eq!(voted["set"]["done"], 2, "{voted}");
}
