//! Creates a reference to evidence. The browser hashes the file (`assets/evidence.js`), or the person types its hash. No form has the file.

use askama::Template;
use comity_client::answer::Record;
use comity_core::records::document::{Document, Evidence, LinkTarget};
use comity_core::values::canonical::{Hex32, SafeInt};
use comity_core::{Marking, Role, Tier};

use super::form;
use super::targets::{self, ABOUT, Target};
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, Choices, Confirm, Field, Form, Item, Section};
use crate::messages::problem::{Problem, invalid_field};
use crate::pages::editor::marking;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    intro: "The file is never uploaded. You register a description and the file’s fingerprint, which lets anyone check later that it has not been altered.", "Le fichier n’est jamais transmis. Vous enregistrez une description et l’empreinte du fichier, qui permettra de vérifier plus tard qu’il n’a pas été altéré.";
    file: "The file", "Le fichier";
    choose_file: "Choose the file", "Choisissez le fichier";
    file_hint: "Your browser reads it on this computer and completes the fields below.", "Votre navigateur le lit sur cet ordinateur et remplit les champs ci-dessous.";
    reading: "Reading the file. Wait until this has finished before you continue.", "Lecture du fichier en cours. Attendez la fin avant de continuer.";
    read: "The fingerprint has been calculated. The file has not left this computer.", "L’empreinte a été calculée. Le fichier n’a pas quitté cet ordinateur.";
    unreadable: "The file could not be read. Choose it again, or enter its fingerprint below.", "Le fichier n’a pas pu être lu. Choisissez-le de nouveau ou saisissez son empreinte ci-dessous.";
    sha256: "Fingerprint (SHA-256)", "Empreinte (SHA-256)";
    sha256_hint: "64 characters. Whoever holds the file can give it to you. On Windows, Get-FileHash shows it.", "64 caractères. Le détenteur du fichier peut vous la communiquer. Sous Windows, Get-FileHash l’affiche.";
    bytes: "Size in bytes (optional)", "Taille en octets (facultatif)";
    name_hint: "For example, “Intercepted call of 4 April 2017”. Partners read the title, so name no source.",
        "Par exemple « Appel intercepté du 4 avril 2017 ». Les partenaires le lisent : n’y nommez aucune source.";
    marking: "Marking", "Marquage";
    sentence: "this registers the reference in your ministry. No other state can see it until you share it.", "ceci enregistre la référence dans votre ministère. Aucun autre État ne peut la voir tant que vous ne l’avez pas partagée.";
    send: "Register the evidence", "Enregistrer l’élément de preuve";
    no_sha256: "Choose the file, or enter its fingerprint: 64 characters, using only 0 to 9 and a to f.", "Choisissez le fichier ou saisissez son empreinte : 64 caractères, de 0 à 9 et de a à f.";
    no_bytes: "Enter a whole number, such as 1048576, or leave this blank.", "Saisissez un nombre entier, par exemple 1048576, ou laissez ce champ vide.";
    no_title: "Enter a title.", "Saisissez un intitulé.";
    no_material: "Select the type of material.", "Sélectionnez le type de pièce.";
    title: "Register evidence", "Enregistrer un élément de preuve";
    registered: "Attach evidence that is already registered", "Rattacher une preuve déjà enregistrée";
    marking_hint: "Tick the partners with which you may want to share it.",
        "Cochez les partenaires avec lesquels vous pourriez vouloir le partager.";
    done: "Registered: {}. The file was not uploaded.", "Enregistré : {}. Le fichier n’a pas été transmis.";
} }

/// The most frequent kinds of material.
const MATERIALS: [&str; 6] = ["document", "image", "video", "recording", "sample", "testimony"];

#[derive(Template)]
#[template(path = "evidence/new.html")]
struct Page {
    words: &'static Words,
    labels: &'static form::Words,
    /// The number of what it is added to. Empty if there is nothing.
    target: String,
    form: Form,
    file: Vec<Field>,
    about: Vec<Field>,
    material: Choices,
    marking: Section,
    confirm: Confirm,
}

