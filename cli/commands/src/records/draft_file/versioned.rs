//! A document that says which version it was taken from, so that putting it back cannot undo a later change.
//!
//! In YAML and JSON that is the field `version`. In Cedar and TOML it is a comment. The node never gets either.

use std::fmt;
use std::marker::PhantomData;

use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{self, DeserializeSeed, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

const FIELD: &str = "version";
const COMMENT: &str = "comity: replaces version ";

/// A document with one more field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct VersionedDocument<T, V> {
    /// `None` if the file names none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<V>,
    #[serde(flatten)]
    pub document: T,
}

/// Adds the version to a text whose comments begin with `mark`. As the last line, it changes no line number.
pub(crate) fn with_version_line(text: &str, mark: &str, version: impl fmt::Display) -> String {
    let end = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    format!("{text}{end}{mark} {COMMENT}{version}\n")
}

/// Takes out what [`with_version_line`] added, wherever it stands now.
pub(crate) fn without_version_line(text: &str, mark: &str) -> VersionedDocument<String, u64> {
    let (mut version, mut document) = (None, String::with_capacity(text.len()));
    for line in text.split_inclusive('\n') {
        let comment = line.trim().strip_prefix(mark).map(str::trim_start);
        match comment.and_then(|comment| comment.strip_prefix(COMMENT)?.parse().ok()) {
            Some(number) => version = Some(number),
            None => document.push_str(line),
        }
    }
    VersionedDocument { version, document }
}

// `#[serde(flatten)]` would accept unknown fields, and lose the lines and paths in errors.
impl<'de, T: Deserialize<'de>, V: Deserialize<'de>> Deserialize<'de> for VersionedDocument<T, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_struct("Versioned", &[], Whole(PhantomData))
    }
}

struct Whole<T, V>(PhantomData<(T, V)>);

impl<'de, T: Deserialize<'de>, V: Deserialize<'de>> Visitor<'de> for Whole<T, V> {
    type Value = VersionedDocument<T, V>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("fields with values")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Self::Value, A::Error> {
        let mut version = None;
        let document = T::deserialize(MapAccessDeserializer::new(OtherFields { fields, version: &mut version }))?;
        Ok(VersionedDocument { version, document })
    }
}

/// Keeps the version, and passes the other fields on.
struct OtherFields<'a, A, V> {
    fields: A,
    version: &'a mut Option<V>,
}

impl<'de, A: MapAccess<'de>, V: Deserialize<'de>> MapAccess<'de> for OtherFields<'_, A, V> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, mut seed: K) -> Result<Option<K::Value>, A::Error> {
        loop {
            match self.fields.next_key_seed(KeyReader(seed))? {
                None => return Ok(None),
                Some(Key::Other(key)) => return Ok(Some(key)),
                Some(Key::Version(_)) if self.version.is_some() => return Err(de::Error::duplicate_field(FIELD)),
                Some(Key::Version(unused)) => (*self.version, seed) = (Some(self.fields.next_value()?), unused),
            }
        }
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, A::Error> {
        self.fields.next_value_seed(seed)
    }
}

struct KeyReader<K>(K);

enum Key<K, T> {
    /// With the document's reader of keys, which was not used.
    Version(K),
    Other(T),
}

impl<'de, K: DeserializeSeed<'de>> DeserializeSeed<'de> for KeyReader<K> {
    type Value = Key<K, K::Value>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_identifier(self)
    }
}

impl<'de, K: DeserializeSeed<'de>> Visitor<'de> for KeyReader<K> {
    type Value = Key<K, K::Value>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the name of a field")
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<Self::Value, E> {
        if name == FIELD {
            Ok(Key::Version(self.0))
        } else {
            self.0.deserialize(StrDeserializer::new(name)).map(Key::Other)
        }
    }
}
