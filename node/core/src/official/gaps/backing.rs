//! Finds the details of an entry that its records do not back, and removes those that a source has withdrawn.

use std::collections::BTreeSet;

use crate::list::EntryId;
use crate::official::designation::Designation;
use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::draft::choose_primary_name;
use crate::official::gaps::entry_sources::{EntrySources, VotedText};
use crate::official::gaps::fact::{Fact, Field};
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::history::History;
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::normalise::letters;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{NameKind, SourceRecord, Subject};

/// The most details that one amendment removes, so that its warning names each. Further ones are gaps afterwards.
const REMOVALS_MAX: usize = 50;
/// How many differences the one gap of an entry names.
const DIFFERENCES_MAX: usize = 50;

/// The details of one sort in a subject, such as its names.
type Sort<T> = fn(&Subject) -> &Vec<T>;

/// How the records stand to one detail of an entry.
enum Backing<'a> {
    /// A record has it, or it is the members' own.
    Stands,
    /// These records once had the fact, their last texts lack it, and no live record states it as firmly as the entry.
    Withdrawn(Vec<&'a History>),
    /// Records have it, but they or the entry call it weak or forged.
    Disputed,
    /// Records have it, but with another remark: this one, or none.
    Remarked(String),
    /// No text that this node has seen has it. A list may have withdrawn it before that.
    Unknown,
}

/// What all sorts of details have shown.
#[derive(Default)]
struct Findings {
    withdrawn: Vec<Gap>,
    /// Each in words, and as its part of the gap's id.
    differences: Vec<(String, String)>,
}

/// A gap for each detail that a record has withdrawn, and one for all differences that no earlier text explains.
pub(super) fn unbacked_details(sources: &EntrySources<'_>) -> Vec<Gap> {
    let mut findings = Findings::default();
    findings.add(sources, |it| &it.names);
    findings.add(sources, |it| &it.birth_dates);
    findings.add(sources, |it| &it.birth_places);
    findings.add(sources, |it| &it.nationalities);
    findings.add(sources, |it| &it.identifiers);
    findings.add(sources, |it| &it.addresses);
    findings.add_missing_birth_places(sources);
    let mut ids = BTreeSet::new();
    let mut removals = 0..REMOVALS_MAX;
    let mut gaps = findings.withdrawn;
    gaps.retain(|gap| ids.insert(gap.id) && (gap.remedy.is_none() || removals.next().is_some()));
    gaps.extend(gap_of_differences(sources, &findings.differences));
    gaps
}

impl Findings {
    fn add<T: Compared>(&mut self, sources: &EntrySources<'_>, sort: Sort<T>) {
        for detail in sort(&sources.part.subject) {
            let (described, key) = detail.missing_detail();
            match backing(sources, sort, detail) {
                Backing::Stands => {}
                Backing::Withdrawn(by) => self.withdrawn.push(withdrawal(sources, sort, detail, &by)),
                Backing::Disputed if detail.is_doubted() => {
                    self.differences.push((format!("only the entry calls weak or forged the {described}"), key));
                }
                Backing::Disputed => {
                    self.differences.push((format!("only the records call weak or forged the {described}"), key));
                }
                Backing::Remarked(remark) => {
                    let [ours, theirs] = [detail.remark(), &remark].map(remark_in_words);
                    let words = format!("the entry has {ours} and a record has {theirs} on the {described}");
                    self.differences.push((words, format!("{key} {}", letters(&remark))));
                }
                Backing::Unknown => self.differences.push((format!("no record has the {described}"), key)),
            }
        }
    }

    /// The other sorts of details have a gap each if they are missing, and so has what came after the tabling.
    fn add_missing_birth_places(&mut self, sources: &EntrySources<'_>) {
        let sort: Sort<String> = |it| &it.birth_places;
        for history in sources.histories.iter().filter(|it| it.is_live && sources.cited.contains(it.record())) {
            for place in sort(&history.last.designation.subject) {
                let key = place.key();
                let has_it = |subject: &Subject| has(sort, subject, &key);
                if has_it(&sources.part.subject) || !has_it(&history.at(sources.tabled).designation.subject) {
                    continue;
                }
                let offered = history.since(|text| has_it(&text.subject)).imported;
                let was_left_out = sources.voted.iter().any(|text| {
                    text.drafted.is_some_and(|at| offered <= at)
                        && text.subject.source_records.contains(history.record())
                });
                if !was_left_out && !sources.removed.has(&Fact::of_text(Field::BirthPlace, place)) {
                    let (described, key) = place.missing_detail();
                    self.differences.push((format!("only {} has the {described}", history.record()), key));
                }
            }
        }
    }
}

