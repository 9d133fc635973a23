//! What FR's people do and read, as calls of `app`.

use comity_app::{
    AppError, ApprovalRequest, ApprovalView, ApproverDecision, NewGrant, Node, ShownRecord, SimulatedRecord,
    TakeBackSelection,
};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Choice, Consequence, EntryId};
use comity_core::records::conditions::ConditionChange;
use comity_core::records::document::GrantDecision;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::testing::member;
use comity_core::values::canonical::Hex32;
use comity_core::values::code::Code as _;
use comity_core::{RecordId, RecordKind, SpiffeId, Timestamp};
use comity_store::approvals::ApprovalState;
use serde::Deserialize;
use serde_json::{Value, json};

use super::nodes::person;
use super::steps::{Hour, PARTIES, Policy, RECORDS, Request, VIEWS};

/// FR's records and entry.
#[derive(Deserialize)]
pub(super) struct Desk {
    pub(super) records: Vec<RecordId>,
    pub(super) entry: EntryId,
    /// When the run began, in seconds.
    began: i64,
}

/// What an approver was shown, and what came of the yes.
#[derive(Debug)]
pub(super) struct Approved {
    pub(super) is_shown_as_futile: bool,
    pub(super) reaches: Vec<ReleasePreview>,
    pub(super) cautions: Vec<CautionCode>,
    pub(super) outcome: Result<Option<Outcome>, String>,
}

pub(super) fn operator() -> SpiffeId {
    person("FR", "operator", "desk-1")
}

fn officer() -> SpiffeId {
    person("FR", "policy", "legal-1")
}

impl Desk {
    pub(super) async fn set_up(node: &Node) -> Self {
        let people = json!({"default": {"tier": "secret"}, "people": {"junior": {"tier": "official"}}});
        decide(node, node.policies.request_table_of_people(&officer(), people.to_string().as_bytes(), None).await)
            .await;
        let marking = json!({"tier": "confidential", "releasable_to": PARTIES});
        let proposal = json!({
            "title": "A case", "marking": marking, "statement_of_case": "The case.", "involvement": ["uses"],
            "subject": {"kind": "person", "names": [{"full": "DOE, Ada", "kind": "primary"}]},
        });
        let proposal = create(node, RecordKind::Proposal, &proposal).await;
        adopt(node, node.ballots.requests.request_tabling(&operator(), proposal, None, None).await).await;
        let entry = node.agreed_list.consensus().read(|list| list.entries_after(None).last().unwrap().id.clone());
        let mut records = Vec::new();
        for record in 0..RECORDS {
            let links = Vec::from_iter((record == 0).then_some(&entry));
            let evidence = json!({"title": "A tape", "marking": marking, "material": "audio", "links": links});
            records.push(create(node, RecordKind::Evidence, &evidence).await);
        }
        let condition = ConditionChange::Add("Ask the witness first.".to_owned());
        node.records.notes.change_conditions(&operator(), records[0], condition).await.unwrap();
        let began = comity_system::now().as_seconds();
        Self { records, entry, began }
    }

    /// The end time of a share or rule that lasts until this hour.
    pub(super) fn time(&self, hour: Hour) -> Timestamp {
        Timestamp::from_micros((self.began + i64::from(hour) * 3_600 - 60) * 1_000_000).unwrap()
    }

    pub(super) async fn read(&self, node: &Node, record: usize) -> Option<ShownRecord> {
        let reader = person(node.members.member().as_str(), "operator", "desk-1");
        match node.records.reader.record(&reader, self.records[record]).await {
            Err(AppError::NotFound(_)) => None,
            read => Some(read.unwrap()),
        }
    }

    /// Returns the approval, or `None` if it needed none. A grant has `number` as its purpose.
    pub(super) async fn ask(
        &self,
        node: &Node,
        request: Request,
        number: usize,
    ) -> Result<Option<ApprovalView>, AppError> {
        let author = &operator();
        let time = |until: Option<Hour>| until.map(|hour| self.time(hour));
        let asked = match request {
            Request::Share((record, party), until) => {
                let records = vec![(self.records[record], None)];
                node.records.sharing.request_share(author, records, vec![member(PARTIES[party])], time(until)).await?
            }
            Request::Grant((record, party), until) => {
                let grant = NewGrant {
                    about: self.records[record],
                    to: Some(member(PARTIES[party])),
                    purpose: Some(number.to_string()),
                    intended_use: None,
                    until: time(until),
                    decision: GrantDecision::Granted,
                };
                node.onward.request_grant(author, grant).await?
            }
            Request::Handover(record) => {
                let event = json!({"at": "2020-01-01T00:00:00Z", "from": "A", "to": "A", "hash_checked": false});
                let event = event.to_string();
                let asked =
                    node.records.sharing.add_custody_event(author, self.records[record], event.as_bytes()).await?;
                let Some(asked) = asked else { return Ok(None) };
                asked
            }
            Request::Correction(record) => {
                let (shown, document) = self.retitled(node, record, number).await;
                let asked =
                    node.records.sharing.correct_record(author, shown.id, shown.version, document.as_bytes()).await?;
                let Some(asked) = asked else { return Ok(None) };
                asked
            }
            Request::TakeBack((record, party)) => {
                let chosen = TakeBackSelection::Records([self.records[record]].into());
                node.recalls.request_taking_back(author, member(PARTIES[party]), chosen).await?
            }
            Request::Recall(record) => node.recalls.request_recall(author, self.records[record], "Why.".into()).await?,
            Request::Policy { party, policy, .. } => {
                node.policies.request_policy(&officer(), member(PARTIES[party]), self.cedar(policy), None).await?
            }
        };
        node.approvals.request_by(&asked.author.clone().into(), asked).await.map(Some)
    }

