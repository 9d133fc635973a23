//! Records the review of several entries, or proposes their delisting, under one approval.

use std::collections::BTreeSet;

use comity_client::Coded;
use comity_client::answer::{Entry, EntryFilter, RequestedBatch, Tasks};
use comity_client::signing::ToSign;
use comity_core::approvals::approval::ApprovalKind;
use comity_core::list::{Command, EntryId, Ground};

use super::report;
use super::selection::{Check, Choose, IDS, Selection, pending, pending_tag};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, Confirm, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions;
use crate::pages::editor::marking;
use crate::pages::gaps::found as gaps;
use crate::pages::review_reasons;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    review: "Record the review of several entries", "Consigner le réexamen de plusieurs inscriptions";
    review_intro: "Choose the entries that your state has reviewed and maintains. For each, the period until the next \
        review starts again.",
        "Choisissez les inscriptions que votre État a réexaminées et maintient. Pour chacune, le délai jusqu’au \
        prochain réexamen recommence à courir.";
    review_check: "Check the entries that are maintained", "Vérifier les inscriptions maintenues";
    review_sentence: "once a colleague has approved the batch, each review is published, without your reasons, and \
        stays in the entry’s history.",
        "dès l’approbation du lot par un collègue, chaque réexamen est publié, sans vos motifs, et demeure dans \
        l’historique.";
    delist: "Propose to delist several entries", "Proposer la radiation de plusieurs inscriptions";
    delist_intro: "Choose the entries that are to be delisted on the same ground. Each gets its own ballot. A court’s \
        annulment or a mistaken identity is proposed on the entry’s own page.",
        "Choisissez les inscriptions à radier pour un même motif. Chacune fera l’objet d’un scrutin distinct. Une \
        annulation par un juge ou une erreur d’identité se propose sur la page de l’inscription.";
    delist_check: "Give the ground for the delistings", "Indiquer le motif des radiations";
    delist_sentence: "once a colleague has approved the batch, all states receive each motion with your reasons. If your \
        state proposed an entry, it can be delisted without any vote. A delisting ends no national measure.",
        "dès l’approbation du lot par un collègue, tous les États reçoivent chaque proposition et vos motifs. Une \
        inscription proposée par votre État peut être radiée sans vote. Une radiation ne lève aucune mesure nationale.";
    ground: "On what ground should the entries be delisted?",
        "Pour quel motif ces inscriptions doivent-elles être radiées ?";
    choose: "Select a ground.", "Sélectionnez un motif.";
    statement: "Statement of reasons, which is published with each", "Motifs, qui sont publiés avec chaque radiation";
    write: "Enter the statement of reasons. All states will read it.",
        "Saisissez les motifs. Tous les États les liront.";
    caption: "Entries on the agreed list", "Inscriptions de la liste commune";
    caption_due: "Entries that your state is to review", "Inscriptions que votre État doit réexaminer";
    name: "Name", "Nom";
    measures: "Measures", "Mesures";
    proposer: "Proposed by", "État proposant";
    due: "To be reviewed by", "À réexaminer avant le";
    own: "Your state has a measure", "Votre État a pris une mesure";
    others: "Only other states have measures", "Seuls d’autres États ont pris des mesures";
    ended: "All measures have ended", "Toutes les mesures ont pris fin";
    none: "No measure yet", "Aucune mesure à ce jour";
    tick_it: "Left out unless you tick it: a review ends this task for every state",
        "Exclue, sauf si vous la cochez : un réexamen clôt cette tâche pour tous les États";
    send: "Request approval", "Demander l’approbation";
} }

pub(super) const REVIEWS_PATH: &str = "/sets/reviews";
pub(super) const DELISTINGS_PATH: &str = "/sets/delistings";
/// How many entries are read.
const ENTRIES_MAX: usize = 20_000;

/// What the entries are chosen for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Review,
    Delist,
}

impl Purpose {
    pub(super) fn title(self, language: Language) -> &'static str {
        let words = Words::of(language);
        if self == Self::Review { words.review } else { words.delist }
    }
}

fn name(entry: &Entry) -> Cell {
    let id = entry.id.to_string();
    Cell::link(if entry.subject.is_empty() { &id } else { &entry.subject }, format!("/list/{id}")).note(&id)
}

fn measures(context: &RequestContext, entry: &Entry) -> Cell {
    let words = Words::of(context.language);
    match (entry.measures_of(context.person.member).next(), entry.measures.iter().all(|it| it.status.is_over())) {
        (Some(_), _) => Cell::tag(words.own, Tone::Active),
        (None, false) => Cell::tag(words.others, Tone::Neutral),
        (None, true) if entry.measures.is_empty() => Cell::tag(words.none, Tone::Neutral),
        (None, true) => Cell::tag(words.ended, Tone::Waiting),
    }
}

