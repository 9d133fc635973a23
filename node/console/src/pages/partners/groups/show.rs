//! One group: its policy, and whether each member has it.

use askama::Template;
use comity_client::answer::Policy;
use comity_core::members::party_group::PartyGroup;
use comity_core::{MemberId, Role};

use super::group;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::partners::policy::InForce;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Group {}", "Groupe {}";
    all: "This group always consists of all other voting members.", "Ce groupe réunit toujours tous les autres membres votants.";
    undecided: "The group’s policy has not been extended {}. A policy officer needs to decide whether it should be.", "La politique du groupe n’a pas été étendue {}. Il appartient à un responsable des politiques de partage d’en décider.";
    decide: "Make a decision", "Prendre une décision";
    change: "Set the group’s policy", "Définir la politique du groupe";
    edit: "Change the members", "Modifier les membres";
    delete: "Delete the group", "Supprimer le groupe";
    members: "Members", "Membres";
    partner: "Partner", "Partenaire";
    status: "Status", "Statut";
    access: "Current access", "Accès actuel";
    has_policy: "Group’s policy", "Politique du groupe";
    other_policy: "Other policy", "Autre politique";
    no_policy: "No policy", "Aucune politique";
    to_decide: "Decision needed", "Décision requise";
    suspended: "Suspended", "Suspendu";
    suspended_note: "It gets nothing until its readmission. A new policy for the group replaces its own.",
        "Il ne reçoit rien jusqu’à sa réadmission. Une nouvelle politique du groupe remplace la sienne.";
    outside: "Not in the coalition", "Hors de la coalition";
} }

#[derive(Template)]
#[template(path = "partners/group.html")]
struct GroupPage {
    words: &'static Words,
    sentence: String,
    address: String,
    is_officer: bool,
    is_all: bool,
    /// Empty if no decision is needed.
    undecided: String,
    members: Listing,
}

pub(in crate::pages::partners) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let in_force = Policy::in_force_with_texts(context.node()).await?;
    let group = group::of(context).await?;
    let undecided = match group.undecided.as_slice() {
        [] => String::new(),
        parties => fill(words.undecided, &[&language.to_states(parties.iter().map(MemberId::as_str))]),
    };
    let page = GroupPage {
        words,
        sentence: group::policy_in_words(language, &group, &in_force),
        address: group::address(&group.name),
        is_officer: context.person.role == Role::Policy,
        is_all: group.name.is_all(),
        undecided,
        members: context.listing(members(language, &group, &in_force)),
    };
    PageContent::new(fill(words.title, &[&context.language.group(&group.name)]), HighestMarking::default(), &page)?
        .breadcrumbs(group::breadcrumbs(language, None))
        .with_undecided_policies(context, &group.parties)
        .await
}

fn members(language: Language, group: &PartyGroup, in_force: &[Policy]) -> Table {
    let words = Words::of(language);
    let name = |party: &MemberId| language.member(party.as_str()).to_owned();
    let active = group.parties.iter().map(|party| {
        let policy = in_force.iter().find(|policy| policy.party == *party);
        let status = match policy {
            _ if group.undecided.contains(party) => Cell::tag(words.to_decide, Tone::Waiting),
            Some(policy) if group::is_policy_of(group, policy) => Cell::tag(words.has_policy, Tone::Calm),
            Some(_) => Cell::tag(words.other_policy, Tone::Active),
            None => Cell::tag(words.no_policy, Tone::Neutral),
        };
        let access = InForce::of(policy).in_words(language, Some(*party));
        vec![Cell::link(name(party), format!("/partners/{party}")), status, access.into()]
    });
    let suspended = group
        .suspended
        .iter()
        .map(|party| vec![name(party).into(), Cell::tag(words.suspended, Tone::Alarm), words.suspended_note.into()]);
    let outside = group
        .outside
        .iter()
        .map(|party| vec![name(party).into(), Cell::tag(words.outside, Tone::Neutral), Cell::default()]);
    let rows = active.chain(suspended).chain(outside).collect();
    Table::new(language, words.members, &[words.partner, words.status, words.access], rows)
}
