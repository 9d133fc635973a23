//! Dossiers that are made from a history of the list, and checked against it.

use std::collections::BTreeMap;

use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::export::VerifiedList;
use comity_core::list::{EntryId, Ground, Motion, Publication};
use comity_core::members::contact::Contact;
use comity_core::records::document::{Document, IntendedUse};
use comity_core::sharing::dossier::{Addressee, Chosen, Selection};
use comity_core::testing::{Depth, Federation, History};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordKind, VersionId, sha256};
use serde_json::{Value, json};

use super::*;

pub(super) type Files = BTreeMap<String, Vec<u8>>;

pub(super) fn france() -> MemberId {
    "FR".parse().unwrap()
}

pub(super) fn text(name: &str, commands: &[&EntryId]) -> Vec<u8> {
    let links = Vec::from_iter(commands.iter().map(|it| json!({ "relation": "commands", "name": it })));
    let names = json!([{ "full": name, "kind": "primary" }]);
    let subject = json!({ "kind": "person", "names": names, "nationalities": ["SY"], "links": links });
    let part = json!({ "subject": subject, "statement_of_case": "Took part.", "involvement": ["uses"] });
    comity_core::values::canonical::to_vec(
        &serde_json::from_value::<comity_core::records::proposal::PublicPart>(part).unwrap(),
    )
}

pub(super) fn proven(history: &History) -> VerifiedList {
    history.export(Depth::Public, &history.federation.voters()).prove(&history.federation.genesis).unwrap()
}

pub(super) fn delist(history: &mut History, entry: &EntryId, ground: Ground) {
    history.decide("DE".parse().unwrap(), Motion::Delist { entry: entry.clone(), ground });
}

/// A dossier with one exhibit. What must never be in it has `CANARY`.
pub(super) fn files(history: &History, id: &EntryId, with_sources: bool) -> Files {
    files_with(history, id, with_sources, |_| ())
}

/// The files of a dossier from a sender that may lie about each decision.
pub(super) fn files_with(history: &History, id: &EntryId, with_sources: bool, change: fn(&mut Publication)) -> Files {
    let (list, at) = (proven(history), history.state.list_time());
    let evidence = json!({
        "title": "<b>A tape", "marking": { "tier": "secret", "releasable_to": ["DE"] }, "material": "audio",
        "description": "See de-e-8k3m9qxt2v4n6r7w.", "locator": "CANARY", "holder": "The laboratory",
        "sha256": Hex32([7; 32]),
    });
    let document = Document::from_json(RecordKind::Evidence, evidence.to_string().as_bytes()).unwrap();
    let record = "FR-E-8K3M9QXT2V4N6R7W".parse().unwrap();
    let chosen = Chosen { record, version: VersionId::new([1; 16]), with_sources };
    let selection = Selection {
        entry: id.clone(),
        to: Addressee { authority: "The prosecutor".into(), case: "1/26".into() },
        intended_use: IntendedUse::Lead,
        clearance: serde_json::from_value(json!({ "tier": "secret" })).unwrap(),
        exhibits: vec![chosen],
        left_out: Vec::new(),
    };
    let exhibits = vec![Exhibit::new(&selection, 1, &chosen, &document).unwrap()];
    let (entry, Selection { to, intended_use, clearance, .. }) = (list.list.get(id).unwrap(), selection);
    let (approval, marking) = ("A-7K3M9QXT".to_owned(), Some(exhibits[0].marking().clone()));
    let events = entry.history.iter().map(|(_, it)| (it.list_time, it.event.clone())).collect();
    let mut publications = Vec::from_iter(entry.history.iter().map(|(_, publication)| publication.clone()));
    publications.iter_mut().for_each(change);
    let dossier = Dossier {
        genesis: &history.federation.genesis,
        member: france(),
        contact: Some(Contact { email: Some("desk@ministry.example".into()), ..Contact::default() }),
        cover: Cover { approval, to, intended_use, marking, clearance, selected: at, approved: at, written: at },
        entry: EntryFacts { id: id.clone(), text: entry.whole_text().unwrap().voted().clone(), history: events },
        merged_details: entry.whole_text().unwrap().merged_details(),
        publications: &publications,
        delisting: Some("Acquitted by the court.".into()),
        measures: &[],
        ties: &EntryGraph::of(&list.list).ties_also_if_delisted(id),
        exhibits,
        list: list.digest(),
        proof_sha256: Hex32([9; 32]),
    };
    dossier.sign(&history.federation.keys(france()).node).unwrap()
}

