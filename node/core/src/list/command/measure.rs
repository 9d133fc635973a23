//! National measures: a member's own sanctions on an entry. No ballot decides on them.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::subjects::subject::{Slug, Subject, check_text};
use crate::values::edtf::{DateRange, PartialDate};
use crate::values::timestamp::Timestamp;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// The id of a measure, chosen by its member. The member never uses it again.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MeasureId(String);

impl MeasureId {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The text is not a measure id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected 1 to 40 of A-Z, a-z, 0-9, `-`, `.`, `_` and `/`, such as DGT-2026-0014")]
pub struct InvalidMeasureId;

impl FromStr for MeasureId {
    type Err = InvalidMeasureId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let fits =
            (1..=40).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"-._/".contains(&b));
        if fits { Ok(Self(text.to_owned())) } else { Err(InvalidMeasureId) }
    }
}

impl fmt::Display for MeasureId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl Serialize for MeasureId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for MeasureId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

/// A member's national sanction on an entry, as published.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Measure {
    pub id: MeasureId,
    /// The sanctions programme, as the member names it.
    pub programme: String,
    /// The legal act.
    pub legal_act: String,
    /// The reference of the subject in the member's own list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// The kinds of sanction: `asset_freeze`, `travel_ban`, ...
    pub imposes: Vec<Slug>,
    /// The first day, as the member says.
    pub from: PartialDate,
    /// The last day, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<PartialDate>,
}

/// Whether a measure is in force at an instant. Tables, files and gap reports all use this.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MeasureStanding {
    /// It is in force, until this last day if that is known.
    InForce(Option<PartialDate>),
    /// It begins on this later day.
    Begins(PartialDate),
    /// It ended on this day.
    Over(PartialDate),
    /// It names no sanction that exists.
    ImposesNothing,
}

impl MeasureStanding {
    /// Computes it from the parts of a measure.
    pub fn of(
        imposes: &[Slug],
        from: PartialDate,
        until: Option<PartialDate>,
        ended: Option<PartialDate>,
        at: Timestamp,
    ) -> Self {
        // If the member announced a later end, the measure is still in force.
        let announced = ended.filter(|day| day.is_after(at));
        let last = [until, announced].into_iter().flatten().min_by_key(|day| DateRange::single(*day).span().1);
        match (ended, last) {
            (Some(ended), _) if announced.is_none() => Self::Over(ended),
            (_, Some(last)) if last.is_before(at) => Self::Over(last),
            _ if !imposes.iter().any(Measure::is_kind) => Self::ImposesNothing,
            _ if from.is_after(at) => Self::Begins(from),
            _ => Self::InForce(last),
        }
    }

    /// Whether it is in force.
    pub const fn is_in_force(self) -> bool {
        matches!(self, Self::InForce(_))
    }

    /// Whether it can never be in force again.
    pub const fn is_over(self) -> bool {
        matches!(self, Self::Over(_))
    }
}

impl fmt::Display for MeasureStanding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InForce(None) => f.pad("in force"),
            Self::InForce(Some(last)) => write!(f, "in force until {}", last.in_words()),
            Self::Begins(from) => write!(f, "not in force before {}", from.in_words()),
            Self::Over(last) => write!(f, "ended {}", last.in_words()),
            Self::ImposesNothing => f.pad("names nothing that a measure can impose"),
        }
    }
}

impl Measure {
    /// The most kinds of sanction in one measure.
    pub const MAX_IMPOSED: usize = 20;

    /// The kinds of sanction on people, organisations, ships and aircraft, named as in official lists.
    ///
    /// INVARIANT: version 2 of the rules refuses a measure with none of these, so every later change of this table needs a new version of
    /// the rules.
    pub const KINDS: [&str; 35] = [
        "aircraft_movement_restriction",
        "arms_embargo",
        "asset_freeze",
        "broadcasting_ban",
        "closure_of_representative_offices",
        "correspondent_banking_restriction",
        "crew_servicing_of_ships_and_aircraft",
        "debt_and_equity_restriction",
        "deflag",
        "director_disqualification",
        "director_disqualification_sanction",
        "export_restriction",
        "financial_restriction",
        "flight_ban",
        "funds_ban",
        "import_restriction",
        "investment_ban",
        "maritime_restriction",
        "port_entry_ban",
        "prevention_of_business_arrangements",
        "prevention_of_chartering_of_ships",
        "prevention_of_chartering_of_ships_and_aircraft",
        "procurement_ban",
        "prohibition_of_port_entry",
        "removal_from_register",
        "sectoral_restriction",
        "services_ban",
        "targeted_arms_embargo",
        "technical_assistance_related_to_aircraft",
        "trade_restriction",
        "transaction_ban",
        "transit_ban",
        "travel_ban",
        "trust_services_sanctions",
        "visa_restriction",
    ];

    pub fn is_kind(imposed: &Slug) -> bool {
        Self::KINDS.contains(&imposed.as_str())
    }

    pub(crate) fn is_freeze(imposed: &Slug) -> bool {
        imposed.as_str() == "asset_freeze"
    }

    /// Whether the measure is in force at an instant. `ended` is the day on which its member ended it.
    pub fn standing(&self, ended: Option<PartialDate>, at: Timestamp) -> MeasureStanding {
        MeasureStanding::of(&self.imposes, self.from, self.until, ended, at)
    }

