//! Whom and what a designation is about: persons, entities, vessels and aircraft, and attacks.
//! It uses `values`, `list`, `records` and `approvals`.

pub mod attack;
pub mod subject;
