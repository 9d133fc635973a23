//! The proposals, evidence, incidents, ballots and delisting requests of a case. Each is named, and leads to its own page.

use super::file::CaseFile;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Table, Tone};
use crate::list::motion::kind_of;
use crate::pages::ballots::{next, position};
use crate::pages::{related, requests};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    proposals: "Proposals in this case", "Propositions du dossier";
    other_proposals: "Other proposals in this case", "Autres propositions du dossier";
    proposal: "Proposal", "Proposition";
    originator: "Originator", "État d’origine";
    marking: "Marking", "Marquage";
    incidents: "Incidents that the evidence concerns", "Incidents auxquels les preuves se rapportent";
    ours: "Your ministry", "Votre ministère";
    ballots: "Ballots", "Scrutins";
    motion: "Motion", "Motion";
    result: "Result", "Résultat";
    open: "Voting is open", "Scrutin en cours";
    requests: "Delisting requests", "Demandes de radiation";
    received: "Received on", "Date de réception";
    registered_by: "Registered by", "Enregistrée par";
    status: "Status", "Statut";
    due: "Reply due by", "Échéance de la réponse";
} }

/// Empty tables are left out.
pub(super) fn of(context: &RequestContext, file: &CaseFile) -> Vec<Table> {
    let words = Words::of(context.language);
    let tables = [
        proposals(context, file),
        related::table(context, related::Words::of(context.language).evidence, &file.evidence),
        related::table(context, words.incidents, &file.incidents),
        delisting_requests(context, file),
    ];
    tables.into_iter().filter(|table| !table.rows.is_empty()).collect()
}

/// Those that the reader holds, except the one that the page shows.
fn proposals(context: &RequestContext, file: &CaseFile) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let opened = file.opened.as_ref().map(|(record, _)| record.id);
    let rows = file.proposals().into_iter().filter(|id| Some(*id) != opened).filter_map(|id| {
        let held = file.titles.of(id)?;
        let title = Some(language.title(&held.title)).filter(|title| !title.is_empty());
        Some(vec![
            Cell::link(title.unwrap_or_else(|| id.to_string()), format!("/proposals/{id}")),
            Cell::from(language.member(id.originator().as_str())),
            Cell::marking(&held.banner),
        ])
    });
    let caption = if opened.is_some() { words.other_proposals } else { words.proposals };
    Table::new(language, caption, &[words.proposal, words.originator, words.marking], rows.collect())
}

pub(super) fn ballots(context: &RequestContext, file: &CaseFile) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let rows = file.ballots.iter().rev().map(|ballot| {
        let link = Cell::link(kind_of(language, ballot), format!("/ballots/{}", ballot.id));
        let result = match ballot.is_open() {
            true => Cell::tag(words.open, Tone::Active),
            false => Cell::from(next::sentences(language, ballot).join(" ")),
        };
        vec![link.note(language.day_of(ballot.table_time)), result, position::own_position(context, ballot)]
    });
    Table::new(language, words.ballots, &[words.motion, words.result, words.ours], rows.collect())
}

fn delisting_requests(context: &RequestContext, file: &CaseFile) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let rows = file.requests.iter().map(|request| {
        vec![
            Cell::link(language.day(request.received), format!("/requests/{}", request.id)),
            Cell::from(language.member(request.member.as_str())),
            requests::status_cell(language, request),
            requests::due_cell(language, request),
        ]
    });
    Table::new(
        language,
        words.requests,
        &[words.received, words.registered_by, words.status, words.due],
        rows.collect(),
    )
}
