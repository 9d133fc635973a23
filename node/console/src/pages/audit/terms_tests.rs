//! Every name that the node can write into its access log has words here, except for RPCs, whose rows have them. The names are looked for in
//! the node's source, because this crate does not use the node's crates.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use comity_core::audit::access::certificate::{PRESENTED, Port};
use comity_core::audit::access::readers::READERS_REPORTED;
use comity_core::audit::access::review::{REVIEW, SIGNED_OFF};
use comity_core::audit::access::{LOG_WRITTEN_AGAIN, PAGE_RECEIVED, PAGE_SENT, SEGMENT_ARCHIVED, TABLED};
use comity_core::members::pins::{PINS, PINS_APPLIED, PINS_FROM_FILE, PinEvent};
use comity_core::messages::reason::Reason;
use comity_core::messages::task::Tick;
use comity_core::sharing::recall;
use comity_core::sharing::release::HardRule;

use crate::language::Language;

/// The code that chooses names for the access log.
const SOURCES: [&str; 3] = ["node/app/src", "node/api/src", "node/core/src/approvals/action"];

/// Expressions that put a name into an access record, each with the group of its words.
const WRITTEN_BY: [(&str, &str); 8] = [
    ("AccessedResource::resource(", "resource"),
    ("About::new(", "resource"),
    (").by(", "view"),
    ("view: Some(", "view"),
    ("record_own(", "action"),
    ("AccessRecord::new(", "action"),
    ("denied(", "because"),
    ("retracted(", "because"),
];

/// Arguments of the same expressions that say who acted.
const ACTORS: [&str; 2] = ["this node", "the members' list"];

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn without_tests(file: &Path) -> String {
    fs::read_to_string(file).unwrap().split("#[cfg(test)]").next().unwrap().to_owned()
}

/// The text of each Rust file in a folder, without tests.
fn code_in(folder: &Path) -> Vec<String> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        if name.contains("test") {
            continue;
        }
        if path.is_dir() {
            found.extend(code_in(&path));
        } else if name.ends_with(".rs") {
            found.push(without_tests(&path));
        }
    }
    found
}

/// The texts in quotation marks in some code.
fn literals(code: &str) -> impl Iterator<Item = &str> {
    code.split('"').skip(1).step_by(2)
}

/// The code up to the bracket that closes the one before it.
fn arguments(code: &str) -> &str {
    let mut depth = 1;
    let end = code.find(|c: char| {
        depth += match c {
            '(' => 1,
            ')' => -1,
            _ => 0,
        };
        depth == 0
    });
    &code[..end.unwrap()]
}

/// The names that the node's code writes itself, by group.
fn written() -> BTreeSet<(String, String)> {
    let code: Vec<String> = SOURCES.iter().flat_map(|folder| code_in(&repository().join(folder))).collect();
    let constants: BTreeMap<&str, &str> = code
        .iter()
        .flat_map(|code| code.split("const ").skip(1))
        .filter_map(|after| after.split_once(": &str = \""))
        .filter_map(|(name, value)| Some((name, value.split_once('"')?.0)))
        .collect();
    let mut names = BTreeSet::new();
    for code in &code {
        for (opening, group) in WRITTEN_BY {
            for after in code.split(opening).skip(1) {
                let arguments = arguments(after);
                let words = arguments.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
                let named = words.filter_map(|word| constants.get(word).copied());
                // Names with values in them are in the tests of `rows.rs`.
                let found = literals(arguments).chain(named);
                let found = found.filter(|name| !name.contains('{') && !ACTORS.contains(name));
                names.extend(found.map(|name| (group.to_owned(), name.to_owned())));
            }
        }
    }
    names
}

/// Why calls and connections are refused.
fn reasons() -> BTreeSet<String> {
    let mut reasons: BTreeSet<String> = Reason::ALL.iter().map(|reason| reason.as_str().to_owned()).collect();
    for file in ["acceptor.rs", "refusal.rs"] {
        let code = without_tests(&repository().join("node/identity/src").join(file));
        let is_reason = |text: &&str| {
            text.contains('_') && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_')
        };
        reasons.extend(code.split('"').filter(is_reason).map(str::to_owned));
    }
    // A refusal without a reason of its own is recorded by the name of its gRPC code.
    reasons.extend((1..=16).map(|code| format!("{:?}", comity_client::StatusCode::from_i32(code))));
    reasons
}

#[test]
fn every_name_in_the_access_log_has_a_translation() {
    let mut names = written();
    assert!(names.contains(&("resource".to_owned(), "gaps".to_owned())), "{names:?}");
    assert!(names.contains(&("action".to_owned(), "declare loss".to_owned())), "{names:?}");
    let mut add = |group: &str, more: Vec<String>| names.extend(more.into_iter().map(|name| (group.to_owned(), name)));
    let actions = [PAGE_SENT, PAGE_RECEIVED, TABLED, LOG_WRITTEN_AGAIN, SEGMENT_ARCHIVED, "handshake"];
    add("action", actions.map(str::to_owned).into());
    add("action", ["peer", "operator"].map(|port| format!("handshake {port}")).into());
    add("action", Port::ALL.iter().map(|port| port.action().to_owned()).collect());
    add("action", [PINS_APPLIED, PINS_FROM_FILE, SIGNED_OFF, READERS_REPORTED].map(str::to_owned).into());
    add("resource", [PINS, REVIEW].map(str::to_owned).into());
    add(
        "view",
        comity_core::records::clearance::changes::ClearanceEvent::ALL.iter().map(ToString::to_string).collect(),
    );
    add("view", PinEvent::ALL.iter().map(ToString::to_string).collect());
    add("view", vec![PRESENTED.to_owned()]);
    add("because", HardRule::ALL.map(|rule| rule.as_str().to_owned()).into());
    add("view", recall::Answer::ALL.map(|answer| answer.as_str().to_owned()).into());
    add("view", Tick::ALL.iter().map(ToString::to_string).collect());
    let reasons = reasons();
    assert!(reasons.contains("ROLE_NOT_ALLOWED") && reasons.contains("not_tls"), "{reasons:?}");
    add("reason", reasons.into_iter().collect());

    let lacks_words = |(group, name): &&(String, String)| Language::English.known_term(group, name).is_none();
    let missing: Vec<_> = names.iter().filter(lacks_words).collect();
    assert!(missing.is_empty(), "names of the access log that pages/audit/terms.tsv does not have: {missing:#?}");
}
