//! The code of one customer's hit on one entry.

use std::fmt;
use std::str::FromStr;

use comity_core::values::canonical::{self, Hex32};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The largest prime of four hexadecimal digits. Any one wrong digit changes the remainder.
const CHECK_MODULUS: u64 = 65_521;

/// Written as `H` and 20 hexadecimal digits, of which the last four find typing errors. The letter keeps it text in a spreadsheet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Alert(u64);

/// A text is not the code of an alert.
#[derive(Debug, thiserror::Error)]
#[error("not the code of an alert, or mistyped: copy it from the results of a screening with --receipts")]
pub struct InvalidAlert;

impl Alert {
    pub(crate) fn of(hash: Hex32) -> Self {
        Self(hash.0.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }
}

impl fmt::Display for Alert {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "H{:016X}{:04X}", self.0, self.0 % CHECK_MODULUS)
    }
}

impl FromStr for Alert {
    type Err = InvalidAlert;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim();
        let alert = text.get(1..17).and_then(|digits| u64::from_str_radix(digits, 16).ok()).map(Self);
        alert.filter(|alert| alert.to_string().eq_ignore_ascii_case(text)).ok_or(InvalidAlert)
    }
}

impl Serialize for Alert {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Alert {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        canonical::parse_str(deserializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_wrong_digit_is_noticed() {
        let text = Alert::of(Hex32(comity_core::sha256(b"x"))).to_string();
        assert_eq!(format!(" {}", text.to_lowercase()).parse::<Alert>().unwrap().to_string(), text);
        for (at, digit) in (0..text.len()).flat_map(|at| "0123456789ABCDEF+é".chars().map(move |it| (at, it))) {
            let typed = format!("{}{digit}{}", &text[..at], &text[at + 1..]);
            assert_eq!(typed.parse::<Alert>().is_ok(), typed == text, "{typed}");
        }
    }
}
