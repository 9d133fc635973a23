//! What a member holds on a person, and what an erasure removes and leaves.

pub mod erased_record;
pub mod erasure;
pub mod holdings;
