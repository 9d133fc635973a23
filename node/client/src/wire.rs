//! Conversions from and to protobuf.

use jiff::Timestamp;
use serde_json::Value;

/// The word for an enum value in documents: `PROPOSAL_STATE_DRAFT` becomes `draft`.
pub fn lower(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).trim_start_matches('_').to_ascii_lowercase()
}

/// A document as JSON. `None` if it is empty. Text that is not JSON is kept as a string, so that nothing is hidden.
pub fn embedded(document: &[u8]) -> Option<Value> {
    if document.is_empty() {
        return None;
    }
    let text = || Value::String(String::from_utf8_lossy(document).into_owned());
    Some(serde_json::from_slice(document).unwrap_or_else(|_| text()))
}

pub fn instant(at: Option<&prost_types::Timestamp>) -> Option<Timestamp> {
    at.and_then(|at| Timestamp::new(at.seconds, at.nanos).ok())
}

pub fn to_wire(at: Timestamp) -> prost_types::Timestamp {
    prost_types::Timestamp { seconds: at.as_second(), nanos: at.subsec_nanosecond() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_enum_values_become_words() {
        assert_eq!(lower("PROPOSAL_STATE_DRAFT", "PROPOSAL_STATE"), "draft");
        assert_eq!(embedded(b"{\"a\":1}"), Some(serde_json::json!({ "a": 1 })));
        assert_eq!(embedded(b"{"), Some(serde_json::json!("{")));
        assert_eq!(embedded(b""), None);
    }

    #[test]
    fn an_invalid_instant_is_none() {
        let broken = prost_types::Timestamp { seconds: i64::MAX, nanos: -1 };
        assert_eq!((instant(Some(&broken)), instant(None)), (None, None));
    }
}
