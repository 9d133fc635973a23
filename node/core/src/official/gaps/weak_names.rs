//! Finds the names that are weak in an entry, and strong on an official list. A screening passes over weak names.

use crate::official::designation::Designation;
use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::Fact;
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::history::History;
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::revision::{Edit, Revision};
use crate::subjects::subject::{Name, NameKind, Subject};

pub(super) fn weak_names(sources: &EntrySources<'_>) -> Vec<Gap> {
    let subject = &sources.part.subject;
    let weak = subject.names.iter().filter(|name| name.is_doubted() && !has(subject, name, false));
    weak.filter_map(|name| gap_of(sources, name)).collect()
}

fn gap_of(sources: &EntrySources<'_>, name: &Name) -> Option<Gap> {
    let key = name.key();
    // On a list that marks no weak aliases, every alias is read as strong.
    let is_strong_in = |record: &Designation| {
        let counts = |own: &&Name| own.kind == NameKind::Primary || sources.marking_weak.contains(&record.record.list);
        record.subject.names.iter().filter(counts).any(|own| !own.is_doubted() && own.key() == key)
    };
    let strong: Vec<&History> = sources.histories.iter().filter(|it| it.live().is_some_and(is_strong_in)).collect();
    let caused = strong.iter().map(|history| history.since(is_strong_in).imported).min()?;
    let was_known = |history: &&History| {
        sources.was_cited_at_tabling(history)
            && sources.first_text.is_none_or(|text| has(&text.subject, name, true))
            && is_strong_in(&history.at(sources.tabled).designation)
    };
    let was_listed_as_weak = strong.iter().all(was_known);
    // If no record calls it weak, the gap of the entry's differences has it.
    if was_listed_as_weak && !sources.histories.iter().any(|it| has(&it.last.designation.subject, name, true)) {
        return None;
    }
    let decided = if sources.removed.has(&Fact::of_strength(name)) {
        Some("; an amendment has made it weak")
    } else if was_listed_as_weak {
        Some("; the members have listed it as weak beside that record")
    } else {
        sources.removed.objection_to(&[])
    };
    let records: Vec<_> = strong.iter().map(|history| history.record().clone()).collect();
    let detail = MissingDetail::StrongName { text: name.full.clone() };
    let entry = &sources.entry.id;
    let id = GapId::of(GapKind::MissingDetail, &[&entry.to_string(), detail.parts().0, &key.join(" ")]);
    let what = format!("{detail}, which the entry has as a weak alias{}", decided.unwrap_or_default());
    Some(Gap {
        members: sources.members_of(&records),
        records,
        detail: Some(detail),
        remedy: decided.map(|_| Remedy::Reconsider),
        caused: Some(caused),
        revision: Revision { routine: vec![Edit::StrengthenName(key)], of_grounds: Vec::new() },
        ..Gap::of_entry(GapKind::MissingDetail, id, entry, sources.part.subject.primary_name(), what)
    })
}

fn has(subject: &Subject, name: &Name, is_weak: bool) -> bool {
    subject.names.iter().any(|own| own.is_doubted() == is_weak && own.key() == name.key())
}
