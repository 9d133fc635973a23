//! What a column of a bank's file can contain.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use serde::{Deserialize, Serialize};

/// Several columns can have the same field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CustomerField {
    /// The bank's own number, which is repeated in the answer.
    Id,
    /// It is repeated in the same way, but different payments can have the reference `RENT`. No map has it.
    Reference,
    Name,
    GivenNames,
    FamilyName,
    Aliases,
    Kind,
    BirthDate,
    Country,
    Identifier,
    /// The bank account of a party, by which that party is recognised in another payment.
    Account,
    /// Any text in which names may stand, such as the reference of a payment.
    Text,
    /// It is searched, but a dismissal of the row's other hits outlasts its changes. Only a map can say so.
    Varies,
    /// It is not searched. Only a map can say so.
    Ignore,
}

impl CustomerField {
    /// The words of a map.
    pub(crate) const ALL: [Self; 13] = [
        Self::Id,
        Self::Name,
        Self::GivenNames,
        Self::FamilyName,
        Self::Aliases,
        Self::Kind,
        Self::BirthDate,
        Self::Country,
        Self::Identifier,
        Self::Account,
        Self::Text,
        Self::Varies,
        Self::Ignore,
    ];

    /// Whether it is a party's name, or a part of it.
    pub(crate) fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::GivenNames | Self::FamilyName)
    }

    /// Whether the answer repeats it as its `id`.
    pub(crate) fn is_id(self) -> bool {
        matches!(self, Self::Id | Self::Reference)
    }

    /// Whether it says how a column is treated, and not what the column has.
    pub(crate) fn is_only_for_maps(self) -> bool {
        matches!(self, Self::Varies | Self::Ignore)
    }

    /// The text in a map.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Id => "id",
            Self::Reference => "reference",
            Self::Name => "name",
            Self::GivenNames => "given_names",
            Self::FamilyName => "family_name",
            Self::Aliases => "aliases",
            Self::Kind => "kind",
            Self::BirthDate => "birth_date",
            Self::Country => "country",
            Self::Identifier => "identifier",
            Self::Account => "account",
            Self::Text => "text",
            Self::Varies => "varies",
            Self::Ignore => "ignore",
        }
    }

    /// As a report names it.
    pub(crate) fn in_words(self) -> String {
        match self {
            Self::BirthDate => "date of birth".to_owned(),
            other => other.as_str().replace('_', " "),
        }
    }
}