pub(super) fn read(history: &History, files: &Files) -> Result<SignedDossier, DossierFault> {
    SignedDossier::read(&files[STATEMENT], &files[CONTENTS], &history.federation.genesis)
}

/// A unit, its commander, and his superior.
pub(super) fn chain() -> (History, [EntryId; 3]) {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let unit = history.list_text(france(), text("Brigade Ninety", &[]));
    let commander = history.list_text(france(), text("DARWAN, Samir", &[&unit]));
    let superior = history.list_text(france(), text("QUIBELL, Yusuf", &[&commander]));
    (history, [unit, commander, superior])
}

#[test]
fn the_index_of_a_former_entry_has_its_network_its_delisting_and_states_in_words() {
    let (mut history, [_, commander, _]) = chain();
    delist(&mut history, &commander, Ground::CriteriaNoLongerMet);
    let index = String::from_utf8(files(&history, &commander, false).remove("index.html").unwrap()).unwrap();
    for words in ["Brigade Ninety", "QUIBELL", "Acquitted", "France, a member", "Syria", "desk@ministry.example"] {
        assert!(index.contains(words), "{words}: {index}");
    }
    assert!(!index.contains("<b>"));
    assert!(EntryGraph::of(&proven(&history).list).ties(&commander).is_empty());
}

#[test]
fn no_file_has_a_locator_or_a_partner_and_sources_only_if_they_were_approved() {
    let (history, [unit, ..]) = chain();
    for with_sources in [false, true] {
        let all = String::from_utf8(files(&history, &unit, with_sources).into_values().flatten().collect()).unwrap();
        assert!(["CANARY", "de-e-", "REL TO"].iter().all(|secret| !all.contains(secret)), "{all}");
        assert_eq!(all.contains("The laboratory"), with_sources);
    }
}

#[test]
fn a_file_that_is_changed_added_or_removed_is_found() {
    let (history, [unit, ..]) = chain();
    let mut files = files(&history, &unit, true);
    let signed = read(&history, &files).unwrap();
    assert_eq!(signed.check_proof(&proven(&history)), Ok(()));
    let hashes = files.iter().map(|(name, bytes)| (name.clone(), Hex32(sha256(bytes))));
    let hashes = BTreeMap::from_iter(hashes.chain([(PROOF.to_owned(), Hex32([9; 32]))]));
    assert_eq!(signed.check_files(&hashes), Ok(()));
    for name in hashes.keys().cloned().chain(["other".to_owned()]) {
        let mut found = hashes.clone();
        let expected = if found.insert(name.clone(), Hex32([0; 32])).is_some() {
            DossierFault::Changed
        } else {
            DossierFault::Extra
        };
        assert_eq!(signed.check_files(&found), Err(expected(name.clone())));
        found.remove(&name);
        assert_eq!(signed.check_files(&found).err(), hashes.get(&name).map(|_| DossierFault::Missing(name)));
    }
    let mut contents: Value = serde_json::from_slice(&files[CONTENTS]).unwrap();
    contents["cover"]["intended_use"] = "proceedings".into();
    files.insert(CONTENTS.to_owned(), contents.to_string().into_bytes());
    assert_eq!(read(&history, &files).err(), Some(DossierFault::Changed(CONTENTS.to_owned())));
}

/// What the check of a dossier reports, with the list as it was `then` and as it is `now`.
fn changes(then: &History, now: &History, entry: &EntryId) -> Vec<String> {
    let signed = read(then, &files(then, entry, false)).unwrap();
    let export = now.export(Depth::Public, &now.federation.voters());
    let changes = signed.changes(&now.federation.genesis, &proven(then).list, &proven(now).list, &export);
    let year = format!("{}-", entry.to_string().rsplit_once('-').unwrap().0);
    changes.iter().map(|change| change.what.in_words().replace(&year, "")).collect()
}