    pub(super) async fn edit(&self, node: &Node, record: usize, number: usize) -> Result<(), AppError> {
        let (shown, document) = self.retitled(node, record, number).await;
        node.records
            .editor
            .update_record(&operator(), shown.id, shown.version, document.as_bytes(), comity_app::IfShared::EndShares)
            .await
            .map(drop)
    }

    /// A record, and its document with this number in the title.
    async fn retitled(&self, node: &Node, record: usize, number: usize) -> (ShownRecord, String) {
        let shown = self.read(node, record).await.unwrap();
        let mut document: Value = serde_json::from_slice(&shown.document_json().unwrap()).unwrap();
        document["title"] = format!("Tape {number}").into();
        (shown, document.to_string())
    }

    pub(super) async fn simulate(&self, node: &Node, party: usize, policy: Policy) -> Vec<SimulatedRecord> {
        let simulation = node.policies.simulate_policy(&officer(), member(PARTIES[party]), &self.cedar(policy)).await;
        simulation.unwrap().unwrap().changes
    }

    fn cedar(&self, policy: Policy) -> String {
        let until = format!(r#"@until("{}")"#, self.time(policy.until));
        let rules = VIEWS.map(|view| {
            let name = view.as_str();
            let rule = |effect, end| {
                format!(r#"@id("{effect}-{name}") {end} {effect}(principal, action == Action::"{name}", resource);"#)
            };
            match (Some(view) <= policy.first, Some(view) <= policy.then) {
                (true, true) => rule("permit", ""),
                (true, false) => rule("permit", &until),
                (false, true) => rule("permit", "") + &rule("forbid", &until),
                (false, false) => rule("forbid", ""),
            }
        });
        rules.join("\n")
    }
}

/// An approver reads the page, and says yes. If `is_hidden`, they are cleared for no record.
pub(super) async fn approve(node: &Node, id: &str, is_hidden: bool) -> Approved {
    let approver = person("FR", "approver", if is_hidden { "junior" } else { "desk-2" });
    let view = node.approvals.approval(&approver, id).await.unwrap();
    let shown = node.approvals.approval_details(&approver, &view, 1).await.unwrap();
    let is_refused = matches!(node.approvals.consequences(&view).await.first(), Some(Consequence::Refused { .. }));
    let decided =
        node.approvals.decide_as_seen((&approver, Hex32([0; 32])), id, ApproverDecision::Yes(None), Some(&shown.etag));
    let outcome = refusal(decided.await).map(|done| {
        assert_eq!(done.approval.state, ApprovalState::Done);
        done.approval.outcome.and_then(|outcome| Outcome::from_raw(&outcome.code?))
    });
    let is_shown_as_futile = is_refused || !shown.details.changed_since.is_empty();
    Approved { is_shown_as_futile, reaches: shown.details.reaches, cautions: view.warnings.cautions, outcome }
}

/// The node may refuse, but never fail.
pub(super) fn refusal<T>(result: Result<T, AppError>) -> Result<T, String> {
    result.map_err(|error| {
        assert!(!matches!(error, AppError::Internal(_)), "{error:?}");
        error.to_string()
    })
}

/// Returns whether the node has let two people erase the record.
pub(super) async fn erase(node: &Node, record: RecordId) -> bool {
    let asked = node.recalls.request_erasure(&operator(), record, "A mistake.".into(), [].into()).await;
    let Ok(asked) = refusal(asked) else { return false };
    let Ok(view) = refusal(node.approvals.request_by(&operator().into(), asked).await) else { return false };
    approve(node, &view.approval.id, false).await.outcome.is_ok()
}

pub(super) async fn adopt_motion(node: &Node, motion: Value) {
    adopt(
        node,
        node.ballots.requests.request_motion(&operator(), motion.to_string().as_bytes(), "Reasons.".into()).await,
    )
    .await;
}

pub(super) async fn declare_loss(node: &Node) {
    let admin = person("FR", "admin", "ops-1");
    decide(node, node.rollback_check.request_loss_declaration(&admin, "The disk failed.".into()).await).await;
    node.policies.confirm_all().await.unwrap();
}

async fn adopt(node: &Node, asked: Result<ApprovalRequest, AppError>) {
    let Some(Outcome::Tabled { ballot }) = decide(node, asked).await else { panic!("nothing was tabled") };
    decide(node, node.ballots.requests.request_vote(&operator(), &ballot.to_string(), Choice::Yes, None, false).await)
        .await;
}

async fn decide(node: &Node, asked: Result<ApprovalRequest, AppError>) -> Option<Outcome> {
    let asked = asked.unwrap();
    let id = node.approvals.request_by(&asked.author.clone().into(), asked).await.unwrap().approval.id;
    approve(node, &id, false).await.outcome.unwrap()
}

async fn create(node: &Node, kind: RecordKind, document: &Value) -> RecordId {
    node.records.editor.create_record(&operator(), kind, document.to_string().as_bytes(), None).await.unwrap().id
}
