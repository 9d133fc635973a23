//! How the node writes its log to stderr.

use serde::Deserialize;

use super::error::Problem;

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    pub format: LogFormat,
    /// How often repeated warnings and errors are summed up, in seconds. With 0, each is written.
    pub summary_interval_s: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    Text,
    /// One object on each line.
    Json,
}

impl Default for Log {
    fn default() -> Self {
        Self { format: LogFormat::Text, summary_interval_s: 60 }
    }
}

impl Log {
    pub(super) fn check(&self) -> Result<(), Problem> {
        if self.summary_interval_s > 3_600 {
            return Err(("log.summary_interval_s", "expected 0 to 3600".into()));
        }
        Ok(())
    }
}
