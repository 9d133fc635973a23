//! Gathering cosignatures: each node asks the others to sign the position that it has reached.

mod pauses;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_consensus::cosigning::cosign::{Agreed, CosignError, Heads};
use comity_core::MemberId;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_proto::v1;
use comity_proto::v1::checkpoint_service_client::CheckpointServiceClient;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tonic::transport::Channel;

/// How long one member may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// The cosignatures for one position.
struct PositionCosignatures {
    /// This node's request, with its own signatures alone.
    request: v1::CosignRequest,
    heads: Heads,
    /// The other members that have cosigned. They are not asked again.
    answered: BTreeSet<MemberId>,
}

/// Gathers cosignatures whenever the list has grown, until shutdown.
pub async fn cosign_forever(node: Arc<Node>, pause: Duration, shutdown: CancellationToken) {
    tokio::select! {
        () = rounds(&node, pause) => {}
        () = shutdown.cancelled() => {}
    }
}

async fn rounds(node: &Arc<Node>, pause: Duration) {
    let mut news = node.agreed_list.consensus().subscribe();
    let (mut gathered, mut unagreed_since) = (None, None);
    loop {
        let position = *news.borrow_and_update();
        let done = round(node, &mut gathered).await;
        node.monitor.note_cosigning(matches!(done, Ok(true)));
        match &done {
            Ok(_) => {}
            Err(error @ CosignError::Pruned { .. }) => tracing::debug!(%error, "this node is catching up"),
            Err(error) => tracing::error!(%error, "this node's checkpoint could not be signed"),
        }
        if matches!(done, Ok(false)) {
            // Too few answered. Retry even if the list has not grown.
            let since = *unagreed_since.get_or_insert_with(Instant::now);
            pauses::before_retry(&mut news, position, pause, since.elapsed()).await;
        } else {
            unagreed_since = None;
            if news.changed().await.is_err() {
                return;
            }
            pauses::before_round(&mut news, position, pause).await;
        }
    }
}

/// One round; whether the position is agreed now. It continues `earlier` if the list has not grown.
async fn round(node: &Arc<Node>, earlier: &mut Option<PositionCosignatures>) -> Result<bool, CosignError> {
    let (size, heads, voters) = node.agreed_list.consensus().read(|list| {
        let size = list.commands().size();
        (size, Heads::at(list, size), Arc::clone(list.roster().voters_at(size)))
    });
    // A new node has the agreed position of its invitation, which it has not cosigned.
    let is_done = |agreed: &Agreed| {
        agreed.heads.commands.checkpoint.size == size && agreed.cosigners.contains(&node.members.member())
    };
    if size == 0 || node.agreed_list.cosigner().agreed().borrow().as_ref().is_some_and(is_done) {
        return Ok(true);
    }
    let Some(heads) = heads else { return Ok(false) };
    // A member without a vote or with a revoked key does not cosign.
    if voters.get(&node.members.member()).is_none_or(|own| own.node_key.is_none()) {
        return Ok(true);
    }
    // The new key may not be loaded yet. A request that the former one signed would be refused, and repeated until the list grows.
    if !node.agreed_list.cosigner().has_key_of(&voters) {
        return Ok(false);
    }
    let PositionCosignatures { request, mut heads, mut answered } =
        match earlier.take().filter(|it| it.request.commands == size) {
            Some(earlier) => earlier,
            None => begin(node, heads).await?,
        };
    let mut answers = tokio::task::JoinSet::new();
    let others = voters.iter().filter(|(member, voter)| **member != node.members.member() && voter.node_key.is_some());
    for (member, voter) in others.filter(|(member, _)| !answered.contains(*member)) {
        let (member, voter) = (*member, voter.clone());
        let (request, channel) = (request.clone(), node.agreed_list.consensus().channel(member));
        answers.spawn(async move { (ask(channel, request).await, member, voter) });
    }
    while let Some(answer) = answers.join_next().await {
        match answer {
            Ok((Ok(Some(theirs)), member, voter)) => {
                let is_same = theirs.commands.checkpoint == heads.commands.checkpoint
                    && theirs.public.checkpoint == heads.public.checkpoint;
                match node.agreed_list.cosigner().merge(&mut heads, theirs, member, &voter).await {
                    Ok(()) => answered.extend(is_same.then_some(member)),
                    Err(error) => tracing::error!(%member, %error, "a countersignature was not accepted"),
                }
            }
            Ok((Ok(None), member, _)) => tracing::debug!(%member, "has not got so far yet"),
            Ok((Err(status), member, _)) => tracing::debug!(%member, code = ?status.code(), "did not countersign"),
            Err(error) => tracing::error!(%error, "a countersigning task ended badly"),
        }
    }
    let cosigner = node.agreed_list.cosigner();
    let is_agreed = cosigner.settle(heads.clone(), &voters).await?;
    if !is_agreed {
        let agreed = cosigner.agreed().borrow().as_ref().map_or(0, |agreed| agreed.heads.commands.checkpoint.size);
        let voters = node.agreed_list.consensus().read(|list| Arc::clone(list.roster().voters_at(agreed)));
        cosigner.note_not_agreed(heads.public.clone(), &voters);
        *earlier = Some(PositionCosignatures { request, heads, answered });
    }
    Ok(is_agreed)
}

async fn begin(node: &Node, heads: Heads) -> Result<PositionCosignatures, CosignError> {
    let heads = node.agreed_list.cosigner().sign(heads, comity_system::now()).await?;
    let request = v1::CosignRequest {
        federation: node.members.genesis().federation().0.to_vec(),
        commands: heads.commands.checkpoint.size,
        command_note: heads.commands.to_bytes(),
        public_note: heads.public.to_bytes(),
    };
    Ok(PositionCosignatures { request, heads, answered: BTreeSet::new() })
}

async fn ask(channel: Option<Channel>, request: v1::CosignRequest) -> Result<Option<Heads>, tonic::Status> {
    let Some(channel) = channel else { return Ok(None) };
    let mut request = tonic::Request::new(request);
    request.set_timeout(ANSWER_TIMEOUT);
    // The request's own time limit does not include the wait for a connection.
    let answer = tokio::time::timeout(ANSWER_TIMEOUT, CheckpointServiceClient::new(channel).cosign(request)).await;
    let answer = answer.map_err(|_| tonic::Status::deadline_exceeded("no connection in time"))??.into_inner();
    if answer.command_note.is_empty() {
        return Ok(None);
    }
    let note =
        |bytes: &[u8]| SignedCheckpoint::from_bytes(bytes).map_err(|e| tonic::Status::invalid_argument(e.to_string()));
    Ok(Some(Heads { commands: note(&answer.command_note)?, public: note(&answer.public_note)? }))
}
