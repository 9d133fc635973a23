//! The columns of the table: what can happen between a request and its decision.

use comity_core::list::Choice;
use comity_core::members::pins::Pins;
use comity_core::records::document::GrantDecision;
use comity_core::testing::member;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{RecordId, Timestamp};
use comity_store::records::{NewShare, StoredShare};
use serde_json::json;

use super::rows::{self, OFFICER_KEY, Row, Scene, adopt, approved, request_motion};
use crate::approvals::view::ApproverDecision;
use crate::error::AppError;
use crate::recalls::take_back::TakeBackSelection;
use crate::recalls::take_back_tests::request_policy;
use crate::test_node::{TestNode, approver, operator, policy_officer};

pub(super) const APPROVER_KEY: Hex32 = Hex32([2; 32]);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    Nothing,
    /// The action is carried out, and the node stops before it has noted that.
    Crash,
    /// Colleagues request the same, and approve it first.
    Twin,
    Edit,
    Handover,
    Withdrawal,
    Recall,
    TakeBack,
    OtherTerms,
    Expiry,
    LostVersion,
    Amendment,
    Delisting,
    Annulment,
    Merger,
    OtherBallot,
    Vote,
    BallotWithdrawn,
    PartnerEdits,
    PartnerRetracts,
    OppositeAnswer,
    NarrowerPolicies,
    Suspension,
    LowerClearance,
    Pinning,
}

impl Event {
    /// Makes it happen to one action's things. Returns whether it could.
    pub(super) async fn happen_to(self, node: &TestNode, row: Row, scene: &Scene) -> bool {
        let happened = match (self, scene) {
            (Self::Twin, _) => approved(node, rows::ask(node, row, scene).await).await.map(drop),
            (_, Scene { record: Some(record), .. }) if self.is_of_record() => self.change_record(node, *record).await,
            _ => self.change_other(node, row, scene).await,
        };
        match happened {
            Err(AppError::Internal(error)) => panic!("{self:?} on {row:?}: {error}"),
            happened => happened.is_ok(),
        }
    }

    fn is_of_record(self) -> bool {
        use Event::{Edit, Expiry, Handover, LostVersion, OtherTerms, Recall, TakeBack, Withdrawal};
        matches!(self, Edit | Handover | Withdrawal | Recall | TakeBack | OtherTerms | Expiry | LostVersion)
    }

    async fn change_record(self, node: &TestNode, record: RecordId) -> Result<(), AppError> {
        let author = &operator();
        let both = [member("DE"), member("CA")];
        match self {
            Self::Edit => {
                let row = node.stored(record).await;
                let document = String::from_utf8(row.document.to_json()).unwrap().replace("A title", "Another title");
                node.records
                    .editor
                    .update_record(author, record, row.version, document.as_bytes(), crate::IfShared::EndShares)
                    .await?;
            }
            Self::Handover => {
                if let Some(asked) = rows::hand_over(node, record).await? {
                    approved(node, Ok(asked)).await?;
                }
            }
            Self::Withdrawal => drop(node.records.editor.withdraw_record(author, record, None).await?),
            Self::Recall => {
                drop(approved(node, node.recalls.request_recall(author, record, "Why.".into()).await).await?)
            }
            Self::TakeBack => {
                share(node, record, None).await?;
                for party in both {
                    let chosen = TakeBackSelection::Records([record].into());
                    approved(node, node.recalls.request_taking_back(author, party, chosen).await).await?;
                }
            }
            Self::OtherTerms => share(node, record, "2080-01-01T00:00:00Z".parse().ok()).await?,
            // The test cannot move the clock, so the share gets an end that has passed.
            Self::Expiry => {
                let row = node.stored(record).await;
                let now = comity_system::now();
                let terms = StoredShare { until: Some(now), onward: None };
                let parties = row.shares.into_keys().collect();
                node.store
                    .records()
                    .share(NewShare { records: vec![(record, row.version)], parties, terms, at: now })
                    .await?;
            }
            _ => drop(rows::report_lost(node, record).await),
        }
        Ok(())
    }

