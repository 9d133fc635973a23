//! Who takes part: the ids of members and people, the genesis, the roster, the rule of decision, and groups of
//! partners.
//! It mainly uses `values`, `signatures`, `subjects` and `messages`.

pub mod calendar;
pub mod contact;
pub mod genesis;
pub mod member;
pub mod party_group;
pub mod pins;
pub mod roster;
pub mod rule;
pub mod spiffe;
