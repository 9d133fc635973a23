//! The rows of the table: every kind of action, with the things that it is about.

use comity_core::approvals::action::{Action, CommandAction, LogAction};
use comity_core::approvals::action_name::ActionName;
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{BallotId, ChangeContact, Choice, Command, EntryId, Measure};
use comity_core::members::pins::Pins;
use comity_core::records::document::{GrantDecision, IntendedUse, LinkTarget};
use comity_core::sharing::release::ReleaseLevel;
use comity_core::testing::member;
use comity_core::values::canonical::{self, Hex32};
use comity_core::values::code::Code as _;
use comity_core::{RecordId, RecordKind, Tier};
use comity_store::sharing::outbox::{HeldDecisions, HeldRecord, PartyAccess};
use serde_json::json;

use crate::action::ApprovalRequest;
use crate::approvals::view::BatchDecision;
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::error::AppError;
use crate::recalls::take_back::TakeBackSelection;
use crate::test_node::{TestNode, operator, policy, policy_officer, proposal};
use crate::{NewDossier, NewGrant, NewReviewReasons, fresh};

pub(super) const OFFICER_KEY: Hex32 = Hex32([1; 32]);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Row {
    Renewal,
    Grant,
    Consent,
    Refusal,
    Handover,
    Correction,
    Answer,
    Decline,
    Dossier,
    Listing,
    Amendment,
    Delisting,
    Vote,
    Withdrawal,
    AttachMeasure,
    EndMeasure,
    Review,
    Contact,
    Recall,
    RecallLost,
    Retain,
    CannotComply,
    Erasure,
    Erasures,
    ErasureOfReasons,
    TakeBack,
    Policy,
    Policies,
    People,
    Pins,
    Set,
    /// One node alone has no silence procedure and no witness, so this action is stored although it cannot be done.
    Stale(ActionName),
}

/// INVARIANT: a new kind of action does not compile without its rows.
pub(super) fn rows_of(name: ActionName) -> Vec<Row> {
    match name {
        ActionName::Share => vec![Row::Renewal],
        ActionName::Grant => vec![Row::Grant, Row::Consent, Row::Refusal],
        ActionName::Custody => vec![Row::Handover],
        ActionName::Correction => vec![Row::Correction],
        ActionName::Reply => vec![Row::Answer, Row::Decline],
        ActionName::Dossier => vec![Row::Dossier],
        ActionName::Table => vec![Row::Listing, Row::Amendment],
        ActionName::Motion => vec![Row::Delisting],
        ActionName::Vote => vec![Row::Vote],
        ActionName::Withdraw => vec![Row::Withdrawal],
        ActionName::AttachMeasure => vec![Row::AttachMeasure],
        ActionName::EndMeasure => vec![Row::EndMeasure],
        ActionName::Review => vec![Row::Review],
        ActionName::Keys => vec![Row::Contact],
        ActionName::Recall => vec![Row::Recall],
        ActionName::RecallLost => vec![Row::RecallLost],
        ActionName::HoldCopy => vec![Row::Retain],
        ActionName::CannotComply => vec![Row::CannotComply],
        ActionName::Erase => vec![Row::Erasure],
        ActionName::EraseMany => vec![Row::Erasures],
        ActionName::EraseReasons => vec![Row::ErasureOfReasons],
        ActionName::TakeBack => vec![Row::TakeBack],
        ActionName::Policy => vec![Row::Policy],
        ActionName::Policies => vec![Row::Policies],
        ActionName::People => vec![Row::People],
        ActionName::Pins => vec![Row::Pins],
        ActionName::Set => vec![Row::Set],
        ActionName::Hold
        | ActionName::ExtendHold
        | ActionName::LiftHold
        | ActionName::Object
        | ActionName::DeclareLoss => vec![Row::Stale(name)],
    }
}

/// What one action is about. No two rows have a thing in common.
#[derive(Debug, Clone, Default)]
pub(super) struct Scene {
    /// An own record.
    pub(super) record: Option<RecordId>,
    pub(super) entry: Option<EntryId>,
    pub(super) ballot: Option<BallotId>,
    /// A record of DE, with its document.
    pub(super) copy: Option<(RecordId, String)>,
    /// A recall that DE has sent, or a record that only DE has.
    other: Option<RecordId>,
    /// The approval of a review with reasons.
    review: String,
    /// The entry of that review.
    pub(super) reviewed: Option<EntryId>,
}

impl Scene {
    pub(super) async fn of(node: &TestNode, row: Row) -> Self {
        Self::with_link(node, row, None).await
    }