#[test]
fn a_newer_list_says_what_has_changed_since_and_nothing_that_came_before() {
    let (mut history, [unit, commander, superior]) = chain();
    history.amend_text(france(), commander.clone(), text("DARWAN, Samir Ali", &[&unit]));
    let then = history.clone();
    history.list_text(france(), text("A stranger", &[&unit]));
    assert_eq!(changes(&then, &history, &commander), [""; 0]);
    let signed = read(&then, &files(&then, &commander, false)).unwrap();
    assert_eq!(signed.check_proof(&proven(&history)), Err(DossierFault::OtherEntry));

    history.amend_text(france(), commander.clone(), text("DARWAN, Samir", &[&unit]));
    let renamed = "0002 was amended. Name: was “DARWAN, Samir Ali”, now “DARWAN, Samir”";
    assert_eq!(changes(&then, &history, &commander), [renamed]);

    delist(&mut history, &superior, Ground::MistakenIdentity);
    delist(&mut history, &commander, Ground::CourtAnnulment);
    let expected = [
        "0002 was amended",
        "0002 was ANNULLED: a court decided so, or the wrong person was listed",
        "0003, which is in its network, was ANNULLED",
    ];
    assert_eq!(changes(&then, &history, &commander), expected);
    assert_eq!(signed.not_compared(&proven(&history).list), [commander]);
}

#[test]
fn a_newer_list_says_that_a_delisted_subject_is_listed_again() {
    let (mut history, [_, commander, _]) = chain();
    delist(&mut history, &commander, Ground::Death);
    let then = history.clone();
    history.list_text(france(), text("A stranger", &[]));
    let again = history.list_text(france(), text("Samir Darwan", &[]));
    assert_eq!(changes(&then, &history, &commander), ["its subject seems to be listed again, as 0005"]);
    delist(&mut history, &again, Ground::Death);
    assert_eq!(changes(&then, &history, &commander)[1..], ["0005 was delisted (death)"]);
}

#[test]
fn a_former_entry_is_told_which_listed_one_seems_to_be_its_subject_whenever_that_was_listed() {
    for ground in [Ground::Death, Ground::CourtAnnulment] {
        let (mut history, [_, commander, _]) = chain();
        let earlier = history.list_text(france(), text("Samir Darwan", &[]));
        let then = proven(&history);
        let signed = read(&history, &files(&history, &commander, false)).unwrap();
        let listed_as = |history: &History| {
            Vec::from_iter(signed.listed_as(&then.list, &proven(history).list).iter().map(|entry| entry.id.clone()))
        };
        assert_eq!(listed_as(&history), []);
        delist(&mut history, &commander, ground);
        let later = history.list_text(france(), text("DARWAN, Samir", &[]));
        assert_eq!(listed_as(&history), [earlier.clone(), later.clone()]);
        delist(&mut history, &earlier, Ground::Death);
        assert_eq!(listed_as(&history), [later]);
    }
}

#[test]
fn a_text_that_an_erased_one_has_replaced_is_not_told_as_a_result() {
    let mut history = History::new(Federation::new(3));
    let unit = history.list_text(france(), text("Withdrawn Brigade", &[]));
    let stays = history.list_text(france(), text("WITHDRAWN, Name", &[]));
    let linking = history.list_text(france(), text("VEK, Ada", &[&unit]));
    let gone = history.list_text(france(), text("DARWAN, Samir", &[]));
    let other = history.list_text(france(), text("ORLO, Ivo", &[]));
    let then = history.clone();
    history.amend_text(france(), unit.clone(), text("Another unit", &[]));
    history.amend_text(france(), stays.clone(), text("QUIBELL, Yusuf", &[]));
    history.decide(france(), Motion::Merge { entry: gone.clone(), into: stays.clone() });
    history.decide(france(), Motion::Merge { entry: other.clone(), into: linking });
    delist(&mut history, &stays, Ground::CourtAnnulment);
    delist(&mut history, &unit, Ground::CourtAnnulment);
    for entry in [gone, other] {
        let told = changes(&then, &history, &entry).concat();
        assert!(told.contains("merged") && !told.to_lowercase().contains("withdrawn"), "{told}");
    }
}

