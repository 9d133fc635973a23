//! The calls of `BallotService`. Votes, holds, objections and withdrawals are in `BallotAction`.

use comity_core::list::{Acknowledge, BallotId, Command, CommandId, Motion};
use comity_core::values::canonical;
use comity_proto::v1;

use super::{Ballot, BallotError, BallotFilter, WrongBallot};
use crate::answer::approval::Approval;
use crate::connection::Node;
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::signing::{self, SigningKeyFile};

/// What a list has of each ballot, beside its state.
#[derive(Clone, Copy, PartialEq, Eq)]
enum With {
    Nothing,
    Texts,
    Consequences,
}

impl Ballot {
    pub async fn get(node: &Node, id: BallotId) -> Result<Self, CallError> {
        let answer = node.ballots().get_ballot(v1::GetBallotRequest { id: id.to_string() }).await?;
        Self::read_with_id(id, answer.into_inner())
    }

    /// The ballot whose id begins with these digits.
    pub async fn find(node: &Node, digits: &str) -> Result<Self, BallotError> {
        let answer = node.ballots().get_ballot(v1::GetBallotRequest { id: digits.to_owned() }).await;
        let ballot = Self::read(answer.map_err(CallError::from)?.into_inner())?;
        if !ballot.id.to_string().starts_with(&digits.to_ascii_lowercase()) {
            return Err(WrongBallot::OtherBallot { asked: digits.to_owned(), found: ballot.id }.into());
        }
        Ok(ballot)
    }

    /// Up to `limit` ballots, newest first, and whether there are more.
    pub async fn list(node: &Node, filter: &BallotFilter, limit: usize) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_ballots(node, filter, With::Nothing, size, token)).await
    }

    /// As [`Self::list`], with the consequences of each vote and of an acknowledgement for the open ones.
    pub async fn list_with_consequences(
        node: &Node,
        filter: &BallotFilter,
        limit: usize,
    ) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_ballots(node, filter, With::Consequences, size, token)).await
    }

    /// As [`Self::list`], with what [`Self::tabled`] needs.
    pub async fn list_with_texts(
        node: &Node,
        filter: &BallotFilter,
        limit: usize,
    ) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_ballots(node, filter, With::Texts, size, token)).await
    }

    /// One page of ballots, newest first, and the token of the next page. The first and the last token are empty.
    pub async fn page(
        node: &Node,
        filter: &BallotFilter,
        size: usize,
        token: &str,
    ) -> Result<(Vec<Self>, String), CallError> {
        full_page(size, token, |size, token| list_ballots(node, filter, With::Nothing, size, token)).await
    }

    /// Requests approval for tabling a motion that has no proposal. The statement is published.
    pub async fn table_motion(node: &Node, motion: &Motion, statement: &str) -> Result<Approval, CallError> {
        let request = v1::TableMotionRequest {
            motion_json: canonical::to_vec(motion),
            leave_behind: Vec::new(),
            statement: statement.to_owned(),
            request_id: node.request_id(),
        };
        Approval::try_from(node.ballots().table_motion(request).await?.into_inner())
    }

    /// Acknowledges a ballot, immediately. If the member requires personal signatures, the node refuses with
    /// `Reason::SignatureMissing`: then use [`Self::acknowledge_signed`].
    pub async fn acknowledge(node: &Node, id: BallotId) -> Result<Self, CallError> {
        acknowledge_ballot(node, id, v1::AcknowledgeBallotRequest::default()).await
    }

    /// Acknowledges a ballot with a person's signature. Check its text with [`Self::tabled`] first.
    pub async fn acknowledge_signed(
        node: &Node,
        id: BallotId,
        command_id: CommandId,
        key: &SigningKeyFile,
    ) -> Result<Self, CallError> {
        let (federation, member) = (node.genesis().federation(), node.member());
        let command = Command::Acknowledge(Acknowledge { federation, command_id, member, ballot: id });
        let signed = v1::AcknowledgeBallotRequest {
            command_id: command_id.to_string(),
            signature: Some(signing::signature_to_proto(&signing::sign(&command, key))),
            ..Default::default()
        };
        acknowledge_ballot(node, id, signed).await
    }

    fn read_with_id(id: BallotId, wire: v1::Ballot) -> Result<Self, CallError> {
        let ballot = Self::read(wire)?;
        if ballot.id == id { Ok(ballot) } else { Err(CallError::InvalidAnswer { field: "id" }) }
    }
}

async fn list_ballots(
    node: &Node,
    filter: &BallotFilter,
    with: With,
    page_size: i32,
    page_token: String,
) -> Result<(Vec<Ballot>, String), CallError> {
    let request = v1::ListBallotsRequest {
        page_size,
        page_token,
        open_only: filter.open_only,
        name: filter.name.clone(),
        state: filter.state.map_or(v1::BallotState::Unspecified, v1::BallotState::from).into(),
        missed_only: filter.missed_only,
        proposals: filter.proposals.iter().map(ToString::to_string).collect(),
        with_texts: with == With::Texts,
        with_consequences: with == With::Consequences,
    };
    let page = node.ballots().list_ballots(request).await?.into_inner();
    Ok((page.ballots.into_iter().map(Ballot::read).collect::<Result<_, _>>()?, page.next_page_token))
}

async fn acknowledge_ballot(
    node: &Node,
    id: BallotId,
    request: v1::AcknowledgeBallotRequest,
) -> Result<Ballot, CallError> {
    let request = v1::AcknowledgeBallotRequest { ballot: id.to_string(), request_id: node.request_id(), ..request };
    Ballot::read_with_id(id, node.ballots().acknowledge_ballot(request).await?.into_inner())
}
