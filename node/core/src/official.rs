//! Official sanctions lists: their records, which of those are about one subject, and what the agreed list lacks.

pub mod citation;
pub mod designation;
pub mod ftm;
pub mod gaps;
pub mod same_subject;
pub mod scope;