/// What the evidence is added to, and the marking with which it begins.
async fn beginning(context: &RequestContext) -> Result<(Option<Target>, Marking), Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let number = if context.id("id").is_empty() { context.carried(ABOUT) } else { context.id("id") };
    let target = Target::named(context, number).await?;
    let Some(Target { link: LinkTarget::Record(id), .. }) = target else {
        return Ok((target, Marking::originator_only(Tier::Restricted)));
    };
    let mut marking = Record::get(context.node(), id).await?.marking().ok_or(Problem::Missing)?;
    // A partner's recipients and national wording do not apply to this ministry's record.
    if id.originator() != context.person.member {
        (marking.releasable_to, marking.national) = Default::default();
    }
    Ok((target, marking))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (labels, (target, marking)) = (form::Words::of(language), beginning(context).await?);
    let materials = MATERIALS.map(|code| Choice::new(code, language.term("material", code)));
    let page = Page {
        words,
        labels,
        target: target.iter().map(|it| it.link.to_string()).collect(),
        form: context.form(),
        file: vec![context.field("sha256", words.sha256).hint(words.sha256_hint), context.field("bytes", words.bytes)],
        about: vec![
            context.field("title", labels.name).hint(words.name_hint),
            context.field("description", labels.description).rows(4),
            context.field("holder", labels.holder).hint(labels.holder_hint),
            context.field("locator", labels.locator).hint(labels.locator_hint),
        ],
        material: context.choices("material", labels.material, materials.into()),
        marking: Section::new(words.marking, words.marking_hint, marking::items(context, &marking).await?),
        confirm: Confirm::new(language, words.sentence, words.send),
    };
    // The name stays out of the title, which browsers keep in their history.
    let content = PageContent::new(
        words.title,
        targets::marking(target.as_slice()).and(&marking::chosen_marking(context)),
        &page,
    )?;
    let Some(Target { cell, .. }) = target else { return Ok(content) };
    Ok(content.caption(&cell.text).breadcrumbs(vec![(cell.text, cell.to)]))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let (target, marking) = beginning(context).await?;
    let evidence = evidence(context, target, marking)?;
    let created = Record::create(context.node(), &Document::Evidence(Box::new(evidence)), None).await?;
    let message = fill(words.done, &[&context.language.record_title(&created)]);
    Ok(Done::new(format!("/evidence/{}", created.id), message).marked(&created.banner))
}

fn evidence(context: &RequestContext, target: Option<Target>, marking: Marking) -> Result<Evidence, Problem> {
    let words = Words::of(context.language);
    let text = |name: &str| Some(context.typed(name).to_owned()).filter(|text| !text.is_empty());
    // The file's name never stands in for the title, because it can name a source, and partners read the title.
    let title = text("title");
    let material = context.typed("material").parse().ok();
    let sha256 = without_separators(context.typed("sha256")).to_ascii_lowercase().parse::<Hex32>().ok();
    let bytes = text("bytes").map(|bytes| without_separators(&bytes).parse().ok().and_then(SafeInt::new));
    let checks = [
        (sha256.is_none(), "sha256", words.no_sha256),
        (bytes.as_ref().is_some_and(Option::is_none), "bytes", words.no_bytes),
        (material.is_none(), "material", words.no_material),
        (title.is_none(), "title", words.no_title),
    ];
    let errors: Vec<_> =
        checks.into_iter().filter(|check| check.0).map(|(_, field, why)| invalid_field(field, why)).collect();
    let (Some(title), Some(material), true) = (title, material, errors.is_empty()) else {
        return Err(Problem::Fields(errors));
    };
    Ok(Evidence {
        title,
        marking: marking::read(context, marking)?,
        material,
        description: text("description"),
        holder: text("holder"),
        locator: text("locator"),
        sha256,
        bytes: bytes.flatten(),
        collected: None,
        reliability: None,
        credibility: None,
        custody: Vec::new(),
        links: Vec::from_iter(target.map(|it| it.link)),
    })
}

/// Tools write hashes and numbers in groups.
fn without_separators(text: &str) -> String {
    text.chars().filter(|c| !c.is_whitespace() && !matches!(c, ':' | ',')).collect()
}
