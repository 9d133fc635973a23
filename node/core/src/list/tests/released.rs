//! The logs of released versions give the same roots today that their nodes signed.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::canonical::Hex32;
use crate::genesis::Genesis;
use crate::list::{ListState, check_accepted};

/// The log of a released federation, with the commands that its nodes refused.
#[derive(serde::Deserialize)]
struct Kept {
    genesis: String,
    envelopes: Vec<String>,
    /// By size, of the command log and the public log.
    roots: BTreeMap<String, BTreeMap<u64, Hex32>>,
}

#[test]
fn the_log_of_a_released_federation_leads_to_the_state_that_its_nodes_signed() {
    for (kept, rules_version, ballots) in [
        (include_str!("../../../../../tests/released/b2f7a5d/list-log.json"), 1, 2),
        (include_str!("../../../../../tests/released/0f55eb7c/list-log.json"), 2, 3),
    ] {
        let state = replayed(kept);
        assert_eq!((state.rules_version(), state.ballots().count(), state.entry_count()), (rules_version, ballots, 1));
        assert!(state.ballots().all(|ballot| ballot.rules_version == rules_version));
    }
}

/// The state after a log, whose roots must be those that were signed.
fn replayed(kept: &str) -> ListState {
    let kept: Kept = serde_json::from_str(kept).unwrap();
    let genesis = Genesis::from_bytes(kept.genesis.as_bytes()).unwrap();
    let federation = genesis.federation();
    let mut state = ListState::new(Arc::new(genesis));
    let mut seen = BTreeMap::from([("commands", BTreeMap::new()), ("public", BTreeMap::new())]);
    for envelope in &kept.envelopes {
        let _ = state.apply_checked(&check_accepted(federation, envelope.as_bytes()).unwrap());
        seen.get_mut("commands").unwrap().insert(state.commands().size(), state.commands().root());
        seen.get_mut("public").unwrap().insert(state.public_log().size(), state.public_log().root());
    }
    for (log, roots) in &kept.roots {
        for (size, root) in roots {
            assert_eq!(seen[log.as_str()].get(size), Some(root), "{log} at {size}");
        }
    }
    state
}
