//! Plain text: how it is normalised, split, shown and written as CSV.

pub mod csv;
pub(crate) mod phrases;
pub mod sentences;
pub mod shown_text;
pub mod unicode;
pub mod word_runs;
