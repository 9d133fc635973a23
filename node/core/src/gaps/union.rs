//! Combines what several records say about one subject, without duplicates.

use serde::Serialize;

use crate::canonical;
use crate::designation::Designation;
use crate::edtf::DateRange;
use crate::gaps::missing_detail::MissingDetail;
use crate::gaps::normal::words;
use crate::subject::{Address, Contact, CountryCode, Craft, Link, Name, NameKind, Programme, SourceRecord, Subject};

/// A detail that records have and the subject's text lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Found {
    pub(super) detail: MissingDetail,
    /// The text for comparisons.
    pub(super) key: String,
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
    is_wanted: &dyn Fn(&Found) -> bool,
) -> Vec<Found> {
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
    is_wanted: &'a dyn Fn(&Found) -> bool,
    found: Vec<Found>,
}

/// An item, and the key by which it is compared.
struct Keyed<T, K> {
    item: T,
    key: K,
}

impl<'a> Union<'a> {
    fn details(&mut self, subject: &mut Subject) {
        let is_wanted = self.is_wanted;
        let mut found = Vec::new();
        let mut asks = |detail, key: String, records| {
            let new = Found { detail, key, records };
            let wanted = is_wanted(&new);
            found.push(new);
            wanted
        };
        let name = |name: &Name| {
            // The subject already has its primary name.
            let kind = if name.kind == NameKind::Primary { NameKind::Alias } else { name.kind };
            Name { kind, ..name.clone() }
        };
        // Strong names first, so that a weak name in one list does not hide a strong one in another.
        self.add(
            &mut subject.names,
            |s| s.names.iter().map(name).collect(),
            |name| words(&name.full),
            |name, _| name.quality as u8,
            |known, new| known == new,
            |name, key, records| asks(MissingDetail::Name { text: name.full.clone() }, key.join(" "), records),
        );
        self.add(
            &mut subject.birth_dates,
            |s| s.birth_dates.clone(),
            DateRange::span,
            |_, (from, to)| (to.0 - from.0, to.1 - from.1, to.2 - from.2),
            // A day includes the information of its year.
            |known, new| new.0 <= known.0 && known.1 <= new.1,
            |date, _, records| asks(MissingDetail::BirthDate { text: date.to_string() }, date.to_string(), records),
        );
        self.add(
            &mut subject.nationalities,
            |s| s.nationalities.clone(),
            |country| *country,
            |_, _| 0,
            |known, new| known == new,
            |country, _, records| {
                asks(MissingDetail::Nationality { text: country.to_string() }, country.to_string(), records)
            },
        );
        self.add(
            &mut subject.identifiers,
            |s| s.identifiers.clone(),
            |identifier| (identifier.kind.clone(), identifier.normal_form(), identifier.country),
            |identifier, _| identifier.country.is_none(),
            |known, new| {
                let issuers_agree = known.2.is_none() || new.2.is_none() || known.2 == new.2;
                (&known.0, &known.1) == (&new.0, &new.1) && issuers_agree
            },
            |identifier, key, records| {
                let country = key.2.map(|country| format!(" ({country})")).unwrap_or_default();
                let text = format!("{} {}{country}", identifier.kind.as_str().replace('_', " "), identifier.value);
                let key = format!("{} {} {}", key.0, key.1, key.2.map_or("", CountryCode::as_str));
                asks(MissingDetail::Identifier { text }, key, records)
            },
        );
        self.add(
            &mut subject.addresses,
            |s| s.addresses.clone(),
            address_key,
            |_, (words, _)| std::cmp::Reverse(words.len()),
            // `Damascus` adds nothing if there is a street in Damascus.
            |known, new| {
                (new.1.is_none() || known.1 == new.1) && new.0.iter().all(|word| known.0.binary_search(word).is_ok())
            },
            |address, key, records| {
                let key = format!("{} {}", key.0.join(" "), key.1.map_or("", CountryCode::as_str));
                asks(MissingDetail::Address { text: one_line(address) }, key, records)
            },
        );
        self.found = found;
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
        self.add(present, of, key, |_, _| 0, |known, new| known == new, |_, _, _| true);
    }

    /// Adds the items that no present item includes, in the order of `rank`.
    fn add<T: Clone + Serialize, K, R: Ord>(
        &mut self,
        present: &mut Vec<T>,
        of: impl Fn(&Subject) -> Vec<T>,
        key: impl Fn(&T) -> K,
        rank: impl Fn(&T, &K) -> R,
        covers: impl Fn(&K, &K) -> bool,
        mut take: impl FnMut(&T, &K, Vec<SourceRecord>) -> bool,
    ) {
        let known: Vec<K> = present.iter().map(&key).collect();
        let mut offered: Vec<(Keyed<T, K>, &SourceRecord)> = Vec::new();
        for designation in &self.records {
            let items = of(&designation.subject).into_iter().map(|item| Keyed { key: key(&item), item });
            offered.extend(items.map(|item| (item, &designation.record)));
        }
        // The sort is stable, so items of equal rank keep the order of the records.
        offered.sort_by_key(|(keyed, _)| rank(&keyed.item, &keyed.key));
        let mut new: Vec<&Keyed<T, K>> = Vec::new();
        for (keyed, _) in &offered {
            let mut all = known.iter().chain(new.iter().map(|keyed| &keyed.key));
            if !all.any(|known| covers(known, &keyed.key)) && self.room.take(present.len() + new.len(), &keyed.item) {
                new.push(keyed);
            }
        }
        for keyed in new {
            let says = |(other, record): &(Keyed<T, K>, &SourceRecord)| {
                covers(&keyed.key, &other.key).then(|| (*record).clone())
            };
            let mut records: Vec<SourceRecord> = offered.iter().filter_map(says).collect();
            records.sort_unstable();
            records.dedup();
            if take(&keyed.item, &keyed.key, records) {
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

fn address_key(address: &Address) -> (Vec<String>, Option<CountryCode>) {
    let parts = [&address.street, &address.city, &address.region, &address.postal_code];
    let mut all: Vec<String> = parts.into_iter().flatten().flat_map(|part| words(part)).collect();
    if all.is_empty() && address.country.is_none() {
        all = address.remark.as_deref().map(words).unwrap_or_default();
    }
    all.sort_unstable();
    all.dedup();
    (all, address.country)
}

fn one_line(address: &Address) -> String {
    let parts = [&address.street, &address.city, &address.region, &address.postal_code];
    let parts = parts.into_iter().flatten().map(String::as_str);
    let line = parts.chain(address.country.map(CountryCode::as_str)).collect::<Vec<_>>().join(", ");
    if line.is_empty() { address.remark.clone().unwrap_or_default() } else { line }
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
