//! The wire format of comity: the package `comity.v1` and what is generated from it.
//!
//! Wire types stop at the edge: consensus, api, cli and tests see this crate and turn its messages into domain types; the
//! domain never sees prost.

mod unary;

/// The `FileDescriptorSet` of `comity.v1` and its imports, for gRPC reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!("generated/comity.v1.binpb");

/// `comity.v1`, as generated: `tests/generated.rs` makes and checks it.
#[allow(missing_docs, unreachable_pub, clippy::all, clippy::pedantic)]
pub mod v1 {
    include!("generated/comity.v1.rs");
}
