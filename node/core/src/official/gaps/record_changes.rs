//! One gap for each record that has changed, or has left its list, in a way that no other gap shows.

use std::collections::BTreeSet;

use crate::list::Measure;
use crate::official::gaps::changed::{Changes, ComparisonBase};
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::{Fact, Facts};
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::generated::quotations_of;
use crate::official::gaps::history::History;
use crate::official::gaps::measure_gaps::differing_measures;
use crate::official::gaps::outdated::OutdatedDetails;
use crate::subjects::subject::SourceRecord;

pub(super) fn changed_records(sources: &EntrySources<'_>) -> Vec<Gap> {
    let has_changed = sources.histories.iter().any(|history| !history.earlier.is_empty());
    let facts = if has_changed { Facts::of_entry(sources.part, sources.network) } else { Facts::default() };
    let of_subject = sources.histories.iter().filter_map(|history| match history.is_live {
        true => other_subject(sources, history).or_else(|| changes_of(sources, history, &facts)),
        false => of_former_record(sources, history, &facts),
    });
    of_subject.chain(sources.strangers.iter().filter_map(|history| other_subject(sources, history))).collect()
}

/// A record that has left, or whose list is retired, still shows what it withdrew.
fn of_former_record(sources: &EntrySources<'_>, history: &History, facts: &Facts) -> Option<Gap> {
    let left = left_with_measures(sources, history).or_else(|| left_beside_another(sources, history));
    let Some(withdrawn) = changes_of(sources, history, facts) else { return left };
    let Some(left) = left else { return Some(withdrawn) };
    Some(Gap { what: format!("{}. Before that, {}", left.what, withdrawn.what), ..left })
}

fn changes_of(sources: &EntrySources<'_>, history: &History, facts: &Facts) -> Option<Gap> {
    if history.earlier.is_empty() {
        return None;
    }
    let bases: Vec<&Gap> = sources.bases.iter().copied().filter(|it| it.records.contains(history.record())).collect();
    let measures: Vec<&Measure> = bases.iter().flat_map(|basis| sources.pairing(basis).measures().to_vec()).collect();
    let is_compared =
        |basis: &&Gap| basis.members.contains(&sources.own) || differing_measures(sources, basis).is_empty();
    let others = sources.histories.iter().filter(|other| other.record() != history.record());
    let elsewhere: Vec<Facts> = others.filter_map(History::live).map(Facts::of_record).collect();
    let quotations = quotations_of(sources, history);
    let attributed: Vec<Fact> = quotations.iter().flat_map(|it| Fact::of_prose(it.field, it.text)).collect();
    let agreed = ComparisonBase {
        facts,
        removed: sources.removed,
        elsewhere: &elsewhere,
        attributed: &attributed,
        tabled: sources.tabled,
        is_former: !sources.entry.is_listed(),
        measures: &measures,
        are_measures_compared: sources.entry.is_listed() && !measures.is_empty() && bases.iter().any(is_compared),
    };
    let changes = Changes::of(history, &agreed, sources.network);
    let caused = changes.imported()?;
    let words = changes.in_words();
    let can_be_amended = history.is_live && sources.entry.is_listed();
    let OutdatedDetails { revision, obstacles } =
        if can_be_amended { OutdatedDetails::of(sources, history) } else { OutdatedDetails::default() };
    let gap = change_gap(sources, history.record(), &format!("{words}{obstacles}"));
    let remedy = match (revision.concerns_grounds(), revision.has_routine()) {
        (true, _) => Some(Remedy::ReadFirst),
        (false, true) => Some(Remedy::Amend),
        (false, false) => gap.remedy,
    };
    Some(Gap {
        caused: Some(caused),
        change: Some(format!("{} has changed: {words}{obstacles}", history.record().list)),
        concerns_proposer: changes.concern_text(),
        remedy,
        revision,
        ..gap
    })
}

/// A list has given the id of one of the entry's records to what seems to be another subject.
pub(super) fn other_subject(sources: &EntrySources<'_>, history: &History) -> Option<Gap> {
    let first = history.texts().next().filter(|first| first.imported > sources.tabled)?;
    let before = history.of_other_subject.as_ref().filter(|_| is_named(sources, history.record()))?;
    let [old, new] = [&before.designation.subject, &history.last.designation.subject]
        .map(|subject| format!("“{}” ({})", subject.primary_name(), subject.kind.as_str()));
    let what = format!("it was about {old}, and is now about {new}");
    Some(Gap { caused: Some(first.imported), ..change_gap(sources, history.record(), &what) })
}

/// A list has removed a record that measures cite. After a merger, the entry's text need not name it.
fn left_with_measures(sources: &EntrySources<'_>, history: &History) -> Option<Gap> {
    let day = history.left?;
    let mut members = BTreeSet::new();
    let mut ids = BTreeSet::new();
    for basis in sources.bases {
        let pairing = sources.pairing(basis);
        for measure in pairing.measures() {
            if pairing.record_of(measure).is_some_and(|record| record.record() == history.record()) {
                members.extend(&basis.members);
                ids.insert(measure.id.as_str());
            }
        }
    }
    if ids.is_empty() {
        return None;
    }
    let ids = Vec::from_iter(ids).join(", ");
    let what = format!("it left its list on {day}, and another record stays; measures that stood on it: {ids}");
    Some(Gap { members, remedy: Some(Remedy::CheckMeasures), ..change_gap(sources, history.record(), &what) })
}

/// A list has removed one of several records of the subject. If it had only this one, that is another gap.
fn left_beside_another(sources: &EntrySources<'_>, history: &History) -> Option<Gap> {
    // A record that came later may only be the new id of this one.
    let was_there = |other: &&History| other.first().imported <= history.first().imported.max(sources.tabled);
    let mut others = sources.histories.iter().filter(|it| it.is_live && it.record().list == history.record().list);
    let other = others.find(was_there).filter(|_| is_named(sources, history.record()))?;
    Some(change_gap(sources, history.record(), &format!("it has left its list, which still has {}", other.record())))
}

fn is_named(sources: &EntrySources<'_>, record: &SourceRecord) -> bool {
    sources.part.subject.source_records.contains(record)
}

/// A change about a former entry matters to those who still have a measure on it.
fn change_gap(sources: &EntrySources<'_>, record: &SourceRecord, what: &str) -> Gap {
    let entry = sources.entry;
    let id = GapId::of(GapKind::ChangedAtSource, &[&entry.id.to_string(), &record.to_string()]);
    let records = vec![record.clone()];
    let in_force = entry.unended().filter(|it| !it.measure.standing(None, sources.now).is_over());
    let members = if entry.is_listed() { sources.members_of(&records) } else { in_force.map(|it| it.member).collect() };
    let name = sources.part.subject.primary_name();
    Gap {
        records,
        members,
        remedy: (!entry.is_listed()).then_some(Remedy::CheckMeasures),
        ..Gap::of_entry(GapKind::ChangedAtSource, id, &entry.id, name, format!("{record} has changed: {what}"))
    }
}
