//! The JSON of signed documents. It is read strictly and written compactly.
//!
//! Signed documents are I-JSON (RFC 7493): no floats, no duplicate names, no integer above 2^53 - 1, and no unknown fields. The signature
//! covers the exact bytes. Documents are never encoded again to check them.

mod place;
mod strict;

use std::fmt;
use std::marker::PhantomData;
use std::str::FromStr;

use serde::de::{DeserializeOwned, Error as _, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use self::place::{Place, Tracker};
pub use self::strict::MAX_INTEGER;
use self::strict::Strict;

/// Bytes are not the expected document.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}: {problem}")]
pub struct InvalidJson {
    /// Such as `subject.names[0].script`, or `document` for the whole.
    pub path: String,
    /// The problem, and what was expected.
    pub problem: String,
}

/// Reads a document. Its types must have `deny_unknown_fields`. serde refuses duplicate fields.
///
/// # Errors
/// The field and the problem.
pub fn from_slice<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, InvalidJson> {
    // The place of a problem is found in a second pass, because keeping track of it takes as long as reading.
    read(bytes, Tracker(None)).or_else(|_| {
        let place = Place::default();
        let value = read(bytes, Tracker(Some(&place)));
        value.map_err(|error| InvalidJson { path: place.into_path(), problem: error.to_string() })
    })
}

#[inline(never)]
fn read<T: DeserializeOwned>(bytes: &[u8], tracker: Tracker<'_>) -> Result<T, serde_json::Error> {
    let mut json = serde_json::Deserializer::from_slice(bytes);
    let value = T::deserialize(Strict(&mut json, tracker))?;
    json.end()?;
    Ok(value)
}

/// Writes a document compactly. Fields have the order of their declaration.
pub fn to_vec<T: Serialize>(value: &T) -> Vec<u8> {
    to_vec_expecting(value, 128)
}

/// As [`to_vec`], with memory for so many bytes from the beginning.
pub(crate) fn to_vec_expecting<T: Serialize>(value: &T, capacity_bytes: usize) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(capacity_bytes);
    // INVARIANT: this cannot fail, because documents have no maps with keys other than strings, and no serializers that can fail.
    serde_json::to_writer(&mut bytes, value).map(|()| bytes).unwrap_or_default()
}

/// Deserializes with [`FromStr`], so that a parsed value is always valid.
///
/// # Errors
/// The parser's message.
pub fn parse_str<'de, D, T>(deserializer: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: FromStr,
    T::Err: fmt::Display,
{
    struct Parse<T>(PhantomData<T>);
    impl<T: FromStr> Visitor<'_> for Parse<T>
    where
        T::Err: fmt::Display,
    {
        type Value = T;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a string")
        }

        fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<T, E> {
            text.parse().map_err(E::custom)
        }
    }
    deserializer.deserialize_str(Parse(PhantomData))
}

/// 32 bytes. The text form is 64 lower-case hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hex32(pub [u8; 32]);

impl fmt::Display for Hex32 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_hex(&self.0, &mut [0; 64], f)
    }
}

/// Writes bytes as lower-case hexadecimal digits. `digits` must be twice as long.
pub(crate) fn write_hex(bytes: &[u8], digits: &mut [u8], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    hex::encode_to_slice(bytes, digits).map_err(|_| fmt::Error)?;
    f.pad(std::str::from_utf8(digits).map_err(|_| fmt::Error)?)
}

impl fmt::Debug for Hex32 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl FromStr for Hex32 {
    type Err = InvalidHex;

    fn from_str(text: &str) -> Result<Self, InvalidHex> {
        let mut out = [0; 32];
        if text.bytes().any(|b| b.is_ascii_uppercase()) || hex::decode_to_slice(text, &mut out).is_err() {
            return Err(InvalidHex);
        }
        Ok(Self(out))
    }
}

/// A text is not 64 lower-case hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected 64 lower-case hexadecimal digits")]
pub struct InvalidHex;

impl Serialize for Hex32 {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Hex32 {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        parse_str(d)
    }
}

/// An integer up to 2^53 - 1, which every JSON reader can represent exactly.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct SafeInt(u64);

impl SafeInt {
    /// `None` if the value is too large.
    pub fn new(value: u64) -> Option<Self> {
        (value <= MAX_INTEGER).then_some(Self(value))
    }

    pub fn get(self) -> u64 {
        self.0
    }
}

impl<'de> Deserialize<'de> for SafeInt {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        let value = u64::deserialize(d)?;
        Self::new(value).ok_or_else(|| D::Error::custom(format!("{value} is above 2^53 - 1")))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Doc {
        #[allow(dead_code)]
        count: SafeInt,
        #[allow(dead_code)]
        inner: Option<Box<Doc>>,
    }

