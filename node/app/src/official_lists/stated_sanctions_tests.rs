//! What counts as a list's word on a measure, and which measure is replaced.

use comity_core::list::Measure;
use comity_core::official::designation::NO_SANCTION;
use comity_core::official::gaps::{GapId, GapKind, Remedy};
use serde_json::json;

use super::every_change_tests::{dismiss, follow_routine, import, listed_by, measures, read, tasks, whole_record};
use crate::test_node::operator;

#[tokio::test]
async fn a_record_that_denies_every_sanction_ends_the_measure() {
    let mut record = whole_record();
    let (node, _) = listed_by("FR", &record).await;
    record.imposes = read(json!([NO_SANCTION]));
    import(&node, &record).await;
    let gaps = tasks(&node).await;
    assert!(gaps.iter().any(|it| (it.kind, it.remedy) == (GapKind::DifferingMeasure, Some(Remedy::EndMeasures))));
}

#[tokio::test]
async fn a_measure_is_replaced_beside_one_whose_gap_is_dismissed() {
    let mut record = whole_record();
    let (node, entry) = listed_by("FR", &record).await;
    let listed = measures(&node, &entry).remove(0);
    let own = Measure { id: "T1".parse().unwrap(), legal_act: "Order 9".into(), ..listed };
    node.approve(
        node.ballots.requests.request_measure_attachment(&operator(), entry.clone(), own.clone()).await.unwrap(),
    )
    .await;
    record.imposes = read(json!(["travel_ban"]));
    import(&node, &record).await;
    let gaps = tasks(&node).await;
    dismiss(&node, gaps.iter().find(|gap| gap.id == GapId::of_differing(&entry, &own.id)).unwrap()).await;

    follow_routine(&node).await;
    assert_eq!(Vec::from_iter(measures(&node, &entry).into_iter().map(|it| it.imposes)), [own.imposes, record.imposes]);
}
