//! The page with the incidents that a proposal cites: typed, or taken from the list or the ministry's own records.

use comity_client::answer::{ListedAttack, Record, RecordFilter};
use comity_core::RecordKind;
use comity_core::records::document::Document;
use comity_core::records::proposal::{IncidentMention, Proposal};
use comity_core::subjects::attack;
use comity_core::subjects::subject::Slug;

use super::events;
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Choice};
use crate::messages::problem::Problem;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;
use crate::pages::editor::{marking, occurrence};
use crate::records::case::incident_cell;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    numbered: "Incident {}", "Incident {}";
    new: "Add an incident", "Ajouter un incident";
    listed: "Cite an attack that is already on the list", "Citer une attaque qui figure déjà sur la liste";
    listed_hint: "Select it, and leave its date, location and country empty. The list then shows it as one \
        attack.",
        "Sélectionnez-la, et laissez vides la date, le lieu et le pays. La liste la présentera comme une seule \
        attaque.";
    recorded: "Cite an incident that your ministry has recorded", "Citer un incident enregistré par votre ministère";
    recorded_hint: "Its date, location, country and agent are copied into the part for publication. Nothing else is copied.", "Sa date, son lieu, son pays et l’agent employé sont repris dans la partie destinée à la publication. Rien d’autre n’est repris.";
    none: "None", "Aucun";
    gone: "This incident is no longer available. Select another, or enter its details below.", "Cet incident n’est plus disponible. Sélectionnez-en un autre ou saisissez ses informations ci-dessous.";
    higher: "This incident has a higher marking than the proposal: {}. Raise the proposal’s marking first, or enter only what may be published.", "Le marquage de cet incident est supérieur à celui de la proposition : {}. Relevez d’abord le marquage de la proposition, ou ne saisissez que ce qui peut être publié.";
    roles: "What was the subject’s role? (optional)", "Quel a été le rôle de la personne ou de l’entité ? (facultatif)";
    attributed_by: "Who attributed the attack? (optional)", "Qui a attribué l’attaque ? (facultatif)";
    attributed_hint: "For example, the OPCW’s Investigation and Identification Team.",
        "Par exemple : l’Équipe d’enquête et d’identification de l’OIAC.";
    two: "Add one attack at a time: select one, or enter its date, location and country.",
        "Ajoutez une attaque à la fois : sélectionnez-en une, ou saisissez sa date, son lieu et son pays.";
} }

pub(crate) const PAGE: &str = "incidents";
const NEW: &str = "incidents[new]";
const LISTED: &str = "listed";
const RECORDED: &str = "recorded";
/// How many of the newest incidents are searched for the ministry's own.
const RECORDED_MAX: usize = 1_000;

/// The incidents that can be cited. A partner's are not offered: only their originator may publish what they say.
pub(crate) async fn citable_incidents(context: &RequestContext) -> Result<Vec<Record>, Problem> {
    let (mut incidents, _) =
        Record::list(context.node(), &RecordFilter::of_kind(RecordKind::Incident), RECORDED_MAX).await?;
    incidents.retain(|it| it.originator == context.person.member && !it.is_withdrawn_or_recalled());
    Ok(incidents)
}

/// The attacks that listed entries name. If the node cannot say, the page works without them.
pub(crate) async fn listed_attacks(context: &RequestContext) -> Vec<ListedAttack> {
    if context.node().row().voting { ListedAttack::list(context.node()).await.unwrap_or_default() } else { Vec::new() }
}

pub(super) fn groups(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let mut groups = editor.items("incidents", [words.numbered, words.new], &proposal.incidents, |at, mention| {
        let chosen = mention.iter().flat_map(|it| &it.roles).map(Slug::as_str);
        let usual = IncidentMention::ROLES;
        let roles = usual.into_iter().chain(chosen.clone().filter(|role| !usual.contains(role)));
        let roles = roles.map(|role| Choice::new(role, capitalised(&language.term("attack_role", role)))).collect();
        let body = mention.and_then(|it| it.attributed_by.as_deref()).unwrap_or_default();
        let mut inputs = occurrence::attack_inputs(language, at, mention);
        inputs.push(Input::line(&format!("{at}.attributed_by"), words.attributed_by, body).hint(words.attributed_hint));
        inputs.push(Input::many(&format!("{at}.roles"), words.roles, roles, chosen));
        inputs
    });
    let recorded = editor.incidents.iter().map(|it| Choice::new(it.id.to_string(), language.record_title(it)));
    let listed = editor.attacks.iter().map(|it| Choice::new(&it.key, incident_cell(language, &it.mention).text));
    let mut selects = Vec::new();
    for (name, label, hint, offered) in [
        (LISTED, words.listed, words.listed_hint, Vec::from_iter(listed)),
        (RECORDED, words.recorded, words.recorded_hint, Vec::from_iter(recorded)),
    ] {
        if !offered.is_empty() {
            let choices = [Choice::new("", words.none)].into_iter().chain(offered).collect();
            selects.push(Input::select(name, label, choices, "").hint(hint));
        }
    }
    Group::fold(&mut groups, proposal.incidents.iter().map(|mention| incident_cell(language, mention).text));
    groups.insert(0, Group { begins_new: Some(PAGE), ..Group::plain(selects) });
    groups.extend(events::groups(editor, proposal));
    groups
}

