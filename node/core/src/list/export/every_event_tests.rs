//! Proves a history that has every kind of publication, in both kinds of export. Every change to any word of it is refused, however many
//! nodes cosign it.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ed25519_dalek::SigningKey;
use proptest::prelude::*;
use serde_json::Value;

use super::*;
use crate::list::{
    Choice, Command, Ground, Motion, Publication, PublishedEvent, ReplaceNode, ReplacedKeys, Submission,
};
use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::rule::{BallotKind, Rule, Rules};
use crate::signatures::dsse::PublicKey;
use crate::testing::{
    Depth, Federation, History, MemberKeys, Say, command_id, measure, member, proposal_id, roster_member, tries,
};
use crate::values::canonical::Hex32;

/// The names of all kinds of publications before version 4 of the rules.
const EVENTS: [&str; 18] = [
    "listed",
    "amended",
    "delisted",
    "merged",
    "measure_attached",
    "measure_ended",
    "reviewed",
    "admitted",
    "suspended",
    "readmitted",
    "expelled",
    "keys_replaced",
    "keys_rotated",
    "node_replaced",
    "contact_changed",
    "keys_revoked",
    "rule_changed",
    "version_raised",
];

static HISTORY: LazyLock<History> = LazyLock::new(history);

/// Replaces the decision key, or the node key.
fn rotate(history: &mut History, who: MemberId, next: &SigningKey, is_decision: bool) {
    let serial = history.serial();
    let federation = history.federation.genesis.federation();
    let key = Some(PublicKey(next.verifying_key()));
    let say = if is_decision { Say::Rotate(key, None) } else { Say::Rotate(None, key) };
    let mut envelope = say.command(federation, command_id(serial), who).sign(&history.federation.keys(who).decision);
    envelope.add_signature(next);
    history.accept(&Submission { envelope: envelope.to_bytes(), public_text: None });
    if let Some(keys) = history.federation.keys.get_mut(&who) {
        *(if is_decision { &mut keys.decision } else { &mut keys.node }) = next.clone();
    }
}

fn raise(history: &mut History, time: &str) {
    let voters: Vec<MemberId> = history.state.roster().voters().keys().copied().collect();
    for voter in voters {
        let serial = history.serial();
        let mut command = history.federation.attest_command(voter, time.parse().unwrap(), serial);
        if let Command::AttestTime(attest) = &mut command {
            attest.supports = 2;
        }
        let submission = history.federation.sign(&command, None);
        history.accept(&submission);
    }
    history.decide(member("FR"), Motion::RaiseVersion { version: 2 });
}