    /// Builds the scene of a row. Its evidence links to this proposal, unless the row has an entry.
    pub(super) async fn with_link(node: &TestNode, row: Row, proposal: Option<RecordId>) -> Self {
        let mut scene = Self::default();
        if matches!(
            row,
            Row::Dossier | Row::Amendment | Row::Delisting | Row::AttachMeasure | Row::EndMeasure | Row::Review
        ) {
            scene.entry = Some(listed(node).await);
        }
        match row {
            Row::Renewal
            | Row::Grant
            | Row::Consent
            | Row::Refusal
            | Row::Handover
            | Row::Correction
            | Row::Recall
            | Row::TakeBack => {
                let record = evidence(node, proposal.map(LinkTarget::Record)).await;
                let until = "2090-01-01T00:00:00Z".parse().ok();
                let asked = node
                    .records
                    .sharing
                    .request_share(&operator(), vec![(record, None)], vec![member("DE")], until)
                    .await;
                approved(node, asked).await.unwrap();
                scene.record = Some(record);
            }
            Row::Answer | Row::Dossier | Row::Erasure | Row::Erasures => {
                let link = scene.entry.clone().map(LinkTarget::Entry).or(proposal.map(LinkTarget::Record));
                scene.record = Some(evidence(node, link).await);
            }
            Row::Listing | Row::Amendment | Row::Set => scene.record = Some(draft(node).await),
            Row::Vote | Row::Withdrawal | Row::Stale(_) => {
                let record = draft(node).await;
                approved(node, node.ballots.requests.request_tabling(&operator(), record, None, None).await)
                    .await
                    .unwrap();
                scene.record = Some(record);
                scene.ballot = node.records.reader.ballot_of(record);
            }
            Row::EndMeasure => drop(approved(node, ask(node, Row::AttachMeasure, &scene).await).await.unwrap()),
            Row::ErasureOfReasons => {
                let entry = scene.reviewed.insert(listed(node).await).clone();
                let asked = node.ballots.requests.request_review(&operator(), entry).await.unwrap();
                let given =
                    NewReviewReasons { text: "It stays.".into(), tier: Tier::Official, compartments: [].into() };
                let asked = node.approvals.with_reasons(asked, Some(given)).await.unwrap();
                scene.review = node.approvals.ask(asked).await.unwrap().approval.id;
                node.approve_with(&scene.review, BatchDecision::default()).await.unwrap();
            }
            Row::RecallLost => scene.other = Some(report_lost(node, own_id(RecordKind::Proposal)).await),
            _ => {}
        }
        scene.copy = partners_document(row, scene.record).map(|(kind, document)| (partners_id(kind), document));
        if let Some((id, document)) = &scene.copy {
            node.receive(*id, Some(document)).await;
            if row == Row::CannotComply {
                let recall = partners_id(RecordKind::Recall);
                node.recalls.answer(member("DE"), recall, *id, vec![1], None).await.unwrap();
                scene.other = Some(recall);
            }
        }
        scene
    }
}

