//! What a column of a bank's file can contain, and the headers that it usually has.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_import::spreadsheet::{ColumnField, Field};
use serde::{Deserialize, Serialize};

/// Several columns can have the same field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CustomerField {
    /// The bank's own number, which is only repeated in the answer.
    Id,
    Name,
    GivenNames,
    FamilyName,
    Aliases,
    Kind,
    BirthDate,
    Country,
    Identifier,
    Ignore,
}

impl CustomerField {
    /// The text in a map.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Id => "id",
            Self::Name => "name",
            Self::GivenNames => "given_names",
            Self::FamilyName => "family_name",
            Self::Aliases => "aliases",
            Self::Kind => "kind",
            Self::BirthDate => "birth_date",
            Self::Country => "country",
            Self::Identifier => "identifier",
            Self::Ignore => "ignore",
        }
    }
}

/// Each field, the fields of a coalition's spreadsheet whose headers mean it, and the headers that only banks use.
const HEADERS: [(CustomerField, &[Field], &str); 9] = [
    (
        CustomerField::Id,
        &[Field::Reference],
        "customer id|customer no|customer number|client id|client no|client number|kundennummer",
    ),
    (CustomerField::Name, &[Field::Name], "customer name|client name|account holder|legal name"),
    (CustomerField::GivenNames, &[Field::GivenNames], ""),
    (CustomerField::FamilyName, &[Field::FamilyName], ""),
    (CustomerField::Aliases, &[Field::Aliases], "trading name|former name"),
    (CustomerField::Kind, &[Field::Kind], "customer type|client type"),
    (CustomerField::BirthDate, &[Field::BirthDates], "birthday"),
    (CustomerField::Country, &[Field::Country, Field::Nationalities], "country code|country of residence"),
    (
        CustomerField::Identifier,
        &[Field::Passports, Field::NationalIds, Field::RegistrationNumbers, Field::ImoNumber],
        "identifier|identifiers|document number|tax id|lei",
    ),
];

impl ColumnField for CustomerField {
    const IGNORE: Self = Self::Ignore;

    fn of_header(header: &str) -> Option<Self> {
        let usual = Field::of_header(header);
        let is_meant =
            |fields: &[Field], own| usual.is_some_and(|it| fields.contains(&it)) || Self::is_among(header, own);
        HEADERS.iter().find(|(_, fields, own)| is_meant(fields, own)).map(|(field, ..)| *field)
    }
}
