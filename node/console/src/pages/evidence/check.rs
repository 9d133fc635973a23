//! Compares a file with its evidence reference. Only its fingerprint and size leave the browser.

use askama::Template;
use comity_client::answer::Record;
use comity_core::RecordKind;
use comity_core::records::document::SourcesBody;
use comity_core::values::canonical::Hex32;

use super::new;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Confirm, Fact, Field, Form, Tone};
use crate::messages::problem::Problem;
use crate::pages::proposals::record::record_of;
use crate::pages::record_page::{RecordPage, page_of};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Check a file", "Vérifier un fichier";
    lead: "Find out whether a file is exactly the material of this reference. The file is never uploaded.",
        "Vérifiez qu’un fichier est exactement la pièce de cette référence. Le fichier n’est jamais transmis.";
    sentence: "the two fingerprints are compared. Nothing is changed.",
        "les deux empreintes sont comparées. Rien n’est modifié.";
    unknown: "Nothing can be checked: this reference has no fingerprint, or it was not released to you.",
        "Aucune vérification n’est possible : cette référence n’a pas d’empreinte, ou celle-ci ne vous a pas été \
        communiquée.";
    same: "Matches", "Conforme";
    other: "Does not match", "Non conforme";
    is_material: "The file is the material of this reference, unaltered.",
        "Le fichier est bien la pièce de cette référence, sans altération.";
    other_file: "This is another file, or it was altered. If the material is a whole folder, no single file matches: \
        it needs the command comity evidence check.",
        "Il s’agit d’un autre fichier, ou il a été altéré. Si la pièce est un répertoire entier, aucun fichier isolé \
        n’y correspond : il faut la commande comity evidence check.";
    other_size: "The fingerprint matches, but the size does not. This may be only the list of a folder’s files, \
        which proves nothing about those files.",
        "L’empreinte correspond, mais pas la taille. Il peut s’agir de la seule liste des fichiers d’un répertoire, \
        qui ne prouve rien à leur sujet.";
    of_file: "Fingerprint of the file", "Empreinte du fichier";
    of_reference: "Fingerprint in the reference", "Empreinte dans la référence";
} }

#[derive(Template)]
#[template(path = "evidence/check.html")]
struct Page {
    lead: &'static str,
    words: &'static new::Words,
    form: Form,
    file: Vec<Field>,
    confirm: Confirm,
}

/// `None` if the reader has no fingerprint to compare with.
pub(super) fn link(language: Language, record: &Record) -> Option<Cell> {
    registered_hash(record).map(|_| Cell::link(Words::of(language).title, format!("/evidence/{}/check", record.id)))
}

/// The fingerprint and the size.
fn registered_hash(record: &Record) -> Option<(Hex32, Option<u64>)> {
    let sources = record.own_document().ok().map(|own| own.sources_body()).or_else(|| record.sources_body());
    let Some(SourcesBody::Evidence(sources)) = sources else { return None };
    Some((sources.sha256?, sources.bytes.map(|bytes| bytes.get())))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let record = record_of(context).await?;
    if record.kind != RecordKind::Evidence {
        return Err(Problem::Missing);
    }
    if registered_hash(&record).is_none() {
        let page = RecordPage { warning: words.unknown.to_owned(), ..RecordPage::default() };
        return page.below(context, words.title, &record).await;
    }
    let labels = new::Words::of(context.language);
    let page = Page {
        lead: words.lead,
        words: labels,
        form: context.form(),
        file: vec![
            context.field("sha256", labels.sha256).hint(labels.sha256_hint),
            context.field("bytes", labels.bytes),
        ],
        confirm: Confirm::new(context.language, words.sentence, words.title),
    };
    let name = context.language.record_title(&record);
    let content = PageContent::new(words.title, HighestMarking::of([record.banner.as_str()]), &page)?;
    Ok(content.caption(&name).breadcrumbs(vec![(name, page_of(&record))]))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let labels = new::Words::of(context.language);
    let record = record_of(context).await?;
    let (expected, expected_bytes) = registered_hash(&record).ok_or(Problem::Missing)?;
    let found = context.typed("sha256").to_lowercase().parse::<Hex32>();
    let found = found.map_err(|_| Problem::field("sha256", labels.no_sha256))?;
    let bytes = Some(context.typed("bytes")).filter(|typed| !typed.is_empty()).map(str::parse::<u64>).transpose();
    let bytes = bytes.map_err(|_| Problem::field("bytes", labels.no_bytes))?;
    let mut page = RecordPage {
        about: vec![Fact::new(words.of_file, found.to_string()), Fact::new(words.of_reference, expected.to_string())],
        links: link(context.language, &record).into_iter().collect(),
        ..RecordPage::default()
    };
    let mut status = Cell::tag(words.other, Tone::Alarm);
    if found != expected {
        page.warning = words.other_file.to_owned();
    } else if bytes.zip(expected_bytes).is_some_and(|(found, expected)| found != expected) {
        // The manifest of a delivery has the same hash as the delivery.
        page.warning = words.other_size.to_owned();
    } else {
        page.lead = words.is_material.to_owned();
        status = Cell::tag(words.same, Tone::Calm);
    }
    Ok(Done::show(page.below(context, words.title, &record).await?.status(status)))
}
