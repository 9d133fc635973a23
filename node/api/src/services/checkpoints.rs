//! `CheckpointService`: cosigns the heads and digests that this node computed itself, and gives recipients the roster.

use std::sync::Arc;
use std::time::Duration;

use comity_app::AppError;
use comity_consensus::DigestKind;
use comity_consensus::RosterStanding;
use comity_consensus::cosigning::cosign::{CosignError, Heads};
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::{FieldProblem, MemberId};
use comity_proto::v1;
use futures::{StreamExt as _, TryStreamExt as _};
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::read_consistency::ROSTER_UNCONFIRMED;
use crate::services::chunks::{Answers, within};
use crate::services::peers::ensure_federation;
use crate::services::service::service;
use crate::status;

service!(Checkpoints);

/// How long a node that is behind waits to catch up before it answers that it is.
const CATCH_UP: Duration = Duration::from_secs(3);

impl Checkpoints {
    /// INVARIANT: only members that hold the list learn its roots, and have something cosigned.
    fn ensure_voter(&self, member: MemberId) -> Result<(), Status> {
        if self.node.members.roster(|roster| roster.voters_history().any(|voters| voters.contains_key(&member))) {
            return Ok(());
        }
        Err(status::of(AppError::Forbidden {
            reason: Reason::NotAVoter,
            problem: format!("{member} has no vote: it does not countersign what the members decided"),
        }))
    }
}

fn not_cosigned(error: &CosignError) -> Status {
    tracing::error!(%error, "nothing was countersigned");
    Status::internal("nothing was countersigned")
}

#[tonic::async_trait]
impl v1::checkpoint_service_server::CheckpointService for Checkpoints {
    async fn cosign(&self, request: Request<v1::CosignRequest>) -> Result<Response<v1::CosignResponse>, Status> {
        let (caller, _) = context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        let consensus = self.node.agreed_list.consensus();
        let member = caller.peer.member;
        self.ensure_voter(member)?;
        let behind = || v1::CosignResponse { command_note: Vec::new(), public_note: Vec::new() };
        let mut position = consensus.subscribe();
        let caught_up = position.wait_for(|p| p.commands >= request.commands);
        if !matches!(tokio::time::timeout(CATCH_UP, caught_up).await, Ok(Ok(_))) {
            return Ok(Response::new(behind()));
        }
        let size = request.commands;
        let heads = consensus.read(|list| Some((Heads::at(list, size)?, Arc::clone(list.roster().voters_at(size)))));
        let Some((heads, voters)) = heads else { return Ok(Response::new(behind())) };
        // INVARIANT: a member cosigns only if it had a vote and a valid key at that position.
        if voters.get(&self.node.members.member()).is_none_or(|own| own.node_key.is_none()) {
            return Ok(Response::new(behind()));
        }
        let cosigner = self.node.agreed_list.cosigner();
        // Check the caller's heads first, so that a fork is also detected by the node that is asked.
        let theirs = SignedCheckpoint::from_bytes(&request.command_note)
            .and_then(|commands| Ok(Heads { commands, public: SignedCheckpoint::from_bytes(&request.public_note)? }))
            .map_err(|e| status::field("command_note", FieldProblem::invalid(e.to_string())))?;
        if let Some(voter) = voters.get(&member) {
            let mut ours = heads.clone();
            if let Err(error) = cosigner.merge(&mut ours, theirs, member, voter).await {
                tracing::error!(%member, %error, "a checkpoint was not accepted");
                return Err(status::field(
                    "command_note",
                    FieldProblem::invalid("is not what this node computed at that size"),
                ));
            }
            if let Err(error) = cosigner.keep_offered(ours, &voters).await {
                tracing::warn!(%member, %error, "a countersignature could not be stored");
            }
        }
        // The member had another key at that position, or its new one is not loaded yet.
        if !cosigner.has_key_of(&voters) {
            return Ok(Response::new(behind()));
        }
        let now = comity_system::now();
        match cosigner.sign(heads, now).await {
            Ok(heads) => Ok(Response::new(v1::CosignResponse {
                command_note: heads.commands.to_bytes(),
                public_note: heads.public.to_bytes(),
            })),
            // The caller is far behind, and will ask for a later position.
            Err(CosignError::Pruned { .. }) => Ok(Response::new(behind())),
            Err(error) => Err(not_cosigned(&error)),
        }
    }

