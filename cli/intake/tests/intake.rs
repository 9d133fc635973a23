//! Deliveries as they arrive: from other tools, damaged, or still being copied.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::fs;
use std::path::Path;
use std::process::Command;

use comity_core::sha256;
use comity_intake::{Delivery, IntakeError, Material, Problem, Report, Warning};
use comity_testkit::{Need, need};
use proptest::prelude::*;
use tempfile::TempDir;

/// A home with the folder `in`. Each file contains its name.
fn delivery(names: &[&str]) -> TempDir {
    let home = tempfile::tempdir().unwrap();
    for name in names {
        let path = home.path().join("in").join(name);
        fs::create_dir_all(path.parent().unwrap()).and_then(|()| fs::write(path, name)).unwrap();
    }
    home
}

fn shell(dir: &Path, script: &str) {
    let output = Command::new("sh").args(["-ec", script]).current_dir(dir).output().unwrap();
    assert!(output.status.success(), "{script}: {output:?}");
}

fn check(dir: &Path) -> Report {
    Delivery::open(dir).unwrap().check(&|_| ()).unwrap()
}

fn pack(home: &TempDir, from: &str, to: &str) -> Result<Report, IntakeError> {
    Delivery::open(&home.path().join(from))?.pack(&home.path().join(to), &|_| ())
}

fn findings(report: &Report) -> String {
    let problems = report.problems.iter().map(|it| format!("{} {}", it.code, it.path));
    let warnings = report.warnings.iter().filter(|it| it.code != Warning::NotForWindows);
    problems.chain(warnings.map(|it| format!("({} {})", it.code, it.path))).collect::<Vec<_>>().join(", ")
}

#[test]
#[ignore = "needs outside test data"]
fn the_conformance_bags_of_the_library_of_congress_get_their_verdicts() {
    let suite = need(Need::Data("data/deliveries/bagit"));
    let below = |path: std::path::PathBuf| path.read_dir().into_iter().flatten().map(|entry| entry.unwrap().path());
    let bags: Vec<_> = below(suite.into()).flat_map(below).flat_map(below).collect();
    assert_eq!(bags.len(), 32);
    for bag in bags {
        let (report, verdict) = (check(&bag), bag.parent().unwrap());
        let lacks_file = bag.ends_with("duplicate-file-with-different-case") || bag.ends_with("special-system-files");
        assert_eq!(report.is_intact(), !verdict.ends_with("invalid") && !lacks_file, "{bag:?}: {}", findings(&report));
        assert!(!verdict.ends_with("warning") || !findings(&report).is_empty(), "{bag:?}");
    }
}

#[test]
fn a_delivery_has_one_hash_however_it_is_described() {
    let home = delivery(&["a b.txt", "data/شهادة (1).mp4", "back\\slash", "line\nbreak", "50%25.txt", " *star"]);
    let (dir, hash) = (home.path().join("in"), pack(&home, "in", "bag").unwrap().sha256());
    assert_eq!(hash.0, sha256(&fs::read(home.path().join("bag/manifest-sha256.txt")).unwrap()));
    for (tool, warning) in
        [("sha256sum", ""), ("sha256sum -b", ""), ("sha512sum --tag", ""), ("md5sum", "(weak_hash .)")]
    {
        shell(&dir, &format!("find . -type f -exec {tool} {{}} + > checksums.txt"));
        let report = check(&dir);
        assert_eq!((findings(&report).as_str(), report.sha256()), (warning, hash), "{tool}");
    }
    pack(&home, "bag", "again").unwrap();
    let again = check(&home.path().join("again"));
    assert_eq!((findings(&again).as_str(), again.sha256()), ("", hash));
    assert!(home.path().join("again/original/bag-info.txt").exists());
}

#[test]
#[ignore = "needs Python"]
fn the_manifest_is_the_sorted_output_of_sha256sum_and_bagit_accepts_the_bag() {
    let python = need(Need::Python);
    for last in ["plain", "100%25 a%20b"] {
        let home = delivery(&["a/z", "a.b", "B", "é شهادة", last]);
        pack(&home, "in", "bag").unwrap();
        let bag = home.path().join("bag");
        shell(&bag, "find data -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | cmp - manifest-sha256.txt");
        shell(
            &bag,
            &format!("sha256sum -c tagmanifest-sha256.txt; '{python}' -c 'import bagit; bagit.Bag(\".\").validate()'"),
        );
    }
}

