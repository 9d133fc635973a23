//! Writes attacks, roles in them, and proceedings as entities.

use crate::official::ftm::entity::Entity;
use crate::official::ftm::link;
use crate::official::ftm::write::{
    ADDRESS_MAX_CHARS, IDENTIFIER_MAX_CHARS, NAME_MAX_CHARS, is_craft, prefix, truncate, what_happened,
};
use crate::records::proposal::{IncidentMention, PublicPart, SubjectEvent};
use crate::subjects::attack;
use crate::subjects::subject::SubjectKind;

/// The kinds of events that are steps of a court case.
const PROCEEDINGS: [&str; 5] = ["warrant", "warrant_quashed", "indictment", "conviction", "acquittal"];

/// The attacks that a subject is held responsible for, each followed by a link with its roles, in an edition of the
/// published format. Ships and aircraft cannot be `involved` in an event, so they have only attacks with such a link.
pub fn incidents(edition: u32, subject: &str, part: &PublicPart) -> Vec<Entity> {
    let (mut entities, is_craft) = (Vec::new(), is_craft(part.subject.kind));
    for (incident, number) in part.incidents.iter().zip(1..).filter(|(it, _)| !is_craft || it.has_attribution()) {
        let mut event = event(subject, number, incident);
        if !is_craft {
            event.add("involved", subject);
        }
        if edition >= 8 {
            event.add("recordId", attack::key(incident));
        }
        let roles = (is_craft || !incident.roles.is_empty()).then(|| {
            let mut link = Entity::new(format!("{}-role", event.id), link::UNKNOWN);
            link.add("subject", subject);
            link.add("object", &event.id);
            incident.roles.iter().for_each(|role| link.add("role", role.as_str()));
            link
        });
        entities.extend([event].into_iter().chain(roles));
    }
    entities
}

fn event(subject: &str, number: usize, incident: &IncidentMention) -> Entity {
    let mut event = Entity::new(format!("{subject}-incident-{number}"), "Event");
    event.caption = what_happened(incident);
    let name = truncate(&event.caption, NAME_MAX_CHARS).to_owned();
    event.add("name", name);
    event.add("startDate", prefix(incident.date.from));
    event.add("endDate", prefix(incident.date.to.unwrap_or(incident.date.from)));
    event.add("location", truncate(&incident.place, ADDRESS_MAX_CHARS));
    incident.country.iter().for_each(|country| event.add("country", country.as_str().to_ascii_lowercase()));
    incident.agent.iter().for_each(|agent| event.add("keywords", agent));
    incident.finding.iter().for_each(|finding| event.add("description", finding));
    incident.attributed_by.iter().for_each(|body| event.add("summary", format!("Attributed by {body}")));
    event
}

/// The court cases of a subject, followed by a `CourtCaseParty` for each of their steps. Its death and all other
/// events are added to its own entity.
///
/// INVARIANT: an event is never a `Sanction` and adds no topic, because tools that screen act on those.
pub fn events(subject: &mut Entity, part: &PublicPart) -> Vec<Entity> {
    let (mut cases, mut steps) = (Vec::<(&SubjectEvent, Entity)>::new(), Vec::new());
    for (event, number) in SubjectEvent::in_order(&part.events).into_iter().zip(1..) {
        if !PROCEEDINGS.contains(&event.kind.as_str()) {
            if event.kind.as_str() == "death" && part.subject.kind == SubjectKind::Person {
                subject.add("deathDate", prefix(event.date));
            }
            subject.add("notes", format!("event: {}", event.one_line()));
            continue;
        }
        let is_same = |first: &SubjectEvent| {
            event.reference.is_some() && (&first.authority, &first.reference) == (&event.authority, &event.reference)
        };
        let at = cases.iter().position(|(first, _)| is_same(first)).unwrap_or_else(|| {
            cases.push((event, court_case(format!("{}-case-{number}", subject.id), event)));
            cases.len() - 1
        });
        let Some((_, case)) = cases.get_mut(at) else { continue };
        case.add("summary", event.one_line());
        let mut step = Entity::new(format!("{}-event-{number}", subject.id), "CourtCaseParty");
        step.add("party", &subject.id);
        step.add("case", &case.id);
        step.add("status", event.kind.as_str());
        step.add("date", prefix(event.date));
        steps.push(step);
    }
    cases.into_iter().map(|(_, case)| case).chain(steps).collect()
}

fn court_case(id: String, first: &SubjectEvent) -> Entity {
    let (mut case, caption) = (Entity::new(id, "CourtCase"), [vec!["Proceedings"], first.source()].concat().join(", "));
    case.add("name", truncate(&caption, NAME_MAX_CHARS));
    first.authority.iter().for_each(|court| case.add("court", court));
    let number = first.reference.iter().filter(|it| it.chars().count() <= IDENTIFIER_MAX_CHARS);
    number.for_each(|number| case.add("caseNumber", number));
    Entity { caption, ..case }
}
