//! The form that attaches an own evidence reference to entries, proposals and incidents, and detaches it.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::answer::Record;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::records::proposal::Proposal;

use super::targets::{self, ABOUT, Target};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item, Search};
use crate::list::entry_search::CHOICES_MAX;
use crate::messages::problem::Problem;
use crate::pages::editor::task_list::{self, is_editable, share_warning};
use crate::pages::editor::{correction, step_page};
use crate::pages::record_page::own_evidence;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Attach or detach", "Rattacher ou détacher";
    search: "Find an entry, a proposal or an incident", "Rechercher une inscription, une proposition ou un incident";
    search_hint: "Enter a name, a title or a number.", "Saisissez un nom, un titre ou un numéro.";
    add: "Attach it to", "La rattacher à";
    add_hint: "A search finds up to {} of each kind.", "Une recherche donne jusqu’à {} résultats de chaque type.";
    remove: "It is attached to these. Tick one to detach it",
        "Elle est rattachée aux éléments suivants. Cochez ceux dont il faut la détacher";
    nothing: "Nothing further was found. Check the spelling, or use fewer words.",
        "Aucun autre résultat. Vérifiez l’orthographe ou utilisez moins de mots.";
    gone: "One of your choices is no longer available. Search for it again.",
        "L’un de vos choix n’est plus disponible. Recherchez-le de nouveau.";
    save: "Save", "Enregistrer";
    view: "View {}", "Consulter {}";
    readers: "Partners that receive the reference see every entry that it is attached to, and the proposals and \
        incidents that they know of.",
        "Les partenaires qui reçoivent la référence voient toutes les inscriptions auxquelles elle est rattachée, \
        ainsi que les propositions et les incidents dont ils ont connaissance.";
} }

const ADD: &str = "links";
const REMOVE: &str = "detach";

#[derive(Template)]
#[template(path = "evidence/attach.html")]
struct Attach {
    words: &'static Words,
    search: Search,
    nothing: Option<&'static str>,
    /// `None` if there is nothing to tick.
    form: Option<CompleteForm>,
}

/// The ticked targets. With one more than a reference can have, the node refuses them.
fn ticked_targets(context: &RequestContext, name: &str) -> BTreeSet<LinkTarget> {
    context.typed.all(name).filter_map(|link| link.parse().ok()).take(Proposal::MAX_ITEMS + 1).collect()
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (record, evidence) = own_evidence(context).await?;
    if !is_editable(&record) {
        return task_list::show(context, &record, &*evidence, Vec::new(), Vec::new());
    }
    let about = context.query_value(ABOUT).parse::<LinkTarget>().ok();
    let name = context.searched();
    let mut links = ticked_targets(context, ADD);
    links.extend(Box::pin(targets::search(context, name)).await?);
    links.extend(evidence.links.iter().chain(&about).cloned());
    let all = Target::of(context, Vec::from_iter(links)).await?;
    let marking = targets::marking(&all).and(&HighestMarking::of([record.banner.as_str()]));
    let (mut found, mut attached) = (Vec::new(), Vec::new());
    for Target { link, cell, is_available, .. } in all {
        let view = (!cell.to.is_empty()).then(|| Cell::link(fill(words.view, &[&cell.text]), cell.to));
        let choice = Choice { link: view, ..Choice::new(link.to_string(), cell.text).note(cell.note) };
        if evidence.links.contains(&link) {
            attached.push(choice);
        } else if is_available {
            found.push(Choice { is_chosen: Some(link) == about, ..choice });
        }
    }
    let nothing = (found.is_empty() && !name.is_empty()).then_some(words.nothing);
    let limit = (found.len() >= CHOICES_MAX).then(|| fill(words.add_hint, &[&CHOICES_MAX.to_string()]));
    let lists = [
        context.choices(ADD, words.add, found).hint(limit.unwrap_or_default()),
        context.choices(REMOVE, words.remove, attached),
    ];
    let items = Vec::from_iter(lists.into_iter().filter(|it| !it.choices.is_empty()).map(|it| it.many().into()));
    let mut confirm = Confirm::new(language, step_page::effect(language, &record), words.save);
    correction::offer(language, &record, &mut confirm);
    let (field, value) = correction::hidden_field(&record);
    let form = (!items.is_empty()).then(|| CompleteForm::new(context.form(), items, confirm).hidden(field, value));
    let page = Attach { words, search: context.search(words.search, words.search_hint), nothing, form };
    let content = PageContent::new(words.title, marking, &page)?.caption(&evidence.title);
    let content = content.breadcrumbs(vec![(evidence.title, format!("/evidence/{}", record.id))]);
    content.cautions(share_warning(language, &record)).with_undecided(context, record.id).await
}

/// Only what was ticked changes, so a colleague's changes since the page was opened stay.
pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (language, (record, mut evidence)) = (context.language, own_evidence(context).await?);
    let (before, removed) = (evidence.links.clone(), ticked_targets(context, REMOVE));
    let added = Vec::from_iter(ticked_targets(context, ADD).into_iter().filter(|link| !before.contains(link)));
    // The node would hide a link to an unknown record from everybody, and nobody could remove it.
    if Target::of(context, added.clone()).await?.iter().any(|target| !target.is_available) {
        return Err(Problem::field(ADD, Words::of(language).gone));
    }
    evidence.links.retain(|link| !removed.contains(link));
    evidence.links.extend(added);
    let to = format!("/evidence/{}", record.id);
    if evidence.links == before {
        return Ok(Done::new(to, step_page::Words::of(language).unchanged));
    }
    let document = Document::Evidence(evidence);
    if correction::is_pressed(context) {
        return correction::request(context, &record, &document, to, Problem::from).await;
    }
    let saved =
        Record::update(context.node(), record.id, record.etag, &document, correction::ends_shares(context)).await?;
    Ok(Done::new(to, step_page::saved_message(language, &record, &language.record_title(&saved))).marked(&saved.banner))
}
