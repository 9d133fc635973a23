//! Which files lead to which verdicts. These tests read the disk: `interfaces::checker` has those in a browser.

use std::fs;
use std::sync::Arc;

use comity_core::Timestamp;
use comity_core::list::export::{ListDigest, StartingPoint};
use comity_core::members::genesis::Genesis;
use comity_core::testing::{Depth, Federation, History, member};
use comity_core::values::canonical;
use comity_publish::{How, Pages, ProvenList, publish};
use tempfile::TempDir;

use comity_verdict::Tone;

use crate::card::Card;
use crate::proofs::{NO_MEMORY, ONLY_PROOF};
use crate::screening::Whom;
use crate::workspace::{Desk, GivenFiles, NO_LIST};

const OFAC: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../import/samples/ofac-csv");

/// A genesis, the lists of two days, and the starting point of the second.
fn files() -> TempDir {
    let home = tempfile::tempdir().unwrap();
    let mut history = History::new(Federation::new(3));
    for day in ["monday", "tuesday"] {
        history.list(member("FR"));
        write(&home, day, history.export(Depth::Public, &history.federation.voters()).to_bytes());
    }
    let genesis = &history.federation.genesis;
    let log = history.state.public_log();
    write(&home, "genesis", canonical::to_vec(genesis.document()));
    write(
        &home,
        "start",
        canonical::to_vec(&StartingPoint::new(genesis, ListDigest { size: log.size(), root: log.root() })),
    );
    home
}

fn write(home: &TempDir, name: &str, bytes: impl AsRef<[u8]>) {
    let path = home.path().join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, bytes).unwrap();
}

fn copy(home: &TempDir, from: &str, to: &str) {
    write(home, to, fs::read(home.path().join(from)).unwrap());
}

fn desk(home: &TempDir, names: &[&str]) -> Desk {
    let paths = names.iter().map(|name| home.path().join(name)).collect();
    Desk::new(&GivenFiles { paths, encodings: Default::default(), compared: String::new() }, Timestamp::MAX, |_, _| ())
}

fn screens(mut desk: Desk) -> bool {
    desk.screen(&Whom::One([("name".to_owned(), "Ada Tern".to_owned())].into()), Timestamp::MAX).html.is_some()
}

#[test]
fn a_rollback_is_refused_with_a_memory_and_called_unchecked_without() {
    let home = files();
    let first = desk(&home, &["tuesday", "genesis"]).overview;
    let says_so = |card: &Card| card.tables.checked.iter().any(|(_, lines)| lines == &[NO_MEMORY]);
    assert!(says_so(&first.verdicts[0]));
    assert!(!first.verdicts[0].warnings.iter().any(|warning| warning.contains("rollback")));
    write(&home, "memory", first.memory.unwrap());
    let again = desk(&home, &["tuesday", "genesis", "memory"]);
    assert!(!says_so(&again.overview.verdicts[0]));
    assert!(screens(again));
    for (known, refusal) in [("memory", "NOT TODAY'S LIST"), ("start", "NOT PROVEN: it ends before")] {
        let older = desk(&home, &["monday", "genesis", known]);
        assert!(older.overview.verdicts[0].heading.contains(refusal), "{known}");
        assert_eq!(older.overview.memory, None);
        assert!(!screens(older));
    }
}

#[test]
fn a_folder_with_a_true_proof_is_never_green_and_says_what_was_checked() {
    let home = files();
    copy(&home, "tuesday", "data/proof.json");
    write(&home, "data/index.html", "forged");
    let genesis = Arc::new(Genesis::from_bytes(&fs::read(home.path().join("genesis")).unwrap()).unwrap());
    let now = ProvenList::new(&fs::read(home.path().join("tuesday")).unwrap(), &genesis).unwrap().cosigned();
    let card = |list: &str| {
        let paths = [list, "genesis", "start"].map(|name| home.path().join(name)).into();
        Desk::new(&GivenFiles { paths, encodings: Default::default(), compared: String::new() }, now, |_, _| ())
            .overview
            .verdicts
            .remove(0)
    };
    assert_eq!(card("data/proof.json").tone, Tone::Good);
    assert_eq!(card("data/proof.json").warnings, [""; 0]);
    assert_eq!(card("data").tone, Tone::Partial);
    assert!(card("data").heading.starts_with(ONLY_PROOF));
}

#[test]
fn nothing_is_proven_or_screened_if_the_trusted_files_are_in_doubt() {
    let home = files();
    copy(&home, "tuesday", "list/proof.json");
    copy(&home, "genesis", "list/genesis.json");
    write(&home, "genesis.json.start", "14");
    write(&home, "comity-memory.json", "");
    assert!(screens(desk(&home, &["list", "genesis", OFAC])));
    for names in [
        &["list"][..],
        &["list", "genesis", "list/genesis.json"],
        &["list", "genesis", "monday"],
        &["list", "genesis", "genesis.json.start"],
        &["list", "genesis", "comity-memory.json"],
    ] {
        let desk = desk(&home, &[names, &[OFAC]].concat());
        assert!(desk.overview.verdicts[0].heading.starts_with("NOT CHECKED"), "{names:?}");
        assert!(!screens(desk), "{names:?}");
    }
}

#[test]
fn a_file_that_could_be_a_list_is_never_left_out() {
    let home = files();
    write(&home, "list.pdf", "%PDF-1.7");
    write(&home, "data/statement.json", "{}");
    copy(&home, "tuesday", "data/proof.json");
    copy(&home, &format!("{OFAC}/alt.csv"), "alt.csv");
    copy(&home, &format!("{OFAC}/sdn.csv"), "sdn (1).csv");
    copy(&home, &format!("{OFAC}/sdn.csv"), "lists/sdn.csv");
    write(&home, "lists/un.xml", "<CONSOLIDATED_LIST>");
    fs::File::create(home.path().join("large.xml")).unwrap().set_len(300_000_001).unwrap();
    for name in ["list.pdf", "data", "alt.csv", "sdn (1).csv", "lists", "large.xml"] {
        let desk = desk(&home, &[name, OFAC]);
        assert!(desk.overview.files[0].words.starts_with("NOT CHECKED"), "{name}");
        assert!(!screens(desk), "{name}");
    }
}

