//! Checks which crate may use which, and that the files of a crate import each other in one direction.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test that cannot go on fails")]

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;
use std::process::Command;

/// Each crate and what it may use within the workspace, dev-dependencies included.
const ALLOWED: &[(&str, &[&str])] = &[
    ("comity-core", &[]),
    ("comity-proto", &[]),
    ("comity-policy", &["comity-core"]),
    ("comity-identity", &["comity-core"]),
    ("comity-store", &["comity-core", "comity-policy"]),
    ("comity-consensus", &["comity-core", "comity-policy", "comity-store", "comity-identity", "comity-proto"]),
    ("comity-app", &["comity-core", "comity-policy", "comity-store", "comity-consensus"]),
    (
        "comity-api",
        &[
            "comity-core",
            "comity-policy",
            "comity-store",
            "comity-consensus",
            "comity-app",
            "comity-identity",
            "comity-proto",
        ],
    ),
    (
        "comity-node",
        &[
            "comity-core",
            "comity-policy",
            "comity-store",
            "comity-consensus",
            "comity-app",
            "comity-api",
            "comity-identity",
        ],
    ),
    ("comity-import", &["comity-core"]),
    ("comity-publish", &["comity-core"]),
    ("comity-client", &["comity-core", "comity-identity", "comity-proto"]),
    ("comity-console", &["comity-core", "comity-proto", "comity-client"]),
    (
        "comity-cli",
        &[
            "comity-core",
            "comity-identity",
            "comity-import",
            "comity-publish",
            "comity-proto",
            "comity-client",
            "comity-console",
        ],
    ),
    (
        "comity-demo",
        &[
            "comity-core",
            "comity-identity",
            "comity-import",
            "comity-proto",
            "comity-client",
            "comity-console",
            "comity-cli",
            "comity-node",
        ],
    ),
    ("comity-simulation", &["comity-core", "comity-identity", "comity-proto", "comity-consensus"]),
    (
        "comity-tests",
        &[
            "comity-core",
            "comity-policy",
            "comity-identity",
            "comity-import",
            "comity-publish",
            "comity-proto",
            "comity-store",
            "comity-app",
            "comity-api",
            "comity-node",
            "comity-client",
            "comity-console",
            "comity-cli",
            "comity-demo",
        ],
    ),
];

#[test]
fn every_edge_goes_the_way_of_the_design() {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--no-deps", "--locked"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let allowed: BTreeMap<&str, BTreeSet<&str>> =
        ALLOWED.iter().map(|(name, uses)| (*name, uses.iter().copied().collect())).collect();

    let packages = metadata["packages"].as_array().unwrap();
    let names: BTreeSet<&str> = packages.iter().map(|p| p["name"].as_str().unwrap()).collect();
    assert_eq!(names, allowed.keys().copied().collect(), "each crate of the workspace has its row in ALLOWED");

    let mut wrong = Vec::new();
    for package in packages {
        let name = package["name"].as_str().unwrap();
        for dependency in package["dependencies"].as_array().unwrap() {
            let used = dependency["name"].as_str().unwrap();
            if names.contains(used) && used != name && !allowed[name].contains(used) {
                wrong.push(format!("{name} -> {used}"));
            }
        }
    }
    assert!(wrong.is_empty(), "dependencies that are not allowed: {wrong:?}");
}

/// The source folder of each crate that has more than one written file.
const SOURCES: &[&str] = &[
    "node/core/src",
    "node/policy/src",
    "node/identity/src",
    "node/store/src",
    "node/app/src",
    "node/api/src",
    "node/client/src",
    "node/console/src",
    "cli/src",
    "cli/import/src",
    "cli/publish/src",
    "cli/demo/src",
    "node/consensus/src",
    "node/bin/src",
    "tests/src",
    "tests/simulation/src",
];

/// INVARIANT: the files of a crate import each other in one direction, so that each can be understood with only those that it imports.
#[test]
fn files_import_each_other_one_way() {
    let mut wrong = Vec::new();
    for folder in SOURCES {
        let texts = texts_in(&Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(folder));
        assert!(texts.len() > 10, "{folder} has {} files", texts.len());
        wrong.extend(circles(&texts).iter().map(|circle| format!("{folder}: {circle}")));
    }
    assert!(wrong.is_empty(), "files that import each other:\n{}", wrong.join("\n"));
}

