//! The evidence that records are about the same subject.

use std::fmt;

use crate::subjects::subject::{CountryCode, Identifier, SourceRecord, SubjectKind, is_filler, is_rounded};

/// Evidence about two or more records.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Join {
    pub because: Reason,
    /// The records, sorted by list and id.
    pub records: Vec<SourceRecord>,
}

/// The kinds of evidence, the strongest first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Reason {
    /// A person's decision, with the reason.
    Decided(String),
    /// The members agreed on an entry that names the other records.
    Agreed(SourceRecord),
    /// The records are this record or refer to it.
    Refer(SourceRecord),
    /// The records have the same number, which only one subject has.
    Number(UniqueNumber),
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Decided(because) => write!(f, "a person decided so: {because}"),
            Self::Agreed(entry) => write!(f, "the agreed entry {} names them", entry.id),
            Self::Refer(record) => write!(f, "the authorities refer to {record}"),
            Self::Number(number) => write!(f, "they have the same {number}"),
        }
    }
}

/// A number that an issuer gives to only one subject, in its normal form.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UniqueNumber {
    kind: &'static str,
    value: String,
    /// The country of the issuer. `None` if the number is unique in the whole world, or if the list does not say.
    country: Option<CountryCode>,
}

/// Kinds of numbers that are unique in the whole world.
const WORLDWIDE: &[&str] = &["imo_number", "imo_company_number", "lei", "digital_currency_address"];

/// Kinds of numbers that are unique in the issuing country.
const NATIONAL: &[&str] =
    &["passport", "national_id", "social_security_number", "registration_number", "tax_id", "vat_number"];

impl UniqueNumber {
    /// Shorter numbers are often equal by chance, or come from different registers of the same country.
    const MIN_CHARS: usize = 5;

    /// The number of a subject's own, true document. `None` if other subjects often have the same number.
    pub(super) fn of(identifier: &Identifier, holder: SubjectKind) -> Option<Self> {
        let number = Self::read(identifier).filter(|_| !identifier.is_forged() && !names_shared_code(identifier));
        number.filter(|number| !number.has_form_of_shared_code(holder))
    }

    pub(super) fn value(&self) -> &str {
        &self.value
    }

    /// The number of a document that its list calls forged.
    pub(super) fn forged(identifier: &Identifier) -> Option<Self> {
        Self::read(identifier).filter(|_| identifier.is_forged())
    }

    fn read(identifier: &Identifier) -> Option<Self> {
        let kinds = WORLDWIDE.iter().chain(NATIONAL);
        let kind = kinds.copied().find(|kind| *kind == identifier.kind.as_str())?;
        let value = identifier.normal_form();
        // Some lists write the name of the register before the number.
        let value = value.strip_prefix("IMO").filter(|_| kind.starts_with("imo")).map(str::to_owned).unwrap_or(value);
        // Zeros, or a word for "unknown", are not a number.
        let says_something = value.chars().any(|c| c.is_ascii_digit() && c != '0');
        let country = identifier.country.filter(|_| NATIONAL.contains(&kind));
        let is_long_enough = value.chars().count() >= Self::MIN_CHARS;
        let written = identifier.value.as_str();
        let is_anybodys = is_filler(written) || is_rounded(written) || ends_in_zeros(&value);
        (is_long_enough && says_something && !is_anybodys).then_some(Self { kind, value, country })
    }

    /// Lists give Russia's shared codes as tax or registration numbers, often without their names. A company's own numbers have 8 (OKPO),
    /// 10 or 12 (INN), or 13 or 15 digits (OGRN). KPP and BIK have 9, OKTMO and OKATO up to 11, OKOGU 7 and OKOPF 5.
    fn has_form_of_shared_code(&self, holder: SubjectKind) -> bool {
        let is_of_business = match holder {
            SubjectKind::Person => matches!(self.kind, "tax_id" | "registration_number"),
            SubjectKind::Organization | SubjectKind::PublicBody => true,
            SubjectKind::Vessel | SubjectKind::Aircraft => false,
        };
        is_of_business && matches!(self.russian_digits(), Some(5 | 7 | 9 | 11))
    }

