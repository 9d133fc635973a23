//! `docs/reference/calls.md` is made from the table of RPCs and from the comments of the protos.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::PathBuf;

use super::{Listener, RPCS, RecordingRule, Rpc};

const ROLES_OF_PEOPLE: usize = 5;

fn from_checkout(path: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

/// The proto comments of each service and, under `Service/Method`, of each call.
fn comments() -> BTreeMap<String, String> {
    let mut comments = BTreeMap::new();
    for file in std::fs::read_dir(from_checkout("proto/comity/v1")).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        let (mut service, mut comment) = (String::new(), Vec::new());
        for line in text.lines().map(str::trim) {
            if let Some(words) = line.strip_prefix("//") {
                comment.extend(Some(words.trim()).filter(|words| !words.is_empty()));
                continue;
            }
            let name = |rest: &str| rest.split(['(', ' ']).next().unwrap().to_owned();
            if let Some(rest) = line.strip_prefix("service ") {
                service = name(rest);
                comments.insert(service.clone(), comment.join(" "));
            } else if let Some(rest) = line.strip_prefix("rpc ") {
                comments.insert(format!("{service}/{}", name(rest)), comment.join(" "));
            }
            comment.clear();
        }
    }
    comments
}

/// How a call differs from the defaults of its port. The page explains each word.
fn notes(rpc: &Rpc) -> String {
    let usual_ms = if rpc.listener == Listener::Operator { 30_000 } else { 10_000 };
    let notes = [
        (rpc.is_repeatable, "idempotent".to_owned()),
        (rpc.reads_list, "current".to_owned()),
        (rpc.needs_list, "members only".to_owned()),
        (rpc.while_held, "always".to_owned()),
        (rpc.allowed_when_suspended, "suspended".to_owned()),
        (rpc.allowed_while_needed, "suspended while needed".to_owned()),
        (rpc.recording == RecordingRule::ByConnection, "counted".to_owned()),
        (rpc.recording == RecordingRule::Routine, "routine".to_owned()),
        (rpc.deadline_ms != usual_ms, format!("{} s", rpc.deadline_ms / 1_000)),
    ];
    notes.into_iter().filter_map(|(is_so, note)| is_so.then_some(note)).collect::<Vec<_>>().join(", ")
}

/// Turns `ListBallots` into "List ballots.", for calls without a comment.
fn in_words(call: &str) -> String {
    let mut words = String::new();
    for letter in call.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
            words.extend(letter.to_lowercase());
        } else {
            words.push(letter);
        }
    }
    words + "."
}

fn tables() -> String {
    let comments = comments();
    let (mut page, mut last) = (String::new(), "");
    for rpc in RPCS {
        let (service, call) = rpc.name.split_once('/').unwrap();
        if service != last {
            last = service;
            write!(page, "\n## {service}\n\n{}\n\n", comments[service]).unwrap();
            page.push_str("| call | what it does | roles | notes |\n|---|---|---|---|\n");
        }
        let roles: Vec<&str> = rpc.roles.iter().map(|role| role.as_str()).collect();
        let roles = if roles.len() == ROLES_OF_PEOPLE { "all".to_owned() } else { roles.join(", ") };
        let does = match comments[rpc.name].as_str() {
            "" => in_words(call),
            comment => comment.replace('|', "\\|"),
        };
        writeln!(page, "| `{call}` | {does} | {roles} | {} |", notes(rpc)).unwrap();
    }
    page
}

#[test]
fn the_page_of_calls_is_made_from_the_table() {
    comity_testkit::assert_generated("reference/calls.md", &tables());
}
