//! For every kind of action: its key and the state that it rests on, or why it has none.

use comity_core::approvals::action_name::ActionName;
use comity_core::messages::reason::Reason;

use super::events::Event;
use super::rows::{self, Row, Scene};
use super::table;
use crate::approvals::keys::RequestKey;
use crate::error::AppError;
use crate::recalls::take_back_tests::Partner;
use crate::test_node::{TestNode, approver};

/// Each `Err` says why there is none.
struct Declared {
    key: Result<RequestKey, &'static str>,
    /// A change of the state that it rests on.
    lapses_by: Result<Event, &'static str>,
}

const BOTH_MEANT: &str = "two can both be meant";
const MUST_NOT_WAIT: &str = "it takes away, so nothing that waits may block it";
const LOOSENING: &str = "a waiting loosening would block a tightening";
const LATER_LAPSES: &str = "one lapses when the other is carried out, and nothing that was typed is lost";
const NO_SILENCE: &str = "it rests on its ballot, but one node alone has no silence procedure";

/// INVARIANT: a new kind of action has a new row, and that does not compile without its line here.
fn declared(row: Row, scene: &Scene) -> Declared {
    let record = || scene.record.unwrap();
    let ballot = || scene.ballot.unwrap();
    let (key, lapses_by) = match row {
        // The shares of requests for delisting, and of their refusals, are in `refusals_to_delist`.
        Row::Renewal => (Err(BOTH_MEANT), Ok(Event::Edit)),
        Row::Handover => (Err(BOTH_MEANT), Ok(Event::OtherTerms)),
        Row::Grant | Row::Consent | Row::Refusal => (Err(LATER_LAPSES), Ok(Event::OppositeAnswer)),
        Row::Decline => (Err(BOTH_MEANT), Ok(Event::PartnerRetracts)),
        Row::Answer => (Err(BOTH_MEANT), Ok(Event::Edit)),
        Row::Correction => (Ok(RequestKey::Correction(record())), Ok(Event::Edit)),
        Row::Dossier | Row::AttachMeasure => (Err(BOTH_MEANT), Ok(Event::Annulment)),
        Row::Listing | Row::Amendment | Row::Set => (Ok(RequestKey::Tabling(record())), Ok(Event::Edit)),
        Row::Delisting => {
            let key = RequestKey::Motion { entry: scene.entry.clone().unwrap(), kind: "delist", annuls: false };
            (Ok(key), Ok(Event::Delisting))
        }
        Row::Review => (Err(LATER_LAPSES), Ok(Event::Delisting)),
        Row::Vote => (Ok(RequestKey::Vote(ballot())), Ok(Event::Vote)),
        Row::Withdrawal => (Err(MUST_NOT_WAIT), Ok(Event::BallotWithdrawn)),
        Row::EndMeasure => (Err(MUST_NOT_WAIT), Ok(Event::Twin)),
        Row::Contact => (Err(BOTH_MEANT), Err("it says the whole new value")),
        Row::Recall | Row::RecallLost | Row::TakeBack | Row::Erasure | Row::Erasures | Row::ErasureOfReasons => {
            (Err(MUST_NOT_WAIT), Err("no later change may prevent it"))
        }
        Row::Retain => (Err(BOTH_MEANT), Ok(Event::PartnerRetracts)),
        Row::CannotComply => (Err(BOTH_MEANT), Err("it only states a fact about a recall, and a recall never changes")),
        Row::Policy | Row::Policies => (Err(LOOSENING), Ok(Event::NarrowerPolicies)),
        Row::People => (Err(LOOSENING), Ok(Event::LowerClearance)),
        Row::Pins => (Err(LOOSENING), Ok(Event::Pinning)),
        Row::Stale(ActionName::Hold) => (Ok(RequestKey::Hold(ballot())), Err(NO_SILENCE)),
        Row::Stale(ActionName::Object) => (Ok(RequestKey::Objection(ballot())), Err(NO_SILENCE)),
        Row::Stale(ActionName::ExtendHold | ActionName::LiftHold) => (Err(LATER_LAPSES), Err(NO_SILENCE)),
        Row::Stale(ActionName::DeclareLoss) => (Err(BOTH_MEANT), Err("it rests on a loss, which needs a witness")),
        Row::Stale(name) => panic!("{name:?} has no line here"),
    };
    Declared { key, lapses_by }
}

/// Requests the action of a row, and returns its keys and the id of its approval.
async fn request(node: &TestNode, row: Row, scene: &Scene) -> Result<(Vec<RequestKey>, String), AppError> {
    let asked = rows::ask(node, row, scene).await?;
    let author = asked.author.clone();
    let mut keys = node.approvals.keys_of(&author, &asked.action).await?;
    if row == Row::Set {
        keys.extend(asked.action.commands().iter().filter_map(RequestKey::of_command));
    }
    Ok((keys, node.approvals.request_by(&author.into(), asked).await?.approval.id))
}

async fn has_lapsed(node: &TestNode, id: &str) -> bool {
    node.approvals.approval(&approver(), id).await.unwrap().lapse.is_some()
}

/// What is wrong with one row.
async fn faults_of(node: &TestNode, row: Row) -> Vec<String> {
    let scene = Scene::of(node, row).await;
    Partner::of(node, "DE").fetch().await;
    let Declared { key, lapses_by } = declared(row, &scene);
    let (keys, id) = request(node, row, &scene).await.unwrap();
    let mut faults = Vec::new();
    if keys != key.iter().cloned().collect::<Vec<_>>() {
        faults.push(format!("{row:?} has the keys {keys:?}"));
    }
    if matches!(row, Row::Stale(_)) {
        return faults;
    }
    // A batch leaves an item out instead, which `second_requests` shows.
    let is_refused = request(node, row, &scene).await.is_err_and(|error| error.reason() == Reason::RequestWaits);
    if row != Row::Set && is_refused != key.is_ok() {
        faults.push(format!("a second {row:?} is refused: {is_refused}"));
    }
    if has_lapsed(node, &id).await {
        faults.push(format!("{row:?} has lapsed at once"));
    }
    if let Ok(event) = lapses_by {
        let has_happened = event.happen_to_all(node).await || event.happen_to(node, row, &scene).await;
        if !has_happened || !has_lapsed(node, &id).await {
            faults.push(format!("{row:?} outlasts {event:?}, which has happened: {has_happened}"));
        }
    }
    faults
}

#[tokio::test]
async fn every_action_has_the_key_and_rests_on_the_state_that_is_declared() {
    let shared_node = table::node().await;
    let mut faults = Vec::new();
    for row in ActionName::ALL.iter().flat_map(|name| rows::rows_of(*name)) {
        let changes_whole_node = matches!(row, Row::Policy | Row::Policies | Row::People | Row::Pins);
        if changes_whole_node {
            faults.extend(faults_of(&table::node().await, row).await);
        } else {
            faults.extend(faults_of(&shared_node, row).await);
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}
