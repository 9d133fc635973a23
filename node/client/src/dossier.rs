//! The calls of `DossierService`.

use std::time::Duration;

use comity_core::approvals::approval::{ApprovalId, ApprovalKind, Details};
use comity_core::list::EntryId;
use comity_core::list::export::ListExport;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, Evidence, IntendedUse};
use comity_core::sharing::dossier::{Addressee, DossierChange, Selection};
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, sha256};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use crate::answer::{Approval, OmittedRecord};
use crate::coded::Coded;
use crate::connection::Node;
use crate::list_export::{NoList, exported_list};
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::wire::{instant, parse, text_or_empty};

const OMISSIONS_PER_CALL: usize = 1_000;
/// How often the list is exported, a second apart, until its latest decisions are cosigned.
const EXPORT_TRIES: usize = 10;

/// What the requester chooses for single records.
#[derive(Debug, Clone, Default)]
pub struct Choices {
    pub with_sources: Vec<RecordId>,
    /// Own evidence that has no link to the entry.
    pub add: Vec<RecordId>,
    /// Each with its reason.
    pub leave_out: Vec<(RecordId, String)>,
}

/// A node that has no [`list`] ignores `add`.
pub async fn request(
    node: &Node,
    entry: &EntryId,
    to: Addressee,
    intended_use: IntendedUse,
    Choices { with_sources, add, leave_out }: Choices,
) -> Result<Approval, CallError> {
    let request = v1::RequestDossierRequest {
        entry: entry.to_string(),
        authority: to.authority,
        case: to.case,
        intended_use: intended_use.as_str().to_owned(),
        with_sources: with_sources.iter().map(ToString::to_string).collect(),
        add: add.iter().map(ToString::to_string).collect(),
        leave_out: leave_out
            .into_iter()
            .map(|(record, reason)| v1::DossierOmission { record: record.to_string(), reason })
            .collect(),
        request_id: node.request_id(),
    };
    node.dossiers().request_dossier(request).await?.into_inner().try_into()
}

/// The names and contents of the node's files and of the proof, which is `proof.json`. `material` has numbers of
/// exhibits, and the endings of their material's names.
pub async fn files(
    node: &Node,
    approval: &ApprovalId,
    material: &[(u32, String)],
) -> Result<Vec<(String, Vec<u8>)>, NoList> {
    let mut tries = 1..EXPORT_TRIES;
    loop {
        let proof = exported_list(node).await?;
        let list = ListExport::from_bytes(&proof).map_err(|_| CallError::InvalidAnswer { field: "export" })?;
        let size = list.publications.len() as u64;
        match export(node, approval, (Hex32(sha256(&proof)), size), material.to_vec()).await {
            Ok(files) => return Ok(files.into_iter().chain([("proof.json".to_owned(), proof)]).collect()),
            Err(error) if error.reason() == Some(Reason::NothingAgreed) && tries.next().is_some() => {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            Err(error) => return Err(error.into()),
        }
    }
}

/// The evidence whose material may travel with a dossier, by the number of its exhibit.
pub fn evidence_with_sources(details: &Details, selection: &Selection) -> Vec<(u32, RecordId, Box<Evidence>)> {
    let with_sources = selection.numbered().filter(|(_, chosen)| chosen.with_sources);
    let evidence = with_sources.filter_map(|(number, chosen)| {
        let record = details.records.iter().find(|record| record.id == chosen.record)?;
        let Document::Evidence(evidence) = record.own_document()? else { return None };
        Some((number, record.id, evidence))
    });
    evidence.collect()
}

async fn export(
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

/// A page of what a dossier omits, and the token of the next one.
pub async fn omissions(
    node: &Node,
    approval: &Approval,
    size: usize,
    token: &str,
) -> Result<(Vec<OmittedRecord>, String), CallError> {
    let page = |page_size, page_token| async move {
        let request = v1::ListDossierOmissionsRequest { approval: approval.id.to_string(), page_size, page_token };
        let page = node.dossiers().list_dossier_omissions(request).await?.into_inner();
        Ok((page.records, page.next_page_token))
    };
    let read = |it: v1::OmittedRecord| {
        let why = Coded::read(it.why, it.message);
        Ok(OmittedRecord { id: parse("id", &it.id)?, title: it.title, banner: it.banner, why, is_later: it.is_later })
    };
    let (found, next) = full_page(size, token, page).await?;
    Ok((found.into_iter().map(read).collect::<Result<_, CallError>>()?, next))
}

/// An approved dossier.
#[derive(Debug, Clone, Serialize)]
pub struct Dossier {
    pub approval: ApprovalId,
    pub entry: EntryId,
    pub authority: String,
    pub case: String,
    pub intended_use: String,
    pub exhibits: u32,
    pub banner: String,
    pub approve_time: Option<Timestamp>,
    pub write_time: Option<Timestamp>,
    /// Whether it was written, or may have been.
    pub is_given: bool,
    pub changes: Vec<Change>,
}

/// What has changed since a dossier was written.
#[derive(Debug, Clone, Serialize)]
pub struct Change {
    pub code: String,
    /// `None` if this version does not know the code.
    #[serde(skip)]
    pub known: Option<DossierChange>,
    pub message: String,
    /// The id of its task.
    pub task: String,
    pub is_told: bool,
}

/// The approved dossiers, oldest first.
pub async fn list(node: &Node, entry: Option<&EntryId>) -> Result<Vec<Dossier>, CallError> {
    let pages = collect(usize::MAX, |page_size, page_token| async move {
        let request = v1::ListDossiersRequest { entry: text_or_empty(entry), page_size, page_token };
        let page = node.dossiers().list_dossiers(request).await?.into_inner();
        Ok((page.dossiers, page.next_page_token))
    });
    let change = |it: v1::DossierChange| Change {
        known: Coded::read(it.code.clone(), String::new()).code,
        code: it.code.map(|it| it.code).unwrap_or_default(),
        message: it.message,
        task: it.task,
        is_told: it.is_told,
    };
    let read = |it: v1::Dossier| {
        Ok(Dossier {
            approval: parse("approval", &it.approval)?,
            entry: parse("entry", &it.entry)?,
            authority: it.authority,
            case: it.case,
            intended_use: it.intended_use,
            exhibits: it.exhibits,
            banner: it.banner,
            approve_time: instant(it.approve_time.as_ref()),
            write_time: instant(it.write_time.as_ref()),
            is_given: it.is_given,
            changes: it.changes.into_iter().map(change).collect(),
        })
    };
    pages.await?.0.into_iter().map(read).collect()
}

impl Approval {
    /// Adds all that it omits, if it is the approval of a dossier.
    pub async fn with_omissions(mut self, node: &Node) -> Result<Self, CallError> {
        let mut token = (self.kind == Some(ApprovalKind::Dossier)).then(String::new);
        while let Some(asked) = token {
            let (page, next) = omissions(node, &self, OMISSIONS_PER_CALL, &asked).await?;
            self.omissions.extend(page);
            token = Some(next).filter(|next| !next.is_empty());
        }
        Ok(self)
    }
}
