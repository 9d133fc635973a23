//! The form that ticks off what was done outside comity, or takes ticks back.

use comity_client::answer::{Task, TaskFilter, Tasks};
use comity_core::messages::task::Tick;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::Done;
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Form};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    printouts: "I have destroyed them", "Je les ai détruites";
    applicant: "The applicant has been told", "Le demandeur a été informé";
    measure: "Our state keeps the measure", "Notre État maintient la mesure";
    authority: "The authority has been told", "L’autorité a été informée";
    court: "The court has been told", "La juridiction a été informée";
    kept: "They may keep them", "Il peut les conserver";
    paused: "Leave it paused", "Laisser en pause";
    share_kept: "Keep the share", "Maintenir le partage";
    not_erased: "Keep the record", "Conserver le document";
    late_request_kept: "Let it stand", "Ne rien y changer";
    recall_followed_up: "It has been followed up", "La suite a été donnée";
    no_reply: "No reply is needed", "Aucune réponse n’est nécessaire";
    noted: "It has been noted", "Nous en avons pris note";
    evidence_read: "It has been read", "Elle a été lue";
    no_opinion: "We give no opinion", "Nous ne donnons pas d’avis";
    considered: "They have been considered", "Elles ont été examinées";
    no_measure: "Our state takes no measure", "Notre État ne prend pas de mesure";
    links_kept: "Leave the links as they are", "Laisser les liens en l’état";
    left_shared: "Leave it with partners", "Le laisser aux partenaires";
    selection: "Your selection", "Votre sélection";
    all: "All {} on this page", "Les {} tâches de cette page";
    none: "Tick at least one task.", "Cochez au moins une tâche.";
    own: "the selected tasks end for you. Your colleagues tick off their own. Your name and the time are recorded.",
        "les tâches cochées prennent fin pour vous, mais pas pour vos collègues. Votre nom et l’heure sont consignés.";
    shared: "the selected tasks end for your whole ministry. Your name and the time are recorded.",
        "les tâches cochées prennent fin pour tout votre ministère. Votre nom et l’heure sont consignés.";
    undo_sentence: "the selected tasks are open again. Your name and the time are recorded.",
        "les tâches cochées sont rouvertes. Votre nom et l’heure sont consignés.";
    undo: "Reopen the tasks", "Rouvrir les tâches";
    ticked: "Tasks ticked off: {}.", "Tâches marquées comme faites : {}.";
    undone: "Tasks reopened: {}.", "Tâches rouvertes : {}.";
    by: "Ticked off by {} on {}", "Marquée comme faite par {} le {}";
} }

/// The name of the checkboxes.
pub(super) const IDS: &str = "ids";
/// The name after `?` that asks for the tasks that were ticked off.
pub(super) const TICKED: &str = "ticked";

fn label(language: Language, tick: Tick) -> &'static str {
    let words = Words::of(language);
    match tick {
        Tick::PrintoutsDestroyed => words.printouts,
        Tick::ApplicantTold => words.applicant,
        Tick::AuthorityTold => words.authority,
        Tick::MeasureKept => words.measure,
        Tick::CourtTold => words.court,
        Tick::RecordsKept => words.kept,
        Tick::LeftPaused => words.paused,
        Tick::ShareKept => words.share_kept,
        Tick::NotErased => words.not_erased,
        Tick::RecallFollowedUp => words.recall_followed_up,
        Tick::NoReplyNeeded => words.no_reply,
        Tick::ChangeNoted => words.noted,
        Tick::EvidenceRead => words.evidence_read,
        Tick::NoOpinion => words.no_opinion,
        Tick::ConcernConsidered => words.considered,
        Tick::NoMeasure => words.no_measure,
        Tick::LinksKept => words.links_kept,
        Tick::LeftShared => words.left_shared,
        Tick::LateRequestKept => words.late_request_kept,
    }
}

/// The button that leads to the form: for the task about an id, or without one for all of its kind.
pub(super) fn button(language: Language, tick: Tick, about: Option<&str>) -> Cell {
    let values = [("kind", tick.task_word())].into_iter().chain(about.map(|id| ("about", id)));
    Cell::button(label(language, tick), address("/tasks", values))
}

/// The button for the task about an id, while the visitor has that task.
pub(in crate::pages) async fn offer(
    context: &RequestContext,
    tick: Tick,
    about: String,
) -> Result<Option<Cell>, Problem> {
    let filter = TaskFilter { kind: tick.task_word().to_owned(), about: vec![about.clone()], ..TaskFilter::default() };
    let found = Tasks::list(context.node(), &filter, 1, "").await?;
    Ok(found.tasks.iter().any(|it| it.tick().is_some()).then(|| button(context.language, tick, Some(&about))))
}

/// Who ticked off the task about an id and when, if somebody has.
pub(in crate::pages) async fn ticked_by(
    context: &RequestContext,
    tick: Tick,
    about: String,
) -> Result<Option<String>, Problem> {
    let kind = tick.task_word().to_owned();
    let filter = TaskFilter { kind, about: vec![about], ticked: true, ..TaskFilter::default() };
    Ok(Tasks::list(context.node(), &filter, 1, "").await?.tasks.first().and_then(|task| by_whom(context, task)))
}

/// Who ticked a task off and when, if somebody has.
pub(super) fn by_whom(context: &RequestContext, task: &Task) -> Option<String> {
    let by = context.colleague(&task.ticked_by.as_ref()?.to_string());
    Some(fill(Words::of(context.language).by, &[&by, &context.language.time(task.tick_time)]))
}

/// `tasks` are of one kind. `None` if none of them can be ticked off.
pub(super) fn form(context: &RequestContext, tasks: &[Task]) -> Option<CompleteForm> {
    let (language, words) = (context.language, Words::of(context.language));
    let tick = tasks.iter().find_map(Task::tick)?;
    let ids: Vec<&str> = tasks.iter().filter(|task| task.tick().is_some()).map(|task| task.tick_id.as_str()).collect();
    let all = Choice::new(ids.join(","), fill(words.all, &[&ids.len().to_string()]));
    let items = (ids.len() > 1).then(|| context.choices(IDS, words.selection, vec![all]).many().into());
    let undo = !context.query_value(TICKED).is_empty();
    let confirm = match undo {
        true => Confirm::new(language, words.undo_sentence, words.undo),
        false => {
            Confirm::new(language, if tick.is_personal() { words.own } else { words.shared }, label(language, tick))
        }
    };
    // After an error, the page has the same tasks.
    let form = Form { action: address(&context.path, context.query.iter()), ..context.form() };
    let form = CompleteForm::new(form, items.into_iter().collect(), confirm);
    Some(form.hidden("tick", tick.as_str()).hidden("undo", if undo { "yes" } else { "" }))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let mut ids: Vec<String> = context.typed.all(IDS).flat_map(|ids| ids.split(',')).map(str::to_owned).collect();
    ids.sort();
    ids.dedup();
    let tick = context.typed("tick").parse::<Tick>().ok().filter(|_| !ids.is_empty());
    let (tick, undo) = (tick.ok_or_else(|| Problem::field(IDS, words.none))?, !context.typed("undo").is_empty());
    let count = ids.len().to_string();
    Tasks::tick(context.node(), tick, ids, undo).await?;
    Ok(Done::new("/", fill(if undo { words.undone } else { words.ticked }, &[&count])))
}
