//! Registers a request that this ministry received.

use comity_client::answer::{DelistingRequest, Entry, NewDelistingRequest};
use comity_core::Role;

use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{CompleteForm, Confirm, FormPage};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Register a request to delist {}", "Enregistrer une demande de radiation de {}";
    intro: "Somebody asked your ministry to have this entry delisted. {} proposed the entry and has to answer.", "Quelqu’un a demandé à votre ministère la radiation de cette inscription. L’État qui l’a proposée doit répondre : {}.";
    intro_own: "Somebody asked your ministry to have this entry delisted. Your state proposed the entry and has to answer.", "Quelqu’un a demandé à votre ministère la radiation de cette inscription. Votre État l’a proposée et doit répondre.";
    received: "When did the request reach you?", "Quand la demande vous est-elle parvenue ?";
    day_hint: "Such as 3 February 2026.", "Par exemple 3 février 2026.";
    due: "By which day is an answer due?", "Pour quel jour une réponse est-elle attendue ?";
    from: "Who wrote, and how can they be reached?", "Qui a écrit, et comment le joindre ?";
    from_hint: "Only your ministry sees this.", "Visible de votre ministère seulement.";
    note: "What should the state that answers know?", "Que doit savoir l’État qui répond ?";
    note_hint: "One or two sentences, without the name of whoever wrote. It may stay empty.", "Une ou deux phrases, sans le nom de l’auteur. Ce champ peut rester vide.";
    sentence: "once a second person of your ministry has approved it, the other state receives the days and your note.", "une fois la demande approuvée par une seconde personne de votre ministère, l’autre État reçoit les dates et votre note.";
    sentence_own: "the request waits on your ministry’s start page until it is answered.", "la demande attend sur la page d’accueil de votre ministère jusqu’à ce qu’elle reçoive une réponse.";
    send: "Register the request", "Enregistrer la demande";
    registered: "Registered. It waits for your ministry’s answer.", "Demande enregistrée. Elle attend la réponse de votre ministère.";
} }

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = Entry::get(visit.node(), &visit.parsed_id("id")?).await?;
    let (intro, sentence) = if entry.proposer == visit.person.member {
        (words.intro_own.to_owned(), words.sentence_own)
    } else {
        (fill(words.intro, &[language.member(entry.proposer.as_str())]), words.sentence)
    };
    let items = vec![
        visit.field("received", words.received).hint(words.day_hint).into(),
        visit.field("due", words.due).hint(words.day_hint).into(),
        visit.field("from", words.from).hint(words.from_hint).rows(2).into(),
        visit.field("note", words.note).hint(words.note_hint).rows(4).into(),
    ];
    let page =
        FormPage { intro, ask: CompleteForm::new(visit.form(), items, Confirm::new(language, sentence, words.send)) };
    let name = if entry.subject.is_empty() { entry.id.to_string() } else { entry.subject.clone() };
    PageContent::new(fill(words.title, &[&name]), HighestMarking::default(), &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let day = |name: &str| visit.language.read_day(visit.typed(name)).map_err(|why| Problem::field(name, why));
    let new = NewDelistingRequest {
        entry: visit.parsed_id("id")?,
        received: day("received")?,
        due: day("due")?,
        from: visit.typed("from").to_owned(),
        note: visit.typed("note").to_owned(),
    };
    let answer = DelistingRequest::register(visit.node(), new).await?;
    let to = format!("/requests/{}", answer.id);
    match answer.pending {
        // There is no signed command for this.
        Some(pending) => signatures::deferred(visit, to, pending.approval, |_| false).await,
        None => Ok(Done::new(to, Words::of(visit.language).registered)),
    }
}
