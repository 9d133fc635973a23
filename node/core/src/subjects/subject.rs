//! Subjects: the people, organisations, ships, aircraft and government bodies that designations are about. The terms are those of
//! FollowTheMoney if it has them.

pub(crate) mod country;
pub mod country_names;
mod nationality;
mod shared_numbers;
mod slug;
mod source_record;
mod text;
mod typed_country;
pub mod typed_number;

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub use self::country::{CountryCode, InvalidCountry, country_codes, is_country_code};
pub use self::shared_numbers::{FALSE_SCHEME, NOTED_SCHEME, is_filler, is_rounded};
pub use self::slug::{InvalidSlug, Slug};
pub use self::source_record::{InvalidSourceRecord, SourceRecord};
pub(crate) use self::text::{check_prose, check_text};
use self::text::{optional, short};
pub use self::typed_country::state_name;
use crate::values::edtf::{DateRange, PartialDate};
use crate::values::violation::{FieldProblem, Violations};

/// The kind of subject. In FollowTheMoney, this is the schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SubjectKind {
    Person,
    /// A company or another organisation.
    Organization,
    /// A ship.
    Vessel,
    Aircraft,
    /// A government body.
    PublicBody,
}

impl std::str::FromStr for SubjectKind {
    type Err = serde::de::value::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::deserialize(serde::de::value::StrDeserializer::new(text))
    }
}

impl SubjectKind {
    /// The text in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Person => "person",
            Self::Organization => "organization",
            Self::Vessel => "vessel",
            Self::Aircraft => "aircraft",
            Self::PublicBody => "public_body",
        }
    }
}

/// The kinds of names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum NameKind {
    /// The name that the subject is listed under. There is exactly one.
    Primary,
    /// Also known as.
    Alias,
    /// Formerly known as.
    Former,
    /// Now known as.
    Current,
}

/// How useful a name is for screening.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum NameQuality {
    /// Matches must be examined.
    #[default]
    Strong,
    /// Too general for screening, so only a hint. OFAC calls it a "weak a.k.a.", and the UN "low quality".
    Weak,
}

/// A name in one script.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Name {
    /// The complete name, as the source writes it.
    pub full: String,
    #[serde(default = "Name::default_kind")]
    pub kind: NameKind,
    #[serde(default)]
    pub quality: NameQuality,
    /// ISO 15924, such as `Arab`, `Cyrl`, `Latn`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub script: Option<Script>,
    /// BCP 47, such as `ar`, `fr`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<Slug>,
}

impl Name {
    pub const MAX_CHARS: usize = 500;

    fn default_kind() -> NameKind {
        NameKind::Alias
    }
}

/// ISO 15924.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Script(String);

/// A text is not a script code.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected an ISO 15924 script code such as Arab, Cyrl or Latn")]
pub struct InvalidScript;

impl FromStr for Script {
    type Err = InvalidScript;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let fits = text.len() == 4
            && text.bytes().next().is_some_and(|b| b.is_ascii_uppercase())
            && text.bytes().skip(1).all(|b| b.is_ascii_lowercase());
        if fits { Ok(Self(text.to_owned())) } else { Err(InvalidScript) }
    }
}

impl fmt::Display for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl Serialize for Script {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Script {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

/// A number or code that an authority uses for the subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Identifier {
    /// `passport`, `national_id`, `tax_id`, `registration_number`, `imo_number`, `digital_currency_address`, …
    pub kind: Slug,
    /// As the source writes it.
    pub value: String,
    /// The issuing country.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<CountryCode>,
    /// Further details about the kind: the currency of an address (`XBT`), or the register of a number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scheme: Option<String>,
}

impl Identifier {
    /// Whether it is a forged document. Its number may belong to somebody else.
    pub fn is_forged(&self) -> bool {
        self.scheme.as_deref() == Some(FALSE_SCHEME)
    }

    /// The form for comparisons: only letters and digits, in capitals, so that `N 002/345-a` and `N002345A` are equal.
    pub fn normal_form(&self) -> String {
        self.value.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_uppercase).collect()
    }
}

