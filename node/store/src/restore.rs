//! What must survive a restore, and what the store does after one. The file `erasures` lies beside the database, and
//! has all that a backup must not undo.
//! It mainly uses `database`, `sharing`, `encryption` and `records`.

pub(crate) mod erasure_journal;
pub(crate) mod history;
pub(crate) mod known_restrictions;
pub(crate) mod late_erasures;
pub mod lost;
pub(crate) mod merged_erasures;
pub(crate) mod repeated_erasures;
pub(crate) mod restored;
pub mod restriction_lines;
pub mod restrictions;
pub(crate) mod taken_back;
