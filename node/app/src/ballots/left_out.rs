//! What is left out of a set, and why.

use std::collections::BTreeSet;

use comity_core::action::SetAction;
use comity_core::approval::LeftOut;
use comity_core::list::Ballot;
use comity_core::reason::Reason;
use comity_core::tabled_together::can_be_in_a_set;
use comity_core::{FieldProblem, Violations};

use crate::error::AppError;

/// So that the answer about 1,000 items fits into a message.
const MESSAGE_MAX_CHARS: usize = 500;
const ID_MAX_CHARS: usize = 64;

/// The first of all items with the same key.
///
/// # Errors
/// There are none, or more than a set can have.
pub(super) fn distinct<T, K: Ord>(field: &str, mut items: Vec<T>, key: impl Fn(&T) -> K) -> Result<Vec<T>, Violations> {
    let mut seen = BTreeSet::new();
    items.retain(|item| seen.insert(key(item)));
    if !(1..=SetAction::ITEMS_MAX).contains(&items.len()) {
        return Err(Violations::one(field, FieldProblem::none_or_too_many(items.len(), SetAction::ITEMS_MAX)));
    }
    Ok(items)
}

/// # Errors
/// A failure of the node itself is returned, because it is not about one item.
pub(super) fn left_out(id: &str, name: String, error: AppError) -> Result<LeftOut, AppError> {
    let problem = match &error {
        AppError::Internal(_) => return Err(error),
        AppError::Invalid(violations) => violations.as_slice().first().map(|first| first.problem.clone()),
        _ => None,
    };
    let message = error.to_string().chars().take(MESSAGE_MAX_CHARS).collect();
    Ok(LeftOut { id: id.chars().take(ID_MAX_CHARS).collect(), name, reason: error.reason(), problem, message })
}

/// INVARIANT: a set of ballots has only listings and amendments, so that nobody consents to a change of keys or members unawares.
pub(super) fn ensure_can_be_in_a_set(ballot: &Ballot) -> Result<(), AppError> {
    if can_be_in_a_set(ballot.motion.kind()) {
        return Ok(());
    }
    let problem = format!("it is not a listing or an amendment, and is decided by itself: {}", ballot.motion);
    Err(AppError::Precondition { reason: Reason::NotAListing, problem })
}
