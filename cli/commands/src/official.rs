//! The commands for official lists: `import`, `match` and `gaps`.
//! It uses `connection`, `input` and `records`.

pub(crate) mod gaps;
pub(crate) mod importing;
pub(crate) mod matching;