    /// Adds to `v` why a new measure cannot be submitted, under any version of the rules.
    pub fn check_new(&self, field: &str, v: &mut Violations) {
        self.check(field, v);
        Self::check_kinds(&self.imposes, field, v);
        self.check_until(field, v);
    }

    pub(crate) fn check_kinds(imposes: &[Slug], field: &str, v: &mut Violations) {
        for (i, imposed) in imposes.iter().enumerate().filter(|(_, imposed)| !Self::is_kind(imposed)) {
            let known = "expected one such as asset_freeze or travel_ban";
            let problem = format!("`{imposed}` is no known kind of measure: {known}");
            v.push(format!("{field}.imposes[{i}]"), Cause::MeasureKind.explained(problem));
        }
    }

    /// Adds to `v` why the measure could never be in force. From version 2 of the rules on, every node refuses such a measure. Version 1
    /// uses only [`Measure::check`].
    pub(crate) fn check_can_be_in_force(&self, field: &str, v: &mut Violations) {
        if !self.imposes.iter().any(Self::is_kind) {
            v.push(
                format!("{field}.imposes"),
                Cause::MeasureKind.explained("names nothing that a measure can impose, such as asset_freeze"),
            );
        }
        self.check_until(field, v);
    }

    fn check_until(&self, field: &str, v: &mut Violations) {
        if let Some(until) = self.until.filter(|until| until.is_earlier(self.from)) {
            v.push(
                format!("{field}.until"),
                FieldProblem::date_before(until, self.from)
                    .explained(format!("{until} is before {}, when it begins", self.from)),
            );
        }
    }

    /// Adds to `v` why the measure cannot have ended on this day, as of an instant. A measure that has not begun can end on any day before
    /// its first.
    pub fn check_end(&self, field: &str, ended: PartialDate, at: Timestamp, v: &mut Violations) {
        if ended.is_earlier(self.from) && !self.from.is_after(at) {
            v.push(
                field,
                FieldProblem::date_before(ended, self.from)
                    .explained(format!("{ended} is before {}, when the measure begins", self.from)),
            );
        }
    }

    /// Adds to `v` every field that is wrong.
    pub fn check(&self, field: &str, v: &mut Violations) {
        check_text(v, &format!("{field}.programme"), &self.programme, Subject::TEXT_MAX_CHARS);
        check_text(v, &format!("{field}.legal_act"), &self.legal_act, Subject::TEXT_MAX_CHARS);
        if let Some(reference) = &self.reference {
            check_text(v, &format!("{field}.reference"), reference, Subject::TEXT_MAX_CHARS);
        }
        Self::check_imposed_count(&self.imposes, field, v);
    }

    pub(crate) fn check_imposed_count(imposes: &[Slug], field: &str, v: &mut Violations) {
        if !(1..=Self::MAX_IMPOSED).contains(&imposes.len()) {
            v.push(
                format!("{field}.imposes"),
                FieldProblem::none_or_too_many(imposes.len(), Self::MAX_IMPOSED)
                    .explained(format!("expected 1 to {}, such as asset_freeze", Self::MAX_IMPOSED)),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(from: &str, until: Option<&str>, imposes: &str) -> Measure {
        Measure {
            id: "m1".parse().unwrap(),
            programme: "CW".to_owned(),
            legal_act: "Act 1".to_owned(),
            reference: None,
            imposes: vec![imposes.parse().unwrap()],
            from: from.parse().unwrap(),
            until: until.map(|until| until.parse().unwrap()),
        }
    }

    #[test]
    fn the_state_of_a_measure_follows_from_its_dates() {
        let at: Timestamp = "2026-11-23T12:00:00Z".parse().unwrap();
        for (from, until, ended, imposes, expected) in [
            ("2026-02-03", None, None, "asset_freeze", "in force"),
            ("2026-11-23", Some("2026-11-23"), None, "asset_freeze", "in force until 2026-11-23"),
            ("2027", None, None, "asset_freeze", "not in force before 2027"),
            ("2027", Some("2028"), None, "travel_ban", "not in force before 2027"),
            ("2025", Some("2026-11-22"), None, "asset_freeze", "ended 2026-11-22"),
            ("2025", None, Some("2026-11-20"), "asset_freeze", "ended 2026-11-20"),
            ("2025", None, Some("2026"), "asset_freeze", "ended 2026"),
            ("2025", Some("2028"), Some("2026-12-31"), "asset_freeze", "in force until 2026-12-31"),
            ("2025", None, None, "asset_freez", "names nothing that a measure can impose"),
        ] {
            let measure = measure(from, until, imposes);
            let standing = measure.standing(ended.map(|ended| ended.parse().unwrap()), at);
            assert_eq!(standing.to_string(), expected);
            assert_eq!(standing.is_in_force(), expected.starts_with("in force"), "{expected}");
        }
    }

    #[test]
    fn version_two_refuses_measures_that_can_never_be_in_force() {
        let wrong = |measure: &Measure| {
            let mut violations = Violations::default();
            measure.check_new("measure", &mut violations);
            violations.as_slice().iter().map(|violation| violation.field.clone()).collect::<Vec<_>>()
        };
        assert!(wrong(&measure("2026-02", Some("2026-02-03"), "asset_freeze")).is_empty());
        let odd = measure("2026-02-03", Some("2026-01"), "asset_freez");
        assert_eq!(wrong(&odd), ["measure.imposes[0]", "measure.until"]);
        let mut of_the_log = Violations::default();
        odd.check("measure", &mut of_the_log);
        assert!(of_the_log.into_result().is_ok());
    }
}
