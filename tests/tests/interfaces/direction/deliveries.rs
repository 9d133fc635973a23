//! One function says what a partner gets. Its inputs are read in one place, so that no second one can be written.

use std::fs;
use std::path::{Path, PathBuf};

/// A call that gives a part of the answer, and the only files of `node/app/src` and `node/api/src` that may make it.
const OWNERS: [(&str, &[&str]); 10] = [
    ("hard_rules(", &[]),
    (".level(", &[]),
    ("in_force.load().decide(", &[]),
    (".explain(", &["policies/deliveries.rs"]),
    ("policies.permission(", &["policies/deliveries.rs"]),
    (" deliver(", &["policies/deliveries.rs", "policies/releases.rs"]),
    (".exceptions(", &["policies/delivery_inputs.rs"]),
    (".last_items(", &["policies/delivery_inputs.rs"]),
    (".annulments_of_shared(", &["policies/delivery_inputs.rs"]),
    (".pauses.by_annulment", &["policies/paused.rs"]),
];

fn sources(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files = paths.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] });
    files.filter(|path| !path.to_string_lossy().ends_with("tests.rs")).collect()
}

#[test]
fn only_one_loader_and_one_function_say_what_a_partner_gets() {
    let node = Path::new(env!("CARGO_MANIFEST_DIR")).join("../node");
    let files = [sources(&node.join("app/src")), sources(&node.join("api/src"))].concat();
    // Without arguments, that is the level of a received copy.
    let read = |file| fs::read_to_string(file).unwrap().replace(".level()", "");
    let texts: Vec<String> = files.iter().map(read).collect();
    for (call, owners) in OWNERS {
        let callers = files.iter().zip(&texts).filter(|(_, text)| text.contains(call));
        let (owning, others): (Vec<_>, Vec<_>) =
            callers.map(|(file, _)| file).partition(|file| owners.iter().any(|owner| file.ends_with(owner)));
        assert!(others.is_empty(), "{others:?} use `{call}`: ask `Policies::deliveries` instead");
        assert!(!owning.is_empty() || owners.is_empty(), "nothing uses `{call}` any more: correct this table");
    }
}