#[test]
fn a_manifest_from_windows_is_read() {
    let home = delivery(&["vidéo/a.mp4"]);
    let text = format!("\u{FEFF}{}  .\\vidéo\\a.mp4\r\n", hex::encode_upper(sha256("vidéo/a.mp4".as_bytes())));
    fs::write(
        home.path().join("in/SHA256SUMS.txt"),
        text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>(),
    )
    .unwrap();
    let report = check(&home.path().join("in"));
    assert_eq!((findings(&report).as_str(), report.files.len()), ("", 1));
}

#[test]
fn every_difference_is_named_and_nothing_damaged_is_packed() {
    for (change, expected) in [
        ("printf x > a; rm b; touch d", "changed a, missing b, extra d"),
        (": > SHA256SUMS", "extra a, extra b, extra é, invalid_line SHA256SUMS"),
        ("sha256sum a > manifest-notes.txt; touch SHA256SUMS.asc", ""),
        ("echo x > ._SHA256SUMS", "extra ._SHA256SUMS"),
        ("mv a A", "missing a, extra A"),
        ("cp a A; sha256sum A >> SHA256SUMS", "(similar_name a)"),
        ("mv é e\u{301}", "(other_unicode_form e\u{301})"),
        ("cp é e\u{301}", "extra e\u{301}, (similar_name é)"),
        ("mv a ..; ln -s ../a a; ln -s .. up; mkfifo pipe", "missing a, not_a_file a, not_a_file pipe, not_a_file up"),
        ("cp a ..; sha256sum ../a /dev/null >> SHA256SUMS", "outside ../a, outside /dev/null"),
        ("sed -i 1s/./x/ SHA256SUMS", "extra a, invalid_line SHA256SUMS"),
        ("touch \"$(printf '\\351')\"", "name_not_utf8 \u{FFFD}"),
    ] {
        let home = delivery(&["a", "b", "é"]);
        let before = check(&home.path().join("in")).sha256();
        shell(&home.path().join("in"), &format!("sha256sum a b é > SHA256SUMS; {change}"));
        let report = pack(&home, "in", "bag").unwrap();
        assert_eq!(findings(&report), expected);
        assert_eq!(home.path().join("bag").exists(), report.is_intact(), "{change}");
        assert!(!expected.contains("unicode_form") || report.sha256() == before);
    }
}

#[test]
fn lists_with_headings_or_from_other_tools_are_checked_and_stay_files_of_the_delivery() {
    let row = |form: &str, name: &str| {
        let hash = hex::encode_upper(sha256(name.as_bytes()));
        form.replace("HEX", &hash).replace("WIN", &name.replace('/', "\\")).replace("NAME", name)
    };
    for (list, head, form) in [
        ("checksums.txt", "Delivery 14\nThe centre\n3 May\n\n", "HEX  NAME\n"),
        ("SHA256SUMS", "Delivery 14\n", "HEX *./NAME\n"),
        ("audit.txt", "%%%% HASHDEEP-1.0\n%%%% size,sha256,filename\n## $ hashdeep -r .\n", "1,HEX,/home/x/NAME\n"),
        ("out.csv", "#TYPE X\r\n\"Algorithm\",\"Hash\",\"Path\"\r\n", "\"SHA256\",\"HEX\",\"C:\\x\\WIN\"\r\n"),
        (
            "out.txt",
            "\nAlgorithm   Hash    Path\n---------   ----    ----\n",
            "SHA256      HEX    C:\\My files\\WIN  \n",
        ),
        ("out.txt", "\n", "Algorithm : SHA256\nHash      : HEX\nPath      : C:\\x\n            \\WIN\n\n"),
    ] {
        let home = delivery(&["a, b", "sub/a, b", "c"]);
        let dir = home.path().join("in");
        fs::write(dir.join(list), [head, &["a, b", "sub/a, b", "c"].map(|it| row(form, it)).concat()].concat())
            .unwrap();
        let intact = check(&dir);
        assert_eq!((findings(&intact).as_str(), intact.files.len()), ("", 4), "{form}");
        shell(&dir, "echo x > 'sub/a, b'; mv c d");
        let extra = if list.to_lowercase().contains("sums") { "extra d" } else { "(not_listed d)" };
        assert_eq!(findings(&pack(&home, "in", "bag").unwrap()), format!("changed sub/a, b, missing c, {extra}"));
        shell(home.path(), "mkdir usb; mv in usb");
        assert!(!pack(&home, "usb", "bag").unwrap().is_intact(), "{form}");
        assert!(!home.path().join("bag").exists());
    }
}

