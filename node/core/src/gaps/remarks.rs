//! Finds the remarks and links that a source has added about the subject of an entry.

use std::collections::BTreeSet;

use crate::designation::Designation;
use crate::gaps::entry_sources::EntrySources;
use crate::gaps::gap::{Gap, GapId, GapKind};
use crate::gaps::missing_detail::MissingDetail;
use crate::gaps::normal::{self, letters, words};
use crate::subject::{Link, Subject};

/// How much of a remark is quoted.
const QUOTED_MAX_CHARS: usize = 300;

/// What live records have gained since the entry was tabled, or since their first import, and its text lacks.
pub(super) fn new_at_source(sources: &EntrySources<'_>) -> Vec<Gap> {
    let EntrySources { part, tabled, histories, whose, .. } = *sources;
    let entry = &sources.entry.id;
    // An amendment from routine quotes new reasons, and that does not show that anybody has weighed them.
    let statement = &[sources.first_statement.to_owned()];
    let mut gaps = Vec::new();
    for history in histories.iter().filter(|it| it.is_live && it.last.imported > tabled) {
        let then = &history.at(tabled).designation;
        let now = &history.last.designation;
        let known = sentences(&then.subject, &then.reasons).chain(sentences(&part.subject, statement));
        let mut known: BTreeSet<String> = known.map(letters).chain([String::new()]).collect();
        let links = now.subject.links.iter().filter(|link| !has(&then.subject, link) && !has(&part.subject, link));
        let mut found = Vec::from_iter(links.map(|link| {
            let text = format!("{} {}", link.relation.as_str().replace('_', " "), link.name);
            (text.clone(), MissingDetail::Link { text }, history.since(|it| has(&it.subject, link)))
        }));
        let new = Vec::from_iter(sentences(&now.subject, &now.reasons).filter(|it| known.insert(letters(it))));
        if !new.is_empty() {
            let whole = new.join(". ");
            let mut text: String = whole.chars().take(QUOTED_MAX_CHARS).collect();
            text.extend((text.len() < whole.len()).then_some('…'));
            let has_all = |it: &Designation| {
                let said = BTreeSet::from_iter(sentences(&it.subject, &it.reasons).map(letters));
                new.iter().all(|sentence| said.contains(&letters(sentence)))
            };
            found.push((whole, MissingDetail::Remark { text }, history.since(has_all)));
        }
        gaps.extend(found.into_iter().map(|(whole, detail, cause)| {
            let id = GapId::of(GapKind::NewAtSource, &[&entry.to_string(), &now.record.to_string(), &letters(&whole)]);
            let what = detail.to_string();
            Gap {
                records: vec![now.record.clone()],
                members: whose.get(&now.record.list).copied().into_iter().collect(),
                detail: Some(detail),
                caused: Some(cause.imported),
                change: Some(format!("{} has a new {what}", now.record.list)),
                ..Gap::of_entry(GapKind::NewAtSource, id, entry, part.subject.primary_name(), what)
            }
        }));
    }
    gaps
}

fn sentences<'a>(subject: &'a Subject, more: &'a [String]) -> impl Iterator<Item = &'a str> {
    subject.notes.iter().chain(&subject.positions).chain(more).flat_map(|text| normal::sentences(text))
}

/// A link to an entry has that entry's number as its name, so only its record can be compared.
fn has(subject: &Subject, link: &Link) -> bool {
    let is_same_end =
        |it: &Link| it.record.is_some() && it.record == link.record || words(&it.name) == words(&link.name);
    subject.links.iter().any(|it| it.relation == link.relation && is_same_end(it))
}
