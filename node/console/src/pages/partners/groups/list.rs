//! The list of groups.

use askama::Template;
use comity_client::answer::Policy;
use comity_core::Role;
use futures::try_join;

use super::group;
use crate::approvals::act::party_names;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::partners::policy::partners_breadcrumb;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "A group lets you set one sharing policy for several partners. Membership alone gives no access, and partners cannot see your groups.", "Un groupe permet de définir une même politique de partage pour plusieurs partenaires. L’appartenance à un groupe ne donne par elle-même aucun accès, et les partenaires ne voient pas vos groupes.";
    create: "Create a group", "Créer un groupe";
    caption: "Groups", "Groupes";
    group: "Group", "Groupe";
    all: "All other voting members", "Tous les autres membres votants";
    count: "Active partners", "Partenaires actifs";
    policy: "Policy", "Politique";
    status: "Status", "Statut";
    undecided: "Decision needed", "Décision requise";
    applied: "Policy applied", "Politique appliquée";
    none: "No policy", "Aucune politique";
} }

#[derive(Template)]
#[template(path = "partners/groups.html")]
struct List {
    words: &'static Words,
    is_officer: bool,
    listing: Listing,
}

pub(in crate::pages::partners) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (in_force, groups) = try_join!(Policy::in_force_with_texts(context.node()), group::all(context.node()))?;
    let rows = groups.iter().map(|group| {
        let members = if group.name.is_all() { words.all.to_owned() } else { party_names(language, &group.parties) };
        let status = match group.policy_sha256 {
            None => Cell::tag(words.none, Tone::Neutral),
            Some(_) if group.undecided.is_empty() => Cell::tag(words.applied, Tone::Calm),
            Some(_) => Cell::tag(words.undecided, Tone::Waiting),
        };
        vec![
            Cell::link(context.language.group(&group.name), group::address(&group.name)).note(members),
            group.parties.len().to_string().into(),
            status,
            group::policy_in_words(language, group, &in_force).into(),
        ]
    });
    let table =
        Table::new(language, words.caption, &[words.group, words.count, words.status, words.policy], rows.collect());
    let page = List { words, is_officer: context.person.role == Role::Policy, listing: context.listing(table) };
    Ok(PageContent::new(group::title(language), HighestMarking::default(), &page)?
        .breadcrumbs(vec![partners_breadcrumb(language)]))
}
