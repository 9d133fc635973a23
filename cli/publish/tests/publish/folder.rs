//! A folder is written atomically, continues the previous publication, and is verified byte for byte.

use std::fs;

use comity_core::list::Ground;
use comity_core::testing::{Depth, Say, member};
use comity_publish::{PublishError, publish};

use crate::support::{Coalition, FILES_ALONE, contents, full, person, replayed};

#[test]
fn a_published_folder_verifies_and_is_reproducible() {
    let home = tempfile::tempdir().unwrap();
    let (first, second) = (home.path().join("list"), home.path().join("again"));
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    coalition.attach("DE", &ada, "DE-1");
    let index = coalition.publish(&first);
    assert_eq!((index.size, index.counts.entries, index.counts.measures), (2, 1, 1));
    coalition.publish(&second);
    assert_eq!(contents(&first), contents(&second));
    assert_eq!(coalition.problem(&first), None);

    let text = fs::read_to_string(first.join("list.xml")).unwrap();
    for said in ["P-Ada", "Street of Ada", "What Ada did.", "<measure member=\"DE\"", "sarin"] {
        assert!(text.contains(said), "{said}");
    }
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 2, "nothing is left beside the folders");
}

#[test]
fn measures_are_published_with_their_status() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    coalition.attach("DE", &ada, "DE-1");
    assert_eq!(coalition.publish(&dir).edition, Some(11));
    coalition.attach_so("FR", &ada, "FR-1", |measure| measure.from = "2099-01-01".parse().unwrap());
    coalition.attach_so("FR", &ada, "FR-2", |measure| measure.until = Some("2026-11-02".parse().unwrap()));
    coalition.attach_so("CA", &ada, "CA-1", |measure| measure.imposes = vec!["asset_freez".parse().unwrap()]);
    let index = coalition.publish(&dir);
    assert_eq!((index.edition, index.counts.measures), (Some(11), 1));
    assert_eq!(coalition.problem(&dir), None);
    assert_eq!(replayed(&dir, &index), full(&dir));
    let statuses: Vec<serde_json::Value> = full(&dir)
        .lines()
        .map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap()["properties"]["status"][0].clone())
        .filter(|status| !status.is_null())
        .collect();
    let nothing = "names nothing that a measure can impose";
    assert_eq!(statuses, ["in force", "in force from 2099-01-01", "ended", nothing]);
    let feed = fs::read_to_string(dir.join("feed.atom")).unwrap();
    assert!(feed.contains("FR attached its measure FR-1, in force from 2099-01-01"), "{feed}");
    assert!(feed.contains("FR-2, which ended 2026-11-02<") && feed.contains("DE-1<"), "{feed}");
    assert!(feed.contains(&format!("CA-1, which {nothing}")), "{feed}");
}

#[test]
fn an_empty_list_is_published_too() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    fs::create_dir(&dir).unwrap();
    let mut coalition = Coalition::new();
    let index = coalition.publish(&dir);
    assert_eq!((index.deltas.len(), index.deltas[0].size), (1, 0));
    assert_eq!(coalition.problem(&dir), None);
    coalition.list(&person("Ada"));
    assert_eq!(coalition.publish(&dir).deltas[1].added, 1);
    assert_eq!(coalition.problem(&dir), None);
}

#[test]
fn each_change_is_a_delta_and_all_deltas_give_the_full_file() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let (ada, bob, eve) =
        (coalition.list(&person("Ada")), coalition.list(&person("Bob")), coalition.list(&person("Eve")));
    coalition.attach("DE", &bob, "DE-1");
    coalition.publish(&dir);
    coalition.amend(&ada, &person("Ada the Second"));
    coalition.publish(&dir);
    coalition.merge(&bob, &ada);
    coalition.delist(&eve, Ground::Death);
    coalition.publish(&dir);
    coalition.history.say(member("FR"), Say::Review(ada.clone()));
    coalition.publish(&dir);
    // The list has not changed, so no delta is added.
    let index = coalition.publish(&dir);

    let tallies: Vec<_> =
        index.deltas.iter().map(|d| (d.name.as_str(), d.from, d.to, d.added, d.modified, d.deleted)).collect();
    assert_eq!(
        tallies,
        [
            ("delta-1.json", 0, 4, 3, 0, 0),
            ("delta-2.json", 4, 5, 0, 1, 0),
            ("delta-3.json", 5, 7, 0, 1, 2),
            ("delta-4.json", 7, 8, 0, 0, 0),
        ]
    );
    assert_eq!(replayed(&dir, &index), full(&dir));
    // The merge moved the measure to the remaining entry.
    assert!(full(&dir).contains("DE-1"));
    assert_eq!(coalition.problem(&dir), None);
}

#[test]
fn annulled_names_are_erased_from_all_files_and_old_deltas() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let (wrong, alias, right) = (
        coalition.list(&person("Wrongly Accused")),
        coalition.list(&person("Wrongly Transliterated")),
        coalition.list(&person("Rightly Accused")),
    );
    coalition.publish(&dir);
    coalition.merge(&alias, &wrong);
    coalition.amend(&wrong, &person("Wrongly Amended"));
    coalition.publish(&dir);
    coalition.delist(&wrong, Ground::MistakenIdentity);
    let index = coalition.publish(&dir);

    for (name, bytes) in contents(&dir) {
        let text = String::from_utf8_lossy(&bytes);
        assert!(!text.contains("Wrongly"), "{name} still names who was annulled");
        assert!(name == "list.xsd" || name == "feed.atom" || !text.is_empty());
    }
    // Readers who applied the older deltas are told to delete the entry.
    let last = fs::read_to_string(dir.join("delta-3.json")).unwrap();
    assert_eq!(last, format!("{{\"op\":\"DEL\",\"entity\":{{\"id\":\"{wrong}\"}}}}\n"));
    assert!(full(&dir).contains(&right.to_string()));
    assert_eq!(replayed(&dir, &index), full(&dir));
    assert_eq!(coalition.problem(&dir), None);
}

