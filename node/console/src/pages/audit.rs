//! The access log: prepared questions, and tables with the answers.

mod answer;
mod check;
mod figure;
mod period;
mod progress;
mod proof;
mod question;
mod readers;
mod records;
mod report;
mod reports;
mod rows;
#[cfg(test)]
mod terms_tests;
mod unverified;

use askama::Template;
use comity_client::audit_report::last_sign_off;
use comity_core::messages::rpc::Rpc;

use self::question::Kind;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// The call that reads the answers.
const READ: &str = "AuditService/WatchAccessRecords";

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/audit",
        call: Rpc::named("AuditService/GetAccessCheckpoint"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/audit/check",
        call: Rpc::named("AuditService/ReadAccessLeaves"),
        in_navigation: None,
        show: |context| Box::pin(check::show(context)),
        send: None,
    },
    Page {
        path: "/audit/report",
        call: Rpc::named("AuditService/SignOffReview"),
        in_navigation: None,
        show: |context| Box::pin(report::show(context)),
        send: Some(|context| Box::pin(report::send(context))),
    },
    Page {
        path: "/audit/report/period",
        call: Rpc::named("AuditService/SignOffReview"),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Report)),
        send: Some(|context| Box::pin(question::send(context, Kind::Report))),
    },
    Page {
        path: figure::PATH,
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Figure)),
        send: None,
    },
    Page {
        path: "/audit/records",
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(records::show(context)),
        send: Some(|context| Box::pin(question::send(context, Kind::Records))),
    },
    Page {
        path: "/audit/record",
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Record)),
        send: Some(|context| Box::pin(question::send(context, Kind::Record))),
    },
    Page {
        path: "/audit/readers/{id}",
        call: Rpc::named("AuditService/LogReadersReport"),
        in_navigation: None,
        show: |context| Box::pin(reports::show(context)),
        send: Some(|context| Box::pin(reports::send(context))),
    },
    Page {
        path: "/audit/person",
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Person)),
        send: Some(|context| Box::pin(question::send(context, Kind::Person))),
    },
    Page {
        path: "/audit/partner",
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Partner)),
        send: Some(|context| Box::pin(question::send(context, Kind::Partner))),
    },
    Page {
        path: "/audit/refused",
        call: Rpc::named(READ),
        in_navigation: None,
        show: |context| Box::pin(answer::show(context, Kind::Refused)),
        send: Some(|context| Box::pin(question::send(context, Kind::Refused))),
    },
];

texts! { struct Words {
    title: "Access log", "Journal des accès";
    intro: "Your ministry’s node logs every access before it answers, including your own searches.", "Le nœud de votre ministère consigne chaque accès avant de répondre, y compris vos propres recherches.";
    review: "Periodic review", "Revue périodique";
    review_intro: "The report checks the whole log, and sums up what has happened since the last review. You can print \
        it and sign it off.",
        "Le rapport contrôle l’ensemble du journal et résume ce qui s’est passé depuis la dernière revue. Vous pouvez \
        l’imprimer et le viser.";
    reviewed: "The log has been reviewed up to {}.", "Le journal a été revu jusqu’au {}.";
    report: "Open the report", "Ouvrir le rapport";
    other_period: "Choose another period", "Choisir une autre période";
    questions: "Search the log", "Rechercher dans le journal";
    proof: "Integrity of the log", "Intégrité du journal";
    whole: "If an entry is changed or removed, the log no longer matches the checkpoint that other states have \
        countersigned. Checking every entry can take up to two minutes.", "Si une entrée est modifiée ou supprimée, \
        le journal ne correspond plus au point de contrôle contresigné par les autres États. Le contrôle de toutes \
        les entrées peut prendre jusqu’à deux minutes.";
    check: "Check the whole log", "Contrôler l’ensemble du journal";
} }

#[derive(Template)]
#[template(path = "audit/list.html")]
struct List {
    words: &'static Words,
    /// Up to when the log is signed off.
    reviewed: Option<String>,
    questions: Vec<Cell>,
    proof: Vec<Fact>,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let proof = proof::of_log(context).await?;
    let questions = Kind::OFFERED.map(|kind| question_link(context.language, kind));
    let until = last_sign_off(context.node()).await?.map(|last| last.review.until.to_jiff());
    let reviewed = until.map(|until| fill(words.reviewed, &[&context.language.time(Some(until))]));
    let page = List { words, reviewed, questions: questions.into(), proof };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

fn question_link(language: Language, kind: Kind) -> Cell {
    Cell::link(kind.title(language), kind.path())
}
