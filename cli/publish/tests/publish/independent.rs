//! The verifier that was written from `docs/spec/proof.md` and `docs/spec/published-files.md` (`docs/examples/verify_list.py`)
//! accepts a folder only if it is derived from its proof, and accepts all such folders.

use std::fs;
use std::path::Path;
use std::process::Command;

use comity_core::MemberId;
use comity_core::list::export::KnownVoterRule;
use comity_core::list::{Choice, EndMeasure, EntryId, Ground, Motion, ReplaceNode, ReplacedKeys, Submission};
use comity_core::members::contact::Contact;
use comity_core::members::rule::{BallotKind, Rule, Rules};
use comity_core::signatures::dsse::PublicKey;
use comity_core::testing::{
    Depth, Federation, History, MemberKeys, Say, command_id, measure, member, proposal_id, roster_member,
};
use comity_publish::{FollowedList, ProvenList, publish};
use comity_testkit::{Need, need};
use serde_json::{Value, json};

use crate::agreement::listed_by_silence;
use crate::forged::with_forged_documents;
use crate::support::{Coalition, FILES_ALONE, contents, person};

/// Whether the verifier accepts a folder, and its output.
pub(crate) fn verify(python: &str, dir: &Path, genesis: &Path) -> (bool, String) {
    verify_knowing(python, dir, genesis, None)
}

pub(crate) fn assert_accepted(coalition: &Coalition, dir: &Path) {
    let python = need(Need::Python);
    let genesis = dir.with_file_name("genesis.json");
    fs::write(&genesis, &coalition.history.federation.bytes).unwrap();
    let (is_accepted, said) = verify(&python, dir, &genesis);
    assert!(is_accepted, "{said}");
}

fn verify_knowing(python: &str, dir: &Path, genesis: &Path, digest: Option<String>) -> (bool, String) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/examples/verify_list.py");
    // Without -B, Python would leave its compiled files in the source tree.
    let output = Command::new(python).args(["-B", script]).args([dir, genesis]).args(digest).output().unwrap();
    let said = [output.stdout, output.stderr].concat();
    (output.status.success(), String::from_utf8_lossy(&said).into_owned())
}

/// A subject with all fields filled.
fn everything(kind: &str) -> Value {
    let identifiers = [
        ("passport", "N 002/345-a"),
        ("national_id", "1"),
        ("lei", "529900T8BM49AURSDO55"),
        ("imo_number", "IMO 9187629"),
        ("imo_company_number", "12"),
        ("mmsi", "9"),
        ("tail_number", "YK-AVA"),
        ("registration_number", "R;\"1\""),
        ("digital_currency_address", "bc1"),
    ];
    let identifiers =
        identifiers.map(|(kind, value)| json!({"kind": kind, "value": value, "country": "SY", "scheme": "XBT"}));
    json!({
        "subject": {
            "kind": kind,
            "names": [
                {"full": "Long & <wide> ".repeat(33).trim(), "kind": "primary"}, {"full": "أمجد", "script": "Arab", "language": "ar"},
                {"full": "Weak", "quality": "weak"}, {"full": "Former", "kind": "former"}, {"full": "=Now()", "kind": "current"},
                {"full": "Weak", "kind": "alias"},
            ],
            "birth_dates": ["1961~", "1960-02/1962", "1961-02-07"],
            "birth_places": ["Homs"], "nationalities": ["SY", "XK"], "gender": "Male", "positions": ["Director, \"SSRC\"", "_x0041_"],
            "identifiers": identifiers,
            "addresses": [
                {"street": "Street; 1", "city": "Damascus", "country": "SY", "postal_code": "1", "region": "D", "remark": "R"},
                {"country": "LB"}, {"street": "x".repeat(900)},
            ],
            "contacts": [
                {"kind": "phone", "value": "+963 11 222 0000"}, {"kind": "phone", "value": "-11 22"}, {"kind": "email", "value": "a@example.org"},
                {"kind": "email", "value": "nobody"}, {"kind": "website", "value": "example.org"},
            ],
            "programmes": [{"authority": "US-OFAC", "code": "NPWMD"}],
            "links": [{"relation": "acts_for", "name": "The Institute", "record": {"list": "un-sc", "id": "QDe.1"}}, {"relation": "owned_by", "name": "B"}],
            "craft": {"call_sign": "C", "craft_type": "Cargo", "tonnage": "1", "gross_tonnage": "2", "flag": "Syria", "owner": "O"},
            "source_records": [{"list": "us-ofac-sdn", "id": "9352"}],
            "notes": ["One line\nand another"],
        },
        "statement_of_case": format!("What it did.\n{}", "😀".repeat(if kind == "vessel" { 19_000 } else { 1 })),
        "measures": [{"kind": "asset_freeze"}, {"kind": "travel_ban", "note": "All of them"}],
        "incidents": [
            {"date": "2017-04-04", "place": "Khan Shaykhun", "country": "SY", "agent": "sarin", "finding": "OPCW, S/1510/2017"},
            {"date": "2018-04/2018-05", "place": "Douma"},
        ],
        "involvement": ["uses", "develops"],
    })
}

