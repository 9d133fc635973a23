//! Tables several proposals under one approval.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::{FilteredDrafts, MixedText, NeedsItsId, Record, RecordFilter, RecordState, RequestedBatch};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::list::Command;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, RecordKind, VersionId};

use super::report;
use super::selection::{Check, Choose, IDS, Selection, pending, pending_tag};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Confirm, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Table several proposals", "Déposer plusieurs propositions";
    intro: "Choose the proposals to submit to all states for decision. Each gets its own ballot.", "Choisissez les propositions à soumettre à la décision de tous les États. Chacune fera l’objet d’un scrutin distinct.";
    check: "Check the proposals to be tabled", "Vérifier les propositions à déposer";
    caption: "Your ministry’s proposals that can be tabled", "Propositions de votre ministère pouvant être déposées";
    proposal: "Proposal", "Proposition";
    status: "Status", "Statut";
    marking: "Marking", "Marquage";
    changed: "Last updated", "Dernière mise à jour";
    draft: "Draft", "Projet";
    shared: "Shared", "Partagée";
    before: "Tabled before, not adopted", "Déjà déposée, non adoptée";
    mixed: "Mixes two different people or bodies", "Confond deux personnes ou entités distinctes";
    struck: "Excluded by an approver", "Écartée par un approbateur";
    higher: "Higher marking than most", "Marquage plus élevé que la plupart";
    sensitive: "Above Restricted, or has a caveat or compartment",
        "Au-dessus de Diffusion restreinte, ou assortie d’une mention ou d’un compartiment";
    left_out: "Left out before for its higher marking", "Déjà exclue pour son marquage plus élevé";
    tick_it: "Left out unless you tick it", "Exclue, sauf si vous la cochez";
    amends: "Amends {}", "Modifie {}";
    sentence: "once a colleague has approved the batch, all states receive the public part of each proposal. You can withdraw a ballot afterwards, but they will have read it. A proposal drafted as an amendment is tabled as one. Incomplete proposals are left out, and the next page lists them.", "dès l’approbation du lot par un collègue, tous les États reçoivent la partie publique de chaque proposition. Vous pourrez ensuite retirer un scrutin, mais ils l’auront lue. Une proposition rédigée comme modification est déposée comme telle. Les propositions incomplètes sont exclues, et la page suivante en donne la liste.";
    send: "Request approval", "Demander l’approbation";
} }

pub(super) const PATH: &str = "/sets/table";
/// How many proposals without a ballot are read, partners' included.
const PROPOSALS_MAX: usize = 20_000;

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

