//! Ballots that were tabled together: one row in the list, and a page with all of them.

use askama::Template;
use comity_client::answer::Ballot;
use comity_core::Role;
use comity_core::list::tabled_together::BallotClass;

use super::open::{groups, open_ballots};
use super::read::read;
use super::{position, row};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Ballots tabled together", "Scrutins déposés ensemble";
    count: "{} ballots tabled together", "{} scrutins déposés ensemble";
    names: "Tabled by {}: {}", "Déposés par {} : {}";
    each: "Each is decided separately.", "Chacun fait l’objet d’une décision distincte.";
    first_due: "Each is decided separately. The first deadline is {}.", "Chacun fait l’objet d’une décision distincte. La première échéance est fixée au {}.";
    held: "On hold: {}", "Mis en attente : {}";
    unanswered: "Awaiting your answer: {}", "En attente de votre réponse : {}";
    answered: "No answer due", "Aucune réponse attendue";
    caption: "Open ballots, unanswered first", "Scrutins ouverts, en commençant par ceux qui attendent votre réponse";
    intro: "These ballots were tabled by {} at about the same time. Each is decided separately.", "Ces scrutins ont été déposés par {} à peu près au même moment. Chacun fait l’objet d’une décision distincte.";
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
    fill(Words::of(language).names, &[&language.the(first.proposer.as_str()), &names.join("; ")])
}

/// The row of a group in the list of open ballots.
pub(super) fn row_of(context: &RequestContext, group: &[Ballot]) -> Option<Vec<Cell>> {
    let (language, words, first) = (context.language, Words::of(context.language), group.first()?);
    if group.len() == 1 {
        return Some(row::of(context, first));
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
    let own = match group.iter().filter(|ballot| position::is_unanswered(context, ballot)).count() {
        0 => Cell::tag(words.answered, Tone::Neutral),
        count => Cell::tag(fill(words.unanswered, &[&count.to_string()]), Tone::Waiting),
    };
    let link = Cell::link(fill(words.count, &[&group.len().to_string()]), address(first));
    let status = position::status(language, group.iter().find(|ballot| !is_held(ballot)).unwrap_or(first));
    Some(vec![
        link.note(note(language, first, group.iter())),
        status,
        Cell::from(next).note(held).sorted_by(row::urgency(first)),
        own,
        language.time(first.table_time).into(),
    ])
}

/// Whether it is of this class, and waits for this person's answer.
pub(super) fn can_answer_in_set(context: &RequestContext, ballot: &Ballot, class: BallotClass) -> bool {
    context.person.role == Role::Operator
        && ballot.is_open()
        && ballot.class() == Some(class)
        && position::is_unanswered(context, ballot)
}

#[derive(Template)]
#[template(path = "ballots/together.html")]
struct Together {
    intro: String,
    /// Leads to the page that answers several.
    answer_many: Option<Cell>,
    ballots: Listing,
}

/// The open ballots that were tabled together with the one in the address, which may be closed.
pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, shared) =
        (context.language, Words::of(context.language), super::words::Words::of(context.language));
    let (named, _) = read(context).await?;
    let (id, proposer, class) = (named.id, named.proposer, named.class().unwrap_or(BallotClass::Listings));
    let path = if class == BallotClass::Delistings { "/sets/delisting-votes" } else { "/sets/votes" };
    let (mut ballots, _) = open_ballots(context, "").await?;
    if ballots.iter().all(|ballot| ballot.id != id) {
        ballots.push(named);
    }
    let mut group = groups(ballots).into_iter().find(|group| group.iter().any(|it| it.id == id)).unwrap_or_default();
    group.retain(Ballot::is_open);
    group.sort_by_cached_key(|ballot| (!position::is_unanswered(context, ballot), ballot.subject.clone()));
    let can_answer = group.iter().any(|ballot| can_answer_in_set(context, ballot, class));
    let rows = group.iter().map(|ballot| row::of(context, ballot)).collect();
    let page = Together {
        intro: fill(words.intro, &[&language.the(proposer.as_str())]),
        answer_many: can_answer.then(|| Cell::button(shared.answer_many, format!("{path}?from={proposer}"))),
        ballots: context.listing(Table::new(language, words.caption, &row::columns(language), rows)),
    };
    PageContent::new(words.title, HighestMarking::of_ballots(&group), &page)
}
