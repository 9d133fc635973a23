//! How Australia's list names its records.

/// The id of the list in source records.
pub(crate) const LIST: &str = "au-dfat";

/// Splits a reference into the subject's number and the rest: `2361a` is a name of subject 2361.
pub(crate) fn parts(reference: &str) -> (&str, &str) {
    let end = reference.find(|c: char| !c.is_ascii_digit()).unwrap_or(reference.len());
    reference.split_at_checked(end).unwrap_or((reference, ""))
}
