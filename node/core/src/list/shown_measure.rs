//! A member's national sanction on an entry, as commands and pages show it.

use serde::{Serialize, Serializer};

use super::command::{Measure, MeasureId, MeasureStanding};
use crate::subjects::subject::Slug;
use crate::values::edtf::PartialDate;
use crate::{MemberId, Timestamp};

/// The dates are as precise as the member gave them: `1961`, `1961-02` or `1961-02-07`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ShownMeasure {
    /// The member that has imposed it.
    pub member: MemberId,
    /// Unique among the member's measures.
    pub id: MeasureId,
    /// The national programme.
    pub programme: String,
    /// The act that imposes it.
    pub legal_act: String,
    /// The reference in the national list.
    #[serde(serialize_with = "or_empty")]
    pub reference: Option<String>,
    /// `asset_freeze`, `travel_ban`, …
    pub imposes: Vec<Slug>,
    /// The day from which it is in force.
    pub from: PartialDate,
    /// The planned end, if there was one from the beginning.
    #[serde(serialize_with = "or_empty")]
    pub until: Option<PartialDate>,
    /// The day on which its member ended it.
    #[serde(serialize_with = "or_empty")]
    pub ended: Option<PartialDate>,
    /// The measure's status at the time when it was read.
    #[serde(rename = "standing", serialize_with = "in_english")]
    pub status: MeasureStanding,
}

impl ShownMeasure {
    /// The measure as it stands at the time `now`.
    pub fn of(member: MemberId, measure: &Measure, ended: Option<PartialDate>, now: Timestamp) -> Self {
        let status = measure.standing(ended, now);
        let Measure { id, programme, legal_act, reference, imposes, from, until } = measure.clone();
        Self { member, id, programme, legal_act, reference, imposes, from, until, ended, status }
    }

    /// Whether the measure was in force at the time when it was read.
    pub fn is_in_force(&self) -> bool {
        self.status.is_in_force()
    }
}

fn or_empty<S: Serializer>(value: &Option<impl ToString>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&value.as_ref().map(ToString::to_string).unwrap_or_default())
}

fn in_english<S: Serializer>(status: &MeasureStanding, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(status)
}
