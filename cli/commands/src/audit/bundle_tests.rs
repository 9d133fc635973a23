//! Bundles as a person verifies and reconciles them, without any node.

use std::path::Path;

use comity_core::audit::access::bundle::Header;
use comity_core::audit::access::{AccessRecord, PAGE_RECEIVED, PAGE_SENT};
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::testing::{AccessLogOf, Federation, instant, member};
use serde_json::Value;

use crate::node::demonstration::no_demonstration;
use crate::{CapturedOutput, Exit, Output};

/// A folder with a genesis and bundles.
struct Files {
    folder: tempfile::TempDir,
    federation: Federation,
}

impl Files {
    fn new() -> Self {
        let files = Self { folder: tempfile::tempdir().unwrap(), federation: Federation::new(3) };
        files.file("genesis.json", &files.federation.bytes);
        files
    }

    fn file(&self, name: &str, bytes: &[u8]) {
        std::fs::write(self.folder.path().join(name), bytes).unwrap();
    }

    async fn run(&self, arguments: &[&str]) -> (Exit, CapturedOutput) {
        let (mut output, captured) = Output::captured();
        let at = |name: &str| self.folder.path().join(name).display().to_string();
        let is_file = |word: &&str| Path::new(word).extension().is_some() && !word.starts_with('-');
        let words = arguments.iter().map(|word| if is_file(word) { at(word) } else { (*word).to_owned() });
        let state = ["comity".to_owned(), "--state".to_owned(), at("state")];
        (crate::run(state.into_iter().chain(words), &mut output, no_demonstration).await, captured)
    }

    async fn verify(&self, bundle: &str, more: &[&str]) -> (Exit, CapturedOutput) {
        self.run(&[["audit", "verify", bundle, "--genesis", "genesis.json"].as_slice(), more].concat()).await
    }

    /// A bundle of a whole log whose checkpoint these cosigned.
    fn bundle(&self, name: &str, log: &AccessLogOf, cosigners: &[&str]) {
        let size = log.leaves.len() as u64;
        let cosigners: Vec<_> = cosigners.iter().map(|code| member(code)).collect();
        let note = log.head(&self.federation, size, &cosigners);
        let header = Header { note, ..log.header(&self.federation, 0, size, &[]) };
        self.file(name, &log.bundle(&header, 0..size));
    }
}

#[tokio::test]
async fn more_than_half_of_the_others_must_have_cosigned() {
    let files = Files::new();
    let log = AccessLogOf::sample(member("FR"), member("DE"), 30);
    files.bundle("both.bundle", &log, &["DE", "CA"]);
    files.bundle("one.bundle", &log, &["DE"]);
    // Cosignatures by the log's own member or by a non-member do not count.
    files.bundle("own.bundle", &log, &["FR", "DE"]);
    let (exit, output) = files.verify("both.bundle", &[]).await;
    assert_eq!(exit, Exit::Ok, "{}", output.err());
    assert!(
        output.out().contains("PROVEN") && output.out().contains("CA, DE: 2 of 2 others, 2 are needed"),
        "{}",
        output.out()
    );
    assert!(output.err().contains("no older checkpoint"), "{}", output.err());
    for few in ["one.bundle", "own.bundle"] {
        let (exit, output) = files.verify(few, &[]).await;
        assert_eq!(exit, Exit::VerificationFailed, "{}", output.out());
        assert!(
            output.err().contains("1 of the 2 other members") && output.err().contains("next:"),
            "{}",
            output.err()
        );
        let (exit, output) = files.verify(few, &["--accept-uncosigned", "-o", "json"]).await;
        assert_eq!(exit, Exit::Ok, "{}", output.err());
        let view: Value = serde_json::from_str(&output.out()).unwrap();
        assert_eq!((&view["witnessed"], &view["cosigners"][0]["member"]), (&false.into(), &"DE".into()));
    }
}

#[tokio::test]
async fn the_vectors_are_proven_and_continue_the_older_checkpoint() {
    let files = Files::new();
    let vectors = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../node/core/src/audit/access/vectors");
    for name in ["genesis.json", "range.bundle", "middle.bundle", "selected.bundle", "older.checkpoint"] {
        files.file(name, &std::fs::read(vectors.join(name)).unwrap());
    }
    for bundle in ["range.bundle", "middle.bundle"] {
        let (exit, output) = files.verify(bundle, &["--against", "older.checkpoint"]).await;
        assert_eq!(exit, Exit::Ok, "{}", output.err());
        assert!(output.out().contains("older.checkpoint at 9 log entries"), "{}", output.out());
    }
    // A selection of leaves does not prove it, and the command says what to export instead.
    let (exit, output) = files.verify("selected.bundle", &["--against", "older.checkpoint"]).await;
    assert_eq!(exit, Exit::VerificationFailed, "{}", output.out());
    assert!(
        output.err().contains("has no root for") && output.err().contains(" audit export --against"),
        "{}",
        output.err()
    );
    let (exit, output) = files.verify("selected.bundle", &[]).await;
    assert_eq!(exit, Exit::Ok, "{}", output.err());
    assert!(output.out().contains("withheld"), "{}", output.out());
}

