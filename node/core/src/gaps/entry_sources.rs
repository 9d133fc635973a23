//! Compares one entry and its measures with everything that its records have said.

use std::collections::{BTreeMap, BTreeSet};

use crate::designation::Designation;
use crate::gaps::changed::{Agreed, Changes};
use crate::gaps::detail::missing_details;
use crate::gaps::fact::Facts;
use crate::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::gaps::history::History;
use crate::gaps::listed_measure::{GivenParts, ListedMeasure};
use crate::gaps::moved::{lost_programmes, moved_programme};
use crate::gaps::own_record::{compared_records, is_under, own_record, removal_of};
use crate::gaps::remarks::new_at_source;
use crate::gaps::removed::Removed;
use crate::gaps::withdrawn::withdrawn_details;
use crate::list::{AttachedMeasure, Entry, Measure};
use crate::member::MemberId;
use crate::network::Network;
use crate::subject::{Slug, SourceRecord};
use crate::timestamp::Timestamp;
use crate::whole_text::WholeText;

/// An entry that is listed, or that has a measure in force, and what it is compared with.
#[derive(Debug, Clone, Copy)]
pub struct EntrySources<'a> {
    pub entry: &'a Entry,
    pub part: &'a WholeText,
    /// When its present text was drafted, or else tabled. What a list said later may be missing from it.
    pub tabled: Timestamp,
    /// Of all records of its subject.
    pub histories: &'a [History],
    /// Of the records that its text names, and that are not about its subject.
    pub strangers: &'a [History],
    /// Those of [`Survey::measures_of`](crate::gaps::Survey::measures_of) that are about this entry, of any member.
    pub bases: &'a [&'a Gap],
    pub removed: &'a Removed,
    /// As in [`Survey`](crate::gaps::Survey).
    pub whose: &'a BTreeMap<Slug, MemberId>,
    /// The lists whose last import could not read everything.
    pub unread: &'a BTreeSet<Slug>,
    pub network: &'a Network,
    /// The member whose node compares. Only it can tell whether it has worded a measure otherwise on purpose.
    pub own: MemberId,
    pub now: Timestamp,
}

