//! Finds the details of an entry that a source has withdrawn, and removes them.

use std::collections::{BTreeMap, BTreeSet};

use crate::designation::Designation;
use crate::gaps::compared::Compared;
use crate::gaps::draft::choose_primary_name;
use crate::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::gaps::history::{History, RecordText};
use crate::list::EntryId;
use crate::member::MemberId;
use crate::proposal::PublicPart;
use crate::subject::{NameKind, Slug, SourceRecord, Subject};

/// The most details that one amendment removes, so that its warning names each. Further ones are gaps afterwards.
const REMOVALS_MAX: usize = 50;

/// The details that a live record had and has no more. `histories` are those of all records of the entry's subject.
/// `unread` are the lists whose last import could not read everything.
pub(super) fn withdrawn_details(
    entry: &EntryId,
    subject: &Subject,
    histories: &[History],
    whose: &BTreeMap<Slug, MemberId>,
    unread: &BTreeSet<Slug>,
) -> Vec<Gap> {
    let search = Search { entry, subject, histories, whose, unread };
    let mut gaps = [
        search.among(|it| &it.names),
        search.among(|it| &it.birth_dates),
        search.among(|it| &it.birth_places),
        search.among(|it| &it.nationalities),
        search.among(|it| &it.identifiers),
        search.among(|it| &it.addresses),
    ]
    .concat();
    let (mut ids, mut removals) = (BTreeSet::new(), 0..REMOVALS_MAX);
    gaps.retain(|gap| ids.insert(gap.id) && (gap.remedy.is_none() || removals.next().is_some()));
    gaps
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
    let (detail, key) = detail.described();
    GapId::of(GapKind::WithdrawnDetail, &[&entry.to_string(), detail.parts().0, &key])
}

struct Search<'a> {
    entry: &'a EntryId,
    subject: &'a Subject,
    histories: &'a [History],
    whose: &'a BTreeMap<Slug, MemberId>,
    unread: &'a BTreeSet<Slug>,
}

impl Search<'_> {
    fn among<T: Compared>(&self, of: impl Fn(&Subject) -> &Vec<T>) -> Vec<Gap> {
        let changed = Vec::from_iter(self.histories.iter().filter(|it| it.is_live && !it.earlier.is_empty()));
        if changed.is_empty() {
            return Vec::new();
        }
        let keys = |text: &RecordText| Vec::from_iter(of(&text.designation.subject).iter().map(T::key));
        let had = |it: &History| Vec::from_iter(it.earlier.iter().flat_map(keys));
        let changed = Vec::from_iter(changed.into_iter().map(|it| (it, had(it), keys(&it.last))));
        let last = Vec::from_iter(self.histories.iter().map(|it| (it.record(), keys(&it.last))));
        let gap = |detail: &T| {
            let key = detail.key();
            let has = |keys: &[T::Key]| keys.iter().any(|known| T::covers(known, &key));
            let by = changed.iter().filter(|(_, before, now)| has(before) && !has(now));
            let by = Vec::from_iter(by.map(|(history, ..)| *history));
            let has_it = |it: &Designation| of(&it.subject).iter().any(|known| T::covers(&known.key(), &key));
            let caused = by.iter().map(|history| history.since(has_it).imported).max()?;
            let by = by.iter().map(|history| history.record().clone()).collect();
            let keeping = last.iter().filter(|(_, keys)| has(keys)).map(|(record, _)| *record);
            Some(Gap { caused: Some(caused), ..self.gap(detail, by, &Vec::from_iter(keeping)) })
        };
        of(self.subject).iter().filter_map(gap).collect()
    }

    /// INVARIANT: a detail is removed only if every source record of the entry is known in full, and none has it.
    fn gap(&self, detail: &impl Compared, records: Vec<SourceRecord>, keeping: &[&SourceRecord]) -> Gap {
        let is_known = |record: &SourceRecord| self.histories.iter().any(|it| it.is_of(record));
        let unknown = self.subject.source_records.iter().filter(|it| it.entry().is_none() && !is_known(it));
        let obstacles = keeping.iter().map(|record| format!("; {record} still has it"));
        let obstacles = obstacles.chain(unknown.map(|record| format!("; this node lacks {record}")));
        let unread = self.unread.iter().filter(|list| self.histories.iter().any(|it| it.record().list == **list));
        let obstacles: String = obstacles.chain(unread.map(|list| format!("; {list} was not read in full"))).collect();
        let (by, described) = (Vec::from_iter(records.iter().map(ToString::to_string)), detail.described().0);
        let what = format!("{described}, withdrawn by {}{obstacles}", by.join(", "));
        let (id, name) = (id_of(self.entry, detail), self.subject.primary_name());
        Gap {
            members: records.iter().filter_map(|record| self.whose.get(&record.list)).copied().collect(),
            records,
            detail: Some(described),
            remedy: obstacles.is_empty().then_some(Remedy::Remove),
            ..Gap::of_entry(GapKind::WithdrawnDetail, id, self.entry, name, what)
        }
    }
}