#[test]
#[ignore = "slow; needs Python"]
fn the_independent_verifier_accepts_only_unchanged_folders() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let mut coalition = Coalition::new();
    fs::write(&genesis, &coalition.history.federation.bytes).unwrap();
    coalition.publish(&dir);
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(taken && said.contains("0 entries"), "{said}");

    let kinds = ["person", "organization", "public_body", "vessel", "aircraft"];
    let entries = kinds.map(|kind| coalition.list(&everything(kind)));
    let (ada, eve, wrong) =
        (coalition.list(&person("Ada")), coalition.list(&person("Eve")), coalition.list(&person("Wrong")));
    for (entry, id) in entries.iter().chain([&ada, &eve]).zip(1..) {
        coalition.attach("DE", entry, &format!("DE/{id}"));
    }
    coalition.publish(&dir);
    assert!(verify(&python, &dir, &genesis).0);
    coalition.attach_so("FR", &ada, "later", |measure| measure.from = "2099".parse().unwrap());
    coalition.attach_so("FR", &ada, "over", |measure| measure.until = Some("2026-11-02".parse().unwrap()));
    coalition.attach_so("FR", &ada, "odd", |measure| measure.imposes = vec!["asset_freez".parse().unwrap()]);
    coalition.amend(&ada, &person("Ada the Second"));
    coalition.history.say(member("DE"), Say::End(eve.clone(), "DE/7".to_owned()));
    coalition.merge(&eve, &ada);
    coalition.delist(&wrong, Ground::MistakenIdentity);
    coalition.history.say(member("FR"), Say::Review(ada.clone()));
    coalition.publish(&dir);
    let [person, ..] = &entries;
    coalition.delist(person, Ground::Death);
    coalition.publish(&dir);
    assert_eq!(coalition.problem(&dir), None);
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(taken && said.contains("PROVEN") && said.contains("5 entries"), "{said}");

    // A change to any file is detected.
    for (name, bytes) in contents(&dir) {
        let mut changed = bytes.clone();
        match changed.len() / 2 {
            0 => changed.push(b'\n'),
            middle => changed[middle] ^= 1,
        }
        fs::write(dir.join(&name), changed).unwrap();
        let (taken, said) = verify(&python, &dir, &genesis);
        assert!(!taken && said.contains("NOT PROVEN"), "{name}: {said}");
        fs::write(dir.join(&name), bytes).unwrap();
    }
    fs::write(dir.join("more.txt"), "").unwrap();
    assert!(!verify(&python, &dir, &genesis).0);
    fs::remove_file(dir.join("more.txt")).unwrap();
    assert!(verify(&python, &dir, &genesis).0);
}

#[test]
#[ignore = "needs Python"]
fn the_verifier_accepts_abstentions_forged_documents_and_ends_of_measures() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let mut coalition = hard_cases();
    fs::write(&genesis, &coalition.history.federation.bytes).unwrap();
    let entry: EntryId = "CW-2026-0001".parse().unwrap();
    // List time is on 8 December. A measure is in force on its day `until`, but not on the day on which its member ends it.
    for (id, day) in [("today", "2026-12-08"), ("tomorrow", "2026-12-09")] {
        coalition.attach("DE", &entry, id);
        let history = &mut coalition.history;
        let end = comity_core::list::Command::EndMeasure(EndMeasure {
            federation: history.federation.genesis.federation(),
            command_id: command_id(history.serial()),
            member: member("DE"),
            entry: entry.clone(),
            measure: id.parse().unwrap(),
            ended: day.parse().unwrap(),
        });
        history.accept(&history.federation.sign(&end, None));
    }
    coalition.attach_so("DE", &entry, "last-day", |measure| measure.until = Some("2026-12-08".parse().unwrap()));
    assert_eq!(coalition.publish(&dir).counts.measures, 2);
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(taken, "{said}");

    fs::rename(dir.join("names.txt"), home.path().join("names.txt")).unwrap();
    std::os::unix::fs::symlink("../names.txt", dir.join("names.txt")).unwrap();
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(!taken && said.contains("symbolic link"), "{said}");
}

