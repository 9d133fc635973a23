//! Plain text: how it is normalised, split, shown and written as CSV.
//! It uses no other folder.

pub mod csv;
pub(crate) mod phrases;
pub mod sentences;
pub mod shown_text;
pub mod unicode;
pub mod word_runs;
