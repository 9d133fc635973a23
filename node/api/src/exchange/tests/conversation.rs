//! FR and DE write, approve and exchange messages on one proposal in any order, and some pages are lost. Once all has
//! arrived, both see the same order and the same open questions.

use std::collections::BTreeSet;

use comity_app::{ApprovalRequest, ApproverDecision, Node, Page};
use comity_core::records::conversation::in_order;
use comity_core::records::document::Stance;
use comity_core::testing::member;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, RecordKind, SpiffeId};
use proptest::prelude::*;
use serde_json::json;

use super::nodes::{Nodes, Running, person};
use super::run::with_clock;

/// The side that acts: 0 is FR, which has the proposal, and 1 is DE.
#[derive(Debug, Clone, Copy)]
enum Step {
    /// FR writes a reply, and DE a question.
    Write(usize),
    /// The oldest or the newest request that waits.
    Approve(usize, bool),
    /// The side signs its next page, in place of one that is on its way and so is lost.
    Send(usize),
    /// The side's page arrives.
    Arrive(usize),
}

struct Side<'a> {
    running: &'a Running,
    waiting: Vec<String>,
    on_its_way: Option<Page>,
}

fn of(node: &Node, role: &str, name: &str) -> SpiffeId {
    person(node.members.member().as_str(), role, name)
}

async fn request(node: &Node, asked: ApprovalRequest) -> String {
    node.approvals.request_by(&asked.author.clone().into(), asked).await.unwrap().approval.id
}

async fn approve(node: &Node, id: &str) {
    let approver = of(node, "approver", "desk-2");
    node.approvals.decide_as_seen((&approver, Hex32([0; 32])), id, ApproverDecision::Yes(None), None).await.unwrap();
}

/// Creates a record of FR's, and returns it with the request to share it with DE.
async fn share(node: &Node, kind: RecordKind, mut document: serde_json::Value) -> (RecordId, String) {
    let author = of(node, "operator", "desk-1");
    document["marking"] = json!({"tier": "restricted", "releasable_to": ["DE"]});
    let id = node.records.editor.create_record(&author, kind, document.to_string().as_bytes(), None).await.unwrap().id;
    let asked = node.records.sharing.request_share(&author, vec![(id, None)], vec![member("DE")], None).await;
    (id, request(node, asked.unwrap()).await)
}

