//! How the two British lists name each other's records.

/// The id of the UK Sanctions List in source records.
pub(crate) const SANCTIONS_LIST: &str = "uk-sanctions-list";
/// OFSI's consolidated list.
pub(crate) const OFSI_LIST: &str = "uk-ofsi-conlist";

/// Whether a text is the id of a record of the UK Sanctions List: `SYR0027`.
pub(crate) fn is_id(text: &str) -> bool {
    let (regime, number) = text.split_at_checked(3).unwrap_or_default();
    number.len() == 4 && regime.bytes().all(|b| b.is_ascii_uppercase()) && number.bytes().all(|b| b.is_ascii_digit())
}
