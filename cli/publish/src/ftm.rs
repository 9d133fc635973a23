//! `entities.ftm.json`: the list for investigators' and compliance tools.

use std::io;

use comity_core::Timestamp;
use comity_core::official::ftm::{self, Entity, ForgedDocuments};

use crate::agreement::not_objecting;
use crate::edges;
use crate::edition::Edition;
use crate::lines::write_json;
use crate::link_history::Links;
use crate::pieces::Out;
use crate::proven::{ListedEntryState, ProvenList};

pub(crate) fn write(proven: &ProvenList, out: &mut Out<'_>) -> io::Result<()> {
    let links = proven.link_history().at(proven.list().size);
    out.entries(&proven.entries(), |entry, text| {
        let Some(standing) = proven.now(entry) else { return Ok(()) };
        entities(proven, &links, &standing).iter().try_for_each(|entity| write_json(text, entity, standing.edition))
    })
}

/// All entities of one entry, the subject's own first.
pub(crate) fn entities(proven: &ProvenList, links: &Links<'_>, standing: &ListedEntryState<'_>) -> Vec<Entity> {
    let id = standing.id.to_string();
    let (agreeing, others, forged) = if standing.edition >= Edition::Sixth {
        (standing.consents.to_vec(), not_objecting(standing), ForgedDocuments::Marked)
    } else {
        ([standing.consents, standing.silent].concat(), Vec::new(), ForgedDocuments::Unmarked)
    };
    let (mut entities, edges) = match standing.edition >= Edition::Seventh {
        true => (ftm::subject_without_links(&id, &standing.part.subject), edges::of(proven, links, standing)),
        false => (ftm::subject(&id, &standing.part.subject, forged), Vec::new()),
    };
    let mut stubs: Vec<Entity> = Vec::new();
    for edge in edges {
        entities.push(edge.entity);
        stubs.extend(edge.stub.filter(|stub| !stubs.contains(stub)));
    }
    entities.push(ftm::decision(&id, proven.name(), &agreeing, &others, &day(standing.listed), &standing.part));
    entities.extend(ftm::incidents(standing.edition.number(), &id, &standing.part));
    let proceedings = entities.first_mut().map(|subject| ftm::events(subject, &standing.part));
    entities.extend(proceedings.unwrap_or_default());
    entities.extend(standing.measures.iter().map(|one| {
        let (member, measure, ended) = one;
        let status = standing.edition.status(one, standing.changed);
        ftm::measure(standing.edition.number(), &id, *member, measure, *ended, status)
    }));
    let dataset = proven.genesis().document().entry_prefix.to_lowercase();
    for entity in &mut entities {
        entity.datasets.push(dataset.clone());
        entity.first_seen = Some(second(standing.listed));
        entity.last_change = Some(second(standing.changed));
    }
    // A stub has no times, so that it is the same line with each entry.
    entities.extend(stubs.into_iter().map(|stub| Entity { datasets: vec![dataset.clone()], ..stub }));
    entities
}

/// The day of a time, in UTC.
pub(crate) fn day(time: Timestamp) -> String {
    second(time).chars().take("2026-02-07".len()).collect()
}

/// A time in the format of FollowTheMoney: UTC without a zone, to the second.
pub(crate) fn second(time: Timestamp) -> String {
    time.to_string().chars().take("2026-02-07T10:00:00".len()).collect()
}
