//! Checks in the proto files that every call has the standard request fields.

use std::collections::BTreeMap;

use super::{Listener, RPCS};

/// The prefixes of the names of calls that write only to the access log.
const READS: [&str; 16] = [
    "Compare", "Get", "List", "Watch", "Read", "Export", "Check", "Test", "Explain", "Simulate", "Preview", "Diff",
    "Invite", "Report", "Screen", "Search",
];

/// Messages with their fields.
type Messages = BTreeMap<String, Vec<String>>;

/// The fields of each message, and of each call its request and its answer.
fn protos() -> (Messages, BTreeMap<String, [String; 2]>) {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../proto/comity/v1");
    let (mut messages, mut calls) = (Messages::new(), BTreeMap::new());
    for file in std::fs::read_dir(folder).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        let (mut service, mut message) = (String::new(), String::new());
        for line in text.lines().map(str::trim).filter(|line| !line.starts_with("//")) {
            let words: Vec<&str> = line.split([' ', '(', ')', '{', '}']).filter(|word| !word.is_empty()).collect();
            match words.as_slice() {
                ["service", name, ..] => (*name).clone_into(&mut service),
                ["message", name, ..] => {
                    (*name).clone_into(&mut message);
                    messages.entry(message.clone()).or_default();
                }
                ["rpc", name, rest @ ..] => {
                    let types: Vec<&str> =
                        rest.iter().copied().filter(|word| !matches!(*word, "stream" | "returns" | ";")).collect();
                    let [request, answer] = types.as_slice() else { panic!("{line}") };
                    calls.insert(format!("{service}/{name}"), [(*request).to_owned(), (*answer).to_owned()]);
                }
                [.., field, "=", _] => messages.entry(message.clone()).or_default().push((*field).to_owned()),
                _ => {}
            }
        }
    }
    (messages, calls)
}

fn people_call() -> impl Iterator<Item = (&'static str, &'static str)> {
    let for_people = RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator);
    for_people.map(|rpc| (rpc.name, rpc.name.split_once('/').unwrap().1))
}

#[test]
fn every_changing_call_of_a_person_is_repeatable() {
    for rpc in RPCS {
        let call = rpc.name.split_once('/').unwrap().1;
        let changes = rpc.listener == Listener::Operator && !READS.iter().any(|verb| call.starts_with(verb));
        assert_eq!(rpc.is_repeatable, changes, "{}", rpc.name);
    }
}

#[test]
fn a_request_has_a_request_id_exactly_if_its_row_is_repeatable() {
    let (messages, calls) = protos();
    // A preview takes the request of the call that it previews.
    assert_eq!(calls["RecordService/PreviewShare"][0], calls["RecordService/ShareRecords"][0]);
    for rpc in RPCS.iter().filter(|rpc| rpc.name != "RecordService/PreviewShare") {
        let has_request_id = messages[&calls[rpc.name][0]].contains(&"request_id".to_owned());
        assert_eq!(has_request_id, rpc.is_repeatable, "{}", rpc.name);
    }
}

#[test]
fn every_list_comes_in_pages() {
    let (messages, calls) = protos();
    let has =
        |message: &str, fields: &[&str]| fields.iter().all(|field| messages[message].contains(&(*field).to_owned()));
    let lists = people_call().filter(|(_, call)| call.starts_with("List"));
    let lack = lists.filter(|(name, _)| {
        let [request, answer] = &calls[*name];
        !has(request, &["page_size", "page_token"]) || !has(answer, &["next_page_token"])
    });
    assert_eq!(lack.map(|(name, _)| name).collect::<Vec<_>>(), [""; 0], "without pages");
}
