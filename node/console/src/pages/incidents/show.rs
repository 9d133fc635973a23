//! One incident: what the reader may see of it, the partners that have it, and the form for sharing it.

use askama::Template;
use comity_client::answer::{Record, RecordState};
use comity_core::records::document::{Attribution, IncidentRead, LinkTarget, ReadBody, SourcesBody};
use comity_core::{RecordKind, Role};

use super::form;
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Actions, Cell, CompleteForm, Fact, Item, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::editor::{marking, occurrence, sources};
use crate::pages::partners::held;
use crate::pages::proposals::record::{shares, terms};
use crate::pages::proposals::share;
use crate::pages::{record_actions, related, standing};
use crate::records::case::source_cell;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "Incident", "Incident";
    no_title: "Incident whose details were not released", "Incident dont le contenu n’a pas été communiqué";
    existence: "{} released only the existence and the marking of this record.", "Seuls l’existence et le marquage de ce document vous ont été communiqués. Émetteur : {}.";
    edit: "Edit the incident", "Modifier l’incident";
    propose: "Write a proposal on this attack", "Rédiger une proposition sur cette attaque";
    attributed: "attributed by {}", "attribution : {}";
    about: "About this record", "À propos de ce document";
    number: "Reference", "Référence";
    originator: "Originator", "Émetteur";
    marking: "Marking", "Marquage";
    shared_with: "Shared with", "Partagé avec";
    share: "Share this incident with partners", "Partager cet incident avec des partenaires";
    for_nobody: "Its marking does not allow release to any partner.", "Son marquage n’autorise la communication à aucun partenaire.";
    draft: "draft", "projet";
    shared: "shared", "partagé";
    received: "received", "reçu";
    withdrawn: "withdrawn", "retiré";
    recalled: "recalled", "rappelé";
    unknown: "unknown", "inconnu";
} }

#[derive(Template)]
#[template(path = "incidents/show.html")]
struct IncidentPage {
    words: &'static Words,
    note: String,
    actions: Actions,
    details: Vec<Fact>,
    about: Vec<Fact>,
    /// The address of its task list, if this person may edit and share it.
    edit: Option<String>,
    /// `None` if the marking names no partner.
    offer: Option<CompleteForm>,
    change_marking: Cell,
    evidence: Table,
}

pub(super) fn title(language: Language, record: &Record) -> String {
    Some(language.record_title(record))
        .filter(|title| !title.is_empty())
        .unwrap_or_else(|| Words::of(language).no_title.to_owned())
}

pub(super) fn status(language: Language, record: &Record) -> Cell {
    let words = Words::of(language);
    match record.state {
        RecordState::Draft => Cell::tag(words.draft, Tone::Neutral),
        RecordState::Shared => Cell::tag(words.shared, Tone::Active),
        RecordState::Received => Cell::tag(words.received, Tone::Active),
        RecordState::Withdrawn => Cell::tag(words.withdrawn, Tone::Neutral),
        RecordState::Recalled => Cell::tag(words.recalled, Tone::Removed),
        RecordState::Tabled | RecordState::Unknown => Cell::tag(words.unknown, Tone::Neutral),
    }
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let record = Record::get(context.node(), context.parsed_id("id")?).await?;
    if record.kind != RecordKind::Incident {
        return Err(Problem::Missing);
    }
    let own = record.own_document().ok();
    let editable = own.as_ref().filter(|_| context.person.role == Role::Operator && !record.is_withdrawn_or_recalled());
    let target = LinkTarget::Record(record.id);
    let evidence = Box::pin(related::about(context, Some(target.clone()), RecordKind::Evidence)).await?;
    let proposals = Box::pin(related::about(context, editable.map(|_| target.clone()), RecordKind::Proposal)).await?;
    let related = [proposals.as_slice(), evidence.as_slice()].concat();
    let offer = match editable {
        Some(own) => share::offer(context, &record, own.marking(), &related).await?,
        None => None,
    };
    let mut details = match record.body() {
        Some(ReadBody::Incident(incident)) => details(language, &incident),
        _ => Vec::new(),
    };
    if let Some(SourcesBody::Sources(all)) =
        own.as_ref().map(|own| own.sources_body()).or_else(|| record.sources_body())
    {
        details.extend(Fact::several(
            sources::Words::of(language).title,
            all.iter().map(|source| source_cell(language, source)),
        ));
    }
    let originator = record.originator.as_str();
    let about = [
        Fact::new(words.number, record.id.to_string()),
        Fact::new(words.originator, language.member(originator)),
        Fact::new(words.marking, Cell::marking(&record.banner)),
    ];
    let about = about
        .into_iter()
        .chain(Fact::several(words.shared_with, shares(language, &record)))
        .chain(held::fact(language, &record))
        .chain(terms(language, &record));
    let is_withheld = details.is_empty() && record.state == RecordState::Received;
    let takes_evidence = context.person.role == Role::Operator && !is_withheld && !record.is_withdrawn_or_recalled();
    let add_evidence = takes_evidence.then(|| related::add_evidence(language, &target));
    let is_member = context.node().row().voting;
    // Only its originator may publish what an incident says.
    let draft = editable.map(|_| Cell::button(words.propose, format!("/proposals/new?incident={}", record.id)));
    let standing = is_member.then(|| standing::link(language, record.id));
    let links = standing.into_iter().chain(draft).chain(add_evidence).chain(record_actions::links(context, &record));
    let page = IncidentPage {
        words,
        note: if is_withheld {
            capitalised(&fill(words.existence, &[&language.the(originator)]))
        } else {
            String::new()
        },
        actions: Actions::of(language, links),
        details,
        about: about.collect(),
        edit: editable.map(|_| format!("/incidents/{}/edit", record.id)),
        offer,
        change_marking: marking::link(language, &record, &context.path),
        evidence: related::table(context, related::Words::of(language).evidence, &evidence),
    };
    let marking = HighestMarking::of(related.iter().chain([&record]).map(|it| it.banner.as_str()));
    let content = PageContent::new(title(language, &record), marking, &page)?;
    let content = content.warning_of(language, &record.cautions_of_lost_version());
    content.caption(words.caption).status(status(language, &record)).with_undecided(context, &record.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    share::ask(context, format!("/incidents/{}", context.id("id"))).await
}

fn details(language: Language, incident: &IncidentRead) -> Vec<Fact> {
    let (labels, form) = (occurrence::Words::of(language), form::Words::of(language));
    let attribution = |it: &Attribution| {
        let note = [
            Some(fill(Words::of(language).attributed, &[&it.by])),
            it.date.map(|date| language.dates(date)),
            it.finding.clone(),
        ];
        Cell::from(&it.to).note(note.into_iter().flatten().collect::<Vec<_>>().join(", "))
    };
    let facts = [
        Fact::several(labels.date, [language.dates(incident.date)]),
        Fact::several(labels.place, [&incident.place]),
        Fact::several(labels.country, incident.country.map(|country| language.member(country.as_str()))),
        Fact::several(labels.agent, &incident.agent),
        Fact::several(form.description, &incident.description),
        Fact::several(form.to, incident.attributions.iter().map(attribution)),
    ];
    facts.into_iter().flatten().collect()
}
