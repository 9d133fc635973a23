//! Registers a request that this ministry received.

use comity_client::answer::{DelistingRequest, Entry, NewDelistingRequest};
use comity_core::Role;

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm, FormPage};
use crate::messages::problem::Problem;
use crate::pages::list::breadcrumbs;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Register a request to delist {}", "Enregistrer une demande de radiation de {}";
    intro: "Use this form when your ministry receives a request to delist this entry. The entry was proposed by {}, which must reply.", "Utilisez ce formulaire lorsque votre ministère reçoit une demande de radiation de cette inscription. L’inscription a été proposée par {}, à qui il appartient de répondre.";
    intro_own: "Use this form when your ministry receives a request to delist this entry. Your state proposed the entry and must reply.", "Utilisez ce formulaire lorsque votre ministère reçoit une demande de radiation de cette inscription. Votre État l’a proposée et doit répondre.";
    received: "When did you receive the request?", "Quand avez-vous reçu la demande ?";
    day_hint: "For example, 3 February 2026.", "Par exemple, 3 février 2026.";
    due: "When is the reply due?", "Quelle est l’échéance de la réponse ?";
    from: "Applicant’s name and contact details (optional)", "Nom et coordonnées du demandeur (facultatif)";
    from_hint: "Visible to your ministry only.", "Visible de votre ministère uniquement.";
    note: "Note for the responsible state (optional)", "Note à l’attention de l’État responsable (facultatif)";
    note_hint: "One or two sentences. Do not name the applicant.", "Une ou deux phrases. Ne nommez pas le demandeur.";
    sentence: "once a second person in your ministry has approved it, the responsible state receives the dates and your note.", "après approbation par une seconde personne de votre ministère, l’État responsable reçoit les dates et votre note.";
    sentence_own: "the request remains among your ministry’s tasks until you reply to it.", "la demande figure parmi les tâches de votre ministère jusqu’à ce que vous y répondiez.";
    send: "Register the request", "Enregistrer la demande";
    registered: "The request has been registered and awaits your ministry’s reply.", "La demande a été enregistrée et attend la réponse de votre ministère.";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = Entry::get(context.node(), &context.parsed_id("id")?).await?;
    let (intro, sentence) = if entry.proposer == context.person.member {
        (words.intro_own.to_owned(), words.sentence_own)
    } else {
        (fill(words.intro, &[&language.the(entry.proposer.as_str())]), words.sentence)
    };
    let items = vec![
        context.field("received", words.received).hint(words.day_hint).into(),
        context.field("due", words.due).hint(words.day_hint).into(),
        context.field("from", words.from).hint(words.from_hint).rows(2).into(),
        context.field("note", words.note).hint(words.note_hint).rows(4).into(),
    ];
    let page =
        FormPage { intro, ask: CompleteForm::new(context.form(), items, Confirm::new(language, sentence, words.send)) };
    let name = if entry.subject.is_empty() { entry.id.to_string() } else { entry.subject.clone() };
    Ok(PageContent::new(fill(words.title, &[&name]), HighestMarking::default(), &page)?
        .breadcrumbs(breadcrumbs(language, &entry)))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let day = |name: &str| context.language.read_day(context.typed(name)).map_err(|why| Problem::field(name, why));
    let new = NewDelistingRequest {
        entry: context.parsed_id("id")?,
        received: day("received")?,
        due: day("due")?,
        from: context.typed("from").to_owned(),
        note: context.typed("note").to_owned(),
    };
    let answer = DelistingRequest::register(context.node(), new).await?;
    let to = format!("/requests/{}", answer.id);
    match answer.pending {
        // There is no signed command for this.
        Some(pending) => signatures::pending_result(context, to, pending.approval, |_| false).await,
        None => Ok(Done::new(to, Words::of(context.language).registered)),
    }
}
