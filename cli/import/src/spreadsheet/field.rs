//! What a column can contain, and the headers that people usually give it.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::HashMap;
use std::fmt;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::layout::normalise_column_name;

/// The fields of one kind of spreadsheet.
pub trait ColumnField: Copy + PartialEq {
    /// For a column that is not read.
    const IGNORE: Self;

    /// The field that a header usually means.
    fn of_header(header: &str) -> Option<Self>;
}

/// A header as it is compared. Letter case and punctuation do not matter, nor the end of `Name(s)`.
pub fn header_key(header: &str) -> String {
    normalise_column_name(&header.replace("(s)", ""))
}

/// What a column contains. Several columns can have the same field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Field {
    /// The coalition's own id of the subject. It only tells rows apart.
    Reference,
    Kind,
    Name,
    GivenNames,
    FamilyName,
    Aliases,
    BirthDates,
    BirthPlaces,
    Nationalities,
    Gender,
    Positions,
    Passports,
    NationalIds,
    RegistrationNumbers,
    ImoNumber,
    Address,
    City,
    /// The country of the address.
    Country,
    /// It is published.
    StatementOfCase,
    Involvement,
    Measures,
    /// It is never published, so it takes the notes and comments, which may be internal.
    Assessment,
    Sources,
    /// The column is not read.
    Ignore,
}

impl Field {
    pub const ALL: [Self; 24] = [
        Self::Reference,
        Self::Kind,
        Self::Name,
        Self::GivenNames,
        Self::FamilyName,
        Self::Aliases,
        Self::BirthDates,
        Self::BirthPlaces,
        Self::Nationalities,
        Self::Gender,
        Self::Positions,
        Self::Passports,
        Self::NationalIds,
        Self::RegistrationNumbers,
        Self::ImoNumber,
        Self::Address,
        Self::City,
        Self::Country,
        Self::StatementOfCase,
        Self::Involvement,
        Self::Measures,
        Self::Assessment,
        Self::Sources,
        Self::Ignore,
    ];

    /// The text in a map.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Reference => "reference",
            Self::Kind => "kind",
            Self::Name => "name",
            Self::GivenNames => "given_names",
            Self::FamilyName => "family_name",
            Self::Aliases => "aliases",
            Self::BirthDates => "birth_dates",
            Self::BirthPlaces => "birth_places",
            Self::Nationalities => "nationalities",
            Self::Gender => "gender",
            Self::Positions => "positions",
            Self::Passports => "passports",
            Self::NationalIds => "national_ids",
            Self::RegistrationNumbers => "registration_numbers",
            Self::ImoNumber => "imo_number",
            Self::Address => "address",
            Self::City => "city",
            Self::Country => "country",
            Self::StatementOfCase => "statement_of_case",
            Self::Involvement => "involvement",
            Self::Measures => "measures",
            Self::Assessment => "assessment",
            Self::Sources => "sources",
            Self::Ignore => "ignore",
        }
    }

    /// The headers other than its own name, separated by `|`.
    const fn usual_headers(self) -> &'static str {
        match self {
            Self::Reference => "id|ref|ref no|reference number|unique id|our reference|référence",
            Self::Kind => {
                "type|entity type|subject type|group type|kind of subject|individual or entity|\
                 nature|art"
            }
            Self::Name => {
                "full name|primary name|name of individual or entity|entity name|subject|target|\
                 nom|nom complet"
            }
            Self::GivenNames => {
                "given name|first name|first names|forename|forenames|middle name|middle names|\
                 prénom|prénoms|vorname"
            }
            Self::FamilyName => "last name|surname|nom de famille|nachname",
            Self::Aliases => {
                "alias|aka|akas|also known as|other names|name in original script|\
                 original script|arabic name|name in arabic|autres noms"
            }
            Self::BirthDates => {
                "birth date|date of birth|dates of birth|dob|born|year of birth|\
                 date de naissance|geburtsdatum"
            }
            Self::BirthPlaces => "birth place|place of birth|pob|lieu de naissance|geburtsort",
            Self::Nationalities => "nationality|citizenship|citizenships|nationalité|staatsangehörigkeit",
            Self::Gender => "sex|sexe|geschlecht",
            Self::Positions => "position|function|title|rank|role|job title|fonction|funktion",
            Self::Passports => "passport|passport no|passport number|passeport",
            Self::NationalIds => "national id|national id no|national id number|national identification number",
            Self::RegistrationNumbers => "registration number|registration no|company number",
            Self::ImoNumber => "imo|imo no",
            Self::Address => "addresses|street|adresse|anschrift",
            Self::City => "town|ville|stadt",
            Self::Country => "pays|land",
            Self::StatementOfCase => {
                "statement|statement of reasons|reasons|reason|reasons for listing|\
                 reason for listing|grounds|justification|motifs|exposé des motifs|begründung"
            }
            Self::Involvement => "implication",
            Self::Measures => "measure|sanctions|mesures",
            Self::Assessment => {
                "notes|note|comments|comment|remarks|internal notes|remarques|commentaires|\
                 bemerkungen"
            }
            Self::Sources => "source|quellen",
            Self::Ignore => "",
        }
    }
}

impl ColumnField for Field {
    const IGNORE: Self = Self::Ignore;

    fn of_header(header: &str) -> Option<Self> {
        static BY_KEY: LazyLock<HashMap<String, Field>> = LazyLock::new(|| {
            let headers =
                |field: Field| [field.as_str()].into_iter().chain(field.usual_headers().split_terminator('|'));
            Field::ALL.into_iter().flat_map(|field| headers(field).map(move |it| (header_key(it), field))).collect()
        });
        // `Alias 2` is an alias.
        BY_KEY.get(header_key(header).trim_end_matches(|c: char| c.is_ascii_digit())).copied()
    }
}

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
