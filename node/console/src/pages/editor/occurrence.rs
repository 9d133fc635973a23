//! The date, place and agent of an attack, which an incident and a proposal's mention of one have in common.

use comity_core::records::document::Incident;
use comity_core::records::proposal::IncidentMention;

use super::input::Input;
use super::reader::FormReader;
use crate::language::Language;
use crate::language::texts::texts;

texts! { pub(crate) struct Words {
    date: "Date", "Date";
    date_hint: "For example, 4 April 2017 or April 2017.", "Par exemple : 4 avril 2017 ou avril 2017.";
    place: "Location", "Lieu";
    country: "Country", "Pays";
    agent: "Chemical agent", "Agent chimique";
    agent_hint: "For example, sarin or chlorine.", "Par exemple : sarin ou chlore.";
    finding: "Finding", "Constatation";
    finding_hint: "The report and its paragraph.", "Le rapport et son paragraphe.";
    no_date: "Enter the date of the incident.", "Saisissez la date de l’incident.";
    no_place: "Enter the location of the incident.", "Saisissez le lieu de l’incident.";
} }

/// An incident without its description, attributions and sources.
pub(crate) fn of(incident: &Incident) -> IncidentMention {
    IncidentMention::new(incident.date, incident.place.clone(), incident.country, incident.agent.clone())
}

/// The names of the fields begin with `prefix`.
pub(crate) fn inputs(language: Language, prefix: &str, mention: Option<&IncidentMention>) -> Vec<Input> {
    let words = Words::of(language);
    let line = |name: &str, label: &str, text: Option<String>| {
        Input::line(&format!("{prefix}{name}"), label, text.unwrap_or_default())
    };
    let country = mention.and_then(|it| it.country).map(|country| language.member(country.as_str()).to_owned());
    vec![
        line("date", words.date, mention.map(|it| language.dates(it.date))).hint(words.date_hint),
        line("place", words.place, mention.map(|it| it.place.clone())),
        line("country", words.country, country),
        line("agent", words.agent, mention.and_then(|it| it.agent.clone())).hint(words.agent_hint),
    ]
}

/// The fields of the attack at this place of a list, with its finding.
pub(crate) fn attack_inputs(language: Language, at: &str, mention: Option<&IncidentMention>) -> Vec<Input> {
    let (words, finding) = (Words::of(language), mention.and_then(|it| it.finding.as_deref()).unwrap_or_default());
    let mut inputs = inputs(language, &format!("{at}."), mention);
    inputs.push(Input::text(&format!("{at}.finding"), words.finding, 2, finding).hint(words.finding_hint));
    inputs
}

/// `None` after an error in the date.
pub(crate) fn read(reader: &mut FormReader, prefix: &str) -> Option<IncidentMention> {
    let (words, name) = (Words::of(reader.language), |field: &str| format!("{prefix}{field}"));
    reader.required(&name("date"), words.no_date);
    let date = reader.value(&name("date"));
    let place = reader.required(&name("place"), words.no_place);
    let country = reader.value(&name("country"));
    let attack = IncidentMention::new(date?, place, country, reader.optional(&name("agent")));
    Some(IncidentMention { finding: reader.optional(&name("finding")), ..attack })
}
