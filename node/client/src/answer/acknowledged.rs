//! One person acknowledges many ballots.

use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Acknowledge, BallotId, Command};
use comity_proto::v1;
use serde::Serialize;

use crate::answer::ballot::WrongBallot;
use crate::answer::batch::LeftOut;
use crate::answer::open_ballots::OpenBallots;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::signing::{self, NoRandomBytes, SigningKeyFile};
use crate::wire::parse;

#[derive(Debug, Clone, Serialize)]
pub struct AcknowledgeResult {
    /// Also those that were acknowledged before.
    pub acknowledged: Vec<AcknowledgedBallot>,
    pub left_out: Vec<LeftOut>,
}

#[derive(Debug, Clone, Serialize)]
pub struct AcknowledgedBallot {
    pub id: BallotId,
    /// The subject's name.
    pub name: String,
}

#[derive(Debug, thiserror::Error)]
pub enum AcknowledgeError {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Wrong(#[from] WrongBallot),
    #[error(transparent)]
    Random(#[from] NoRandomBytes),
}

/// Ballots are named by their ids or the first digits.
impl AcknowledgeResult {
    /// Acknowledges ballots, immediately. If the member requires personal signatures, the node refuses with
    /// `Reason::SignatureMissing`: then use [`Self::send_signed`].
    pub async fn send(node: &Node, ballots: &[impl ToString + Sync], class: BallotClass) -> Result<Self, CallError> {
        Self::call(node, ballots.iter().map(unsigned).collect(), class).await
    }

    /// Checks the text of each ballot against its id, and signs each acknowledgement singly.
    ///
    /// INVARIANT: only open ballots of this class that have their text are signed. The node says why it leaves
    /// the others out.
    pub async fn send_signed(
        node: &Node,
        ballots: &[impl ToString + Sync],
        class: BallotClass,
        key: &SigningKeyFile,
    ) -> Result<Self, AcknowledgeError> {
        let open = OpenBallots::list(node, true).await?;
        let (federation, member) = (node.genesis().federation(), node.member());
        let mut items: Vec<_> = ballots.iter().map(unsigned).collect();
        for item in &mut items {
            let Some(ballot) = open.find(&item.ballot) else { continue };
            let tabled = ballot.tabled(node)?;
            if BallotClass::of(tabled.motion()) == Some(class) && tabled.ensure_text(ballot.id).is_ok() {
                let command_id = signing::command_id()?;
                let command = Command::Acknowledge(Acknowledge { federation, command_id, member, ballot: ballot.id });
                item.command_id = command_id.to_string();
                item.signature = Some(signing::signature_to_proto(&signing::sign(&command, key)));
            }
        }
        Ok(Self::call(node, items, class).await?)
    }

    async fn call(node: &Node, ballots: Vec<v1::BallotToAcknowledge>, class: BallotClass) -> Result<Self, CallError> {
        let delistings = class == BallotClass::Delistings;
        let request = v1::AcknowledgeBallotsRequest { ballots, delistings, request_id: node.request_id() };
        let answer = node.sets().acknowledge_ballots(request).await?.into_inner();
        let read = |it: v1::AcknowledgedBallot| {
            Ok(AcknowledgedBallot { id: parse("acknowledged.id", &it.id)?, name: it.name })
        };
        Ok(Self {
            acknowledged: answer.acknowledged.into_iter().map(read).collect::<Result<_, CallError>>()?,
            left_out: answer.left_out.into_iter().map(LeftOut::read).collect(),
        })
    }
}

fn unsigned(ballot: &impl ToString) -> v1::BallotToAcknowledge {
    v1::BallotToAcknowledge { ballot: ballot.to_string(), ..Default::default() }
}
