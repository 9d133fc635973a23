//! An entry's links in both directions: a picture, and the list. `list/ties.html`.

use comity_client::answer::Entry;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{EntryGraph, LinkOnDate, Tie, ties_on_or_all};
use comity_core::values::edtf::DateRange;
use comity_design::{Branch, Picture};

use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Field, Listing, Table};
use crate::records::case::dated;
use crate::records::links::end_cell;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Network", "Réseau";
    note: "A link by itself lists nobody: only a subject with an entry of its own is on the list.", "Un lien ne vaut pas inscription : seule une personne ou entité ayant sa propre inscription figure sur la liste.";
    picture: "Picture of the links that are listed below", "Schéma des liens énumérés ci-dessous";
    caption: "Links from and to this entry", "Liens de cette inscription et vers celle-ci";
    relation: "Relation", "Relation";
    name: "Name", "Nom";
    others: "Other links", "Autres liens";
    in_all: "in all", "au total";
    on: "Show the links on a date", "Afficher les liens à une date";
    on_hint: "For example 4 April 2017. Leave it empty to see all links. A date that a link lacks is unknown.",
        "Par exemple 4 avril 2017. Laissez vide pour voir tous les liens. Une date qui manque à un lien est \
        inconnue.";
    show: "Show", "Afficher";
    caption_on: "Links that held, or may have held: {}", "Liens établis ou possibles : {}";
    uncertain: "{} (uncertain)", "{} (incertain)";
} }

pub(super) struct Ties {
    pub(super) words: &'static Words,
    /// The page's own address, and the date to ask it for.
    pub(super) action: String,
    pub(super) on: Field,
    /// Markup.
    pub(super) picture: String,
    pub(super) listing: Listing,
    pub(super) is_unfolded: bool,
}

impl Ties {
    pub(super) fn of(context: &RequestContext, entry: &Entry) -> Option<Box<Self>> {
        entry.ties.first()?;
        let (language, words, typed) =
            (context.language, Words::of(context.language), context.query_value("on").trim());
        let date = (!typed.is_empty()).then(|| language.read_dates(typed)).transpose();
        let on = Field::new(language, "on", words.on, Some(typed), date.err().unwrap_or_default().to_owned());
        let (date, mut branches, mut rows) = (date.unwrap_or_default(), Vec::new(), Vec::new());
        for (relation, ties) in EntryGraph::by_relation(&entry.ties) {
            let ties = ties_on_or_all(ties, date);
            let page_of = |tie: &Tie| tie.end.entry.as_ref().map(|id| page(id, date));
            for is_uncertain in [false, true] {
                let ties = ties.iter().filter(|(_, held)| held.is_some_and(|it| it != LinkOnDate::Yes) == is_uncertain);
                rows.extend(ties.clone().map(|(tie, held)| {
                    let remark = held.and_then(|it| it.words().into_iter().nth(language as usize)).unwrap_or_default();
                    let end = Cell { to: page_of(tie).unwrap_or_default(), ..end_cell(language, &tie.end) };
                    vec![Cell::from(dated(language, relation, tie.period)).note(remark), end]
                }));

                let ends = ties.filter(|(tie, _)| !tie.end.is_former());
                let ends = ends.map(|(tie, _)| (tie.caption(language as usize), page_of(tie))).collect();
                let relation = language.relation(relation);
                let relation = if is_uncertain { fill(words.uncertain, &[&relation]) } else { relation };
                branches.push(Branch { relation, is_uncertain, all: "#all-ties".to_owned(), ends });
            }
        }
        let Words { picture: label, others, in_all, .. } = words;
        let picture = Picture { label, centre: &entry.subject, others, in_all, is_mirrored: false, branches }.to_svg();
        let caption = date.map_or_else(|| words.caption.into(), |it| fill(words.caption_on, &[&language.dates(it)]));
        let listing =
            context.named_listing("ties", Table::new(language, &caption, &[words.relation, words.name], rows));
        let is_unfolded = context.query.iter().any(|(name, _)| name == "on" || name.starts_with(&listing.name("")));
        let on = on.hint(words.on_hint);
        Some(Box::new(Self { words, action: context.path.clone(), on, picture, listing, is_unfolded }))
    }
}

/// The page of a linked entry. It keeps the date, so that a chain can be followed.
fn page(entry: &EntryId, date: Option<DateRange>) -> String {
    format!("/list/{entry}{}", date.map(|date| format!("?on={date}#network")).unwrap_or_default())
}