fn row(language: Language, entry: &Entry, name: Cell, status: Cell) -> Vec<Cell> {
    vec![name, status, language.member(entry.proposer.as_str()).into(), language.time(entry.review_due_time).into()]
}

fn table(language: Language, caption: &'static str, rows: Vec<Vec<Cell>>) -> Table {
    let words = Words::of(language);
    Table::new(language, caption, &[words.name, words.measures, words.proposer, words.due], rows)
}

/// With `?due=yes`, only the entries whose review is a task. With `?kind=…`, only those with such a gap.
pub(super) async fn choose(context: &RequestContext, purpose: Purpose) -> Result<PageContent, Problem> {
    let (language, words, is_due) =
        (context.language, Words::of(context.language), context.query_value("due") == "yes");
    let (mut entries, has_more) = Entry::list(context.node(), &EntryFilter::default(), ENTRIES_MAX).await?;
    if is_due {
        let due = BTreeSet::from_iter(Tasks::reviews(context.node()).await?);
        entries.retain(|entry| due.contains(&entry.id));
    }
    if !context.query_value(gaps::KIND).is_empty() {
        let with_gap = gaps::entries_to_review(context).await?;
        entries.retain(|entry| with_gap.contains(&entry.id));
    }
    let (kind, intro) = match purpose {
        Purpose::Review => (ApprovalKind::Review, words.review_intro),
        Purpose::Delist => (ApprovalKind::Motion, words.delist_intro),
    };
    let pending = pending(context, kind).await?;
    let rows = entries.iter().map(|entry| match entry.id.to_string() {
        id if pending.contains(&id) => row(language, entry, name(entry), pending_tag(language)),
        id => row(language, entry, name(entry).tick(IDS, id, false), measures(context, entry)),
    });
    let table = table(language, if is_due { words.caption_due } else { words.caption }, rows.collect());
    PageContent::new(purpose.title(language), HighestMarking::default(), &Choose::new(context, intro, table, has_more))
}

pub(super) async fn check(
    context: &RequestContext,
    purpose: Purpose,
    selection: &Selection<'_>,
) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let ids: Vec<EntryId> = selection.offered.iter().filter_map(|id| id.parse().ok()).collect();
    let (mut rows, mut taken) = (Vec::new(), Vec::new());
    for entry in Entry::several(context.node(), &ids).await?.iter().filter(|entry| entry.is_listed()) {
        let id = entry.id.to_string();
        match entry.needs_own_review().filter(|_| purpose == Purpose::Review && selection.is_filter) {
            None => taken.push(row(language, entry, selection.tick(name(entry), &id), measures(context, entry))),
            code => {
                let why = Cell::tag(cautions::kind(language, &Coded { code, english: String::new() }), Tone::Alarm);
                rows.push(row(language, entry, name(entry).tick(IDS, id, false), why.note(words.tick_it)));
            }
        }
    }
    let has_left_out = !rows.is_empty();
    rows.extend(taken);
    let (title, sentence, items) = match purpose {
        Purpose::Review => (words.review_check, words.review_sentence, review_reasons::fields(context)),
        Purpose::Delist => {
            let grounds =
                grounds().map(|ground| Choice::new(ground.as_str(), language.term("ground", ground.as_str())));
            let ground = context.choices("ground", words.ground, grounds.collect());
            let statement = context.field("statement", words.statement).rows(6);
            (words.delist_check, words.delist_sentence, vec![ground.into(), statement.into()])
        }
    };
    let confirm = Confirm::new(language, sentence, words.send);
    let page = Check::new(context, selection, table(language, words.caption, rows), items, confirm);
    PageContent::new(title, marking::chosen_marking(context), &if has_left_out { page.unfolded() } else { page })
}

fn grounds() -> impl Iterator<Item = Ground> {
    Ground::ALL.into_iter().filter(|ground| !ground.annuls())
}

pub(super) async fn review(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let entries: Vec<EntryId> = selection.ids()?;
    let requested =
        RequestedBatch::review(context.node(), &entries, Some(review_reasons::read_fields(context)?)).await?;
    let is_asked = |it: &ToSign| matches!(&it.command, Command::Review(review) if entries.contains(&review.entry));
    Box::pin(report::requested(context, requested, is_asked)).await
}

pub(super) async fn delist(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let (words, statement) = (Words::of(context.language), context.typed("statement"));
    let ground = grounds().find(|ground| ground.as_str() == context.typed("ground"));
    let ground = ground.ok_or_else(|| Problem::field("ground", words.choose))?;
    if statement.is_empty() {
        return Err(Problem::field("statement", words.write));
    }
    let entries: Vec<EntryId> = selection.ids()?;
    let requested = RequestedBatch::delist(context.node(), &entries, ground, statement).await?;
    Box::pin(report::requested(context, requested, |it| it.delists(&entries, ground, statement))).await
}
