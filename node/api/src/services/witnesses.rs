//! `WitnessService`: cosigning other members' access logs.

use comity_app::{CosignAnswer, HeadCheckResult, OfferedHead};
use comity_core::FieldProblem;
use comity_core::audit::access::AccessLeaf;
use comity_core::audit::access::witness::{OPENINGS_MAX, OpeningLeaf};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::head_comparison::ask_neighbours;
use crate::services::peers::ensure_federation;
use crate::services::service::service;
use crate::status;

service!(Witnesses);

/// The most hashes of one proof: more than a log of 2^64 leaves needs.
const PROOF_MAX_HASHES: usize = 130;

fn hash(field: &str, bytes: Vec<u8>) -> Result<Hex32, Status> {
    let bytes = <[u8; 32]>::try_from(bytes);
    bytes
        .map(Hex32)
        .map_err(|bytes| status::field(field, FieldProblem::invalid(format!("has {} bytes: expected 32", bytes.len()))))
}

fn proof(field: &str, hashes: Vec<Vec<u8>>) -> Result<Vec<Hex32>, Status> {
    if hashes.len() > PROOF_MAX_HASHES {
        return Err(status::field(
            field,
            FieldProblem::TooMany { max: PROOF_MAX_HASHES }
                .explained(format!("has {} hashes: at most {PROOF_MAX_HASHES}", hashes.len())),
        ));
    }
    hashes.into_iter().map(|bytes| hash(field, bytes)).collect()
}

fn openings(openings: Vec<v1::AccessLogOpening>) -> Result<Vec<OpeningLeaf>, Status> {
    if openings.len() > OPENINGS_MAX {
        let problem = format!("has {} items: at most {OPENINGS_MAX}, of the latest incarnations", openings.len());
        return Err(status::field("openings", FieldProblem::TooMany { max: OPENINGS_MAX }.explained(problem)));
    }
    openings.into_iter().map(opening).collect()
}

fn opening(opening: v1::AccessLogOpening) -> Result<OpeningLeaf, Status> {
    let leaf = opening.leaf.ok_or_else(|| status::field("openings.leaf", FieldProblem::Required))?;
    let n = leaf.leaf;
    let leaf = AccessLeaf { salt: hash("openings.leaf.salt", leaf.salt)?, record: leaf.record, annex: leaf.annex };
    Ok(OpeningLeaf { n, leaf, inclusion: proof("openings.inclusion", opening.inclusion)? })
}

#[tonic::async_trait]
impl v1::witness_service_server::WitnessService for Witnesses {
    async fn add_checkpoint(
        &self,
        request: Request<v1::AddCheckpointRequest>,
    ) -> Result<Response<v1::AddCheckpointResponse>, Status> {
        let (caller, _) = context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        let offered = OfferedHead {
            note: request.note,
            old_size: request.old_size,
            consistency: proof("consistency", request.consistency)?,
            openings: openings(request.openings)?,
        };
        // INVARIANT: a caller can only get its own log cosigned.
        let member = caller.peer.member;
        let (cosigned, known) = match self.node.witness.witness_access_log(member, offered).await.map_err(status::of)? {
            HeadCheckResult::Taken(head) => {
                let others = ask_neighbours(&self.node, member, head.note()).await;
                match self.node.witness.cosign(head, others).await.map_err(status::of)? {
                    CosignAnswer::Cosigned(note) => (Some(note), None),
                    CosignAnswer::ProofNeeded(reported) => (None, Some(reported)),
                    CosignAnswer::Conflict => (None, None),
                }
            }
            HeadCheckResult::Refused(known) => (None, known.map(|note| *note)),
        };
        let bytes = |note: Option<SignedCheckpoint>| note.map(|note| note.to_bytes()).unwrap_or_default();
        Ok(Response::new(v1::AddCheckpointResponse { cosigned: bytes(cosigned), known: bytes(known) }))
    }

    async fn compare_checkpoint(
        &self,
        request: Request<v1::CompareCheckpointRequest>,
    ) -> Result<Response<v1::CompareCheckpointResponse>, Status> {
        let (caller, _) = context(&request)?;
        let request = request.into_inner();
        ensure_federation(&self.node, &request.federation)?;
        let member = request
            .member
            .parse()
            .map_err(|_| status::field("member", FieldProblem::invalid("expected a member's code, as FR")))?;
        if member == caller.peer.member {
            return Err(status::field(
                "member",
                FieldProblem::invalid("is the caller: expected another member, whose log it witnesses"),
            ));
        }
        let reporter = Some(caller.peer.member).filter(|caller| self.node.access_log.witnesses().contains_key(caller));
        // INVARIANT: another member's head is revealed only if it contradicts a head that the same log signed.
        let other = self.node.witness.compare_witnessed(member, &request.note, reporter).await.map_err(status::of)?;
        Ok(Response::new(v1::CompareCheckpointResponse {
            other: other.map(|note| note.to_bytes()).unwrap_or_default(),
        }))
    }

    async fn get_witnessed(
        &self,
        request: Request<v1::GetWitnessedRequest>,
    ) -> Result<Response<v1::GetWitnessedResponse>, Status> {
        let (caller, _) = context(&request)?;
        ensure_federation(&self.node, &request.into_inner().federation)?;
        let heads = self.node.witness.witnessed_of(caller.peer.member).await.map_err(status::of)?;
        let [notes, older] = heads.map(|heads| heads.iter().map(SignedCheckpoint::to_bytes).collect());
        Ok(Response::new(v1::GetWitnessedResponse { notes, older }))
    }
}