#[test]
fn an_erased_text_of_another_entry_is_not_told_although_the_dossiers_own_proof_has_it() {
    for is_linked in [false, true] {
        let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
        let stays = history.list_text(france(), text("WITHDRAWN, Name", &[]));
        let links = if is_linked { vec![&stays] } else { Vec::new() };
        let gone = history.list_text(france(), text("DARWAN, Samir", &links));
        let then = history.clone();
        history.decide(france(), Motion::Merge { entry: gone.clone(), into: stays.clone() });
        assert!(changes(&then, &history, &gone).concat().contains("WITHDRAWN"));

        let mut annulled = history.clone();
        delist(&mut annulled, &stays, Ground::MistakenIdentity);
        history.amend_text(france(), stays.clone(), text("QUIBELL, Yusuf", &[]));
        history.decide(france(), Motion::EraseTexts { entry: stays, count: 1 });
        for now in [annulled, history] {
            let told = changes(&then, &now, &gone).concat();
            assert!(told.contains("merged"), "{told}");
            assert!(!told.contains("WITHDRAWN"), "{told}");
        }
    }
}

#[test]
fn an_erasure_at_the_end_of_a_new_link_hides_only_that_link() {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let unit = history.list_text(france(), text("WITHDRAWN Brigade", &[]));
    let own = history.list_text(france(), text("DARWAN, Samir", &[]));
    let then = history.clone();
    history.amend_text(france(), own.clone(), text("DARWAN, Sami", &[&unit]));
    let mut annulled = history.clone();
    delist(&mut annulled, &unit, Ground::MistakenIdentity);
    history.amend_text(france(), unit.clone(), text("Another unit", &[]));
    history.decide(france(), Motion::EraseTexts { entry: unit, count: 1 });
    for now in [annulled, history] {
        let told = changes(&then, &now, &own).concat();
        assert!(told.contains("Name: was “DARWAN, Samir”, now “DARWAN, Sami”"), "{told}");
        assert!(told.contains("are not shown"), "{told}");
        assert!(!told.contains("WITHDRAWN"), "{told}");
    }
}

#[test]
fn after_an_erased_text_the_next_one_is_compared_with_what_the_reader_has() {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let stays = history.list_text(france(), text("WITHDRAWN, Name", &[]));
    let gone = history.list_text(france(), text("DARWAN, Samir", &[]));
    let then = history.clone();
    history.decide(france(), Motion::Merge { entry: gone.clone(), into: stays.clone() });
    history.amend_text(france(), stays.clone(), text("QUIBELL, Yusuf", &[]));
    history.decide(france(), Motion::EraseTexts { entry: stays, count: 1 });
    let told = changes(&then, &history, &gone).concat();
    assert!(told.contains("Name: was “DARWAN, Samir”, now “QUIBELL, Yusuf”"), "{told}");
    assert!(told.contains("earlier decisions may have made some of these changes"), "{told}");
}

#[test]
fn across_an_erased_text_the_network_is_compared_without_the_names_that_are_erased() {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let [old, new] = ["Old Brigade", "New Brigade"].map(|name| history.list_text(france(), text(name, &[])));
    let own = history.list_text(france(), text("DARWAN, Samir", &[&old]));
    let twin = history.list_text(france(), text("DARWAN, Sami", &[]));
    let superior = history.list_text(france(), text("WITHDRAWN, Name", &[&twin]));
    let then = history.clone();
    history.decide(france(), Motion::Merge { entry: twin, into: own.clone() });
    history.amend_text(france(), own.clone(), text("DARWAN, Between", &[]));
    delist(&mut history, &superior, Ground::MistakenIdentity);
    history.amend_text(france(), own.clone(), text("DARWAN, Samir Ali", &[&new]));
    history.decide(france(), Motion::EraseTexts { entry: own.clone(), count: 2 });
    let told = changes(&then, &history, &own).concat();
    assert!(told.contains("Old Brigade"), "{told}");
    assert!(told.contains("New Brigade"), "{told}");
    assert!(!told.contains("WITHDRAWN"), "{told}");
    assert!(!told.contains("Between"), "{told}");
}

#[test]
fn across_an_erased_text_an_amendment_is_not_credited_with_the_links_of_other_decisions() {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let names = ["Old Brigade", "New Brigade", "Same Brigade"];
    let [old, new, same] = names.map(|name| history.list_text(france(), text(name, &[])));
    let own = history.list_text(france(), text("DARWAN, Samir", &[&old, &same]));
    let then = history.clone();
    history.amend_text(france(), own.clone(), text("DARWAN, Between", &[]));
    history.list_text(france(), text("LATER, Linker", &[&own]));
    history.amend_text(france(), same.clone(), text("Renamed Brigade", &[]));
    history.amend_text(france(), own.clone(), text("DARWAN, Samir Ali", &[&new, &same]));
    history.decide(france(), Motion::EraseTexts { entry: own.clone(), count: 2 });
    let told = changes(&then, &history, &own);
    let amendment = told.iter().find(|change| change.contains("DARWAN, Samir Ali")).unwrap();
    assert!(amendment.contains("Old Brigade") && amendment.contains("New Brigade"), "{amendment}");
    assert!(!amendment.contains("Linker") && !amendment.contains("Renamed"), "{amendment}");
}

