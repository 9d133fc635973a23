//! `comity dossier write`: puts the node's files, the proof and the material into a bag.

use std::collections::BTreeMap;
use std::path::Path;

use comity_client::answer::Approval;
use comity_client::dossier;
use comity_client::list_export::NoList;
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::{ApprovalId, Details};
use comity_core::counted;
use comity_core::messages::reason::Reason;
use comity_core::sharing::dossier::Selection;
use comity_dossier::{STATEMENT, is_ending, material_path};
use comity_intake::{Material, NewBag};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::Output;
use comity_offline::page::one_line;
use serde_json::json;

use crate::approvals::approve::dossier::warn_of_omissions;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

pub(super) async fn run(
    session: &mut Session<'_>,
    id: &ApprovalId,
    dir: &Path,
    material: Option<&Path>,
) -> Result<(), Failure> {
    // It is created first, so that no export is recorded that has no place.
    let bag = NewBag::create(dir).map_err(Failure::error)?;
    let node = session.node_for_long().await?;
    let approval = Approval::get(&node, id).await.map_err(|error| call_context(id).refused(error))?;
    let approval = approval.with_omissions(&node).await.map_err(|error| call_context(id).refused(error))?;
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
    let endings = Vec::from_iter(material.iter().map(|(number, found)| (*number, ending(found))));
    for (name, bytes) in dossier::files(&node, id, &endings).await.map_err(|error| not_written(id, error))? {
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

fn call_context(id: &ApprovalId) -> CallContext {
    CallContext::about(format!("dossier {id}"), format!("comity approve show {id}"))
}

fn not_written(id: &ApprovalId, error: NoList) -> Failure {
    let NoList::Call(error) = error else {
        return Failure::error(format!("export: {error}")).next("comity node status");
    };
    match error.reason() {
        Some(Reason::VersionChanged | Reason::ApprovalExpired) => {
            call_context(id).refused(error).next("ask again:  comity dossier make --help")
        }
        _ => call_context(id).refused(error),
    }
}

/// The material of the exhibits that were approved with their sources, by their numbers.
fn find(
    output: &mut Output,
    dir: &Path,
    details: &Details,
    selection: &Selection,
) -> Result<BTreeMap<u32, Material>, Failure> {
    let wanted = dossier::evidence_with_sources(details, selection);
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
