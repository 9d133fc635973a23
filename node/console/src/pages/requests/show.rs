//! One request, and the forms for the answer.

use askama::Template;
use comity_client::answer::{Background, DelistingRequest, DelistingState, ShareRequest, TaskFilter, Tasks};
use comity_core::list::CaseId;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::{RecordId, Role};

use super::status::{Names, NotSent, is_to_answer, status_cell};
use super::words;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Fact, Item, Table};
use crate::messages::problem::Problem;
use crate::pages::background;
use crate::pages::pending_requests::PendingRequests;
use crate::pages::tasks::tick;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Request to delist {}", "Demande de radiation de {}";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    received: "Received on", "Reçue le";
    due: "Reply due by", "Échéance de la réponse";
    registered_by: "Registered by", "Enregistrée par";
    answers: "Responsible state", "État responsable";
    from: "Applicant", "Demandeur";
    from_note: "visible to your ministry only", "visible de votre ministère uniquement";
    note: "Note", "Note";
    refusal: "Reason for the refusal", "Motif du refus";
    ballot: "Ballot on the delisting", "Scrutin sur la radiation";
    see_ballot: "See the ballot", "Voir le scrutin";
    answer: "Reply to the request", "Répondre à la demande";
    delist: "To support the request, table a delisting for decision by all states.", "Pour appuyer la demande, déposez une radiation, sur laquelle tous les États se prononceront.";
    delist_link: "Propose delisting", "Proposer la radiation";
    refuse: "If the entry is to be maintained, refuse the request and give your reasons.", "Si l’inscription doit être maintenue, refusez la demande en indiquant vos motifs.";
    why: "Reason", "Motif";
    why_hint: "Use wording that can be passed on to the applicant.", "Employez des termes qui peuvent être communiqués au demandeur.";
    sentence_here: "the request is refused immediately. Your ministry must inform the applicant.", "la demande est refusée immédiatement. Il appartient à votre ministère d’en informer le demandeur.";
    sentence: "once a second person in your ministry has approved it, your reasons are sent {}, which will inform the applicant.", "après approbation par une seconde personne de votre ministère, vos motifs sont transmis {}, pour information du demandeur.";
    send: "Refuse the request", "Refuser la demande";
    refused: "The request has been refused. Inform the applicant.", "La demande a été refusée. Informez-en le demandeur.";
    inform: "Your ministry registered this request, and is responsible for informing the applicant of the outcome.", "Votre ministère a enregistré cette demande : il lui appartient d’informer le demandeur de la suite donnée.";
    informed: "The applicant has been told. {}.", "Le demandeur a été informé. {}.";
    withdraw: "Withdraw the request", "Retirer la demande";
    unsent: "This request has not been sent, and no approval is pending. Send it, or withdraw it. To change its note, withdraw it and register it again.", "Cette demande n’a pas été transmise, et aucune approbation n’est en attente. Transmettez-la, ou retirez-la. Pour modifier sa note, retirez-la puis enregistrez-la de nouveau.";
    forward_sentence: "once a second person in your ministry has approved it, the request and its note are sent {}.", "après approbation par une seconde personne de votre ministère, la demande et sa note sont transmises {}.";
    forward: "Send the request", "Transmettre la demande";
} }

#[derive(Template)]
#[template(path = "requests/show.html")]
struct RequestPage {
    words: &'static Words,
    about: Vec<Fact>,
    /// What the ministry that registered it should do. Empty if nothing.
    next: String,
    button: Option<Cell>,
    background: Option<Table>,
    answer: Option<Answer>,
    /// The form that sends the request, if nobody else is asked to.
    forward: Option<CompleteForm>,
}

