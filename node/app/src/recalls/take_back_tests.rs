//! Who holds what, and what becomes of it when people take it back or the holder is suspended.

use std::collections::BTreeSet;

use comity_core::approvals::approval::CautionCode;
use comity_core::audit::access::{AccessRecord, DeclaredLoss};
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::conditions::ConditionChange;
use comity_core::records::document::{GrantDecision, IntendedUse};
use comity_core::sharing::holder::HolderState::{self, Acknowledged, Retracting, Sent};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::view::{Change, PageItem, Terms};
use comity_core::testing::{member, proposal_id};
use comity_core::values::canonical;
use comity_core::{RecordId, RecordKind, SpiffeId};
use comity_store::sharing::outbox::{HeldDecisions, HeldRecord, PartyAccess};
use serde_json::json;

use crate::ApproverDecision;
use crate::action::ApprovalRequest;
use crate::approvals::link_tests::adopt;
use crate::error::AppError;
use crate::onward::NewGrant;
use crate::recalls::take_back::TakeBackSelection;
use crate::records::reading::shown::Origin;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer, proposal};

pub(crate) const COPY: bool = true;
pub(crate) const RETRACTION: bool = false;

/// A node whose policies give DE and CA the texts. The person `low` is cleared for RESTRICTED alone.
pub(crate) async fn node() -> TestNode {
    let node = TestNode::new().await;
    let people = json!({"default": {"tier": "secret"}, "people": {"low": {"tier": "restricted"}}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    for party in ["DE", "CA"] {
        node.approve(request_policy(&node, party, &["discover", "read"]).await).await;
    }
    node
}

pub(crate) async fn request_policy(node: &TestNode, party: &str, actions: &[&str]) -> ApprovalRequest {
    node.policies.request_policy(&policy_officer(), member(party), policy(party, actions), None).await.unwrap()
}

pub(crate) async fn share(node: &TestNode, id: RecordId) {
    let parties = vec![member("DE"), member("CA")];
    node.approve(node.records.sharing.request_share(&operator(), vec![(id, None)], parties, None).await.unwrap()).await;
}

/// A new proposal that is shared with DE and CA.
pub(crate) async fn shared(node: &TestNode, tier: &str) -> RecordId {
    let document = proposal("A title").replace("confidential", tier);
    let created = node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await;
    let id = created.unwrap().id;
    share(node, id).await;
    id
}

/// A partner's end of the exchange.
pub(crate) struct Partner<'a> {
    node: &'a TestNode,
    code: &'static str,
    pub(crate) acknowledged: u64,
}

impl<'a> Partner<'a> {
    pub(crate) fn of(node: &'a TestNode, code: &'static str) -> Self {
        Self { node, code, acknowledged: 0 }
    }

    /// The next page, which it does not acknowledge.
    async fn peek(&self) -> Vec<(RecordId, bool)> {
        let page = self.node.exchange.next_page(member(self.code), self.acknowledged).await.unwrap();
        let items = page.iter().flat_map(|page| &page.items);
        let items = items.map(|sealed| canonical::from_slice::<PageItem>(&sealed.bytes).unwrap());
        items.map(|item| (item.record, item.change != Change::Retract)).collect()
    }

    /// Gets and acknowledges all that there is.
    pub(crate) async fn fetch(&mut self) -> BTreeSet<(RecordId, bool)> {
        let mut all = BTreeSet::new();
        loop {
            let items = self.peek().await;
            if items.is_empty() {
                return all;
            }
            self.acknowledged += items.len() as u64;
            self.node.store.outbox().note_position(member(self.code), self.acknowledged).await.unwrap();
            all.extend(items);
        }
    }

    /// What a person at the originator is told that it holds.
    async fn holds(&self, person: &SpiffeId) -> Vec<(RecordId, HolderState)> {
        let held = self.node.records.reader.held_by(person, member(self.code), None, 100).await.unwrap();
        held.iter().map(|it| (it.record, it.holder.state)).collect()
    }
}

pub(crate) async fn decide_on_germany(node: &TestNode, verb: &str) {
    let motion = json!({verb: {"target": "DE"}}).to_string();
    adopt(node, node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Reasons.".into()).await.unwrap())
        .await;
}

pub(crate) async fn request_taking_back(node: &TestNode, records: &[RecordId]) -> Result<ApprovalRequest, AppError> {
    node.recalls
        .request_taking_back(&operator(), member("DE"), TakeBackSelection::Records(records.iter().copied().collect()))
        .await
}

pub(crate) async fn tasks(node: &TestNode, person: &SpiffeId, kind: &str) -> Vec<TaskKind> {
    let filter = TaskFilter { kind: Some(kind.into()), ..TaskFilter::default() };
    node.tasks.list(person, &filter, None, 10).await.unwrap().tasks.into_iter().map(|task| task.kind).collect()
}

#[tokio::test]
async fn a_record_is_held_from_its_sending_until_its_retraction_is_acknowledged() {
    let node = node().await;
    let [mut germany, mut canada] = ["DE", "CA"].map(|code| Partner::of(&node, code));
    let id = shared(&node, "restricted").await;
    assert_eq!(germany.holds(&operator()).await, []);
    germany.peek().await;
    assert_eq!(germany.holds(&operator()).await, [(id, Sent)]);
    germany.fetch().await;
    canada.fetch().await;
    assert_eq!(germany.holds(&operator()).await, [(id, Acknowledged)]);

    node.approve(request_taking_back(&node, &[id]).await.unwrap()).await;
    assert_eq!(germany.holds(&operator()).await, [(id, Retracting)]);
    assert_eq!(germany.fetch().await, [(id, RETRACTION)].into());
    assert_eq!(germany.holds(&operator()).await, []);
    assert_eq!(canada.fetch().await, [].into());
    assert!(matches!(request_taking_back(&node, &[id]).await, Err(AppError::Precondition { .. })));

    share(&node, id).await;
    assert_eq!(germany.fetch().await, [(id, COPY)].into());
    let nothing = policy("CA", &["discover"]).replace("permit", "forbid");
    node.approve(node.policies.request_policy(&policy_officer(), member("CA"), nothing, None).await.unwrap()).await;
    assert_eq!(canada.holds(&operator()).await, [(id, Retracting)], "before the retraction has a number");
}

#[tokio::test]
async fn a_suspended_party_is_told_only_what_people_took_back() {
    let node = node().await;
    let mut germany = Partner::of(&node, "DE");
    let mut ids = Vec::new();
    for _ in 0..4 {
        ids.push(shared(&node, "restricted").await);
    }
    let [kept, edited, withdrawn, taken] = ids[..] else { panic!("{ids:?}") };
    germany.fetch().await;
    let underway = shared(&node, "restricted").await;
    assert_eq!(germany.peek().await, [(underway, COPY)]);
    let unsent = shared(&node, "restricted").await;

    decide_on_germany(&node, "suspend").await;
    node.edit(edited, &proposal("Another title")).await;
    node.approve(request_policy(&node, "DE", &["discover"]).await).await;
    assert_eq!(germany.fetch().await, [(underway, RETRACTION)].into());
    let Origin::Own(facts) = node.records.reader.record(&operator(), kept).await.unwrap().origin else { panic!() };
    assert_eq!(facts.without_access, [(member("DE"), NoAccess::Suspended)].into());
    assert_eq!(Vec::from_iter(facts.holders.iter().map(|it| (it.party, it.state))), [(member("DE"), Acknowledged)]);

    node.records.editor.withdraw_record(&operator(), withdrawn, None).await.unwrap();
    node.approve(request_taking_back(&node, &[taken]).await.unwrap()).await;
    assert_eq!(germany.fetch().await, [(withdrawn, RETRACTION), (taken, RETRACTION)].into());
    let held = BTreeSet::from_iter(germany.holds(&operator()).await.into_iter().map(|it| it.0));
    assert_eq!(held, [kept, edited].into());

    decide_on_germany(&node, "readmit").await;
    assert_eq!(germany.fetch().await, [(kept, COPY), (edited, RETRACTION), (underway, COPY), (unsent, COPY)].into());
}

#[tokio::test]
async fn all_is_fixed_at_the_request_and_covers_what_both_people_are_cleared_for() {
    for (author, decider) in [(person("operator", "low"), approver()), (operator(), person("approver", "low"))] {
        let node = node().await;
        let mut germany = Partner::of(&node, "DE");
        let open = shared(&node, "restricted").await;
        shared(&node, "confidential").await;
        germany.fetch().await;
        assert_eq!(germany.holds(&person("operator", "low")).await, [(open, Acknowledged)]);
        let asked = node.recalls.request_taking_back(&author, member("DE"), TakeBackSelection::All).await.unwrap();
        let id = node.approvals.ask(asked).await.unwrap().approval.id;
        let later = shared(&node, "restricted").await;
        let decided = crate::approvals::view::ApproverDecision::Yes(None);
        node.approvals.decide(&decider, &id, decided).await.unwrap();
        assert_eq!(germany.fetch().await, [(open, RETRACTION), (later, COPY)].into());
        assert_eq!(node.approvals.approval(&approver(), &id).await.unwrap().action.records(), [open]);
    }
}

#[tokio::test]
async fn a_suspension_is_a_task_until_each_record_is_taken_back_or_may_be_kept() {
    let node = node().await;
    let low = person("operator", "low");
    let party = member("DE");
    shared(&node, "restricted").await;
    let hidden = shared(&node, "confidential").await;
    Partner::of(&node, "DE").fetch().await;
    let open = async |person| tasks(&node, person, "decide_held_records").await;
    let task = |records, is_expelled| [TaskKind::DecideHeldRecords { party, is_expelled, records }];
    let head = operator();
    assert_eq!(open(&head).await, []);

    decide_on_germany(&node, "suspend").await;
    assert_eq!(open(&head).await, task(2, false));
    assert_eq!(open(&low).await, task(1, false));
    node.tasks.tick(&low, Tick::RecordsKept, [party.to_string()].into(), false).await.unwrap();
    assert_eq!(open(&low).await, []);
    assert_eq!(open(&head).await.len(), 1, "nobody has decided on the hidden record");
    node.approve(request_taking_back(&node, &[hidden]).await.unwrap()).await;
    assert_eq!(open(&head).await, []);

    decide_on_germany(&node, "expel").await;
    assert_eq!(open(&head).await, task(1, true));
}

#[tokio::test]
async fn whoever_takes_a_record_back_is_shown_its_grants() {
    let node = node().await;
    let id = shared(&node, "restricted").await;
    for party in ["DE", "CA"] {
        let new = NewGrant {
            about: id,
            to: Some(member(party)),
            purpose: Some(format!("a trial in {party}")),
            intended_use: Some(IntendedUse::Proceedings),
            until: None,
            decision: GrantDecision::Granted,
        };
        node.approve(node.onward.request_grant(&operator(), new).await.unwrap()).await;
        Partner::of(&node, party).fetch().await;
    }
    let purposes = async |asked| {
        let cautions = node.approvals.ask(asked).await.unwrap().warnings.cautions;
        let purpose = |caution| if let CautionCode::Granted { purpose, .. } = caution { Some(purpose) } else { None };
        Vec::from_iter(cautions.into_iter().filter_map(purpose))
    };
    assert_eq!(purposes(request_taking_back(&node, &[id]).await.unwrap()).await, ["a trial in DE"]);
    // An edit ends the grants, but the courts still have the record.
    node.edit(id, &proposal("Another title")).await;
    let recall = node.recalls.request_recall(&operator(), id, "A forgery.".into()).await.unwrap();
    assert_eq!(purposes(recall).await, ["a trial in CA", "a trial in DE"]);
}

#[tokio::test]
async fn the_court_is_told_of_a_retraction_and_again_of_a_recall() {
    let node = node().await;
    let de = member("DE");
    let record = proposal_id(de, 1);
    let document = proposal("Theirs").replace(r#""DE""#, r#""FR""#);
    let terms = Terms { until: None, purpose: Some("[Use: in proceedings] Paris, 7/27".into()) };
    let open = async || tasks(&node, &operator(), "tell_court").await;
    let task = |is_recalled| [TaskKind::TellCourt { record, purposes: vec!["Paris, 7/27".into()], is_recalled }];
    for _ in 0..2 {
        node.receive_on_terms(record, 1, &document, terms.clone()).await;
    }
    assert_eq!(open().await, []);

    node.receive(record, None).await;
    assert_eq!(open().await, task(false));
    node.receive(record, Some(&document)).await;
    assert_eq!(open().await, task(false), "it is back without the consent");
    assert_eq!(tasks(&node, &person("operator", "low"), "tell_court").await, []);
    node.tasks.tick(&operator(), Tick::CourtTold, [record.to_string()].into(), false).await.unwrap();
    assert_eq!(open().await, []);
    node.recalls.answer(de, RecordId::new(de, RecordKind::Recall, [1; 10]), record, vec![1], None).await.unwrap();
    assert_eq!(open().await, task(true));
}

#[tokio::test]
async fn a_policy_shows_the_conditions_of_the_evidence_that_it_gives_more_of() {
    let node = node().await;
    let mut ids = Vec::new();
    for title in ["Shared", "A draft"] {
        let marking = json!({"tier": "restricted", "releasable_to": ["DE", "CA"]});
        let tape = json!({"title": title, "marking": marking, "material": "audio", "sha256": "07".repeat(32)});
        let tape = tape.to_string();
        let id = node
            .records
            .editor
            .create_record(&operator(), RecordKind::Evidence, tape.as_bytes(), None)
            .await
            .unwrap()
            .id;
        ids.push(id);
    }
    share(&node, ids[0]).await;
    for id in &ids {
        node.records
            .notes
            .change_conditions(&operator(), *id, ConditionChange::Add("Not to DE.".into()))
            .await
            .unwrap();
    }
    let with_conditions = async |actions| {
        let id = node.approvals.ask(request_policy(&node, "DE", actions).await).await.unwrap().approval.id;
        let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
        Vec::from_iter(cautions.iter().filter_map(CautionCode::condition_of))
    };
    assert_eq!(with_conditions(&["discover", "read", "read_sources"]).await, [ids[0]]);
    assert_eq!(with_conditions(&["discover"]).await, []);
}

#[tokio::test]
async fn a_policy_passes_the_condition_of_hidden_evidence_only_once_that_is_shared_again() {
    let node = node().await;
    let party = member("DE");
    let marking = json!({"tier": "secret", "releasable_to": ["DE", "CA"]});
    let tape = json!({"title": "A tape", "marking": marking, "material": "audio"}).to_string();
    let tape =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, tape.as_bytes(), None).await.unwrap().id;
    share(&node, tape).await;
    node.records.notes.change_conditions(&operator(), tape, ConditionChange::Add("Not to DE.".into())).await.unwrap();
    let mut germany = Partner::of(&node, "DE");
    let mut released = async || {
        germany.fetch().await;
        node.store.outbox().last_items(party, &[tape].into()).await.unwrap()[&tape].level
    };
    let low = person("approver", "low");
    let all = ["discover", "read", "read_sources"];
    for (actions, expected) in
        [(&all[..], ReleaseLevel::Read), (&all[..1], ReleaseLevel::Discover), (&all[..], ReleaseLevel::Discover)]
    {
        let id = node.approvals.ask(request_policy(&node, "DE", actions).await).await.unwrap().approval.id;
        assert_eq!(node.approvals.approval(&low, &id).await.unwrap().with_conditions().count(), 0);
        node.approvals.decide(&low, &id, ApproverDecision::Yes(None)).await.unwrap();
        assert_eq!(released().await, expected);
    }
    let explained = node.policies.explain_release(&policy_officer(), tape, party).await.unwrap();
    assert_eq!(explained.missing, [Obstacle::UnseenCondition { party }]);
    assert_eq!(Vec::from_iter(explained.actions.iter().map(|state| state.decision.allow)), [true, false, false]);

    let other = node.draft().await.id;
    let both =
        node.records.sharing.request_share(&operator(), vec![(tape, None), (other, None)], vec![party], None).await;
    let failing = node.approvals.ask(both.unwrap()).await.unwrap().approval.id;
    node.edit(other, &proposal("Another title")).await;
    node.approvals.decide(&approver(), &failing, ApproverDecision::Yes(None)).await.unwrap_err();
    node.store.outbox().enqueue(party, tape).await.unwrap();
    assert_eq!(released().await, ReleaseLevel::Discover);

    share(&node, tape).await;
    assert_eq!(released().await, ReleaseLevel::ReadSources);
}

#[tokio::test]
async fn a_policy_for_a_suspended_or_expelled_party_is_previewed_as_after_its_return() {
    // An expulsion has paused the share, so no policy gives more of it.
    for (verb, gained) in [("suspend", 1), ("expel", 0)] {
        let node = node().await;
        shared(&node, "restricted").await;
        decide_on_germany(&node, verb).await;
        let wider = policy("DE", &["discover", "read", "read_sources"]);
        let simulation = node.policies.simulate_policy(&policy_officer(), member("DE"), &wider).await;
        assert_eq!(simulation.unwrap().unwrap().gained, gained);
        node.approve(request_policy(&node, "DE", &["discover"]).await).await;
    }
}

#[tokio::test]
async fn taking_all_back_names_the_lost_records_that_stay() {
    let node = node().await;
    let party = member("DE");
    let access = PartyAccess { level: ReleaseLevel::Read, shown: None, until: None };
    let version = comity_core::VersionId::new([9; 16]);
    let lost = HeldRecord {
        record: proposal_id(member("FR"), 9),
        number: 1,
        version,
        access,
        purpose: None,
        released_at: comity_system::now(),
    };
    node.store.outbox().note_held(party, vec![lost], HeldDecisions::default(), comity_system::now()).await.unwrap();
    let ask = async || node.recalls.request_taking_back(&operator(), party, TakeBackSelection::All).await;
    assert!(ask().await.is_err_and(|refusal| refusal.to_string().contains("has lost")));

    shared(&node, "restricted").await;
    let view = node.approvals.ask(ask().await.unwrap()).await.unwrap();
    assert_eq!(view.warnings.cautions, [CautionCode::LostRecordsStay { party }]);
}

#[tokio::test]
async fn only_the_same_version_for_the_same_court_ends_the_task_to_tell_it() {
    let record = proposal_id(member("DE"), 1);
    let document = proposal("Theirs").replace(r#""DE""#, r#""FR""#);
    let terms = |court| Terms { until: None, purpose: Some(format!("[Use: in proceedings] {court}")) };
    for (version, court, open) in [(1, "Paris", 0), (2, "Paris", 1), (1, "Lyon", 1)] {
        let node = node().await;
        node.receive_on_terms(record, 1, &document, terms("Paris")).await;
        node.receive(record, None).await;
        node.receive_on_terms(record, version, &document, terms(court)).await;
        assert_eq!(tasks(&node, &operator(), "tell_court").await.len(), open, "{version} {court}");
    }
}

#[tokio::test]
async fn the_terms_that_an_edit_has_ended_keep_their_marking() {
    for intended_use in [Some(IntendedUse::Proceedings), None] {
        let node = node().await;
        let record = shared(&node, "confidential").await;
        let party = member("DE");
        let purpose = Some("a trial".to_owned());
        let decision = GrantDecision::Granted;
        let new = NewGrant { about: record, to: Some(party), purpose, intended_use, until: None, decision };
        node.approve(node.onward.request_grant(&operator(), new).await.unwrap()).await;
        node.edit(record, &proposal("A title").replace("confidential", "restricted")).await;

        let asked =
            node.records.sharing.request_share(&operator(), vec![(record, None)], vec![party], None).await.unwrap();
        let view = node.approvals.ask(asked).await.unwrap();
        let has_purpose = Some(true);
        let terms = CautionCode::ReplacesTerms {
            record,
            party,
            purpose: "a trial".into(),
            has_purpose,
            intended_use,
            until: None,
        };
        assert_eq!(view.warnings.cautions, [terms]);
        assert_eq!(view.warnings.markings[0].tier, comity_core::Tier::Confidential);
        let low = node.approvals.approval(&person("operator", "low"), &view.approval.id).await.unwrap();
        assert_eq!(low.warnings.cautions, []);
        assert_eq!(low.warnings.markings, []);
    }
}

#[tokio::test]
async fn a_share_with_a_suspended_party_is_refused_alike_for_a_hidden_record_and_for_none() {
    let node = node().await;
    let hidden = shared(&node, "secret").await;
    decide_on_germany(&node, "suspend").await;
    let refusal = async |id| {
        let asked = node
            .records
            .sharing
            .request_share(&person("operator", "low"), vec![(id, None)], vec![member("DE")], None)
            .await;
        format!("{:?}", asked.unwrap_err())
    };
    assert!(refusal(hidden).await.contains("suspended"));
    assert_eq!(refusal(hidden).await, refusal(proposal_id(member("FR"), 9)).await);
}

#[tokio::test]
async fn after_a_loss_nobody_reads_and_nothing_is_released_until_a_policy_officer_has_acted() {
    let node = node().await;
    let id = shared(&node, "restricted").await;
    let (lost, reason, signature) = Default::default();
    let loss =
        DeclaredLoss { incarnation: 2, lost, declared_by: operator(), approved_by: operator(), reason, signature };
    let record = AccessRecord::new(comity_system::now(), "this node", "declare loss");
    node.store.access_log().open_incarnation(AccessRecord { loss: Some(loss.into()), ..record }).await.unwrap();
    let node = node.restart().await;
    let [mut germany, mut canada] = ["DE", "CA"].map(|code| Partner::of(&node, code));
    assert!(node.records.reader.visible(&operator(), id).await.is_err());
    assert_eq!(germany.fetch().await, [].into());

    node.approve(request_policy(&node, "DE", &["discover", "read"]).await).await;
    assert_eq!(germany.fetch().await, [(id, COPY)].into());
    assert_eq!(canada.fetch().await, [].into());
    assert!(node.records.reader.visible(&operator(), id).await.is_err());

    node.policies.confirm_all().await.unwrap();
    assert_eq!(canada.fetch().await, [(id, COPY)].into());
    assert!(node.records.reader.visible(&operator(), id).await.is_ok());
}

#[tokio::test]
async fn an_expulsion_pauses_only_that_states_shares_and_unconfirms_its_policy() {
    let node = node().await;
    let id = shared(&node, "restricted").await;
    decide_on_germany(&node, "expel").await;
    let node = node.restart().await;
    for (party, is_paused) in [("DE", true), ("CA", false)] {
        let row = node.store.outbox().exceptions(member(party), &[id].into()).await.unwrap().remove(&id);
        assert_eq!(row.is_some_and(|row| row.share().unwrap().is_before_expulsion), is_paused, "{party}");
        assert_eq!(node.policies.is_unconfirmed(member(party)), is_paused, "{party}");
    }
}

#[tokio::test]
async fn a_preview_says_that_a_record_was_taken_back_even_if_it_had_never_been_fetched() {
    let node = node().await;
    let id = shared(&node, "restricted").await;
    let germany = member("DE");
    let chosen = TakeBackSelection::Records([id].into());
    node.approve(node.recalls.request_taking_back(&operator(), germany, chosen).await.unwrap()).await;

    let preview = node.records.sharing.preview_share(&operator(), vec![(id, None)], vec![germany], None).await;

    assert!(preview.unwrap().decided_before.contains(&(id, germany)));
}
