//! Adds the same measure of this state to several entries under one approval.

use std::collections::BTreeMap;

use comity_client::answer::{self, Entry, EntryFilter};
use comity_core::Violations;
use comity_core::approvals::approval::ApprovalKind;
use comity_core::list::{Command, EntryId, Measure};

use super::report;
use super::selection::{Check, Choose, IDS, Selection, pending, pending_tag};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Confirm, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::list::attach;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Add a measure to several entries", "Ajouter une mesure à plusieurs inscriptions";
    intro: "Choose the entries that one legal act of your state covers. You describe the measure at the next step.", "Choisissez les inscriptions visées par un même acte juridique de votre État. Vous décrirez la mesure à l’étape suivante.";
    check: "Describe the measure", "Décrire la mesure";
    caption: "Entries on the agreed list", "Inscriptions de la liste commune";
    name: "Name", "Nom";
    own: "Your state’s measures", "Mesures de votre État";
    proposer: "Proposed by", "État proposant";
    listed: "Listed on", "Date d’inscription";
    none: "No measure", "Aucune mesure";
    some: "Measure recorded", "Mesure enregistrée";
    sentence: "once a colleague has approved the batch, the measure is published with each of these entries. You can end it later, entry by entry, but it stays in their history.", "dès l’approbation du lot par un collègue, la mesure est publiée avec chacune de ces inscriptions. Vous pourrez la lever ensuite, inscription par inscription, mais elle restera dans leur historique.";
    send: "Request approval", "Demander l’approbation";
} }

pub(in crate::pages) const PATH: &str = "/sets/measures";
/// How many entries are read.
const ENTRIES_MAX: usize = 20_000;

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

/// `tick` adds the tick to an entry's name. `is_pending` says whether a measure on the entry with this id awaits approval.
fn table(
    context: &RequestContext,
    entries: &[Entry],
    tick: impl Fn(Cell, &str) -> Cell,
    is_pending: impl Fn(&str) -> bool,
) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let rows = entries.iter().map(|entry| {
        let id = entry.id.to_string();
        let acts: Vec<&str> = entry.measures_of(context.person.member).map(|it| it.legal_act.as_str()).collect();
        let own = if is_pending(&id) {
            pending_tag(language)
        } else if acts.is_empty() {
            Cell::tag(words.none, Tone::Neutral)
        } else {
            Cell::tag(words.some, Tone::Calm)
        };
        let name = if entry.subject.is_empty() { &id } else { &entry.subject };
        vec![
            tick(Cell::link(name, format!("/list/{id}")).note(&id), &id),
            own.note(acts.join("; ")),
            language.member(entry.proposer.as_str()).into(),
            language.time(entry.list_time).into(),
        ]
    });
    Table::new(language, words.caption, &[words.name, words.own, words.proposer, words.listed], rows.collect())
}

pub(super) async fn choose(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let (entries, has_more) = Entry::list(context.node(), &EntryFilter::default(), ENTRIES_MAX).await?;
    let pending = pending(context, ApprovalKind::Measure).await?;
    let tick = |name: Cell, id: &str| if pending.contains(id) { name } else { name.tick(IDS, id, false) };
    let table = table(context, &entries, tick, |id| pending.contains(id));
    PageContent::new(words.title, HighestMarking::default(), &Choose::new(context, words.intro, table, has_more))
}

pub(super) async fn check(context: &RequestContext, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let ids: Vec<EntryId> = selection.offered.iter().filter_map(|id| id.parse().ok()).collect();
    let mut entries = Entry::several(context.node(), &ids).await?;
    entries.retain(Entry::is_listed);
    let programme = attach::programme(context, &entries).await?;
    let table = table(context, &entries, |name, id| selection.tick(name, id), |_| false);
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = Check::new(context, selection, table, attach::fields(context, &[], programme), confirm);
    PageContent::new(words.check, HighestMarking::default(), &page)
}

pub(super) async fn request(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    // A number on the national list names one subject.
    let measure = Measure { reference: None, ..attach::typed_measure(context)? };
    // The node would leave out every entry, and the form would be lost.
    let mut violations = Violations::default();
    measure.check_new("measure", &mut violations);
    violations.into_result()?;
    // A state uses an id only once.
    let with_id = |entry: EntryId| {
        let id = format!("{}-{entry}", measure.id).parse().map_err(|_| Problem::Missing)?;
        Ok((entry, Measure { id, ..measure.clone() }))
    };
    let measures: BTreeMap<EntryId, Measure> =
        selection.ids()?.into_iter().map(with_id).collect::<Result<_, Problem>>()?;
    let requested = answer::measure::attach_all(context.node(), &measures).await?;
    let is_asked = |command: &Command| matches!(command, Command::AttachMeasure(it) if measures.get(&it.entry) == Some(&it.measure));
    Box::pin(report::requested(context, requested, |it| is_asked(&it.command))).await
}