#[test]
fn a_circle_is_found_however_its_paths_are_written() {
    let has_circle = |parent: &str| {
        let files = [("lib", "mod a;"), ("a", parent), ("a::attestation", "use super::{A, B};"), ("b", "")];
        !circles(&files.map(|(name, text)| (name.to_owned(), text.to_owned())).into()).is_empty()
    };
    for parent in [
        "pub use self::attestation::X;",
        "use crate::{b::Y, a::{attestation::{X}},};",
        "fn f() { attestation::run::<u8>() }",
        "fn f() { crate::a::attestation::run() }",
        "use crate::a as here; fn f() { here::attestation::run() }",
        "#[serde(try_from = \"attestation::X\")] struct S;",
        "mod inner { use super::attestation::X; }",
        "fn f<'a>(_: &'a str) { g('\"', \"\\\"\", r#\"\"\"#); attestation::run() }",
        "#[cfg(test)] fn g(a: u8, b: u8) {} fn f() { attestation::run() }",
        "struct S { #[cfg(test)] a: u8, b: attestation::X }",
    ] {
        assert!(has_circle(parent), "{parent}");
    }
    for parent in [
        "mod attestation; use crate::b::Y;",
        "/// [`attestation::X`]\nconst A: &str = \"attestation::X\"; /* attestation::X */",
        "fn f() { other_crate::attestation::run() }",
        "#[cfg(test)] mod tests { fn f() {} use super::attestation::X; }",
    ] {
        assert!(!has_circle(parent), "{parent}");
    }
    assert!(!is_for_tests("access::attestation") && is_for_tests("list::tests::world") && is_for_tests("wire_tests"));
}

/// The text of each file of a crate except tests, by the name of its module.
fn texts_in(source: &Path) -> BTreeMap<String, String> {
    let (mut folders, mut texts) = (vec![source.to_owned()], BTreeMap::new());
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.strip_prefix(source).unwrap().with_extension("").to_str().unwrap().replace('/', "::");
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") && !is_for_tests(&name) {
                texts.insert(name, std::fs::read_to_string(&path).unwrap());
            }
        }
    }
    texts
}

fn is_for_tests(module: &str) -> bool {
    module.split([':', '_']).any(|part| ["test", "tests", "testing"].contains(&part))
}

/// For each file that is in a circle, the imports of the shortest one.
fn circles(texts: &BTreeMap<String, String>) -> BTreeSet<String> {
    let file_of = |path: &[String]| {
        let mut modules = (1..=path.len()).rev().map(|length| path[..length].join("::"));
        modules.find(|module| texts.contains_key(module)).unwrap_or("lib".to_owned())
    };
    let mut imports: BTreeMap<&str, BTreeMap<String, String>> = BTreeMap::new();
    for (file, text) in texts {
        let paths = paths_in(file, &without_tests(&tokens(text)), texts);
        let imported = paths.iter().map(|path| (file_of(path), path.join("::")));
        imports.insert(file, imported.filter(|(other, _)| other != file).collect());
    }
    let shortest_from = |start: &str| {
        let (mut seen, mut ways) = (BTreeSet::new(), VecDeque::from([(start, Vec::new())]));
        while let Some((file, way)) = ways.pop_front() {
            for (other, path) in imports[file].iter().filter(|(other, _)| seen.insert(*other)) {
                let mut way = [&way[..], &[format!("{file} uses crate::{path}")]].concat();
                if other == start {
                    way.sort();
                    return Some(way.join(", "));
                }
                ways.push_back((other, way));
            }
        }
        None
    };
    imports.keys().filter_map(|file| shortest_from(file)).collect()
}

/// The words, `::` and other signs of Rust code, without comments, strings and characters.
fn tokens(mut text: &str) -> Vec<&str> {
    let after = |text: &str, start: usize, end: &str| start + text[start..].find(end).unwrap() + end.len();
    let mut found = Vec::new();
    while let Some(first) = text.chars().next() {
        let word = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
        let quote = text.len() - text[word..].trim_start_matches('#').len();
        let length = if text.starts_with("//") {
            text.find('\n').unwrap_or(text.len())
        } else if text.starts_with("/*") {
            after(text, 2, "*/")
        } else if ["r", "br"].contains(&&text[..word]) && text[quote..].starts_with('"') {
            after(text, quote + 1, &format!("\"{}", &text[word..quote]))
        } else if first == '"' {
            let mut end = 1;
            while text.as_bytes()[end] != b'"' {
                end += if text.as_bytes()[end] == b'\\' { 2 } else { 1 };
            }
            // Serde's attributes name types and functions in strings.
            let names = ["from", "try_from", "into", "default", "with", "serialize_with", "deserialize_with"];
            if matches!(found[..], [.., "(" | ",", name, "="] if names.contains(&name)) {
                found.extend(tokens(&text[1..end]));
            }
            end + 1
        } else if text.starts_with("'\\") {
            after(text, 3, "'")
        } else if first == '\'' && text.chars().nth(2) == Some('\'') {
            after(text, 1, "'")
        } else {
            let length = if text.starts_with("::") { 2 } else { word.max(first.len_utf8()) };
            found.extend(Some(&text[..length]).filter(|_| !first.is_whitespace()));
            length
        };
        text = &text[length..];
    }
    found
}

