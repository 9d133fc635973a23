//! The formats that are signed: DSSE envelopes, Merkle trees and checkpoints.

pub mod checkpoint;
pub mod dsse;
pub mod merkle;
