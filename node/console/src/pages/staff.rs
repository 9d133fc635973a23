//! The table of the ministry's people: display names, clearances, certificates and the right to titles.

mod clearance;
pub(crate) mod effects;
mod person;
pub(crate) mod pins;
mod table;

use askama::Template;
use comity_core::Role;
use comity_core::messages::rpc::Rpc;
use comity_core::records::clearance::Person;

use self::table::StaffTable;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

const APPLY: &Rpc = Rpc::named("PolicyService/ApplyPeople");

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/staff",
        call: Rpc::named("PolicyService/GetPeople"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: pins::PATH,
        call: Rpc::named("PolicyService/GetPins"),
        in_navigation: None,
        show: |context| Box::pin(pins::show(context)),
        send: Some(|context| Box::pin(pins::send(context))),
    },
    Page {
        path: "/staff/person",
        call: APPLY,
        in_navigation: None,
        show: |context| Box::pin(person::show(context)),
        send: Some(|context| Box::pin(person::send(context))),
    },
    Page {
        path: "/staff/default",
        call: APPLY,
        in_navigation: None,
        show: |context| Box::pin(clearance::show_default(context)),
        send: Some(|context| Box::pin(clearance::send_default(context))),
    },
];

texts! { struct Words {
    title: "Staff", "Personnel";
    intro: "A policy officer requests each change to this table, and an approver approves it. Nobody may approve an extension of their own rights.", "Chaque modification de ce tableau est demandée par un responsable des politiques de partage, puis validée par un approbateur. Nul ne peut approuver une extension de ses propres droits.";
    add: "Add a person", "Ajouter un agent";
    people: "People with their own entry", "Agents disposant d’une fiche";
    name: "Name", "Nom";
    clearance: "Clearance", "Habilitation";
    titles: "Sees titles as an auditor", "Voit les titres en tant qu’auditeur";
    yes: "Yes", "Oui";
    no: "No", "Non";
    others: "Everyone else", "Tous les autres agents";
    change_default: "Change the default clearance", "Modifier l’habilitation par défaut";
    keys: "See the pinned keys", "Voir les clés épinglées";
    last: "Last change", "Dernière modification";
    author: "Requested by", "Demandée par";
    approver: "Approved by", "Approuvée par";
} }

#[derive(Template)]
#[template(path = "staff.html")]
struct List {
    words: &'static Words,
    may_change: bool,
    listing: Listing,
    default: Vec<Fact>,
    last_change: Vec<Fact>,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let StaffTable { people, applied } = StaffTable::get(context).await?;
    let may_change = context.person.role == Role::Policy;
    let row = |(name, person): (&String, &Person)| -> Vec<Cell> {
        let shown = person.display_name.as_ref().unwrap_or(name);
        let to = if may_change { address("/staff/person", [("name", name.as_str())]) } else { String::new() };
        vec![
            Cell::link(shown, to).note(if shown == name { "" } else { name.as_str() }),
            clearance::cell(language, person.tier, &person.compartments),
            if person.sees_titles { words.yes.into() } else { words.no.into() },
        ]
    };
    let columns = [words.name, words.clearance, words.titles];
    let listing =
        context.listing(Table::new(language, words.people, &columns, people.people.iter().map(row).collect()));
    let default =
        vec![Fact::new(words.clearance, clearance::cell(language, people.default.tier, &people.default.compartments))];
    let last_change = applied.map_or_else(Vec::new, |applied| {
        vec![
            Fact::new(words.last, language.time(applied.apply_time)),
            Fact::new(words.author, context.colleague(&applied.author.to_string())),
            Fact::new(words.approver, context.colleague(&applied.approver.to_string())),
        ]
    });
    let page = List { words, may_change, listing, default, last_change };
    PageContent::new(words.title, HighestMarking::default(), &page)?.with_undecided(context, "people").await
}
