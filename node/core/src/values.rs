//! Small types that every subject uses: canonical JSON, digests, times and dates, codes, and problems with fields.
//! It uses `members` and `records`.

pub mod canonical;
pub mod code;
pub(crate) mod count;
pub(crate) mod digest;
pub mod edtf;
pub mod fault;
pub(crate) mod known_sync;
pub mod quarter;
pub mod timestamp;
pub mod violation;
pub mod words;
