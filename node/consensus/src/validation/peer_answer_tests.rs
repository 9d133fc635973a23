use super::*;

fn asked(term: u64, prev: Option<u64>, last: Option<u64>) -> SentEntries {
    SentEntries { vote: Vote::new_committed(term, 1), prev, last }
}

#[test]
fn answers_that_would_stop_this_node_are_rejected() {
    let mut confirmed = ConfirmedEntries::default();
    let conflict = AppendResponse::Conflict;
    assert!(matches!(
        confirmed.append_answer(&asked(1, None, None), &conflict),
        Err(ImplausibleAnswer::ConflictAtTheBeginning)
    ));
    confirmed.append_answer(&asked(1, Some(4), Some(9)), &AppendResponse::Success).unwrap();
    confirmed.append_answer(&asked(1, Some(2), Some(2)), &AppendResponse::Success).unwrap();
    assert!(matches!(
        confirmed.append_answer(&asked(1, Some(9), Some(9)), &conflict),
        Err(ImplausibleAnswer::LostItsLog(9))
    ));
    confirmed.append_answer(&asked(1, Some(10), Some(12)), &conflict).unwrap();
    // With another vote, another leader may have cut off entries that were confirmed before.
    confirmed.append_answer(&asked(3, Some(9), Some(9)), &conflict).unwrap();

    let higher = |term| AppendResponse::HigherVote(Vote::new(term, 2));
    confirmed.append_answer(&asked(3, None, None), &higher(4)).unwrap();
    let lie = confirmed.append_answer(&asked(3, None, None), &higher(2));
    assert!(matches!(lie, Err(ImplausibleAnswer::NotHigher { .. })));
    let lie = confirmed.append_answer(&asked(3, None, None), &higher(1 << 50));
    assert!(matches!(lie, Err(ImplausibleAnswer::TermTooFar { .. })));
    assert!(vote_answer(&Vote::new(3, 1), &Vote::new(1 << 50, 2)).is_err());
}