/// The possible answers of this person.
struct Answer {
    refuse: CompleteForm,
    /// The link to the form for delisting the entry.
    delist: Cell,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let request = request_of(context).await?;
    // A form that comes back with an error keeps what was typed, even if a colleague's answer waits by now.
    let can_answer = context.person.role == Role::Operator
        && is_to_answer(context, &request)
        && (context.problem.is_some()
            || PendingRequests::pending(context, Some(request.id.to_string())).await?.address().is_none());
    let decided = Vec::from_iter(can_answer.then(|| CaseId::Entry(request.entry.clone())));
    let background = Box::pin(Background::of_case(context.node(), decided)).await?;
    let sentence = if request.member == context.person.member {
        words.sentence_here.to_owned()
    } else {
        fill(words.sentence, &[&language.to_state(request.member.as_str())])
    };
    let reason = context.field("because", words.why).hint(words.why_hint).rows(4).into();
    let answer = can_answer.then(|| Answer {
        refuse: CompleteForm::new(context.form(), vec![reason], Confirm::new(language, sentence, words.send)),
        delist: Cell::button(words.delist_link, format!("/list/{}/delist", request.entry)),
    });
    let one = std::slice::from_ref(&request);
    let (names, not_sent) = futures::try_join!(Names::get(context, one), NotSent::of(context, one))?;
    let (is_own, not_sent) = (request.member == context.person.member, not_sent.get(&request.id).copied());
    let is_settled =
        matches!(request.state, DelistingState::Refused | DelistingState::LeftList) || request.has_left_list;
    let told_by = match is_own && is_settled {
        true => tick::ticked_by(context, Tick::ApplicantTold, request.id.to_string()).await?,
        false => None,
    };
    let settled = match told_by {
        Some(by) => fill(words.informed, &[&by]),
        None if is_own && is_settled => words.inform.to_owned(),
        None => String::new(),
    };
    let is_to_send = is_to_send(context, &request).await?;
    let next = not_sent
        .map_or_else(|| if is_to_send { words.unsent.to_owned() } else { settled }, |why| why.in_words(language));
    let withdraw = (context.person.role == Role::Operator && is_to_send)
        .then(|| Cell::button(words.withdraw, format!("/records/{}/withdraw", request.id)));
    let forward = is_to_send.then(|| {
        let sentence = fill(words.forward_sentence, &[&language.to_state(request.proposer.as_str())]);
        CompleteForm::new(context.form(), Vec::new(), Confirm::new(language, sentence, words.forward))
    });
    let told = match is_own && is_settled {
        true => tick::offer(context, Tick::ApplicantTold, request.id.to_string()).await?,
        false => None,
    };
    let marking = HighestMarking::of([request.banner.as_str()]).and(&background::marking(&background));
    let page = RequestPage {
        words,
        about: facts(context, &request),
        next,
        button: withdraw.or(told),
        background: background.map(|it| background::table(language, &it)),
        answer,
        forward,
    };
    PageContent::new(fill(words.title, &[&names.of(&request.entry)]), marking, &page)?
        .breadcrumbs(vec![(words::Words::of(language).title.to_owned(), "/requests".to_owned())])
        .status(status_cell(language, &request).note(""))
        .with_undecided(context, request.id)
        .await
}

/// Whether sending the request is this person's task.
async fn is_to_send(context: &RequestContext, request: &DelistingRequest) -> Result<bool, Problem> {
    if request.state != DelistingState::NotSent {
        return Ok(false);
    }
    let kind = TaskKind::SendDelisting { request: request.id, entry: request.entry.clone(), to: request.proposer };
    let filter = TaskFilter { kind: kind.word(), about: vec![request.id.to_string()], ..TaskFilter::default() };
    Ok(!Tasks::list(context.node(), &filter, 1, "").await?.tasks.is_empty())
}

pub(in crate::pages) fn facts(context: &RequestContext, request: &DelistingRequest) -> Vec<Fact> {
    let (language, words) = (context.language, Words::of(context.language));
    let text = |label: &str, text: &str| (!text.is_empty()).then(|| Fact::new(label, text));
    let from = (!request.from.is_empty()).then(|| Cell::from(request.from.as_str()).note(words.from_note));
    let ballot = request.ballot.map(|ballot| Cell::link(words.see_ballot, format!("/ballots/{ballot}")));
    let facts = [
        Fact::several(words.entry, [Cell::link(request.entry.to_string(), format!("/list/{}", request.entry))]),
        Fact::several(words.status, [status_cell(language, request)]),
        ballot.and_then(|ballot| Fact::several(words.ballot, [ballot])),
        text(words.refusal, &request.reason),
        Some(Fact::new(words.received, language.day(request.received))),
        Some(Fact::new(words.due, super::status::due_cell(language, request))),
        Some(Fact::new(words.registered_by, language.member(request.member.as_str()))),
        Some(Fact::new(words.answers, language.member(request.proposer.as_str()))),
        from.and_then(|from| Fact::several(words.from, [from])),
        text(words.note, &request.note),
    ];
    facts.into_iter().flatten().collect()
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let DelistingRequest { id, proposer, state, .. } = request_of(context).await?;
    let to = format!("/requests/{id}");
    if state == DelistingState::NotSent {
        let approval = ShareRequest::one(id, None, vec![proposer]).send(context.node()).await?;
        return signatures::pending_result(context, to, approval, |_| false).await;
    }
    match DelistingRequest::refuse(context.node(), id, context.typed("because").to_owned()).await?.pending {
        // There is no signed command for this.
        Some(pending) => signatures::pending_result(context, to, pending.approval, |_| false).await,
        None => Ok(Done::new(to, words.refused)),
    }
}

/// The request in the address.
async fn request_of(context: &RequestContext) -> Result<DelistingRequest, Problem> {
    let id: RecordId = context.parsed_id("id")?;
    let found = DelistingRequest::all(context.node()).await?.into_iter().find(|request| request.id == id);
    found.ok_or(Problem::Missing)
}
