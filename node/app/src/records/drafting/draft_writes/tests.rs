use comity_core::messages::reason::Reason;
use comity_core::values::canonical;

use super::*;
use crate::test_node::{TestNode, operator, person, proposal};

fn new(key: &str) -> DraftWrite {
    DraftWrite {
        target: DraftTarget::New { key: key.to_owned(), amends: None },
        document: proposal("New").into_bytes(),
    }
}

fn stored_id(written: &DraftWritten) -> RecordId {
    let DraftWritten::Stored { id, .. } = written else { panic!("{written:?}") };
    *id
}

#[tokio::test]
async fn assessments_and_sources_are_not_read_and_stay_unless_the_whole_draft_is_saved() {
    let (node, author) = (TestNode::new().await, operator());
    let mut whole = Proposal::from_json(proposal("First").as_bytes()).unwrap();
    whole.assessment = Some("He still holds the post.".to_owned());
    whole.sources = vec![canonical::from_slice(br#"{"description":"A defector"}"#).unwrap()];
    let first = node
        .records
        .editor
        .create_record(&author, RecordKind::Proposal, &canonical::to_vec(&whole), None)
        .await
        .unwrap();
    let read = node.records.reader.drafts(&author, &[first.id], "", 1_000).await.unwrap().0;
    let text = String::from_utf8(read[0].document_json().unwrap()).unwrap();
    assert!(!text.contains("post") && !text.contains("defector"), "{text}");

    let target = DraftTarget::After { id: first.id, version: first.version, is_whole: false };
    let write = DraftWrite { target, document: text.replace("First", "Second").into_bytes() };
    assert!(!node.records.editor.save_drafts(&author, vec![write.clone()], true).await.unwrap().1);
    assert!(node.records.editor.save_drafts(&author, vec![write.clone()], false).await.unwrap().1);
    let expected = String::from_utf8(first.document_json().unwrap()).unwrap().replace("First", "Second");
    assert_eq!(node.stored(first.id).await.document.to_json(), expected.into_bytes());

    let (results, is_stored) = node.records.editor.save_drafts(&author, vec![new("a"), write], false).await.unwrap();
    assert!(
        matches!(&results[..], [DraftWritten::Valid, DraftWritten::Refused(error)] if error.reason() == Reason::VersionChanged)
    );
    assert!(!is_stored && node.records.reader.drafts(&author, &[], "", 1_000).await.unwrap().0.len() == 1);

    whole.assessment = None;
    let target = DraftTarget::After { id: first.id, version: node.stored(first.id).await.version, is_whole: true };
    let document = canonical::to_vec(&whole);
    node.records
        .editor
        .save_drafts(&author, vec![DraftWrite { target, document: document.clone() }], false)
        .await
        .unwrap();
    assert_eq!(node.stored(first.id).await.document.to_json(), document);
}

#[tokio::test]
async fn a_key_makes_one_draft_until_that_is_withdrawn() {
    let (node, author) = (TestNode::new().await, operator());
    let save = async |drafts| node.records.editor.save_drafts(&author, drafts, false).await.unwrap().0;
    assert!(matches!(save(vec![new("a"), new("a")]).await[1], DraftWritten::Refused(_)));
    let id = stored_id(&save(vec![new("a")]).await[0]);
    assert!(matches!(save(vec![new("a")]).await[0], DraftWritten::Existing(existing) if existing == id));
    node.records.editor.withdraw_record(&author, id, None).await.unwrap();
    assert_ne!(stored_id(&save(vec![new("a")]).await[0]), id);
}

#[tokio::test]
async fn drafts_are_read_in_pages_and_a_call_saves_at_most_a_thousand() {
    let (node, author) = (TestNode::new().await, operator());
    let many = |count: usize| (0..count).map(|n| new(&n.to_string())).collect();
    assert!(node.records.editor.save_drafts(&author, many(1_001), false).await.is_err());
    let ids: Vec<_> =
        node.records.editor.save_drafts(&author, many(201), false).await.unwrap().0.iter().map(stored_id).collect();
    for wanted in [&ids[..], &[]] {
        let (first, token) = node.records.reader.drafts(&author, wanted, "", 200).await.unwrap();
        let (second, end) = node.records.reader.drafts(&author, wanted, &token, 200).await.unwrap();
        assert_eq!((first.len(), second.len(), second[0].id, end.as_str()), (200, 1, ids[0], ""));
    }
}

#[tokio::test]
async fn the_key_of_an_erased_draft_makes_no_other_for_its_author_or_a_colleague() {
    let node = TestNode::new().await;
    let save = async |who| node.records.editor.save_drafts(&who, vec![new("a")], false).await.unwrap().0.remove(0);
    let id = stored_id(&save(operator()).await);
    node.erase(id).await;
    for who in [operator(), person("operator", "other")] {
        assert!(matches!(save(who).await, DraftWritten::Erased(erased) if erased == id));
    }
}
