//! The time during which a link held.

use serde::Serialize;

use crate::values::edtf::PartialDate;

/// A date that is missing is unknown.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Period {
    /// The first day, month or year.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<PartialDate>,
    /// The last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<PartialDate>,
}

impl Period {
    /// Whether it has no date.
    pub const fn is_unknown(&self) -> bool {
        self.from.is_none() && self.until.is_none()
    }

    /// One period with the more precise dates of two. `None` if they contradict each other.
    pub(super) fn joined(self, other: Self) -> Option<Self> {
        let is_earlier = |a: Option<PartialDate>, b| a.zip(b).is_some_and(|(a, b)| a.is_earlier(b));
        let precise = |a, b| (!is_earlier(a, b) && !is_earlier(b, a)).then(|| Ord::max(a, b));
        let (from, until) = (precise(self.from, other.from)?, precise(self.until, other.until)?);
        (!is_earlier(until, from)).then_some(Self { from, until })
    }

    /// Whether another period begins or ends between the two dates of this one.
    pub(super) fn surrounds_a_date_of(self, other: Self) -> bool {
        let Some((from, until)) = self.from.zip(self.until) else { return false };
        other.from.into_iter().chain(other.until).any(|date| from.is_earlier(date) && date.is_earlier(until))
    }

    /// In English, French and Arabic, with each date as `date` writes it. Empty if it is unknown.
    pub fn words(self, date: impl Fn(PartialDate) -> String) -> [String; 3] {
        match (self.from.map(&date), self.until.map(&date)) {
            (Some(from), Some(until)) if from == until => [(); 3].map(|()| from.clone()),
            (Some(from), Some(until)) => [(); 3].map(|()| format!("{from} – {until}")),
            (Some(from), None) => ["from", "début\u{A0}:", "من"].map(|word| format!("{word} {from}")),
            (None, Some(until)) => ["until", "fin\u{A0}:", "حتى"].map(|word| format!("{word} {until}")),
            (None, None) => Default::default(),
        }
    }

    /// What follows a link in English: `, from 2013 until 2015-06`. Empty if it is unknown.
    ///
    /// INVARIANT: published files have this text, so another wording needs a new edition.
    pub fn suffix(self) -> String {
        let part = |word, date: Option<PartialDate>| date.map(|date| format!(" {word} {}", date.in_words()));
        let comma = (!self.is_unknown()).then(|| ",".to_owned());
        [comma, part("from", self.from), part("until", self.until)].into_iter().flatten().collect()
    }
}
