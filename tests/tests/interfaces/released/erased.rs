//! What was erased under 0.5.0 does not come back with the upgrade.

use crate::released::Release;
use crate::released::kept::Kept;

/// A draft that two people of FR erased.
const RECORD: &str = "FR-P-VS80M03ND4AATXNB";
/// The subject of an entry whose texts the members erased.
const ERASED_NAME: &str = "OSKELL";
const LISTED_NAME: &str = "DORVANE";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs faketime, zstd"]
async fn an_erased_record_and_erased_texts_stay_erased() {
    let kept = Kept::start(&Release::named("9992f157")).await;
    let refusal = kept.ask("fr-operator-desk-1", &format!("proposal show {RECORD}")).unwrap_err();
    assert!(refusal.contains("NOT_FOUND"), "{refusal}");

    assert!(kept.read("public/proof.json").contains(ERASED_NAME), "the folder from before the erasure has the name");
    for member in ["fr", "de", "ca", "au"] {
        let export = kept.ask(&format!("{member}-operator-desk-1"), "list export --commands").unwrap().to_string();
        assert!(export.contains(LISTED_NAME), "{member}");
        assert!(!export.contains(ERASED_NAME), "{member}");
    }
}
