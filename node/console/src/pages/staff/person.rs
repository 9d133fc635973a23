//! The form that adds, changes or removes one person.

use comity_core::records::clearance::{Clearance, Person};
use comity_core::{Role, SpiffeId};

use super::clearance;
use super::table::StaffTable;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, FormPage, Item};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

/// The hidden field with the name of the person who is changed. Empty for a new one.
const EXISTING: &str = "existing";

texts! { struct Words {
    add: "Add a person", "Ajouter un agent";
    change: "Staff entry: {}", "Fiche d’agent : {}";
    intro: "Use one entry for each person, whatever their roles. With two, they could approve their own requests.", "Utilisez une seule fiche par agent, quels que soient ses rôles. Avec deux fiches, il pourrait approuver ses propres demandes.";
    name: "User name", "Identifiant";
    name_hint: "It appears in the access log, for example desk-7. If the person already has a comity certificate, use the name in it.", "Il figure dans le journal des accès, par exemple desk-7. Si l’agent possède déjà un certificat comity, reprenez le nom qui y figure.";
    no_name: "Enter a user name of lower-case letters, digits and hyphens, for example desk-7.", "Saisissez un identifiant composé de minuscules, de chiffres et de traits d’union, par exemple desk-7.";
    taken: "This person already has an entry. Select it under Staff to change it.", "Cet agent a déjà une fiche. Sélectionnez-la dans la rubrique Personnel pour la modifier.";
    display_name: "Display name (optional)", "Nom d’affichage (facultatif)";
    display_name_hint: "Colleagues see it in the console, for example Claire Martin. Other states never see it.", "Les collègues le voient dans la console, par exemple Claire Martin. Il n’est jamais communiqué aux autres États.";
    rights: "Additional rights", "Droits supplémentaires";
    titles: "As an auditor, may see the titles of records within their clearance", "En tant qu’auditeur, peut voir les titres des documents relevant de son habilitation";
    remove: "Remove this entry", "Supprimer cette fiche";
    remove_choice: "Remove the entry", "Supprimer la fiche";
    remove_note: "A comity certificate in this name stays valid, with the default clearance, until your administrator revokes it.", "Un certificat comity établi à ce nom reste valable, avec l’habilitation par défaut, tant que votre administrateur ne l’a pas révoqué.";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let table = StaffTable::get(context).await?;
    let name = if context.typed.is_empty() { context.query_value("name") } else { context.typed(EXISTING) };
    let name = if table.people.people.contains_key(name) { name } else { "" };
    let person = table.people.row(name);
    let mut items: Vec<Item> = Vec::new();
    if name.is_empty() {
        items.push(context.field("name", words.name).hint(words.name_hint).into());
    }
    let display_name = context.field("display_name", words.display_name).hint(words.display_name_hint);
    items.push(display_name.value(person.display_name.clone().unwrap_or_default()).into());
    items.extend(clearance::fields(context, person.tier, &person.compartments));
    let titles = Choice::new("yes", words.titles);
    let titles = if person.sees_titles { titles.chosen() } else { titles };
    items.push(context.choices("sees_titles", words.rights, vec![titles]).many().into());
    if !name.is_empty() {
        let choice = Choice::new("yes", words.remove_choice).note(words.remove_note);
        items.push(context.choices("remove", words.remove, vec![choice]).many().into());
    }
    let title = if name.is_empty() { words.add.to_owned() } else { fill(words.change, &[name]) };
    let page = FormPage { intro: words.intro.to_owned(), ask: table.form(context, items).hidden(EXISTING, name) };
    PageContent::new(title, HighestMarking::default(), &page)
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let table = StaffTable::get(context).await?;
    let mut people = table.people.clone();
    let name = match context.typed(EXISTING) {
        "" => context.typed("name").to_ascii_lowercase(),
        name => name.to_owned(),
    };
    if SpiffeId::new(context.node().caller().trust_domain().clone(), Role::Operator, &name).is_err() {
        return Err(Problem::field("name", words.no_name));
    }
    let before = people.people.remove(&name);
    if before.is_some() && context.typed(EXISTING).is_empty() {
        return Err(Problem::field("name", words.taken));
    }
    if context.typed("remove").is_empty() {
        people.people.insert(name, read(context)?);
    }
    table.request(context, &people, address(&context.path, [("name", context.typed(EXISTING))])).await
}

fn read(context: &RequestContext) -> Result<Person, Problem> {
    let Clearance { tier, compartments } = clearance::read(context)?;
    let display_name = Some(context.typed("display_name").to_owned()).filter(|name| !name.is_empty());
    Ok(Person { tier, compartments, display_name, sees_titles: !context.typed("sees_titles").is_empty() })
}
