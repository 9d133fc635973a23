//! The other end of a link, with its present name.

use comity_client::answer::Entry;
use comity_core::list::entry_graph::{End, EndStatus, Relation};
use comity_core::subjects::subject::Link;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::records::case::{Case, dated};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    name_only: "no entry is linked", "aucune inscription n’est liée";
    delisted: "{}, no longer listed", "{}, ne figure plus sur la liste";
    annulled: "annulled", "annulée";
} }

pub(crate) fn end_cell(language: Language, end: &End) -> Cell {
    let words = Words::of(language);
    let Some(id) = end.entry.as_ref().map(ToString::to_string) else {
        return Cell::from(&end.name).note(words.name_only);
    };
    Cell::link(&end.name, format!("/list/{id}")).note(match end.status {
        EndStatus::Listed | EndStatus::NameOnly => id,
        EndStatus::Delisted => fill(words.delisted, &[&id]),
        EndStatus::Annulled => words.annulled.to_owned(),
    })
}

/// Puts the present name into each link that has only a number. A name that the text itself has stays, because it will be published.
pub(crate) async fn name_links(context: &RequestContext, cases: Vec<&mut Case>) -> Result<(), Problem> {
    let number = |link: &Link| link.number().filter(|_| !link.has_name());
    let numbers = cases.iter().flat_map(|case| &case.links).filter_map(number).collect();
    let ends = Box::pin(Entry::ends(context.node(), numbers)).await?;
    for Case { words, subject, links, .. } in cases {
        let cells = subject.iter_mut().filter(|fact| fact.label == words.link).flat_map(|fact| &mut fact.values);
        for (cell, link) in cells.zip(links.iter()) {
            if let Some(end) = number(link).and_then(|number| ends.get(&number)) {
                let relation = dated(context.language, &Relation::of(link.relation.as_str()), link.period());
                *cell = end_cell(context.language, end);
                cell.text = fill(words.labelled, &[&relation, &end.name]);
            }
        }
    }
    Ok(())
}
