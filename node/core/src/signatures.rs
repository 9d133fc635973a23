//! The formats that are signed: DSSE envelopes, Merkle trees and checkpoints.
//! It uses `values`.

pub mod checkpoint;
pub mod dsse;
pub mod merkle;
