//! The start page: the tasks of this person, the earliest deadline first, and the news.

use askama::Template;
use comity_client::answer::{NodeStatus, TaskFilter};
use comity_core::messages::rpc::Rpc;
use comity_core::messages::warning::Warning;
use futures::future::join4;

use super::news::Headlines;
use super::partners::confirm::Unconfirmed;
use super::pending_requests::PendingRequests;
use super::tasks::{self, TaskTable};
use crate::language::texts::{fill, texts};
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Table};
use crate::messages::node_warning;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/",
    call: Rpc::named("NodeService/GetNodeStatus"),
    in_navigation: Some(|language| Words::of(language).navigation),
    show: |context| Box::pin(show(context)),
    send: None,
}];

texts! { struct Words {
    navigation: "Home", "Accueil";
    title: "Your work", "Votre espace de travail";
    tasks: "Tasks", "Tâches";
    certificate: "Your certificate expires on {}, after which you will be unable to sign in. Ask your administrator for a new one now.", "Votre certificat expire le {}. Passé cette date, vous ne pourrez plus vous connecter. Demandez-en dès maintenant un nouveau à votre administrateur.";
    not_asked: "Some information could not be retrieved, so this page may be incomplete.", "Certaines informations n’ont pas pu être obtenues : cette page peut être incomplète.";
    warnings: "Warnings for your administrator", "Avertissements pour votre administrateur";
} }

#[derive(Template)]
#[template(path = "start.html")]
struct Start {
    words: &'static Words,
    tasks: TaskTable,
    asked: Table,
    news: Option<Headlines>,
    /// A warning, if the certificate of this person expires soon.
    certificate: Option<String>,
    /// Lists that could not be read, and what to do.
    problems: Vec<String>,
    /// For a policy officer: what awaits confirmation, and the link to that.
    to_confirm: Option<(String, Cell)>,
    /// Warnings of a change of the pinned keys, which are for everybody.
    pins: Vec<String>,
    warnings: Vec<String>,
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (status, news, asked, found) = join4(
        NodeStatus::get(context.node()),
        Box::pin(Headlines::latest(context)),
        Box::pin(PendingRequests::of_person(context)),
        Box::pin(tasks::read(context, &TaskFilter::default())),
    )
    .await;
    let (status, mut problems) = (status?, Vec::new());
    let asked = asked.unwrap_or_else(|problem| {
        problems.push(problem.explain(language).join(" "));
        PendingRequests::default()
    });
    let news = news.unwrap_or_else(|problem| {
        problems.push(problem.explain(language).join(" "));
        None
    });
    problems.dedup();
    let tasks = TaskTable::of(context, found.as_ref(), false).await;
    let waiting = tasks.table.rows.len();
    let marking = tasks.marking.and(&asked.marking());
    let marking = news.iter().fold(marking, |marking, news| marking.and(&news.marking));
    let asked = asked.table(context).await;
    let warnings = |about_pins: bool| {
        let all = status.warnings.iter();
        let wanted = all.filter(|it| matches!(it.message.code, Some(Warning::PinsUnconfirmed { .. })) == about_pins);
        wanted.map(|warning| node_warning::sentence(language, warning)).collect()
    };
    let unconfirmed = Unconfirmed::of(context, &status);
    let page = Start {
        words,
        tasks,
        asked,
        news,
        certificate: context
            .node()
            .ending()
            .map(|it| fill(words.certificate, &[&language.end(Some(it.ends.to_jiff()))])),
        problems,
        to_confirm: unconfirmed.link(context).map(|link| (unconfirmed.sentences.join(" "), link)),
        pins: warnings(true),
        warnings: warnings(false),
    };
    Ok(PageContent::new(words.title, marking, &page)?.waiting(waiting))
}
