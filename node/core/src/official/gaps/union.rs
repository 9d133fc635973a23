//! Combines what several records say about one subject, without duplicates.

use serde::Serialize;

use crate::official::designation::Designation;
use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::fact::{Fact, Stated};
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::normalise::words;
use crate::subjects::subject::{Contact, Craft, Link, Name, NameKind, Programme, SourceRecord, Subject};
use crate::values::canonical;

/// A detail that records have and the subject's text lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SourcedMissingDetail {
    pub(super) detail: MissingDetail,
    /// The text for comparisons.
    pub(super) key: String,
    /// What an entry would say with it.
    pub(super) facts: Vec<Fact>,
    /// The records that have it.
    pub(super) records: Vec<SourceRecord>,
}

/// The largest combined subject, as JSON. It fits into a public part even with the longest statement of case.
const SUBJECT_MAX_BYTES: usize = 160 * 1024;

/// Adds to a subject what records say and it lacks, as long as there is room. Returns the missing names, dates, nationalities,
/// identifiers and addresses, even if `is_wanted` says that they must not be added. Other fields are added without asking.
///
/// Repeating the call adds nothing. The order of the records does not matter.
pub(super) fn unite(
    subject: &mut Subject,
    designations: &[Designation],
    is_wanted: &dyn Fn(&SourcedMissingDetail) -> bool,
) -> Vec<SourcedMissingDetail> {
    let mut records: Vec<&Designation> = designations.iter().collect();
    records.sort_unstable_by(|a, b| a.record.cmp(&b.record));
    let mut union = Union { room: Room::left_by(subject), records, is_wanted, found: Vec::new() };
    union.details(subject);
    union.rest(subject);
    union.found
}

struct Union<'a> {
    records: Vec<&'a Designation>,
    room: Room,
    is_wanted: &'a dyn Fn(&SourcedMissingDetail) -> bool,
    found: Vec<SourcedMissingDetail>,
}

/// An item, and the key by which it is compared.
struct KeyedItem<T, K> {
    item: T,
    key: K,
}

impl<'a> Union<'a> {
    fn details(&mut self, subject: &mut Subject) {
        let name = |name: &Name| {
            // The subject already has its primary name.
            let kind = if name.kind == NameKind::Primary { NameKind::Alias } else { name.kind };
            Name { kind, ..name.clone() }
        };
        // Strong names first, so that a weak name in one list does not hide a strong one in another.
        self.ask(&mut subject.names, |s| s.names.iter().map(name).collect(), |name, _| name.quality as u8);
        self.ask(
            &mut subject.birth_dates,
            |s| s.birth_dates.clone(),
            |date, _| {
                let (from, to) = date.span();
                (to.0 - from.0, to.1 - from.1, to.2 - from.2)
            },
        );
        self.ask(&mut subject.nationalities, |s| s.nationalities.clone(), |_, _| 0);
        self.ask(&mut subject.identifiers, |s| s.identifiers.clone(), |identifier, _| identifier.country.is_none());
        self.ask(&mut subject.addresses, |s| s.addresses.clone(), |_, (words, _)| std::cmp::Reverse(words.len()));
    }

    /// Notes the missing details of a sort, and adds those that are wanted.
    fn ask<T: Compared + Stated + Clone + Serialize, R: Ord>(
        &mut self,
        present: &mut Vec<T>,
        of: impl Fn(&Subject) -> Vec<T>,
        rank: impl Fn(&T, &T::Key) -> R,
    ) {
        let (is_wanted, mut found) = (self.is_wanted, Vec::new());
        self.add(present, of, T::key, rank, T::covers, |item, records| {
            let (detail, key) = item.missing_detail();
            found.push(SourcedMissingDetail { detail, key, facts: vec![item.fact()], records });
            found.last().is_some_and(is_wanted)
        });
        self.found.append(&mut found);
    }

