//! Numbers with check digits, which show what kind of number it is.

use std::borrow::Cow;

use comity_core::subjects::subject::{Identifier, SubjectKind};

use crate::text::record_number;

const OF_SHIP: &str = "imo_number";
const OF_COMPANY: &str = "imo_company_number";

/// Corrects the kind of an identifier by its check digits. Lists use one label for the IMO numbers of ships and of companies, and put legal
/// entity identifiers (ISO 17442) among other numbers.
pub(crate) fn name(identifier: &mut Identifier, subject: SubjectKind) {
    if matches!(identifier.kind.as_str(), OF_SHIP | OF_COMPANY)
        && let Cow::Owned(plain) = record_number(&identifier.value)
    {
        identifier.value = plain;
    }
    let kind = match identifier.kind.as_str() {
        OF_SHIP | OF_COMPANY if subject != SubjectKind::Vessel => imo_kind(&identifier.value),
        "registration_number" | "other_id" if is_lei(&identifier.value) => Some("lei"),
        _ => None,
    };
    if let Some(kind) = kind.and_then(|kind| kind.parse().ok()) {
        identifier.kind = kind;
    }
}

/// The kind of an IMO number, by its check digit: resolutions A.1117(30) for ships and MSC.160(78) for companies. `None` if it fits neither
/// or both.
fn imo_kind(value: &str) -> Option<&'static str> {
    let value = value.trim().trim_start_matches("IMO").trim();
    let digits: Vec<u32> = value.chars().map(|c| c.to_digit(10)).collect::<Option<_>>()?;
    let (last, others) = digits.split_last().filter(|(_, others)| others.len() == 6)?;
    let sum = |weights: [u32; 6]| others.iter().zip(weights).map(|(digit, weight)| digit * weight).sum::<u32>();
    let fits_ship = sum([7, 6, 5, 4, 3, 2]) % 10 == *last;
    let fits_company = (11 - sum([8, 6, 4, 2, 9, 7]) % 11) % 10 == *last;
    match (fits_ship, fits_company) {
        (true, false) => Some(OF_SHIP),
        (false, true) => Some(OF_COMPANY),
        _ => None,
    }
}

/// Whether a text is twenty letters and digits whose remainder modulo 97 is 1. Letters count from 10 (ISO 7064).
fn is_lei(value: &str) -> bool {
    let value = value.trim();
    let rest = value.chars().try_fold(0, |rest, c| {
        let digit = c.to_digit(36).filter(|_| !c.is_ascii_lowercase())?;
        Some((rest * if digit < 10 { 10 } else { 100 } + digit) % 97)
    });
    value.len() == 20 && value.bytes().any(|byte| byte.is_ascii_uppercase()) && rest == Some(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_digits_decide_the_kind_of_a_number() {
        for (kind, value, expected) in [
            ("imo_number", "9999993", "imo_number"),
            ("imo_number", "5999010", "imo_company_number"),
            ("imo_company_number", "IMO 9999993", "imo_number"),
            ("imo_number", "5,999,010", "imo_company_number"),
            ("imo_number", "5 999 010", "imo_company_number"),
            ("imo_number", "1234568", "imo_number"),
            ("imo_number", "99999", "imo_number"),
            ("other_id", "5493001KJTIIGC8Y1R12", "lei"),
            ("other_id", "5493001KJTIIGC8Y1R13", "other_id"),
            ("registration_number", "12345678901234567890", "registration_number"),
        ] {
            let mut identifier =
                Identifier { kind: kind.parse().unwrap(), value: value.to_owned(), country: None, scheme: None };
            name(&mut identifier, SubjectKind::Organization);
            assert_eq!(identifier.kind.as_str(), expected, "{value}");
        }
    }
}
