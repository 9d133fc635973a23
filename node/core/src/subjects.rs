//! Whom and what a designation is about: persons, entities, vessels and aircraft, and attacks.

pub mod attack;
pub mod subject;
