//! Requests for one approval of many tablings or votes, and what the node left out of them.

use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Choice, EntryId, Ground};
use comity_core::messages::reason::Reason;
use comity_core::{FieldProblem, RecordId, VersionId};
use comity_proto::v1;
use serde::Serialize;

use crate::answer::approval::Approval;
use crate::answer::review_reasons::NewReviewReasons;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{choice_to_proto, text_or_empty};

#[derive(Debug, Clone, Serialize)]
pub struct RequestedBatch {
    /// `None` if everything was left out.
    #[serde(flatten)]
    pub approval: Option<Approval>,
    pub left_out: Vec<LeftOut>,
}

/// Something that was named in a request and is not in the set.
#[derive(Debug, Clone, Serialize)]
pub struct LeftOut {
    /// The id of the proposal, ballot or entry that was left out.
    pub id: String,
    /// Empty if it has none, does not exist, or the caller may not see it.
    pub name: String,
    /// `None` for a reason that this client does not know.
    #[serde(skip)]
    pub reason: Option<Reason>,
    /// The reason as the node sent it, such as `ALREADY_VOTED`.
    #[serde(rename = "reason")]
    pub raw_reason: String,
    /// The first problem, if the reason is [`Reason::FieldInvalid`].
    #[serde(skip)]
    pub problem: Option<FieldProblem>,
    /// In English.
    pub message: String,
}

impl RequestedBatch {
    /// Requests approval to table proposals, each in the version that is named or else in its current one. A proposal that was
    /// drafted to amend an entry is tabled as that amendment.
    pub async fn table(
        node: &Node,
        proposals: &[(RecordId, Option<VersionId>)],
        is_filter: bool,
    ) -> Result<Self, CallError> {
        let to_table = |(id, etag): &(RecordId, Option<VersionId>)| v1::ProposalToTable {
            id: id.to_string(),
            etag: text_or_empty(*etag),
            amends: String::new(),
        };
        let proposals = proposals.iter().map(to_table).collect();
        let request = v1::TableProposalsRequest { proposals, is_filter, request_id: node.request_id() };
        Self::read(node.sets().table_proposals(request).await?.into_inner())
    }

    /// Requests approval of the same vote on many ballots, named by their ids or the first digits. The reason may be empty. With
    /// `correct`, the votes replace this member's earlier ones.
    pub async fn vote(
        node: &Node,
        (ballots, class): (&[impl ToString + Sync], BallotClass),
        is_filter: bool,
        choice: Choice,
        reason: &str,
        correct: bool,
    ) -> Result<Self, CallError> {
        let request = v1::CastVotesRequest {
            ballots: ballots.iter().map(ToString::to_string).collect(),
            choice: choice_to_proto(choice).into(),
            reason: reason.to_owned(),
            correct,
            is_filter,
            delistings: class == BallotClass::Delistings,
            request_id: node.request_id(),
        };
        Self::read(node.sets().cast_votes(request).await?.into_inner())
    }

    /// Requests approval to withdraw ballots, named by their ids or the first digits.
    pub async fn withdraw(node: &Node, ballots: &[String], class: BallotClass) -> Result<Self, CallError> {
        let (ballots, delistings) = (ballots.to_vec(), class == BallotClass::Delistings);
        let request = v1::WithdrawBallotsRequest { ballots, delistings, request_id: node.request_id() };
        Self::read(node.sets().withdraw_ballots(request).await?.into_inner())
    }

    /// Requests approval to record that this member has reviewed entries and keeps them.
    pub async fn review(
        node: &Node,
        entries: &[EntryId],
        reasons: Option<NewReviewReasons>,
    ) -> Result<Self, CallError> {
        let reasons = reasons.map(NewReviewReasons::into_wire);
        let entries = entries.iter().map(ToString::to_string).collect();
        let request = v1::ReviewEntriesRequest { entries, reasons, request_id: node.request_id() };
        Self::read(node.sets().review_entries(request).await?.into_inner())
    }

    /// Requests approval to table the delisting of entries.
    pub async fn delist(node: &Node, entries: &[EntryId], ground: Ground, statement: &str) -> Result<Self, CallError> {
        let request = v1::TableDelistingsRequest {
            entries: entries.iter().map(ToString::to_string).collect(),
            ground: ground.to_string(),
            statement: statement.to_owned(),
            request_id: node.request_id(),
        };
        Self::read(node.sets().table_delistings(request).await?.into_inner())
    }

    /// Requests approval to object to delistings, named by their ids or the first digits.
    pub async fn object(node: &Node, ballots: &[String], reason: &str) -> Result<Self, CallError> {
        let (ballots, reason) = (ballots.to_vec(), reason.to_owned());
        let request = v1::ObjectToDelistingsRequest { ballots, reason, request_id: node.request_id() };
        Self::read(node.sets().object_to_delistings(request).await?.into_inner())
    }

    pub(crate) fn read(wire: v1::RequestedSet) -> Result<Self, CallError> {
        let approval = wire.approval.map(Approval::try_from).transpose()?;
        Ok(Self { approval, left_out: wire.left_out.into_iter().map(LeftOut::read).collect() })
    }
}

impl LeftOut {
    pub(crate) fn read(wire: v1::LeftOut) -> Self {
        let raw_reason = wire.reason.map(|reason| reason.code).unwrap_or_default();
        Self {
            id: wire.id,
            name: wire.name,
            reason: raw_reason.parse().ok(),
            raw_reason,
            problem: Coded::read(wire.problem, String::new()).code,
            message: wire.message,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_requested_set_is_its_approval_and_what_was_left_out() {
        let reason = Some(v1::Code { code: "NEWER".into(), ..Default::default() });
        let left_out = vec![v1::LeftOut { id: "3f9a".into(), reason, message: "why".into(), ..Default::default() }];
        let read =
            |approval| json!(RequestedBatch::read(v1::RequestedSet { approval, left_out: left_out.clone() }).unwrap());
        let expected = json!([{ "id": "3f9a", "name": "", "reason": "NEWER", "message": "why" }]);
        assert_eq!(read(None), json!({ "left_out": expected }));
        let requested = read(Some(v1::Approval {
            id: "A-7K3M9QXT".into(),
            author: "spiffe://fr.comity.example/operator/desk-1".into(),
            set: Some(v1::ApprovalSet { items: 2, ..Default::default() }),
            ..Default::default()
        }));
        assert_eq!((&requested["id"], &requested["set"]["items"]), (&json!("A-7K3M9QXT"), &json!(2)));
        assert_eq!(requested["left_out"], expected);
    }
}