/// A list with abstentions, forged documents and line separators.
pub(crate) fn hard_cases() -> Coalition {
    let mut coalition = listed_by_silence();
    for (entry, kind) in [("CW-2026-0001", "person"), ("CW-2026-0002", "vessel")] {
        let mut part = with_forged_documents(kind);
        part["subject"]["names"] = json!([{"full": "A\u{2028}B\u{2029}C", "kind": "primary"}, {"full": "A B C"}]);
        coalition.amend(&entry.parse().unwrap(), &part);
    }
    coalition
}

#[test]
#[ignore = "needs Python"]
fn the_independent_verifier_accepts_the_folders_of_released_versions() {
    let python = need(Need::Python);
    for release in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released")).unwrap() {
        let release = release.unwrap().path();
        let (taken, said) = verify(&python, &release.join("published"), &release.join("published-genesis.json"));
        assert!(taken, "{}: {said}", release.display());
    }
}

#[test]
fn the_manual_has_the_elements_of_an_entry_in_the_order_of_the_schema() {
    let schema = include_str!("../../src/list.xsd");
    let (_, from_entry) = schema.split_once(r#"<xs:complexType name="Entry">"#).unwrap();
    let (entry, _) = from_entry.split_once("</xs:sequence>").unwrap();
    let declarations = entry.split(r#"<xs:element name=""#).skip(1);
    let in_schema: Vec<&str> = declarations.map(|rest| rest.split_once('"').unwrap().0).collect();

    let manual = include_str!("../../../../docs/spec/published-files.md");
    let (_, from_table) = manual.split_once("| element | attributes and content |\n").unwrap();
    let rows = from_table.lines().take_while(|line| line.starts_with('|'));
    let first_cells = rows.map(|row| row.split('|').nth(1).unwrap());
    let in_manual: Vec<&str> = first_cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)).collect();
    assert_eq!(in_manual, in_schema);
}

/// Rotates a member's decision key or node key.
fn rotate(history: &mut History, who: MemberId, next: &MemberKeys, is_decision: bool) {
    let (serial, federation) = (history.serial(), history.federation.genesis.federation());
    let next = if is_decision { &next.decision } else { &next.node };
    let key = Some(PublicKey(next.verifying_key()));
    let say = if is_decision { Say::Rotate(key, None) } else { Say::Rotate(None, key) };
    let mut envelope = say.command(federation, command_id(serial), who).sign(&history.federation.keys(who).decision);
    envelope.add_signature(next);
    history.accept(&Submission { envelope: envelope.to_bytes(), public_text: None });
    if let Some(keys) = history.federation.keys.get_mut(&who) {
        *(if is_decision { &mut keys.decision } else { &mut keys.node }) = next.clone();
    }
}

/// Members join, leave, and change their keys and rules. Some entries are decided by silence, and the target of a merge
/// is annulled.
#[test]
#[ignore = "needs Python"]
fn the_verifier_follows_changes_of_members_keys_and_rules() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let [fr, de, ca, au, nz] = ["FR", "DE", "CA", "AU", "NZ"].map(member);
    let two_thirds: Rule = "quorum(2/3)".parse().unwrap();
    let mut history = History::new(Federation::with(4, |document| {
        document.rules = Rules { list: "no_objection".parse().unwrap(), ..Rules::uniform(two_thirds) };
    }));
    fs::write(&genesis, &history.federation.bytes).unwrap();
    let ballot = history.table(fr);
    history.say(de, Say::Acknowledge(ballot));
    history.vote(ca, ballot, Choice::Yes);
    history.until("2026-12-08T00:00:00Z");
    history.decide(fr, Motion::ChangeRule { kind: BallotKind::List, rule: two_thirds });
    let second = history.list(de);
    let first = history.state.entries_after(None).next().unwrap().id.clone();
    let amendment = history.motion(de, Motion::Amend { entry: second.clone(), proposal: proposal_id(de, 900) });
    history.vote(de, amendment, Choice::Yes);
    rotate(&mut history, de, &MemberKeys::of(70), true);
    history.say_yes(amendment);
    history.say(ca, Say::Attach(first.clone(), measure("A")));
    history.say(ca, Say::End(first.clone(), "A".into()));
    history.say(au, Say::Attach(first.clone(), measure("B")));
    history.say(au, Say::Review(second.clone()));
    history.decide(fr, Motion::Merge { entry: first, into: second.clone() });
    history.say(au, Say::End(second.clone(), "B".into()));
    let third = history.list(fr);
    history.motion(fr, Motion::Delist { entry: third, ground: Ground::Death });
    history.motion(ca, Motion::Delist { entry: second, ground: Ground::CourtAnnulment });
    history.until("2027-03-01T00:00:00Z");
    history.decide(fr, Motion::Admit { member: Box::new(roster_member(40, nz)) });
    history.federation.keys.insert(nz, MemberKeys::of(40));
    history.list(nz);
    let row = roster_member(41, ca);
    let (decision_key, node_key, recovery_key) = (row.decision_key, row.node_key, row.recovery_key);
    let (roots_pem, endpoint, incarnation) = (row.roots_pem, row.endpoint, 2);
    let keys = ReplacedKeys { decision_key, node_key, recovery_key, roots_pem, endpoint, incarnation };
    history.decide(fr, Motion::ReplaceKeys { target: ca, keys: Box::new(keys) });
    history.federation.keys.insert(ca, MemberKeys::of(41));
    let open = history.table(fr);
    history.decide(fr, Motion::Suspend { target: au });
    history.say_yes(open);
    history.decide(fr, Motion::Readmit { target: au });
    history.decide(fr, Motion::Expel { target: nz });
    history.say(au, Say::Revoke(false, true));
    rotate(&mut history, au, &MemberKeys::of(71), false);
    history.list(de);

    let verified = |cosigners: &[MemberId]| {
        let export = history.export(Depth::Public, cosigners).to_bytes();
        if let Ok(proven) = ProvenList::new(&export, &history.federation.genesis) {
            publish(&dir, &proven, FILES_ALONE).unwrap();
        }
        fs::write(dir.join("proof.json"), export).unwrap();
        verify(&python, &dir, &genesis)
    };
    let (taken, said) = verified(&[fr, de, ca]);
    assert!(taken && said.contains("PROVEN"), "{said}");
    let (taken, said) = verified(&[fr, de]);
    assert!(!taken && said.contains("2 members countersigned"), "{said}");
}

