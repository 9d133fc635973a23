//! Ballots that were tabled together: one row in the list, one task, and a page with all of them.

use askama::Template;
use comity_client::answer::Ballot;
use comity_core::Role;

use super::open::{groups, open_ballots};
use super::read::read;
use super::{position, row};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::pages::subject::Task;
use crate::parts::{Cell, NextPage, Table, Tone};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Ballots that were tabled together", "Scrutins déposés ensemble";
    count: "{} ballots that were tabled together", "{} scrutins déposés ensemble";
    task: "Your ministry has not answered {} ballots that were tabled together", "Votre ministère n’a pas encore répondu à {} scrutins déposés ensemble";
    names: "proposed by {}: {}", "proposés par {} : {}";
    each: "Each is decided on its own.", "Chacun fait l’objet d’une décision distincte.";
    first_due: "Each is decided on its own. The first deadline is {}.", "Chacun fait l’objet d’une décision distincte. La première échéance est le {}.";
    held: "On hold: {}", "Mis en attente : {}";
    unanswered: "not answered yet: {}", "encore sans réponse : {}";
    answered: "nothing to answer", "aucune réponse attendue";
    caption: "Open ballots ({}), first those that your ministry has not answered", "Scrutins ouverts ({}), d’abord ceux auxquels votre ministère n’a pas répondu";
    intro: "Proposed by {}, at about the same time. Each is decided on its own.", "Proposés par {}, à peu près au même moment. Chacun fait l’objet d’une décision distincte.";
    commands: "In a terminal, you can answer all open designations and amendments of this state at once, also those that it tabled at another time. For example:", "Dans un terminal, vous pouvez répondre en une fois à toutes les désignations et modifications ouvertes de cet État, y compris celles qu’il a déposées à un autre moment. Par exemple :";
} }

/// How many names stand for a group.
const NAMES_SHOWN: usize = 3;

fn address(ballot: &Ballot) -> String {
    format!("/ballots/{}/together", ballot.id)
}

fn note<'a>(language: Language, first: &Ballot, all: impl Iterator<Item = &'a Ballot>) -> String {
    let mut names: Vec<&str> = all.map(|ballot| ballot.subject.as_str()).take(NAMES_SHOWN + 1).collect();
    if let Some(more) = names.get_mut(NAMES_SHOWN) {
        *more = "…";
    }
    fill(Words::of(language).names, &[language.member(first.proposer.as_str()), &names.join("; ")])
}

/// The row of a group in the list of open ballots.
pub(super) fn row_of(visit: &Visit, group: &[Ballot]) -> Option<Vec<Cell>> {
    let (language, words, first) = (visit.language, Words::of(visit.language), group.first()?);
    if group.len() == 1 {
        return Some(row::of(visit, first));
    }
    let next = match group.iter().filter_map(|ballot| ballot.due_time).min() {
        Some(due) => fill(words.first_due, &[&language.end(Some(due))]),
        None => words.each.to_owned(),
    };
    let is_held = |ballot: &&Ballot| ballot.silence.as_ref().is_some_and(|it| it.active_holds().next().is_some());
    let held = match group.iter().filter(is_held).count() {
        0 => String::new(),
        count => fill(words.held, &[&count.to_string()]),
    };
    let own = match group.iter().filter_map(|ballot| position::task(visit, ballot)).count() {
        0 => Cell::tag(words.answered, Tone::Calm),
        count => Cell::tag(fill(words.unanswered, &[&count.to_string()]), Tone::Waiting),
    };
    let link = Cell::link(fill(words.count, &[&group.len().to_string()]), address(first));
    Some(vec![link.note(note(language, first, group.iter())), Cell::from(next).note(held), own])
}

/// One task for the ballots of a group that have one.
pub(super) fn task(language: Language, mut tasks: Vec<(&Ballot, Task)>) -> Option<Task> {
    let [(first, _), _, ..] = tasks.as_slice() else { return tasks.pop().map(|(_, task)| task) };
    Some(Task {
        text: fill(Words::of(language).task, &[&tasks.len().to_string()]),
        to: address(first),
        note: note(language, first, tasks.iter().map(|(ballot, _)| *ballot)),
        due: tasks.iter().filter_map(|(_, task)| task.due).min(),
        banner: String::new(),
    })
}

#[derive(Template)]
#[template(path = "ballots/together.html")]
struct Together {
    words: &'static Words,
    intro: String,
    /// The command that answers them all. Empty if there is nothing that this person could answer.
    command: String,
    ballots: Table,
    pages: NextPage,
}

/// The open ballots that were tabled together with the one in the address, which may be closed.
pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words, shared) =
        (visit.language, Words::of(visit.language), super::words::Words::of(visit.language));
    let (named, _) = read(visit).await?;
    let (id, proposer) = (named.id, named.proposer);
    let (mut ballots, _) = open_ballots(visit, "").await?;
    if ballots.iter().all(|ballot| ballot.id != id) {
        ballots.push(named);
    }
    let mut group = groups(ballots).into_iter().find(|group| group.iter().any(|it| it.id == id)).unwrap_or_default();
    group.retain(Ballot::is_open);
    group.sort_by_cached_key(|ballot| (position::task(visit, ballot).is_none(), ballot.subject.clone()));
    let unanswered =
        group.first().filter(|it| visit.person.role == Role::Operator && position::task(visit, it).is_some());
    let command = unanswered.map(|ballot| match ballot.silence {
        Some(_) => format!("comity ballot acknowledge --all-open --from {proposer}"),
        None => format!("comity ballot vote --all-open yes --from {proposer}"),
    });
    let caption = fill(words.caption, &[&group.len().to_string()]);
    let (shown, pages) = visit.part_of(group);
    let rows = shown.iter().map(|ballot| row::of(visit, ballot)).collect();
    let page = Together {
        words,
        intro: fill(words.intro, &[language.member(proposer.as_str())]),
        command: command.unwrap_or_default(),
        ballots: Table::new(language, caption, &[shared.what, shared.next, shared.own], rows),
        pages,
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}
