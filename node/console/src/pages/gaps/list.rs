//! All gaps: first counted by their kind and their next step, then one by one.

use std::collections::BTreeMap;

use askama::Template;
use comity_client::GapStep;
use comity_client::answer::ScopeVersion;
use comity_core::Role;

use super::found::{self, KIND};
use super::{actions, describe, dismissed, measures};
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Search};
use crate::messages::problem::Problem;
use crate::pages::list_work::{GAPS_PATH, Sections, neighbours};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "A gap is a difference between the agreed list and the official lists that your ministry has imported. \
        Close it, or dismiss it with a reason.",
        "Une lacune est un écart entre la liste commune et les listes officielles importées par votre ministère. \
        Comblez-la, ou classez-la sans suite en indiquant le motif.";
    no_lists: "No official list has been imported, so there is nothing to compare the agreed list with.",
        "Aucune liste officielle n’a été importée : la liste commune ne peut donc être comparée à aucune autre.";
    no_scope: "No scope has been defined, so it is not known who is missing from the agreed list. Only details \
        missing from existing entries can be shown.",
        "Aucun périmètre n’est défini : il est donc impossible de savoir qui manque à la liste commune. Seuls les \
        éléments manquant aux inscriptions existantes peuvent être signalés.";
    undecided: "Some matches between lists are undecided, and can hide gaps, such as a measure of your state.",
        "Certains rapprochements entre listes restent à trancher et peuvent masquer des lacunes, par exemple une \
        mesure de votre État.";
    search: "Search by name", "Rechercher par nom";
    search_hint: "All or part of any name, in any script or spelling.",
        "Tout ou partie d’un nom, quelles qu’en soient l’écriture et l’orthographe.";
    all_kinds: "Gaps of all kinds", "Lacunes de tous types";
} }

#[derive(Template)]
#[template(path = "gaps/list.html")]
struct List {
    words: &'static Words,
    neighbours: Vec<Cell>,
    /// Why the comparison is incomplete.
    lacks: Vec<&'static str>,
    groups: Vec<Group>,
    search: Search,
    listing: Listing,
}

/// The gaps with one kind and one next step.
struct Group {
    kind: &'static str,
    count: usize,
    step: Cell,
    actions: Vec<Cell>,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, filter) = (context.language, Words::of(context.language), found::requested_filter(context)?);
    let (mut gaps, steps) = found::read(context, &filter).await?;
    let scope = ScopeVersion::get(context.node(), 0).await?.scope().map_err(|_| Problem::NotMade)?;
    gaps.sort_by_key(|(_, step)| *step);
    let mut counts = BTreeMap::<(GapStep, _, &str), usize>::new();
    for (gap, step) in &gaps {
        *counts.entry((*step, gap.kind, &gap.kind_name)).or_default() += 1;
    }
    let groups = counts.into_iter().map(|((step, kind, code), count)| {
        let can_act = context.person.role == Role::Operator && kind.is_some();
        let actions = if can_act {
            actions::of_group(language, code, step, context.query_value(Search::NAME))
        } else {
            Vec::new()
        };
        Group { kind: describe::kind(language, kind), count, step: describe::step(language, step), actions }
    });
    let mut neighbours = neighbours(context);
    neighbours.push(Cell::link(measures::title(language), measures::PATH));
    neighbours.push(Cell::link(dismissed::title(language), dismissed::PATH));
    neighbours.extend((!filter.kinds.is_empty()).then(|| Cell::link(words.all_kinds, GAPS_PATH)));
    let lacks = [
        steps.lists.is_empty().then_some(words.no_lists).or(scope.include.is_empty().then_some(words.no_scope)),
        (steps.undecided.all().len() > 0).then_some(words.undecided),
    ];
    let page = List {
        words,
        neighbours,
        lacks: lacks.into_iter().flatten().collect(),
        groups: groups.collect(),
        search: context.search(words.search, words.search_hint).kept(&[(KIND, context.query_value(KIND))]),
        listing: context.listing(describe::table_by_change(context, &gaps, actions::of_equal_changes)),
    };
    PageContent::new(Sections::of(language).gaps, HighestMarking::default(), &page)
}
