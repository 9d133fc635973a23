//! One reference to evidence: its content, the partners that have it, and the form for sharing it.

use askama::Template;
use comity_client::answer::Record;
use comity_core::records::document::{Document, ReadBody, SourcesBody};
use comity_core::{RecordKind, Role};

use super::targets::{self, Target};
use super::{attach, check, conditions};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Actions, Cell, CompleteForm, Fact, Item};
use crate::messages::problem::Problem;
use crate::pages::editor::{marking, sources};
use crate::pages::partners::held;
use crate::pages::proposals::record::{record_of, shares, terms};
use crate::pages::proposals::share;
use crate::pages::{record_actions, related};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "Evidence reference", "Référence de preuve";
    material: "Type of material", "Nature de la pièce";
    description: "Description", "Description";
    holder: "Custodian", "Détenteur";
    locator: "Location", "Lieu de conservation";
    never_leaves: "never leaves your ministry", "ne quitte jamais votre ministère";
    file: "File fingerprint (SHA-256)", "Empreinte du fichier (SHA-256)";
    size: "{} bytes", "{} octets";
    bears_on: "Relates to", "Concerne";
    marking: "Marking", "Marquage";
    shared: "Shared with", "Partagée avec";
    nobody: "No partner", "Aucun partenaire";
    received: "This reference was released to you by {}. The material itself has not been sent.", "Cette référence vous a été communiquée par {}. La pièce elle-même n’a pas été transmise.";
    own: "This reference records that the material exists. The material itself stays where it is, even if you share the reference.", "Cette référence atteste l’existence de la pièce. Celle-ci reste où elle se trouve, même si vous partagez la référence.";
    show: "Share this reference with partners", "Partager cette référence avec des partenaires";
    for_nobody: "Its marking does not allow it to be released to any partner.", "Son marquage n’en autorise la communication à aucun partenaire.";
    no_title: "Reference whose content was not released to you", "Référence dont le contenu ne vous a pas été communiqué";
    custody: "Chain of custody", "Chaîne de conservation";
    edit: "Edit the reference", "Modifier la référence";
    number: "Number", "Numéro";
} }

#[derive(Template)]
#[template(path = "evidence/show.html")]
struct EvidencePage {
    words: &'static Words,
    intro: String,
    about: Vec<Fact>,
    actions: Actions,
    /// Whether this person may share it.
    can_share: bool,
    /// `None` if the marking names no partner.
    share: Option<CompleteForm>,
    change_marking: Cell,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let record = record_of(context).await?;
    if record.kind != RecordKind::Evidence {
        return Err(Problem::Missing);
    }
    let own = record.own_document().ok();
    let share =
        match own.as_ref().filter(|_| context.person.role == Role::Operator && !record.is_withdrawn_or_recalled()) {
            Some(own) => Some(share::offer(context, &record, own.marking(), &[]).await?),
            None => None,
        };
    let has_custody = own.is_some() && context.person.role == Role::Operator;
    let custody = has_custody.then(|| Cell::link(words.custody, format!("/evidence/{}/handover", record.id)));
    let changes = [
        (words.edit, "edit"),
        (attach::Words::of(language).title, "attach"),
        (conditions::title(language), "conditions"),
    ];
    let changes = changes.map(|(text, page)| Cell::link(text, format!("/evidence/{}/{page}", record.id)));
    let changes = changes.into_iter().filter(|_| share.is_some());
    let targets = Target::of(context, record.links()).await?;
    let marking = targets::marking(&targets).and(&HighestMarking::of([record.banner.as_str()]));
    let page = EvidencePage {
        words,
        intro: match own {
            Some(_) => words.own.to_owned(),
            None => fill(words.received, &[&language.the(record.originator.as_str())]),
        },
        about: about(language, &record, own.as_ref(), targets),
        change_marking: marking::link(language, &record, &context.path),
        actions: Actions::of(
            language,
            changes.chain(custody).chain(check::link(language, &record)).chain(record_actions::links(context, &record)),
        ),
        can_share: share.is_some(),
        share: share.flatten(),
    };
    let title = language.record_title(&record);
    let title = if title.is_empty() { words.no_title } else { &title };
    let content =
        PageContent::new(title, marking, &page)?.caption(words.caption).status(related::status(language, &record));
    Box::pin(content.warning_of(language, &record.cautions).with_undecided(context, record.id)).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    share::ask(context, format!("/evidence/{}", context.id("id"))).await
}

/// The parts for the views `read` and `read_sources`: all of an own reference, the released parts of a partner's.
fn bodies(record: &Record, own: Option<&Document>) -> (Option<ReadBody>, Option<SourcesBody>) {
    if let Some(own) = own {
        return (Some(own.read_body()), Some(own.sources_body()));
    }
    (record.read_body(), record.sources_body())
}

fn about(language: Language, record: &Record, own: Option<&Document>, targets: Vec<Target>) -> Vec<Fact> {
    let words = Words::of(language);
    let (read, sources) = bodies(record, own);
    let mut facts = Vec::new();
    if let Some(ReadBody::Evidence(read)) = &read {
        facts.push(Fact::new(words.material, language.term("material", read.material.as_str())));
        facts.extend(Fact::several(words.description, &read.description));
        let grades = sources::grade_inputs(language, "", (read.reliability, read.credibility));
        facts.extend(grades.iter().filter_map(|grade| Fact::several(&grade.label, grade.in_words())));
    }
    if let Some(SourcesBody::Evidence(sources)) = &sources {
        let size = sources.bytes.map(|bytes| fill(words.size, &[&bytes.get().to_string()])).unwrap_or_default();
        facts.extend(Fact::several(words.holder, &sources.holder));
        facts.extend(sources.sha256.map(|hash| Fact::new(words.file, Cell::from(hash.to_string()).note(size))));
    }
    if let Some(Document::Evidence(own)) = own {
        let locator = own.locator.as_ref().map(|locator| Cell::from(locator).note(words.never_leaves));
        facts.extend(Fact::several(words.locator, locator));
    }
    facts.extend(Fact::several(words.bears_on, targets.into_iter().map(|target| target.cell)));
    facts.push(Fact::new(words.number, record.id.to_string()));
    facts.push(Fact::new(words.marking, Cell::marking(&record.banner)));
    facts.extend(terms(language, record));
    if own.is_some() {
        let shared = shares(language, record);
        facts.push(Fact::several(words.shared, shared).unwrap_or_else(|| Fact::new(words.shared, words.nobody)));
        facts.extend(held::fact(language, record));
    }
    facts
}
