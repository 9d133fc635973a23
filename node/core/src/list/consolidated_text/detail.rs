//! The parts of a subject that a merger carries over: those for which banks screen.

use serde::{Deserialize, Serialize};

use crate::list::EntryId;
use crate::subjects::subject::{FALSE_SCHEME, Identifier, Name, NameKind, NameQuality, Subject};
use crate::values::edtf::DateRange;

/// A name, a date of birth or a number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub enum Detail {
    Name(Name),
    BirthDate(DateRange),
    Identifier(Identifier),
}

/// A detail that an entry has only from a merger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MergedDetail {
    /// The merged entry whose text has it.
    pub entry: EntryId,
    #[serde(flatten)]
    pub detail: Detail,
}

/// How a text has a detail, in exactly its spelling.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum DetailPresence {
    Not,
    /// Only as a weak name, or as the number of a forged document.
    WithDoubt,
    Firmly,
}

impl Detail {
    pub(super) fn all_of(subject: &Subject) -> impl Iterator<Item = Self> {
        let names = subject.names.iter().cloned().map(Self::Name);
        let birth_dates = subject.birth_dates.iter().copied().map(Self::BirthDate);
        names.chain(birth_dates).chain(subject.identifiers.iter().cloned().map(Self::Identifier))
    }

    /// The name, date or number as it is written.
    pub fn spelling(&self) -> String {
        match self {
            Self::Name(name) => name.full.clone(),
            Self::BirthDate(date) => date.to_string(),
            Self::Identifier(number) => number.value.clone(),
        }
    }

    pub(super) fn stated(&self) -> DetailPresence {
        match self {
            Self::Name(name) => stated_name(name),
            Self::BirthDate(_) => DetailPresence::Firmly,
            Self::Identifier(number) => stated_number(number),
        }
    }

    pub(super) fn stated_in(&self, subject: &Subject) -> DetailPresence {
        let firmest = match self {
            Self::Name(name) => subject.names.iter().filter(|own| own.full == name.full).map(stated_name).max(),
            Self::BirthDate(date) => subject.birth_dates.contains(date).then_some(DetailPresence::Firmly),
            Self::Identifier(number) => {
                subject.identifiers.iter().filter(|own| own.value == number.value).map(stated_number).max()
            }
        };
        firmest.unwrap_or(DetailPresence::Not)
    }

    /// The same name as a weak one, or the same number as a forged one.
    pub(super) fn with_doubt(self) -> Self {
        match self.without_primacy() {
            Self::Name(name) => Self::Name(Name { quality: NameQuality::Weak, ..name }),
            Self::Identifier(number) => Self::Identifier(Identifier { scheme: Some(FALSE_SCHEME.into()), ..number }),
            date @ Self::BirthDate(_) => date,
        }
    }

    /// A subject has only one primary name.
    pub(super) fn without_primacy(self) -> Self {
        match self {
            Self::Name(name) if name.kind == NameKind::Primary => Self::Name(Name { kind: NameKind::Alias, ..name }),
            other => other,
        }
    }

    /// Whether appending it would only repeat what the subject says.
    pub(super) fn is_repeated_in(&self, subject: &Subject) -> bool {
        match self {
            Self::Name(name) => subject.names.iter().any(|own| own.full == name.full && own.quality == name.quality),
            Self::BirthDate(date) => subject.birth_dates.contains(date),
            Self::Identifier(number) => subject.identifiers.contains(number),
        }
    }

    pub(super) fn append_to(self, subject: &mut Subject) {
        match self {
            Self::Name(name) => subject.names.push(name),
            Self::BirthDate(date) => subject.birth_dates.push(date),
            Self::Identifier(number) => subject.identifiers.push(number),
        }
    }
}

fn stated_name(name: &Name) -> DetailPresence {
    if name.quality == NameQuality::Weak { DetailPresence::WithDoubt } else { DetailPresence::Firmly }
}

fn stated_number(number: &Identifier) -> DetailPresence {
    if number.is_forged() { DetailPresence::WithDoubt } else { DetailPresence::Firmly }
}
