//! The data of a record that is needed for matching and for the scope, so that complete lists need not be in memory.

use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use crate::list::{EntryId, Measure};
use crate::official::designation::Designation;
use crate::official::same_subject::evidence::{UniqueNumber, is_craft};
use crate::official::same_subject::name::ComparedName;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{CountryCode, Programme, Slug, SourceRecord, Subject, SubjectKind};
use crate::text::phrases::{Phrase, SearchableTexts};
use crate::values::edtf::{DateRange, PartialDate};
use crate::values::timestamp::Timestamp;

/// Clones share their data, so the same records can be grouped several times.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Profile(Arc<Fields>);

impl Hash for Profile {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.record.hash(state);
    }
}

impl Deref for Profile {
    type Target = Fields;

    fn deref(&self) -> &Fields {
        &self.0
    }
}

impl DerefMut for Profile {
    fn deref_mut(&mut self) -> &mut Fields {
        Arc::make_mut(&mut self.0)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fields {
    record: SourceRecord,
    pub(super) kind: SubjectKind,
    /// The primary name is the first one.
    pub(super) names: Vec<String>,
    pub(super) birth_dates: Vec<DateRange>,
    post: Box<str>,
    pub(super) countries: Vec<CountryCode>,
    pub(super) numbers: Vec<UniqueNumber>,
    /// The numbers of the forged documents that it uses.
    pub(super) forged: Vec<UniqueNumber>,
    /// The records in other lists that it says are about the same subject.
    pub(super) references: Vec<SourceRecord>,
    links: Vec<SourceRecord>,
    programmes: Vec<Programme>,
    legal_basis: Vec<String>,
    /// What it imposes, if it is known to freeze no assets.
    without_freeze: Option<Vec<Slug>>,
    /// Its names, positions, notes and reasons.
    texts: SearchableTexts,
    listed_on: Option<PartialDate>,
    delisted_on: Option<PartialDate>,
}

impl Profile {
    /// The profile of a record in an official list. If a later snapshot does not have the record any more, give it with `delisted_on`,
    /// the day of that snapshot. Otherwise nobody can know that it was removed.
    pub fn of(designation: &Designation) -> Self {
        let mut profile = Self::new(designation.record.clone(), &designation.subject, &designation.reasons);
        profile.legal_basis = designation.legal_basis.clone();
        profile.without_freeze = designation.freezes_nothing().then(|| designation.imposes.clone());
        profile.listed_on = designation.listed_on;
        profile.delisted_on = designation.delisted_on;
        profile
    }

    /// The profile of an entry that is on the agreed list now.
    pub fn of_entry(entry: &EntryId, part: &PublicPart) -> Self {
        Self::of_part(SourceRecord::of_entry(entry), part)
    }

    /// The profile of a public part that is on no list. `record` is a made-up id.
    pub fn of_part(record: SourceRecord, part: &PublicPart) -> Self {
        Self::new(record, &part.subject, &[])
    }

    /// The profile of an entry whose subject is put together from several texts.
    pub fn of_subject(entry: &EntryId, subject: &Subject) -> Self {
        Self::new(SourceRecord::of_entry(entry), subject, &[])
    }

    /// Whether a measure can stand on this record. One that freezes nothing keeps no freeze alive.
    pub(crate) fn can_bear(&self, measure: &Measure) -> bool {
        let stated = self.without_freeze.as_ref().filter(|_| measure.imposes.iter().any(Measure::is_freeze));
        stated.is_none_or(|stated| stated.iter().any(|imposed| measure.imposes.contains(imposed)))
    }

    /// The same data as another record.
    #[must_use]
    pub fn as_record(&self, record: SourceRecord) -> Self {
        Self(Arc::new(Fields { record, ..Fields::clone(self) }))
    }

    fn new(record: SourceRecord, subject: &Subject, reasons: &[String]) -> Self {
        let primary = subject.primary_name();
        let others = subject.names.iter().map(|name| name.full.as_str()).filter(|name| *name != primary);
        let addresses = subject.addresses.iter().filter_map(|address| address.country);
        let mut countries: Vec<CountryCode> = subject.nationalities.iter().copied().chain(addresses).collect();
        countries.sort_unstable();
        countries.dedup();
        let forged: Vec<UniqueNumber> = subject.identifiers.iter().filter_map(UniqueNumber::forged).collect();
        let numbers = subject.identifiers.iter().filter_map(|identifier| UniqueNumber::of(identifier, subject.kind));
        let names = subject.names.iter().map(|name| &name.full);
        let post = subject.positions.iter().max_by_key(|text| text.len()).or(reasons.first()).or(subject.notes.first());
        let mut fields = Fields {
            kind: subject.kind,
            names: std::iter::once(primary).chain(others).map(str::to_owned).collect(),
            birth_dates: subject.birth_dates.clone(),
            post: post.iter().flat_map(|text| text.chars()).take(POST_MAX_CHARS).collect::<String>().into(),
            countries,
            numbers: numbers.filter(|number| !forged.iter().any(|other| number.may_be(other))).collect(),
            forged,
            references: subject.source_records.iter().filter(|other| **other != record).cloned().collect(),
            links: subject.links.iter().filter_map(|link| link.record.clone()).collect(),
            programmes: subject.programmes.clone(),
            legal_basis: Vec::new(),
            without_freeze: None,
            texts: SearchableTexts::new(names.chain(&subject.positions).chain(&subject.notes).chain(reasons)),
            listed_on: None,
            delisted_on: None,
            record,
        };
        fields.names.shrink_to_fit();
        fields.numbers.shrink_to_fit();
        fields.references.shrink_to_fit();
        fields.links.shrink_to_fit();
        Self(Arc::new(fields))
    }

    pub fn record(&self) -> &SourceRecord {
        &self.record
    }

    /// The primary name.
    pub fn name(&self) -> &str {
        self.names.first().map_or("", String::as_str)
    }

    /// The primary name is the first one.
    pub fn names(&self) -> &[String] {
        &self.names
    }

    pub fn kind(&self) -> SubjectKind {
        self.kind
    }

    pub fn birth_dates(&self) -> &[DateRange] {
        &self.birth_dates
    }

    /// The beginning of its longest position. Some lists have that among their reasons or remarks instead. Can be empty.
    pub fn post(&self) -> &str {
        &self.post
    }

    /// Whether a name, position, note or reason has the phrase.
    pub(crate) fn mentions(&self, phrase: &Phrase) -> bool {
        self.texts.contains(phrase)
    }

    /// The sanctions programmes that it is listed under.
    pub fn programmes(&self) -> &[Programme] {
        &self.programmes
    }

    /// The legal acts.
    pub fn legal_basis(&self) -> &[String] {
        &self.legal_basis
    }

    /// The other records that it says are about the same subject.
    pub fn references(&self) -> &[SourceRecord] {
        &self.references
    }

    /// The records of subjects that it has links to.
    pub fn links(&self) -> &[SourceRecord] {
        &self.links
    }

    /// From when the authority lists it, which can be a day to come. `None` if the list does not say.
    pub fn listed_on(&self) -> Option<PartialDate> {
        self.listed_on
    }

    /// When the authority removed it from its list. `None` if it is on the list.
    pub fn delisted_on(&self) -> Option<PartialDate> {
        self.delisted_on
    }

    pub fn is_on_its_list(&self) -> bool {
        self.delisted_on.is_none()
    }

    /// Whether they can be the same subject. The less the dates of birth of two people agree, the more their names must agree. Companies
    /// and ships change their names, so they differ only if their dates differ, too. Some lists call a ship a company: then it has the ship's name.
    pub(super) fn may_be(&self, other: &Self) -> bool {
        if is_craft(self.kind) != is_craft(other.kind) {
            return have_name_of_one_craft(self, other);
        }
        if !self.are_people(other) {
            return !self.dates_differ(other) || has_name_alike(self, other);
        }
        let least = if self.dates_differ(other) {
            SAME_NAME
        } else if self.birth_dates.is_empty() || other.birth_dates.is_empty() {
            MOST_OF_NAME
        } else {
            HALF_OF_NAME
        };
        self.has_same_birthday(other) || names_agree(self, other, least)
    }

    /// Whether a number that both have shows that they are the same subject. `is_forged`: some list says that somebody uses it falsely.
    pub(super) fn is_joined_by(&self, number: &UniqueNumber, is_forged: bool, other: &Self) -> bool {
        if !self.may_be(other) {
            return false;
        }
        if self.kind == SubjectKind::Person || other.kind == SubjectKind::Person {
            // The user of a forged document has the name and the date of birth of its holder as an alias.
            return !is_forged || are_alike(&primary_of(self), &primary_of(other), SAME_NAME);
        }
        if !number.is_for(self.kind) || !number.is_for(other.kind) {
            let names = |of: &Self| if is_craft(of.kind) { names_of(of) } else { primary_of(of) };
            return have_name_of_one_craft(self, other) || have_same_words(&names(self), &names(other));
        }
        let is_doubtful = is_forged || number.may_be_shared() || self.numbers_differ(other);
        !is_doubtful || names_agree(self, other, SAME_NAME)
    }

    /// Whether each has a number from the same register that the other lacks.
    pub(super) fn numbers_differ(&self, other: &Self) -> bool {
        let those: Vec<&UniqueNumber> = other.numbers.iter().filter(|number| !self.numbers.contains(number)).collect();
        let mut these = self.numbers.iter().filter(|number| !other.numbers.contains(number));
        these.any(|number| those.iter().any(|other| number.excludes(other)))
    }

    /// Whether a record is still about the subject of its earlier version. A company or a ship must have kept a name or a number.
    pub fn continues(&self, earlier: &Self) -> bool {
        if self.are_people(earlier) {
            return self.may_be(earlier);
        }
        self.numbers.iter().any(|number| earlier.numbers.iter().any(|other| number.may_be(other)))
            || names_agree(self, earlier, SAME_NAME)
    }

    /// Whether they have a record or a number in common, or a name and no other dates of birth.
    pub fn seems_to_be(&self, other: &Self) -> bool {
        self.references.iter().any(|record| other.references.contains(record))
            || self.numbers.iter().any(|number| other.numbers.iter().any(|other| number.may_be(other)))
            || (has_same_name(self, other) && !self.dates_differ(other))
    }

    /// Whether both their dates and their names differ.
    pub(super) fn contradicts(&self, other: &Self) -> bool {
        self.dates_differ(other) && !self.may_be(other)
    }

    /// The first of January does not count, because authorities write it if they know only the year.
    pub fn has_same_birthday(&self, other: &Self) -> bool {
        let is_day = |date: &&DateRange| {
            date.to.is_none() && date.from.month().zip(date.from.day()).is_some_and(|day| day != (1, 1))
        };
        self.birth_dates.iter().filter(is_day).any(|day| other.birth_dates.contains(day))
    }

    /// Whether both have dates of birth or foundation, and none of them overlap.
    pub fn dates_differ(&self, other: &Self) -> bool {
        let (these, those) = (&self.birth_dates, &other.birth_dates);
        !these.is_empty() && !those.is_empty() && !these.iter().any(|a| those.iter().any(|b| overlap(a, b)))
    }

    fn are_people(&self, other: &Self) -> bool {
        self.kind == SubjectKind::Person && other.kind == SubjectKind::Person
    }

    /// Keeps the record on its list if the day of its removal has not begun.
    pub fn ignore_later_delisting(&mut self, now: Timestamp) {
        self.delisted_on.take_if(|day| day.is_after(now));
    }

    /// Notes that a snapshot of this day does not have the record any more.
    pub fn delist(&mut self, on: PartialDate) {
        self.delisted_on.get_or_insert(on);
    }
}

/// How many names of each record are compared.
const NAMES_COMPARED: usize = 50;
/// The similarity of names that have one of two words in common.
const HALF_OF_NAME: f64 = 0.5;
/// More than the similarity of names that have two of three words in common, as those of brothers often have.
const MOST_OF_NAME: f64 = 0.7;
/// The least similarity of two spellings of one name.
const SAME_NAME: f64 = 0.85;
/// The least similarity of names that are written alike.
pub(super) const ONE_NAME: f64 = 0.995;
/// How much of a post is kept.
const POST_MAX_CHARS: usize = 80;

pub(super) fn has_one_name(a: &Profile, b: &Profile) -> bool {
    names_agree(a, b, ONE_NAME)
}

/// Whether two records have a similar name.
pub(super) fn has_name_alike(a: &Profile, b: &Profile) -> bool {
    names_agree(a, b, HALF_OF_NAME)
}

/// Whether two records have a name in common, in any spelling.
pub(super) fn has_same_name(a: &Profile, b: &Profile) -> bool {
    names_agree(a, b, SAME_NAME)
}

fn names_agree(a: &Profile, b: &Profile, least: f64) -> bool {
    if a.names.iter().any(|name| b.names.contains(name)) {
        return true;
    }
    are_alike(&names_of(a), &names_of(b), least)
}

fn are_alike(these: &[ComparedName], those: &[ComparedName], least: f64) -> bool {
    these.iter().any(|name| those.iter().any(|other| name.likeness(other) >= least))
}

/// Whether two names are spellings of the same words, with none missing: `Silver Tern` is not `Silver Tern Shipping`.
fn have_same_words(these: &[ComparedName], those: &[ComparedName]) -> bool {
    let is_same = |a: &ComparedName, b: &ComparedName| a.words.len() == b.words.len() && a.likeness(b) >= SAME_NAME;
    these.iter().any(|name| those.iter().any(|other| is_same(name, other)))
}

/// Only the primary name of a company counts, because lists give the names of its ships as its aliases.
fn have_name_of_one_craft(a: &Profile, b: &Profile) -> bool {
    let names = |of: &Profile| {
        let compared = if is_craft(of.kind) { NAMES_COMPARED } else { 1 };
        of.names.iter().take(compared).map(|name| ComparedName::of_craft(name)).collect::<Vec<_>>()
    };
    have_same_words(&names(a), &names(b))
}

fn primary_of(profile: &Profile) -> Vec<ComparedName> {
    ComparedName::all_of(profile.name(), profile.kind == SubjectKind::Person)
}

fn names_of(profile: &Profile) -> Vec<ComparedName> {
    let is_person = profile.kind == SubjectKind::Person;
    profile.names.iter().take(NAMES_COMPARED).flat_map(|name| ComparedName::all_of(name, is_person)).collect()
}

pub(super) fn overlap(a: &DateRange, b: &DateRange) -> bool {
    let ((a_first, a_last), (b_first, b_last)) = (a.span(), b.span());
    a_first <= b_last && b_first <= a_last
}