/// This ministry's proposals without a ballot that is open or has adopted them, and whether there are more.
async fn proposals(context: &RequestContext) -> Result<(Vec<Record>, bool), Problem> {
    let filter = RecordFilter { has_ballot: Some(false), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (mut records, has_more) = Record::list(context.node(), &filter, PROPOSALS_MAX).await?;
    records.retain(|it| matches!(it.state, RecordState::Draft | RecordState::Shared | RecordState::Tabled));
    Ok((records, has_more))
}

fn name(language: Language, record: &Record) -> Cell {
    let title = Some(language.record_title(record)).filter(|title| !title.is_empty());
    let amends = record.amends.as_ref().map(|entry| fill(Words::of(language).amends, &[&entry.to_string()]));
    Cell::link(title.unwrap_or_else(|| record.id.to_string()), format!("/proposals/{}", record.id))
        .note(amends.unwrap_or_default())
}

fn status(language: Language, record: &Record) -> Cell {
    let words = Words::of(language);
    match record.state {
        _ if record.is_struck => Cell::tag(words.struck, Tone::Alarm),
        RecordState::Shared => Cell::tag(words.shared, Tone::Active),
        RecordState::Tabled => Cell::tag(words.before, Tone::Alarm),
        _ => Cell::tag(words.draft, Tone::Neutral),
    }
}

fn row(language: Language, record: &Record, name: Cell, status: Cell) -> Vec<Cell> {
    vec![name, status, Cell::marking(&record.banner), language.time(record.update_time).into()]
}

fn table(language: Language, rows: Vec<Vec<Cell>>) -> Table {
    let words = Words::of(language);
    Table::new(language, words.caption, &[words.proposal, words.status, words.marking, words.changed], rows)
}

pub(super) async fn choose(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let ((records, has_more), pending) = futures::try_join!(proposals(context), pending(context, ApprovalKind::Table))?;
    let rows = records.iter().map(|record| {
        if pending.contains(&record.id.to_string()) {
            return row(language, record, name(language, record), pending_tag(language));
        }
        // With the version, so that the node leaves out a proposal that somebody changes meanwhile.
        let name = name(language, record).tick(IDS, format!("{}_{}", record.id, record.etag), false);
        row(language, record, name, status(language, record))
    });
    let page = Choose::new(context, words.intro, table(language, rows.collect()), has_more);
    PageContent::new(words.title, HighestMarking::of(records.iter().map(|it| it.banner.as_str())), &page)
}

/// Reads the value of a tick.
fn version(value: &str) -> Option<(RecordId, VersionId)> {
    let (id, version) = value.split_once('_')?;
    Some((id.parse().ok()?, version.parse().ok()?))
}

pub(super) async fn check(context: &RequestContext, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let values: BTreeMap<RecordId, &str> =
        selection.offered.iter().filter_map(|value| Some((version(value)?.0, *value))).collect();
    let (mut records, _) = proposals(context).await?;
    records.retain(|record| values.contains_key(&record.id));
    let (filtered, mixed) =
        (FilteredDrafts::records(&records).for_tabling(), MixedText::list(context.node(), None).await?);
    if selection.is_filter {
        let higher = records.iter().filter(|it| filtered.record(it) == Some(NeedsItsId::HigherMarking));
        FilteredDrafts::remember(context.node(), &Vec::from_iter(higher.map(|it| it.id))).await?;
    }
    let mut rows: Vec<(bool, Vec<Cell>)> = Vec::new();
    for (record, value) in records.iter().filter_map(|record| Some((record, *values.get(&record.id)?))) {
        let why = filtered.record(record).map(|why| match why {
            NeedsItsId::HigherMarking => words.higher,
            NeedsItsId::TooSensitive => words.sensitive,
            NeedsItsId::LeftOutBefore => words.left_out,
            NeedsItsId::Struck(_) => words.struck,
        });
        let why = mixed.iter().any(|it| it.id == LinkTarget::Record(record.id)).then_some(words.mixed).or(why);
        let (name, why) = (name(language, record), why.filter(|_| selection.is_filter));
        rows.push(match why {
            None => (true, row(language, record, selection.tick(name, value), status(language, record))),
            Some(why) => (
                false,
                row(language, record, name.tick(IDS, value, false), Cell::tag(why, Tone::Alarm).note(words.tick_it)),
            ),
        });
    }
    rows.sort_by_key(|(is_taken, _)| *is_taken);
    let has_left_out = rows.first().is_some_and(|(is_taken, _)| !is_taken);
    let rows = rows.into_iter().map(|(_, row)| row);
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = Check::new(context, selection, table(language, rows.collect()), Vec::new(), confirm);
    let page = if has_left_out { page.unfolded() } else { page };
    PageContent::new(words.check, HighestMarking::of(records.iter().map(|it| it.banner.as_str())), &page)
}

pub(super) async fn request(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let proposals = selection.ticked.iter().map(|value| version(value).map(|(id, version)| (id, Some(version))));
    request_of(context, proposals.collect::<Option<_>>().ok_or(Problem::Missing)?, selection.began_as_filter).await
}

pub(super) async fn request_of(
    context: &RequestContext,
    proposals: Vec<(RecordId, Option<VersionId>)>,
    is_filter: bool,
) -> Result<Done, Problem> {
    let requested = RequestedBatch::table(context.node(), &proposals, is_filter).await?;
    let asked: BTreeSet<RecordId> = proposals.iter().map(|(id, _)| *id).collect();
    let is_asked = |command: &Command| matches!(command, Command::Table(table) if table.motion.proposal().is_some_and(|id| asked.contains(&id)));
    Box::pin(report::requested(context, requested, |it| is_asked(&it.command))).await
}