    fn russian_digits(&self) -> Option<usize> {
        (self.is_of("RU") && self.value.bytes().all(|byte| byte.is_ascii_digit())).then_some(self.value.len())
    }

    fn is_of(&self, country: &str) -> bool {
        self.country.is_some_and(|issuer| issuer.as_str() == country)
    }

    /// Whether different companies can have it, although it can be a company's own. In Russia, 8 digits are a company's OKPO or a
    /// municipality's OKTMO. In Germany, each court numbers its own register.
    pub(super) fn may_be_shared(&self) -> bool {
        self.russian_digits() == Some(8) || (self.is_of("DE") && self.kind == "registration_number")
    }

    /// Whether a record of this kind can have the number as its own. Lists give a company the number of its ship, and the reverse.
    pub(super) fn is_for(&self, holder: SubjectKind) -> bool {
        match self.kind {
            "imo_number" => holder == SubjectKind::Vessel,
            "registration_number" => true,
            _ => !is_craft(holder),
        }
    }

    /// Whether these are two different numbers that seem to be from the same register of companies.
    pub(super) fn excludes(&self, other: &Self) -> bool {
        let form = |number: &Self| (number.kind, number.country, number.value.len());
        self.is_certain() && self.kind != "digital_currency_address" && form(self) == form(other) && self != other
    }

    /// Whether the list has enough information to be sure that an equal number is the same.
    pub(super) fn is_certain(&self) -> bool {
        self.country.is_some() || WORLDWIDE.contains(&self.kind)
    }

    /// The kind and the value, without the issuer.
    pub(super) fn without_country(&self) -> (&str, &str) {
        (self.kind, &self.value)
    }

    /// Whether they can be the same number, according to the lists.
    pub(super) fn may_be(&self, other: &Self) -> bool {
        let issuers_agree = self.country.is_none() || other.country.is_none() || self.country == other.country;
        self.without_country() == other.without_country() && issuers_agree
    }
}

impl fmt::Display for UniqueNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind.replace('_', " "), self.value)?;
        self.country.map_or(Ok(()), |country| write!(f, " ({country})"))
    }
}

pub(super) fn is_craft(kind: SubjectKind) -> bool {
    matches!(kind, SubjectKind::Vessel | SubjectKind::Aircraft)
}

/// Whether the scheme, or a label in the number, names a code of a tax office, a place, a legal form or a branch of business.
fn names_shared_code(identifier: &Identifier) -> bool {
    #[rustfmt::skip]
    const CODES: &[&str] = &[
        "KPP", "OKTMO", "OKATO", "OKOGU", "OKOPF", "OKFS", "OKVED", "KOATUU",
        "КПП", "ОКТМО", "ОКАТО", "ОКОГУ", "ОКОПФ", "ОКФС", "ОКВЭД", "КОАТУУ",
    ];
    let words =
        identifier.scheme.iter().chain([&identifier.value]).flat_map(|text| text.split(|c: char| !c.is_alphabetic()));
    // A longer one has a company's own number in it: `INN/KPP`.
    const DIGITS_MAX: usize = 11;
    identifier.value.bytes().filter(u8::is_ascii_digit).count() <= DIGITS_MAX
        && words.filter(|word| !word.is_empty()).any(|word| CODES.contains(&word.to_uppercase().as_str()))
}

/// Whether a spreadsheet has replaced the last digits with zeros: `287000000000` for `2.87E+11`, or `110101196103071000` for a number of
/// 18 digits, of which it keeps 15. Then different numbers become equal.
fn ends_in_zeros(value: &str) -> bool {
    const CHARS_MIN: usize = 9;
    const ZEROS: usize = 6;
    const KEPT: usize = 15;
    const DROPPED_MIN: usize = 2;
    let is_number = value.len() >= CHARS_MIN && value.bytes().all(|byte| byte.is_ascii_digit());
    let known = value.trim_end_matches('0').len();
    is_number && (value.len() - known >= ZEROS || (known <= KEPT && value.len() >= KEPT + DROPPED_MIN))
}