async fn take(sides: &mut [Side<'_>; 2], proposal: RecordId, step: Step) {
    let (Step::Write(acting) | Step::Approve(acting, _) | Step::Send(acting) | Step::Arrive(acting)) = step;
    let other = sides[1 - acting].running;
    let side = &mut sides[acting];
    let node = &side.running.node;
    match step {
        Step::Write(0) => {
            let reply = json!({"about": proposal, "stance": "support", "text": "Because."});
            side.waiting.push(share(node, RecordKind::Opinion, reply).await.1);
        }
        Step::Write(_) => {
            let author = of(node, "operator", "desk-1");
            let asked =
                node.records.sharing.request_opinion(&author, [proposal].into(), Stance::Question, Some("Why?".into()));
            side.waiting.push(request(node, asked.await.unwrap()).await);
        }
        Step::Approve(..) if side.waiting.is_empty() => {}
        Step::Approve(_, is_oldest) => {
            approve(node, &side.waiting.remove(if is_oldest { 0 } else { side.waiting.len() - 1 })).await;
        }
        Step::Send(_) => {
            let stored = other.store.copies().progress(node.members.member()).await.unwrap().last_number;
            side.on_its_way = node.exchange.next_page(other.node.members.member(), stored).await.unwrap();
        }
        Step::Arrive(_) => {
            let Some(Page { envelope, items, next_cursor, sent, .. }) = side.on_its_way.take() else { return };
            let page = other.node.exchange.verify_page(node.members.member(), envelope, items, next_cursor).unwrap();
            let receipt = other.node.exchange.store_page(page).await.unwrap();
            node.exchange.acknowledge(other.node.members.member(), &receipt, [sent]).await.unwrap();
        }
    }
}

async fn deliver_all(sides: &mut [Side<'_>; 2], proposal: RecordId) {
    for side in [0, 1] {
        // What is on its way arrives first.
        take(sides, proposal, Step::Arrive(side)).await;
        take(sides, proposal, Step::Send(side)).await;
        while sides[side].on_its_way.is_some() {
            take(sides, proposal, Step::Arrive(side)).await;
            take(sides, proposal, Step::Send(side)).await;
        }
    }
}

/// The order of the messages, and the open questions.
type Seen = (Vec<RecordId>, BTreeSet<RecordId>);

async fn seen(node: &Node, proposal: RecordId) -> Seen {
    let found = node.records.reader.conversation(&of(node, "operator", "desk-1"), proposal).await.unwrap();
    let order = in_order(found.messages.iter().map(|(message, _)| *message).collect());
    (order.into_iter().map(|(record, _)| record).collect(), found.open_questions)
}

/// What FR and DE see after these steps.
fn run(steps: &[Step]) -> [Seen; 2] {
    with_clock(async |clock| {
        let nodes = Nodes::start(tempfile::tempdir().unwrap(), Vec::new()).await;
        let [fr, de] = [&nodes.fr, &nodes.parties[0]];
        for (node, party) in [(&fr.node, "DE"), (&de.node, "FR")] {
            let policy = r#"@id("all") permit (principal, action, resource);"#.to_owned();
            let asked = node.policies.request_policy(&of(node, "policy", "legal-1"), member(party), policy, None).await;
            approve(node, &request(node, asked.unwrap()).await).await;
        }
        let subject = json!({"kind": "person", "names": [{"full": "DOE, Ada", "kind": "primary"}]});
        let proposal = json!({"title": "A case", "subject": subject, "statement_of_case": "The case."});
        let (proposal, approval) = share(&fr.node, RecordKind::Proposal, proposal).await;
        approve(&fr.node, &approval).await;
        // A node sends nothing until it has asked what became of the roster before its start.
        de.node.agreed_list.consensus().note_start_checked();
        nodes.exchange(0).await;
        let mut sides = [fr, de].map(|running| Side { running, waiting: Vec::new(), on_its_way: None });
        for step in steps {
            let later = comity_system::now().as_micros() + 1_000_000;
            clock.set(comity_core::Timestamp::from_micros(later).unwrap());
            take(&mut sides, proposal, *step).await;
        }
        deliver_all(&mut sides, proposal).await;
        [seen(&fr.node, proposal).await, seen(&de.node, proposal).await]
    })
}

fn step() -> impl Strategy<Value = Step> {
    (0..2_usize, 0..4_u8, any::<bool>()).prop_map(|(side, kind, is_oldest)| match kind {
        0 => Step::Write(side),
        1 => Step::Approve(side, is_oldest),
        2 => Step::Send(side),
        _ => Step::Arrive(side),
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 6, max_shrink_iters: 20, ..super::config() })]

    #[test]
    fn both_sides_see_the_same_conversation(steps in prop::collection::vec(step(), 20..60)) {
        let [of_france, of_germany] = run(&steps);
        prop_assert_eq!(of_france, of_germany);
    }
}

#[test]
fn a_question_that_crosses_a_reply_is_open_on_both_sides_if_it_was_sent_later() {
    use Step::{Approve, Arrive, Send, Write};
    let approved = [Write(0), Approve(0, true), Write(1), Approve(1, true)];
    for (sent, open) in [
        (vec![Send(0), Send(1), Arrive(1), Arrive(0)], 1),
        (vec![Send(1), Send(0), Arrive(0), Arrive(1)], 0),
        // The reply's first page is lost.
        (vec![Send(0), Send(1), Send(0), Arrive(0), Arrive(1)], 0),
    ] {
        let [of_france, of_germany] = run(&[&approved[..], &sent].concat());
        assert_eq!(of_france.0.len(), 2);
        assert_eq!(of_france.1.len(), open, "{sent:?}");
        assert_eq!(of_france, of_germany, "{sent:?}");
    }
}
