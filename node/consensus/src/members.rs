//! Follows the roster: it changes Raft's voters, and tells a recipient's node who takes part.
//! It uses `transport`, `snapshots` and `state`.

pub(crate) mod membership;
pub(crate) mod membership_steps;
pub(crate) mod roster_catch_up;
pub(crate) mod roster_file;
pub(crate) mod roster_standing;
