//! The tasks about proposals: drafts to finish, and partners' questions to answer.

use comity_client::answer::{DelistingRequest, Record, RecordFilter, RecordState, Titles};
use comity_core::document::{Stance, Title};
use comity_core::{MemberId, RecordKind, Role};
use futures::try_join;

use super::gaps;
use crate::language::Language;
use crate::pages::subject::Task;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    finish: "Finish this draft, then share or table it: {}", "Terminer ce projet, puis le partager ou le déposer : {}";
    more_drafts: "View your ministry’s other drafts", "Voir les autres projets de votre ministère";
    answer: "Answer {} on the proposal “{}”", "Répondre {} au sujet de la proposition « {} »";
} }

/// How many drafts the start page shows.
const DRAFTS_MAX: usize = 10;
/// How many opinions are searched for questions, and how many questions the start page shows.
const OPINIONS_MAX: usize = 1_000;
const QUESTIONS_MAX: usize = 20;

pub(super) async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Operator {
        return Ok(Vec::new());
    }
    let (mut tasks, drafts, gaps) = try_join!(questions(visit), drafts(visit), gaps::waiting(visit))?;
    tasks.extend(drafts);
    tasks.extend(gaps);
    Ok(tasks)
}

async fn drafts(visit: &Visit) -> Result<Vec<Task>, Problem> {
    let words = Words::of(visit.language);
    let filter = RecordFilter { state: Some(RecordState::Draft), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (drafts, has_more) = Record::list(visit.node(), &filter, DRAFTS_MAX).await?;
    let more = (has_more && drafts.len() == DRAFTS_MAX).then(|| Task {
        text: words.more_drafts.to_owned(),
        to: "/proposals".to_owned(),
        note: String::new(),
        due: None,
        banner: String::new(),
    });
    let tasks = drafts.into_iter().map(|draft| Task {
        text: fill(words.finish, &[&visit.language.record_title(&draft)]),
        to: format!("/proposals/{}", draft.id),
        note: visit.colleague(&draft.author),
        due: None,
        banner: draft.banner,
    });
    Ok(tasks.chain(more).collect())
}

/// Partners' questions that `own` has not answered since. An answer counts once the partner that asked can see it.
pub(in crate::pages) fn unanswered(opinions: &[Record], own: MemberId) -> Vec<&Record> {
    let is_answer = |it: &&Record| it.originator == own && matches!(it.title.code, Some(Title::Opinion { .. }));
    let answers: Vec<&Record> = opinions.iter().filter(is_answer).collect();
    let is_answered = |question: &Record| {
        let mut later =
            answers.iter().filter(|it| it.about == question.about && it.write_time() > question.write_time());
        later.any(|answer| {
            answer.all_shares.iter().any(|share| share.party == question.originator && !share.sees_nothing)
        })
    };
    let is_question = |it: &&Record| {
        it.originator != own && matches!(it.title.code, Some(Title::Opinion { stance: Stance::Question, .. }))
    };
    opinions.iter().filter(is_question).filter(|question| !is_answered(question)).collect()
}

/// One task for each own proposal with an unanswered question.
async fn questions(visit: &Visit) -> Result<Vec<Task>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (opinions, _) = Record::list(visit.node(), &RecordFilter::of_kind(RecordKind::Opinion), OPINIONS_MAX).await?;
    let mut open = unanswered(&opinions, visit.person.member);
    if !open.is_empty() && visit.node().row().voting {
        // A released node lists delisting requests as questions. They have tasks of their own.
        let requests = DelistingRequest::all(visit.node()).await?;
        open.retain(|question| requests.iter().all(|request| request.id != question.id));
    }
    let proposals: Vec<_> = open.iter().filter_map(|question| question.about).collect();
    let titles = Titles::get(visit.node(), proposals).await?;
    let mut tasks: Vec<Task> = Vec::new();
    for question in open {
        let Some(about) = question.about else { continue };
        let (title, banner) = match titles.of(about) {
            Some(held) => (language.title(&held.title), held.banner.clone()),
            None if titles.is_unsupported => (about.to_string(), question.banner.clone()),
            // It was withdrawn or recalled, or this person may not see it.
            None => continue,
        };
        let to = format!("/proposals/{about}#questions");
        if tasks.len() < QUESTIONS_MAX && tasks.iter().all(|task| task.to != to) {
            let asker = match language {
                Language::English => language.the(question.originator.as_str()),
                Language::French => language.to_state(question.originator.as_str()),
            };
            let (text, note) = (fill(words.answer, &[&asker, &title]), language.time(question.update_time));
            tasks.push(Task { text, to, note, due: None, banner });
        }
    }
    Ok(tasks)
}