fn backing<'a, T: Compared>(sources: &EntrySources<'a>, sort: Sort<T>, detail: &T) -> Backing<'a> {
    let key = detail.key();
    let has_withdrawn = |history: &&History| {
        history.earlier.iter().any(|text| has(sort, &text.designation.subject, &key))
            && !has(sort, &history.last.designation.subject, &key)
    };
    let withdrawn_by: Vec<&History> = sources.histories.iter().filter(has_withdrawn).collect();
    let is_it = |stated: &T| T::covers(&stated.key(), &key) && (detail.is_doubted() || !stated.is_doubted());
    let is_still_stated =
        sources.histories.iter().filter_map(History::live).any(|it| sort(&it.subject).iter().any(is_it));
    if !withdrawn_by.is_empty() && !is_still_stated {
        return Backing::Withdrawn(withdrawn_by);
    }
    // If an earlier text had it as the entry does, the change of that record has a gap.
    let texts = sources.histories.iter().chain(sources.strangers).flat_map(History::texts);
    let mut backing = Backing::Unknown;
    for stated in texts.flat_map(|text| sort(&text.designation.subject)).filter(|it| T::covers(&it.key(), &key)) {
        // The remark on a street says nothing about a bare country in the entry.
        let is_other_detail = detail.remark().is_empty() && stated.key() != key;
        backing = if stated.is_doubted() != detail.is_doubted() {
            Backing::Disputed
        } else if has_same_remark(stated, detail) || is_other_detail {
            return Backing::Stands;
        } else {
            Backing::Remarked(stated.remark().to_owned())
        };
    }
    if is_members_own(sources, sort, detail) { Backing::Stands } else { backing }
}

/// Only the versions from which this node drafted a text show that a detail which the text added came from no list.
fn is_members_own<T: Compared>(sources: &EntrySources<'_>, sort: Sort<T>, detail: &T) -> bool {
    let key = detail.key();
    let is_it =
        |it: &T| T::covers(&it.key(), &key) && it.is_doubted() == detail.is_doubted() && has_same_remark(it, detail);
    let has_it = |subject: &Subject| sort(subject).iter().any(is_it);
    let has_added_it = |text: &&VotedText| has_it(&text.subject) && !text.before.as_ref().is_some_and(has_it);
    let adding: Vec<&VotedText> = sources.voted.iter().filter(has_added_it).collect();
    !adding.is_empty() && adding.iter().all(|text| was_drafted_from_imports(sources, text))
}

fn was_drafted_from_imports(sources: &EntrySources<'_>, text: &VotedText) -> bool {
    let Some(drafted) = text.drafted else { return false };
    let cited = official(&text.subject.source_records);
    let was_imported =
        |record: &SourceRecord| sources.history_of(record).is_some_and(|it| it.first().imported <= drafted);
    !cited.is_empty() && cited.iter().all(was_imported)
}

fn has<T: Compared>(sort: Sort<T>, subject: &Subject, key: &T::Key) -> bool {
    sort(subject).iter().any(|known| T::covers(&known.key(), key))
}

fn has_same_remark<T: Compared>(one: &T, other: &T) -> bool {
    letters(one.remark()) == letters(other.remark())
}

fn remark_in_words(remark: &str) -> String {
    if remark.is_empty() { "no remark".to_owned() } else { format!("the remark “{remark}”") }
}

fn official(records: &[SourceRecord]) -> Vec<SourceRecord> {
    records.iter().filter(|record| record.entry().is_none()).cloned().collect()
}