    fn rest(&mut self, subject: &mut Subject) {
        let texts = |text: &String| words(text);
        self.add_all(&mut subject.birth_places, |s| s.birth_places.clone(), texts);
        self.add_all(&mut subject.positions, |s| s.positions.clone(), texts);
        self.add_all(
            &mut subject.contacts,
            |s| s.contacts.clone(),
            |contact: &Contact| (contact.kind.clone(), words(&contact.value).concat()),
        );
        self.add_all(
            &mut subject.programmes,
            |s| s.programmes.clone(),
            |programme: &Programme| (programme.authority.to_lowercase(), programme.code.to_lowercase()),
        );
        let own: Vec<&SourceRecord> = self.records.iter().map(|designation| &designation.record).collect();
        let ties = |s: &Subject| -> Vec<Link> {
            let is_other = |link: &&Link| link.record.as_ref().is_none_or(|record| !own.contains(&record));
            s.links.iter().filter(is_other).cloned().collect()
        };
        self.add_all(&mut subject.links, ties, |link: &Link| {
            (link.relation.clone(), words(&link.name), link.record.clone())
        });
        self.add_all(&mut subject.source_records, |s| s.source_records.clone(), SourceRecord::clone);
        for designation in &self.records {
            let other = &designation.subject;
            if subject.gender.is_none() {
                subject.gender.clone_from(&other.gender);
            }
            if let Some(craft) = &other.craft {
                complete(subject.craft.get_or_insert_default(), craft);
            }
        }
    }

    /// Adds the items that are not there yet.
    fn add_all<T: Clone + Serialize, K: PartialEq>(
        &mut self,
        present: &mut Vec<T>,
        of: impl Fn(&Subject) -> Vec<T>,
        key: impl Fn(&T) -> K,
    ) {
        self.add(present, of, key, |_, _| 0, |known, new| known == new, |_, _| true);
    }

    /// Adds the items that no present item includes, in the order of `rank`.
    fn add<T: Clone + Serialize, K, R: Ord>(
        &mut self,
        present: &mut Vec<T>,
        of: impl Fn(&Subject) -> Vec<T>,
        key: impl Fn(&T) -> K,
        rank: impl Fn(&T, &K) -> R,
        covers: impl Fn(&K, &K) -> bool,
        mut take: impl FnMut(&T, Vec<SourceRecord>) -> bool,
    ) {
        let known: Vec<K> = present.iter().map(&key).collect();
        let mut offered: Vec<(KeyedItem<T, K>, &SourceRecord)> = Vec::new();
        for designation in &self.records {
            let items = of(&designation.subject).into_iter().map(|item| KeyedItem { key: key(&item), item });
            offered.extend(items.map(|item| (item, &designation.record)));
        }
        // The sort is stable, so items of equal rank keep the order of the records.
        offered.sort_by_key(|(keyed, _)| rank(&keyed.item, &keyed.key));
        let mut new: Vec<&KeyedItem<T, K>> = Vec::new();
        for (keyed, _) in &offered {
            let mut all = known.iter().chain(new.iter().map(|keyed| &keyed.key));
            if !all.any(|known| covers(known, &keyed.key)) && self.room.take(present.len() + new.len(), &keyed.item) {
                new.push(keyed);
            }
        }
        for keyed in new {
            let says = |(other, record): &(KeyedItem<T, K>, &SourceRecord)| {
                covers(&keyed.key, &other.key).then(|| (*record).clone())
            };
            let mut records: Vec<SourceRecord> = offered.iter().filter_map(says).collect();
            records.sort_unstable();
            records.dedup();
            if take(&keyed.item, records) {
                present.push(keyed.item.clone());
            }
        }
    }
}

/// How much more the subject may contain.
struct Room {
    bytes: usize,
}

impl Room {
    fn left_by(subject: &Subject) -> Self {
        Self { bytes: SUBJECT_MAX_BYTES.saturating_sub(canonical::to_vec(subject).len()) }
    }

    /// Reserves room for an item. `count` is the number of items of its sort.
    fn take(&mut self, count: usize, item: &impl Serialize) -> bool {
        let bytes = canonical::to_vec(item).len() + 1;
        let fits = count < Subject::MAX_ITEMS && bytes <= self.bytes;
        if fits {
            self.bytes -= bytes;
        }
        fits
    }
}

fn complete(craft: &mut Craft, other: &Craft) {
    let Craft { call_sign, craft_type, tonnage, gross_tonnage, flag, owner } = other;
    for (known, new) in [
        (&mut craft.call_sign, call_sign),
        (&mut craft.craft_type, craft_type),
        (&mut craft.tonnage, tonnage),
        (&mut craft.gross_tonnage, gross_tonnage),
        (&mut craft.flag, flag),
        (&mut craft.owner, owner),
    ] {
        if known.is_none() {
            known.clone_from(new);
        }
    }
}
