//! The editions of the published files. They differ in which measures count as in force, in wording, and in columns.

use comity_core::edtf::PartialDate;
use comity_core::list::{Measure, MeasureStanding};
use comity_core::{MemberId, Timestamp};

/// A member, its measure, and the date on which the member ended it.
pub(crate) type MemberMeasure<'a> = (MemberId, &'a Measure, Option<PartialDate>);

/// The version of the rules for writing the files. The index of a folder names it, so that older folders can still be verified. New
/// folders always use the newest.
/// INVARIANT: whatever changes a byte of a file or page needs a new edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Edition {
    /// Every measure that was not ended is in force.
    First,
    /// A measure is not in force if it begins later, has passed its last day, or imposes nothing.
    Second,
    /// `targets.simple.csv` has a column for programmes, like OpenSanctions' file of that name since 2025.
    Third,
    /// That column is the last, so that the others have the same positions as in the first edition. The site's pages
    /// changed.
    Fourth,
    /// A measure whose last day has passed has the status `ended`, and the feed says if a new one is not in force. The
    /// site's pages changed.
    Fifth,
}

impl Edition {
    pub(crate) const NEWEST: Self = Self::Fifth;

    /// The number in the index. `None` for the first edition.
    pub(crate) const fn number(self) -> Option<u32> {
        match self {
            Self::First => None,
            Self::Second => Some(2),
            Self::Third => Some(3),
            Self::Fourth => Some(4),
            Self::Fifth => Some(5),
        }
    }

    /// `None` for an edition that this version does not know.
    pub(crate) const fn of(number: Option<u32>) -> Option<Self> {
        match number {
            None => Some(Self::First),
            Some(2) => Some(Self::Second),
            Some(3) => Some(Self::Third),
            Some(4) => Some(Self::Fourth),
            Some(5) => Some(Self::Fifth),
            Some(_) => None,
        }
    }

    /// Whether a measure counts as in force at an instant.
    pub(crate) fn is_in_force(self, (_, measure, ended): &MemberMeasure<'_>, at: Timestamp) -> bool {
        match self {
            Self::First => ended.is_none(),
            Self::Second | Self::Third | Self::Fourth | Self::Fifth => measure.standing(*ended, at).is_in_force(),
        }
    }

    /// The status of a measure. A future change is given with its date, because the file may be read much later.
    pub(crate) fn status(self, (_, measure, ended): &MemberMeasure<'_>, at: Timestamp) -> String {
        let announced = ended.filter(|day| self >= Self::Second && day.is_after(at));
        let last = |until: Option<PartialDate>| until.map(|day| format!(" until {day}")).unwrap_or_default();
        let until = announced.or(measure.until);
        let has_expired = self >= Self::Fifth && measure.until.is_some_and(|day| day.is_before(at));
        if has_expired || (ended.is_some() && announced.is_none()) {
            return "ended".to_owned();
        }
        if self >= Self::Second && !measure.imposes.iter().any(Measure::is_kind) {
            return MeasureStanding::ImposesNothing.to_string();
        }
        if self >= Self::Second && measure.from.is_after(at) {
            return format!("in force from {}{}", measure.from, last(until));
        }
        format!("in force{}", last(until))
    }

    /// The end of the sentence about a new measure. Empty if the measure is in force.
    pub(crate) fn unless_in_force(self, measure: &Measure, at: Timestamp) -> String {
        match measure.standing(None, at) {
            MeasureStanding::Over(day) if self >= Self::Fifth => format!(", which ended {day}"),
            MeasureStanding::ImposesNothing if self >= Self::Fifth => {
                format!(", which {}", MeasureStanding::ImposesNothing)
            }
            _ => self.announced("in force from", measure.from, at),
        }
    }

    /// The words and date for an event in the future, to continue a sentence. `None` if it has happened.
    pub(crate) fn announced(self, word: &str, day: PartialDate, at: Timestamp) -> String {
        if self >= Self::Second && day.is_after(at) { format!(", {word} {day}") } else { String::new() }
    }
}
