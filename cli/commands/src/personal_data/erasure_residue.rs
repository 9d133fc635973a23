//! The lines on what an erasure does not remove. JSON has every remainder.

use comity_client::Coded;
use comity_core::MemberId;
use comity_core::personal_data::erasure::{ErasureResidue, ErasureStop};

const USUAL: &str =
    "backups, exports, other records with the name, and traces such as its id; see docs/reference/personal-data.md";

pub(crate) fn line(remainder: &ErasureResidue) -> Option<String> {
    if *remainder == ErasureResidue::OtherSources {
        return Some(USUAL.to_owned());
    }
    remainder.has_own_line().then(|| remainder.to_string())
}

pub(crate) fn coded_line(remainder: &Coded<ErasureResidue>) -> Option<String> {
    remainder.code.as_ref().map_or_else(|| Some(remainder.english.clone()), line)
}

/// Why one of several records that are erased together is not erased.
pub(crate) fn stop(stop: Option<ErasureStop>) -> String {
    let text = match stop {
        Some(ErasureStop::Changed) => "NOT erased: it was edited after the request",
        Some(ErasureStop::InUse) => "NOT erased: it is still in use",
        Some(ErasureStop::Kept) => "NOT erased: a partner has answered that a copy remains",
        Some(ErasureStop::InDossier) => "NOT erased: it is in a dossier that the author is not cleared for",
        None => "NOT erased",
    };
    text.to_owned()
}

/// When one of several records that are erased together is erased.
pub(crate) fn conditions(parties: &[MemberId], authorities: &[impl ToString]) -> String {
    let parties = (!parties.is_empty())
        .then(|| format!("it is destroyed by {}", comity_offline::member_codes::joined(parties, ", ")));
    let authorities = authorities.iter().map(|authority| format!("you have told {}", authority.to_string()));
    let conditions = Vec::from_iter(parties.into_iter().chain(authorities));
    match conditions.as_slice() {
        [] => "erased at once".to_owned(),
        _ => format!("recalled, and erased once {}", conditions.join(" and ")),
    }
}
