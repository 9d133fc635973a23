//! Errors in a configuration.

use std::path::PathBuf;

/// Why a configuration is not taken.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("{path}: {source}: give the node's configuration with --config")]
    Unreadable { path: PathBuf, source: std::io::Error },
    #[error("{path}: {problem}")]
    Toml { path: PathBuf, problem: String },
    #[error("{variable}: {problem}")]
    Override { variable: String, problem: String },
    #[error("{path}: {key}: {problem}")]
    Value { path: PathBuf, key: &'static str, problem: String },
}

/// The dotted key of an invalid value, and the problem.
pub(super) type Problem = (&'static str, String);
