//! Conversions from and to protobuf.

use std::fmt::Display;
use std::str::FromStr;

use comity_core::list::Choice;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serializer;
use serde_json::Value;

use crate::refusal::CallError;

/// Defines an enum of states or kinds, each with its word in `-o json`. `Unknown` is added for what a newer node sends.
///
/// ```text
/// states! {
///     pub enum ApprovalState from v1::ApprovalState { Pending = "pending", Done = "done" }
/// }
/// ```
///
/// With `from`, the variants have the names of the wire enum's, and a missing one does not compile: read it with `approval.state().into()`.
/// Without `from`, it travels as its word: read it with `from_word`.
macro_rules! states {
    (
        $(#[$attribute:meta])*
        pub enum $name:ident from $wire:ty { $($(#[$variant_attribute:meta])* $variant:ident = $word:literal),+ $(,)? }
    ) => {
        $crate::wire::states! {
            $(#[$attribute])*
            pub enum $name { $($(#[$variant_attribute])* $variant = $word),+ }
        }

        impl From<$wire> for $name {
            fn from(wire: $wire) -> Self {
                type Wire = $wire;
                match wire {
                    Wire::Unspecified => Self::Unknown,
                    $(Wire::$variant => Self::$variant),+
                }
            }
        }

        impl From<$name> for $wire {
            fn from(state: $name) -> Self {
                match state {
                    $name::Unknown => Self::Unspecified,
                    $($name::$variant => Self::$variant),+
                }
            }
        }
    };
    (
        $(#[$attribute:meta])*
        pub enum $name:ident { $($(#[$variant_attribute:meta])* $variant:ident = $word:literal),+ $(,)? }
    ) => {
        comity_core::words! {
            $(#[$attribute])*
            pub enum $name { $($(#[$variant_attribute])* $variant = $word),+ } else Unknown = "unspecified"
        }

        impl $name {
            pub fn from_word(word: &str) -> Self {
                word.parse().unwrap_or(Self::Unknown)
            }
        }
    };
}
pub(crate) use states;

/// Parses a field of an answer.
pub(crate) fn parse<T: FromStr>(field: &'static str, text: &str) -> Result<T, CallError> {
    text.parse().map_err(|_| CallError::InvalidAnswer { field })
}

/// Like [`parse`], but an empty field is `None`.
pub(crate) fn parse_optional<T: FromStr>(field: &'static str, text: &str) -> Result<Option<T>, CallError> {
    (!text.is_empty()).then(|| parse(field, text)).transpose()
}

/// Like [`parse`], for a repeated field.
pub(crate) fn parse_all<T: FromStr>(field: &'static str, texts: &[String]) -> Result<Vec<T>, CallError> {
    texts.iter().map(|text| parse(field, text)).collect()
}

/// Serializes a value as its text, and `None` as `""`.
pub fn or_empty<T: Display, S: Serializer>(value: &Option<T>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&text_or_empty(value.as_ref()))
}

pub fn text_or_empty(value: Option<impl Display>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

/// The word for an enum value in documents: `PROPOSAL_STATE_DRAFT` becomes `draft`.
pub fn lower(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).trim_start_matches('_').to_ascii_lowercase()
}

/// A document as JSON. `None` if it is empty. Text that is not JSON is kept as a string, so that nothing is hidden.
pub fn document_json(document: &[u8]) -> Option<Value> {
    if document.is_empty() {
        return None;
    }
    let text = || Value::String(String::from_utf8_lossy(document).into_owned());
    Some(serde_json::from_slice(document).unwrap_or_else(|_| text()))
}

pub fn instant(at: Option<&prost_types::Timestamp>) -> Option<Timestamp> {
    at.and_then(|at| Timestamp::new(at.seconds, at.nanos).ok())
}

pub(crate) fn effective_time(from: v1::EffectiveTime) -> EffectiveTime {
    match instant(from.time.as_ref()) {
        Some(at) => EffectiveTime::At(comity_core::Timestamp::from_jiff(at)),
        None if from.is_on_readmission => EffectiveTime::OnReadmission,
        None => EffectiveTime::Now,
    }
}

pub fn to_wire(at: Timestamp) -> prost_types::Timestamp {
    prost_types::Timestamp { seconds: at.as_second(), nanos: at.subsec_nanosecond() }
}

pub(crate) const fn choice_to_proto(choice: Choice) -> v1::Choice {
    match choice {
        Choice::Yes => v1::Choice::Yes,
        Choice::No => v1::Choice::No,
        Choice::Abstain => v1::Choice::Abstain,
    }
}

/// The number of an item of a set. One that is too large stays too large.
pub(crate) fn item_number(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_enum_values_become_words() {
        assert_eq!(lower("PROPOSAL_STATE_DRAFT", "PROPOSAL_STATE"), "draft");
        assert_eq!(document_json(b"{\"a\":1}"), Some(serde_json::json!({ "a": 1 })));
        assert_eq!(document_json(b"{"), Some(serde_json::json!("{")));
        assert_eq!(document_json(b""), None);
    }

    #[test]
    fn an_invalid_instant_is_none() {
        let broken = prost_types::Timestamp { seconds: i64::MAX, nanos: -1 };
        assert_eq!((instant(Some(&broken)), instant(None)), (None, None));
    }
}
