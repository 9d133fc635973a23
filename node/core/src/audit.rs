//! The access log: its leaves, checkpoints and bundles, and the anomalies that a review looks for.

pub mod access;
pub mod anomaly;
