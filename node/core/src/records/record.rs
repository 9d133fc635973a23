//! Records: everything that a member can share with another.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::members::member::MemberId;
use crate::records::record_kinds::record_kinds;
use crate::values::canonical::parse_str;

macro_rules! record_kind {
    ($($(#[$what:meta])* $kind:ident, $name:literal, $letter:literal, $document:ty, $read:ty;)+) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum RecordKind {
            $($(#[$what])* $kind,)+
        }

        impl RecordKind {
            pub const ALL: [Self; [$($name),+].len()] = [$(Self::$kind),+];

            /// The text in documents and policies.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)+
                }
            }

            /// The letter in ids.
            const fn letter(self) -> &'static str {
                match self {
                    $(Self::$kind => $letter,)+
                }
            }
        }
    };
}
record_kinds!(record_kind);

impl RecordKind {
    /// The kinds that ids, policies and the `discover` view tell apart.
    pub const BASE: [Self; 7] =
        [Self::Proposal, Self::Opinion, Self::Incident, Self::Evidence, Self::Request, Self::Grant, Self::Recall];

    /// The kind whose letter it has in ids, and as which policies decide it.
    ///
    /// INVARIANT: no letter is ever added. So every node and client can read every id, and a retraction or recall reaches a partner
    /// of any version.
    #[must_use]
    pub fn base(self) -> Self {
        Self::BASE.into_iter().find(|base| base.letter() == self.letter()).unwrap_or(self)
    }
}

impl fmt::Display for RecordKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a kind of record.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected {}", one_of_all())]
pub struct InvalidRecordKind;

/// All kinds in a sentence: `a, b or c`.
fn one_of_all() -> String {
    let names = RecordKind::ALL.map(RecordKind::as_str);
    let (last, others) = names.split_last().unwrap_or((&"", &[]));
    format!("{} or {last}", others.join(", "))
}

impl FromStr for RecordKind {
    type Err = InvalidRecordKind;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == text).ok_or(InvalidRecordKind)
    }
}

/// The id of a record, unique in the federation: `FR-P-8K3M9QXT2V4N6R7W`. The letter is that of its base kind. The last part has 80 random
/// bits in Crockford's base 32, so that nobody can count records by their ids.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RecordId {
    originator: MemberId,
    kind: RecordKind,
    random: [u8; 10],
}

impl RecordId {
    /// `random` must be new random bytes.
    pub fn new(originator: MemberId, kind: RecordKind, random: [u8; 10]) -> Self {
        Self { originator, kind: kind.base(), random }
    }

    /// The member that the record belongs to.
    pub fn originator(&self) -> MemberId {
        self.originator
    }

    /// The base kind. The document knows the exact one.
    pub fn kind(&self) -> RecordKind {
        self.kind
    }
}

/// A text is not a record id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a record id such as FR-P-8K3M9QXT2V4N6R7W")]
pub struct InvalidRecordId;

/// The digits of Crockford's base 32.
pub(crate) const CROCKFORD: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/// The value of each digit. 32 for other characters.
#[allow(clippy::indexing_slicing, reason = "evaluated at compile time, where nothing else can be used")]
const VALUES: [u8; 128] = {
    let (mut values, mut value) = ([32; 128], 0);
    while value < 32 {
        values[CROCKFORD[value] as usize] = value as u8;
        value += 1;
    }
    values
};

impl FromStr for RecordId {
    type Err = InvalidRecordId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut parts = text.split('-');
        let (Some(originator), Some(letter), Some(digits), None) =
            (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(InvalidRecordId);
        };
        let kind = RecordKind::BASE.into_iter().find(|kind| kind.letter() == letter).ok_or(InvalidRecordId)?;
        if digits.len() != 16 {
            return Err(InvalidRecordId);
        }
        let mut bits: u128 = 0;
        for digit in digits.bytes() {
            let value = VALUES.get(usize::from(digit)).filter(|value| **value < 32).ok_or(InvalidRecordId)?;
            bits = (bits << 5) | u128::from(*value);
        }
        let mut random = [0; 10];
        for (to, from) in random.iter_mut().zip(bits.to_be_bytes().into_iter().skip(6)) {
            *to = from;
        }
        Ok(Self { originator: originator.parse().map_err(|_| InvalidRecordId)?, kind, random })
    }
}

impl fmt::Display for RecordId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bits = self.random.iter().fold(0_u128, |bits, byte| (bits << 8) | u128::from(*byte));
        let mut text = String::with_capacity(32);
        text.extend([self.originator.as_str(), "-", self.kind.letter(), "-"]);
        text.extend(
            (0..16).rev().filter_map(|i| CROCKFORD.get((bits >> (5 * i)) as usize & 31)).map(|c| char::from(*c)),
        );
        f.pad(&text)
    }
}

impl Serialize for RecordId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for RecordId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        parse_str(d)
    }
}

/// The id of a version: 16 random bytes, so that nobody can count versions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct VersionId([u8; 16]);

impl VersionId {
    /// `random` must be new random bytes.
    pub const fn new(random: [u8; 16]) -> Self {
        Self(random)
    }
}

/// A text is not a version id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a version id: 32 lower-case hexadecimal digits")]
pub struct InvalidVersionId;

impl FromStr for VersionId {
    type Err = InvalidVersionId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut out = [0; 16];
        if text.bytes().any(|b| b.is_ascii_uppercase()) {
            return Err(InvalidVersionId);
        }
        hex::decode_to_slice(text, &mut out).map_err(|_| InvalidVersionId)?;
        Ok(Self(out))
    }
}

impl fmt::Display for VersionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        crate::values::canonical::write_hex(&self.0, &mut [0; 32], f)
    }
}

impl Serialize for VersionId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for VersionId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        parse_str(d)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn every_kind_has_a_letter_that_released_versions_read() {
        assert_eq!(RecordKind::BASE.map(RecordKind::letter).concat(), "POIEQGR");
        assert!(RecordKind::ALL.iter().all(|kind| RecordKind::BASE.contains(&kind.base())));
    }

    proptest! {
        #[test]
        fn an_id_that_is_printed_and_parsed_is_the_same(kind in 0..RecordKind::ALL.len(), random in any::<[u8; 10]>(), version in any::<[u8; 16]>()) {
            let id = RecordId::new("FR".parse().unwrap(), RecordKind::ALL[kind], random);
            prop_assert_eq!(id.to_string().parse::<RecordId>().unwrap(), id);
            let version = VersionId::new(version);
            prop_assert_eq!(version.to_string().parse::<VersionId>().unwrap(), version);
        }

        #[test]
        fn no_text_causes_a_panic(text in "\\PC{0,40}") {
            let _ = text.parse::<RecordId>();
        }
    }
}
