//! The access log: prepared questions, and tables with the answers.

mod answer;
mod proof;
mod question;
mod rows;
#[cfg(test)]
mod terms_tests;

use askama::Template;
use comity_core::Role;

use self::question::Kind;
use super::subject::{Subject, nothing_waits};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Fact};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: nothing_waits };

const AUDITORS: &[Role] = &[Role::Auditor];
/// The call that reads the answers.
const READ: &str = "AuditService/WatchAccessRecords";

const PAGES: &[Page] = &[
    Page {
        path: "/audit",
        roles: AUDITORS,
        call: "AuditService/GetAccessCheckpoint",
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/audit/record",
        roles: AUDITORS,
        call: READ,
        in_navigation: None,
        show: |visit| Box::pin(answer::show(visit, Kind::Record)),
        send: Some(|visit| Box::pin(question::send(visit, Kind::Record))),
    },
    Page {
        path: "/audit/person",
        roles: AUDITORS,
        call: READ,
        in_navigation: None,
        show: |visit| Box::pin(answer::show(visit, Kind::Person)),
        send: Some(|visit| Box::pin(question::send(visit, Kind::Person))),
    },
    Page {
        path: "/audit/partner",
        roles: AUDITORS,
        call: READ,
        in_navigation: None,
        show: |visit| Box::pin(answer::show(visit, Kind::Partner)),
        send: Some(|visit| Box::pin(question::send(visit, Kind::Partner))),
    },
    Page {
        path: "/audit/refused",
        roles: AUDITORS,
        call: READ,
        in_navigation: None,
        show: |visit| Box::pin(answer::show(visit, Kind::Refused)),
        send: Some(|visit| Box::pin(question::send(visit, Kind::Refused))),
    },
];

texts! { struct Words {
    title: "Access log", "Journal des accès";
    intro: "Your ministry’s node writes down every access before it answers. Each of your questions is written down, too.", "Le nœud de votre ministère consigne chaque accès avant de répondre. Chacune de vos questions est consignée aussi.";
    questions: "What do you want to know?", "Que voulez-vous savoir ?";
    proof: "Has anybody changed the log?", "Le journal a-t-il été modifié ?";
    whole: "Whoever changes an earlier entry no longer has the log that those states have cosigned. To have every entry computed again on this machine, in a terminal:", "Quiconque modifie une entrée antérieure n’a plus le journal que ces États ont cosigné. Pour faire recalculer chaque entrée sur cette machine, dans un terminal :";
} }

#[derive(Template)]
#[template(path = "audit/list.html")]
struct List {
    words: &'static Words,
    questions: Vec<Cell>,
    proof: Vec<Fact>,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let words = Words::of(visit.language);
    let proof = proof::of_log(visit).await?;
    let questions = Kind::ALL.map(|kind| question_link(visit.language, kind));
    PageContent::new(words.title, HighestMarking::default(), &List { words, questions: questions.into(), proof })
}

fn question_link(language: Language, kind: Kind) -> Cell {
    Cell::link(kind.title(language), kind.path())
}
