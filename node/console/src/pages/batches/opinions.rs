//! Gives the same opinion on several proposals of one partner, under one approval.

use comity_client::answer::{ProposalStatus, Record, RecordFilter, RecordState};
use comity_core::{MemberId, RecordId, RecordKind};

use super::selection::{Check, Choose, IDS, Selection};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Table};
use crate::messages::problem::Problem;
use crate::pages::proposals::conversation;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Give one opinion on several proposals", "Donner un même avis sur plusieurs propositions";
    intro: "Choose proposals of one partner. Each has its text and any covering note on its own page. A common text \
        gets the marking of all that you choose.",
        "Choisissez des propositions d’un même partenaire. Le texte de chacune et sa note d’accompagnement figurent \
        sur sa page. Un texte commun reçoit le marquage de l’ensemble des propositions choisies.";
    caption: "Partners’ proposals that are not tabled", "Propositions de partenaires non déposées";
    proposal: "Proposal", "Proposition";
    from: "From", "Provenance";
    marking: "Marking", "Marquage";
    received: "Received", "Réception";
    several: "These proposals are of several partners. Tick those of one partner.",
        "Ces propositions émanent de plusieurs partenaires. Cochez celles d’un seul partenaire.";
} }

pub(in crate::pages) const PATH: &str = "/sets/opinions";
/// The name after `?` of the partner whose proposals are offered.
pub(in crate::pages) const FROM: &str = "from";
/// How many received proposals are read.
const PROPOSALS_MAX: usize = 5_000;

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

/// The readable proposals of partners that are neither tabled nor adopted, and whether there are more.
async fn proposals(context: &RequestContext) -> Result<(Vec<Record>, bool), Problem> {
    let filter = RecordFilter { state: Some(RecordState::Received), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (records, has_more) = Record::list(context.node(), &filter, PROPOSALS_MAX).await?;
    let statuses = ProposalStatus::of_all(context.node(), &records).await?;
    let is_offered = |(record, status): &(Record, ProposalStatus)| {
        use ProposalStatus::{Adopted, Annulled, Tabled};
        !record.title.english.is_empty() && !matches!(status, Tabled { .. } | Adopted { .. } | Annulled { .. })
    };
    Ok((records.into_iter().zip(statuses).filter(is_offered).map(|(record, _)| record).collect(), has_more))
}

fn table(language: Language, records: &[Record], with_tick: impl Fn(Cell, &str) -> Cell) -> Table {
    let words = Words::of(language);
    let row = |record: &Record| {
        let name = Cell::link(language.record_title(record), format!("/proposals/{}", record.id));
        vec![
            with_tick(name, &record.id.to_string()),
            Cell::from(language.member(record.originator.as_str())),
            Cell::marking(&record.banner),
            Cell::from(language.time(record.update_time)),
        ]
    };
    let columns = [words.proposal, words.from, words.marking, words.received];
    Table::new(language, words.caption, &columns, records.iter().map(row).collect())
}

fn marking(records: &[Record]) -> HighestMarking {
    HighestMarking::of(records.iter().map(|record| record.banner.as_str()))
}

pub(super) async fn choose(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let (mut records, has_more) = proposals(context).await?;
    let from: Option<MemberId> = context.query_value(FROM).parse().ok();
    records.retain(|record| from.is_none_or(|from| from == record.originator));
    let table = table(context.language, &records, |name, id| name.tick(IDS, id, false));
    PageContent::new(words.title, marking(&records), &Choose::new(context, words.intro, table, has_more))
}

pub(super) async fn check(context: &RequestContext, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (mut records, _) = proposals(context).await?;
    records.retain(|record| selection.offered.contains(record.id.to_string().as_str()));
    let table = table(context.language, &records, |name, id| selection.tick(name, id));
    let fields = conversation::opinion_fields(context);
    let page = Check::new(context, selection, table, fields, conversation::confirm(context));
    PageContent::new(Words::of(context.language).title, marking(&records), &page)
}

pub(super) async fn request(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let ids: Vec<RecordId> = selection.ids()?;
    if ids.array_windows().any(|[one, next]| one.originator() != next.originator()) {
        return Err(Problem::field(IDS, Words::of(context.language).several));
    }
    conversation::request_opinion(context, &ids, "/".to_owned()).await
}
