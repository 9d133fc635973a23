//! Markings: how secret a record is, and which parties it may be released to.
//!
//! A marking only restricts. [`Marking::combine`] gives a marking that is at least as strict as both.

pub mod equivalence;
pub(crate) mod tier;

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub use self::tier::{InvalidTier, Tier};
use crate::members::member::MemberId;
use crate::values::violation::{FieldProblem, Violations};

/// A restriction on what a receiver may do with a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Caveat {
    /// No onward release without the originator's consent.
    Orcon,
}

impl Caveat {
    /// The name in documents and policies.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Orcon => "orcon",
        }
    }
}

/// Whether the record may be used in legal proceedings, the least strict first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Handling {
    /// It may.
    Free,
    /// It may, with the originator's consent.
    WithConsent,
    /// It may not.
    Never,
}

impl Handling {
    /// The name in documents and policies.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Free => "free",
            Self::WithConsent => "with_consent",
            Self::Never => "never",
        }
    }
}

/// The name of a group of people who need to know a record: 1 to 32 of `A-Z`, `0-9`, `-`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Compartment(String);

impl Compartment {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The text is not a compartment.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a compartment is 1 to 32 of A-Z, 0-9 and `-`")]
pub struct InvalidCompartment;

impl FromStr for Compartment {
    type Err = InvalidCompartment;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let fits = (1..=32).contains(&text.len())
            && text.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit() || b == b'-');
        if fits { Ok(Self(text.to_owned())) } else { Err(InvalidCompartment) }
    }
}

impl Serialize for Compartment {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Compartment {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

/// The restrictions on a record. Every record has a marking.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Marking {
    pub tier: Tier,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub caveats: BTreeSet<Caveat>,
    /// The parties that it may be released to. If empty, it stays with the originator.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub releasable_to: BTreeSet<MemberId>,
    /// A reader must belong to all of them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub compartments: BTreeSet<Compartment>,
    /// If absent, `with_consent`.
    #[serde(default = "Marking::default_handling")]
    pub handling: Handling,
    /// The classification on the originator's own document, in its own words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub national: Option<String>,
}

impl Marking {
    /// The most compartments, and the most parties, in one marking.
    pub const MAX_ITEMS: usize = 64;
    /// The longest national classification.
    pub const NATIONAL_MAX_CHARS: usize = 200;

    fn default_handling() -> Handling {
        Handling::WithConsent
    }

    /// A marking of this tier that allows no release.
    pub fn originator_only(tier: Tier) -> Self {
        Self {
            tier,
            caveats: BTreeSet::new(),
            releasable_to: BTreeSet::new(),
            compartments: BTreeSet::new(),
            handling: Handling::WithConsent,
            national: None,
        }
    }

    /// The least strict marking that is at least as strict as both: the higher tier, all caveats and compartments, the parties that both
    /// allow, the stricter handling. The national classification stays if only one marking has one, or if both are equal.
    #[must_use]
    pub fn combine(&self, other: &Self) -> Self {
        let national = match (&self.national, &other.national) {
            (Some(a), Some(b)) if a != b => None,
            (a, b) => a.clone().or_else(|| b.clone()),
        };
        Self {
            tier: self.tier.max(other.tier),
            caveats: &self.caveats | &other.caveats,
            releasable_to: &self.releasable_to & &other.releasable_to,
            compartments: &self.compartments | &other.compartments,
            handling: self.handling.max(other.handling),
            national,
        }
    }

    /// Whether some people who are cleared for `other` are not cleared for this marking.
    pub fn is_more_secret_than(&self, other: &Self) -> bool {
        self.tier > other.tier || !self.compartments.is_subset(&other.compartments)
    }

    /// Whether this marking is at least as strict as `other` in every respect.
    pub fn is_at_least(&self, other: &Self) -> bool {
        self.tier >= other.tier
            && self.caveats.is_superset(&other.caveats)
            && self.releasable_to.is_subset(&other.releasable_to)
            && self.compartments.is_superset(&other.compartments)
            && self.handling >= other.handling
    }

    /// Whether it is at least as strict as `other` in every respect, and stricter in one.
    pub fn is_stricter_than(&self, other: &Self) -> bool {
        self.is_at_least(other) && !other.is_at_least(self)
    }