pub(super) fn read(reader: &mut FormReader, proposal: &mut Proposal) {
    events::read(reader, proposal);
    let is_selected = reader.optional(LISTED).or(reader.optional(RECORDED)).is_some();
    proposal.incidents = reader.items("incidents", |reader, at| {
        // Its fields then describe the selected attack, which `cite` adds.
        if at == NEW && is_selected {
            return None;
        }
        let mut mention = occurrence::read(reader, &format!("{at}."))?;
        add_attribution(reader, at, &mut mention);
        Some(mention)
    });
}

/// Adds what an item's fields say beside the date and the place. An empty field changes nothing.
fn add_attribution(reader: &FormReader, at: &str, mention: &mut IncidentMention) {
    for role in reader.typed.all(&format!("{at}.roles")).filter_map(|code| code.parse::<Slug>().ok()) {
        if !mention.roles.contains(&role) {
            mention.roles.extend([role]);
        }
    }
    let IncidentMention { agent, finding, attributed_by, .. } = mention;
    for (name, value) in [("agent", agent), ("finding", finding), ("attributed_by", attributed_by)] {
        *value = reader.optional(&format!("{at}.{name}")).or(value.take());
    }
}

/// The link to the proposal's marking, if the selected incident could not be cited.
pub(crate) fn remedy(context: &RequestContext, proposal: &Record) -> Option<Cell> {
    let is_refused = context.problem.as_ref()?.fields(context.language).iter().any(|(field, _)| *field == RECORDED);
    is_refused.then(|| marking::link(context.language, proposal, &format!("{}?page={PAGE}", context.path)))
}

/// Cites the attack that was selected, if one was, with the roles and the finding of the new item.
pub(crate) async fn cite(
    editor: &EditorContext<'_>,
    reader: &mut FormReader,
    proposal: &mut Proposal,
) -> Result<(), Problem> {
    let context = editor.context;
    let words = Words::of(context.language);
    let selected = match (context.typed(LISTED), context.typed(RECORDED)) {
        ("", "") => return Ok(()),
        (key, "") => {
            let found = editor.attacks.iter().find(|attack| attack.key == key);
            found.ok_or_else(|| Problem::field(LISTED, words.gone))?.mention.clone()
        }
        ("", _) => selected_incident(editor, proposal).await?,
        _ => return Err(Problem::field(LISTED, words.two)),
    };
    let key = attack::key(&selected);
    let typed = IncidentMention {
        date: reader.value(&format!("{NEW}.date")).unwrap_or(selected.date),
        place: reader.optional(&format!("{NEW}.place")).unwrap_or_else(|| selected.place.clone()),
        country: reader.value(&format!("{NEW}.country")).or(selected.country),
        ..selected.clone()
    };
    reader.check()?;
    if attack::key(&typed) != key {
        return Err(Problem::field(format!("{NEW}.date"), words.two));
    }
    let is_same = |cited: &IncidentMention| {
        attack::key(cited) == key || (cited.date == selected.date && cited.place == selected.place)
    };
    if !proposal.incidents.iter().any(is_same) {
        reader.rename(format!("incidents[{}]", proposal.incidents.len()), NEW.to_owned());
        proposal.incidents.push(selected.clone());
    }
    if let Some(cited) = proposal.incidents.iter_mut().find(|cited| is_same(cited)) {
        cited.country = selected.country.or(cited.country);
        add_attribution(reader, NEW, cited);
    }
    Ok(())
}

/// What may be published of the ministry's own incident that was selected.
async fn selected_incident(editor: &EditorContext<'_>, proposal: &Proposal) -> Result<IncidentMention, Problem> {
    let (context, words) = (editor.context, Words::of(editor.context.language));
    let gone = || Problem::field(RECORDED, words.gone);
    let id = editor.incidents.iter().find(|it| it.id.to_string() == context.typed(RECORDED)).ok_or_else(gone)?.id;
    let record = Record::get(context.node(), id).await?;
    let Ok(Document::Incident(incident)) = record.own_document() else { return Err(gone()) };
    // Otherwise colleagues who are not cleared for the incident would read of it in the proposal.
    if incident.marking.is_more_secret_than(&proposal.marking) {
        return Err(Problem::field(RECORDED, fill(words.higher, &[&record.banner])));
    }
    Ok(occurrence::of(&incident))
}
