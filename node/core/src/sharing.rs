//! How a record reaches a partner or a court, and comes back: the hard rules, shares and their terms, the views that
//! are sent, recalls and dossiers.
//! It mainly uses `values`, `records`, `members` and `signatures`.

pub mod dossier;
pub mod effective_time;
pub mod holder;
pub mod no_access;
pub mod obstacle;
pub mod policy_preview;
pub mod recall;
pub mod release;
pub mod release_preview;
pub mod share_row;
pub mod share_terms;
pub mod view;
