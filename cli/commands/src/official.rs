//! The commands for official lists: `import`, `match` and `gaps`.

pub(crate) mod gaps;
pub(crate) mod importing;
pub(crate) mod matching;
