//! Designations: subjects on the official lists of states and international bodies. Ballots of the members do not change them.

mod legal_basis;
mod list_traits;
mod shrinking;

use serde::{Deserialize, Serialize};

pub use self::list_traits::{marks_weak_aliases, may_have_added_columns};
pub use self::shrinking::{LostSource, Unread, has_shrunk};
use crate::Timestamp;
use crate::list::Measure;
use crate::subjects::subject::{Slug, SourceRecord, Subject, check_prose, check_text};
use crate::values::canonical;
use crate::values::edtf::PartialDate;
use crate::values::violation::{FieldProblem, Violations};

/// What a record imposes whose list denies each sanction that it has a column for.
pub const NO_SANCTION: &str = "no_sanction";
/// OFAC's lists beside the SDN list.
pub(crate) const NON_SDN: &str = "us-ofac-consolidated";

/// A subject on an official list, as it was on one day.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Designation {
    /// The list, and the id of the record in it.
    pub record: SourceRecord,
    /// The first of its `source_records` is [`Designation::record`]. The others are records in other lists that the authority refers to,
    /// such as the UN's number, and ids that it may have had in its own list. What fits into no field is in the notes.
    pub subject: Subject,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed_on: Option<PartialDate>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amended_on: Option<PartialDate>,
    /// When the authority removed it from its list, if the source has such records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delisted_on: Option<PartialDate>,
    /// The legal acts, as written: `Commission Implementing Regulation (EU) 2019/84`. Some lists have remarks here, so publish only
    /// [`Designation::legal_act`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub legal_basis: Vec<String>,
    /// The statement of reasons, in each language of the source.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reasons: Vec<String>,
    /// The sanctions, if the source names them: `asset_freeze`, `travel_ban`, …
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub imposes: Vec<Slug>,
}

impl Designation {
    /// The largest designation, as JSON.
    pub const MAX_BYTES: usize = 512 * 1024;
    /// The longest statement of reasons.
    pub const REASONS_MAX_CHARS: usize = 50_000;

    /// The note of a subject whose list gives no type. It is stored as an organisation.
    pub const KIND_NOT_SAID: &str = "type: not said; may be a person";

    /// A designation with only a subject. Its record is put before the other records of the subject.
    pub fn new(record: SourceRecord, mut subject: Subject) -> Self {
        subject.source_records.insert(0, record.clone());
        Self {
            record,
            subject,
            listed_on: None,
            amended_on: None,
            delisted_on: None,
            legal_basis: Vec::new(),
            reasons: Vec::new(),
            imposes: Vec::new(),
        }
    }

    /// Whether the day of its removal from the list has begun.
    pub fn is_delisted(&self, now: Timestamp) -> bool {
        self.delisted_on.is_some_and(|day| !day.is_after(now))
    }

    /// The first act that its legal basis cites. A remark or the name of a regime is no act.
    pub fn legal_act(&self) -> Option<String> {
        self.legal_basis.iter().find_map(|text| legal_basis::cited_act(text))
    }

    /// Whether it is known to freeze no assets. A record that names no sanctions mostly just does not say.
    pub fn freezes_nothing(&self) -> bool {
        if self.imposes.iter().any(|imposed| imposed.as_str().contains("freez")) {
            return false;
        }
        // Of the lists of the United States, only the SDN list blocks property.
        let is_on = |list: &str| self.subject.source_records.iter().any(|record| record.list.as_str() == list);
        let authorities = Vec::from_iter(self.subject.programmes.iter().map(|programme| programme.authority.as_str()));
        let is_not_of_treasury =
            !authorities.is_empty() && authorities.iter().all(|it| ["US-BIS", "US-STATE"].contains(it));
        let is_non_sdn = is_on(NON_SDN) && !is_on("us-ofac-sdn");
        is_not_of_treasury || is_non_sdn || self.states_sanctions()
    }

    /// Whether the record is known to freeze no assets, and names no other sanction, like the records of the Entity
    /// List.
    pub(crate) fn imposes_nothing(&self) -> bool {
        self.freezes_nothing() && !self.imposes.iter().any(Measure::is_kind)
    }

    /// Whether it says which of the sanctions of a measure apply, even if none does.
    pub(crate) fn states_sanctions(&self) -> bool {
        self.imposes.iter().any(|imposed| Measure::is_kind(imposed) || imposed.as_str() == NO_SANCTION)
    }

    /// Its number, as its authority cites it. Canada cites a place in a schedule, and the ids of its records are comity's own.
    pub fn reference(&self) -> &str {
        let is_canadian = self.subject.programmes.iter().any(|programme| programme.authority == "CA-GAC");
        let place = self.legal_basis.iter().filter(|_| is_canadian).find_map(|text| legal_basis::place_in_regime(text));
        place.unwrap_or(&self.record.id)
    }

    /// When it was first listed, also if only a remark in its legal basis says so.
    pub fn first_listed_on(&self) -> Option<PartialDate> {
        self.listed_on.or_else(|| self.legal_basis.iter().filter_map(|text| legal_basis::listing_day(text)).min())
    }

    /// Removes the ids that it may have had in its own list. They serve to recognise the subject, and do not belong into a text.
    pub fn remove_former_ids(&mut self) {
        self.subject.source_records.retain(|other| other.list != self.record.list || *other == self.record);
    }

    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "designation",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let designation: Self = canonical::from_slice(bytes)?;
        designation.check()?;
        Ok(designation)
    }

    /// Checks what the types cannot ensure.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        check_text(&mut violations, "record.id", &self.record.id, Subject::TEXT_MAX_CHARS);
        if self.subject.source_records.first() != Some(&self.record) {
            violations
                .push("subject.source_records", FieldProblem::invalid("expected the designation's own record first"));
        }
        self.subject.check("subject", &mut violations);
        for (field, items) in [("legal_basis", self.legal_basis.len()), ("reasons", self.reasons.len())] {
            if items > Subject::MAX_ITEMS {
                violations.push(
                    field,
                    FieldProblem::TooMany { max: Subject::MAX_ITEMS }
                        .explained(format!("{items} items: at most {}", Subject::MAX_ITEMS)),
                );
            }
        }
        for (i, act) in self.legal_basis.iter().take(Subject::MAX_ITEMS).enumerate() {
            check_text(&mut violations, &format!("legal_basis[{i}]"), act, Subject::TEXT_MAX_CHARS);
        }
        for (i, text) in self.reasons.iter().take(Subject::MAX_ITEMS).enumerate() {
            check_prose(&mut violations, &format!("reasons[{i}]"), text, Self::REASONS_MAX_CHARS);
        }
        violations.into_result()
    }
}