fn history() -> History {
    let [fr, de, ca, au, nz] = ["FR", "DE", "CA", "AU", "NZ"].map(member);
    let two_thirds: Rule = "quorum(2/3)".parse().unwrap();
    let mut history = History::new(Federation::with(4, |document| {
        document.rules = Rules { list: "no_objection".parse().unwrap(), ..Rules::uniform(two_thirds) };
    }));
    // Listed by silence: AU was absent, and CA voted.
    let ballot = history.table(fr);
    history.say(de, Say::Acknowledge(ballot));
    history.vote(ca, ballot, Choice::Yes);
    history.until("2026-12-08T00:00:00Z");
    history.decide(fr, Motion::ChangeRule { kind: BallotKind::List, rule: two_thirds });
    let second = history.list(de);
    let first = history.state.entries_after(None).next().unwrap().id.clone();
    // A vote that must stay valid after a rotation.
    let amendment = history.motion(de, Motion::Amend { entry: second.clone(), proposal: proposal_id(de, 900) });
    history.vote(de, amendment, Choice::Yes);
    rotate(&mut history, de, &MemberKeys::of(70).decision, true);
    history.say_yes(amendment);
    history.say(ca, Say::Attach(first.clone(), measure("A")));
    history.say(ca, Say::End(first.clone(), "A".into()));
    history.say(au, Say::Attach(first.clone(), measure("B")));
    history.say(au, Say::Review(second.clone()));
    history.decide(fr, Motion::Merge { entry: first, into: second.clone() });
    history.say(au, Say::End(second.clone(), "B".into()));
    let third = history.list(fr);
    history.motion(fr, Motion::Delist { entry: third, ground: Ground::Death });
    // All measures have ended, so any member's delisting is adopted by reverse silence. This one annuls the texts of two entries.
    history.motion(ca, Motion::Delist { entry: second, ground: Ground::CourtAnnulment });
    history.until("2027-03-01T00:00:00Z");
    history.decide(fr, Motion::Admit { member: Box::new(roster_member(40, nz)) });
    history.federation.keys.insert(nz, MemberKeys::of(40));
    history.list(nz);
    let row = roster_member(41, ca);
    let keys = ReplacedKeys {
        decision_key: row.decision_key,
        node_key: row.node_key,
        recovery_key: row.recovery_key,
        roots_pem: row.roots_pem,
        endpoint: row.endpoint,
        incarnation: 2,
    };
    history.decide(fr, Motion::ReplaceKeys { target: ca, keys: Box::new(keys) });
    history.federation.keys.insert(ca, MemberKeys::of(41));
    // A member leaves the electorate before the decision.
    let open = history.table(fr);
    history.decide(fr, Motion::Suspend { target: au });
    history.say_yes(open);
    history.decide(fr, Motion::Readmit { target: au });
    history.decide(fr, Motion::Expel { target: nz });
    history.say(au, Say::Revoke(false, true));
    rotate(&mut history, au, &MemberKeys::of(71).node, false);
    history.list(de);
    // Tabled under the old rules, so they decide it.
    let open = history.table(de);
    raise(&mut history, "2027-03-02T00:00:00Z");
    history.say_yes(open);
    let contact = Contact { email: Some("list@fr.example".into()), ..Contact::default() };
    history.say(fr, Say::Contact(contact));
    replace_node(&mut history, fr, &MemberKeys::of(73).node);
    history.list(fr);
    history
}

/// Replaces the lost node of a member. The new one has another key.
fn replace_node(history: &mut History, who: MemberId, next: &SigningKey) {
    let command = Command::ReplaceNode(ReplaceNode {
        federation: history.federation.genesis.federation(),
        command_id: command_id(history.serial()),
        member: who,
        incarnation: 2,
        node_key: PublicKey(next.verifying_key()),
        decision_key: None,
        roots_pem: None,
        endpoint: None,
    });
    let mut envelope = command.sign(&history.federation.keys(who).recovery);
    envelope.add_signature(next);
    history.accept(&Submission { envelope: envelope.to_bytes(), public_text: None });
    if let Some(keys) = history.federation.keys.get_mut(&who) {
        keys.node = next.clone();
    }
}

fn cosigners() -> Vec<MemberId> {
    ["FR", "DE", "CA"].map(member).to_vec()
}

fn verify(export: &ListExport) -> Result<VerifiedList, UnprovenExport> {
    ListExport::verify(&export.to_bytes(), &HISTORY.federation.genesis)
}

/// The nodes of all members cosign the present root of the file's public log.
fn seal(export: &mut ListExport) {
    HISTORY.seal(export, &cosigners());
}

#[test]
fn everything_that_is_published_is_proved_at_both_depths() {
    let history = &*HISTORY;
    let events: BTreeSet<&str> = (0..history.state.public_log().size())
        .map(|leaf| Publication::from_bytes(history.state.publication(leaf).unwrap()).unwrap().event.name())
        .collect();
    assert_eq!(events, BTreeSet::from(EVENTS));
    for depth in [Depth::Public, Depth::Members] {
        let verified = verify(&history.export(depth, &cosigners())).unwrap();
        assert_eq!(verified.voters, ["AU", "CA", "DE", "FR"].map(member));
        for entry in history.state.entries_after(None) {
            let found = verified.list.get(&entry.id).unwrap();
            assert_eq!(found.history.iter().map(|(leaf, _)| *leaf).collect::<Vec<_>>(), entry.history, "{}", entry.id);
            assert_eq!(found.measures.len(), entry.measures.len());
            assert_eq!(found.whole_text().is_none(), history.state.is_annulled(&entry.id), "{}", entry.id);
        }
    }
    let first = history.state.entries_after(None).next().unwrap();
    assert!(history.state.is_annulled(&first.id), "a redirect to what was annulled shows no text either");
    // Cosignatures by a revoked key do not count.
    let with_au = ["FR", "DE", "AU"].map(member);
    let au = member("AU");
    let mut revoked = history.clone();
    revoked.federation.keys.get_mut(&au).unwrap().node = Federation::with(4, |_| {}).keys(au).node.clone();
    let error = verify(&revoked.export(Depth::Public, &with_au)).unwrap_err();
    assert_eq!(error, UnprovenExport::NotAgreed { log: "public", found: 2, needed: 3 });
}

