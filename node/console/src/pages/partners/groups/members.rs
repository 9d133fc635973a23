//! The forms for creating a group and for changing its members.

use std::collections::BTreeSet;

use comity_client::answer::PartyGroups;
use comity_core::MemberId;
use comity_core::members::party_group::{GroupName, PartyGroup};

use super::group;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, FormPage, Item};
use crate::messages::problem::{FormError, Problem, invalid_field};
use crate::pages::partners::policy::ensure_officer;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    create: "Create a group", "Créer un groupe";
    edit: "Change the members of {}", "Modifier les membres de {}";
    name: "Name of the group", "Nom du groupe";
    name_hint: "For example, eu or five-eyes. Use up to 32 unaccented letters, digits and hyphens, starting with a letter.", "Par exemple, ue ou pays-nordiques. Utilisez au plus 32 lettres sans accent, chiffres et traits d’union, en commençant par une lettre.";
    members: "Members", "Membres";
    others: "States that have not joined the coalition yet", "États qui n’ont pas encore rejoint la coalition";
    others_hint: "Enter one name or code on each line, or leave blank.", "Saisissez un nom ou un code par ligne, ou laissez vide.";
    sentence: "this takes effect immediately, without approval. It gives no access and removes none: each partner keeps its current policy.", "l’enregistrement prend effet immédiatement, sans approbation. Il n’accorde ni ne retire aucun accès : chaque partenaire conserve sa politique actuelle.";
    save: "Save the group", "Enregistrer le groupe";
    saved: "The group {} has been saved. No partner’s access has changed.", "Le groupe {} a été enregistré. Les accès des partenaires sont inchangés.";
    invalid_name: "Enter a name of up to 32 unaccented letters, digits and hyphens, starting with a letter.", "Saisissez un nom d’au plus 32 lettres sans accent, chiffres et traits d’union, commençant par une lettre.";
    taken: "The group {} already exists. Enter another name.", "Le groupe {} existe déjà. Saisissez un autre nom.";
    no_members: "Select at least one partner.", "Sélectionnez au moins un partenaire.";
    unknown: "“{}” is not a recognised state. Check the spelling, or enter its two-letter code.", "« {} » n’est pas un État reconnu. Vérifiez l’orthographe ou saisissez son code à deux lettres.";
    changed: "A colleague changed the members while this page was open. They are now: {}. Check your selection, then save again.", "Un collègue a modifié les membres pendant que cette page était ouverte. Le groupe comprend désormais : {}. Vérifiez votre sélection, puis enregistrez de nouveau.";
} }

/// The field with the members that the group had when the form was made.
const BEFORE: &str = "before";

pub(in crate::pages::partners) async fn show_new(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words) = (context.language, Words::of(context.language));
    let name = context.field("name", words.name).hint(words.name_hint);
    let ask = form(context, vec![name.into()], &BTreeSet::new()).await?;
    let page = PageContent::new(words.create, HighestMarking::default(), &FormPage { intro: String::new(), ask })?;
    Ok(page.breadcrumbs(group::breadcrumbs(language, None)))
}

pub(in crate::pages::partners) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, group) = (context.language, editable(context).await?);
    let members = members_of(&group);
    let ask = form(context, Vec::new(), &members).await?.hidden(BEFORE, codes(&members));
    let title = fill(Words::of(language).edit, &[&context.language.group(&group.name)]);
    let page = PageContent::new(title, HighestMarking::default(), &FormPage { intro: String::new(), ask })?;
    Ok(page.breadcrumbs(group::breadcrumbs(language, Some(&group.name))))
}

async fn form(
    context: &RequestContext,
    mut items: Vec<Item>,
    members: &BTreeSet<MemberId>,
) -> Result<CompleteForm, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    // Members that are suspended or outside the coalition stay in the group unless somebody unticks them.
    let mut offered = roster::others(context).await?;
    offered.extend(members);
    offered.sort_by_key(|party| (language.member(party.as_str()).to_owned(), *party));
    offered.dedup();
    let choices = offered.iter().map(|party| {
        let choice = Choice::new(party.as_str(), language.member(party.as_str()));
        if members.contains(party) { choice.chosen() } else { choice }
    });
    items.push(context.choices("members", words.members, choices.collect()).many().into());
    items.push(context.field("others", words.others).hint(words.others_hint).rows(3).into());
    Ok(CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.save)))
}

pub(in crate::pages::partners) async fn create(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let (members, errors) = read(context);
    let refuse = |why: String| Problem::Fields([vec![invalid_field("name", why)], errors.clone()].concat());
    let name: GroupName = context.typed("name").parse().map_err(|_| refuse(words.invalid_name.to_owned()))?;
    let groups = group::all(context.node()).await?;
    // A form that is sent twice finds its own group.
    if name.is_all() || groups.iter().any(|group| group.name == name && members_of(group) != members) {
        return Err(refuse(fill(words.taken, &[&context.language.group(&name)])));
    }
    save(context, &name, members, errors).await
}

pub(in crate::pages::partners) async fn replace(context: &RequestContext) -> Result<Done, Problem> {
    let (language, group) = (context.language, editable(context).await?);
    let (now, (members, mut errors)) = (members_of(&group), read(context));
    if context.typed(BEFORE) != codes(&now) && members != now {
        let names = language.the_states(now.iter().map(MemberId::as_str));
        errors.push(invalid_field("members", fill(Words::of(language).changed, &[&names])));
    }
    save(context, &group.name, members, errors).await
}

async fn save(
    context: &RequestContext,
    name: &GroupName,
    members: BTreeSet<MemberId>,
    errors: Vec<FormError>,
) -> Result<Done, Problem> {
    if !errors.is_empty() {
        return Err(Problem::Fields(errors));
    }
    PartyGroups::set(context.node(), name, &Vec::from_iter(members)).await?;
    Ok(Done::new(group::address(name), fill(Words::of(context.language).saved, &[&context.language.group(name)])))
}

/// The members that were ticked or typed, without the person's own state, and the errors.
fn read(context: &RequestContext) -> (BTreeSet<MemberId>, Vec<FormError>) {
    let (words, mut errors) = (Words::of(context.language), Vec::new());
    let mut members: BTreeSet<MemberId> = context.typed.all("members").filter_map(|code| code.parse().ok()).collect();
    for line in
        context.typed("others").lines().map(str::trim).filter(|line| !line.is_empty()).take(PartyGroup::MEMBERS_MAX + 1)
    {
        match Language::region_code(line).and_then(|code| code.parse::<MemberId>().ok()) {
            Some(party) => members.extend([party]),
            None => errors.push(invalid_field("others", fill(words.unknown, &[line]))),
        }
    }
    members.remove(&context.person.member);
    if members.is_empty() && errors.is_empty() {
        errors.push(invalid_field("members", words.no_members));
    }
    (members, errors)
}

async fn editable(context: &RequestContext) -> Result<PartyGroup, Problem> {
    Some(group::of(context).await?).filter(|group| !group.name.is_all()).ok_or(Problem::Missing)
}

fn members_of(group: &PartyGroup) -> BTreeSet<MemberId> {
    group.parties.iter().chain(&group.suspended).chain(&group.outside).copied().collect()
}

fn codes(members: &BTreeSet<MemberId>) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(".")
}