impl EntrySources<'_> {
    /// The gaps that need the texts of records.
    pub fn gaps(&self) -> Vec<Gap> {
        let Self { entry, part, histories, whose, .. } = *self;
        let mut gaps = self.remaining_changes();
        if entry.is_listed() {
            gaps.extend(missing_details(&entry.id, part, histories, whose, self.removed));
            gaps.extend(self.withdrawn());
            keep_corrections(&mut gaps);
            self.hold_back_details_of_others(&mut gaps);
            gaps.extend(new_at_source(&entry.id, part, self.tabled, histories, whose));
            for basis in self.bases {
                gaps.extend(moved_programme(entry, part, basis, histories, &self.measures_on(basis)));
                gaps.extend(self.records_with_ended_measures(basis));
            }
            let own = self.bases.iter().filter(|basis| basis.members.contains(&self.own));
            gaps.extend(own.flat_map(|basis| self.differing_measures(basis)));
        }
        gaps
    }

    /// No amendment can remove a detail that the voted text lacks, so none is drafted for that.
    fn withdrawn(&self) -> Vec<Gap> {
        let withdrawn = |subject| withdrawn_details(&self.entry.id, subject, self.histories, self.whose, self.unread);
        let mut gaps = withdrawn(&self.part.subject);
        if self.part.merged_details().is_empty() {
            return gaps;
        }
        let voted = BTreeSet::from_iter(withdrawn(&self.part.voted().subject).iter().map(|gap| gap.id));
        for gap in gaps.iter_mut().filter(|gap| !voted.contains(&gap.id)) {
            gap.remedy = None;
            gap.what.push_str("; a merged entry supplies it, until one amendment adds it and another removes it");
        }
        gaps
    }

    /// Routine must not make a brother's name an alias.
    fn hold_back_details_of_others(&self, gaps: &mut [Gap]) {
        let reused = Vec::from_iter(self.histories.iter().filter(|it| self.other_subject(it).is_some()));
        let is_reused = |record: &SourceRecord| reused.iter().any(|history| history.record() == record);
        for gap in gaps.iter_mut().filter(|gap| gap.kind == GapKind::MissingDetail) {
            if gap.records.iter().all(is_reused) {
                gap.remedy = Some(Remedy::Reconsider);
                gap.what.push_str(", from a record that may be about somebody else now");
            }
        }
    }

    /// The measures of a basis that are not over.
    fn measures_on(&self, basis: &Gap) -> Vec<&Measure> {
        let own = self.entry.unended().filter(|it| basis.members.contains(&it.member)).map(|it| &it.measure);
        own.filter(|measure| !measure.standing(None, self.now).is_over()).collect()
    }

    /// The measures that need an end and no replacement, each with its record, which has left its list.
    fn measures_left_over(&self, basis: &Gap) -> Vec<(&Measure, &SourceRecord)> {
        let measures = self.measures_on(basis);
        let is_left_over =
            |measure: &&Measure| compared_records(measure, &measures, &basis.records, self.histories).is_empty();
        let with_record = |measure| Some((measure, removal_of(measure, &basis.records, self.histories)?.0));
        measures.iter().copied().filter(is_left_over).filter_map(with_record).collect()
    }

    /// A gap for each measure that a replacement would change. One that has lost its programme has another gap.
    fn differing_measures(&self, basis: &Gap) -> Vec<Gap> {
        let stated =
            |it: &Designation| (it.legal_act(), it.first_listed_on(), it.imposes.clone(), it.freezes_nothing());
        let measures = self.measures_on(basis);
        let gap = |measure: &&Measure| {
            let records = compared_records(measure, &measures, &basis.records, self.histories);
            let histories = Vec::from_iter(self.histories.iter().filter(|it| records.contains(it.record())));
            let sources = Vec::from_iter(histories.iter().filter_map(|it| it.stated()));
            let cause = histories.iter().map(|it| it.since(stated)).max_by_key(|text| text.imported);
            let listed = ListedMeasure::of_measure(measure, &sources, &BTreeSet::new(), &GivenParts::default())?;
            let differences = listed.differences(measure);
            if differences.is_empty() || !lost_programmes(measure, self.part, &records, self.histories).is_empty() {
                return None;
            }
            let ends = measures.len() == 1 && listed.leaves_nothing_of(measure);
            let id = GapId::of_differing(&self.entry.id, &measure.id);
            let what = format!("the measure {} differs from {}: {}", measure.id, listed.record, differences.join("; "));
            Some(Gap {
                records: basis.records.clone(),
                members: basis.members.clone(),
                remedy: ends.then_some(Remedy::EndMeasures),
                since: cause.filter(|_| ends).map(|text| text.day.max(measure.from)),
                caused: cause.map(|text| text.imported),
                ..Gap::of_entry(GapKind::DifferingMeasure, id, &self.entry.id, &basis.subject, what)
            })
        };
        measures.iter().filter_map(gap).collect()
    }

    /// One gap for each record that has changed in a way that no other gap shows.
    fn remaining_changes(&self) -> Vec<Gap> {
        let has_changed = self.histories.iter().any(|history| !history.earlier.is_empty());
        let facts = if has_changed { Facts::of_entry(self.part, self.network) } else { Facts::default() };
        let of_subject = self.histories.iter().filter_map(|history| match history.is_live {
            true => self
                .other_subject(history)
                .or_else(|| self.changes_of(history, &facts))
                .or_else(|| self.came_beside_another(history)),
            false => self.left_with_measures(history).or_else(|| self.left_beside_another(history)),
        });
        of_subject.chain(self.strangers.iter().filter_map(|history| self.other_subject(history))).collect()
    }

    fn changes_of(&self, history: &History, facts: &Facts) -> Option<Gap> {
        let bases = Vec::from_iter(self.bases.iter().filter(|basis| basis.records.contains(history.record())));
        let measures = Vec::from_iter(bases.iter().flat_map(|basis| self.measures_on(basis)));
        let is_compared =
            |basis: &&&Gap| basis.members.contains(&self.own) || self.differing_measures(basis).is_empty();
        let agreed = Agreed {
            facts,
            removed: self.removed,
            tabled: self.tabled,
            is_former: !self.entry.is_listed(),
            measures: &measures,
            are_measures_compared: self.entry.is_listed() && !measures.is_empty() && bases.iter().any(is_compared),
        };
        let changes = Changes::of(history, &agreed, self.network);
        let caused = Some(changes.imported()?);
        Some(Gap { caused, ..self.changed(history.record(), &changes.in_words()) })
    }

    /// A list has given the id of one of the entry's records to what seems to be another subject.
    fn other_subject(&self, history: &History) -> Option<Gap> {
        let first = history.texts().next().filter(|first| first.imported > self.tabled)?;
        let before = history.of_other_subject.as_ref().filter(|_| self.names(history.record()))?;
        let [old, new] = [&before.designation.subject, &history.last.designation.subject]
            .map(|subject| format!("“{}” ({})", subject.primary_name(), subject.kind.as_str()));
        let what = format!("it was about {old}, and is now about {new}");
        Some(Gap { caused: Some(first.imported), ..self.changed(history.record(), &what) })
    }

    /// A list has designated the subject once more, under a programme that none of its state's measures has.
    fn came_beside_another(&self, history: &History) -> Option<Gap> {
        let imported = history.first().imported;
        let mut others = self.histories.iter().filter(|it| it.is_live && it.record().list == history.record().list);
        let other = others.find(|it| it.first().imported.max(self.entry.listed_at) < imported)?;
        let basis = self.bases.iter().find(|basis| basis.records.contains(history.record()))?;
        let measures = self.measures_on(basis);
        let mut codes = history.last.designation.subject.programmes.iter().map(|it| &it.code);
        let code = codes.find(|code| !measures.iter().any(|measure| is_under(measure, code)))?;
        let what = format!("it is new beside {}, and no measure is under {code}: attach one", other.record());
        Some(Gap { caused: Some(imported), ..self.changed(history.record(), &what) })
    }

    /// The records that are on their list, as after a return, although the measure on them has ended. That is no
    /// missing measure, because another stands on another record.
    fn records_with_ended_measures(&self, basis: &Gap) -> Vec<Gap> {
        let record_of = |measure: &Measure| Some(own_record(measure, &basis.records, self.histories)?.record());
        let covered = BTreeSet::from_iter(self.measures_on(basis).into_iter().filter_map(record_of));
        // A measure in a state's own words may stand on any of them.
        if covered.is_empty() {
            return Vec::new();
        }
        let mut last_ended = BTreeMap::new();
        for attached in self.entry.measures.iter().filter(|it| basis.members.contains(&it.member)) {
            let record = record_of(&attached.measure).filter(|it| basis.records.contains(it) && !covered.contains(it));
            last_ended.extend(record.map(|record| (record, attached)));
        }
        let entry = &self.entry.id;
        let mut gaps = Vec::new();
        for (record, AttachedMeasure { member, measure, .. }) in last_ended {
            let id = GapId::of(GapKind::ChangedAtSource, &[&entry.to_string(), member.as_str(), measure.id.as_str()]);
            let what = format!("{record} is on its list, and {member}'s measure {} on it has ended", measure.id);
            gaps.push(Gap {
                records: vec![record.clone()],
                members: basis.members.clone(),
                ..Gap::of_entry(GapKind::ChangedAtSource, id, entry, &basis.subject, format!("{what}: attach one"))
            });
        }
        gaps
    }

    /// A list has removed a record whose measure is left over. After a merger, the entry's text need not name it.
    fn left_with_measures(&self, history: &History) -> Option<Gap> {
        let day = history.left?;
        let mut members = BTreeSet::new();
        let mut ids = BTreeSet::new();
        for basis in self.bases {
            for (measure, record) in self.measures_left_over(basis) {
                if record == history.record() {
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
        Some(Gap { members, remedy: Some(Remedy::CheckMeasures), ..self.changed(history.record(), &what) })
    }

    /// A list has removed one of several records of the subject. If it had only this one, that is another gap.
    fn left_beside_another(&self, history: &History) -> Option<Gap> {
        // A record that came later may only be the new id of this one.
        let was_there = |other: &&History| other.first().imported <= history.first().imported.max(self.tabled);
        let mut others = self.histories.iter().filter(|it| it.is_live && it.record().list == history.record().list);
        let other = others.find(was_there).filter(|_| self.names(history.record()))?;
        Some(self.changed(history.record(), &format!("it has left its list, which still has {}", other.record())))
    }

    fn names(&self, record: &SourceRecord) -> bool {
        self.part.subject.source_records.contains(record)
    }

    /// A change about a former entry matters to those who still have a measure on it.
    fn changed(&self, record: &SourceRecord, what: &str) -> Gap {
        let Self { entry, .. } = *self;
        let id = GapId::of(GapKind::ChangedAtSource, &[&entry.id.to_string(), &record.to_string()]);
        let in_force = entry.unended().filter(|it| !it.measure.standing(None, self.now).is_over());
        let members = match entry.is_listed() {
            true => self.whose.get(&record.list).copied().into_iter().collect(),
            false => in_force.map(|it| it.member).collect(),
        };
        let name = self.part.subject.primary_name();
        Gap {
            records: vec![record.clone()],
            members,
            remedy: (!entry.is_listed()).then_some(Remedy::CheckMeasures),
            ..Gap::of_entry(GapKind::ChangedAtSource, id, &entry.id, name, format!("{record} has changed: {what}"))
        }
    }
}

/// A record that brings a removed detail back may be an old copy. Then it also lacks the detail that corrected that one.
fn keep_corrections(gaps: &mut [Gap]) {
    let sort = |gap: &Gap| gap.detail.as_ref().map(|detail| detail.parts().0);
    let returning = gaps.iter().filter(|gap| gap.remedy == Some(Remedy::Reconsider));
    let returning = Vec::from_iter(returning.map(|gap| (sort(gap), gap.records.clone())));
    for gap in gaps.iter_mut().filter(|gap| gap.remedy == Some(Remedy::Remove)) {
        if returning.iter().any(|(of, records)| *of == sort(gap) && gap.records.iter().any(|it| records.contains(it))) {
            gap.remedy = Some(Remedy::Reconsider);
            gap.what.push_str(", which has brought back one that an amendment removed");
        }
    }
}
