//! Requests of partners for the onward release of a record of this ministry. Only the originator decides that.

use askama::Template;
use comity_client::answer::{OnwardRelease, Record, ReleaseState, ReleaseTerms};
use comity_core::document::IntendedUse;
use comity_core::marking::Handling;
use comity_core::rpc::Rpc;
use comity_core::{RecordId, RecordKind, Role};

use super::subject::{Subject, Task};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, Page, PageContent};
use crate::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Item, Tone};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[Page {
    path: "/releases/{id}",
    call: Rpc::named("ReleaseService/ListReleases"),
    in_navigation: None,
    show: |visit| Box::pin(show(visit)),
    send: Some(|visit| Box::pin(send(visit))),
}];

/// How many requests the start page shows.
const TASKS_MAX: usize = 20;

texts! { struct Words {
    task: "Answer {}, who requests the onward release of “{}” to {}", "Répondre à cet État : {}. Il demande la transmission de « {} » à un tiers : {}";
    title: "{} requests the onward release of “{}” to {}", "Demande de transmission (demandeur : {}) : « {} », destinataire : {}";
    intro: "Your ministry wrote this record, so it decides who else gets it. If you grant the request, your own node sends it.", "Votre ministère a rédigé ce document ; c’est donc lui qui décide qui d’autre le reçoit. Si vous accordez la demande, c’est votre propre nœud qui l’envoie.";
    record: "Record", "Document";
    by: "Requested by", "Demandé par";
    to: "Recipient", "Destinataire";
    purpose: "Purpose", "But";
    used: "Use", "Usage";
    not_named: "not specified", "non précisé";
    which_use: "If granted: how may it be used?", "En cas d’accord : quel usage peut en être fait ?";
    marking: "Your marking", "Votre marquage";
    why_not: "Reason for the refusal", "Motif du refus";
    until: "Until", "Jusqu’au";
    status: "Status", "Statut";
    open: "waits for your ministry’s answer", "attend la réponse de votre ministère";
    granted: "granted", "accordée";
    refused: "refused", "refusée";
    ended: "granted, and expired", "accordée, puis expirée";
    answer: "Your ministry’s answer", "La réponse de votre ministère";
    yes: "Grant the request", "Accorder la demande";
    no: "Refuse the request", "Refuser la demande";
    reason: "Reason for a refusal", "Motif en cas de refus";
    reason_hint: "The state that made the request reads it.", "L’auteur de la demande le lit.";
    sentence: "nothing is sent before a second person of your ministry has approved your answer. Once granted, the record can be recalled, but not unsent.", "rien n’est envoyé avant qu’une seconde personne de votre ministère ait approuvé votre réponse. Une fois la demande accordée, le document peut être rappelé, mais l’envoi ne peut être annulé.";
    send: "Request approval", "Demander l’approbation";
    choose: "Choose whether to grant or refuse it.", "Choisissez d’accorder ou de refuser la demande.";
    write: "Give a reason for the refusal.", "Indiquez le motif du refus.";
    unknown: "unknown to this version of the console", "inconnu de cette version de la console";
    choose_use: "Choose one of these uses.", "Choisissez un de ces usages.";
} }

#[derive(Template)]
#[template(path = "releases/show.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    answer: Option<CompleteForm>,
}

/// The requests that this ministry received, each with its id.
async fn received(visit: &Visit) -> Result<Vec<(RecordId, OnwardRelease)>, Problem> {
    let own = visit.person.member;
    let releases = OnwardRelease::all(visit.node()).await?.into_iter();
    let received = releases.filter(|release| release.record.originator() == own && release.requested_by != own);
    Ok(received.filter_map(|release| Some((release.request?, release))).collect())
}

/// The title, the marking line and the handling of the record. Only its id if the person may not see it.
async fn named(visit: &Visit, release: &OnwardRelease) -> (String, String, Option<Handling>) {
    match Record::get(visit.node(), release.record).await {
        Ok(record) if !record.title.english.is_empty() => {
            let handling = record.marking().map(|marking| marking.handling);
            (visit.language.record_title(&record), record.banner, handling)
        }
        _ => (release.record.to_string(), String::new(), None),
    }
}

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Operator {
        return Ok(Vec::new());
    }
    let (language, words) = (visit.language, Words::of(visit.language));
    let mut tasks = Vec::new();
    let open = received(visit).await?.into_iter().filter(|(_, release)| release.state == ReleaseState::Open);
    for (id, release) in open.take(TASKS_MAX) {
        let (title, banner, _) = named(visit, &release).await;
        let (by, to) = (language.member(release.requested_by.as_str()), language.member(release.to.as_str()));
        tasks.push(Task {
            text: fill(words.task, &[by, &title, to]),
            to: format!("/releases/{id}"),
            note: release.purpose,
            due: None,
            banner,
        });
    }
    Ok(tasks)
}

