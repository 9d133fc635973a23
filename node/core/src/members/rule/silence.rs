//! The parameters of the silence procedure.

use serde::{Deserialize, Serialize};

use super::days_off::DaysOff;
use super::fraction::Fraction;
use crate::values::violation::{FieldProblem, Violations};

/// The parameters of the silence procedure. The defaults are those of UN sanctions committees, if they have one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Silence {
    /// The length of the period in working days. It begins with the last acknowledgement of notice.
    pub period_days: u32,
    /// The working days after tabling in which members must acknowledge notice. Those that do not are absent.
    pub notice_days: u32,
    /// The part of the electorate that must be present.
    pub presence: Fraction,
    /// The hour (UTC) at which a working day ends.
    pub closing_hour: u32,
    /// The length of a hold.
    pub hold_months: u32,
    /// How much the other members can extend a hold, once.
    pub extension_months: u32,
    /// Dates that are not working days, besides Saturdays and Sundays. From version 2 of the rules on.
    #[serde(default, skip_serializing_if = "DaysOff::is_empty")]
    pub days_off: DaysOff,
}

impl Default for Silence {
    fn default() -> Self {
        let presence = Fraction { numerator: 2, denominator: 3 };
        Self {
            period_days: 10,
            notice_days: 5,
            presence,
            closing_hour: 17,
            hold_months: 6,
            extension_months: 3,
            days_off: DaysOff::default(),
        }
    }
}

impl Silence {
    const MAX_DAYS: u32 = 250;
    const MAX_MONTHS: u32 = 24;

    pub(super) fn check(&self, field: &str, v: &mut Violations) {
        if !(1..=Self::MAX_DAYS).contains(&self.period_days) {
            v.push(
                format!("{field}.period_days"),
                FieldProblem::between(1, Self::MAX_DAYS)
                    .explained(format!("expected 1 to {} working days", Self::MAX_DAYS)),
            );
        }
        // INVARIANT: notice ends before the period does. So when a period has ended, it is known who is absent.
        if !(1..=self.period_days).contains(&self.notice_days) {
            v.push(format!("{field}.notice_days"), FieldProblem::invalid("expected 1 to period_days working days"));
        }
        if !self.presence.is_valid() {
            v.push(format!("{field}.presence"), FieldProblem::invalid("expected 0 < numerator/denominator <= 1"));
        }
        if self.closing_hour > 23 {
            v.push(
                format!("{field}.closing_hour"),
                FieldProblem::between(0, 23u8).explained("expected an hour UTC, 0 to 23"),
            );
        }
        if !(1..=Self::MAX_MONTHS).contains(&self.hold_months) {
            v.push(
                format!("{field}.hold_months"),
                FieldProblem::between(1, Self::MAX_MONTHS)
                    .explained(format!("expected 1 to {} months", Self::MAX_MONTHS)),
            );
        }
        if self.extension_months > Self::MAX_MONTHS {
            v.push(
                format!("{field}.extension_months"),
                FieldProblem::between(0, Self::MAX_MONTHS)
                    .explained(format!("expected 0 to {} months", Self::MAX_MONTHS)),
            );
        }
    }
}