fn partners_document(row: Row, record: Option<RecordId>) -> Option<(RecordKind, String)> {
    let marking = json!({"tier": "confidential", "releasable_to": ["FR"]});
    let request = |to, purpose| json!({"marking": marking, "about": record, "to": to, "purpose": purpose}).to_string();
    match row {
        Row::Grant | Row::Refusal => Some((RecordKind::Request, request("CA", "an inquiry"))),
        Row::Consent => Some((RecordKind::Request, request("DE", "[Use: in proceedings] an inquiry"))),
        Row::Answer | Row::Decline => {
            let inquiry = json!({
                "marking": marking, "case": "an inquiry", "subjects": ["Ada Doe"], "wanted": "Tapes.", "use": "lead",
                "due": "2090-01-01",
            });
            Some((RecordKind::Inquiry, inquiry.to_string()))
        }
        Row::Retain | Row::CannotComply => {
            Some((RecordKind::Proposal, proposal("an inquiry").replace(r#""DE""#, r#""FR""#)))
        }
        _ => None,
    }
}

/// Requests the action of a row, as its usual author.
pub(super) async fn ask(node: &TestNode, row: Row, scene: &Scene) -> Result<ApprovalRequest, AppError> {
    let author = &operator();
    let de = member("DE");
    let record = || scene.record.unwrap();
    let entry = || scene.entry.clone().unwrap();
    let ballot = || scene.ballot.unwrap().to_string();
    let copy = || scene.copy.as_ref().unwrap().0;
    match row {
        Row::Renewal => {
            node.records
                .sharing
                .request_share(author, vec![(record(), None)], vec![de], "2099-01-01T00:00:00Z".parse().ok())
                .await
        }
        Row::Grant | Row::Consent => answer_request(node, copy(), GrantDecision::Granted).await,
        Row::Refusal => answer_request(node, copy(), GrantDecision::Refused).await,
        Row::Handover => hand_over(node, record()).await.map(Option::unwrap),
        Row::Correction => {
            let row = node.stored(record()).await;
            let document = String::from_utf8(row.document.to_json()).unwrap().replace("A title", "A better title");
            let asked = node.records.sharing.correct_record(author, row.id, row.version, document.as_bytes()).await?;
            asked.ok_or(AppError::NotFound("change"))
        }
        Row::Answer => node.inquiries.request_reply(author, (copy(), None), vec![(record(), None)]).await,
        Row::Decline => node.inquiries.request_reply(author, (copy(), None), Vec::new()).await,
        Row::Dossier => node.dossiers.request_dossier(author, dossier(entry())).await,
        Row::Listing | Row::Amendment => {
            node.ballots.requests.request_tabling(author, record(), None, scene.entry.clone()).await
        }
        Row::Delisting => request_motion(node, json!({"delist": {"entry": entry(), "ground": "death"}})).await,
        Row::Vote => node.ballots.requests.request_vote(author, &ballot(), Choice::Yes, None, false).await,
        Row::Withdrawal => node.ballots.requests.request_withdrawal(author, &ballot()).await,
        Row::AttachMeasure => {
            node.ballots.requests.request_measure_attachment(author, entry(), measure(&entry())).await
        }
        Row::EndMeasure => {
            node.ballots
                .requests
                .request_measure_end(author, entry(), measure(&entry()).id, "2021".parse().unwrap())
                .await
        }
        Row::Review => node.ballots.requests.request_review(author, entry()).await,
        Row::Contact => {
            let command = Command::ChangeContact(ChangeContact {
                federation: node.members.genesis().federation(),
                command_id: fresh::command_id()?,
                member: member("FR"),
                contact: serde_json::from_value(json!({"email": "desk@fr.example"})).unwrap(),
            });
            node.ballots
                .submitter
                .request_key_change(author, command.payload_type().to_owned(), command.to_payload(), Vec::new())
                .await
        }
        Row::Recall => node.recalls.request_recall(author, record(), "A mistake.".into()).await,
        Row::RecallLost => node.recalls.request_recall_of_lost(author, scene.other, "It is lost.".into()).await,
        Row::Retain => node.recalls.request_retention(author, copy(), Some("A court's order.".into())).await,
        Row::CannotComply => {
            node.recalls.request_cannot_comply_answer(author, scene.other.unwrap(), Some("It is printed.".into())).await
        }
        Row::Erasure => node.recalls.request_erasure(author, record(), "A mistake.".into(), [].into()).await,
        Row::Erasures => node.recalls.request_erasures(author, &[record()].into(), "A mistake.".into()).await,
        Row::ErasureOfReasons => {
            node.approvals.request_erasure_of_reasons(author, &scene.review, "A mistake.".into()).await
        }
        Row::TakeBack => {
            node.recalls.request_taking_back(author, de, TakeBackSelection::Records([record()].into())).await
        }
        Row::Policy => {
            let text = policy("DE", &["discover", "read", "read_sources"]);
            node.policies.request_policy(&policy_officer(), de, text, Some(1)).await
        }
        Row::Policies => {
            let text = r#"@id("all") permit(principal, action, resource);"#.to_owned();
            node.policies.request_policies(&policy_officer(), &["CA".parse().unwrap()], text).await
        }
        Row::People => {
            let people = json!({"default": {"tier": "secret"}, "people": {"new": {"tier": "official"}}});
            node.policies.request_table_of_people(&policy_officer(), people.to_string().as_bytes(), Some(1)).await
        }
        Row::Pins => {
            let pins = Pins { imports_only: ["robot".to_owned()].into(), ..Pins::default() };
            node.pins.ask(&policy_officer(), OFFICER_KEY, &canonical::to_vec(&pins), None)
        }
        Row::Set => {
            let proposals = vec![ProposalToTable { id: record(), expected: None, amends: None }];
            node.ballots.batches.request_tablings(author, proposals).await?.asked.ok_or(AppError::NotFound("item"))
        }
        Row::Stale(name) => {
            Ok(ApprovalRequest::new(author, stale(name, scene.ballot.unwrap())?, "stale".to_owned(), None))
        }
    }
}

fn stale(name: ActionName, ballot: BallotId) -> Result<Action, AppError> {
    let command_id = fresh::command_id()?;
    let reason = "A reason.".to_owned();
    Ok(match name {
        ActionName::Hold => CommandAction::Hold { ballot, reason, command_id }.into(),
        ActionName::ExtendHold => CommandAction::ExtendHold { ballot, holder: member("DE"), command_id }.into(),
        ActionName::LiftHold => CommandAction::LiftHold { ballot, command_id }.into(),
        ActionName::Object => CommandAction::Object { ballot, reason, command_id }.into(),
        _ => LogAction::DeclareLoss { lost: Vec::new(), reason }.into(),
    })
}

/// Stores a request, and lets the approver approve it.
pub(super) async fn approved(
    node: &TestNode,
    asked: Result<ApprovalRequest, AppError>,
) -> Result<Option<Outcome>, AppError> {
    let id = node.approvals.ask(asked?).await?.approval.id;
    let done = node.approve_with(&id, BatchDecision::default()).await?;
    Ok(done.approval.outcome.and_then(|outcome| Outcome::from_raw(&outcome.code?)))
}

/// Tables a proposal or a motion, and adopts it.
pub(super) async fn adopt(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> Result<(), AppError> {
    let Some(Outcome::Tabled { ballot }) = approved(node, asked).await? else { panic!("it tables nothing") };
    let vote = node.ballots.requests.request_vote(&operator(), &ballot.to_string(), Choice::Yes, None, false).await;
    approved(node, vote).await.map(drop)
}

pub(super) async fn request_motion(node: &TestNode, motion: serde_json::Value) -> Result<ApprovalRequest, AppError> {
    node.ballots.requests.request_motion(&operator(), motion.to_string().as_bytes(), "Reasons.".into()).await
}

pub(super) async fn answer_request(
    node: &TestNode,
    about: RecordId,
    decision: GrantDecision,
) -> Result<ApprovalRequest, AppError> {
    let purpose = (decision == GrantDecision::Refused).then(|| "A reason.".to_owned());
    let new = NewGrant { about, to: None, purpose, intended_use: None, until: None, decision };
    node.onward.request_grant(&operator(), new).await
}

pub(super) async fn hand_over(node: &TestNode, record: RecordId) -> Result<Option<ApprovalRequest>, AppError> {
    let event = json!({"at": "2020-01-01T00:00:00Z", "from": "A clerk", "to": "The archive", "hash_checked": false});
    node.records.sharing.add_custody_event(&operator(), record, event.to_string().as_bytes()).await
}

/// DE reports a version of a record that the store does not have.
pub(super) async fn report_lost(node: &TestNode, record: RecordId) -> RecordId {
    let access = PartyAccess { level: ReleaseLevel::Read, shown: None, until: None };
    let now = comity_system::now();
    let held =
        HeldRecord { record, number: 1, version: fresh::version().unwrap(), access, purpose: None, released_at: now };
    node.store.outbox().note_held(member("DE"), vec![held], HeldDecisions::default(), now).await.unwrap();
    record
}

pub(super) async fn listed(node: &TestNode) -> EntryId {
    let record = draft(node).await;
    adopt(node, node.ballots.requests.request_tabling(&operator(), record, None, None).await).await.unwrap();
    node.agreed_list.consensus().read(|list| list.entries_after(None).last().unwrap().id.clone())
}

/// A proposal about somebody new.
pub(super) async fn draft(node: &TestNode) -> RecordId {
    let name = own_id(RecordKind::Proposal).to_string().replace(|letter: char| !letter.is_alphabetic(), "");
    let document = proposal("A title").replace("DOE", &name);
    node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await.unwrap().id
}

async fn evidence(node: &TestNode, link: Option<LinkTarget>) -> RecordId {
    let marking = json!({"tier": "confidential", "releasable_to": ["DE", "CA"]});
    let links: Vec<_> = link.into_iter().collect();
    let document = json!({"title": "A title", "marking": marking, "material": "audio", "links": links}).to_string();
    node.records.editor.create_record(&operator(), RecordKind::Evidence, document.as_bytes(), None).await.unwrap().id
}

fn dossier(entry: EntryId) -> NewDossier {
    let to = comity_core::sharing::dossier::Addressee { authority: "The prosecutor".into(), case: "1/26".into() };
    let intended_use = IntendedUse::Lead;
    NewDossier { entry, to, intended_use, with_sources: [].into(), add: [].into(), leave_out: [].into() }
}

fn measure(entry: &EntryId) -> Measure {
    let measure =
        json!({"id": entry, "programme": "CW", "legal_act": "An act", "imposes": ["asset_freeze"], "from": "2020"});
    serde_json::from_value(measure).unwrap()
}

fn own_id(kind: RecordKind) -> RecordId {
    fresh::record(member("FR"), kind).unwrap()
}

fn partners_id(kind: RecordKind) -> RecordId {
    fresh::record(member("DE"), kind).unwrap()
}
