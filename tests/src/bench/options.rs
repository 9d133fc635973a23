//! The options that every benchmark has.

use std::path::PathBuf;

use clap::Args;

#[derive(Debug, Clone, Args)]
pub(super) struct Options {
    /// Write one JSON object for each row to FILE; `-` is stdout, and the table then goes to stderr
    #[arg(long, value_name = "FILE")]
    pub(super) json: Option<PathBuf>,
    /// Run only this case
    #[arg(long, value_name = "NAME")]
    pub(super) case: Option<String>,
    /// How long each case is measured, in seconds
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=3600))]
    pub(super) seconds: u64,
}
