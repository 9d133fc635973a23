//! The records that belong to a case or an incident, and the table that says who has each.

use comity_client::CallError;
use comity_client::answer::{Record, RecordFilter, RecordState};
use comity_core::list::EntryId;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, RecordKind};

use super::record_page::page_of;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Table, Tone};
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    evidence: "Evidence", "Preuves";
    add: "Add evidence", "Ajouter une preuve";
    item: "Item", "Pièce";
    status: "Status", "Statut";
    originator: "Originator", "État d’origine";
    marking: "Marking", "Marquage";
    shared_with: "Shared with", "Destinataires";
    nobody: "No partner", "Aucun partenaire";
    ours: "Your ministry", "Votre ministère";
    answers: "See who still has a copy", "Voir qui en détient encore une copie";
    draft: "not shared", "non partagée";
    shared: "shared", "partagée";
    received: "received", "reçue";
    withdrawn: "withdrawn", "retirée";
    recalled: "recalled", "rappelée";
    unknown: "unknown", "inconnu";
} }

/// How many records of each kind a page shows.
const RECORDS_MAX: usize = 1_000;

/// The records of a kind that answer or concern a record or an entry. Only their titles are read.
pub(super) async fn about(
    context: &RequestContext,
    about: Option<LinkTarget>,
    kind: RecordKind,
) -> Result<Vec<Record>, CallError> {
    if about.is_none() {
        return Ok(Vec::new());
    }
    let filter = RecordFilter { about, ..RecordFilter::of_kind(kind) };
    let (mut records, _) = Record::list(context.node(), &filter, RECORDS_MAX).await?;
    // The recall of evidence is followed from its own page.
    records.retain(|record| kind == RecordKind::Evidence || !record.is_withdrawn_or_recalled());
    Ok(records)
}

/// The records on an entry, and on a proposal. The entry's include those on a proposal that was tabled for it.
pub(super) async fn of_case(
    context: &RequestContext,
    entry: Option<EntryId>,
    proposal: Option<RecordId>,
    is_tabled: bool,
    kind: RecordKind,
) -> Result<Vec<Record>, CallError> {
    let is_included = entry.is_some() && is_tabled;
    let mut records = about(context, entry.map(LinkTarget::Entry), kind).await?;
    if is_included {
        return Ok(records);
    }
    let mut more = about(context, proposal.map(LinkTarget::Record), kind).await?;
    more.retain(|record| records.iter().all(|known| known.id != record.id));
    records.extend(more);
    Ok(records)
}

/// The link to the form that adds evidence to a record or an entry.
pub(super) fn add_evidence(language: Language, about: &LinkTarget) -> Cell {
    Cell::button(Words::of(language).add, format!("/evidence/new?about={about}"))
}

pub(super) fn status(language: Language, record: &Record) -> Cell {
    let words = Words::of(language);
    match record.state {
        RecordState::Draft => {
            let causes = record.all_shares.iter().filter_map(|it| Some(language.not_sent_to(it.party, it.cause?)));
            Cell::tag(words.draft, Tone::Neutral).note(causes.collect::<Vec<_>>().join(" "))
        }
        RecordState::Shared => Cell::tag(words.shared, Tone::Active),
        RecordState::Received => Cell::tag(words.received, Tone::Active),
        RecordState::Withdrawn => Cell::tag(words.withdrawn, Tone::Neutral),
        RecordState::Recalled => Cell::tag(words.recalled, Tone::Removed),
        RecordState::Tabled | RecordState::Unknown => Cell::tag(words.unknown, Tone::Neutral),
    }
}

/// What [`status`] can say of an own record.
pub(super) fn own_statuses(language: Language) -> [&'static str; 4] {
    let words = Words::of(language);
    [words.draft, words.shared, words.withdrawn, words.recalled]
}

/// One row for each record. One that was withdrawn or recalled has its number instead of its title.
pub(super) fn table(context: &RequestContext, caption: &str, records: &[Record]) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let row = |record: &Record| {
        let title =
            Some(language.record_title(record)).filter(|it| !it.is_empty() && !record.is_withdrawn_or_recalled());
        let readers = record.readers();
        let parties: Vec<&str> = readers.iter().map(|party| language.member(party.as_str())).collect();
        let shared = match parties.as_slice() {
            _ if record.state == RecordState::Recalled => Cell::link(words.answers, format!("/recalls/{}", record.id)),
            _ if record.state == RecordState::Received => Cell::from(words.ours),
            [] => Cell::from(words.nobody),
            parties => Cell::from(parties.join(", ")),
        };
        vec![
            Cell::link(title.unwrap_or_else(|| record.id.to_string()), page_of(record)),
            status(language, record),
            Cell::from(language.member(record.originator.as_str())),
            Cell::marking(&record.banner),
            shared,
        ]
    };
    let columns = [words.item, words.status, words.originator, words.marking, words.shared_with];
    Table::new(language, caption, &columns, records.iter().map(row).collect())
}