    #[test]
    fn invalid_i_json_is_refused() {
        assert!(from_slice::<Doc>(br#"{"count":1}"#).is_ok());
        for (bad, path) in [
            (&br#"{"count":1,"count":1}"#[..], "document"),
            (br#"{"count":1.0}"#, "count"),
            (br#"{"count":9007199254740992}"#, "count"),
            (br#"{"count":-1}"#, "count"),
            (br#"{"count":1,"inner":{"count":1,"x":2}}"#, "inner"),
            (br#"{"count":1} {"#, "document"),
            (br#"{"count":1,"inner":{"count":"a"}}"#, "inner.count"),
            (br#"[1]"#, "document"),
            (br#"{"count":1,"inner":[1]}"#, "inner"),
        ] {
            let error = from_slice::<Doc>(bad).unwrap_err();
            assert!(error.path.starts_with(path), "{error}");
        }
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Plain {
        items: Vec<Kind>,
        number: i64,
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    enum Kind {
        Unit,
        New(u64),
        Tuple(u64, String),
        Struct { size: u64 },
        Maybe(Option<Box<Plain>>),
    }

    #[test]
    fn the_rules_apply_to_every_type_at_any_depth() {
        let plain = Plain { items: vec![], number: -3 };
        let good = Plain {
            items: vec![
                Kind::Unit,
                Kind::New(1),
                Kind::Tuple(2, "x".into()),
                Kind::Struct { size: MAX_INTEGER },
                Kind::Maybe(Some(Box::new(plain))),
                Kind::Maybe(None),
            ],
            number: -(MAX_INTEGER as i64),
        };
        assert_eq!(from_slice::<Plain>(&to_vec(&good)).unwrap(), good);
        for bad in [
            r#"{"items":[],"number":9007199254740992}"#,
            r#"{"items":[],"number":-9007199254740992}"#,
            r#"{"items":[],"number":1e3}"#,
            r#"{"items":[],"number":-0}"#,
            r#"{"items":[{"New":9007199254740992}],"number":1}"#,
            r#"{"items":[{"Struct":[1]}],"number":1}"#,
            r#"{"items":[{"Struct":{"size":1,"size":1}}],"number":1}"#,
            r#"{"items":[{"Maybe":[[],1]}],"number":1}"#,
            r#"{"items":[{"Maybe":{"items":[{"New":9007199254740992}],"number":1}}],"number":1}"#,
            r#"{"items":[{"New":1,"New":1}],"number":1}"#,
            r#"[[],1]"#,
        ] {
            assert!(from_slice::<Plain>(bad.as_bytes()).is_err(), "{bad}");
        }
    }

    /// Changes each byte of a good document in several ways.
    fn assert_places_are_those_of_the_library<T: DeserializeOwned>(good: &[u8]) {
        let others: [&[u8]; 9] = [b"", b"x", b"\"", b"[", b"}", b"\\n", b"1.5", b"null,\"a\":", b"9007199254740992"];
        assert!(from_slice::<T>(good).is_ok());
        let mut problems = 0;
        for (at, other) in (0..good.len()).flat_map(|at| others.map(|other| (at, other))) {
            let bytes = [&good[..at], other, &good[at + 1..]].concat();
            let mut json = serde_json::Deserializer::from_slice(&bytes);
            let expected = match serde_path_to_error::deserialize::<_, T>(Strict(&mut json, Tracker(None))) {
                Ok(_) => json.end().err().map(|error| (".".to_owned(), error.to_string())),
                Err(error) => Some((error.path().to_string(), error.inner().to_string())),
            };
            let expected = expected.map(|(path, problem)| InvalidJson {
                path: if matches!(path.as_str(), "" | "." | "?") { "document".to_owned() } else { path },
                problem,
            });
            problems += usize::from(expected.is_some());
            assert_eq!(from_slice::<T>(&bytes).err(), expected, "{}", String::from_utf8_lossy(&bytes));
        }
        assert!(problems > 4 * good.len(), "{problems}");
    }

    #[test]
    fn a_problem_has_the_place_that_serde_path_to_error_finds() {
        assert_places_are_those_of_the_library::<crate::records::proposal::Proposal>(
            crate::hostile_tests::PROPOSAL.as_bytes(),
        );
        assert_places_are_those_of_the_library::<Plain>(
            br#"{"items":["Unit",{"Unit":null},{"New":1},{"Tuple":[2,"x"]},{"Struct":{"size":3}},{"Maybe":{"items":["Unit"],"number":1}}],"number":-3}"#,
        );
        type Keyed = (BTreeMap<u64, Vec<bool>>, BTreeMap<crate::MemberId, String>);
        assert_places_are_those_of_the_library::<Keyed>(br#"[{"1":[true],"20":[]},{"FR":"a","DE":"b"}]"#);
    }

    /// The library has `?` for such a key.
    #[test]
    fn a_key_that_is_a_variant_is_named() {
        let path = |json: &str| from_slice::<BTreeMap<crate::Tier, i64>>(json.as_bytes()).unwrap_err().path;
        assert_eq!(path(r#"{"public":1,"sekret":2}"#), "sekret");
        assert_eq!(path(r#"{"public":1,"secret":true}"#), "secret");
    }
}
