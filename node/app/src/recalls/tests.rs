use comity_core::Tier;
use comity_core::testing::{member, proposal_id};
use comity_store::recalls::PartyAnswer;

use super::*;

#[test]
fn a_party_is_unreachable_only_if_it_has_not_fetched_the_recall_in_time() {
    let at = |seconds: i64| Timestamp::from_micros(seconds * 1_000_000).unwrap();
    let party =
        |code, fetched, answer| PartyAnswer { party: member(code), fetched, answer, envelope: None, answered: None };
    let recall = StoredRecall {
        recall: RecordId::new(member("FR"), RecordKind::Recall, [7; 10]),
        record: proposal_id(member("FR"), 1),
        reason: "a mistake".to_owned(),
        marking: Marking::originator_only(Tier::Secret),
        author: "spiffe://fr.comity.example/operator/desk-1".parse().unwrap(),
        started: at(100),
        parties: vec![
            party("DE", None, None),
            party("CA", Some(at(101)), None),
            party("AU", Some(at(101)), Some(Answer::Retained)),
        ],
    };
    let view = RecallView { recall, answers: Vec::new() };
    let after = |seconds: i64| [0, 1, 2].map(|party| view.standing(party, at(100 + seconds)));
    assert_eq!(after(UNREACHABLE_AFTER_SECONDS - 1), ["not_reached_yet", "told", "retained"]);
    assert_eq!(after(UNREACHABLE_AFTER_SECONDS), ["unreachable", "told", "retained"]);
}
