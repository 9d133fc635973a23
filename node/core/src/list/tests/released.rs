//! The logs of released versions give the same roots and digests today that their nodes signed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::Value;

use super::stored_state::fill;
use crate::list::state::StatePosition;
use crate::list::{ListState, check_for_replay};
use crate::members::genesis::Genesis;
use crate::members::roster::KeptRoster;
use crate::values::canonical::Hex32;

/// A file in `tests/released`.
macro_rules! kept {
    ($file:literal) => {
        include_str!(concat!("../../../../../tests/released/", $file))
    };
}

/// An invented history, and the bytes that a released version made of it for members to cosign.
struct Cosigned {
    log: &'static str,
    state: &'static str,
    roster: &'static str,
}

const COSIGNED: [Cosigned; 2] = [
    // Versions 1 to 3 of the rules, with every kind of command and procedure.
    Cosigned {
        log: kept!("b081b2f0/cosigned/list-log.json"),
        state: kept!("b081b2f0/cosigned/state.json"),
        roster: kept!("b081b2f0/cosigned/roster.json"),
    },
    // The raise to version 4, and all that it adds, in decided and in open ballots.
    Cosigned {
        log: kept!("9992f157/cosigned/list-log.json"),
        state: kept!("9992f157/cosigned/state.json"),
        roster: kept!("9992f157/cosigned/roster.json"),
    },
];

/// The log of a released federation, with the commands that its nodes refused.
#[derive(serde::Deserialize)]
struct Kept {
    genesis: String,
    envelopes: Vec<String>,
    /// The roots of the command log and of the public log, by the log's size.
    roots: BTreeMap<String, BTreeMap<u64, Hex32>>,
}

#[test]
fn the_log_of_a_released_federation_leads_to_the_state_that_its_nodes_signed() {
    for (kept, rules_version, ballots, entries) in [
        (kept!("b2f7a5d/list-log.json"), 1, 2, 1),
        (kept!("0f55eb7c/list-log.json"), 2, 3, 1),
        (kept!("b081b2f0/list-log.json"), 3, 6, 4),
        (kept!("22a40dc0/list-log.json"), 3, 6, 4),
        (kept!("9992f157/list-log.json"), 4, 12, 6),
        (kept!("afb6d8a6/list-log.json"), 4, 15, 7),
        (kept!("3cd0faff/list-log.json"), 4, 15, 7),
        (kept!("154fb063/list-log.json"), 4, 15, 7),
    ] {
        let state = replayed(kept);
        let found = (state.rules_version(), state.ballots().count(), state.entry_count());
        assert_eq!(found, (rules_version, ballots, entries));
        assert!(state.ballots().all(|ballot| ballot.rules_version == rules_version));
    }
}

/// If this fails, new nodes cosign another digest than released ones, and both report a fork. Never change the kept files.
#[test]
fn a_state_has_the_released_bytes() {
    for kept in COSIGNED {
        let mut state = replayed(kept.log);
        fill(&mut state, 0);
        state.last_state = Some(StatePosition { commands: state.commands.size(), list_time: state.list_time });
        assert_same(&state.to_state_bytes().unwrap(), kept.state);
        let read = ListState::from_state_bytes(kept.state.as_bytes(), state.genesis()).unwrap();
        assert_same(&read.to_state_bytes().unwrap(), kept.state);
    }
}

#[test]
fn the_manual_names_every_field_of_the_released_states() {
    fn names(value: &Value, found: &mut BTreeSet<String>) {
        found.extend(value.as_object().into_iter().flat_map(|fields| fields.keys().cloned()));
        let children = value.as_object().into_iter().flat_map(|fields| fields.values());
        children.chain(value.as_array().into_iter().flatten()).for_each(|child| names(child, found));
    }
    let manual = include_str!("../../../../../docs/spec/proof.md");
    let mut found = BTreeSet::new();
    COSIGNED.iter().for_each(|kept| names(&serde_json::from_str(kept.state).unwrap(), &mut found));
    // Members' codes and trust domains are the names in maps.
    found.retain(|name| name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'));
    assert!(found.len() > 100, "{found:?}");
    let (described, _) = manual.split_once("This is the state of one invented member").unwrap();
    let (_, proving) = manual.split_once("\n## Proving it").unwrap();
    let is_named = |text: &str, name| text.contains(&format!("`{name}`")) || text.contains(&format!("\"{name}\":"));
    found.retain(|name| !is_named(described, name.clone()) && !is_named(proving, name.clone()));
    assert_eq!(found, BTreeSet::new());
}

/// If this fails, recipients get no roster from a federation of old and new nodes. Never change the kept files.
#[test]
fn the_roster_for_recipients_has_the_released_bytes() {
    for kept in COSIGNED {
        let state = replayed(kept.log);
        let genesis = state.genesis();
        let restarted = ListState::from_state_bytes(kept.state.as_bytes(), genesis).unwrap();
        let read = KeptRoster::from_bytes(kept.roster.as_bytes(), genesis).unwrap();
        for roster in [KeptRoster::for_recipients(&state), KeptRoster::for_recipients(&restarted), read] {
            assert_same(&roster.to_bytes(genesis.federation()), kept.roster);
        }
    }
}

/// Shows only the first difference, because the texts are long.
#[track_caller]
fn assert_same(written: &[u8], kept: &str) {
    let same = written.iter().zip(kept.as_bytes()).take_while(|(written, kept)| written == kept).count();
    let around = |bytes: &[u8]| {
        String::from_utf8_lossy(&bytes[same.saturating_sub(100)..bytes.len().min(same + 100)]).into_owned()
    };
    assert_eq!(around(written), around(kept.as_bytes()), "at byte {same}");
}

/// The state after a log, whose roots must be those that were signed.
fn replayed(kept: &str) -> ListState {
    let kept: Kept = serde_json::from_str(kept).unwrap();
    let genesis = Genesis::from_bytes(kept.genesis.as_bytes()).unwrap();
    let federation = genesis.federation();
    let mut state = ListState::new(Arc::new(genesis));
    let mut seen = BTreeMap::from([("commands", BTreeMap::new()), ("public", BTreeMap::new())]);
    for envelope in &kept.envelopes {
        let _ = state.apply_checked(&check_for_replay(federation, envelope.as_bytes()).unwrap());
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
