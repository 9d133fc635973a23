//! What a screening found, as codes. The caller chooses the words.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::subjects::subject::{CountryCode, Slug, SubjectKind};
use comity_core::values::edtf::DateRange;
use serde::{Deserialize, Serialize};

/// The result for one customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The best first.
    pub hits: Vec<Hit>,
    pub namesakes: Vec<Namesake>,
    /// Why other hits may be missing. Identifiers and equal names are found all the same.
    pub not_checked: Option<NotChecked>,
}

impl Finding {
    pub fn verdict(&self) -> Verdict {
        self.hits.first().map_or(Verdict::None, |hit| hit.verdict)
    }
}

/// Whether a customer is on a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Nothing was found in the lists that were screened.
    None,
    Possible,
    /// The name agrees with a present entry's, and so does the day of birth or an identifier.
    Certain,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hit {
    /// The position among the subjects that the screener was made of.
    pub subject: usize,
    /// The listed name that matched. `None` if only an identifier did.
    pub name: Option<String>,
    pub verdict: Verdict,
    /// Up to 100. It is not a probability.
    pub score: u8,
    pub reasons: Vec<Reason>,
    /// Whether only a search by letters has found it. It says nothing new beside another hit on the same subject.
    pub is_glued: bool,
}

/// A listed person who would be a hit, but for another date of birth.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Namesake {
    /// As in a [`Hit`].
    pub subject: usize,
    /// The listed date that is nearest.
    pub born: DateRange,
}

impl Hit {
    /// The part of the customer's name that is like the listed one, if it is not the whole name.
    pub fn holder(&self) -> Option<&str> {
        match self.reasons.first() {
            Some(Reason::PartOfName { customer }) => Some(customer),
            _ => None,
        }
    }
}

/// Why a name cannot be compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotChecked {
    /// It is empty, or has only initials, digits and signs.
    NoName,
    TooLong,
    /// It is in a script that cannot be compared with Latin spellings, or has lost letters in a wrong encoding.
    UnknownLetters,
    /// `Trading Company`.
    OnlyCommonWords,
    /// A part of a person's name.
    OneWord,
}

/// What speaks for or against a hit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum Reason {
    /// One holder of a joint account, one line of several, or some words of a longer text. It is the first reason.
    PartOfName {
        customer: String,
    },
    SameName,
    OtherSpelling {
        customer: String,
        listed: String,
    },
    SimilarWord {
        customer: String,
        listed: String,
    },
    ShortenedWord {
        customer: String,
        listed: String,
    },
    OtherOrder,
    MissingWords {
        listed: String,
    },
    ExtraWords {
        customer: String,
    },
    OtherName,
    WeakAlias,
    OtherKind {
        listed: SubjectKind,
    },
    SameBirthDay,
    BirthDateFits {
        listed: DateRange,
    },
    NearBirthDate {
        listed: DateRange,
    },
    OtherBirthDate {
        listed: DateRange,
    },
    /// The customer's date is another. But it may be that of another party, or the record allows for further dates.
    SharedBirthDate {
        listed: DateRange,
    },
    SameCountry {
        country: CountryCode,
    },
    OtherCountry {
        listed: Vec<CountryCode>,
    },
    SameIdentifier {
        kind: Slug,
        listed: String,
    },
    ForgedIdentifier {
        kind: Slug,
        listed: String,
    },
}