fn status(language: Language, release: &OnwardRelease) -> Cell {
    let words = Words::of(language);
    match release.state {
        ReleaseState::Granted => Cell::tag(words.granted, Tone::Calm),
        ReleaseState::Refused => Cell::tag(words.refused, Tone::Calm),
        ReleaseState::Ended => Cell::tag(words.ended, Tone::Calm),
        ReleaseState::Open => Cell::tag(words.open, Tone::Waiting),
        ReleaseState::Unknown => Cell::tag(words.unknown, Tone::Calm),
    }
}

async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let id: RecordId = visit.parsed_id("id")?;
    let found = received(visit).await?.into_iter().find(|(request, _)| *request == id);
    let (_, release) = found.ok_or(Problem::Missing)?;
    let (title, banner, handling) = named(visit, &release).await;
    let (by, to) = (language.member(release.requested_by.as_str()), language.member(release.to.as_str()));
    let page = match release.record.kind() {
        RecordKind::Proposal => format!("/proposals/{}", release.record),
        RecordKind::Evidence => format!("/evidence/{}", release.record),
        _ => String::new(),
    };
    let purpose = if release.state == ReleaseState::Refused { words.why_not } else { words.purpose };
    let until = release.until;
    let mut about = vec![
        Fact::new(words.status, status(language, &release)),
        Fact::new(words.record, Cell::link(&title, page)),
        Fact::new(words.by, by),
        Fact::new(words.to, to),
        Fact::new(purpose, release.purpose.as_str()),
    ];
    let used = release.intended_use.map_or_else(|| words.not_named.to_owned(), |it| language.term("use", it.as_str()));
    about.push(Fact::new(words.used, used));
    about.extend(handling.map(|handling| {
        let tone = if handling == Handling::Never { Tone::Alarm } else { Tone::Calm };
        Fact::new(words.marking, Cell::tag(language.term("handling", handling.as_str()), tone))
    }));
    about.extend(until.map(|_| Fact::new(words.until, language.end(until))));
    let can_answer = visit.person.role == Role::Operator && release.state == ReleaseState::Open;
    let answer = can_answer.then(|| {
        let choices = vec![Choice::new("yes", words.yes), Choice::new("no", words.no)];
        let uses = IntendedUse::ALL.map(|it| {
            let choice = Choice::new(it.as_str(), language.term("use", it.as_str()));
            if release.intended_use == Some(it) { choice.chosen() } else { choice }
        });
        let items = vec![
            visit.choices("grant", words.answer, choices).into(),
            visit.choices("intended_use", words.which_use, uses.into()).into(),
            visit.field("purpose", words.reason).hint(words.reason_hint).rows(3).into(),
        ];
        CompleteForm::new(visit.form(), items, Confirm::new(language, words.sentence, words.send))
    });
    PageContent::new(
        fill(words.title, &[by, &title, to]),
        HighestMarking::of([banner.as_str()]),
        &One { words, about, answer },
    )
}

async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let (request, reason): (RecordId, _) = (visit.parsed_id("id")?, visit.typed("purpose"));
    let approval = match visit.typed("grant") {
        "yes" => {
            let named = Some(visit.typed("intended_use")).filter(|named| !named.is_empty());
            let intended_use =
                named.map(str::parse).transpose().map_err(|_| Problem::field("intended_use", words.choose_use))?;
            // The other terms are those of the request.
            OnwardRelease::grant(visit.node(), request, ReleaseTerms { intended_use, ..Default::default() }).await?
        }
        "no" if reason.is_empty() => return Err(Problem::field("purpose", words.write)),
        "no" => OnwardRelease::refuse(visit.node(), request, reason.to_owned()).await?,
        _ => return Err(Problem::field("grant", words.choose)),
    };
    // There is no signed command for sharing.
    signatures::deferred(visit, format!("/releases/{request}"), approval, |_| false).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_use_and_handling_has_words() {
        let uses = IntendedUse::ALL.map(|it| ("use", it.as_str()));
        for (group, code) in uses
            .into_iter()
            .chain([Handling::Free, Handling::WithConsent, Handling::Never].map(|it| ("handling", it.as_str())))
        {
            assert!(Language::French.known_term(group, code).is_some(), "{group} {code}");
        }
    }
}