#[test]
fn an_export_proves_the_keys_of_access_logs() {
    let key = |keys: MemberKeys| PublicKey(keys.node.verifying_key());
    for depth in [Depth::Public, Depth::Members] {
        let logs = verify(&HISTORY.export(depth, &cosigners())).unwrap().logs;
        for standing in HISTORY.state.roster().iter() {
            let party = logs.get(standing.row.member).unwrap();
            assert_eq!((&party.trust_domain, party.witnesses), (&standing.row.trust_domain, standing.is_voter()));
            assert_eq!(party.node_keys.first(), Some(&standing.row.node_key), "{}", standing.row.member);
        }
        // Nothing counts that was signed with replaced or revoked keys.
        let keys = |code: &str| logs.get(member(code)).unwrap().node_keys.clone();
        assert_eq!((keys("CA"), keys("AU")), (vec![key(MemberKeys::of(41))], vec![key(MemberKeys::of(71))]));
    }
    // Old rows, as those of the genesis, make no key valid again that was replaced or revoked.
    let logs = verify(&HISTORY.export(Depth::Public, &cosigners())).unwrap().logs;
    let mut with_old_rows = logs.clone();
    HISTORY.federation.genesis.members().values().for_each(|row| with_old_rows.put_unless_older(row));
    assert_eq!(with_old_rows, logs);
    // Signatures from before a rotation still count.
    let mut history = History::new(Federation::new(4));
    rotate(&mut history, member("DE"), &MemberKeys::of(72).node, false);
    history.say(member("FR"), Say::Revoke(false, true));
    let export = history.export(Depth::Public, &["DE", "CA", "AU"].map(member));
    let logs = ListExport::verify(&export.to_bytes(), &history.federation.genesis).unwrap().logs;
    let keys = |code: &str| logs.get(member(code)).unwrap().node_keys.clone();
    assert_eq!(keys("DE"), [key(MemberKeys::of(72)), key(MemberKeys::of(1))]);
    assert!(keys("FR").is_empty());
}

#[test]
fn a_text_is_missing_only_where_it_was_annulled() {
    let good = HISTORY.export(Depth::Public, &cosigners());
    let mut missing = 0;
    for at in 0..good.publications.len() {
        let mut export = good.clone();
        if export.publications[at].text.take().is_none() {
            missing += 1;
            continue;
        }
        assert!(matches!(verify(&export), Err(UnprovenExport::Publication { .. })), "{at}");
    }
    let alone = (0..HISTORY.state.public_log().size()).filter(|leaf| {
        let evidence = HISTORY.state.evidence(*leaf).unwrap();
        evidence.tabling.is_none()
    });
    assert_eq!(missing, alone.count() + 4, "two listings, an amendment and a merge were annulled");
}

/// The JSON with its `n`-th value changed to another value of the same type, and the path of that value.
fn with_another(value: &mut Value, n: &mut usize, path: &str) -> Option<String> {
    match value {
        Value::Object(fields) => {
            fields.iter_mut().find_map(|(name, field)| with_another(field, n, &format!("{path}.{name}")))
        }
        Value::Array(items) => items.iter_mut().find_map(|item| with_another(item, n, &format!("{path}[]"))),
        _ if *n > 0 => {
            *n -= 1;
            None
        }
        Value::String(text) => {
            *text = another(text);
            Some(path.to_owned())
        }
        Value::Number(number) => {
            *value = Value::from(number.as_u64().unwrap() + 1);
            Some(path.to_owned())
        }
        Value::Bool(flag) => {
            *flag = !*flag;
            Some(path.to_owned())
        }
        Value::Null => None,
    }
}

