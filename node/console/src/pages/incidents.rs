//! Incidents: recording, editing, listing and sharing them.

mod edit;
mod form;
mod show;

use askama::Template;
use comity_client::answer::{Record, RecordFilter};
use comity_core::messages::rpc::Rpc;
use comity_core::records::document::Incident;
use comity_core::{RecordKind, Role};

use super::editor::step::Draft as _;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "An incident records an attack: when and where it happened, the agent used, and who has been found responsible. It can be shared with partners and cited in proposals.", "Une fiche d’incident décrit une attaque : sa date, son lieu, l’agent employé et les responsabilités établies. Elle peut être partagée avec des partenaires et citée dans des propositions.";
    new: "Report an incident", "Signaler un incident";
    all: "Incidents recorded by your ministry or shared by partners", "Incidents enregistrés par votre ministère ou partagés par des partenaires";
    newest: "Only the {} most recent incidents are listed.", "Seuls les {} incidents les plus récents sont affichés.";
    incident: "Incident", "Incident";
    status: "Status", "Statut";
    originator: "Originator", "Émetteur";
    changed: "Last updated", "Dernière mise à jour";
} }

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/incidents",
        call: Rpc::named("RecordService/ListRecords"),
        in_navigation: Some(Incident::list_title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/incidents/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |context| Box::pin(async { edit::show_new(context) }),
        send: Some(|context| Box::pin(edit::create(context))),
    },
    Page {
        path: "/incidents/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(show::send(context))),
    },
    Page {
        path: "/incidents/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |context| Box::pin(edit::show(context)),
        send: Some(|context| Box::pin(edit::replace(context))),
    },
];

const LISTED_MAX: usize = 2_000;

#[derive(Template)]
#[template(path = "incidents/list.html")]
struct List {
    words: &'static Words,
    can_report: bool,
    more: String,
    listing: Listing,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (records, has_more) =
        Record::list(context.node(), &RecordFilter::of_kind(RecordKind::Incident), LISTED_MAX).await?;
    let rows = records.iter().map(|record| {
        vec![
            Cell::link(show::title(language, record), format!("/incidents/{}", record.id)).note(&record.banner),
            show::status(language, record),
            language.member(record.originator.as_str()).into(),
            language.time(record.update_time).into(),
        ]
    });
    let table = Table::new(
        language,
        words.all,
        &[words.incident, words.status, words.originator, words.changed],
        rows.collect(),
    );
    let page = List {
        words,
        can_report: context.person.role == Role::Operator,
        more: if has_more { fill(words.newest, &[&LISTED_MAX.to_string()]) } else { String::new() },
        listing: context.listing(table),
    };
    PageContent::new(
        Incident::list_title(language),
        HighestMarking::of(records.iter().map(|record| record.banner.as_str())),
        &page,
    )
}
