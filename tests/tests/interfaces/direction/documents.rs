//! A stored document cannot reach a handler of `api`, except as the type that `app/src/records/reading/shown.rs` makes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use comity_tests::manual::checkout;

use crate::direction::files::texts_in;
use crate::direction::source::{tokens, without_tests};

/// The types that hold a document of any kind, or give one out, without a check of the reader.
const HOLDERS: [&str; 10] = [
    "Document",
    "ReadBody",
    "SourcesBody",
    "ItemDocument",
    "Views",
    "StoredRecord",
    "StoredCopy",
    "Outbox",
    "NationalStore",
    "RecordDetails",
];

/// INVARIANT: nothing that `api` can call or read in `app` has the type of a stored document.
#[test]
fn the_public_interface_of_app_has_no_stored_document() {
    let mut plain = types_of_documents();
    plain.extend(HOLDERS.map(str::to_owned));
    let mut found = Vec::new();
    for (file, text) in sources("node/app/src") {
        let code = without_tests(&tokens(&text));
        for item in public_items(&code) {
            if item.iter().any(|token| plain.contains(*token)) {
                let name = item.split(|token| ["(", ":", "{"].contains(token)).next().unwrap();
                found.push(format!("{file}: {}", name.join(" ")));
            }
        }
    }
    // At its start, the program reads the policies from the store, and then hands that to the node.
    assert_eq!(found, ["node: store", "policies::files: async fn load_policies"]);
}

/// `api` may use the store's types for other things, so it could otherwise open a store, or parse a document.
#[test]
fn api_names_no_holder_of_a_stored_document() {
    for (file, text) in sources("node/api/src") {
        let code = without_tests(&tokens(&text));
        // The messages of the interface have names of their own.
        let names = code.windows(3).filter(|before| before[0] != "v1").map(|before| before[2]);
        let holders: Vec<&str> = names.filter(|name| HOLDERS.contains(name)).collect();
        assert_eq!(holders, [""; 0], "{file}");
    }
}

/// Clients parse this type, so its fields are public, and the compiler cannot say who makes it.
#[test]
fn only_one_file_puts_a_document_into_the_details_of_an_approval() {
    let mut makers = Vec::new();
    for (file, text) in sources("node/app/src") {
        if without_tests(&tokens(&text)).contains(&"RecordDetails") {
            makers.push(file);
        }
    }
    assert_eq!(makers, ["records::reading::shown"]);
}

#[test]
fn each_kind_of_public_item_is_found_and_no_private_one() {
    let code = "
        pub struct A(pub B, C);
        pub struct D { pub e: Map<F, G>, pub(crate) h: I, j: K, pub l: [M; 2] }
        pub enum N { O(P), Q { r: S } }
        pub type T = U;
        impl A { pub async fn v(&self, w: W) -> Result<(X, Y), Z> { Hidden } pub(super) fn hidden() -> Hidden {} }
        impl Deref for A { type Target = AB; fn deref(&self) -> &AB {} }
    ";
    let items = public_items(&tokens(code)).concat();
    let types = items.into_iter().filter(|token| token.starts_with(char::is_uppercase));
    let types: BTreeSet<&str> = types.collect();
    assert_eq!(Vec::from_iter(types).join(" "), "A B C D F G M Map N P Result S T U W X Y Z");
}

fn sources(folder: &str) -> BTreeMap<String, String> {
    let texts = texts_in(&checkout().join(folder));
    assert!(!texts.is_empty(), "{folder} has no files");
    texts
}

/// The types of each kind's document and of its view `read`, from the table of kinds. So a new kind is not missed.
fn types_of_documents() -> BTreeSet<String> {
    let table = fs::read_to_string(checkout().join("node/core/src/records/record_kinds.rs")).unwrap();
    let names = tokens(&table).into_iter().filter(|token| token.starts_with(char::is_uppercase) && *token != "Box");
    let types: BTreeSet<String> = names.map(str::to_owned).collect();
    assert!(types.contains("EvidenceRead"), "{types:?}");
    types
}

/// What follows each plain `pub`: a signature, a field, an alias, or an enum with the types in it. The lint
/// `unreachable_pub` sees to it that these are the items that other crates can use.
fn public_items<'a>(code: &[&'a str]) -> Vec<Vec<&'a str>> {
    let mut items = Vec::new();
    for (place, pair) in code.windows(2).enumerate() {
        if pair[0] == "pub" && pair[1] != "(" {
            items.push(declaration(&code[place + 1..]));
        }
    }
    items
}

/// The tokens up to the body of a function or struct, or up to the end of any other item.
fn declaration<'a>(code: &[&'a str]) -> Vec<&'a str> {
    let includes_braces = matches!(code[0], "enum" | "trait" | "use");
    let mut depth = 0;
    let mut declared = Vec::new();
    for &token in code {
        let is_arrow = token == ">" && declared.last() == Some(&"-");
        let is_variant = code[0] == "enum" && depth == 1 && token.starts_with(char::is_uppercase);
        match token {
            _ if is_variant => continue,
            "{" if depth == 0 && !includes_braces => break,
            "," | ";" | ")" | "}" if depth == 0 => break,
            "}" if depth == 1 => break,
            "(" | "[" | "{" | "<" => depth += 1,
            ")" | "]" | "}" => depth -= 1,
            ">" if !is_arrow => depth -= 1,
            _ => {}
        }
        declared.push(token);
    }
    declared
}