/// Another text of the same form, so that it is not refused because of its form.
fn another(text: &str) -> String {
    if text.parse::<crate::list::EntryId>().is_ok() {
        let other = if text.ends_with("0004") { "3" } else { "4" };
        return format!("{}{other}", &text[..text.len() - 1]);
    }
    if text.parse::<PublicKey>().is_ok() {
        return PublicKey(MemberKeys::of(99).decision.verifying_key()).to_string();
    }
    if text.len() == 64 && text.parse::<Hex32>().is_ok() {
        return Hex32([7; 32]).to_string();
    }
    match text {
        "FR" => "DE".into(),
        "death" | "court_annulment" => "mistaken_identity".into(),
        "list" => "amend".into(),
        "unanimity" => "no_such_rule".into(),
        _ if text.parse::<MemberId>().is_ok() => "FR".into(),
        _ if text.parse::<crate::values::edtf::PartialDate>().is_ok() => "2025-01-01".into(),
        _ => format!("{text}x"),
    }
}

#[test]
#[ignore = "slow"]
fn a_changed_publication_is_refused_even_if_all_cosign_it() {
    let good = HISTORY.export(Depth::Public, &cosigners());
    let mut tried = BTreeSet::new();
    for at in 0..good.publications.len() {
        let leaf: Value = serde_json::from_str(&good.publications[at].leaf).unwrap();
        // Another order of the fields has the same meaning.
        let mut export = good.clone();
        export.publications[at].leaf = leaf.to_string();
        seal(&mut export);
        verify(&export).unwrap();
        for n in 0.. {
            let (mut edited, mut left) = (leaf.clone(), n);
            let Some(path) = with_another(&mut edited, &mut left, "") else { break };
            // Only the cosigners confirm the time.
            if path == ".list_time" {
                continue;
            }
            export.publications[at].leaf = edited.to_string();
            seal(&mut export);
            let result = verify(&export);
            // Nobody cosigns under another name, so this is found first.
            let named = path.ends_with(".trust_domain") && matches!(result, Err(UnprovenExport::NotAgreed { .. }));
            assert!(named || matches!(result, Err(UnprovenExport::Publication { .. })), "{at} {path}: {result:?}");
            tried.insert(path);
        }
    }
    assert!(tried.len() > 60, "{}: {tried:?}", tried.len());
}

#[test]
#[ignore = "slow"]
fn missing_or_repeated_publications_are_refused() {
    let good = HISTORY.export(Depth::Members, &cosigners());
    for at in 0..good.publications.len() {
        let mut edits: Vec<fn(&mut Vec<ExportedPublication>, usize)> = vec![
            |all, at| drop(all.remove(at)),
            |all, at| {
                let again = all[at].clone();
                all.push(again);
            },
            |all, at| {
                let again = all[at].evidence[0].clone();
                all[at].evidence.push(again);
            },
            |all, at| drop(all[at].evidence.pop()),
        ];
        if at + 1 < good.publications.len() {
            edits.push(|all, at| all.swap(at, at + 1));
        }
        for (n, edit) in edits.into_iter().enumerate() {
            let mut export = good.clone();
            edit(&mut export.publications, at);
            seal(&mut export);
            assert!(verify(&export).is_err(), "{at} {n}");
        }
    }
}

