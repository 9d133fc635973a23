//! What a member holds on a person, and what an erasure removes and leaves.
//! It mainly uses `sharing`, `list`, `records` and `values`.

pub mod erased_record;
pub mod erasure;
pub mod holdings;