/// The place where the subject lives, works or is registered. It has at least one part.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Address {
    /// Street, building or post-office box.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub street: Option<String>,
    /// As the source writes it. It has the region and the postal code if the source does not separate them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub city: Option<String>,
    /// Province, governorate or state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub postal_code: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<CountryCode>,
    /// A remark by the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remark: Option<String>,
}

impl Address {
    /// The address in one line, without the remark.
    pub fn one_line(&self) -> String {
        let parts =
            [&self.street, &self.city, &self.region, &self.postal_code].into_iter().flatten().map(String::as_str);
        parts.chain(self.country.map(CountryCode::as_str)).collect::<Vec<_>>().join(", ")
    }
}

/// A telephone number, an e-mail address or a web site of the subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Contact {
    /// `phone`, `email`, `website`.
    pub kind: Slug,
    /// As the source writes it.
    pub value: String,
}

/// A sanctions programme of an authority, such as `NPWMD` of `US-OFAC`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Programme {
    pub authority: String,
    /// The code or the title of the programme.
    pub code: String,
}

/// A link to another subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// `linked_to`, `owned_by`, `acts_for`, …
    pub relation: Slug,
    /// The name of the other subject.
    pub name: String,
    /// The other subject's record in an official list, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<SourceRecord>,
    /// When the relation began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<PartialDate>,
    /// When it ended. Without this, it is not known whether it has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<PartialDate>,
}

/// Details that only ships and aircraft have.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Craft {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call_sign: Option<String>,
    /// As the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub craft_type: Option<String>,
    /// Deadweight tonnage, as the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tonnage: Option<String>,
    /// Gross registered tonnage, as the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gross_tonnage: Option<String>,
    /// As the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub flag: Option<String>,
    /// As the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Subject {
    pub kind: SubjectKind,
    /// Exactly one name is `primary`.
    #[cfg_attr(test, schemars(length(min = 1)))]
    pub names: Vec<Name>,
    /// Dates of birth or foundation. Sources can give several.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub birth_dates: Vec<DateRange>,
    /// As the source writes them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub birth_places: Vec<String>,
    /// Including citizenships.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nationalities: Vec<CountryCode>,
    /// As the source writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gender: Option<String>,
    /// Titles, ranks and functions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub positions: Vec<String>,
    /// Passports, registrations, …
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub identifiers: Vec<Identifier>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Address>,
    /// Telephone numbers, e-mail addresses and web sites.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contacts: Vec<Contact>,
    /// Sanctions programmes that it is already listed under.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub programmes: Vec<Programme>,
    /// Links to other subjects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<Link>,
    /// Only for ships and aircraft.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub craft: Option<Craft>,
    /// Its records in official lists.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub source_records: Vec<SourceRecord>,
    /// What the source says and no other field contains.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

impl Subject {
    /// The most items in each list of a subject.
    pub const MAX_ITEMS: usize = 500;
    /// The longest short text, such as a part of an address, an identifier or a position.
    pub const TEXT_MAX_CHARS: usize = text::SHORT_MAX_CHARS;
    pub const NOTE_MAX_CHARS: usize = 10_000;

    /// An empty subject, without a name.
    pub fn new(kind: SubjectKind) -> Self {
        Self {
            kind,
            names: Vec::new(),
            birth_dates: Vec::new(),
            birth_places: Vec::new(),
            nationalities: Vec::new(),
            gender: None,
            positions: Vec::new(),
            identifiers: Vec::new(),
            addresses: Vec::new(),
            contacts: Vec::new(),
            programmes: Vec::new(),
            links: Vec::new(),
            craft: None,
            source_records: Vec::new(),
            notes: Vec::new(),
        }
    }

    /// The name that the subject is listed under.
    pub fn primary_name(&self) -> &str {
        self.names.iter().find(|n| n.kind == NameKind::Primary).or(self.names.first()).map_or("", |n| &n.full)
    }

