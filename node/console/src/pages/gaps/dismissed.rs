//! The dismissed gaps, and the form that reopens one.

use comity_client::StatusCode;
use comity_client::answer::GapJudgement;
use comity_client::wire::text_or_empty;
use comity_core::Role;
use comity_core::official::gaps::GapId;

use super::describe;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, FormPage, Table};
use crate::messages::problem::Problem;
use crate::pages::list_work::{ListingsPage, gap_address, gaps_link};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Dismissed gaps", "Lacunes classées sans suite";
    intro: "These gaps are not shown or counted elsewhere. A desk officer can choose one to reopen it.",
        "Ces lacunes ne sont ni affichées ni comptées ailleurs. Un rédacteur peut en choisir une pour la rouvrir.";
    reason: "Reason", "Motif";
    when: "Dismissed on", "Date du classement";
    one: "Reopen the gap: {}", "Rouvrir la lacune : {}";
    was: "It was dismissed for this reason: {}", "Elle a été classée pour le motif suivant : {}";
    sentence: "the gap returns to your ministry’s tasks.", "la lacune revient dans les tâches de votre ministère.";
    reopen: "Reopen the gap", "Rouvrir la lacune";
    reopened: "The gap is open again.", "La lacune est rouverte.";
    gone: "The lists no longer show this gap, so there is nothing to reopen.",
        "Les listes ne font plus apparaître cette lacune : il n’y a rien à rouvrir.";
} }

pub(super) const PATH: &str = "/gaps/dismissed";

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

pub(super) async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, labels) =
        (context.language, Words::of(context.language), describe::Words::of(context.language));
    let rows = GapJudgement::dismissed(context.node()).await?.into_iter().map(|gap| {
        let to = if context.person.role == Role::Operator { format!("{PATH}/{}", gap.id) } else { String::new() };
        vec![
            Cell::link(describe::subject(language, gap.kind, &gap.subject), to).note(text_or_empty(gap.entry)),
            Cell::from(describe::kind(language, gap.kind)).note(language.in_english(&gap.what)),
            gap.reason.into(),
            Cell::from(language.time(gap.time)).note(context.colleague(&gap.author.to_string())),
        ]
    });
    let table = Table::new(language, words.title, &[labels.who, labels.what, words.reason, words.when], rows.collect());
    let page = ListingsPage::new(context, words.intro, vec![context.listing(table)]);
    PageContent::new(words.title, HighestMarking::default(), &page)
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, id) = (context.language, Words::of(context.language), context.parsed_id::<GapId>("gap")?);
    let gap =
        GapJudgement::dismissed(context.node()).await?.into_iter().find(|it| it.id == id).ok_or(Problem::Missing)?;
    let items = vec![context.field("because", words.reason).rows(3).into()];
    let ask = CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.reopen));
    let page = FormPage { intro: fill(words.was, &[&gap.reason]), ask };
    let title = fill(words.one, &[describe::subject(language, gap.kind, &gap.subject)]);
    let above = vec![gaps_link(language), (words.title.to_owned(), PATH.to_owned())];
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(above))
}

pub(super) async fn reopen(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    match GapJudgement::reopen(context.node(), context.parsed_id("gap")?, context.typed("because")).await {
        Err(error) if error.code() == Some(StatusCode::NotFound) => Err(Problem::field("because", words.gone)),
        reopened => Ok(Done::new(gap_address(&reopened?.id), words.reopened)),
    }
}
