//! The page with the incidents that a proposal cites: typed, or taken from the ministry's own records.

use comity_client::answer::{Record, RecordFilter};
use comity_core::RecordKind;
use comity_core::document::Document;
use comity_core::proposal::Proposal;

use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::Reader;
use crate::pages::editor::step::Context;
use crate::pages::editor::{marking, occurrence};
use crate::parts::{Cell, Choice};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    numbered: "Incident {}", "Incident {}";
    new: "Add an incident", "Ajouter un incident";
    recorded: "Cite an incident that your ministry has recorded", "Citer un incident enregistré par votre ministère";
    recorded_hint: "Its date, location, country and agent are copied into the part for publication. Nothing else is copied.", "Sa date, son lieu, son pays et l’agent employé sont repris dans la partie destinée à la publication. Rien d’autre n’est repris.";
    none: "None", "Aucun";
    gone: "This incident is no longer available. Select another, or enter its details below.", "Cet incident n’est plus disponible. Sélectionnez-en un autre ou saisissez ses informations ci-dessous.";
    higher: "This incident has a higher marking than the proposal: {}. Raise the proposal’s marking first, or enter only what may be published.", "Le marquage de cet incident est supérieur à celui de la proposition : {}. Relevez d’abord le marquage de la proposition, ou ne saisissez que ce qui peut être publié.";
} }

pub(crate) const PAGE: &str = "incidents";
const RECORDED: &str = "recorded";
/// How many of the newest incidents are searched for the ministry's own.
const RECORDED_MAX: usize = 1_000;

/// The incidents that can be cited. A partner's are not offered: only their originator may publish what they say.
pub(crate) async fn recorded(visit: &Visit) -> Result<Vec<Record>, Problem> {
    let (mut incidents, _) =
        Record::list(visit.node(), &RecordFilter::of_kind(RecordKind::Incident), RECORDED_MAX).await?;
    incidents.retain(|it| it.originator == visit.person.member && !it.is_withdrawn_or_recalled());
    Ok(incidents)
}

pub(super) fn groups(context: &Context<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words) = (context.visit.language, Words::of(context.visit.language));
    let mut groups = context.items("incidents", [words.numbered, words.new], &proposal.incidents, |at, mention| {
        occurrence::cited(language, at, mention)
    });
    if !context.incidents.is_empty() {
        let incidents = context.incidents.iter().map(|it| Choice::new(it.id.to_string(), language.record_title(it)));
        let choices = [Choice::new("", words.none)].into_iter().chain(incidents).collect();
        groups.insert(
            0,
            Group::plain(vec![Input::select(RECORDED, words.recorded, choices, "").hint(words.recorded_hint)]),
        );
    }
    groups
}

pub(super) fn read(reader: &mut Reader, proposal: &mut Proposal) {
    proposal.incidents = reader.items("incidents", |reader, at| occurrence::read(reader, &format!("{at}.")));
}

/// The link to the proposal's marking, if the selected incident could not be cited.
pub(crate) fn remedy(visit: &Visit, proposal: &Record) -> Option<Cell> {
    let is_refused = visit.problem.as_ref()?.fields(visit.language).iter().any(|(field, _)| *field == RECORDED);
    is_refused.then(|| marking::link(visit.language, proposal, &format!("{}?page={PAGE}", visit.path)))
}

/// Adds the recorded incident that was selected, if one was.
pub(crate) async fn cite(context: &Context<'_>, proposal: &mut Proposal) -> Result<(), Problem> {
    let (visit, words) = (context.visit, Words::of(context.visit.language));
    if visit.typed(RECORDED).is_empty() {
        return Ok(());
    }
    let gone = || Problem::field(RECORDED, words.gone);
    let id = context.incidents.iter().find(|it| it.id.to_string() == visit.typed(RECORDED)).ok_or_else(gone)?.id;
    let record = Record::get(visit.node(), id).await?;
    let Ok(Document::Incident(incident)) = record.own_document() else { return Err(gone()) };
    // Otherwise colleagues who are not cleared for the incident would read of it in the proposal.
    if incident.marking.tier > proposal.marking.tier
        || !incident.marking.compartments.is_subset(&proposal.marking.compartments)
    {
        return Err(Problem::field(RECORDED, fill(words.higher, &[&record.banner])));
    }
    if !proposal.incidents.iter().any(|cited| cited.date == incident.date && cited.place == incident.place) {
        proposal.incidents.push(occurrence::of(&incident));
    }
    Ok(())
}
