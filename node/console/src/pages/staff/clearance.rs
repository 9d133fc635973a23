//! A clearance in a table and in a form, and the page for that of people without an entry.

use std::collections::BTreeSet;

use comity_core::Tier;
use comity_core::records::clearance::{Clearance, People};
use comity_core::records::marking::Compartment;

use super::table::StaffTable;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, FormPage, Item};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Default clearance", "Habilitation par défaut";
    intro: "This clearance applies to everyone who has no entry of their own.", "Cette habilitation s’applique à tous les agents qui n’ont pas de fiche.";
    tier: "Cleared up to", "Niveau d’habilitation";
    no_tier: "Select a level of clearance.", "Sélectionnez un niveau d’habilitation.";
    compartments: "Compartments (optional)", "Compartiments (facultatif)";
    compartments_hint: "Separate them with commas, for example TIGER, LION.", "Séparez-les par des virgules, par exemple TIGER, LION.";
    no_compartment: "Enter each compartment as it appears in markings, for example TIGER.", "Saisissez chaque compartiment tel qu’il figure dans les marquages, par exemple TIGER.";
} }

pub(super) fn cell(language: Language, tier: Tier, compartments: &BTreeSet<Compartment>) -> Cell {
    Cell::from(language.term("tier", tier.as_str())).note(joined(compartments))
}

fn joined(compartments: &BTreeSet<Compartment>) -> String {
    compartments.iter().map(Compartment::as_str).collect::<Vec<_>>().join(", ")
}

pub(super) fn fields(context: &RequestContext, now: Tier, compartments: &BTreeSet<Compartment>) -> [Item; 2] {
    let words = Words::of(context.language);
    let highest = context.node().row().ceiling.max(now);
    let tiers = Tier::ALL.into_iter().filter(|tier| *tier <= highest).map(|tier| {
        let choice = Choice::new(tier.as_str(), context.language.term("tier", tier.as_str()));
        if tier == now { choice.chosen() } else { choice }
    });
    [
        context.choices("tier", words.tier, tiers.collect()).into(),
        context
            .field("compartments", words.compartments)
            .hint(words.compartments_hint)
            .value(joined(compartments))
            .into(),
    ]
}

pub(super) fn read(context: &RequestContext) -> Result<Clearance, Problem> {
    let words = Words::of(context.language);
    let tier = context.typed("tier").parse().map_err(|_| Problem::field("tier", words.no_tier))?;
    let names = context.typed("compartments").split(',').map(str::trim).filter(|name| !name.is_empty());
    let compartments: Result<_, _> = names.map(|name| name.to_ascii_uppercase().parse::<Compartment>()).collect();
    Ok(Clearance {
        tier,
        compartments: compartments.map_err(|_| Problem::field("compartments", words.no_compartment))?,
    })
}

pub(super) async fn show_default(context: &RequestContext) -> Result<PageContent, Problem> {
    let (words, table) = (Words::of(context.language), StaffTable::get(context).await?);
    let items = fields(context, table.people.default.tier, &table.people.default.compartments);
    let page = FormPage { intro: words.intro.to_owned(), ask: table.form(context, items.into()) };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

pub(super) async fn send_default(context: &RequestContext) -> Result<Done, Problem> {
    let table = StaffTable::get(context).await?;
    table.request(context, &People { default: read(context)?, ..table.people.clone() }, context.path.clone()).await
}
