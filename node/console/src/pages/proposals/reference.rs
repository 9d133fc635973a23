//! One reference to evidence: its content, the partners that have it, and the form for sharing it.

use askama::Template;
use comity_client::answer::Record;
use comity_core::document::{Document, LinkTarget, ReadBody, SourcesBody};
use comity_core::{RecordKind, Role};

use super::record::{record_of, shares, terms};
use super::share;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, CompleteForm, Fact, Item};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    material: "What it is", "Ce que c’est";
    description: "What it shows", "Ce qu’il montre";
    holder: "Who keeps it", "Qui le conserve";
    locator: "Where it is kept", "Où il est conservé";
    never_leaves: "never leaves your ministry", "ne quitte jamais votre ministère";
    file: "The file’s fingerprint (SHA-256)", "Empreinte du fichier (SHA-256)";
    size: "{} bytes", "{} octets";
    bears_on: "Relates to", "Concerne";
    marking: "Marking", "Marquage";
    shared: "Shared with", "Partagée avec";
    nobody: "nobody else", "personne d’autre";
    received: "This is what {} released to you of its reference. The material itself stays there.", "Voici ce que cet État vous a communiqué de sa référence : {}. Le matériel lui-même y reste.";
    own: "This reference says that the material exists. The material itself stays where it is, even if you share the reference.", "Cette référence dit que le matériel existe. Le matériel lui-même reste où il est, même si vous partagez la référence.";
    show: "Share this reference with partners", "Partager cette référence avec des partenaires";
    for_nobody: "Its marking lets no other state have it.", "Son marquage ne permet à aucun autre État de l’avoir.";
    no_title: "A reference that you may only know to exist", "Une référence dont vous ne pouvez connaître que l’existence";
} }

#[derive(Template)]
#[template(path = "proposals/reference.html")]
struct One {
    words: &'static Words,
    intro: String,
    about: Vec<Fact>,
    /// Whether this person may share it.
    can_share: bool,
    /// `None` if the marking names no partner.
    share: Option<CompleteForm>,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let record = record_of(visit).await?;
    if record.kind != RecordKind::Evidence {
        return Err(Problem::Missing);
    }
    let own = record.own_document().ok();
    let share = match own.as_ref().filter(|_| visit.person.role == Role::Operator && !record.is_withdrawn_or_recalled())
    {
        Some(own) => Some(share::offer(visit, &record, own.marking()).await?),
        None => None,
    };
    let page = One {
        words,
        intro: match own {
            Some(_) => words.own.to_owned(),
            None => fill(words.received, &[language.member(record.originator.as_str())]),
        },
        about: about(language, &record, own.as_ref()),
        can_share: share.is_some(),
        share: share.flatten(),
    };
    let title = language.record_title(&record);
    let title = if title.is_empty() { words.no_title } else { &title };
    PageContent::new(title, HighestMarking::of([record.banner.as_str()]), &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    share::ask(visit, format!("/evidence/{}", visit.id("id"))).await
}

/// The parts for the views `read` and `read_sources`: all of an own reference, the released parts of a partner's.
fn bodies(record: &Record, own: Option<&Document>) -> (Option<ReadBody>, Option<SourcesBody>) {
    if let Some(own) = own {
        return (Some(own.read_body()), Some(own.sources_body()));
    }
    (record.read_body(), record.sources_body())
}

fn about(language: Language, record: &Record, own: Option<&Document>) -> Vec<Fact> {
    let words = Words::of(language);
    let (read, sources) = bodies(record, own);
    let mut facts = Vec::new();
    if let Some(ReadBody::Evidence(read)) = &read {
        facts.push(Fact::new(words.material, language.term("material", read.material.as_str())));
        facts.extend(Fact::several(words.description, &read.description));
    }
    if let Some(SourcesBody::Evidence(sources)) = &sources {
        let size = sources.bytes.map(|bytes| fill(words.size, &[&bytes.get().to_string()])).unwrap_or_default();
        facts.extend(Fact::several(words.holder, &sources.holder));
        facts.extend(sources.sha256.map(|hash| Fact::new(words.file, Cell::from(hash.to_string()).note(size))));
    }
    if let Some(Document::Evidence(own)) = own {
        let locator = own.locator.as_ref().map(|locator| Cell::from(locator).note(words.never_leaves));
        facts.extend(Fact::several(words.locator, locator));
        facts.extend(Fact::several(words.bears_on, own.links.iter().map(link)));
    }
    facts.push(Fact::new(words.marking, record.banner.as_str()));
    facts.extend(terms(language, record));
    if own.is_some() {
        let shared = shares(language, record);
        facts.push(Fact::several(words.shared, shared).unwrap_or_else(|| Fact::new(words.shared, words.nobody)));
    }
    facts
}

/// The related record, as a link if it has a page.
fn link(target: &LinkTarget) -> Cell {
    let id = target.to_string();
    match target {
        LinkTarget::Entry(_) => Cell::link(&id, format!("/list/{id}")),
        LinkTarget::Record(record) if record.kind() == RecordKind::Proposal => {
            Cell::link(&id, format!("/proposals/{id}"))
        }
        LinkTarget::Record(_) => Cell::from(id),
    }
}