/// The tokens without the items and fields that have `#[cfg(test)]`.
fn without_tests<'a>(mut tokens: &[&'a str]) -> Vec<&'a str> {
    let mut code = Vec::new();
    while let Some((first, rest)) = tokens.split_first() {
        let starts = [&["#", "[", "cfg", "(", "test"][..], &["#", "[", "cfg", "(", "all", "(", "test"]];
        if !starts.iter().any(|start| tokens.starts_with(start)) {
            code.push(*first);
            tokens = rest;
            continue;
        }
        let mut depth = 0;
        let last = tokens.iter().position(|token| {
            depth += i32::from(["(", "[", "{"].contains(token)) - i32::from([")", "]", "}"].contains(token));
            depth == 0 && [";", ",", "}"].contains(token)
        });
        tokens = &tokens[last.unwrap() + 1..];
    }
    code
}

/// The paths into the own crate that a file has, in `use` or elsewhere, each from the root of the crate.
fn paths_in(file: &str, mut tokens: &[&str], texts: &BTreeMap<String, String>) -> Vec<Vec<String>> {
    let mut module: Vec<String> = file.split("::").filter(|_| file != "lib").map(str::to_owned).collect();
    // For each open brace, whether it begins a module.
    let mut braces = Vec::new();
    let (mut paths, mut used) = (Vec::new(), BTreeMap::<String, Vec<String>>::new());
    loop {
        tokens = match tokens {
            [] => return paths,
            ["mod", name, "{", rest @ ..] => {
                module.push((*name).to_owned());
                braces.push(true);
                rest
            }
            ["{", rest @ ..] => {
                braces.push(false);
                rest
            }
            ["}", rest @ ..] => {
                module.truncate(module.len() - usize::from(braces.pop().unwrap()));
                rest
            }
            // `pub(in crate::a)` imports nothing.
            ["pub", "(", "in", rest @ ..] => &rest[rest.iter().position(|token| *token == ")").unwrap()..],
            [first, "::", ..] if first.starts_with(char::is_alphabetic) => {
                let child = [&module[..], &[(*first).to_owned()]].concat();
                let start = match *first {
                    "crate" => Some(Vec::new()),
                    "self" => Some(module.clone()),
                    "super" => module.split_last().map(|(_, parent)| parent.to_vec()),
                    _ if texts.contains_key(&child.join("::")) => Some(child),
                    _ => used.get(*first).cloned(),
                };
                let mut named = Vec::new();
                let rest = read_tree(&tokens[2..], start.clone().unwrap_or_default(), &mut named);
                for (name, path) in named.into_iter().filter(|_| start.is_some()) {
                    used.entry(name).or_insert_with(|| path.clone());
                    paths.push(path);
                }
                rest
            }
            [_, rest @ ..] => rest,
        };
    }
}

/// Reads `a::{b, c::{d, e as f}}` after `path`, adds each path with the name that it gets, and returns the other tokens.
fn read_tree<'a, 'b>(
    tokens: &'a [&'b str],
    mut path: Vec<String>,
    named: &mut Vec<(String, Vec<String>)>,
) -> &'a [&'b str] {
    match tokens {
        ["{", rest @ ..] => {
            let mut rest = rest;
            while rest[0] != "}" {
                rest = if rest[0] == "," { &rest[1..] } else { read_tree(rest, path.clone(), named) };
            }
            return &rest[1..];
        }
        ["super", ..] => path.truncate(path.len().saturating_sub(1)),
        ["<", ..] => {
            named.push((String::new(), path));
            return tokens;
        }
        ["self" | "*", ..] => {}
        _ => path.push(tokens[0].to_owned()),
    }
    let (name, rest) = match &tokens[1..] {
        ["::", rest @ ..] => return read_tree(rest, path, named),
        ["as", name, rest @ ..] => ((*name).to_owned(), rest),
        rest => (path.last().cloned().unwrap_or_default(), rest),
    };
    named.push((name, path));
    rest
}

/// INVARIANT: the core uses neither prost nor an async runtime, sockets or a database.
#[test]
fn the_core_is_pure() {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "-p", "comity-core", "--edges", "normal", "--prefix", "none", "--locked"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    for banned in ["tokio", "prost", "tonic", "sqlx", "rustls", "openraft", "getrandom"] {
        let is_used = tree.lines().any(|line| line.split(' ').next() == Some(banned));
        assert!(!is_used, "comity-core uses {banned}");
    }
}

/// INVARIANT: no program for members contains the deliberate errors of the simulation.
#[test]
fn the_programs_have_no_faults_to_switch_on() {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "-p", "comity-demo", "-p", "comity-node", "--edges", "features", "--prefix", "none", "--locked"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    assert!(tree.contains("comity-consensus"), "{tree}");
    assert!(!tree.contains("\"simulation\""), "the simulation feature is on in a program");
}
