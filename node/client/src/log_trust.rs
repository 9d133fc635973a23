//! Proves a node's access log or single leaves of it, and finds out how much of it other members have cosigned.

use std::collections::BTreeMap;

use comity_core::audit::access::{AccessLeaf, Attested};
use comity_core::signatures::checkpoint::InvalidCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use tokio::task::JoinSet;

use crate::accesses::{Access, AccessExport, ExportSelection, InvalidLeaf, SentLeaf};
use crate::bundle::{BundleFault, Checker, Trust};
use crate::connection::Node;
use crate::heads::{CosignedHead, Heads, NoHeads, UnverifiedHeads, VerifiedHeads};
use crate::list_export::NoList;
use crate::log_proof::{Older, Proof, Tampering};
use crate::refusal::CallError;

/// How many leaves are asked for at once.
const PAGE_LEAVES: i32 = 1_000;
/// The largest proof of leaves.
const LEAVES_MAX_BYTES: usize = 256 * 1024 * 1024;

#[derive(Debug, thiserror::Error)]
pub enum UnprovenLog {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Leaf(#[from] InvalidLeaf),
    #[error(transparent)]
    Tampering(#[from] Tampering),
}

/// A step of reading a whole log. No leaf is proven before the end.
#[derive(Debug, Clone, Copy)]
pub enum LogReadStep<'a> {
    /// Whatever was read before does not count.
    Begins { size: u64 },
    /// The next leaf.
    Leaf(u64, &'a AccessLeaf),
    /// The hash of the next leaf, which is archived.
    Archived(u64, Hex32),
    /// So many leaves were read.
    Progress(u64),
}

/// Reads every leaf that the present checkpoint covers. Proves that the leaves match it, and that they continue the cosigned checkpoint
/// and the `older` ones. `read` gets each step.
///
/// # Errors
/// The log was changed, or was not read completely.
pub async fn prove_whole_log(
    node: &Node,
    heads: &VerifiedHeads,
    older: Vec<Older>,
    mut read: impl FnMut(LogReadStep<'_>),
) -> Result<Proof, UnprovenLog> {
    let size = heads.head.checkpoint.size;
    read(LogReadStep::Begins { size });
    let mut proof = heads.begin_proof(older)?;
    let fetch = |first| {
        let mut client = node.audit();
        async move { client.read_access_leaves(v1::ReadAccessLeavesRequest { first, limit: PAGE_LEAVES }).await }
    };
    // The node reads the next page while this one is hashed.
    let mut next_page = JoinSet::new();
    next_page.spawn(fetch(0));
    while let Some(page) = next_page.join_next().await {
        let page = page.map_err(|_| CallError::InvalidAnswer { field: "leaves" })?;
        let page = page.map_err(CallError::from)?.into_inner();
        if let Some(next) = page.leaves.last().map(|last| last.leaf.saturating_add(1)).filter(|next| *next < size) {
            next_page.spawn(fetch(next));
        }
        for leaf in page.leaves {
            let number = leaf.leaf;
            // The log grows while it is read. Leaves after the checkpoint are not part of the proof.
            if number >= size && proof.wanted().is_none() {
                break;
            }
            match SentLeaf::try_from(leaf)? {
                SentLeaf::Whole(leaf) => proof.push(number, &leaf).map(|()| read(LogReadStep::Leaf(number, &leaf)))?,
                SentLeaf::Archived(hash) => {
                    proof.push_archived(number, hash).map(|()| read(LogReadStep::Archived(number, hash)))?
                }
            }
        }
        read(LogReadStep::Progress(proof.wanted().unwrap_or(size)));
    }
    Ok(proof.finish()?)
}

/// Leaves of a node's access log. Each is proved to be covered by the signed checkpoint.
#[derive(Debug, Clone)]
pub struct ProvenLeaves {
    /// The leaves in order.
    pub accesses: Vec<Access>,
    /// The members that signed and cosigned the checkpoint. Their signatures are verified.
    pub attested: Attested,
    /// The number of leaves that the checkpoint covers.
    pub size: u64,
    /// The roots of that log at its present size, and at the older ones that the proof has.
    pub(crate) roots: BTreeMap<u64, Hex32>,
}

#[derive(Debug, thiserror::Error)]
pub enum NotProven {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Unverified(#[from] BundleFault),
    #[error("the node's checkpoint: {0}")]
    Checkpoint(InvalidCheckpoint),
    #[error(transparent)]
    Heads(UnverifiedHeads),
    #[error("the node proves other entries of the access log than it was asked for")]
    Others,
}

/// Gets leaves of a node's access log with their proofs, at most 1,000. Verifies them with the keys that [`Heads::verify`] chooses.
///
/// # Errors
/// They could not be proved.
pub async fn prove(node: &Node, leaves: Vec<u64>) -> Result<ProvenLeaves, NotProven> {
    let bundle = bundle_of_leaves(node, leaves.clone(), Vec::new()).await?;
    let proven = verify_bundle(&verified_heads(node).await?.trust, &bundle)?;
    let is_asked = proven.accesses.iter().map(|access| access.leaf).eq(leaves);
    if is_asked && proven.attested.member == node.member() { Ok(proven) } else { Err(NotProven::Others) }
}

/// The bundle also proves that the log continues its checkpoints of the sizes in `older`. It is not verified yet.
pub(crate) async fn bundle_of_leaves(node: &Node, leaves: Vec<u64>, older: Vec<u64>) -> Result<Vec<u8>, NotProven> {
    let mut export = AccessExport::open(node, ExportSelection::Leaves(leaves), older).await?;
    let mut bundle = Vec::new();
    while let Some(chunk) = export.next().await? {
        bundle.extend(chunk.bytes);
        if bundle.len() > LEAVES_MAX_BYTES {
            return Err(NotProven::Others);
        }
    }
    Ok(bundle)
}

/// The checkpoint of a node's access log that other members have cosigned, and who they are. No leaves are read.
///
/// # Errors
/// The node does not send its checkpoints, or they are not valid.
pub async fn cosigned_checkpoint(node: &Node) -> Result<CosignedHead, NotProven> {
    let heads = verified_heads(node).await?;
    if heads.cosigned.attested.member != node.member() {
        return Err(NotProven::Others);
    }
    // Nothing is confirmed if the present checkpoint is older than the cosigned one.
    let is_confirmed = heads.cosigned.is_confirmed && heads.begin_proof(Vec::new()).is_ok();
    Ok(CosignedHead { is_confirmed, ..heads.cosigned })
}

/// Too few cosignatures are accepted, because the caller shows how many there are.
pub(crate) async fn verified_heads(node: &Node) -> Result<VerifiedHeads, NotProven> {
    let heads = Heads::fetch(node).await.map_err(|error| match error {
        NoHeads::Call(error) => NotProven::Call(error),
        NoHeads::Invalid(error) => NotProven::Checkpoint(error),
    })?;
    heads.verify(node, None, &[], true).await.map_err(|error| match error {
        UnverifiedHeads::NoList(NoList::Call(error)) => NotProven::Call(error),
        error => NotProven::Heads(error),
    })
}

pub(crate) fn verify_bundle(trust: &Trust, bundle: &[u8]) -> Result<ProvenLeaves, BundleFault> {
    let (mut checker, mut accesses) = (Checker::new(trust, Vec::new()), Vec::new());
    checker.push(bundle, |leaf| accesses.push((leaf.number, leaf.read())))?;
    let verified = checker.finish()?;
    let accesses = accesses.into_iter().map(|(leaf, record)| Ok(Access { leaf, record: record? }));
    Ok(ProvenLeaves {
        accesses: accesses.collect::<Result<_, BundleFault>>()?,
        size: verified.proven.header.note.checkpoint.size,
        roots: verified.proven.roots,
        attested: verified.attested,
    })
}