#[tokio::test]
async fn a_log_that_was_shortened_or_rewritten_does_not_continue_the_older_one() {
    let files = Files::new();
    let log = AccessLogOf::sample(member("FR"), member("DE"), 30);
    let mut rewritten = AccessLogOf::new(member("FR"));
    rewritten.push(AccessRecord::new(instant(0), "nobody", "looked"));
    for n in 1..40 {
        rewritten.push(AccessRecord::new(instant(n), "a", "b"));
    }
    let short = AccessLogOf::sample(member("FR"), member("DE"), 12);
    files.bundle("rewritten.bundle", &rewritten, &["DE", "CA"]);
    files.bundle("short.bundle", &short, &["DE", "CA"]);
    files.file("old.checkpoint", &log.head(&files.federation, 30, &[]).to_bytes());
    for (bundle, expected) in [("rewritten.bundle", "REWRITE"), ("short.bundle", "REMOVAL")] {
        let (exit, output) = files.verify(bundle, &["--against", "old.checkpoint"]).await;
        assert_eq!(exit, Exit::VerificationFailed, "{}", output.out());
        assert!(output.err().contains(expected) && output.err().contains("30 log entries"), "{}", output.err());
    }
    // An older checkpoint must be signed by a party of the roster.
    files.file("old.checkpoint", b"fr.comity.example/access-log/1\n3\nAAAA\n\n\xe2\x80\x94 x AAAAAAA=\n");
    let (exit, output) = files.verify("short.bundle", &["--against", "old.checkpoint"]).await;
    assert_eq!(exit, Exit::VerificationFailed, "{}", output.err());
}

#[tokio::test]
async fn a_release_whose_receipt_is_missing_is_named() {
    let files = Files::new();
    let (mut fr, mut de) = (AccessLogOf::new(member("FR")), AccessLogOf::new(member("DE")));
    for number in 1..=5 {
        fr.page(PAGE_SENT, member("DE"), number, &[number]);
        if number != 3 {
            de.page(PAGE_RECEIVED, member("FR"), number, &[number]);
        }
    }
    de.page(PAGE_SENT, member("FR"), 1, &[9]);
    fr.page(PAGE_RECEIVED, member("DE"), 1, &[9]);
    files.bundle("fr.bundle", &fr, &["DE", "CA"]);
    files.bundle("de.bundle", &de, &["FR", "CA"]);
    let reconcile = ["audit", "reconcile", "fr.bundle", "de.bundle", "--genesis", "genesis.json"];
    let (exit, output) = files.run(&reconcile).await;
    assert_eq!(exit, Exit::Ok, "{}", output.err());
    let out = output.out();
    assert!(
        out.contains("RELEASED by FR, NO RECEIPT at DE: 1") && out.contains("THEY DIFFER: 1 without a receipt"),
        "{out}"
    );
    assert!(!out.contains("for-DE"), "what decided is nobody else's: {out}");
    let (exit, output) = files.run(&[reconcile.as_slice(), &["--exit-code", "-o", "json"]].concat()).await;
    assert_eq!(exit, Exit::Different, "{}", output.err());
    let view: Value = serde_json::from_str(&output.out()).unwrap();
    let there = &view["directions"][0];
    assert_eq!(
        (&there["from"], &there["matched"], &there["no_receipt"][0]["number"]),
        (&"FR".into(), &4.into(), &3.into())
    );
    assert_eq!(there["no_receipt"][0]["leaf"], 2);
    assert_eq!((&view["directions"][1]["matched"], &view["agrees"]), (&1.into(), &false.into()));

    let (exit, output) =
        files.run(&["audit", "reconcile", "fr.bundle", "fr.bundle", "--genesis", "genesis.json"]).await;
    assert_eq!(exit, Exit::Usage, "{}", output.err());
    files.bundle("de.bundle", &de, &["FR"]);
    let (exit, output) = files.run(&reconcile).await;
    assert_eq!(exit, Exit::VerificationFailed, "{}", output.err());
}

/// Overwrites the bytes at the first occurrence of `from` with `with`.
fn over(bytes: &[u8], from: &[u8], with: &[u8]) -> Vec<u8> {
    let at = bytes.windows(from.len()).position(|part| part == from).unwrap();
    [&bytes[..at], with, &bytes[at + with.len()..]].concat()
}