#[test]
fn the_index_has_what_mergers_have_added_and_the_contents_have_the_voted_text() {
    let (mut history, [_, commander, superior]) = chain();
    history.decide(france(), Motion::Merge { entry: superior.clone(), into: commander.clone() });
    let files = files(&history, &commander, false);
    let index = String::from_utf8_lossy(&files["index.html"]);
    let (_, merged) = index.split_once("From a merged entry").unwrap();
    assert!(merged.contains("QUIBELL, Yusuf") && merged.contains(&format!("from {superior}")), "{merged}");
    assert!(!String::from_utf8_lossy(&files[CONTENTS]).contains("QUIBELL"));
}

/// The comparison looks only at a part of the list. The reference is the network of the whole.
#[test]
fn each_decision_on_another_entry_is_a_change_exactly_if_the_index_would_have_another_network() {
    let mut changed = 0;
    for seed in 0..8u8 {
        let (mut history, entries) = chain();
        let mut entries = entries.to_vec();
        let own = entries[1].clone();
        for step in 0..16 {
            let dice = sha256(&[seed, step]).map(usize::from);
            let pick = |die: usize| entries[dice[die] % entries.len()].clone();
            let record = |die: usize| json!({ "list": "us", "id": (dice[die] % 4).to_string() });
            let mut part: Value = serde_json::from_slice(&text(&format!("Name {}", dice[0] % 2), &[])).unwrap();
            part["subject"]["source_records"] = json!([record(1)]);
            part["subject"]["links"] = json!([
                { "relation": "commands", "name": pick(2) },
                { "relation": "owns", "name": "A firm", "record": record(3) },
            ]);
            let part = comity_core::values::canonical::to_vec(&part);
            let then = history.clone();
            let [entry, into] = [pick(4), pick(5)];
            let is_listed = |id: &EntryId| then.state.entry(id).unwrap().is_listed();
            match dice[6] % 6 {
                0 if entry != own && is_listed(&entry) => delist(&mut history, &entry, Ground::CriteriaNoLongerMet),
                1 if entry != own && entry != into && is_listed(&entry) && is_listed(&into) => {
                    history.decide(france(), Motion::Merge { entry, into });
                }
                2..5 if is_listed(&entry) => drop(history.amend_text(france(), entry, part)),
                _ => entries.push(history.list_text(france(), part)),
            }
            let ties = |history: &History| EntryGraph::of(&proven(history).list).ties_also_if_delisted(&own);
            let is_told = changes(&then, &history, &own).concat().contains("Network: ");
            assert_eq!(is_told, ties(&then) != ties(&history), "seed {seed}, step {step}");
            changed += usize::from(is_told);
        }
    }
    assert!((20..110).contains(&changed), "{changed}");
}

#[test]
fn the_index_has_roles_events_in_order_and_translations() {
    let mut part: serde_json::Value = serde_json::from_slice(&text("Vek", &[])).unwrap();
    part["incidents"] = json!([{ "date": "2017", "place": "A", "roles": ["carried_out"], "attributed_by": "a panel" }]);
    part["events"] = json!([{ "kind": "acquittal", "date": "2024" }, { "kind": "warrant", "date": "2023" }]);
    part["translations"] = json!([{ "language": "fr", "statement_of_case": "Les motifs." }]);
    let mut history = History::new(Federation::with(3, |document| document.rules_version = 4));
    let entry = history.list_text(france(), comity_core::values::canonical::to_vec(&part));
    let index = String::from_utf8(files(&history, &entry, false).remove("index.html").unwrap()).unwrap();
    let words = ["not authentic", "Les motifs.", "role: carried out", "attributed by a panel", "warrant", "acquittal"];
    assert!(words.map(|words| index.find(words).unwrap()).is_sorted(), "{index}");
}
