//! The access log: its leaves, checkpoints and bundles, and the anomalies that a review looks for.
//! It mainly uses `values`, `members`, `signatures` and `records`.

pub mod access;
pub mod anomaly;
