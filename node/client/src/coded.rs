//! A message of the node, as a code and as English text.

use comity_core::values::code::{Code, RawCode};
use comity_proto::v1;
use serde::{Serialize, Serializer};

/// A message of the node. It is serialized as its English text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coded<T> {
    /// `None` if the node sent no code, or one that this client does not know. Then show `english`.
    pub code: Option<T>,
    pub english: String,
}

impl<T: Code> Coded<T> {
    pub(crate) fn read(code: Option<v1::Code>, english: String) -> Self {
        let raw = code.map(|code| RawCode { code: code.code, arguments: code.arguments });
        Self { code: raw.and_then(|raw| T::from_raw(&raw)), english }
    }
}

impl<T> Serialize for Coded<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.english)
    }
}
