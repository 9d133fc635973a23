//! The file that auditors hand over: a report of readers, and the bundle with its leaf.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::{Deserialize, Serialize};

use super::report::ReadersReport;

/// Far more than a report on the largest table of people.
pub const REPORT_MAX_BYTES: u64 = 4 * 1024 * 1024;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ReportFile {
    format: Format,
    pub(super) report: ReadersReport,
    /// In base64.
    proof: String,
}

#[derive(Debug, Serialize, Deserialize)]
enum Format {
    #[serde(rename = "comity-readers-report/1")]
    First,
}

impl ReportFile {
    pub(super) fn new(report: ReadersReport, bundle: &[u8]) -> Self {
        Self { format: Format::First, report, proof: BASE64_STANDARD.encode(bundle) }
    }

    pub(super) fn to_json(&self) -> Vec<u8> {
        // INVARIANT: this cannot fail, because all keys are strings.
        [serde_json::to_vec_pretty(self).unwrap_or_default(), b"\n".to_vec()].concat()
    }

    pub(super) fn bundle(&self) -> Result<Vec<u8>, base64::DecodeError> {
        BASE64_STANDARD.decode(&self.proof)
    }
}
