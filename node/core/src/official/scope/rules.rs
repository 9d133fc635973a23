//! The rules of a scope, and their text form.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::subjects::subject::{Programme, SourceRecord};
use crate::values::edtf::DateRange;

/// A rule that includes subjects. In its text form it has exactly one of `programme`, `legal_basis`, `text`, `linked_to` and `record`.
/// `listed` can go with `programme`, and `steps` with `linked_to`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Rule", into = "Rule")]
pub struct Include {
    pub concern: Concern,
    pub because: String,
}

/// The subjects that a rule includes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Concern {
    /// All subjects under a sanctions programme. The authority `*` stands for any.
    Programme(Programme),
    /// All subjects whose legal act has this text in its title. Upper and lower case are the same.
    LegalBasis(String),
    /// All subjects with a direct link to or from this one, but not the subject itself.
    LinkedTo(SourceRecord),
    /// One subject.
    Record(SourceRecord),
    /// All subjects with one of these spellings, as whole words, in a name, position, note or reason.
    Text(Vec<String>),
    /// All subjects under a programme whose date of listing is in a period.
    Listed(Programme, DateRange),
    /// Like [`Self::LinkedTo`], with links followed for this many steps. They are not followed through an excluded subject.
    LinkedWithin(SourceRecord, u8),
}

impl Concern {
    /// The record that the rule names.
    pub fn record(&self) -> Option<&SourceRecord> {
        match self {
            Self::Record(record) | Self::LinkedTo(record) | Self::LinkedWithin(record, _) => Some(record),
            Self::Programme(_) | Self::LegalBasis(_) | Self::Text(_) | Self::Listed(..) => None,
        }
    }
}

impl fmt::Display for Concern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Programme(programme) => write!(f, "programme {} {}", programme.authority, programme.code),
            Self::LegalBasis(text) => write!(f, "legal_basis {text}"),
            Self::LinkedTo(record) => write!(f, "linked_to {record}"),
            Self::Record(record) => write!(f, "record {record}"),
            Self::Text(spellings) => write!(f, "text {}", spellings.join(" | ")),
            Self::Listed(programme, period) => {
                write!(f, "programme {} {} listed {period}", programme.authority, programme.code)
            }
            Self::LinkedWithin(record, steps) => write!(f, "linked_to {record} steps {steps}"),
        }
    }
}

/// A subject that a person has excluded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Exclude {
    /// Any of its records.
    #[serde(with = "text")]
    pub record: SourceRecord,
    pub because: String,
}

/// The text form of an [`Include`].
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct Rule {
    #[serde(skip_serializing_if = "Option::is_none")]
    programme: Option<Programme>,
    #[serde(skip_serializing_if = "Option::is_none")]
    legal_basis: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    linked_to: Option<Text>,
    #[serde(skip_serializing_if = "Option::is_none")]
    record: Option<Text>,
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<Spellings>,
    #[serde(skip_serializing_if = "Option::is_none")]
    listed: Option<DateRange>,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<u8>,
    because: String,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(untagged, expecting = "expected a text, or a list of its spellings")]
enum Spellings {
    One(String),
    Several(Vec<String>),
}

/// The fields of a rule do not go together.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum InvalidRule {
    #[error("{0} of programme, legal_basis, text, linked_to and record: expected exactly one to a rule")]
    NotOneConcern(usize),
    #[error("`listed` needs `programme` in the same rule")]
    ListedWithoutProgramme,
    #[error("`steps` needs `linked_to` in the same rule")]
    StepsWithoutLink,
}

impl TryFrom<Rule> for Include {
    type Error = InvalidRule;

    fn try_from(written: Rule) -> Result<Self, InvalidRule> {
        let Rule { programme, legal_basis, linked_to, record, text, listed, steps, because } = written;
        if listed.is_some() && programme.is_none() {
            return Err(InvalidRule::ListedWithoutProgramme);
        }
        if steps.is_some() && linked_to.is_none() {
            return Err(InvalidRule::StepsWithoutLink);
        }
        let concerns = [
            programme.map(|programme| match listed {
                Some(period) => Concern::Listed(programme, period),
                None => Concern::Programme(programme),
            }),
            legal_basis.map(Concern::LegalBasis),
            text.map(|spellings| match spellings {
                Spellings::One(spelling) => Concern::Text(vec![spelling]),
                Spellings::Several(spellings) => Concern::Text(spellings),
            }),
            linked_to.map(|Text(record)| match steps {
                None | Some(1) => Concern::LinkedTo(record),
                Some(steps) => Concern::LinkedWithin(record, steps),
            }),
            record.map(|Text(record)| Concern::Record(record)),
        ];
        let mut concerns: Vec<Concern> = concerns.into_iter().flatten().collect();
        match (concerns.pop(), concerns.len()) {
            (Some(concern), 0) => Ok(Self { concern, because }),
            (None, _) => Err(InvalidRule::NotOneConcern(0)),
            (Some(_), others) => Err(InvalidRule::NotOneConcern(others + 1)),
        }
    }
}

impl From<Include> for Rule {
    fn from(Include { concern, because }: Include) -> Self {
        let written = Self { because, ..Self::default() };
        match concern {
            Concern::Programme(programme) => Self { programme: Some(programme), ..written },
            Concern::LegalBasis(text) => Self { legal_basis: Some(text), ..written },
            Concern::LinkedTo(record) => Self { linked_to: Some(Text(record)), ..written },
            Concern::Record(record) => Self { record: Some(Text(record)), ..written },
            Concern::Text(spellings) => Self { text: Some(Spellings::Several(spellings)), ..written },
            Concern::Listed(programme, period) => Self { programme: Some(programme), listed: Some(period), ..written },
            Concern::LinkedWithin(record, steps) => {
                Self { linked_to: Some(Text(record)), steps: Some(steps), ..written }
            }
        }
    }
}

/// The text form of a record: `us-ofac-sdn:9352`.
#[derive(Clone, Serialize, Deserialize)]
struct Text(#[serde(with = "text")] SourceRecord);

mod text {
    use serde::{Deserializer, Serializer};

    use crate::subjects::subject::SourceRecord;

    pub(super) fn serialize<S: Serializer>(record: &SourceRecord, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(record)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(d: D) -> Result<SourceRecord, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}
