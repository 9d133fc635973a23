//! Separates subjects to which the list has given the same number by mistake.
//!
//! Another name or another date of birth alone shows nothing: aliases have dates of their own, and some are marked as primary.

use comity_core::official::designation::Designation;
use comity_core::official::same_subject::Profile;
use comity_core::subjects::subject::SubjectKind;

use crate::workbook::Row;

/// What one row says.
pub(super) struct Alone {
    /// With its letters: `2361a`.
    pub(super) reference: String,
    /// `None` if the row does not say.
    pub(super) kind: Option<SubjectKind>,
    pub(super) designation: Designation,
}

/// The rows of one subject, and what its first primary name says.
struct Part {
    reference: String,
    kind: Option<SubjectKind>,
    profile: Profile,
    rows: Vec<Row>,
}

/// Divides the rows of one number into subjects, in the order of the file.
///
/// A primary name begins another subject if it is of another kind. So it does if it is unlike the earlier ones, and also has another date
/// of birth, repeats a reference, or is apart from their rows. An alias belongs to the subject before it, unless its kind and date of birth
/// are only those of an earlier one.
pub(super) fn subjects(
    rows: Vec<Row>,
    is_primary: impl Fn(&Row) -> bool,
    read: impl Fn(&Row) -> Alone,
) -> Vec<Vec<Row>> {
    if rows.iter().filter(|row| is_primary(row)).count() < 2 {
        return vec![rows];
    }
    let (mut parts, mut before_first): (Vec<Part>, Vec<Row>) = Default::default();
    for row in rows {
        let Alone { reference, kind, designation } = read(&row);
        let profile = Profile::of(&designation);
        let is_of_kind = |part: &Part| kind.zip(part.kind).is_none_or(|(own, other)| own == other);
        let at = if is_primary(&row) {
            let is_alias = |part: &Part| {
                let follows = part.rows.last().is_some_and(|last| last.number + 1 == row.number);
                follows && is_of_kind(part) && part.reference != reference && !profile.dates_differ(&part.profile)
            };
            parts
                .iter()
                .position(|part| is_of_kind(part) && profile.continues(&part.profile))
                .or_else(|| parts.iter().position(is_alias))
        } else {
            parts
                .iter()
                .rposition(|part| is_of_kind(part) && !profile.dates_differ(&part.profile))
                .or(parts.len().checked_sub(1))
        };
        match at.and_then(|at| parts.get_mut(at)) {
            Some(part) => part.rows.push(row),
            None if is_primary(&row) => {
                let rows = before_first.drain(..).chain([row]).collect();
                parts.push(Part { reference, kind, profile, rows });
            }
            None => before_first.push(row),
        }
    }
    parts.into_iter().map(|part| part.rows).collect()
}
