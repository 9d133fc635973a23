//! What is true of a case's entry today.

use comity_client::answer::Entry;
use comity_core::list::PublishedEvent;
use comity_core::records::proposal::SubjectEvent;
use comity_core::subjects::subject::Subject;
use comity_names::NameSearch;

use super::file::CaseFile;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Fact};
use crate::list::entry_search;
use crate::list::publications::publications;
use crate::messages::problem::Problem;
use crate::records::case::{self, event_cell};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    since: "This entry was delisted on", "Cette inscription a été radiée le";
    reasons: "Reasons for that decision", "Motifs de cette décision";
    annulled: "It was annulled on", "Elle a été annulée le";
    merged: "This entry was merged into", "Cette inscription a été fusionnée avec";
    relisted: "On the list with the same official record", "Sur la liste avec la même référence officielle";
} }

#[derive(Default)]
pub(super) struct Today {
    /// Whether the entry has left the list.
    pub(super) is_former: bool,
    /// When and why it has, and what courts have decided.
    pub(super) facts: Vec<Fact>,
}

impl Today {
    pub(super) async fn read(context: &RequestContext, file: &CaseFile) -> Result<Self, Problem> {
        let Some(entry) = &file.entry else { return Ok(Self::default()) };
        let language = context.language;
        let words = Words::of(language);
        let is_former = !entry.is_listed();
        let mut facts = Vec::new();
        if let Some(into) = &entry.merged_into {
            facts.push(Fact::new(words.merged, Cell::link(into.to_string(), format!("/list/{into}"))));
        } else if is_former {
            facts.push(Fact::new(words.since, language.day_of(entry.end_time)));
            // The reasons are those of the last decision.
            facts.extend(entry.annul_time.map(|time| Fact::new(words.annulled, language.day_of(Some(time)))));
            let leaves = publications(context, &entry.id).await?;
            let last = leaves.iter().rfind(|leaf| matches!(leaf.publication.event, PublishedEvent::Delisted { .. }));
            facts.extend(Fact::several(words.reasons, last.and_then(|leaf| leaf.statement())));
        }
        let text = entry.text();
        if let Some(text) = text.as_ref().ok().filter(|_| is_former && entry.merged_into.is_none()) {
            facts.extend(Fact::several(words.relisted, relistings(context, &text.subject).await?));
        }
        let events = text.iter().flat_map(|text| SubjectEvent::in_order(&text.events));
        facts.extend(Fact::several(case::Words::of(language).events, events.map(|event| event_cell(language, event))));
        Ok(Self { is_former, facts })
    }
}

/// The listed entries that have a similar name, and one of this subject's official records.
async fn relistings(context: &RequestContext, subject: &Subject) -> Result<Vec<Cell>, Problem> {
    let mut links = Vec::new();
    if subject.source_records.is_empty() || NameSearch::new(subject.primary_name()).is_none() {
        return Ok(links);
    }
    let (namesakes, _) =
        entry_search::page(context, subject.primary_name(), false, entry_search::CHOICES_MAX, "").await?;
    for namesake in namesakes.iter().filter(|namesake| namesake.is_listed()) {
        let Ok(text) = Entry::get(context.node(), &namesake.id).await?.text() else { continue };
        if text.subject.source_records.iter().any(|record| subject.source_records.contains(record)) {
            links.push(Cell::link(namesake.id.to_string(), format!("/list/{}", namesake.id)));
        }
    }
    Ok(links)
}
