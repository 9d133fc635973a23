use comity_core::approvals::approval::{ApprovalKind, LateEffect};
use comity_core::values::canonical::Hex32;

use super::*;
use crate::test_store::{TestStore, at, person, version};

fn waiting(n: u32) -> NewApproval {
    NewApproval {
        id: format!("A-{n:08}"),
        kind: ApprovalKind::Share,
        author: person("operator", "desk-7"),
        author_chain: String::new(),
        payload: br#"{"share":1}"#.to_vec(),
        summary: "Share with DE".to_owned(),
        resource: "FR-P-0000000000000000".to_owned(),
        resource_version: Some(version(1)),
        created: at(0),
        expires: at(100),
    }
}

fn refusal() -> Outcome {
    Outcome::Refused { reason: "not now".to_owned() }
}

fn failure() -> Outcome {
    Outcome::Failed { reason: None, message: "no quorum".to_owned() }
}

#[tokio::test]
async fn another_person_decides_once() {
    let test = TestStore::new().await;
    let approvals = test.store.approvals();
    let asked = approvals.create(waiting(1)).await.unwrap();
    assert_eq!((asked.state, asked.payload.as_slice()), (ApprovalState::Pending, br#"{"share":1}"#.as_slice()));
    assert!(matches!(approvals.create(waiting(1)).await, Err(ApprovalError::IdTaken { .. })));

    // A person is the same in each role.
    let own = approvals.claim(&asked.id, &person("approver", "desk-7"), at(1)).await;
    assert!(matches!(own, Err(ApprovalError::SamePerson { .. })), "{own:?}");
    let claims = (0..8).map(|n| {
        let (approvals, id) = (approvals.clone(), asked.id.clone());
        tokio::spawn(async move { approvals.claim(&id, &person("approver", &format!("desk-1{n}")), at(2)).await })
    });
    let mut won = 0;
    for claim in claims.collect::<Vec<_>>() {
        match claim.await.unwrap() {
            Ok(approval) => {
                won += 1;
                assert_eq!(approval.state, ApprovalState::Running);
            }
            Err(ApprovalError::NotPending { state: ApprovalState::Running, decided_by: Some(_), .. }) => {}
            Err(other) => panic!("{other}"),
        }
    }
    assert_eq!(won, 1);
    let outcome = Outcome::ClearancesApplied { version: 2 };
    let done = approvals.finish(&asked.id, outcome.clone()).await.unwrap();
    assert_eq!((done.state, done.outcome), (ApprovalState::Done, Some(StoredOutcome::from(&outcome))));
    assert!(done.decided_by.is_some() && done.decided == Some(at(2)));
    let again = approvals.finish(&asked.id, failure()).await;
    assert!(matches!(again, Err(ApprovalError::NotRunning { state: ApprovalState::Done, .. })));
}

#[tokio::test]
async fn refused_expired_and_unknown_cannot_be_claimed() {
    let test = TestStore::new().await;
    let (approvals, second) = (test.store.approvals(), person("approver", "desk-2"));
    let refused = approvals.create(waiting(1)).await.unwrap();
    let refused = approvals.refuse(&refused.id, &second, refusal(), at(1)).await.unwrap();
    assert_eq!(
        (refused.state, refused.outcome.map(|it| it.english)),
        (ApprovalState::Refused, Some("not now".to_owned()))
    );
    let claim = approvals.claim(&refused.id, &second, at(2)).await.unwrap_err();
    assert_eq!(claim.to_string(), format!("approval {} is refused already, by {second}", refused.id));
    let expired = approvals.create(waiting(2)).await.unwrap();
    let claim = approvals.claim(&expired.id, &second, at(100)).await;
    assert!(matches!(claim, Err(ApprovalError::Expired { .. })), "{claim:?}");
    assert!(matches!(approvals.claim("A-X", &second, at(1)).await, Err(ApprovalError::NotFound { .. })));
}

#[tokio::test]
async fn requests_that_a_crash_interrupted_are_pending_again() {
    let test = TestStore::new().await;
    let second = person("approver", "desk-2");
    for n in 1..=3 {
        test.store.approvals().create(waiting(n)).await.unwrap();
        test.store.approvals().claim(&waiting(n).id, &second, at(1)).await.unwrap();
    }
    test.store.approvals().finish(&waiting(2).id, failure()).await.unwrap();
    let back = test.store.approvals().put_back(&waiting(3).id, None).await.unwrap();
    assert_eq!((back.state, back.decided_by), (ApprovalState::Pending, None));
    let test = test.reopen().await;
    let approvals = test.store.approvals();
    let states = approvals.list(None, None, 10).await.unwrap().into_iter().map(|a| a.state).collect::<Vec<_>>();
    assert_eq!(states, [ApprovalState::Pending, ApprovalState::Failed, ApprovalState::Pending]);
    let pending = approvals.list(Some(ApprovalState::Pending), None, 1).await.unwrap();
    let next = approvals.list(Some(ApprovalState::Pending), Some(pending[0].position), 10).await.unwrap();
    assert_eq!((pending[0].id.as_str(), next[0].id.as_str()), ("A-00000003", "A-00000001"));
    // After a crash nobody knows whether the action took effect. So it is carried out again and not shown as refused.
    let refused = approvals.refuse("A-00000001", &second, refusal(), at(2)).await;
    assert!(matches!(refused, Err(ApprovalError::Underway { .. })), "{refused:?}");
    approvals.claim("A-00000001", &second, at(2)).await.unwrap();
    // An attempt without an effect does not make the earlier one undone.
    let back = approvals.put_back("A-00000001", None).await.unwrap();
    assert_eq!(back.outcome, Some(StoredOutcome::from(&Outcome::Interrupted)));
    let refused = approvals.refuse("A-00000001", &second, refusal(), at(2)).await;
    assert!(matches!(refused, Err(ApprovalError::Underway { .. })), "{refused:?}");
    assert_eq!(approvals.refuse("A-00000003", &second, refusal(), at(2)).await.unwrap().late_effect, None);
    approvals.claim("A-00000001", &second, at(3)).await.unwrap();
    let failed = approvals.finish("A-00000001", failure()).await.unwrap();
    assert_eq!(failed.late_effect, Some(LateEffect::Possible));
}

#[tokio::test]
async fn one_author_cannot_fill_the_table_on_sqlite() {
    let test = TestStore::new().await;
    test.tamper(
        "WITH RECURSIVE counter (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < 999)
         INSERT INTO approval (id, position, kind, state, author, seal_key, payload, summary, resource, created_at, expires_at)
         SELECT 'A-' || n, n, 'vote', 'pending', 'spiffe://fr.comity.example/operator/desk-7', x'00', x'00', x'00', '',
                0, 9000000000000000000 FROM counter",
    )
    .await;
    let approvals = test.store.approvals();
    approvals.create(waiting(1)).await.unwrap();
    let refused = approvals.create(waiting(2)).await;
    assert!(matches!(refused, Err(ApprovalError::TooMany { limit: 1_000, .. })), "{refused:?}");
    let mut other = waiting(2);
    other.author = person("operator", "desk-8");
    approvals.create(other).await.unwrap();
}

#[tokio::test]
async fn each_person_signs_a_pending_request_once() {
    let test = TestStore::new().await;
    let (approvals, second) = (test.store.approvals(), person("approver", "desk-2"));
    let signed = |name: &str, byte: u8, second: i64| ApprovalSignature {
        person: name.to_owned(),
        keyid: "00112233445566ff".parse().unwrap(),
        sig: [byte; 64],
        at: at(second),
    };
    let asked = approvals.create(NewApproval { kind: ApprovalKind::Keys, ..waiting(1) }).await.unwrap();
    approvals.sign(&asked.id, signed("desk-7", 1, 1)).await.unwrap();
    approvals.sign(&asked.id, signed("desk-2", 2, 2)).await.unwrap();
    approvals.sign(&asked.id, signed("desk-7", 3, 3)).await.unwrap();
    let kept = approvals.signatures(&asked.id).await.unwrap();
    assert_eq!(kept, [signed("desk-2", 2, 2), signed("desk-7", 3, 3)]);

    assert!(matches!(approvals.sign(&asked.id, signed("desk-7", 4, 100)).await, Err(ApprovalError::Expired { .. })));
    assert!(matches!(approvals.sign("A-X", signed("desk-7", 4, 1)).await, Err(ApprovalError::NotFound { .. })));
    approvals.claim(&asked.id, &second, at(4)).await.unwrap();
    assert!(matches!(approvals.sign(&asked.id, signed("desk-7", 4, 5)).await, Err(ApprovalError::NotPending { .. })));
    // An action that was interrupted by a crash keeps its signatures.
    let test = test.reopen().await;
    assert_eq!(test.store.approvals().signatures(&asked.id).await.unwrap(), kept);
}

/// The caller can time out between the two steps.
#[tokio::test]
async fn an_approval_and_the_request_that_made_it_are_kept_together() {
    let test = TestStore::new().await;
    let approvals = test.store.approvals();
    let request = |digest| RequestId { text: "one".to_owned(), digest: Hex32([digest; 32]) };
    let made = approvals.create_for(waiting(1), Some(request(1)), Vec::new()).await.unwrap();
    let kept = test.store.answered_calls().find(&made.author, RequestKind::Approval, "one").await.unwrap().unwrap();
    assert_eq!((kept.digest, kept.answer), (Hex32([1; 32]), made.id.to_string().into_bytes()));
    assert!(approvals.create_for(waiting(2), Some(request(2)), Vec::new()).await.is_err());
    assert_eq!(approvals.get(&waiting(2).id).await.unwrap(), None, "neither is kept");
}

#[tokio::test]
async fn items_keep_their_state_when_a_set_is_approved_again() {
    use comity_core::approvals::approval::ItemState::{Done, NotDone, Struck, Submitted};

    let test = TestStore::new().await;
    let (approvals, approver) = (test.store.approvals(), person("approver", "desk-8"));
    let id = approvals.create(waiting(1)).await.unwrap().id;
    let signature = ApprovalSignature {
        person: "desk-7".to_owned(),
        keyid: "ab".repeat(8).parse().unwrap(),
        sig: [1; 64],
        at: at(1),
    };
    for _ in 0..2 {
        approvals.sign_items(&id, (1..=1_000).map(|number| (number, signature.clone())).collect()).await.unwrap();
    }
    assert_eq!(approvals.item_signatures(&id).await.unwrap()[&1_000], [signature]);
    assert_eq!(approvals.item_signers(&id).await.unwrap(), ["desk-7"]);

    approvals.claim_set(&id, &approver, [1].into(), at(1)).await.unwrap();
    approvals.mark_submitted(&id, vec![2, 3, 4]).await.unwrap();
    let tabled = Outcome::Tabled { ballot: Hex32([1; 32]) };
    let results = vec![ItemResult { number: 2, outcome: tabled.clone() }, ItemResult { number: 3, outcome: failure() }];
    approvals.finish_items(&id, results).await.unwrap();
    approvals.put_back(&id, Some(Outcome::Submitted)).await.unwrap();
    for underway in [2, 4] {
        let refused = approvals.claim_set(&id, &approver, [underway, 6].into(), at(2)).await;
        assert!(
            matches!(refused, Err(ApprovalError::ItemUnderway { number, .. }) if number == underway),
            "{refused:?}"
        );
    }
    approvals.claim_set(&id, &approver, [3, 5].into(), at(2)).await.unwrap();
    let states = approvals.item_states(&id).await.unwrap();
    assert_eq!(states, [(1, Struck), (2, Done), (3, NotDone), (4, Submitted), (5, Struck)].into());
    assert_eq!(approvals.item_outcomes(&id).await.unwrap()[&2], StoredOutcome::from(&tabled));
}
