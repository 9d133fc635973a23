//! One request, and the forms for the answer.

use askama::Template;
use comity_client::answer::DelistingRequest;
use comity_core::{RecordId, Role};

use super::status::{is_to_answer, name_of, status, why_not_sent};
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, CompleteForm, Confirm, Fact, Item};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Request to delist {}", "Demande de radiation de {}";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    received: "Received on", "Reçue le";
    due: "Answer due by the end of", "Réponse attendue avant la fin du";
    registered_by: "Registered by", "Enregistrée par";
    answers: "Who answers", "Qui répond";
    from: "Who wrote", "Qui a écrit";
    from_note: "only your ministry sees this", "visible de votre ministère seulement";
    note: "Note", "Note";
    refusal: "Reason for the refusal", "Motif du refus";
    ballot: "Decided by", "Décidée par";
    see_ballot: "See the ballot", "Voir le scrutin";
    answer: "Answer it", "Répondre";
    delist: "To agree, table the delisting for decision by all states. That answers the request:", "Pour y faire droit, déposez la radiation afin que tous les États en décident. La demande aura alors reçu sa réponse :";
    delist_link: "Propose the delisting", "Proposer la radiation";
    refuse: "If the entry should stay, give a reason:", "Si l’inscription doit être maintenue, indiquez le motif :";
    why: "Reason", "Motif";
    why_hint: "For whoever asked, in words that can be passed on.", "Pour l’auteur de la demande, en des termes qui peuvent lui être transmis.";
    sentence_here: "the request counts as refused immediately. You tell whoever wrote.", "la demande est aussitôt considérée comme refusée. Vous en informez son auteur.";
    sentence: "once a second person of your ministry has approved it, {} receives your reason and tells whoever wrote.", "une fois approuvé par une seconde personne de votre ministère, le motif parvient à l’État suivant, qui en informe l’auteur : {}.";
    send: "Refuse the request", "Refuser la demande";
    refused: "The request is refused. Tell whoever wrote.", "La demande est refusée. Informez-en son auteur.";
} }

#[derive(Template)]
#[template(path = "requests/show.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    answer: Option<Answer>,
}

/// The possible answers of this person.
struct Answer {
    refuse: CompleteForm,
    /// The link to the form for delisting the entry.
    delist: Cell,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let request = request_of(visit).await?;
    let can_answer = visit.person.role == Role::Operator && is_to_answer(visit, &request);
    let sentence = if request.member == visit.person.member {
        words.sentence_here.to_owned()
    } else {
        fill(words.sentence, &[language.member(request.member.as_str())])
    };
    let reason = visit.field("because", words.why).hint(words.why_hint).rows(4).into();
    let answer = can_answer.then(|| Answer {
        refuse: CompleteForm::new(visit.form(), vec![reason], Confirm::new(language, sentence, words.send)),
        delist: Cell::link(words.delist_link, format!("/list/{}/delist", request.entry)),
    });
    let why = why_not_sent(visit, &request).await.unwrap_or_default();
    let page = One { words, about: about(visit, &request, &why), answer };
    PageContent::new(
        fill(words.title, &[&name_of(visit, &request.entry).await]),
        HighestMarking::of([request.banner.as_str()]),
        &page,
    )?
    .with_undecided(visit, request.id)
    .await
}

fn about(visit: &Visit, request: &DelistingRequest, status_note: &str) -> Vec<Fact> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let text = |label: &str, text: &str| (!text.is_empty()).then(|| Fact::new(label, text));
    let from = (!request.from.is_empty()).then(|| Cell::from(request.from.as_str()).note(words.from_note));
    let ballot = request.ballot.map(|ballot| Cell::link(words.see_ballot, format!("/ballots/{ballot}")));
    let facts = [
        Fact::several(words.entry, [Cell::link(request.entry.to_string(), format!("/list/{}", request.entry))]),
        Fact::several(words.status, [status(language, request).note(status_note)]),
        ballot.and_then(|ballot| Fact::several(words.ballot, [ballot])),
        text(words.refusal, &request.reason),
        Some(Fact::new(words.received, language.day(request.received))),
        Some(Fact::new(words.due, language.day(request.due))),
        Some(Fact::new(words.registered_by, language.member(request.member.as_str()))),
        Some(Fact::new(words.answers, language.member(request.proposer.as_str()))),
        from.and_then(|from| Fact::several(words.from, [from])),
        text(words.note, &request.note),
    ];
    facts.into_iter().flatten().collect()
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let id: RecordId = visit.parsed_id("id")?;
    let to = format!("/requests/{id}");
    match DelistingRequest::refuse(visit.node(), id, visit.typed("because").to_owned()).await?.pending {
        // There is no signed command for this.
        Some(pending) => signatures::deferred(visit, to, pending.approval, |_| false).await,
        None => Ok(Done::new(to, words.refused)),
    }
}

/// The request in the address.
async fn request_of(visit: &Visit) -> Result<DelistingRequest, Problem> {
    let id: RecordId = visit.parsed_id("id")?;
    let found = DelistingRequest::all(visit.node()).await?.into_iter().find(|request| request.id == id);
    found.ok_or(Problem::Missing)
}