    async fn change_other(self, node: &TestNode, row: Row, scene: &Scene) -> Result<(), AppError> {
        let author = &operator();
        let delist = |entry, ground| json!({"delist": {"entry": entry, "ground": ground}});
        match (self, scene) {
            (Self::Amendment, Scene { entry: Some(entry), .. }) => {
                let amendment = rows::draft(node).await;
                adopt(node, node.ballots.requests.request_tabling(author, amendment, None, Some(entry.clone())).await)
                    .await
            }
            (Self::Delisting, Scene { entry: Some(entry), .. }) => {
                adopt(node, request_motion(node, delist(entry, "death")).await).await
            }
            (Self::Annulment, Scene { entry: Some(entry), .. }) => {
                adopt(node, request_motion(node, delist(entry, "mistaken_identity")).await).await
            }
            (Self::Merger, Scene { entry: Some(entry), .. }) => {
                let merger = json!({"merge": {"entry": entry, "into": rows::listed(node).await}});
                adopt(node, request_motion(node, merger).await).await
            }
            (Self::OtherBallot, Scene { entry: Some(entry), .. }) => {
                approved(node, request_motion(node, delist(entry, "criteria_no_longer_met")).await).await.map(drop)
            }
            (Self::Vote, Scene { ballot: Some(ballot), .. }) => {
                let vote =
                    node.ballots.requests.request_vote(author, &ballot.to_string(), Choice::No, None, false).await;
                approved(node, vote).await.map(drop)
            }
            (Self::BallotWithdrawn, Scene { ballot: Some(ballot), .. }) => {
                approved(node, node.ballots.requests.request_withdrawal(author, &ballot.to_string()).await)
                    .await
                    .map(drop)
            }
            (Self::PartnerEdits | Self::PartnerRetracts, Scene { copy: Some((id, document)), .. }) => {
                let edited = document.replace("an inquiry", "another inquiry");
                node.receive(*id, (self == Self::PartnerEdits).then_some(&edited)).await;
                Ok(())
            }
            (Self::OppositeAnswer, Scene { copy: Some((id, _)), .. }) => {
                let asked = match row {
                    Row::Refusal => rows::answer_request(node, *id, GrantDecision::Granted).await,
                    Row::Answer => rows::ask(node, Row::Decline, scene).await,
                    _ => rows::answer_request(node, *id, GrantDecision::Refused).await,
                };
                approved(node, asked).await.map(drop)
            }
            _ => Err(AppError::NotFound("subject of the event")),
        }
    }

    /// Makes it happen once, if it concerns the whole node. Returns whether it does.
    pub(super) async fn happen_to_all(self, node: &TestNode) -> bool {
        match self {
            Self::NarrowerPolicies => {
                for party in ["DE", "CA"] {
                    node.approve(request_policy(node, party, &["discover"]).await).await;
                }
            }
            Self::Suspension => {
                adopt(node, request_motion(node, json!({"suspend": {"target": "DE"}})).await).await.unwrap()
            }
            Self::LowerClearance => {
                let people =
                    json!({"default": {"tier": "secret"}, "people": {operator().name(): {"tier": "official"}}});
                let asked =
                    node.policies.request_table_of_people(&policy_officer(), people.to_string().as_bytes(), None).await;
                node.approve(asked.unwrap()).await;
            }
            Self::Pinning => {
                let mut pins = Pins { enforced: true, ..Pins::default() };
                for (who, key) in [(policy_officer(), OFFICER_KEY), (approver(), APPROVER_KEY)] {
                    pins.keys.entry(who.name().to_owned()).or_default().entry(who.role()).or_default().insert(key);
                }
                let asked = node.pins.ask(&policy_officer(), OFFICER_KEY, &canonical::to_vec(&pins), None).unwrap();
                let id = node.approvals.ask(asked).await.unwrap().approval.id;
                node.approvals
                    .decide_as_seen((&approver(), APPROVER_KEY), &id, ApproverDecision::Yes(None), None)
                    .await
                    .unwrap();
            }
            _ => return false,
        }
        true
    }
}

async fn share(node: &TestNode, record: RecordId, until: Option<Timestamp>) -> Result<(), AppError> {
    let both = vec![member("DE"), member("CA")];
    approved(node, node.records.sharing.request_share(&operator(), vec![(record, None)], both, until).await)
        .await
        .map(drop)
}
