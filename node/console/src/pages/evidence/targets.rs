//! The entries, proposals and incidents that evidence can be attached to, by their names.

use comity_client::answer::{Entry, Record, RecordFilter, Titles};
use comity_core::RecordKind;
use comity_core::list::entry_graph::EndStatus;
use comity_core::records::document::LinkTarget;

use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::parts::Cell;
use crate::list::entry_search::{self, CHOICES_MAX};
use crate::messages::problem::Problem;
use crate::pages::record_page::{address_of, name_of};
use crate::records::links::end_cell;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    no_entry: "no entry has this number", "aucune inscription ne porte ce numéro";
    not_held: "not available to you", "non accessible";
} }

/// The name of the value that carries a target from page to page.
pub(super) const ABOUT: &str = "about";

/// One thing that evidence is about.
pub(super) struct Target {
    pub(super) link: LinkTarget,
    /// Its name, which leads to its page.
    pub(super) cell: Cell,
    /// The marking of its title. Empty for an entry.
    pub(super) banner: String,
    /// Whether more evidence can be attached to it: a record that the reader has, or an entry that was not annulled.
    pub(super) is_available: bool,
}

impl Target {
    /// The targets of these links, in their order. No record is opened.
    pub(super) async fn of(context: &RequestContext, links: Vec<LinkTarget>) -> Result<Vec<Self>, Problem> {
        let (language, words, node) = (context.language, Words::of(context.language), context.node());
        let (mut records, mut entries) = (Vec::new(), Vec::new());
        for link in &links {
            match link {
                LinkTarget::Record(id) => records.push(*id),
                LinkTarget::Entry(id) => entries.push(id.clone()),
            }
        }
        let (titles, ends) = (Titles::get(node, records).await?, Box::pin(Entry::ends(node, entries)).await?);
        let target = |link: LinkTarget| {
            let unknown = |why: &str| (Cell::from(link.to_string()).note(why), String::new(), false);
            let (cell, banner, is_available) = match &link {
                LinkTarget::Record(id) if titles.of(*id).is_some() => {
                    let note = format!("{}, {id}", language.term("record", id.kind().as_str()));
                    let cell = Cell::link(name_of(language, &titles, *id), address_of(*id).unwrap_or_default());
                    (cell.note(note), titles.of(*id).map(|it| it.banner.clone()).unwrap_or_default(), true)
                }
                LinkTarget::Record(_) => unknown(words.not_held),
                LinkTarget::Entry(id) => match ends.get(id) {
                    Some(end) => (end_cell(language, end), String::new(), end.status != EndStatus::Annulled),
                    // A recipient's node has no list.
                    None => unknown(if node.row().voting { words.no_entry } else { "" }),
                },
            };
            Self { link, cell, banner, is_available }
        };
        Ok(links.into_iter().map(target).collect())
    }

    /// The available target with this number. `None` for an empty text.
    pub(super) async fn named(context: &RequestContext, number: &str) -> Result<Option<Self>, Problem> {
        if number.is_empty() {
            return Ok(None);
        }
        let found = Self::of(context, vec![number.parse().map_err(|_| Problem::Missing)?]).await?.pop();
        found.filter(|it| it.is_available).map(Some).ok_or(Problem::Missing)
    }
}

pub(super) fn marking(targets: &[Target]) -> HighestMarking {
    HighestMarking::of(targets.iter().map(|target| target.banner.as_str()))
}

/// The first entries, proposals and incidents with this name, title or number.
pub(super) async fn search(context: &RequestContext, text: &str) -> Result<Vec<LinkTarget>, Problem> {
    if text.is_empty() {
        return Ok(Vec::new());
    }
    let entries = entry_search::ends(context, text).await?.into_iter().filter_map(|end| end.entry);
    let mut found = Vec::from_iter(entries.map(LinkTarget::Entry).chain(text.to_uppercase().parse()));
    for kind in [RecordKind::Proposal, RecordKind::Incident] {
        let filter = RecordFilter { title: text.to_owned(), ..RecordFilter::of_kind(kind) };
        let (records, _) = Record::list(context.node(), &filter, CHOICES_MAX).await?;
        found.extend(records.iter().map(|record| LinkTarget::Record(record.id)));
    }
    Ok(found)
}
