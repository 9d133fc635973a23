//! Records that partners recalled. The node has deleted its copy, and people must destroy others, such as printed ones.

use askama::Template;
use comity_client::answer::{RecallAnswer, ReceivedRecall};
use comity_core::rpc::Rpc;
use comity_core::{RecordId, Role};
use jiff::{SignedDuration, Timestamp};

use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Done, Page, PageContent};
use crate::parts::{CompleteForm, Confirm, Fact, Item};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[Page {
    path: "/recalls/{id}",
    call: Rpc::named("RecallService/ListRecalls"),
    in_navigation: None,
    show: |visit| Box::pin(show(visit)),
    send: Some(|visit| Box::pin(send(visit))),
}];

/// How long the start page shows a recall.
const SHOWN_FOR: SignedDuration = SignedDuration::from_hours(14 * 24);
/// How many recalls are searched.
const RECALLS_MAX: usize = 1000;

texts! { struct Words {
    task: "Destroy your printouts and copies of a record that {} recalled", "Détruire vos impressions et copies d’un document rappelé par cet État : {}";
    title: "A record that {} recalled", "Un document rappelé par cet État : {}";
    intro: "Your ministry’s node has deleted its copy. Destroy what you printed, saved or noted of it, too.", "Le nœud de votre ministère a supprimé sa copie. Détruisez aussi ce que vous en avez imprimé, enregistré ou noté.";
    record: "Record", "Document";
    since: "Recalled on", "Rappelé le";
    answer: "Your ministry’s answer", "Réponse de votre ministère";
    unanswered: "none yet: the copy is deleted, but not yet removed from the node’s files", "aucune pour l’instant : la copie est supprimée, mais pas encore effacée des fichiers du nœud";
    destroyed: "the copy is destroyed", "la copie est détruite";
    retained: "the copy is retained", "la copie est conservée";
    cannot_comply: "cannot comply: part of it is out of your control", "exécution impossible : une partie échappe à votre contrôle";
    why: "If part of it is out of your control: what, and why?", "Si une partie échappe à votre contrôle : laquelle, et pourquoi ?";
    write: "Say what is out of your control, and why.", "Indiquez ce qui échappe à votre contrôle, et pourquoi.";
    sentence: "once a second person of your ministry has approved it, {} reads this as your answer. It cannot be undone.", "une fois approuvé par une seconde personne de votre ministère, ceci est lu comme votre réponse par cet État : {}. C’est irrévocable.";
    send: "Request approval", "Demander l’approbation";
    unknown: "unknown to this version of the console", "inconnue de cette version de la console";
} }

#[derive(Template)]
#[template(path = "recalls/show.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    /// The form for another answer.
    answer: Option<CompleteForm>,
}

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Operator {
        return Ok(Vec::new());
    }
    let (language, now) = (visit.language, Timestamp::now());
    let is_new = |recall: &ReceivedRecall| {
        is_automatic(recall.answer) && recall.receive_time.is_some_and(|at| now.duration_since(at) <= SHOWN_FOR)
    };
    let recalls = ReceivedRecall::list(visit.node(), RECALLS_MAX).await?.into_iter().filter(is_new);
    let task = |recall: ReceivedRecall| Task {
        text: fill(Words::of(language).task, &[language.member(recall.originator.as_str())]),
        to: format!("/recalls/{}", recall.id),
        note: recall.record.to_string(),
        due: None,
        banner: String::new(),
    };
    Ok(recalls.map(task).collect())
}

async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let id: RecordId = visit.parsed_id("id")?;
    let recall = ReceivedRecall::list(visit.node(), RECALLS_MAX).await?.into_iter().find(|recall| recall.id == id);
    let recall = recall.ok_or(Problem::Missing)?;
    let originator = language.member(recall.originator.as_str());
    let can_answer = visit.person.role == Role::Operator && is_automatic(recall.answer);
    let page = One {
        words,
        about: vec![
            Fact::new(words.record, recall.record.to_string()),
            Fact::new(words.since, language.time(recall.receive_time)),
            Fact::new(words.answer, answer_in(words, recall.answer)),
        ],
        answer: can_answer.then(|| {
            let reason = visit.field("because", words.why).rows(4).into();
            let confirm = Confirm::new(language, fill(words.sentence, &[originator]), words.send);
            CompleteForm::new(visit.form(), vec![reason], confirm)
        }),
    };
    PageContent::new(fill(words.title, &[originator]), HighestMarking::default(), &page)
}

/// Whether people have given no answer of their own.
fn is_automatic(answer: RecallAnswer) -> bool {
    match answer {
        RecallAnswer::Deleted | RecallAnswer::Destroyed => true,
        RecallAnswer::Retained | RecallAnswer::CannotComply | RecallAnswer::Unknown => false,
    }
}

fn answer_in(words: &Words, answer: RecallAnswer) -> &'static str {
    match answer {
        RecallAnswer::Deleted => words.unanswered,
        RecallAnswer::Destroyed => words.destroyed,
        RecallAnswer::Retained => words.retained,
        RecallAnswer::CannotComply => words.cannot_comply,
        RecallAnswer::Unknown => words.unknown,
    }
}

async fn send(visit: &Visit) -> Result<Done, Problem> {
    let reason = visit.typed("because").to_owned();
    if reason.is_empty() {
        return Err(Problem::field("because", Words::of(visit.language).write));
    }
    let recall: RecordId = visit.parsed_id("id")?;
    let approval = ReceivedRecall::cannot_comply(visit.node(), recall, reason).await?;
    // There is no signed command for this.
    signatures::deferred(visit, format!("/recalls/{recall}"), approval, |_| false).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::language::Language;

    #[test]
    fn a_recall_without_an_answer_says_so_and_people_can_answer_it() {
        let answer = RecallAnswer::from_word("deleted");
        assert!(answer_in(Words::of(Language::English), answer).starts_with("none yet"));
        assert!(is_automatic(answer));
    }

    #[test]
    fn an_answer_of_a_newer_node_is_not_shown_as_a_known_one() {
        let answer = RecallAnswer::from_word("archived");
        assert!(answer_in(Words::of(Language::French), answer).starts_with("inconnue"));
        assert!(!is_automatic(answer));
    }
}