#[tokio::test]
async fn each_defect_of_a_bundle_has_its_message() {
    let files = Files::new();
    let others = [member("DE"), member("CA")];
    let log = AccessLogOf::sample(member("FR"), member("DE"), 40);
    let header = log.header(&files.federation, 0, 40, &[]);
    let (whole, begin) = (log.bundle(&header, 0..40), header.to_bytes().len());
    let note = |note| log.bundle(&Header { note, ..header.clone() }, 0..40);
    let of_origin = |origin: &str| {
        let mut signed =
            SignedCheckpoint::unsigned(Checkpoint { origin: origin.into(), ..header.note.checkpoint.clone() });
        signed.sign(&files.federation.keys(member("FR")).node);
        note(signed)
    };
    let nested = |field: &str| format!("{{{field}{}1{}}}", "[".repeat(100_000), "]".repeat(100_000)).into_bytes();
    let last_nested = AccessLogOf::sample(member("FR"), member("DE"), 4).with_raw(nested("\"at\":"));
    let elsewhere = Federation::new(4);
    let endless = [whole[..begin.min(60)].to_vec(), b"federation ".repeat(100_000)].concat();
    let length = [&whole[..begin + 40], &u32::MAX.to_be_bytes(), &whole[begin + 44..]].concat();
    for (bytes, expected) in [
        (Vec::new(), "CUT SHORT: the bundle ends within its header"),
        (whole[..begin - 1].to_vec(), "CUT SHORT: the bundle ends within its header"),
        (whole[..whole.len() / 2].to_vec(), "CUT SHORT: the bundle ends where log entry "),
        (endless, "expected an empty line, within the first 16384 bytes"),
        (length, "log entry 0: its length says 4294967295 bytes"),
        (last_nested.range(&files.federation, 0, 5, &[]), "log entry 4: no access record: "),
        (log.range(&elsewhere, 0, 40, &[]), "the bundle is of coalition "),
        (
            over(&whole, b"leaves 0 40 40", b"leaves 0 41 41"),
            "a log of 40 log entries does not hold log entries 0 to 40",
        ),
        (note(log.head(&files.federation, 20, &others)), "a log of 20 log entries does not hold log entries 0 to 39"),
        (of_origin("fr.comity.example/public"), "origin `fr.comity.example/public`: expected that of an access log"),
        (of_origin("de.comity.example/access-log/1"), "not signed by a node key of DE"),
        (of_origin("xx.example/access-log/1"), "xx.example is no party of this coalition"),
    ] {
        files.file("bad.bundle", &bytes);
        let (exit, output) = files.verify("bad.bundle", &[]).await;
        let err = output.err();
        assert_eq!(exit, Exit::VerificationFailed, "{expected}: {}", output.out());
        assert!(err.contains("NOT PROVEN: ") && err.contains(expected) && err.len() < 1_000, "{expected}: {err}");
    }
    // A file of a tebibyte is refused where it is wrong, not read to its end.
    files.file("bad.bundle", &whole);
    std::fs::OpenOptions::new()
        .write(true)
        .open(files.folder.path().join("bad.bundle"))
        .and_then(|file| file.set_len(1 << 40))
        .unwrap();
    let (exit, output) = files.verify("bad.bundle", &[]).await;
    assert_eq!(exit, Exit::VerificationFailed);
    assert!(output.err().contains("something follows after the last log entry, 39"), "{}", output.err());
}

#[tokio::test]
async fn unknown_leaves_and_signature_types_are_ignored() {
    let files = Files::new();
    // A very deeply nested leaf that looks like a declared loss. Only its hash counts.
    let nested = format!("{{\"loss\":{}1{}}}", "[".repeat(100_000), "]".repeat(100_000));
    let mut log = AccessLogOf::sample(member("FR"), member("DE"), 9).with_raw(nested.into_bytes());
    log.push(AccessRecord::new(instant(10), "a", "b"));
    let header = log.header(&files.federation, 0, 11, &[]);
    // A signature of a type that does not exist yet, under a member's name.
    let mut note = String::from_utf8(header.note.to_bytes()).unwrap();
    note.push_str("\u{2014} de.comity.example/node AAAAAAEC\n");
    let note = SignedCheckpoint::from_bytes(note.as_bytes()).unwrap();
    files.file("new.bundle", &log.bundle(&Header { note, ..header }, 0..11));
    let (exit, output) = files.verify("new.bundle", &[]).await;
    assert_eq!(exit, Exit::Ok, "{}", output.err());
    assert!(output.out().contains("CA, DE: 2 of 2 others"), "{}", output.out());
}