/// Replaces a member's lost node, authorised by its recovery key.
fn replace_node(history: &mut History, who: MemberId, next: &MemberKeys) {
    let command = comity_core::list::Command::ReplaceNode(ReplaceNode {
        federation: history.federation.genesis.federation(),
        command_id: command_id(history.serial()),
        member: who,
        incarnation: 2,
        node_key: PublicKey(next.node.verifying_key()),
        decision_key: None,
        roots_pem: None,
        endpoint: None,
    });
    let mut envelope = command.sign(&history.federation.keys(who).recovery);
    envelope.add_signature(&next.node);
    history.accept(&Submission { envelope: envelope.to_bytes(), public_text: None });
    if let Some(keys) = history.federation.keys.get_mut(&who) {
        keys.node = next.node.clone();
    }
}

/// An export shows only one of the three votes for a delisting. It is accepted only if one vote was enough.
#[test]
#[ignore = "needs Python"]
fn one_consent_annuls_a_mistake_only_if_that_member_proposed_all_merged_entries() {
    let python = need(Need::Python);
    let [fr, de, ca, au] = ["FR", "DE", "CA", "AU"].map(member);
    let home = tempfile::tempdir().unwrap();
    for (merged_by, proves) in [(fr, true), (de, false)] {
        let (dir, genesis) = (home.path().join(merged_by.to_string()), home.path().join("genesis.json"));
        let mut history = History::new(Federation::with(4, |document| document.rules_version = 2));
        fs::write(&genesis, &history.federation.bytes).unwrap();
        let (entry, merged) = (history.list(fr), history.list(merged_by));
        history.decide(ca, Motion::Merge { entry: merged, into: entry.clone() });
        let ballot = history.motion(fr, Motion::Delist { entry, ground: Ground::MistakenIdentity });
        for voter in [au, ca, de] {
            if history.ballot(ballot).is_open() {
                history.vote(voter, ballot, Choice::Yes);
            }
        }
        let whole = history.export(Depth::Public, &[fr, de, ca]).to_bytes();
        publish(&dir, &ProvenList::new(&whole, &history.federation.genesis).unwrap(), FILES_ALONE).unwrap();
        assert!(verify(&python, &dir, &genesis).0);
        let told = history.export_with_fewer_consents(1, &[fr, de, ca]).to_bytes();
        if let Ok(proven) = ProvenList::new(&told, &history.federation.genesis) {
            publish(&dir, &proven, FILES_ALONE).unwrap();
        }
        fs::write(dir.join("proof.json"), told).unwrap();
        let (taken, said) = verify(&python, &dir, &genesis);
        assert_eq!(taken, proves, "{said}");
        assert!(proves || said.contains("too few consents"), "{said}");
    }
}