#[test]
fn one_consent_ends_a_mistake_only_where_its_proposer_proposed_all_that_was_merged() {
    for (merged_by, proves) in [("FR", true), ("DE", false)] {
        let mut history = History::new(Federation::with(4, |document| document.rules_version = 2));
        let (entry, merged) = (history.list(member("FR")), history.list(member(merged_by)));
        history.decide(member("CA"), Motion::Merge { entry: merged, into: entry.clone() });
        let mistaken = Motion::Delist { entry, ground: Ground::MistakenIdentity };
        let ballot = history.motion(member("FR"), mistaken);
        for voter in ["AU", "CA", "DE"].map(member) {
            if history.ballot(ballot).is_open() {
                history.vote(voter, ballot, Choice::Yes);
            }
        }
        for (consents, is_enough) in [(1, proves), (3, true)] {
            let export = history.export_with_fewer_consents(consents, &cosigners()).to_bytes();
            let result = ListExport::verify(&export, &history.federation.genesis);
            assert_eq!(result.is_ok(), is_enough, "merged by {merged_by}, {consents}: {:?}", result.err());
        }
    }
}

#[test]
fn replaying_an_export_gives_the_same_state() {
    let export = HISTORY.export(Depth::Members, &cosigners()).to_bytes();
    let ReplayedList { state, agreed_commands, .. } = ListExport::replay(&export, &HISTORY.federation.genesis).unwrap();
    assert_eq!(crate::testing::Snapshot::from(&state), HISTORY.snapshot());
    assert_eq!(agreed_commands, HISTORY.accepted.len() as u64);
    let public = HISTORY.export(Depth::Public, &cosigners()).to_bytes();
    let error = ListExport::replay(&public, &HISTORY.federation.genesis).unwrap_err();
    assert_eq!(error, UnprovenExport::PublicDepth);
}

#[test]
fn publications_name_states_and_never_people_holds_or_endpoints() {
    for leaf in 0..HISTORY.state.public_log().size() {
        let text = std::str::from_utf8(HISTORY.state.publication(leaf).unwrap()).unwrap();
        assert!(!text.contains("7443") && !text.contains("desk") && !text.contains("hold\""), "{text}");
    }
    assert!(matches!(
        Publication::from_bytes(HISTORY.state.publication(0).unwrap()).unwrap().event,
        PublishedEvent::Listed { .. }
    ));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: tries(96), ..ProptestConfig::default() })]

    #[test]
    fn no_edit_of_the_bytes_proves_another_list(
        members in any::<bool>(),
        edits in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..3),
    ) {
        let depth = if members { Depth::Members } else { Depth::Public };
        let good = HISTORY.export(depth, &cosigners()).to_bytes();
        let mut bytes = good.clone();
        for (at, byte) in &edits {
            bytes[at.index(good.len())] = *byte;
        }
        // There are only as many cosigners as needed, so none of their names may become unreadable.
        if let Ok(verified) = ListExport::verify(&bytes, &HISTORY.federation.genesis) {
            prop_assert_eq!(verified, ListExport::verify(&good, &HISTORY.federation.genesis).unwrap());
        }
    }
}

/// The history annuls two merged entries by reverse silence, after their measures have ended and a member has changed its key.
#[test]
fn every_earlier_position_is_proven_with_the_annulments_since() {
    let (mut earlier, mut withheld) = (History::new(HISTORY.federation.clone()), BTreeSet::new());
    let first_keys = Federation::new(4).keys;
    for submission in &HISTORY.accepted {
        let size = earlier.state.public_log().size();
        earlier.accept(submission);
        if earlier.state.public_log().size() == size {
            continue;
        }
        // The nodes of these members keep their keys until the annulment.
        earlier.federation.keys.clone_from(&first_keys);
        let verified = verify(&HISTORY.export_agreed_at(&earlier, Depth::Public, &cosigners())).unwrap();
        assert_eq!(verified.size, earlier.state.public_log().size());
        for entry in verified.list.entries() {
            assert_eq!(entry.whole_text().is_none(), HISTORY.state.is_annulled(&entry.id), "{} at {size}", entry.id);
        }
        withheld.insert(verified.list.withheld().count());
        if earlier.state.entries_after(None).any(|entry| earlier.state.is_annulled(&entry.id)) {
            break;
        }
    }
    assert_eq!(withheld, BTreeSet::from([0, 1, 2]));
}