    async fn cosign_digest(
        &self,
        request: Request<v1::CosignDigestRequest>,
    ) -> Result<Response<v1::CosignDigestResponse>, Status> {
        let (caller, _) = context(&request)?;
        let (request, member) = (request.into_inner(), caller.peer.member);
        ensure_federation(&self.node, &request.federation)?;
        self.ensure_voter(member)?;
        let kind = match request.kind() {
            v1::DigestKind::State => DigestKind::State,
            v1::DigestKind::Roster => DigestKind::Roster,
            v1::DigestKind::Unspecified => {
                return Err(status::field(
                    "kind",
                    FieldProblem::Required.explained("expected a state or the member list"),
                ));
            }
        };
        let theirs = (!request.note.is_empty()).then(|| SignedCheckpoint::from_bytes(&request.note)).transpose();
        let theirs = theirs.map_err(|e| status::field("note", FieldProblem::invalid(e.to_string())))?;
        let (list, size) = (&self.node.agreed_list, request.size);
        let has_reached = move |own: Option<u64>| own.unwrap_or(0) >= size;
        let _ = tokio::time::timeout(CATCH_UP, list.wait_for_digest_size(kind, &has_reached)).await;
        let Some(digest) = list.digest(kind, size).await else {
            return Ok(Response::new(v1::CosignDigestResponse::default()));
        };
        let ours = match list.cosigner().sign_digest(&digest, comity_system::now()).await {
            Ok(ours) => ours,
            Err(CosignError::Pruned { .. }) => return Ok(Response::new(v1::CosignDigestResponse::default())),
            Err(error) => return Err(not_cosigned(&error)),
        };
        // A caller with another digest gets this node's note, so that both raise the alarm.
        if let (Some(theirs), Some(voter)) = (theirs, digest.voters.get(&member))
            && let Err(error) = list.cosigner().merge_note(&mut ours.clone(), theirs, member, voter).await
        {
            tracing::error!(%member, %error, "a digest was not accepted");
        }
        let note = if ours.signature_count() == 0 { Vec::new() } else { ours.to_bytes() };
        Ok(Response::new(v1::CosignDigestResponse { note }))
    }

    type GetRosterStream = Answers<v1::GetRosterResponse>;

    async fn get_roster(
        &self,
        request: Request<v1::GetRosterRequest>,
    ) -> Result<Response<Self::GetRosterStream>, Status> {
        let (caller, _) = context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        let Some((roster, note, publications)) = self.node.agreed_list.roster_proof(request.known_version).await else {
            let mut response = Response::new(within(caller.lifetime.clone(), futures::stream::empty()));
            let consensus = self.node.agreed_list.consensus();
            let is_current = consensus.settled_roster_standing().await == RosterStanding::Confirmed;
            if !is_current || consensus.roster(|roster| roster.version()) > request.known_version {
                response.metadata_mut().insert(ROSTER_UNCONFIRMED, MetadataValue::from_static("1"));
            }
            return Ok(response);
        };
        let first = v1::GetRosterResponse { roster, note: note.to_bytes(), ..Default::default() };
        let publications = publications.map_err(status::of).map_ok(|exported| v1::GetRosterResponse {
            publication: exported.leaf,
            evidence: exported.evidence,
            ..Default::default()
        });
        Ok(Response::new(within(caller.lifetime.clone(), futures::stream::iter([Ok(first)]).chain(publications))))
    }
}
