//! Checks which crate may use which, and that the files of a crate import each other in one direction.

mod deliveries;
mod documents;
mod files;
mod source;
mod workspace;

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

/// The tests of every crate may use this one.
const TESTKIT: &str = "comity-testkit";

/// Each crate and what it may use within the workspace, dev-dependencies included.
const ALLOWED: &[(&str, &[&str])] = &[
    ("comity-core", &[]),
    ("comity-proto", &[]),
    ("comity-system", &["comity-core"]),
    ("comity-design", &[]),
    ("comity-names", &["comity-core"]),
    ("comity-policy", &["comity-core"]),
    ("comity-identity", &["comity-core", "comity-system"]),
    ("comity-store", &["comity-core", "comity-system", "comity-policy"]),
    (
        "comity-consensus",
        &["comity-core", "comity-system", "comity-policy", "comity-store", "comity-identity", "comity-proto"],
    ),
    (
        "comity-app",
        &[
            "comity-core",
            "comity-names",
            "comity-dossier",
            "comity-system",
            "comity-policy",
            "comity-store",
            "comity-consensus",
        ],
    ),
    (
        "comity-api",
        &[
            "comity-core",
            "comity-names",
            "comity-system",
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
            "comity-system",
            "comity-policy",
            "comity-store",
            "comity-consensus",
            "comity-app",
            "comity-api",
            "comity-identity",
            "comity-client",
            "comity-console",
        ],
    ),
    ("comity-dossier", &["comity-core"]),
    ("comity-intake", &["comity-core", "comity-system"]),
    ("comity-import", &["comity-core", "comity-system"]),
    ("comity-publish", &["comity-core", "comity-system", "comity-design"]),
    // Only its test that all readers of a list agree uses the dossiers.
    (
        "comity-screen",
        &["comity-core", "comity-system", "comity-names", "comity-import", "comity-publish", "comity-dossier"],
    ),
    (
        "comity-verdict",
        &["comity-core", "comity-system", "comity-names", "comity-dossier", "comity-intake", "comity-publish"],
    ),
    (
        "comity-checker",
        &[
            "comity-core",
            "comity-system",
            "comity-names",
            "comity-dossier",
            "comity-import",
            "comity-publish",
            "comity-screen",
            "comity-verdict",
        ],
    ),
    ("comity-checker-pack", &[]),
    // INVARIANT: the small program has nothing of a node or its client.
    (
        "comity-offline",
        &[
            "comity-core",
            "comity-system",
            "comity-names",
            "comity-import",
            "comity-intake",
            "comity-publish",
            "comity-screen",
            "comity-verdict",
        ],
    ),
    ("comity-client", &["comity-core", "comity-names", "comity-system", "comity-identity", "comity-proto"]),
    (
        "comity-console",
        &["comity-core", "comity-names", "comity-system", "comity-client", "comity-design", "comity-dossier"],
    ),
    (
        "comity-cli",
        &[
            "comity-core",
            "comity-dossier",
            "comity-intake",
            "comity-system",
            "comity-identity",
            "comity-import",
            "comity-publish",
            "comity-names",
            "comity-offline",
            "comity-verdict",
            "comity-client",
            "comity-console",
        ],
    ),
    (
        "comity-demo",
        &[
            "comity-core",
            "comity-system",
            "comity-identity",
            "comity-import",
            "comity-proto",
            "comity-client",
            "comity-console",
            "comity-cli",
            "comity-node",
        ],
    ),
    ("comity", &["comity-offline", "comity-cli", "comity-demo", "comity-node"]),
    (TESTKIT, &[]),
    ("comity-simulation", &["comity-core", "comity-identity", "comity-proto", "comity-consensus"]),
    (
        "comity-tests",
        &[
            "comity-core",
            "comity-system",
            "comity-identity",
            "comity-dossier",
            "comity-import",
            "comity-screen",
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
            "comity",
            TESTKIT,
        ],
    ),
    (
        "comity-bench",
        &[
            "comity-console",
            "comity-core",
            "comity-system",
            "comity-policy",
            "comity-identity",
            "comity-import",
            "comity-publish",
            "comity-proto",
            "comity-store",
            "comity-app",
            "comity-node",
            "comity-client",
            "comity-cli",
            "comity-demo",
            "comity",
            "comity-tests",
            TESTKIT,
        ],
    ),
];

#[test]
fn every_edge_goes_the_way_of_the_design() {
    let allowed: BTreeMap<&str, BTreeSet<&str>> =
        ALLOWED.iter().map(|(name, uses)| (*name, uses.iter().copied().collect())).collect();

    let packages = workspace::packages();
    let names: BTreeSet<&str> = packages.iter().map(|p| p["name"].as_str().unwrap()).collect();
    assert_eq!(names, allowed.keys().copied().collect(), "each crate of the workspace has its row in ALLOWED");

    let mut wrong = Vec::new();
    for package in &packages {
        let name = package["name"].as_str().unwrap();
        for dependency in package["dependencies"].as_array().unwrap() {
            let used = dependency["name"].as_str().unwrap();
            let is_for_tests = used == TESTKIT && dependency["kind"] == "dev";
            if names.contains(used) && used != name && !is_for_tests && !allowed[name].contains(used) {
                wrong.push(format!("{name} -> {used}"));
            }
        }
    }
    assert!(wrong.is_empty(), "dependencies that are not allowed: {wrong:?}");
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

/// INVARIANT: no program for members contains the deliberate errors of the simulation, even if the whole workspace is built.
#[test]
fn the_programs_have_no_faults_to_switch_on() {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--workspace", "--edges", "features,no-dev", "--prefix", "none", "--locked"])
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    assert!(tree.contains("comity-consensus"), "{tree}");
    assert!(!tree.contains("\"simulation\""), "the simulation feature is on in a program");
}
