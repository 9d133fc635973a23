//! Creates a reference to evidence. The file is hashed on the person's own machine and is sent nowhere.

use askama::Template;
use comity_client::answer::Record;
use comity_core::RecordId;
use comity_core::canonical::{Hex32, SafeInt};
use comity_core::document::{Document, Evidence, LinkTarget};
use comity_core::proposal::Proposal;

use super::record::own_proposal;
use super::{form, read};
use crate::hashed_files::{self, HashedFile};
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Choice, Choices, Confirm, Field, Form, Item, Section};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Add evidence to the proposal on {}", "Ajouter une preuve à la proposition concernant {}";
    intro: "The material stays where it is. Your ministry’s node gets a description and the fingerprint of the file, by which anybody can tell later that it is the same.", "Le matériel reste où il est. Le nœud de votre ministère reçoit une description et l’empreinte du fichier, qui permettra de prouver plus tard qu’il s’agit bien du même.";
    file: "The file", "Le fichier";
    file_hint: "Only this machine reads it. It is sent nowhere, and no copy is kept. A large file takes some time.", "Seule cette machine le lit. Il n’est envoyé nulle part et aucune copie n’est conservée. Un gros fichier prend un certain temps.";
    kept: "Read already: {}, {} bytes, SHA-256 {}. Choose a file only to take another one.", "Déjà lu : {}, {} octets, SHA-256 {}. Ne choisissez un fichier que pour en prendre un autre.";
    about: "What it is", "Ce que c’est";
    name: "What do you call it?", "Comment l’appelez-vous ?";
    name_hint: "Such as “Intercepted call of 4 April 2017”. Left empty, it is the file’s name.", "Par exemple « Appel intercepté du 4 avril 2017 ». Laissé vide, c’est le nom du fichier.";
    material: "What sort of material is it?", "De quel type de matériel s’agit-il ?";
    description: "What does it show?", "Que montre-t-il ?";
    holder: "Who keeps it?", "Qui le conserve ?";
    holder_hint: "Only for those whom you let see sources.", "Seulement pour ceux que vous autorisez à voir les sources.";
    locator: "Where do they find it?", "Où le trouve-t-on ?";
    locator_hint: "Never leaves your ministry.", "Ne quitte jamais votre ministère.";
    marking: "Who may have this reference at all", "Qui peut avoir cette référence";
    marking_hint: "It can be stricter than the proposal’s.", "Ce peut être plus strict que pour la proposition.";
    sentence: "this registers the reference in your ministry. No other state sees it before you share it.", "ceci enregistre la référence dans votre ministère. Aucun autre État ne la voit avant que vous la partagiez.";
    send: "Register it", "L’enregistrer";
    done: "Registered: {}. Its file was not sent and not kept. You can share the reference with partners here.", "Enregistré : {}. Son fichier n’a été ni envoyé ni conservé. Vous pouvez partager la référence avec des partenaires ici.";
    choose: "Choose a file.", "Choisissez un fichier.";
    choose_one: "Choose one of these.", "Choisissez l’une de ces réponses.";
} }

/// The most frequent kinds of material.
const MATERIALS: [&str; 6] = ["document", "image", "video", "recording", "sample", "testimony"];
const FILE: &str = "material_file";

#[derive(Template)]
#[template(path = "proposals/evidence.html")]
struct Page {
    words: &'static Words,
    form: Form,
    file: Field,
    /// A file that was hashed for this form before.
    hashed: Option<HashedFile>,
    about: Vec<Field>,
    material: Choices,
    marking: Section,
    confirm: Confirm,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (record, proposal) = own_proposal(visit).await?;
    // INVARIANT: a file never leaves the machine on which it is.
    if !visit.shared.is_on_this_machine() {
        return Err(Problem::Missing);
    }
    let hashed = hashed_files::of(&visit.typed, FILE);
    let hint = match &hashed {
        Some(file) => fill(words.kept, &[&file.name, &file.bytes.to_string(), &file.sha256]),
        None => words.file_hint.to_owned(),
    };
    let materials = MATERIALS.map(|code| Choice::new(code, language.term("material", code)));
    let page = Page {
        words,
        form: visit.form(),
        file: visit.field(FILE, words.file).hint(hint),
        hashed,
        about: vec![
            visit.field("title", words.name).hint(words.name_hint),
            visit.field("description", words.description).rows(4),
            visit.field("holder", words.holder).hint(words.holder_hint),
            visit.field("locator", words.locator).hint(words.locator_hint),
        ],
        material: visit.choices("material", words.material, materials.into()),
        marking: Section::new(words.marking, words.marking_hint, form::marking(visit, &proposal.marking).await?),
        confirm: Confirm::new(language, words.sentence, words.send),
    };
    let title = fill(words.title, &[proposal.subject.primary_name()]);
    PageContent::new(title, HighestMarking::of([record.banner.as_str()]).and(&read::chosen_marking(visit)), &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let (record, proposal) = own_proposal(visit).await?;
    let file = hashed_files::of(&visit.typed, FILE).ok_or_else(|| Problem::field(FILE, words.choose))?;
    let evidence = evidence(visit, record.id, &proposal, &file)?;
    let created = Record::create(visit.node(), &Document::Evidence(Box::new(evidence)), None).await?;
    let message = fill(words.done, &[&visit.language.record_title(&created)]);
    Ok(Done::new(format!("/evidence/{}", created.id), message).marked(&created.banner))
}

fn evidence(visit: &Visit, record: RecordId, proposal: &Proposal, file: &HashedFile) -> Result<Evidence, Problem> {
    let words = Words::of(visit.language);
    let text = |name: &str| Some(visit.typed(name).to_owned()).filter(|text| !text.is_empty());
    let name: String = file.name.chars().take(Proposal::TITLE_MAX_CHARS).collect();
    let sha256: Hex32 = file.sha256.parse().map_err(|_| Problem::field(FILE, words.choose))?;
    Ok(Evidence {
        title: text("title").unwrap_or(name),
        marking: read::marking(visit, proposal.marking.clone())?,
        material: visit.typed("material").parse().map_err(|_| Problem::field("material", words.choose_one))?,
        description: text("description"),
        holder: text("holder"),
        locator: text("locator"),
        sha256: Some(sha256),
        bytes: SafeInt::new(file.bytes),
        collected: None,
        reliability: None,
        credibility: None,
        custody: Vec::new(),
        links: vec![LinkTarget::Record(record)],
    })
}
