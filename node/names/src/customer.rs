//! What is known of the party that is screened.

use comity_core::Timestamp;
use comity_core::subjects::subject::{CountryCode, SubjectKind};
use comity_core::values::edtf::DateRange;

/// Programs put the day of the export in place of an unknown date, and an export can be some days old.
const EXPORT_AGE_MICROS: i64 = 7 * 24 * 60 * 60 * 1_000_000;

/// Whom to look for. Only the name is needed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct Customer {
    pub name: String,
    /// Whether `name` is any text in which names may stand, such as the reference of a payment.
    pub is_text: bool,
    pub aliases: Vec<String>,
    /// They count like aliases. A receipt leaves them out, because earlier versions did not read them.
    pub further_names: Vec<String>,
    /// The cells and lines that the name was made of, or that stand beside it. They may name different parties.
    pub parts: Vec<String>,
    /// Without it, subjects of all kinds are compared.
    pub kind: Option<SubjectKind>,
    /// Several, if the date is ambiguous. Then it makes no hit certain.
    pub birth_dates: Vec<DateRange>,
    /// Whether the dates may be another party's. Then they can confirm a hit, but exclude nobody.
    pub shares_dates: bool,
    pub countries: Vec<CountryCode>,
    pub identifiers: Vec<String>,
}

impl Customer {
    /// Removes dates to come, and what programs write in place of an unknown date: they would exclude the right person.
    /// Returns whether there were any.
    pub fn remove_false_dates(&mut self, now: Timestamp) -> bool {
        let exported = Timestamp::from_micros(now.as_micros() - EXPORT_AGE_MICROS).unwrap_or(now);
        let is_false = |date: &mut DateRange| {
            let (first, last) = date.span();
            first.0 < 1905
                || (first == last && matches!(first, (1970, 1, 1) | (1969, 12, 31)))
                || date.from.is_after(exported)
        };
        self.birth_dates.extract_if(.., is_false).count() > 0
    }
}
