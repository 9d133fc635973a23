//! For every call that people make, the error for an invalid request names only fields of that request.

use std::collections::BTreeMap;

use comity_api::table::{Listener, RPCS};
use prost::encoding::{WireType, encode_key, encode_varint};
use tonic::Code;

use crate::matrix::wire::{call, channel_to};
use crate::matrix::{ONE_FEDERATION, OWN, PEOPLE};
use crate::support::Setup;

/// A field of a request, as its proto file declares it.
#[derive(Debug, Clone)]
struct Declared {
    kind: String,
    name: String,
    number: u32,
}

/// The fields of each call's request.
fn requests() -> BTreeMap<String, Vec<Declared>> {
    let (mut messages, mut calls) = (BTreeMap::<String, Vec<Declared>>::new(), BTreeMap::<String, String>::new());
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../proto/comity/v1")).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        let (mut service, mut message) = (String::new(), String::new());
        for line in text.lines().map(str::trim).filter(|line| !line.starts_with("//")) {
            let words: Vec<&str> = line.split([' ', '(', ')', ';']).filter(|word| !word.is_empty()).collect();
            match words.as_slice() {
                ["service", name, ..] => (*name).clone_into(&mut service),
                ["message", name, ..] => (*name).clone_into(&mut message),
                ["enum", ..] => message.clear(),
                ["rpc", name, "stream", request, ..] | ["rpc", name, request, ..] => {
                    calls.insert(format!("{service}/{name}"), (*request).to_owned());
                }
                [.., kind, name, "=", number] if !message.is_empty() => {
                    let (kind, name, number) = ((*kind).to_owned(), (*name).to_owned(), number.parse().unwrap());
                    messages.entry(message.clone()).or_default().push(Declared { kind, name, number });
                }
                _ => {}
            }
        }
    }
    calls.into_iter().map(|(name, request)| (name, messages.get(&request).cloned().unwrap_or_default())).collect()
}

/// Encodes the field with an invalid value. `None` for types that accept any value or contain other fields.
fn with_invalid_value(field: &Declared) -> Option<Vec<u8>> {
    let mut message = Vec::new();
    match field.kind.as_str() {
        "string" | "bytes" => {
            encode_key(field.number, WireType::LengthDelimited, &mut message);
            message.extend([1, b'?']);
        }
        "int32" | "int64" => {
            encode_key(field.number, WireType::Varint, &mut message);
            encode_varint((-1_i64).cast_unsigned(), &mut message);
        }
        _ => return None,
    }
    Some(message)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_refusal_names_the_requests_own_fields_and_no_limit_is_negative() {
    let _lock = ONE_FEDERATION.lock().await;
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let requests = requests();
    let mut wrong = Vec::new();
    for rpc in RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator) {
        let (role, name) = PEOPLE.iter().copied().find(|(role, _)| rpc.roles.contains(role)).unwrap();
        let channel = channel_to(&setup.federation, OWN, true, OWN, role, name).await.unwrap();
        let fields = &requests[rpc.name];
        let each = fields.iter().filter_map(|declared| {
            Some((declared.kind.as_str(), declared.name.as_str(), with_invalid_value(declared)?))
        });
        let strings = fields.iter().filter(|declared| declared.kind == "string").filter_map(with_invalid_value);
        let all = ("string", "all of them", strings.flatten().collect());
        for (kind, what, message) in each.chain([all]) {
            // A watch would not answer until something happens.
            if rpc.name.contains("/Watch") && kind == "string" {
                continue;
            }
            let answer = call(&channel, rpc.name, message).await;
            let of_request = |named: &String| {
                let first = named.split(['.', '[']).next().unwrap_or_default();
                fields.iter().any(|declared| declared.name == first)
            };
            if let Some(named) = answer.fields.iter().find(|named| !of_request(named)) {
                wrong.push(format!("{}, {what}: names `{named}`", rpc.name));
            }
            let is_limit = kind.starts_with("int") && ["page_size", "limit"].contains(&what);
            if is_limit && (answer.code != Code::InvalidArgument || answer.fields != [what]) {
                wrong.push(format!("{}: takes a negative {what}: {answer:?}", rpc.name));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
