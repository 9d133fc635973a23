//! Drafts and tables the amendments that give links to proposals the numbers of their entries.

use std::collections::BTreeMap;

use comity_client::answer::{DraftWrite, DraftWritten, Entry, LinkAmendment};
use comity_core::RecordId;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{End, Relation};
use comity_core::subjects::subject::Link;

use super::selection::{Check, Selection};
use super::table;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Confirm, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Give links the numbers of their entries", "Donner aux liens le numéro de leur inscription";
    caption: "Your state’s entries that link to proposals which are listed by now",
        "Inscriptions de votre État liées à des propositions désormais inscrites";
    entry: "Entry", "Inscription";
    links: "Its links will read", "Ses liens deviendront";
    link: "{}: {} ({})", "{} : {} ({})";
    none: "No link of your state’s entries waits for a number.",
        "Aucun lien des inscriptions de votre État n’attend de numéro.";
    sentence: "an amendment of each entry is drafted, which changes only these links. Once a colleague has approved \
        the batch, all states vote on them. The public site shows a link from its adoption on.",
        "une modification de chaque inscription est rédigée, qui ne change que ces liens. Dès l’approbation du lot par \
        un collègue, tous les États se prononcent. Le site public affiche un lien à compter de son adoption.";
    send: "Request approval", "Demander l’approbation";
} }

pub(in crate::pages) const PATH: &str = "/sets/links";

/// With the name of each other end, because a proposal may have been about somebody else when it was linked.
fn changed_links(language: Language, amendment: &LinkAmendment, ends: &BTreeMap<EntryId, End>) -> String {
    let links = amendment.after.subject.links.iter().filter(|link| !amendment.before.subject.links.contains(link));
    let links = links.map(|link| {
        let name = link.number().and_then(|number| ends.get(&number)).map_or("", |end| end.name.as_str());
        let relation = language.relation(&Relation::of(link.relation.as_str()));
        fill(Words::of(language).link, &[&relation, name, &link.name])
    });
    links.collect::<Vec<_>>().join(", ")
}

/// It has no first step: all entries of the task are ticked.
pub(super) async fn check(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let amendments = LinkAmendment::all(context.node()).await?;
    let ids: Vec<String> = amendments.iter().map(|amendment| amendment.entry.id.to_string()).collect();
    let links = amendments.iter().flat_map(|amendment| &amendment.after.subject.links);
    let numbers = links.filter_map(Link::number).collect();
    let ends = Entry::ends(context.node(), numbers).await?;
    let selection = Selection::all_of(&ids);
    let row = |(amendment, id): (&LinkAmendment, &String)| {
        let name = Cell::link(&amendment.entry.subject, format!("/list/{id}")).note(id);
        vec![selection.tick(name, id), Cell::from(changed_links(language, amendment, &ends))]
    };
    let rows = amendments.iter().zip(&ids).map(row).collect();
    let table = Table::new(language, words.caption, &[words.entry, words.links], rows);
    let page = Check::new(context, &selection, table, Vec::new(), Confirm::new(language, words.sentence, words.send));
    let content = PageContent::new(words.title, HighestMarking::default(), &page)?;
    Ok(content.cautions(amendments.is_empty().then(|| Cell::from(words.none))))
}

pub(super) async fn request(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let mut amendments = LinkAmendment::all(context.node()).await?;
    amendments.retain(|amendment| selection.ticked.contains(amendment.entry.id.to_string().as_str()));
    let writes: Vec<DraftWrite> = amendments.into_iter().map(|it| DraftWrite::amending(&it.entry, it.after)).collect();
    let (written, error) = DraftWrite::save_all(context.node(), &Vec::from_iter(&writes)).await;
    error.map_or(Ok(()), Err)?;
    let mut drafts: Vec<RecordId> = Vec::new();
    for written in written {
        match written {
            DraftWritten::Stored(id, _) | DraftWritten::Existing(id) => drafts.push(id),
            DraftWritten::Refused { message, .. } => {
                return Err(Problem::field(super::selection::IDS, context.language.in_english(&message)));
            }
            DraftWritten::Valid | DraftWritten::Erased(_) => {}
        }
    }
    table::request_of(context, drafts.into_iter().map(|id| (id, None)).collect(), false).await
}