#[test]
fn a_dossier_that_was_cut_short_is_not_proven() {
    let home = files();
    let whole = comity_dossier::zipped(&[("statement.json".to_owned(), b"{}".to_vec())]).unwrap();
    write(&home, "cut.zip", &whole[..whole.len() - 30]);
    let verdicts = desk(&home, &["tuesday", "genesis", "cut.zip"]).overview.verdicts;
    assert_eq!(verdicts[0].tone, Tone::Bad, "{}", verdicts[0].heading);
}

#[test]
fn a_file_that_was_not_used_is_named_with_the_result() {
    let home = files();
    write(&home, "cut.zip", b"PK\x03\x04");
    let verdicts = desk(&home, &["tuesday", "genesis", "cut.zip"]).overview.verdicts;
    assert!(verdicts[0].heading.starts_with("NOT CHECKED") && verdicts[1].heading.starts_with("NOT CONFIRMED"));
    assert!(verdicts[1].tables.report.as_ref().unwrap().html.contains("NOT CONFIRMED"));

    write(&home, "own-list.csv", "name\nAda Tern\n");
    write(&home, "customers.csv", "name\nAda Tern\n");
    let customers = Whom::File(home.path().join("customers.csv"));
    let card = desk(&home, &[OFAC, "own-list.csv", "customers.csv"]).screen(&customers, Timestamp::MAX).card;
    assert_eq!(card.warnings, [""; 0]);
    let one = Whom::One([("name".to_owned(), "Ada Tern".to_owned())].into());
    let screened = desk(&home, &[OFAC, "own-list.csv"]).screen(&one, Timestamp::MAX);
    assert!(screened.card.warnings[0].ends_with(&format!("own-list.csv {NO_LIST}")));
    assert!(screened.html.unwrap().contains(NO_LIST));
}

#[test]
fn a_part_of_the_published_list_is_not_taken_for_customers() {
    let home = files();
    let mut folder = zip::ZipWriter::new(fs::File::create(home.path().join("site.zip")).unwrap());
    folder.start_file("site/proof.json", zip::write::SimpleFileOptions::default()).unwrap();
    folder.finish().unwrap();
    let genesis = Genesis::from_bytes(&fs::read(home.path().join("genesis")).unwrap()).unwrap();
    let proven = ProvenList::new(&fs::read(home.path().join("tuesday")).unwrap(), &genesis.into()).unwrap();
    publish(&home.path().join("site"), &proven, How { pages: Pages::Without, replaces_edited: false }).unwrap();
    for name in ["site/list.xlsx", "site/list.xml", "site/targets.simple.csv", "site/links.csv", "site.zip"] {
        let words = &desk(&home, &[name]).overview.files[0].words;
        assert!(words.contains("part of the published list"), "{name}: {words}");
    }
}

#[test]
fn one_map_says_what_the_columns_of_the_customers_have() {
    let home = files();
    write(&home, "customers.csv", "Nr,Wer\n1,Ada Tern\n");
    write(&home, "map.txt", "Wer = 'name'");
    write(&home, "wrong.toml", "Wer = 'boss'");
    copy(&home, "map.txt", "other.toml");
    let customers = Whom::File(home.path().join("customers.csv"));
    let csv = desk(&home, &[OFAC, "customers.csv", "map.txt"]).screen(&customers, Timestamp::MAX).csv;
    assert!(csv.unwrap().contains("\"Ada Tern\",\"nothing found\""));
    copy(&home, "wrong.toml", "wrong.txt");
    for wrong in ["wrong.toml", "wrong.txt"] {
        assert!(desk(&home, &[wrong]).overview.files[0].words.contains("line 1: unknown field: expected one of id"));
    }
    let proposed = desk(&home, &["customers.csv"]).overview.files[0].proposed_map.clone();
    assert!(proposed.unwrap().contains("# \"Wer\" = "));

    write(&home, "usual.csv", "name\nAda Tern\n");
    let mut both = desk(&home, &[OFAC, "customers.csv", "usual.csv", "map.txt"]);
    for file in ["customers.csv", "usual.csv"] {
        assert!(both.screen(&Whom::File(home.path().join(file)), Timestamp::MAX).csv.is_some(), "{file}");
    }
    assert!(!screens(desk(&home, &[OFAC, "customers.csv"])));
    assert!(!screens(desk(&home, &[OFAC, "customers.csv", "map.txt", "other.toml"])));
}

#[test]
fn a_file_in_a_code_page_stops_every_screening_until_its_encoding_is_chosen() {
    let home = files();
    write(&home, "ours.csv", b"name\nZo\x82 Tern\n");
    let paths = vec![home.path().join("ours.csv"), OFAC.into()];
    let with = |encodings| {
        Desk::new(&GivenFiles { paths: paths.clone(), encodings, compared: String::new() }, Timestamp::MAX, |_, _| ())
    };
    let refused = with([].into());
    assert!(refused.overview.files[0].words.contains("line 2: not UTF-8 text"));
    assert!(!refused.overview.files[0].encodings.is_empty());
    assert!(!screens(refused));
    let mut chosen = with([(paths[0].clone(), "cp850".to_owned())].into());
    assert!(chosen.screen(&Whom::File(paths[0].clone()), Timestamp::MAX).csv.unwrap().contains("Zoé Tern"));
}
