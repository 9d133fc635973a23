//! The table of what bears on a decision, on the pages that request, approve or answer one.

use askama::Template;
use comity_client::answer::{Background, BackgroundItem};
use comity_core::approvals::background::BackgroundKind;
use comity_core::list::CaseId;
use comity_core::records::document::{Stance, Title};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "What bears on this decision, as far as you are cleared",
        "Éléments utiles à cette décision, dans la limite de votre habilitation";
    item: "Item", "Élément";
    kind: "Kind", "Nature";
    from: "From", "Provenance";
    date: "Date", "Date";
    marking: "Marking", "Marquage";
    new_evidence: "new evidence", "preuve nouvelle";
    evidence: "evidence", "preuve";
    open_question: "open question", "question sans réponse";
    concern: "concern", "réserves";
    opinion: "opinion", "avis";
    earlier_support: "support for an earlier version", "soutien à une version antérieure";
    reply: "reply", "réponse";
    request: "delisting request", "demande de radiation";
    refused: "refused request", "demande rejetée";
    other: "other", "autre";
    note: "Covering note", "Note d’accompagnement";
    replies: "Reply on the proposal", "Réponse au sujet de la proposition";
    supports: "Supports the proposal", "Soutien à la proposition";
    co_sponsors: "Would co-sponsor the proposal", "Offre de coparrainage";
    asks: "Question on the proposal", "Question sur la proposition";
    has_concerns: "Has concerns about the proposal", "Réserves sur la proposition";
    requests: "Request to delist {}", "Demande de radiation de {}";
    more: "Older items on the page of the case: {}", "Éléments plus anciens, sur la page du dossier : {}";
    further: "Further items on the ballot’s page: {}", "Autres éléments sur la page du scrutin : {}";
} }

/// How many items a printed sheet has.
const PRINTED_MAX: usize = 4;

#[derive(Template)]
#[template(path = "parts/table.html")]
struct TablePart {
    table: Table,
}

pub(super) fn table(language: Language, background: &Background) -> Table {
    let words = Words::of(language);
    let row = |item: &BackgroundItem| {
        vec![
            link(language, item),
            kind(words, item.kind),
            Cell::from(language.member(item.record.originator().as_str())),
            Cell::from(language.time(item.time)),
            Cell::marking(&item.banner),
        ]
    };
    let columns = [words.item, words.kind, words.from, words.date, words.marking];
    let mut rows: Vec<Vec<Cell>> = background.items.iter().map(row).collect();
    if let Some(case) = background.case.last().filter(|_| background.omitted > 0) {
        let mut more = vec![Cell::link(fill(words.more, &[&background.omitted.to_string()]), format!("/cases/{case}"))];
        more.resize_with(columns.len(), Cell::default);
        rows.push(more);
    }
    Table::new(language, words.caption, &columns, rows)
}

/// The first items in one row, for a sheet that is printed. What is new or open comes first.
pub(super) fn fact(language: Language, background: &Background) -> Option<Fact> {
    let words = Words::of(language);
    let mut items: Vec<(Cell, &BackgroundItem)> =
        background.items.iter().map(|it| (kind(words, it.kind), it)).collect();
    items.sort_by_key(|(kind, _)| kind.tone.is_none());
    let line = |(kind, item): &(Cell, &BackgroundItem)| {
        let note = [kind.text.as_str(), language.member(item.record.originator().as_str())].join(", ");
        link(language, item).note(note)
    };
    let more = items.len().saturating_sub(PRINTED_MAX) + background.omitted as usize;
    let more = (more > 0).then(|| Cell::from(fill(words.further, &[&more.to_string()])));
    Fact::several(words.caption, items.iter().take(PRINTED_MAX).map(line).chain(more))
}

pub(super) fn marking<'a>(backgrounds: impl IntoIterator<Item = &'a Background>) -> HighestMarking {
    HighestMarking::of(backgrounds.into_iter().flat_map(Background::banners))
}

fn link(language: Language, item: &BackgroundItem) -> Cell {
    let words = Words::of(language);
    let id = item.record;
    match &item.title.code {
        Some(Title::Opinion { stance, proposal }) => {
            let text = match stance {
                _ if item.kind == BackgroundKind::Reply => words.replies,
                Stance::Support => words.supports,
                Stance::CoSponsor => words.co_sponsors,
                Stance::Question => words.asks,
                Stance::Concern => words.has_concerns,
            };
            Cell::link(text, format!("/proposals/{proposal}#questions"))
        }
        Some(Title::CoveringNote { proposal }) => Cell::link(words.note, format!("/proposals/{proposal}#questions")),
        Some(Title::DelistingRequest { entry }) => {
            Cell::link(fill(words.requests, &[&entry.to_string()]), format!("/requests/{id}"))
        }
        Some(title) => Cell::link(language.title_of(title), format!("/evidence/{id}")),
        None => Cell::link(id.to_string(), format!("/evidence/{id}")),
    }
}

fn kind(words: &Words, kind: BackgroundKind) -> Cell {
    match kind {
        BackgroundKind::NewEvidence => Cell::tag(words.new_evidence, Tone::Waiting),
        BackgroundKind::OpenQuestion => Cell::tag(words.open_question, Tone::Waiting),
        BackgroundKind::Concern => Cell::tag(words.concern, Tone::Waiting),
        BackgroundKind::DelistingRequest => Cell::tag(words.request, Tone::Waiting),
        BackgroundKind::Evidence => words.evidence.into(),
        BackgroundKind::EarlierSupport => words.earlier_support.into(),
        BackgroundKind::Opinion => words.opinion.into(),
        BackgroundKind::Reply => words.reply.into(),
        BackgroundKind::RefusedRequest => words.refused.into(),
        BackgroundKind::Unknown => words.other.into(),
    }
}

impl PageContent {
    /// Puts the table above a form that requests a decision on a case.
    pub(super) async fn with_background(self, context: &RequestContext, case: Vec<CaseId>) -> Result<Self, Problem> {
        let Some(background) = Box::pin(Background::of_case(context.node(), case)).await? else { return Ok(self) };
        let content = TablePart { table: table(context.language, &background) }.render()? + &self.content;
        Ok(Self { marking: self.marking.and(&marking([&background])), content, ..self })
    }
}
