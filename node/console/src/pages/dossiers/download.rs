//! An approved dossier as one ZIP file, and the material that may travel beside it.

use comity_client::answer::{Approval, ApprovalState};
use comity_client::dossier;
use comity_client::list_export::NoList;
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::{ApprovalId, Details};
use comity_core::sharing::dossier::{Selection, has_expired};
use comity_core::values::canonical::Hex32;
use comity_core::{Role, Timestamp, sha256};
use comity_dossier::{STATEMENT, zipped};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, File, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Table};
use crate::messages::problem::Problem;
use crate::pages::approvals;
use crate::pages::record_page::RecordPage;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Download the dossier", "Télécharger le dossier";
    lead: "You get one ZIP file, signed by your ministry’s node. It describes the evidence, and contains no material: \
        recordings and documents never reach the node.",
        "Vous obtenez un fichier ZIP signé par le nœud de votre ministère. Il décrit les preuves et ne contient aucune \
        pièce : les enregistrements et les documents ne parviennent jamais au nœud.";
    not_encrypted: "The file is not encrypted. Store and send it as its marking requires, and add nothing to it.",
        "Le fichier n’est pas chiffré. Conservez-le et transmettez-le comme son marquage l’exige, sans rien y ajouter.";
    material: "Exhibits whose material may travel beside the dossier", "Pièces qui peuvent accompagner le dossier";
    exhibit: "Exhibit", "Pièce";
    fingerprint: "Fingerprint (SHA-256)", "Empreinte (SHA-256)";
    check: "Check a file", "Vérifier un fichier";
    only_these: "Only these were approved with their sources. Send no other material. Name each file after its \
        exhibit’s number, because a file name can reveal a source.",
        "Seules ces pièces ont été approuvées avec leurs sources. N’en transmettez aucune autre. Donnez à chaque \
        fichier le numéro de sa pièce, car un nom de fichier peut révéler une source.";
    no_material: "No exhibit was approved with its sources and a fingerprint, so send no material with it.",
        "Aucune pièce n’a été approuvée avec ses sources et une empreinte : n’en joignez aucune.";
    sentence: "the access log records that you have written this dossier for the authority. Afterwards, open any page \
        of the console: it shows the dossier’s fingerprint for your letter.",
        "le journal des accès enregistre l’exportation de ce dossier pour l’autorité. Ouvrez ensuite n’importe quelle \
        page de la console : elle affiche l’empreinte du dossier à reporter dans votre lettre.";
    done: "Send exactly the file {}, since each download has its own fingerprint. Send this one separately: {}",
        "Transmettez bien le fichier {}, car chaque téléchargement a sa propre empreinte. Communiquez celle-ci \
        séparément : {}";
    not_approved: "It is not approved.", "Il n’est pas approuvé.";
    not_yours: "Only {}, who requested it, can download it.", "Son téléchargement est réservé à {}, qui l’a demandé.";
    ended: "Its approval is over 14 days old, or an exhibit has changed, or the entry was annulled. Unless it was \
        annulled, request it again on the entry’s page.",
        "Son approbation date de plus de 14 jours, ou une pièce a changé, ou l’inscription a été annulée. Sauf \
        annulation, demandez-le à nouveau sur la page de l’inscription.";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    // Other roles are refused first, so that they are not logged as having read the exhibits.
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let language = context.language;
    let words = Words::of(language);
    let id: ApprovalId = context.parsed_id("id")?;
    let mut approval = Approval::get(context.node(), &id).await?.with_omissions(context.node()).await?;
    approval.omissions.retain(|omitted| omitted.is_later);
    let Some(details @ Details { action: Action::Record(RecordAction::Dossier(selection)), .. }) = &approval.details
    else {
        return Err(Problem::Missing);
    };
    let about = approvals::dossier::facts(language, selection);
    let page = match obstacle(context, &approval, details) {
        Some(warning) => RecordPage { warning, about, ..RecordPage::default() },
        None => {
            let material = material(language, details, selection);
            let note = if material.is_some() { words.only_these } else { words.no_material };
            let tables = approvals::dossier::omissions(language, &approval.omissions).into_iter().chain(material);
            let confirm = Confirm::new(language, words.sentence, words.title);
            RecordPage {
                lead: words.lead.to_owned(),
                warning: words.not_encrypted.to_owned(),
                about,
                listings: tables.map(|table| context.listing(table)).collect(),
                note: note.to_owned(),
                links: Vec::new(),
                form: Some(CompleteForm::new(context.form(), Vec::new(), confirm)),
            }
        }
    };
    let banners = approval.omissions.iter().map(|omitted| omitted.banner.as_str()).chain([approval.banner.as_str()]);
    let entry = (selection.entry.to_string(), format!("/list/{}", selection.entry));
    Ok(PageContent::new(words.title, HighestMarking::of(banners), &page)?.breadcrumbs(vec![entry]))
}

/// Why the node would refuse. INVARIANT: the fingerprint of an exhibit that has changed is not shown as approved.
fn obstacle(context: &RequestContext, approval: &Approval, details: &Details) -> Option<String> {
    let words = Words::of(context.language);
    let is_late = approval.decide_time.is_some_and(|at| has_expired(Timestamp::from_jiff(at), comity_system::now()));
    if approval.state != ApprovalState::Done {
        Some(words.not_approved.to_owned())
    } else if is_late || !details.changed_since.is_empty() {
        Some(words.ended.to_owned())
    } else {
        let author = approval.author.name();
        (!author.eq_ignore_ascii_case(&context.person.name)).then(|| fill(words.not_yours, &[author]))
    }
}

/// INVARIANT: it has neither locators nor titles, which are often the names of files.
fn material(language: Language, details: &Details, selection: &Selection) -> Option<Table> {
    let words = Words::of(language);
    let rows = dossier::evidence_with_sources(details, selection).into_iter().filter_map(|(number, id, evidence)| {
        let check = Cell::link(words.check, format!("/evidence/{id}/check"));
        Some(vec![Cell::from(number.to_string()), Cell::from(evidence.sha256?.to_string()), check])
    });
    let rows = Vec::from_iter(rows);
    let columns = [words.exhibit, words.fingerprint, words.check];
    (!rows.is_empty()).then(|| Table::new(language, words.material, &columns, rows))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let id: ApprovalId = context.parsed_id("id")?;
    let files = dossier::files(context.node(), &id, &[]).await.map_err(|error| match error {
        NoList::Call(error) => error.into(),
        NoList::TooLarge | NoList::TimedOut => Problem::NotConnected(error.to_string()),
    })?;
    let (_, statement) = files.iter().find(|(name, _)| name == STATEMENT).ok_or(Problem::NotMade)?;
    let fingerprint = Hex32(sha256(statement)).to_string();
    // The name tells two downloads apart.
    let name = format!("dossier-{id}-{fingerprint:.8}.zip");
    let message = fill(words.done, &[&name, &fingerprint]);
    let Ok(Ok(bytes)) = tokio::task::spawn_blocking(move || zipped(&files)).await else { return Err(Problem::NotMade) };
    let file = File { name, media_type: "application/zip", bytes };
    Ok(Done { message, ..Done::show(PageContent::file(file)) })
}