    /// Whether it is `other`, at most with more parties in `releasable_to`. Every decision to share still holds then.
    pub fn only_adds_parties_to(&self, other: &Self) -> bool {
        let with_same_parties = Self { releasable_to: other.releasable_to.clone(), ..self.clone() };
        with_same_parties == *other && self.releasable_to.is_superset(&other.releasable_to)
    }

    /// Whether it is at most restricted, without caveats or compartments.
    pub fn is_routine(&self) -> bool {
        self.tier <= Tier::Restricted && self.caveats.is_empty() && self.compartments.is_empty()
    }

    /// Whether a record goes into a dossier only if a person names it.
    pub fn needs_naming_in_dossier(&self) -> bool {
        self.caveats.contains(&Caveat::Orcon) || self.handling == Handling::Never
    }

    /// Checks the limits that the types do not ensure.
    pub fn check(&self, field: &str, violations: &mut Violations) {
        if self.releasable_to.len() > Self::MAX_ITEMS {
            violations.push(
                format!("{field}.releasable_to"),
                FieldProblem::TooMany { max: Self::MAX_ITEMS }
                    .explained(format!("more than {} parties", Self::MAX_ITEMS)),
            );
        }
        if self.compartments.len() > Self::MAX_ITEMS {
            violations.push(
                format!("{field}.compartments"),
                FieldProblem::TooMany { max: Self::MAX_ITEMS }
                    .explained(format!("more than {} compartments", Self::MAX_ITEMS)),
            );
        }
        if self.national.as_ref().is_some_and(|n| n.chars().count() > Self::NATIONAL_MAX_CHARS) {
            violations.push(format!("{field}.national"), FieldProblem::TooLong { max: Self::NATIONAL_MAX_CHARS });
        }
    }
}

/// The marking on one line, as on documents: `CONFIDENTIAL//ORCON//TIGER//REL TO DE, GB`.
impl fmt::Display for Marking {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.tier.as_str().replace('_', " ").to_ascii_uppercase())?;
        for caveat in &self.caveats {
            write!(f, "//{}", caveat.as_str().to_ascii_uppercase())?;
        }
        for compartment in &self.compartments {
            write!(f, "//{}", compartment.as_str())?;
        }
        if !self.releasable_to.is_empty() {
            let parties: Vec<&str> = self.releasable_to.iter().map(MemberId::as_str).collect();
            write!(f, "//REL TO {}", parties.join(", "))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn marking() -> impl Strategy<Value = Marking> {
        let parties = ["FR", "DE", "CA", "AU"];
        (0..6_usize, any::<bool>(), proptest::sample::subsequence(parties.to_vec(), 0..4), 0..3_usize, 0..3_usize)
            .prop_map(|(tier, orcon, parties, compartments, handling)| Marking {
                tier: Tier::ALL[tier],
                caveats: orcon.then_some(Caveat::Orcon).into_iter().collect(),
                releasable_to: parties.iter().map(|p| p.parse().unwrap()).collect(),
                compartments: (0..compartments).map(|n| format!("C{n}").parse().unwrap()).collect(),
                handling: [Handling::Free, Handling::WithConsent, Handling::Never][handling],
                national: None,
            })
    }

    proptest! {
        #[test]
        fn combining_gives_the_least_upper_bound(a in marking(), b in marking(), c in marking()) {
            let ab = a.combine(&b);
            prop_assert!(ab.is_at_least(&a) && ab.is_at_least(&b));
            prop_assert_eq!(&ab, &b.combine(&a));
            prop_assert_eq!(ab.combine(&c), a.combine(&b.combine(&c)));
            prop_assert_eq!(&a.combine(&a), &a);
            if c.is_at_least(&a) && c.is_at_least(&b) {
                prop_assert!(c.is_at_least(&ab), "the least upper bound");
            }
        }

        #[test]
        fn survives_json(a in marking()) {
            let bytes = crate::values::canonical::to_vec(&a);
            prop_assert_eq!(crate::values::canonical::from_slice::<Marking>(&bytes).unwrap(), a);
        }
    }

    #[test]
    fn a_marking_is_written_as_on_documents() {
        let marking: Marking = crate::values::canonical::from_slice(
            br#"{"tier":"top_secret","caveats":["orcon"],"compartments":["TIGER"],"releasable_to":["DE","AU"]}"#,
        )
        .unwrap();
        assert_eq!(marking.to_string(), "TOP SECRET//ORCON//TIGER//REL TO AU, DE");
    }
}
