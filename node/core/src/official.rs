//! Official sanctions lists: their records, which of those are about one subject, and what the agreed list lacks.
//! It mainly uses `subjects`, `list`, `values` and `records`.

pub mod citation;
pub mod designation;
pub mod ftm;
pub mod gaps;
pub mod same_subject;
pub mod scope;