#[test]
fn hashes_that_cannot_be_read_are_named() {
    let hash = hex::encode(sha256(b"a"));
    for (list, text) in [
        ("checksums.pdf", "%PDF".to_owned()),
        ("hash.txt", format!("SHA256 hash of a:\n{hash}\n")),
        ("report.txt", format!("We got:\n{hash}  a\n")),
        ("out.txt", format!("Algorithm Hash Path\nSHA256 {hash} C:\\x\\a\nSHA256 {hash} C:\\x\\lo...\n")),
    ] {
        let home = delivery(&["a", "Hashem.txt", "manifest of the flight.txt"]);
        fs::write(home.path().join("in").join(list), text).unwrap();
        assert_eq!(findings(&pack(&home, "in", "bag").unwrap()), format!("(unread_hashes {list})"));
    }
}

#[test]
fn a_damaged_delivery_in_a_subfolder_is_not_packed_but_can_be_registered() {
    let home = delivery(&["a", "b"]);
    shell(home.path(), "mkdir -p usb/day; cp -r in usb/sums; cd usb/sums; sha256sum a b > SHA256SUMS");
    pack(&home, "in", "usb/day/bag").unwrap();
    let whole = pack(&home, "usb", "first").unwrap();
    assert_eq!((findings(&whole), whole.sha256()), (String::new(), check(&home.path().join("usb")).sha256()));
    shell(home.path(), "printf x > usb/day/bag/data/a; rm usb/sums/b");
    assert_eq!(findings(&pack(&home, "usb", "second").unwrap()), "changed day/bag/data/a, missing sums/b");
    assert_eq!(findings(&check(&home.path().join("usb"))), "(unread_hashes day/bag/), (unread_hashes sums/)");
}

#[test]
fn a_subfolder_with_a_list_of_some_files_or_of_another_folder_is_packed_with_a_warning() {
    let home = delivery(&["x/a", "x/b", "y/c"]);
    shell(&home.path().join("in"), "sha256sum y/c > y/SHA256SUMS; cd x; sha256sum a > a.sha256");
    assert_eq!(findings(&pack(&home, "in", "bag").unwrap()), "(unread_hashes y/), (not_listed x/b)");
}

#[test]
fn names_that_windows_cannot_hold_get_a_warning() {
    let names = ["10:30.wav", "Con.txt", "com1/a", "end.", "what?"];
    let home = delivery(&[&names[..], &["console.txt", "com10", ".hidden", "شهادة (1).mp4"]].concat());
    let warnings = pack(&home, "in", "bag").unwrap().warnings;
    assert!(warnings.iter().all(|it| it.code == Warning::NotForWindows));
    assert_eq!(Vec::from_iter(warnings.iter().map(|it| it.path.as_str())), names);
}

#[test]
fn a_bag_is_found_at_any_depth_and_its_manifest_is_never_its_material() {
    let home = delivery(&["a", "b"]);
    shell(home.path(), "mkdir -p vault/2026/may");
    let hash = pack(&home, "in", "vault/2026/may/bag").unwrap().sha256();
    let find = |bytes| Material::find(&home.path().join("vault"), [(hash, bytes)].into()).unwrap();
    assert!([None, Some(2)].map(find).iter().all(|found| found.material[&hash].is_folder));
    shell(home.path(), "echo x > vault/2026/may/bag/data/a");
    assert!([None, Some(2)].map(find).iter().all(|it| it.material.is_empty() && it.only_manifests.len() == 1));
}

#[test]
fn a_file_that_changes_while_it_is_read_leaves_no_bag() {
    let home = delivery(&["a"]);
    let grow = |_| fs::write(home.path().join("in/a"), "a and more").unwrap();
    let report = Delivery::open(&home.path().join("in")).unwrap().pack(&home.path().join("bag"), &grow).unwrap();
    assert_eq!((findings(&report).as_str(), home.path().read_dir().unwrap().count()), ("changed_while_read a", 1));
}