/// INVARIANT: a detail is removed only if every source record of the entry is known in full, and none has it.
fn withdrawal<T: Compared>(sources: &EntrySources<'_>, sort: Sort<T>, detail: &T, by: &[&History]) -> Gap {
    let key = detail.key();
    let described = detail.missing_detail().0;
    let name = sources.part.subject.primary_name();
    let keeping = sources.histories.iter().filter(|it| has(sort, &it.last.designation.subject, &key));
    let mut obstacles: String = keeping.map(|history| format!("; {} still has it", history.record())).collect();
    obstacles.push_str(&sources.unknown_in_words());
    if !has(sort, &sources.part.voted().subject, &key) {
        obstacles.push_str("; a merged entry supplies it, until one amendment adds it and another removes it");
    }
    let is_primary_name = matches!(&described, MissingDetail::Name { text } if text == name);
    if is_primary_name && !sources.histories.iter().any(|history| history.is_live) {
        obstacles.push_str("; no list in use has a name to replace it");
    }
    let records: Vec<SourceRecord> = by.iter().map(|history| history.record().clone()).collect();
    let names: Vec<String> = records.iter().map(ToString::to_string).collect();
    let what = format!("{described}, withdrawn by {}{obstacles}", names.join(", "));
    let entry = &sources.entry.id;
    Gap {
        members: sources.members_of(&records),
        records,
        detail: Some(described),
        remedy: obstacles.is_empty().then_some(Remedy::Remove),
        caused: by.iter().map(|history| history.since(|text| has(sort, &text.subject, &key)).imported).max(),
        ..Gap::of_entry(GapKind::WithdrawnDetail, id_of(entry, detail), entry, name, what)
    }
}

/// Without one of the entry's lists, any detail could come from there. Each new difference gives the gap a new id.
///
/// INVARIANT: it has no remedy, because the details may be the members' own.
fn gap_of_differences(sources: &EntrySources<'_>, differences: &[(String, String)]) -> Option<Gap> {
    let (records, lacking): (Vec<_>, Vec<_>) =
        official(sources.cited).into_iter().partition(|record| sources.history_of(record).is_some());
    if differences.is_empty() || !lacking.iter().all(|record| sources.whole.contains_key(&record.list)) {
        return None;
    }
    let caused = records.iter().filter_map(|record| Some(sources.history_of(record)?.first().imported)).min()?;
    let entry = &sources.entry.id;
    let entry_id = entry.to_string();
    let keys: BTreeSet<&str> = differences.iter().map(|(_, key)| key.as_str()).collect();
    let about: Vec<&str> = [entry_id.as_str(), "details"].into_iter().chain(keys).collect();
    let id = GapId::of(GapKind::ChangedAtSource, &about);

    let mut parts: Vec<String> = differences.iter().take(DIFFERENCES_MAX).map(|(words, _)| words.clone()).collect();
    let more = differences.len() - parts.len();
    parts.extend((more > 0).then(|| format!("and {more} more")));
    parts.extend(lacking.iter().map(|record| format!("this node lacks {record}")));
    let what = format!("the entry differs from today's records: {}{}", parts.join("; "), sources.unread_in_words());
    Some(Gap {
        members: sources.members_of(&records),
        records,
        caused: Some(caused),
        ..Gap::of_entry(GapKind::ChangedAtSource, id, entry, sources.part.subject.primary_name(), what)
    })
}

/// An entry's text without the details of these gaps. The primary name of `designations` replaces a withdrawn one.
pub fn without_details(
    entry: &EntryId,
    part: &PublicPart,
    designations: &[Designation],
    gaps: &BTreeSet<GapId>,
) -> PublicPart {
    let mut part = part.clone();
    let subject = &mut part.subject;
    subject.names.retain(|it| !gaps.contains(&id_of(entry, it)));
    subject.birth_dates.retain(|it| !gaps.contains(&id_of(entry, it)));
    subject.birth_places.retain(|it| !gaps.contains(&id_of(entry, it)));
    subject.nationalities.retain(|it| !gaps.contains(&id_of(entry, it)));
    subject.identifiers.retain(|it| !gaps.contains(&id_of(entry, it)));
    subject.addresses.retain(|it| !gaps.contains(&id_of(entry, it)));
    if subject.names.iter().all(|name| name.kind != NameKind::Primary) {
        choose_primary_name(subject, designations);
    }
    part
}

fn id_of(entry: &EntryId, detail: &impl Compared) -> GapId {
    let (detail, key) = detail.missing_detail();
    GapId::of(GapKind::WithdrawnDetail, &[&entry.to_string(), detail.parts().0, &key])
}