    /// Checks what the types cannot ensure: the limits, and that there is exactly one primary name.
    pub fn check(&self, field: &str, violations: &mut Violations) {
        let primaries = self.names.iter().filter(|n| n.kind == NameKind::Primary).count();
        if primaries != 1 {
            violations.push(
                format!("{field}.names"),
                FieldProblem::OnePrimaryName
                    .explained(format!("{primaries} names are primary: mark exactly one with `kind: primary`")),
            );
        }
        let mut lists = Lists { field, violations };
        lists.check("names", &self.names, |name, at, v| {
            check_text(v, &format!("{at}.full"), &name.full, Name::MAX_CHARS)
        });
        lists.check("birth_dates", &self.birth_dates, |_, _, _| {});
        lists.check("birth_places", &self.birth_places, |text, at, v| short(text, at, v));
        lists.check("nationalities", &self.nationalities, |_, _, _| {});
        lists.check("positions", &self.positions, |text, at, v| short(text, at, v));
        lists.check("identifiers", &self.identifiers, |identifier, at, v| {
            short(&identifier.value, &format!("{at}.value"), v);
            optional(identifier.scheme.as_ref(), &format!("{at}.scheme"), v);
        });
        lists.check("addresses", &self.addresses, check_address);
        lists.check("contacts", &self.contacts, |contact, at, v| short(&contact.value, &format!("{at}.value"), v));
        lists.check("programmes", &self.programmes, |programme, at, v| {
            short(&programme.authority, &format!("{at}.authority"), v);
            short(&programme.code, &format!("{at}.code"), v);
        });
        lists.check("links", &self.links, |link, at, v| {
            short(&link.name, &format!("{at}.name"), v);
            optional(link.record.as_ref().map(|r| &r.id), &format!("{at}.record.id"), v);
            if let Some((from, until)) = link.from.zip(link.until).filter(|(from, until)| until.is_earlier(*from)) {
                let problem = FieldProblem::DateBefore { date: until.to_string(), earliest: from.to_string() };
                v.push(
                    format!("{at}.until"),
                    problem.explained(format!("{until} is before the link began, in {from}")),
                );
            }
        });
        lists.check("source_records", &self.source_records, |record, at, v| short(&record.id, &format!("{at}.id"), v));
        lists.check("notes", &self.notes, |note, at, v| check_prose(v, at, note, Self::NOTE_MAX_CHARS));
        optional(self.gender.as_ref(), &format!("{field}.gender"), violations);
        if let Some(craft) = &self.craft {
            for (part, text) in [
                ("call_sign", &craft.call_sign),
                ("craft_type", &craft.craft_type),
                ("tonnage", &craft.tonnage),
                ("gross_tonnage", &craft.gross_tonnage),
                ("flag", &craft.flag),
                ("owner", &craft.owner),
            ] {
                optional(text.as_ref(), &format!("{field}.craft.{part}"), violations);
            }
        }
    }
}

/// The code `male`, `female` or `other`, for a gender as official lists write it.
///
/// INVARIANT: published files follow from this, so another spelling needs a new edition.
pub fn gender_code(written: &str) -> Option<&'static str> {
    match written.to_ascii_lowercase().as_str() {
        "male" | "m" => Some("male"),
        "female" | "f" => Some("female"),
        "other" => Some("other"),
        _ => None,
    }
}

struct Lists<'a> {
    field: &'a str,
    violations: &'a mut Violations,
}

impl Lists<'_> {
    fn check<T>(&mut self, name: &str, items: &[T], each: impl Fn(&T, &str, &mut Violations)) {
        if items.len() > Subject::MAX_ITEMS {
            let problem = format!("{} items: at most {}", items.len(), Subject::MAX_ITEMS);
            self.violations.push(
                format!("{}.{name}", self.field),
                FieldProblem::TooMany { max: Subject::MAX_ITEMS }.explained(problem),
            );
        }
        for (i, item) in items.iter().take(Subject::MAX_ITEMS).enumerate() {
            each(item, &format!("{}.{name}[{i}]", self.field), self.violations);
        }
    }
}

fn check_address(address: &Address, at: &str, violations: &mut Violations) {
    let parts = [
        ("street", &address.street),
        ("city", &address.city),
        ("region", &address.region),
        ("postal_code", &address.postal_code),
        ("remark", &address.remark),
    ];
    if parts.iter().all(|(_, text)| text.is_none()) && address.country.is_none() {
        violations.push(
            at,
            FieldProblem::Empty
                .explained("the address is empty: give street, city, region, postal_code or country, or leave it out"),
        );
    }
    for (part, text) in parts {
        optional(text.as_ref(), &format!("{at}.{part}"), violations);
    }
}
