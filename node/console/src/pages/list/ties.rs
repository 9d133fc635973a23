//! An entry's links in both directions: a picture, and the list. `list/ties.html`.

use comity_client::answer::Entry;
use comity_core::network::{Network, Tie};
use comity_design::{Branch, Picture};

use crate::case::dated;
use crate::links::end_cell;
use crate::parts::{Listing, Table};
use crate::texts::texts;
use crate::visit::Visit;

texts! { pub(super) struct Words {
    title: "Network", "Réseau";
    note: "A link by itself lists nobody: only a subject with an entry of its own is on the list.", "Un lien ne vaut pas inscription : seule une personne ou entité ayant sa propre inscription figure sur la liste.";
    picture: "Picture of the links that are listed below", "Schéma des liens énumérés ci-dessous";
    caption: "Links from and to this entry", "Liens de cette inscription et vers celle-ci";
    relation: "Relation", "Relation";
    name: "Name", "Nom";
    others: "Other links", "Autres liens";
    in_all: "in all", "au total";
} }

pub(super) struct Ties {
    pub(super) words: &'static Words,
    /// Markup.
    pub(super) picture: String,
    pub(super) listing: Listing,
}

impl Ties {
    pub(super) fn of(visit: &Visit, entry: &Entry) -> Option<Box<Self>> {
        entry.ties.first()?;
        let (language, words) = (visit.language, Words::of(visit.language));
        let branches = Network::by_relation(&entry.ties).map(|(relation, ties)| {
            let page_of = |tie: &Tie| tie.end.entry.as_ref().map(|id| format!("/list/{id}"));
            let ends = ties.iter().filter(|tie| !tie.end.is_former());
            let ends = ends.map(|tie| (tie.caption(language as usize), page_of(tie))).collect();
            Branch { relation: language.relation(relation), all: "#all-ties".to_owned(), ends }
        });
        let Words { picture: label, others, in_all, .. } = words;
        let picture =
            Picture { label, centre: &entry.subject, others, in_all, is_mirrored: false, branches: branches.collect() };
        let row = |tie: &Tie| vec![dated(language, &tie.relation, tie.period).into(), end_cell(language, &tie.end)];
        let rows = Network::by_relation(&entry.ties).flat_map(|(_, ties)| ties).map(row);
        let table = Table::new(language, words.caption, &[words.relation, words.name], rows.collect());
        Some(Box::new(Self { words, picture: picture.to_svg(), listing: visit.named_listing("ties", table) }))
    }
}
