//! Which ballots have lost their text.

use comity_core::list::{Ballot, BallotState, ListState, Motion, entry_of_ballot, is_ballot_of_annulled};

/// Whether it gave an entry a text which the members have erased since.
pub(crate) fn is_erased_by_motion(list: &ListState, ballot: &Ballot) -> bool {
    let texts = entry_of_ballot(ballot).map(|entry| list.entry_texts(entry)).unwrap_or_default();
    texts.digests.iter().take(texts.erased).any(|text| *text == ballot.public_part)
}

/// Whether it had the text of a subject, and no node keeps that.
pub(crate) fn has_lost_subject(list: &ListState, ballot: &Ballot) -> bool {
    ballot.motion.has_subject()
        && (has_failed(ballot) || is_ballot_of_annulled(list, ballot) || is_erased_by_motion(list, ballot))
}

/// A number that grows whenever a decision erases a text.
pub(crate) fn count_erasures(list: &ListState) -> usize {
    let erases = |ballot: &&Ballot| match &ballot.motion {
        _ if has_failed(ballot) => true,
        Motion::EraseTexts { .. } => !ballot.is_open(),
        Motion::Delist { ground, .. } => ground.annuls() && !ballot.is_open(),
        _ => false,
    };
    list.ballots().filter(erases).count()
}

const fn has_failed(ballot: &Ballot) -> bool {
    matches!(ballot.state, BallotState::Rejected(_) | BallotState::Withdrawn)
}
