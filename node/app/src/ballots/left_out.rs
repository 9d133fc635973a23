//! What is left out of a batch, and why.

use std::collections::BTreeSet;

use comity_core::approvals::action::BatchAction;
use comity_core::approvals::approval::LeftOut;
use comity_core::list::Ballot;
use comity_core::list::tabled_together::BallotClass;
use comity_core::messages::reason::Reason;
use comity_core::{FieldProblem, Violations};

use crate::error::AppError;

/// So that the answer about 1,000 items fits into a message.
const MESSAGE_MAX_CHARS: usize = 500;
const ID_MAX_CHARS: usize = 64;

/// The first of all items with the same key.
///
/// # Errors
/// There are none, or more than a batch can have.
pub(super) fn distinct<T, K: Ord>(field: &str, mut items: Vec<T>, key: impl Fn(&T) -> K) -> Result<Vec<T>, Violations> {
    let mut seen = BTreeSet::new();
    items.retain(|item| seen.insert(key(item)));
    if !(1..=BatchAction::ITEMS_MAX).contains(&items.len()) {
        return Err(Violations::one(field, FieldProblem::none_or_too_many(items.len(), BatchAction::ITEMS_MAX)));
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

/// INVARIANT: a batch has only ballots of the class that was asked for, so that nobody consents unawares to a delisting,
/// an annulment, or a change of keys or members.
pub(super) fn ensure_class(ballot: &Ballot, class: BallotClass) -> Result<(), AppError> {
    let why = match (BallotClass::of(&ballot.motion), class) {
        (Some(own), _) if own == class => return Ok(()),
        (Some(BallotClass::Delistings), _) => "it is a delisting, and those have batches of their own (--delistings)",
        (Some(BallotClass::Listings), _) => "it is not a delisting",
        (None, _) => "it is decided by itself",
    };
    Err(AppError::Precondition { reason: Reason::NotAListing, problem: format!("{why}: {}", ballot.motion) })
}