#[test]
fn material_that_changes_after_it_was_found_is_not_enclosed() {
    let (home, hash) = (delivery(&["sub/a", "sub/b"]), comity_core::values::canonical::Hex32(sha256(b"sub/b")));
    let found = &Material::find(&home.path().join("in"), [(hash, Some(5))].into()).unwrap().material[&hash];
    let bag = comity_intake::NewBag::create(&home.path().join("bag")).unwrap();
    assert_eq!(found.copy(&bag, "first").unwrap()[0].sha256, hash);
    fs::write(&found.path, "other").unwrap();
    assert!(matches!(found.copy(&bag, "second"), Err(IntakeError::Changed(_))));
}

#[test]
fn a_bag_replaces_nothing_and_is_not_put_into_the_original() {
    let home = delivery(&["sub/a"]);
    assert!(matches!(pack(&home, "in", "in/sub/bag"), Err(IntakeError::Inside(_))));
    assert!(matches!(pack(&home, "in", "in"), Err(IntakeError::Exists(_))));
}

#[test]
#[ignore = "needs root, to mount"]
fn a_full_disk_leaves_no_half_bag() {
    need(Need::Mount);
    let home = delivery(&["a", "b"]);
    // Each of the six files takes a page.
    for pages in 1..=6 {
        shell(home.path(), &format!("mkdir -p disk; mount -t tmpfs -o nr_blocks={pages} tmpfs disk"));
        let result = (pack(&home, "in", "disk/bag").is_ok(), home.path().join("disk").read_dir().unwrap().count());
        shell(home.path(), "umount -l disk");
        assert_eq!(result, (pages == 6, usize::from(pages == 6)));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_damage_to_a_manifest_hides_a_changed_file(at in 0..73_usize, bytes in prop::collection::vec(any::<u8>(), 0..4), cut in 0..3_usize) {
        let home = delivery(&["data/a"]);
        let mut manifest = format!("{}  data/a\n", hex::encode(sha256(b"as it was"))).into_bytes();
        manifest.splice(at..(at + cut).min(73), bytes);
        fs::write(home.path().join("in/manifest-sha256.txt"), manifest).unwrap();
        let problems = check(&home.path().join("in")).problems;
        prop_assert!(problems.iter().any(|it| it.path == "data/a" && matches!(it.code, Problem::Changed | Problem::Extra)));
    }
}

#[test]
fn a_manifest_with_more_lines_than_a_delivery_can_have_files_is_refused() {
    let home = tempfile::tempdir().unwrap();
    std::fs::create_dir(home.path().join("large")).unwrap();
    let line = format!("{}  a.txt\n", "0".repeat(64));
    std::fs::write(
        home.path().join("large/SHA256SUMS"),
        [&line, &"\n".repeat(1_000_000), &line].map(String::as_str).concat(),
    )
    .unwrap();
    let packed = pack(&home, "large", "bag");
    assert!(matches!(packed, Err(IntakeError::TooLarge(_))), "{packed:?}");
}

#[test]
fn a_file_beside_the_payload_is_uncovered_also_in_a_tag_manifest_and_after_packing() {
    let home = delivery(&["a"]);
    shell(&home.path().join("in"), "sha256sum a > hashes.csv; echo signed > hashes.csv.asc");
    let uncovered = |bag: &str| Vec::from_iter(check(&home.path().join(bag)).uncovered().map(str::to_owned));
    pack(&home, "in", "first").unwrap();
    pack(&home, "first", "second").unwrap();
    assert_eq!([uncovered("first"), uncovered("second")], [[""; 0]; 2]);

    let add = "echo words | tee tape.wav original/sums.txt; sha256sum tape.wav >> tagmanifest-sha256.txt";
    shell(&home.path().join("first"), add);
    assert_eq!(uncovered("first"), ["original/sums.txt", "tape.wav"]);
    assert_eq!(pack(&home, "first", "third").unwrap().uncovered().count(), 2);
    assert_eq!(uncovered("third"), ["original/original/sums.txt", "original/tape.wav"]);
}
