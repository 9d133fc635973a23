//! Gathers cosignatures of the newest state and of the roster. Each node asks each voter once, and again only those that did not sign.

use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_consensus::cosigning::cosign::CosignError;
use comity_consensus::{Digest, DigestKind};
use comity_core::MemberId;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_proto::v1;
use comity_proto::v1::checkpoint_service_client::CheckpointServiceClient;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::transport::Channel;

/// How long one member may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause before the first round, so that one round covers several changes. It doubles with each round.
const PAUSE_MIN: Duration = Duration::from_millis(250);
const PAUSE_MAX: Duration = Duration::from_secs(600);

/// Has each new state and roster cosigned, until shutdown.
pub async fn cosign_digests_forever(node: Arc<Node>, shutdown: CancellationToken) {
    let of = |kind| Gatherer { node: Arc::clone(&node), kind }.run();
    tokio::select! {
        () = of(DigestKind::State) => {}
        () = of(DigestKind::Roster) => {}
        () = shutdown.cancelled() => {}
    }
}

struct Gatherer {
    node: Arc<Node>,
    kind: DigestKind,
}

/// One digest, with the signatures so far.
struct DigestSignatures {
    note: SignedCheckpoint,
    request: v1::CosignDigestRequest,
    /// The other voters that have not signed anything of this size.
    missing: Vec<MemberId>,
}

impl Gatherer {
    async fn run(self) {
        let (list, kind) = (self.node.agreed_list.clone(), self.kind);
        loop {
            self.keep_cosigned_state().await;
            let size = list.digest_size(kind);
            let is_other = move |now: Option<u64>| now != size;
            if let Some(size) = size {
                tokio::select! {
                    () = self.gather(size) => {}
                    () = list.wait_for_digest_size(kind, &is_other) => continue,
                }
                self.keep_cosigned_state().await;
            }
            list.wait_for_digest_size(kind, &is_other).await;
        }
    }

    /// Invitations need the cosigned state, although there may be newer ones.
    async fn keep_cosigned_state(&self) {
        let list = &self.node.agreed_list;
        if self.kind == DigestKind::State
            && let Some(note) = list.cosigner().cosigned_state()
            && let Err(error) = list.consensus().keep_state(note.checkpoint.size).await
        {
            tracing::warn!(%error, "the countersigned state is not protected from deletion");
        }
    }

    /// Returns when the digest of this size is cosigned, or cannot be.
    async fn gather(&self, size: u64) {
        let (mut pause, mut gathered) = (PAUSE_MIN, None);
        loop {
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(PAUSE_MAX);
            let Some(digest) = self.node.agreed_list.digest(self.kind, size).await else { continue };
            if self.is_cosigned(&digest) {
                return;
            }
            match self.round(&digest, &mut gathered).await {
                Ok(true) | Err(CosignError::Pruned { .. }) => return,
                Ok(false) => {}
                Err(error) => tracing::error!(of = self.kind.as_str(), %error, "a digest could not be countersigned"),
            }
        }
    }

    /// Whether this digest or a later one is cosigned.
    fn is_cosigned(&self, digest: &Digest) -> bool {
        self.node.agreed_list.cosigner().cosigned(self.kind).is_some_and(|note| {
            note.checkpoint.size > digest.checkpoint.size
                || note.checkpoint == digest.checkpoint && self.kind.is_cosigned(&note, &digest.voters)
        })
    }

    async fn begin(&self, digest: &Digest) -> Result<DigestSignatures, CosignError> {
        let now = comity_system::now();
        let note = self.node.agreed_list.cosigner().sign_digest(digest, now).await?;
        let kind = match self.kind {
            DigestKind::State => v1::DigestKind::State,
            DigestKind::Roster => v1::DigestKind::Roster,
        };
        let request = v1::CosignDigestRequest {
            federation: self.node.members.genesis().federation().0.to_vec(),
            kind: kind.into(),
            size: digest.checkpoint.size,
            note: if note.signature_count() == 0 { Vec::new() } else { note.to_bytes() },
        };
        let own = self.node.members.member();
        let others = digest.voters.iter().filter(|(member, voter)| **member != own && voter.node_key.is_some());
        Ok(DigestSignatures { note, request, missing: others.map(|(member, _)| *member).collect() })
    }

    /// Asks the voters that have not signed. Returns whether enough have now.
    async fn round(&self, digest: &Digest, gathered: &mut Option<DigestSignatures>) -> Result<bool, CosignError> {
        // The member's new key may have been loaded since the last round, and its signature may be needed.
        let can_sign = self.node.agreed_list.cosigner().has_key_of(&digest.voters);
        let earlier = gathered.take().filter(|earlier| !can_sign || !earlier.request.note.is_empty());
        let DigestSignatures { note, request, missing } = match earlier {
            Some(earlier) => gathered.insert(earlier),
            None => gathered.insert(self.begin(digest).await?),
        };
        let list = &self.node.agreed_list;
        let mut answers = JoinSet::new();
        for member in missing.iter().copied() {
            let Some(channel) = list.consensus().channel(member) else { continue };
            let request = request.clone();
            answers.spawn(async move { (member, ask(channel, request).await) });
        }
        while let Some(answer) = answers.join_next().await {
            let Ok((member, answer)) = answer else { continue };
            match (answer, digest.voters.get(&member)) {
                (Ok(Some(theirs)), Some(voter)) => {
                    missing.retain(|other| *other != member);
                    if let Err(error) = list.cosigner().merge_note(note, theirs, member, voter).await {
                        tracing::error!(%member, %error, "a countersignature was not accepted");
                    }
                }
                (Ok(_), _) => tracing::debug!(%member, "has no digest of this size"),
                (Err(status), _) => tracing::debug!(%member, code = ?status.code(), "did not countersign a digest"),
            }
        }
        list.cosigner().settle_digest(self.kind, note.clone(), &digest.voters).await
    }
}

async fn ask(channel: Channel, request: v1::CosignDigestRequest) -> Result<Option<SignedCheckpoint>, Status> {
    let mut client = CheckpointServiceClient::new(channel);
    let answer = tokio::time::timeout(ANSWER_TIMEOUT, client.cosign_digest(request)).await;
    let note = answer.map_err(|_| Status::deadline_exceeded("no answer in time"))??.into_inner().note;
    let note = (!note.is_empty()).then(|| SignedCheckpoint::from_bytes(&note));
    note.transpose().map_err(|e| Status::invalid_argument(e.to_string()))
}
