//! Messages as a stable code with named arguments. A node sends these, and each client chooses the words in its own language.

use std::collections::BTreeMap;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An enum whose variants are codes and whose fields are their arguments. `codes!` implements it.
pub trait Code: Sized {
    /// Every code of the enum.
    const CODES: &'static [&'static str];

    /// In `UPPER_SNAKE_CASE`. A released code never changes.
    fn code(&self) -> &'static str;

    fn to_raw(&self) -> RawCode;

    /// `None` if the code is unknown, or an argument is missing or invalid. Unknown arguments are ignored.
    fn from_raw(raw: &RawCode) -> Option<Self>;
}

/// A code as it is sent or stored. An argument that is not a string is written as JSON, and one that is `None` is left out.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RawCode {
    pub code: String,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub arguments: BTreeMap<String, String>,
}

impl RawCode {
    pub fn new(code: impl Into<String>) -> Self {
        Self { code: code.into(), arguments: BTreeMap::new() }
    }

    #[must_use]
    pub fn with(mut self, name: &str, value: &dyn ToArgument) -> Self {
        self.arguments.extend(value.to_argument().map(|text| (name.to_owned(), text)));
        self
    }

    /// `None` if the argument is invalid, or if it is missing and `T` is not an `Option`.
    pub fn argument<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        let Some(text) = self.arguments.get(name) else { return T::deserialize(Value::Null).ok() };
        T::deserialize(Value::from(text.as_str())).ok().or_else(|| serde_json::from_str(text).ok())
    }
}

/// A value that can be the argument of a code.
pub trait ToArgument {
    fn to_argument(&self) -> Option<String>;
}

impl<T: Serialize> ToArgument for T {
    fn to_argument(&self) -> Option<String> {
        match serde_json::to_value(self).ok()? {
            Value::Null => None,
            Value::String(text) => Some(text),
            other => Some(other.to_string()),
        }
    }
}

/// Defines an enum that implements [`Code`]. A field can have any type that serde writes and reads. Attributes are passed on, so that
/// `thiserror` can write the English text.
///
/// ```text
/// codes! {
///     #[derive(thiserror::Error)]
///     pub enum FieldProblem {
///         #[error("is empty")]
///         Empty = "EMPTY",
///         #[error("longer than {max} characters")]
///         TooLong = "TOO_LONG" { max: usize },
///     }
/// }
/// ```
macro_rules! codes {
    (
        $(#[$attribute:meta])*
        $visibility:vis enum $name:ident {
            $(
                $(#[$variant_attribute:meta])*
                $variant:ident = $code:literal $({ $($(#[$field_attribute:meta])* $field:ident: $kind:ty),+ $(,)? })?
            ),+ $(,)?
        }
    ) => {
        #[derive(Debug, Clone, PartialEq, Eq)]
        #[allow(missing_docs, reason = "a name that says everything needs no comment")]
        $(#[$attribute])*
        $visibility enum $name {
            $($(#[$variant_attribute])* $variant $({ $($(#[$field_attribute])* $field: $kind),+ })?),+
        }

        impl $crate::values::code::Code for $name {
            const CODES: &'static [&'static str] = &[$($code),+];

            fn code(&self) -> &'static str {
                match self {
                    $(Self::$variant { .. } => $code),+
                }
            }

            fn to_raw(&self) -> $crate::values::code::RawCode {
                match self {
                    $(Self::$variant $({ $($field),+ })? => {
                        $crate::values::code::RawCode::new($code)$($(.with(stringify!($field), $field))+)?
                    })+
                }
            }

            fn from_raw(raw: &$crate::values::code::RawCode) -> Option<Self> {
                match raw.code.as_str() {
                    $($code => Some(Self::$variant $({ $($field: raw.argument(stringify!($field))?),+ })?),)+
                    _ => None,
                }
            }
        }
    };
}
pub(crate) use codes;

/// Lets serde write and read an enum of [`codes!`] as its [`RawCode`].
macro_rules! serialized_as_raw {
    ($name:ident) => {
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serde::Serialize::serialize(&$crate::values::code::Code::to_raw(self), serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let raw = serde::Deserialize::deserialize(deserializer)?;
                $crate::values::code::Code::from_raw(&raw).ok_or_else(|| serde::de::Error::custom("unknown code"))
            }
        }
    };
}
pub(crate) use serialized_as_raw;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::MemberId;

    codes! {
        enum Example {
            Plain = "PLAIN",
            Full = "FULL" { name: String, count: u64, parties: Vec<MemberId>, note: Option<String> },
        }
    }

    fn full(name: &str, note: Option<&str>) -> Example {
        let parties = vec!["DE".parse().unwrap(), "FR".parse().unwrap()];
        Example::Full { name: name.to_owned(), count: 3, parties, note: note.map(str::to_owned) }
    }

    #[test]
    fn a_code_is_read_as_it_was_written() {
        for example in [Example::Plain, full("DOE", None), full("12", Some("null")), full("\"", Some(""))] {
            assert_eq!(Example::from_raw(&example.to_raw()), Some(example));
        }
        assert_eq!(
            serde_json::to_string(&full("DOE", None).to_raw()).unwrap(),
            r#"{"code":"FULL","arguments":{"count":"3","name":"DOE","parties":"[\"DE\",\"FR\"]"}}"#
        );
        assert_eq!((Example::CODES, Example::Plain.code()), (["PLAIN", "FULL"].as_slice(), "PLAIN"));
    }

    #[test]
    fn a_newer_argument_is_ignored_and_a_newer_code_is_unknown() {
        assert_eq!(Example::from_raw(&RawCode::new("PLAIN").with("newer", &1)), Some(Example::Plain));
        assert_eq!(Example::from_raw(&RawCode::new("NEWER")), None);
        assert_eq!(Example::from_raw(&RawCode::new("FULL")), None);
        assert_eq!(Example::from_raw(&full("DOE", None).to_raw().with("count", &"many")), None);
    }
}
