//! An entry is annulled while too few nodes agree.

use std::fs;

use comity_core::list::export::{KnownVoterRule, ListExport};
use comity_core::list::{EntryId, Ground};
use comity_core::testing::{Depth, member};
use comity_publish::{FollowedFolder, FollowedList, How, ProvenList, PublishError, publish};
use comity_testkit::{Need, need};

use crate::independent;
use crate::support::{Coalition, contents, full, person, replayed, text};

/// The agreed list, the list after an annulment of two merged entries and a new listing, and the numbers of the annulled entries.
fn lists() -> (Coalition, Coalition, [EntryId; 2]) {
    let mut agreed = Coalition::new();
    let [mistaken, merged, _] =
        ["ORLANTE, Mira", "ORLANTE, Myra", "HALDEN, Ivo"].map(|name| agreed.list(&person(name)));
    agreed.attach("DE", &mistaken, "A");
    let mut now = agreed.clone();
    now.list(&person("DRAVENNE, Oskar"));
    let new = now.list(&person("ORLANTE, M."));
    now.merge(&merged, &new);
    now.merge(&new, &mistaken);
    now.delist(&mistaken, Ground::MistakenIdentity);
    (agreed, now, [mistaken, merged])
}

fn export(now: &Coalition, agreed: &Coalition) -> Vec<u8> {
    now.history.export_agreed_at(&agreed.history, Depth::Public, &agreed.history.federation.voters()).to_bytes()
}

#[test]
fn the_name_leaves_a_folder_whose_position_stays() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let (agreed, now, annulled) = lists();
    let mut list = FollowedList::new(&now.history.federation.genesis, KnownVoterRule::FOUNDERS, None);
    let mut folder = FollowedFolder::new(&dir, None);
    let mut publish =
        |export| folder.publish(list.prove(export).unwrap(), How::default()).map(|published| published.index);
    let files_with = |word: &str| {
        let has = |(name, bytes): &(String, Vec<u8>)| {
            format!("{name} {}", String::from_utf8_lossy(bytes)).to_lowercase().contains(word)
        };
        contents(&dir).into_iter().filter(has).count()
    };
    let before = publish(agreed.export(Depth::Public)).unwrap();
    assert!(files_with("orlante") > 10);
    // The search has a label for this status in any folder.
    let with_label = files_with("withheld");

    let index = publish(export(&now, &agreed)).unwrap();
    assert_eq!((index.size, index.withheld.as_slice(), index.counts.entries), (before.size, annulled.as_slice(), 1));
    assert_eq!((files_with("orlante"), files_with("dravenne"), now.problem(&dir)), (0, 0, None));
    assert_eq!(replayed(&dir, &index), full(&dir));
    for id in &annulled {
        assert!(text(&contents(&dir), &format!("en/entry/{id}.html")).contains("Withheld, not yet confirmed"));
    }
    assert_eq!(publish(export(&now, &agreed)).unwrap(), index);
    assert!(matches!(publish(agreed.export(Depth::Public)), Err(PublishError::AnnulmentMissing(_))));

    let index = publish(now.export(Depth::Public)).unwrap();
    assert_eq!((index.withheld.len(), index.deltas[1].deleted, now.problem(&dir)), (0, 2, None));
    assert_eq!((files_with("orlante"), files_with("withheld")), (0, with_label));
}

/// The export of `now`, into which a mirror has put back the texts of `earlier`.
fn with_texts_put_back(now: &Coalition, earlier: &Coalition) -> Vec<u8> {
    let mut export = ListExport::from_bytes(&now.export(Depth::Public)).unwrap();
    let earlier = ListExport::from_bytes(&earlier.export(Depth::Public)).unwrap().publications;
    export.publications.splice(..earlier.len(), earlier);
    export.to_bytes()
}

#[test]
fn annulled_texts_that_a_mirror_put_back_are_reported_and_not_published() {
    let home = tempfile::tempdir().unwrap();
    let (agreed, now, annulled) = lists();
    let mut list = FollowedList::new(&now.history.federation.genesis, KnownVoterRule::FOUNDERS, None);
    let mut published = |export, name| {
        let proven = list.prove(export).unwrap();
        publish(&home.path().join(name), proven, How::default()).unwrap();
        let reported = Vec::from_iter(proven.list().list.annulled_texts().into_values().cloned());
        (reported, contents(&home.path().join(name)))
    };
    published(agreed.export(Depth::Public), "earlier");
    let (reported, from_mirror) = published(with_texts_put_back(&now, &agreed), "from mirror");
    assert_eq!(reported, annulled);
    assert!(published(now.export(Depth::Public), "from member") == (Vec::new(), from_mirror));
}

#[test]
#[ignore = "needs Python"]
fn the_independent_verifier_warns_of_annulled_texts() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let genesis = home.path().join("genesis.json");
    let (agreed, now, [mistaken, _]) = lists();
    fs::write(&genesis, &now.history.federation.bytes).unwrap();
    let proven = ProvenList::new(&with_texts_put_back(&now, &agreed), &now.history.federation.genesis).unwrap();
    publish(&dir, &proven, How::default()).unwrap();
    assert_eq!(now.problem(&dir), None);
    let (is_proven, said) = independent::verify(&need(Need::Python), &dir, &genesis);
    assert!(is_proven && said.contains(&format!("warning: proof.json still has a text of {mistaken}")), "{said}");
}

#[test]
#[ignore = "needs Python"]
fn the_independent_verifier_accepts_withheld_entries_only_with_their_annulment() {
    let python = need(Need::Python);
    let home = tempfile::tempdir().unwrap();
    let (dir, genesis) = (home.path().join("list"), home.path().join("genesis.json"));
    let (agreed, now, [mistaken, merged]) = lists();
    fs::write(&genesis, &now.history.federation.bytes).unwrap();
    publish(&dir, &ProvenList::new(&export(&now, &agreed), &now.history.federation.genesis).unwrap(), How::default())
        .unwrap();
    let (taken, said) = independent::verify(&python, &dir, &genesis);
    assert!(taken && said.contains(&format!("withheld, not yet agreed: {mistaken}, {merged}")), "{said}");

    let proof = fs::read_to_string(dir.join("proof.json")).unwrap();
    let mut by_one = ListExport::from_bytes(proof.as_bytes()).unwrap();
    let (origin, log) = (now.history.federation.genesis.public_log_origin(), now.history.state.public_log());
    by_one.annulments.as_mut().unwrap().checkpoint = now.history.note(origin, log, &[member("FR")]);
    for (forged, problem) in [
        (
            proof.replace("mistaken_identity", "court_annulment").into_bytes(),
            "not in the log that the members countersigned",
        ),
        (by_one.to_bytes(), "1 members countersigned the annulments, 2 are needed"),
    ] {
        fs::write(dir.join("proof.json"), forged).unwrap();
        let (taken, said) = independent::verify(&python, &dir, &genesis);
        assert!(!taken && said.contains(problem), "{said}");
    }
}