#[test]
fn members_commands_are_not_published() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    let export = coalition.export(Depth::Members);
    assert!(String::from_utf8_lossy(&export).contains("commands"));
    let proven = comity_publish::ProvenList::new(&export, &coalition.history.federation.genesis).unwrap();
    publish(&dir, &proven, FILES_ALONE).unwrap();
    assert_eq!(coalition.problem(&dir), None);
    let proof: serde_json::Value = serde_json::from_slice(&fs::read(dir.join("proof.json")).unwrap()).unwrap();
    assert!(proof.get("commands").is_none());
    // A folder whose proof contains the commands fails verification.
    fs::write(dir.join("proof.json"), export).unwrap();
    assert_eq!(coalition.problem(&dir).unwrap(), "proof.json, line 1: not what follows from the proof");
}

#[test]
#[ignore = "slow"]
fn any_changed_byte_is_detected() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    coalition.publish(&dir);
    coalition.attach("DE", &ada, "DE-1");
    coalition.publish(&dir);
    assert_eq!(coalition.problem(&dir), None);
    for (name, bytes) in contents(&dir) {
        let path = dir.join(&name);
        // Change every byte of a short file, and bytes at regular intervals of a long one.
        let step = (bytes.len() / 97).max(1);
        for at in (0..bytes.len()).step_by(step).chain([bytes.len() - 1]) {
            let mut changed = bytes.clone();
            changed[at] ^= 1;
            fs::write(&path, &changed).unwrap();
            let problem = coalition.problem(&dir);
            assert!(problem.is_some(), "{name}: byte {at} was changed, and nobody saw it");
        }
        for changed in [&bytes[..bytes.len() - 1], &[bytes.as_slice(), b"\n"].concat()] {
            fs::write(&path, changed).unwrap();
            assert!(coalition.problem(&dir).is_some(), "{name} is longer or shorter");
        }
        fs::remove_file(&path).unwrap();
        assert!(coalition.problem(&dir).unwrap().starts_with(&name));
        fs::write(&path, &bytes).unwrap();
    }
    fs::write(dir.join("extra.txt"), "").unwrap();
    assert_eq!(coalition.problem(&dir).unwrap(), "extra.txt: no file of a published list");
}

#[test]
fn the_first_line_that_differs_is_named() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    coalition.list(&person("Bob"));
    coalition.publish(&dir);
    let path = dir.join("targets.simple.csv");
    fs::write(&path, fs::read_to_string(&path).unwrap().replace("Bob", "Rob")).unwrap();
    assert_eq!(coalition.problem(&dir).unwrap(), "targets.simple.csv, line 3: not what follows from the proof");
}

#[test]
fn only_an_older_list_of_the_same_federation_is_overwritten() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    coalition.publish(&dir);
    let before = contents(&dir);

    let older = Coalition::new();
    assert!(matches!(older.try_publish(&dir), Err(PublishError::Older { published: 1, found: 0 })));
    let mut forked = Coalition::new();
    forked.list(&person("Eve"));
    assert!(matches!(forked.try_publish(&dir), Err(PublishError::Fork(1))));
    let strangers = Coalition { history: comity_core::testing::History::new(comity_core::testing::Federation::new(4)) };
    assert!(matches!(strangers.try_publish(&dir), Err(PublishError::OtherFederation { .. })));
    assert_eq!(contents(&dir), before);

    fs::write(dir.join("page.html"), "ours").unwrap();
    assert!(matches!(coalition.try_publish(&dir), Err(PublishError::Stranger(file)) if file.ends_with("page.html")));
    fs::remove_file(dir.join("index.json")).unwrap();
    assert!(matches!(coalition.try_publish(&dir), Err(PublishError::NoIndex(_))));
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1, "nothing is left beside the folder");
}

#[test]
fn a_reader_never_sees_a_partial_folder() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    coalition.publish(&dir);
    let done = std::sync::atomic::AtomicBool::new(false);
    std::thread::scope(|scope| {
        let reader = scope.spawn(|| {
            let mut looks = 0;
            while !done.load(std::sync::atomic::Ordering::Relaxed) {
                // An open folder keeps its contents until it is removed. Opened by its path, the folder is always
                // complete.
                let index: serde_json::Value =
                    serde_json::from_slice(&fs::read(dir.join("index.json")).unwrap()).unwrap();
                assert_eq!(index["format"], "comity-published-list/1");
                looks += 1;
            }
            looks
        });
        for _ in 0..50 {
            coalition.publish(&dir);
        }
        done.store(true, std::sync::atomic::Ordering::Relaxed);
        assert!(reader.join().unwrap() > 0);
    });
    // A killed run leaves a temporary folder. The next run removes it.
    fs::create_dir(home.path().join(".list.part")).unwrap();
    fs::write(home.path().join(".list.part/index.json"), "half").unwrap();
    coalition.publish(&dir);
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1);
}