/// Tests version 2 of the rules: delistings that are decided early or without absent members, and a listing by silence.
#[test]
#[ignore = "needs Python"]
fn the_verifier_supports_version_2_of_the_rules() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let [fr, de, ca, au] = ["FR", "DE", "CA", "AU"].map(member);
    let mut history = History::new(Federation::with(4, |document| {
        document.rules_version = 2;
        document.rules = Rules {
            list: "no_objection(period=1,notice=1,presence=3/4,off=2026-11-24)".parse().unwrap(),
            reverse_silence_days: 1,
            ..Rules::uniform("quorum(2/3)".parse().unwrap())
        };
    }));
    fs::write(&genesis, &history.federation.bytes).unwrap();
    for _ in 0..3 {
        let ballot = history.table(fr);
        for member in [de, ca, au] {
            history.say(member, Say::Acknowledge(ballot));
        }
    }
    // On the second day, the ballot waits for AU.
    history.live(&[fr, de, ca], "2026-11-26T17:00:00Z");
    let entries: Vec<_> = history.state.entries_after(None).map(|entry| entry.id.clone()).collect();
    let [soon, mistaken, slowly] = entries.as_slice() else { panic!("{entries:?}") };
    let delist = |entry: &EntryId, ground| Motion::Delist { entry: entry.clone(), ground };
    let ballot = history.motion(fr, delist(soon, Ground::Death));
    history.vote_all(&[fr, de, au], ballot, Choice::Yes);
    let ballot = history.motion(fr, delist(mistaken, Ground::MistakenIdentity));
    history.vote(ca, ballot, Choice::Yes);
    history.motion(fr, delist(slowly, Ground::Other));
    history.live(&[fr, de, ca], "2026-11-27T17:00:00Z");
    assert!(history.state.entries_after(None).all(|entry| !entry.is_listed()));
    let post = Some("1 Example Street, 10117 Berlin, Germany".to_owned());
    history.say(de, Say::Contact(Contact { post, ..Contact::default() }));
    replace_node(&mut history, ca, &MemberKeys::of(72));

    let export = history.export(Depth::Public, &[fr, de, ca]).to_bytes();
    publish(&dir, &ProvenList::new(&export, &history.federation.genesis).unwrap(), FILES_ALONE).unwrap();
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(taken && said.contains("PROVEN"), "{said}");
    let contacts = fs::read_to_string(dir.join("contacts.json")).unwrap();
    fs::write(dir.join("contacts.json"), contacts.replace("10117", "10118")).unwrap();
    let (taken, said) = verify(&python, &dir, &genesis);
    assert!(!taken && said.contains("contacts.json"), "{said}");
}

#[test]
#[ignore = "needs Python"]
fn both_verifiers_need_a_compared_digest_where_one_founder_is_left() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let mut coalition = Coalition::new();
    fs::write(&genesis, &coalition.history.federation.bytes).unwrap();
    let digest =
        |history: &History| format!("{}:{}", history.state.public_log().size(), history.state.public_log().root());
    coalition.list(&person("Ada"));
    let with_all_founders = digest(&coalition.history);
    for target in ["DE", "CA"].map(member) {
        coalition.history.decide(member("FR"), Motion::Expel { target });
    }
    let export = coalition.history.export(Depth::Public, &[member("FR")]).to_bytes();
    let mut own = FollowedList::new(&coalition.history.federation.genesis, KnownVoterRule::OWN_NODE, None);
    publish(&dir, own.prove(export).unwrap(), FILES_ALONE).unwrap();

    assert!(coalition.problem(&dir).unwrap().contains("1 of the 3 founders countersigned"));
    for known in [None, Some(with_all_founders.clone())] {
        let (taken, said) = verify_knowing(&python, &dir, &genesis, known);
        assert!(!taken && said.contains("1 of the 3 trusted members countersigned"), "{said}");
    }
    let (taken, said) = verify_knowing(&python, &dir, &genesis, Some(format!("3:{}", "0".repeat(64))));
    assert!(!taken && said.contains("does not have the digest"), "{said}");
    let (taken, said) = verify_knowing(&python, &dir, &genesis, Some(digest(&coalition.history)));
    assert!(taken && said.contains("1 of the 1 trusted members"), "{said}");

    // A later starting point replaces the founders, but not the voters of a compared position.
    fs::write(home.path().join("genesis.json.start"), json!({ "digest": digest(&coalition.history) }).to_string())
        .unwrap();
    assert!(verify_knowing(&python, &dir, &genesis, None).0);
    let (taken, said) = verify_knowing(&python, &dir, &genesis, Some(with_all_founders));
    assert!(!taken && said.contains("1 of the 3 trusted members countersigned"), "{said}");
}
