//! The outcome of an approval, as it is stored.

use comity_core::approvals::outcome::Outcome;
use comity_core::values::canonical;
use comity_core::values::code::{Code as _, RawCode};
use serde::{Deserialize, Serialize};

/// Begins an outcome that is stored as JSON. Released versions stored the English text alone, and no UTF-8 has this byte.
const AS_JSON: u8 = 0xFF;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredOutcome {
    pub english: String,
    /// `None` if a released version stored it.
    pub code: Option<RawCode>,
}

impl From<&Outcome> for StoredOutcome {
    fn from(outcome: &Outcome) -> Self {
        Self { english: outcome.to_string(), code: Some(outcome.to_raw()) }
    }
}

impl StoredOutcome {
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        [vec![AS_JSON], canonical::to_vec(self)].concat()
    }

    pub(super) fn from_bytes(bytes: Vec<u8>) -> Option<Self> {
        match bytes.strip_prefix(&[AS_JSON]) {
            Some(json) => canonical::from_slice(json).ok(),
            None => Some(Self { english: String::from_utf8(bytes).ok()?, code: None }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outcome_of_a_released_version_has_no_code_whatever_its_text() {
        for text in ["", "voted yes", r#"{"english":"x","code":{"code":"WITHDRAWN"}}"#, "ÿ"] {
            let read = StoredOutcome::from_bytes(text.into());
            assert_eq!(read, Some(StoredOutcome { english: text.to_owned(), code: None }));
        }
        assert_eq!(StoredOutcome::from_bytes(vec![AS_JSON, b'{']), None);
    }
}
