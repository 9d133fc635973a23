//! `comity dossier write`: puts the node's files, the proof and the material into a bag.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use comity_client::Node;
use comity_client::answer::Approval;
use comity_core::action::{Action, RecordAction};
use comity_core::approval::{ApprovalId, Details};
use comity_core::canonical::Hex32;
use comity_core::document::Document;
use comity_core::dossier::Selection;
use comity_core::export::ListExport;
use comity_core::reason::Reason;
use comity_core::{counted, sha256};
use comity_dossier::{PROOF, STATEMENT, is_ending, material_path};
use comity_intake::{Material, NewBag};
use serde_json::json;

use crate::approve::dossier::warn_of_omissions;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::list::export;
use crate::output::Output;
use crate::page::one_line;
use crate::refusal::Asked;
use crate::session::Session;

/// How often the list is exported, a second apart, until its latest decisions are cosigned.
const TRIES: usize = 10;

pub(super) async fn run(
    session: &mut Session<'_>,
    id: &ApprovalId,
    dir: &Path,
    material: Option<&Path>,
) -> Result<(), Failure> {
    // It is created first, so that no export is recorded that has no place.
    let bag = NewBag::create(dir).map_err(Failure::error)?;
    let node = session.node_for_long().await?;
    let approval = Approval::get(&node, id).await.map_err(|error| asked(id).refused(error))?;
    let approval = approval.with_omissions(&node).await.map_err(|error| asked(id).refused(error))?;
    let Some(details @ Details { action: Action::Record(RecordAction::Dossier(selection)), .. }) = &approval.details
    else {
        return Err(Failure::new(Exit::NotFound, format!("approval {id}: is not that of a dossier"))
            .next("comity approve list --all"));
    };
    let material = material.map(|dir| find(session.output, dir, details, selection)).transpose()?.unwrap_or_default();
    session.output.working("writing the dossier");
    let mut files = Vec::new();
    for (number, found) in &material {
        files.extend(found.copy(&bag, &material_path(*number, &ending(found))).map_err(Failure::error)?);
    }
    for (name, bytes) in fetch(session, &node, id, &material).await? {
        files.push(bag.add(&name, &bytes).map_err(Failure::error)?);
    }
    let statement =
        files.iter().find(|file| file.name == STATEMENT).ok_or_else(|| Failure::error("the node sent no statement"))?;
    bag.finish(&files).map_err(Failure::error)?;
    let view = json!({ "approval": id, "exhibits": selection.exhibits.len(), "with_material": Vec::from_iter(material.keys()), "sha256": statement.sha256 });
    session.output.show(&view, |_| {
        let exhibits = counted(selection.exhibits.len(), "exhibit");
        format!("{}  written: {exhibits}, {} with material\nsha256 {}", dir.display(), material.len(), statement.sha256)
    })?;
    warn_of_omissions(session, approval.omissions.iter().filter(|it| it.is_later));
    session.output.note(&format!(
        "it is not encrypted: read {}, and send it as its marking requires",
        dir.join("data/index.html").display()
    ));
    Ok(())
}

fn asked(id: &ApprovalId) -> Asked {
    Asked::about(format!("dossier {id}"), format!("comity approve show {id}"))
}

/// The node's files and the proof.
async fn fetch(
    session: &Session<'_>,
    node: &Node,
    id: &ApprovalId,
    material: &BTreeMap<u32, Material>,
) -> Result<Vec<(String, Vec<u8>)>, Failure> {
    let mut tries = 1..TRIES;
    loop {
        let proof = export::collect(session).await?.map_err(|failure| *failure)?;
        let size = ListExport::from_bytes(&proof).map_err(Failure::error)?.publications.len() as u64;
        let endings = material.iter().map(|(number, found)| (*number, ending(found))).collect();
        let error = match comity_client::dossier::export(node, id, (Hex32(sha256(&proof)), size), endings).await {
            Ok(files) => return Ok(files.into_iter().chain([(PROOF.to_owned(), proof)]).collect()),
            Err(error) => error,
        };
        match error.reason() {
            Some(Reason::NothingAgreed) if tries.next().is_some() => tokio::time::sleep(Duration::from_secs(1)).await,
            Some(Reason::VersionChanged | Reason::ApprovalExpired) => {
                return Err(asked(id).refused(error).next("ask again:  comity dossier make --help"));
            }
            _ => return Err(asked(id).refused(error)),
        }
    }
}

/// The material of the exhibits that were approved with their sources, by their numbers.
fn find(
    output: &mut Output,
    dir: &Path,
    details: &Details,
    selection: &Selection,
) -> Result<BTreeMap<u32, Material>, Failure> {
    let wanted = selection.numbered().filter(|(_, chosen)| chosen.with_sources).filter_map(|(number, chosen)| {
        let record = details.records.iter().find(|record| record.id == chosen.record)?;
        let Document::Evidence(evidence) = record.own_document()? else { return None };
        Some((number, record.id, evidence))
    });
    let wanted: Vec<_> = wanted.collect();
    if wanted.is_empty() {
        output.note("warning: no evidence was approved with its sources, so no material is enclosed");
        return Ok(BTreeMap::new());
    }
    output.working("looking for the material");
    let hashes = wanted.iter().filter_map(|(.., it)| Some((it.sha256?, it.bytes.map(|bytes| bytes.get()))));
    let (found, mut material) = (Material::find(dir, hashes.collect()).map_err(Failure::error)?, BTreeMap::new());
    for (number, id, evidence) in wanted {
        match evidence.sha256.and_then(|hash| found.material.get(&hash)) {
            Some(found) => drop(material.insert(number, found.clone())),
            None => {
                let why = match evidence.sha256.and_then(|hash| found.only_manifests.get(&hash)) {
                    Some(manifest) => format!("the files of {} are changed or missing", manifest.display()),
                    None => format!("nothing in {} has its hash", dir.display()),
                };
                output.note(&format!("warning: exhibit {number} ({id}) gets no material: {}", one_line(&why)));
            }
        }
    }
    Ok(material)
}

fn ending(material: &Material) -> String {
    let extension = material.path.extension().map(|it| format!(".{}", it.display())).filter(|it| is_ending(it));
    if material.is_folder { "/".to_owned() } else { extension.unwrap_or_default() }
}
