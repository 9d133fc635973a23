//! Compares the proposal on a case page with the entry that it amends, or with those that it may be about.

use askama::Template;
use comity_client::answer::{Entry, ProposalStatus, Record};
use comity_core::list::consolidated_text::Amendment;
use comity_core::records::document::ReadBody;
use comity_core::records::proposal::PublicPart;

use super::file::CaseFile;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Change};
use crate::list::entry_search;
use crate::list::text_change::TextChange;
use crate::messages::problem::Problem;
use crate::pages::proposals::show::{Guess, GuessedEntry};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    change: "What this proposal changes in {}", "Ce que cette proposition change dans {}";
    entry: "Read {} as it is listed today", "Lire {} dans son état actuel";
    guess: "A proposal says whether it is a new designation or an amendment only when it is tabled. These entries \
        have a similar name or the same number. That is a guess: each may be a namesake.",
        "Ce n’est qu’à son dépôt qu’une proposition indique s’il s’agit d’une nouvelle désignation ou d’une \
        modification. Ces inscriptions ont un nom proche ou le même numéro. Ce n’est qu’une supposition : il peut \
        s’agir d’homonymes.";
    compare: "A guess: compare it with {}", "Supposition : la comparer avec {}";
    if_amended: "What would change if it amended {}", "Ce qui changerait si elle modifiait {}";
} }

#[derive(Template)]
#[template(path = "cases/folded_entry.html")]
struct FoldedEntry {
    summary: String,
    content: String,
    /// Whether the comparison is open, which it is while the reader sorts or filters one of its tables.
    is_unfolded: bool,
}

/// Compares an amendment with its entry. `None` unless the proposal is known to be an amendment that is not adopted,
/// and its text was released.
pub(super) fn of_amendment(context: &RequestContext, file: &CaseFile, record: &Record) -> Option<Change> {
    let (entry, present) = file.amended()?;
    let title = fill(Words::of(context.language).change, &[&entry.id.to_string()]);
    let change = TextChange::of(context.language, &Amendment::new(present, public_part(record)?));
    Some(Change { level: 3, ..change.table(title) })
}

/// The entry's part of the page, below an amendment that repeats most of it.
pub(super) fn folded_entry(context: &RequestContext, entry: &Entry, content: String) -> Result<String, Problem> {
    let summary = fill(Words::of(context.language).entry, &[&entry.id.to_string()]);
    Ok(FoldedEntry { summary, content, is_unfolded: !context.query.is_empty() }.render()?)
}

/// The entries that a partner's proposal may be about. The partner's node does not say which, until it is tabled.
pub(super) async fn guess(
    context: &RequestContext,
    file: &CaseFile,
    record: &Record,
    status: &ProposalStatus,
) -> Result<Option<Guess>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let is_unplaced = *status == ProposalStatus::Received && file.entry.is_none() && context.node().row().voting;
    let Some(part) = public_part(record).filter(|_| is_unplaced) else { return Ok(None) };
    let mut entries = Vec::new();
    for entry in entry_search::like(context, &part.subject, "", None).await? {
        let Ok(present) = entry.text() else { continue };
        let id = entry.id.to_string();
        let change = TextChange::of(language, &Amendment::new(present, part.clone()));
        entries.push(GuessedEntry {
            link: Cell::link(&entry.subject, format!("/list/{id}")).note(&id),
            summary: fill(words.compare, &[&id]),
            change: change.table(fill(words.if_amended, &[&id])),
        });
    }
    Ok((!entries.is_empty()).then_some(Guess { intro: words.guess, entries }))
}

fn public_part(record: &Record) -> Option<PublicPart> {
    match (record.own_proposal(), record.read_body()) {
        (Ok(own), _) => Some(own.public_part()),
        (Err(_), Some(ReadBody::Proposal(released))) => Some(released.into_public_part()),
        (Err(_), _) => None,
    }
}
