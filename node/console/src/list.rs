//! Describes ballots, entries, and what differs between two texts.
//! It mainly uses `language`, `messages`, `server` and `layout`.

pub(crate) mod ballot_outcome;
pub(crate) mod consequences;
pub(crate) mod entry_search;
pub(crate) mod motion;
pub(crate) mod publications;
pub(crate) mod side_by_side;
pub(crate) mod text_change;
pub(crate) mod text_parts;
