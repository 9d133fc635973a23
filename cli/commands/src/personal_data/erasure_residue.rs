//! The lines on what an erasure does not remove. JSON has every remainder.

use comity_client::Coded;
use comity_core::MemberId;
use comity_core::personal_data::erasure::ErasureResidue;

const USUAL: &str =
    "backups, exports, other records with the name, and traces such as its id; see docs/personal-data.md";

pub(crate) fn line(remainder: &ErasureResidue) -> Option<String> {
    if *remainder == ErasureResidue::OtherSources {
        return Some(USUAL.to_owned());
    }
    remainder.has_own_line().then(|| remainder.to_string())
}

pub(crate) fn coded_line(remainder: &Coded<ErasureResidue>) -> Option<String> {
    remainder.code.as_ref().map_or_else(|| Some(remainder.english.clone()), line)
}

/// What becomes of one of several records that are erased together.
pub(crate) fn fate(parties: &[MemberId], authorities: &[impl ToString], is_stopped: bool) -> String {
    let parties = (!parties.is_empty())
        .then(|| format!("it is destroyed by {}", comity_offline::member_codes::joined(parties, ", ")));
    let authorities = authorities.iter().map(|authority| format!("you have told {}", authority.to_string()));
    let conditions = Vec::from_iter(parties.into_iter().chain(authorities));
    match conditions.as_slice() {
        _ if is_stopped => "NOT erased: it has changed or has an obstacle, or a partner keeps it".to_owned(),
        [] => "erased at once".to_owned(),
        _ => format!("recalled, and erased once {}", conditions.join(" and ")),
    }
}
