//! What a column of a bank's file can contain, and the headers that it usually has.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::HashMap;
use std::sync::LazyLock;

use comity_import::spreadsheet::{ColumnField as _, Field, header_key};
use serde::{Deserialize, Serialize};

/// No header that is known is longer.
pub(crate) const HEADER_MAX_BYTES: usize = 80;

/// Several columns can have the same field.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CustomerField {
    /// The bank's own number, which is only repeated in the answer.
    Id,
    /// It is repeated in the same way, but it identifies nobody: different payments can have the reference `RENT`.
    /// No map has it.
    Reference,
    /// A party's own number, in a table whose rows may be that party's payments. It identifies the party, but nobody
    /// else whom the row names. No map has it.
    PartyNumber,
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
    Ignore,
}

impl CustomerField {
    pub(crate) const ALL: [Self; 12] = [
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
        Self::Ignore,
    ];

    /// Whether it is a party's name, or a part of it.
    pub(crate) fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::GivenNames | Self::FamilyName)
    }

    /// Whether the answer repeats it as its `id`.
    pub(crate) fn is_id(self) -> bool {
        matches!(self, Self::Id | Self::Reference | Self::PartyNumber)
    }

    /// The text in a map.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Id => "id",
            Self::Reference => "reference",
            Self::PartyNumber => "party_number",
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
            Self::Ignore => "ignore",
        }
    }
}

/// Each field, the fields of a coalition's spreadsheet whose headers mean it, and the headers that only banks use.
const HEADERS: [(CustomerField, &[Field], &str); 11] = [
    (
        CustomerField::Id,
        &[],
        "id|unique id|customer id|customer no|customer number|client id|client no|client number|kundennummer",
    ),
    (CustomerField::Reference, &[Field::Reference], ""),
    (CustomerField::Name, &[Field::Name], "customer name|client name|legal name"),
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
    (
        CustomerField::Text,
        &[],
        "text|payment text|payment reference|payment details|remittance information|narrative|verwendungszweck",
    ),
];

/// Whether a header says that its column has a surname which a person had before.
pub(crate) fn is_former_surname(header: &str) -> bool {
    const FORMER: &str = "former|maiden|birth|prev|prior|old|geburts|mädchen|früher|naissance|jeunefille";
    let key = header_key(header);
    let has = |words: &str| words.split('|').any(|word| key.replace("holder", "").contains(word));
    key == "née" || (has(FORMER) && has("name|nom") && !has("mother|mutter|mère"))
}

/// Each way to split a header such as `Guarantor Last Name 2` or `Prénom du conjoint` into whose name it is, and which
/// part. There can be several, because `First Name (Spouse)` also begins with `First Names`.
pub(crate) fn as_name_part(header: &str) -> Vec<(String, CustomerField)> {
    let (digits, letters): (String, String) = header_key(header).chars().partition(char::is_ascii_digit);
    let part_of = |key: &str| match key {
        "first" | "given" | "fname" | "firstnm" => Some(CustomerField::GivenNames),
        "last" | "family" | "lname" | "lastnm" => Some(CustomerField::FamilyName),
        _ => of_key(key).filter(|field| field.is_name()),
    };
    halves(&letters).filter_map(|(whose, part)| part_of(part).map(|part| (format!("{whose}{digits}"), part))).collect()
}

/// Whether a header begins or ends with words that are a header for names by themselves.
pub(crate) fn has_word_for_name(header: &str) -> bool {
    let letters = header_key(header).replace(|c: char| c.is_ascii_digit(), "");
    let is_ambiguous = |part: &str| matches!(part, "first" | "given" | "middle" | "last" | "family");
    halves(&letters).any(|(_, part)| !is_ambiguous(part) && of_key(part).is_some_and(CustomerField::is_name))
}

/// Each way to split a key in two, in both orders.
fn halves(key: &str) -> impl Iterator<Item = (&str, &str)> {
    let halves = key.char_indices().take(HEADER_MAX_BYTES).map(|(at, _)| key.split_at(at));
    halves.flat_map(|(first, second)| [(first, second), (second, first)])
}

/// The words of a header in lower case, also those of `shipName` and `SHIP_NAME`.
pub(crate) fn header_words(header: &str) -> Vec<String> {
    let characters: Vec<char> = header.chars().take(HEADER_MAX_BYTES).collect();
    let is_one_word =
        |a: &char, b: &char| a.is_alphabetic() && b.is_alphabetic() && !(a.is_lowercase() && b.is_uppercase());
    let runs = characters.chunk_by(is_one_word).map(|run| run.iter().collect::<String>().to_lowercase());
    runs.filter(|run| run.starts_with(char::is_alphabetic)).collect()
}

/// The field of a header, given as its [`header_key`].
pub(crate) fn of_key(key: &str) -> Option<CustomerField> {
    static OWN: LazyLock<HashMap<String, CustomerField>> = LazyLock::new(|| {
        let own =
            HEADERS.iter().flat_map(|(field, _, own)| own.split_terminator('|').map(|it| (header_key(it), *field)));
        own.collect()
    });
    let usual = || Field::of_header(key).and_then(|it| HEADERS.iter().find(|(_, fields, _)| fields.contains(&it)));
    OWN.get(key.trim_end_matches(|c: char| c.is_ascii_digit())).copied().or_else(|| usual().map(|(field, ..)| *field))
}
