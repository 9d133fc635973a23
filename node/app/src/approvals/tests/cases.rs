//! Every kind of action is open on its own case, and on no other.

use comity_core::SpiffeId;
use comity_core::approvals::action_name::ActionName;
use comity_core::list::CaseId;

use super::rows::{self, Row, Scene};
use super::table::node;
use crate::recalls::take_back_tests::Partner;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, approver, operator};

/// The case of a row's action. `linked` is the proposal to which the row's evidence links.
fn case_of(row: Row, scene: &Scene, linked: CaseId) -> Option<CaseId> {
    match row {
        Row::Renewal | Row::Grant | Row::Consent | Row::Refusal | Row::Handover | Row::Correction => Some(linked),
        Row::Answer | Row::Recall | Row::Erasure | Row::Erasures | Row::TakeBack => Some(linked),
        Row::Dossier | Row::Amendment | Row::Delisting | Row::AttachMeasure | Row::EndMeasure | Row::Review => {
            scene.entry.clone().map(CaseId::Entry)
        }
        Row::ErasureOfReasons => scene.reviewed.clone().map(CaseId::Entry),
        Row::Stale(ActionName::DeclareLoss) => None,
        Row::Listing | Row::Set | Row::Vote | Row::Withdrawal | Row::Stale(_) => scene.record.map(CaseId::Proposal),
        Row::Retain | Row::CannotComply => scene.copy.as_ref().map(|(id, _)| CaseId::Proposal(*id)),
        // The request in `Decline` names no entry, and the record in `RecallLost` is no longer in the store.
        Row::Decline | Row::RecallLost => None,
        Row::Contact | Row::Policy | Row::Policies | Row::People | Row::Pins => None,
    }
}

/// The ids of the approvals that are open on a case, for the person or for colleagues.
async fn open_approvals(node: &TestNode, person: &SpiffeId, case: &CaseId) -> Vec<String> {
    let filter = TaskFilter { case: Some(case.clone()), ..TaskFilter::default() };
    let page = node.tasks.list(person, &filter, None, 100).await.unwrap();
    page.tasks.into_iter().chain(page.others).filter(|task| task.approval.is_some()).map(|task| task.about).collect()
}

#[tokio::test]
async fn every_kind_of_action_is_open_on_its_case_and_on_no_other() {
    let node = node().await;
    let mut cells = Vec::new();
    for row in ActionName::ALL.iter().flat_map(|name| rows::rows_of(*name)) {
        let linked = rows::draft(&node).await;
        let scene = Scene::with_link(&node, row, Some(linked)).await;
        cells.push((row, case_of(row, &scene, CaseId::Proposal(linked)), scene));
    }
    Partner::of(&node, "DE").fetch().await;
    let mut expected = Vec::new();
    for (row, case, scene) in cells {
        let asked = rows::ask(&node, row, &scene).await.unwrap_or_else(|error| panic!("{row:?}: {error}"));
        let id = node.approvals.ask(asked).await.unwrap().approval.id;
        expected.extend(case.map(|case| (row, case, id)));
    }
    for (row, case, id) in expected {
        for person in [operator(), approver()] {
            assert_eq!(open_approvals(&node, &person, &case).await, [id.as_str()], "{row:?} for {person}");
        }
    }
}
