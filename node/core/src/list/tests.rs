//! What every node must refuse alike, and that what it accepts is what the members said.

mod annulments;
mod attempts;
mod consequences;
mod contact;
mod entries;
mod expected;
mod form;
mod heard;
mod keys;
mod oracle;
mod outcome;
mod refusal;
mod released;
mod replace_node;
mod roster;
mod silence;
mod stored_state;
mod votes;
mod world;

use crate::members::member::MemberId;
use crate::testing::{Federation, History, member};

/// FR, DE, CA, AU, who list by two thirds: three of four.
fn four() -> History {
    History::new(Federation::new(4))
}

/// The same under version 2 of the rules.
fn version_two() -> History {
    History::new(Federation::with(4, |document| document.rules_version = 2))
}

fn fr() -> MemberId {
    member("FR")
}

fn de() -> MemberId {
    member("DE")
}

fn ca() -> MemberId {
    member("CA")
}

fn au() -> MemberId {
    member("AU")
}
