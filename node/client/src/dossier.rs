//! The calls of `DossierService`.

use comity_core::RecordId;
use comity_core::approval::ApprovalId;
use comity_core::canonical::Hex32;
use comity_core::document::IntendedUse;
use comity_core::dossier::Addressee;
use comity_core::list::EntryId;
use comity_proto::v1;

use crate::answer::Approval;
use crate::connection::Node;
use crate::refusal::CallError;

/// Each record in `leave_out` comes with its reason.
pub async fn request(
    node: &Node,
    entry: &EntryId,
    to: Addressee,
    intended_use: IntendedUse,
    with_sources: &[RecordId],
    leave_out: Vec<(RecordId, String)>,
) -> Result<Approval, CallError> {
    let request = v1::RequestDossierRequest {
        entry: entry.to_string(),
        authority: to.authority,
        case: to.case,
        intended_use: intended_use.as_str().to_owned(),
        with_sources: with_sources.iter().map(ToString::to_string).collect(),
        leave_out: leave_out
            .into_iter()
            .map(|(record, reason)| v1::DossierOmission { record: record.to_string(), reason })
            .collect(),
        request_id: node.request_id(),
    };
    node.dossiers().request_dossier(request).await?.into_inner().try_into()
}

/// The names and contents of the node's files. `material` has numbers of exhibits, and the endings of their material's names.
pub async fn export(
    node: &Node,
    approval: &ApprovalId,
    (proof_sha256, proof_size): (Hex32, u64),
    material: Vec<(u32, String)>,
) -> Result<Vec<(String, Vec<u8>)>, CallError> {
    let request = v1::ExportDossierRequest {
        approval: approval.to_string(),
        proof_sha256: proof_sha256.to_string(),
        proof_size,
        material: material.into_iter().map(|(exhibit, ending)| v1::DossierMaterial { exhibit, ending }).collect(),
    };
    let files = node.dossiers().export_dossier(request).await?.into_inner().files;
    Ok(files.into_iter().map(|file| (file.name, file.contents)).collect())
}
