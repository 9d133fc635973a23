//! SPIFFE ids of nodes and people: `spiffe://fr.comity.example/operator/desk-7`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The role of a certificate's holder. Each certificate has one role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    Node,
    /// Drafts, shares, tables and votes. Another person must approve each of these.
    Operator,
    /// Approves the actions of operators.
    Approver,
    /// Writes the policies for partners.
    Policy,
    /// Reads and verifies the access log, but nothing else.
    Auditor,
    /// Administers the node.
    Admin,
}

impl Role {
    /// In the order of the tables in the documentation.
    pub const ALL: [Self; 6] = [Self::Node, Self::Operator, Self::Approver, Self::Policy, Self::Auditor, Self::Admin];

    /// The part of the SPIFFE id's path.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Operator => "operator",
            Self::Approver => "approver",
            Self::Policy => "policy",
            Self::Auditor => "auditor",
            Self::Admin => "admin",
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a [`SpiffeId`], [`TrustDomain`] or [`Role`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidSpiffeId {
    #[error("a SPIFFE id begins with spiffe://")]
    Scheme,
    #[error("trust domain: expected 1 to 100 of a-z, 0-9, `.`, `-`, `_`")]
    TrustDomain,
    #[error("path: expected /ROLE/NAME, such as /operator/desk-7")]
    Path,
    #[error("role: expected node, operator, approver, policy, auditor or admin")]
    Role,
    #[error("name: expected 1 to 64 of a-z, 0-9, `-`, `_`, `.`, beginning with a letter or digit")]
    Name,
}

impl FromStr for Role {
    type Err = InvalidSpiffeId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|role| role.as_str() == text).ok_or(InvalidSpiffeId::Role)
    }
}

impl Serialize for Role {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.serialize_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for Role {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

/// The trust domain of a member (SPIFFE-ID, section 2.1). Each member has its own.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TrustDomain(String);

impl TrustDomain {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for TrustDomain {
    type Err = InvalidSpiffeId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let fits = (1..=100).contains(&text.len())
            && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b".-_".contains(&b));
        if fits { Ok(Self(text.to_owned())) } else { Err(InvalidSpiffeId::TrustDomain) }
    }
}

impl fmt::Display for TrustDomain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl Serialize for TrustDomain {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for TrustDomain {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

/// The identity in a certificate: trust domain, role and name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SpiffeId {
    trust_domain: TrustDomain,
    role: Role,
    name: String,
}

impl SpiffeId {
    pub const NAME_MAX_CHARS: usize = 64;

    /// Checks the name.
    pub fn new(trust_domain: TrustDomain, role: Role, name: &str) -> Result<Self, InvalidSpiffeId> {
        let fits = (1..=Self::NAME_MAX_CHARS).contains(&name.len())
            && name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b".-_".contains(&b))
            && name.bytes().next().is_some_and(|b| b.is_ascii_alphanumeric());
        if !fits {
            return Err(InvalidSpiffeId::Name);
        }
        Ok(Self { trust_domain, role, name: name.to_owned() })
    }

    pub fn trust_domain(&self) -> &TrustDomain {
        &self.trust_domain
    }

    pub fn role(&self) -> Role {
        self.role
    }

    /// Unique within the trust domain and the role.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether both certificates belong to the same person. People have the same name in each of their roles, so `operator/desk-7` and
    /// `approver/desk-7` are one person.
    pub fn is_same_person(&self, other: &Self) -> bool {
        self.trust_domain == other.trust_domain && self.name == other.name
    }
}

impl FromStr for SpiffeId {
    type Err = InvalidSpiffeId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let rest = text.strip_prefix("spiffe://").ok_or(InvalidSpiffeId::Scheme)?;
        let (domain, path) = rest.split_once('/').ok_or(InvalidSpiffeId::Path)?;
        let (role, name) = path.split_once('/').ok_or(InvalidSpiffeId::Path)?;
        Self::new(domain.parse()?, role.parse()?, name)
    }
}

impl fmt::Display for SpiffeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "spiffe://{}/{}/{}", self.trust_domain, self.role, self.name)
    }
}

impl Serialize for SpiffeId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for SpiffeId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_that_is_parsed_and_printed_is_the_same() {
        for text in ["spiffe://fr.comity.example/node/paris-1", "spiffe://fr.comity.example/operator/desk-7"] {
            assert_eq!(text.parse::<SpiffeId>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn other_forms_are_refused() {
        for bad in [
            "https://fr.comity.example/node/a",
            "spiffe://fr.comity.example/node",
            "spiffe://fr.comity.example/node/",
            "spiffe://fr.comity.example/node/a/b",
            "spiffe://fr.comity.example/king/a",
            "spiffe://FR.comity.example/node/a",
            "spiffe:///node/a",
            "spiffe://fr.comity.example:443/node/a",
            "spiffe://u@fr.comity.example/node/a",
            "spiffe://fr.comity.example/node/a?x=1",
            "spiffe://fr.comity.example/node/..",
            "spiffe://fr.comity.example/node/%61",
        ] {
            assert!(bad.parse::<SpiffeId>().is_err(), "{bad}");
        }
    }

    #[test]
    fn the_role_does_not_make_another_person() {
        let operator: SpiffeId = "spiffe://fr.comity.example/operator/desk-7".parse().unwrap();
        let approver: SpiffeId = "spiffe://fr.comity.example/approver/desk-7".parse().unwrap();
        let other: SpiffeId = "spiffe://de.comity.example/approver/desk-7".parse().unwrap();
        assert!(operator.is_same_person(&approver));
        assert!(!operator.is_same_person(&other));
    }
}
