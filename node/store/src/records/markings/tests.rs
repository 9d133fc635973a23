use comity_core::Tier;

use super::*;
use crate::copies::tests::{page_of, retractions};
use crate::test_store::{TestStore, member, record, revision, version};

async fn versions(test: &TestStore, id: RecordId) -> Vec<VersionId> {
    let history = test.store.markings().histories(&[id]).await.unwrap().remove(&id);
    history.into_iter().flatten().map(|marked| marked.version).collect()
}

#[tokio::test]
async fn replaced_and_deleted_versions_leave_their_markings_also_in_a_migrated_store() {
    for is_migrated in [false, true] {
        let mut test = TestStore::with_drafts(1).await;
        test.store.records().revise(record("FR", 1), version(1), revision(2, "Second")).await.unwrap();
        test.store.copies().apply_page(page_of(&[(1, 1, "One"), (2, 2, "Two")])).await.unwrap();
        if is_migrated {
            test.tamper("DELETE FROM former_marking").await;
            test.tamper("UPDATE copy SET version = NULL, marking = NULL").await;
            test.tamper("INSERT INTO store_note (name, value) VALUES ('markings_to_fill', '')").await;
            test = test.reopen().await;
        }
        test.store.copies().apply_page(page_of(&[(3, 1, "Again")])).await.unwrap();
        test.store.copies().apply_page(retractions(&[(4, 2)])).await.unwrap();
        assert_eq!(versions(&test, record("FR", 1)).await, [version(1), version(2)]);
        assert_eq!(versions(&test, record("DE", 1)).await, [version(1), version(3)]);
        assert_eq!(versions(&test, record("DE", 2)).await, [version(2)]);
        assert_eq!(versions(&test, record("DE", 3)).await, []);
    }
}

#[tokio::test]
async fn counts_leave_out_hidden_markings() {
    let test = TestStore::with_drafts(1).await;
    test.share(1, 1, &["DE"]).await;
    test.store.copies().apply_page(page_of(&[(1, 1, "One")])).await.unwrap();
    for (cleared, count) in [(Tier::Secret, 1), (Tier::Public, 0)] {
        let hidden = test.store.markings().hidden(&|marking| marking.tier > cleared).await.unwrap();
        assert_eq!(test.store.copies().counts(&hidden).await.unwrap().values().sum::<u64>(), count);
        assert_eq!(test.store.outbox().lag(member("DE"), &hidden).await.unwrap().queued, count);
    }
}
