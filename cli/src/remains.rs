//! The lines on what an erasure does not remove. JSON has every remainder.

use comity_client::Coded;
use comity_core::erasure::Remainder;

const USUAL: &str =
    "backups, exports, other records with the name, and traces such as its id; see docs/personal-data.md";

pub(crate) fn line(remainder: &Remainder) -> Option<String> {
    if *remainder == Remainder::OtherSources {
        return Some(USUAL.to_owned());
    }
    remainder.has_own_line().then(|| remainder.to_string())
}

pub(crate) fn coded_line(remainder: &Coded<Remainder>) -> Option<String> {
    remainder.code.as_ref().map_or_else(|| Some(remainder.english.clone()), line)
}
