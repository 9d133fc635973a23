//! Finds subjects that may be the same, with reasons for and against it. A person must confirm them.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::official::same_subject::evidence::{Reason, is_craft};
use crate::official::same_subject::groups::{Group, Groups};
use crate::official::same_subject::join::pair;
use crate::official::same_subject::profile::{ONE_NAME, Profile, has_name_alike, has_one_name, overlap};
use crate::subjects::subject::{CountryCode, SourceRecord, SubjectKind};
use crate::values::edtf::DateRange;

/// Two records whose subjects may be the same.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    /// The record of one subject that is most similar to the other.
    pub a: SourceRecord,
    pub b: SourceRecord,
    /// The probability from 0 to 100. Only for sorting: no program may decide by it.
    pub score: u8,
    /// The reasons for and against it.
    pub because: Vec<String>,
    pub support: Support,
}

impl Candidate {
    /// Whether similar names can make a candidate of two records, whichever subjects they belong to.
    pub fn is_possible(x: &Profile, y: &Profile) -> bool {
        let are_on_one_list = x.record().list == y.record().list && x.is_on_its_list() && y.is_on_its_list();
        // Lists disagree on dates of birth, so different ones rule out only records that share nothing but a name.
        let may_be_one = || !x.dates_differ(y) || common_country(x, y).is_some() || common_regime(x, y).is_some();
        x.record() != y.record() && (!are_on_one_list || x.has_same_birthday(y)) && may_be_one()
    }
}

/// The score of two records with similar names. It has no sentences, because hundreds of thousands are kept.
#[derive(Debug, Clone)]
pub struct NamePair {
    /// The two names. That of the record with the smaller id comes first.
    names: [Box<str>; 2],
    is_one_name: bool,
    /// Whether the names alone keep it from being supported.
    is_doubtful: bool,
    score: u8,
    support: Support,
}

impl NamePair {
    /// `None` if too much is against it. It depends on nothing but the two records.
    pub fn new([x, y]: [&Profile; 2], similar: &SimilarNames<'_>) -> Option<Self> {
        let dates_differ = x.dates_differ(y);
        if dates_differ && !similar.is_distinctive {
            return None;
        }
        let circumstances = Circumstances::of(x, y);
        let [name, other] = similar.names;
        let score = 70.0 * similar.weight() + circumstances.score;
        let score = shown_score(if dates_differ { score.max(MIN_SCORE) } else { score })?;
        let support = Support::given(x, y, &circumstances);
        let is_doubtful = similar.is_doubtful && support == Support::Supported;
        Some(Self {
            names: if x.record() < y.record() { [name, other] } else { [other, name] }.map(Box::from),
            is_one_name: similar.likeness >= ONE_NAME,
            is_doubtful,
            score,
            support: if is_doubtful { Support::Against } else { support },
        })
    }
}

/// A [`Candidate`] before it is put into words.
#[derive(Debug)]
struct Pair<'a> {
    /// The smaller record first.
    records: [&'a Profile; 2],
    score: u8,
    support: Support,
    common: Common<'a>,
    /// What other records have against it.
    doubts: Vec<String>,
}

/// Why two records are compared at all.
#[derive(Debug)]
enum Common<'a> {
    Names(Cow<'a, NamePair>),
    /// A number or a reference, in words.
    Evidence(String),
}

impl<'a> Pair<'a> {
    fn new(mut records: [&'a Profile; 2], score: u8, support: Support, common: Common<'a>) -> Self {
        records.sort_by_key(|profile| profile.record());
        Self { records, score, support, common, doubts: Vec::new() }
    }

    /// The likeliest pair has the smallest rank.
    fn rank(&self) -> (Reverse<u8>, [&'a SourceRecord; 2]) {
        (Reverse(self.score), self.records.map(Profile::record))
    }

    fn doubt(&mut self, reason: String) {
        self.doubts.push(reason);
        self.support = Support::Against;
    }

    fn into_candidate(self) -> Candidate {
        let [a, b] = self.records;
        let mut because = Circumstances::of(a, b).because;
        match self.common {
            Common::Evidence(reason) => because.insert(0, reason),
            Common::Names(pair) => {
                if because.is_empty() {
                    because.push("nothing but the name is known to agree".to_owned());
                }
                let ([name, other], alike) = (&pair.names, if pair.is_one_name { "are one name" } else { "are alike" });
                because.insert(0, format!("`{name}` and `{other}` {alike}"));
                if pair.is_doubtful {
                    because.push("against it: their names differ by more than their spelling".to_owned());
                }
            }
        }
        because.extend(self.doubts);
        Candidate { a: a.record().clone(), b: b.record().clone(), score: self.score, because, support: self.support }
    }
}

/// `None` if the pair is not to be shown.
fn shown_score(score: f64) -> Option<u8> {
    (score >= MIN_SCORE).then(|| score.min(100.0).round() as u8)
}

/// What there is beside the names. Only a supported pair may be accepted in a set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Support {
    /// A number or a date of birth agrees. For subjects other than people, one name with a country or a programme is enough.
    Supported,
    /// Many people of one country and programme have the same name, so for people these two add nothing.
    NameOnly,
    /// Something is against it.
    Against,
}

impl Support {
    pub(super) fn of(x: &Profile, y: &Profile) -> Self {
        Self::given(x, y, &Circumstances::of(x, y))
    }

    fn given(x: &Profile, y: &Profile, circumstances: &Circumstances) -> Self {
        let has_number = || x.numbers.iter().any(|number| y.numbers.iter().any(|other| number.may_be(other)));
        let is_no_person = x.kind != SubjectKind::Person && y.kind != SubjectKind::Person;
        if circumstances.is_against {
            Self::Against
        } else if circumstances.has_date
            || has_number()
            || (is_no_person && !circumstances.because.is_empty() && has_one_name(x, y))
        {
            Self::Supported
        } else {
            Self::NameOnly
        }
    }
}

/// Pairs with a lower score are not shown.
const MIN_SCORE: f64 = 60.0;
/// If more records have a number in common, it is ignored.
const HOLDERS_MAX: usize = 1_000;
/// How many records are paired for one piece of contested evidence.
const CONTESTED_MAX: usize = 20;

/// The index of a subject, and one of its records.
type GroupMember<'a> = (usize, &'a Profile);

/// A name of each of two records.
#[derive(Debug)]
pub struct SimilarNames<'a> {
    pub names: [&'a str; 2],
    /// 1 for the same words, and about 0.85 for the most distant spellings of one name.
    pub likeness: f64,
    /// From 0 to 1. A frequent name is weak evidence, a rare one is strong evidence.
    pub rarity: f64,
    /// They may well be two names, as those of twins are.
    pub is_doubtful: bool,
    /// Whether the two are the same name, and one so rare that a person must be asked even if the dates of birth
    /// differ.
    pub is_distinctive: bool,
}

impl SimilarNames<'_> {
    /// How much they speak for the pair, up to 1.
    pub fn weight(&self) -> f64 {
        self.likeness * (0.5 + 0.5 * self.rarity)
    }
}

/// Collects the subjects that may be the same.
#[derive(Debug)]
pub struct Candidates<'a> {
    groups: &'a Groups,
    matters: Vec<bool>,
    /// The most likely pair of records for each pair of subjects.
    best: BTreeMap<(usize, usize), Pair<'a>>,
    /// The pairs of subjects whose evidence was not applied.
    contested: BTreeSet<(usize, usize)>,
}

impl<'a> Candidates<'a> {
    /// Begins with the pairs that have a number or a reference in common. `matters` must be true for at least one subject of a pair.
    pub fn new(groups: &'a Groups, matters: impl Fn(&Group) -> bool) -> Self {
        let matters: Vec<bool> = groups.groups.iter().map(matters).collect();
        let mut found = Self { groups, matters, best: BTreeMap::new(), contested: BTreeSet::new() };
        found.by_contested_evidence();
        found.by_number();
        found
    }

    /// The records of the subjects that matter.
    pub fn mattering(&self) -> Vec<&'a Profile> {
        self.members().filter(|(group, _)| self.matters.get(*group) == Some(&true)).map(|(_, it)| it).collect()
    }

    /// Whether similar names would be a reason to ask a person about these records.
    pub fn compares_names(&self, x: &Profile, y: &Profile) -> bool {
        Candidate::is_possible(x, y) && self.open_by_name(x, y).is_some()
    }

    /// Adds two records with similar names, if a person should be asked about their subjects.
    pub fn add(&mut self, [x, y]: [&'a Profile; 2], names: Cow<'a, NamePair>) {
        if let Some((a, b)) = self.open_by_name(x, y) {
            self.keep_best(a, b, Pair::new([x, y], names.score, names.support, Common::Names(names)));
        }
    }

    /// The subjects of two records, if similar names are a reason to ask about them.
    fn open_by_name(&self, x: &Profile, y: &Profile) -> Option<(usize, usize)> {
        let groups = self.groups.position(x.record()).zip(self.groups.position(y.record()));
        groups.filter(|&(a, b)| self.is_open(a, b) && (!self.are_on_one_list(a, b) || x.has_same_birthday(y)))
    }

    /// The most likely first.
    pub fn best(mut self, max: usize) -> Vec<Candidate> {
        self.doubt_by_other_records();
        let mut ranks = Vec::from_iter(self.best.iter().map(|(subjects, pair)| (pair.rank(), *subjects)));
        ranks.sort_unstable();
        let best = ranks.into_iter().take(max).filter_map(|(_, subjects)| self.best.remove(&subjects));
        best.map(Pair::into_candidate).collect()
    }

    fn members(&self) -> impl Iterator<Item = GroupMember<'a>> + use<'a> {
        self.groups.groups.iter().enumerate().flat_map(|(i, group)| group.profiles().iter().map(move |p| (i, p)))
    }

    /// Whether a person should be asked about these two subjects.
    fn is_open(&self, a: usize, b: usize) -> bool {
        let matters = [a, b].iter().any(|group| self.matters.get(*group).copied().unwrap_or(false));
        a != b && matters && !self.groups.different.contains(&pair(a, b))
    }

    fn keep_best(&mut self, a: usize, b: usize, new: Pair<'a>) {
        if self.best.get(&pair(a, b)).is_none_or(|old| new.rank() < old.rank()) {
            self.best.insert(pair(a, b), new);
        }
    }

    /// Adds two records that have more than a name in common. `score` gets what their circumstances count.
    fn add_for(&mut self, (a, x): GroupMember<'a>, (b, y): GroupMember<'a>, reason: String, score: fn(f64) -> f64) {
        let circumstances = Circumstances::of(x, y);
        if let Some(score) = shown_score(score(circumstances.score)) {
            let support = Support::given(x, y, &circumstances);
            self.keep_best(a, b, Pair::new([x, y], score, support, Common::Evidence(reason)));
        }
    }

    /// Pairs with evidence that was not applied because it would have joined too much.
    fn by_contested_evidence(&mut self) {
        for join in &self.groups.contested {
            let members = join.records.iter().take(CONTESTED_MAX).filter_map(|record| {
                let group = self.groups.position(record)?;
                Some((group, self.groups.groups.get(group)?.profiles().iter().find(|p| p.record() == record)?))
            });
            let members: Vec<GroupMember<'a>> = members.collect();
            for (i, x) in members.iter().enumerate() {
                for y in members.iter().skip(i + 1).filter(|y| self.is_open(x.0, y.0)).collect::<Vec<_>>() {
                    let but = if !has_name_alike(x.1, y.1) {
                        "no name of theirs is alike"
                    } else if is_craft(x.1.kind) != is_craft(y.1.kind) && !x.1.may_be(y.1) {
                        "only one of them is a ship or an aircraft"
                    } else if self.is_forged(&join.because) {
                        "a list says that somebody uses this number falsely"
                    } else if match &join.because {
                        Reason::Number(number) => x.1.is_joined_by(number, false, y.1),
                        _ => x.1.may_be(y.1),
                    } {
                        "that would also join what one list, or a person, keeps apart"
                    } else {
                        "their names agree only in part"
                    };
                    self.add_for(*x, *y, format!("{}; but {but}", join.because), |more| 85.0 + more / 2.0);
                    self.contested.insert(pair(x.0, y.0));
                }
            }
        }
    }

    /// The best pair of records may lack what is against it: another record of a subject, or a third subject that one of them would be
    /// joined with too, has another date of birth.
    fn doubt_by_other_records(&mut self) {
        let profiles = |group: usize| self.groups.groups.get(group).map(Group::profiles).unwrap_or_default();
        let differing = |a: usize, b: usize| {
            let (x, y) = profiles(a).iter().find_map(|x| Some((x, profiles(b).iter().find(|y| x.dates_differ(y))?)))?;
            Some(format!("against it: {} and {} have different dates of birth or foundation", x.record(), y.record()))
        };
        let mut partners: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (&(a, b), candidate) in &mut self.best {
            if candidate.support != Support::Against
                && let Some(reason) = differing(a, b)
            {
                candidate.doubt(reason);
            } else if self.contested.contains(&(a, b)) {
                candidate.support = Support::Against;
            } else if candidate.support == Support::Supported {
                partners.entry(a).or_default().push(b);
                partners.entry(b).or_default().push(a);
            }
        }
        for (subject, partners) in partners {
            for partner in &partners {
                let reason = partners.iter().filter(|other| *other != partner).find_map(|it| differing(*partner, *it));
                if let Some((candidate, reason)) = self.best.get_mut(&pair(subject, *partner)).zip(reason) {
                    candidate.doubt(format!("{reason}, and both fit"));
                }
            }
        }
    }

    fn is_forged(&self, because: &Reason) -> bool {
        matches!(because, Reason::Number(number) if self.groups.forged.iter().any(|other| number.may_be(other)))
    }

    /// Pairs with the same number whose issuer is not known in both lists.
    fn by_number(&mut self) {
        let numbers = self.members().flat_map(|member| member.1.numbers.iter().map(move |number| (member, number)));
        let mut numbers = Vec::from_iter(numbers);
        numbers.sort_by_key(|(_, number)| number.without_country());
        let holders = numbers.chunk_by(|(_, a), (_, b)| a.without_country() == b.without_country());
        for holders in holders.filter(|holders| (2..=HOLDERS_MAX).contains(&holders.len())) {
            for (i, (x, number)) in holders.iter().enumerate() {
                for (y, other) in holders.iter().skip(i + 1) {
                    if number.may_be(other) && self.is_open(x.0, y.0) {
                        let mut reason = format!("they have the same {number}, as far as the lists say who issued it");
                        // Lists copy a passport's number into a neighbour's row.
                        if !x.1.may_be(y.1) {
                            reason.push_str("; but their names do not agree");
                            self.contested.insert(pair(x.0, y.0));
                        }
                        self.add_for(*x, *y, reason, |more| 75.0 + more);
                    }
                }
            }
        }
    }

    /// Whether one authority has both on its list now. Then a similar name alone is no reason to ask.
    fn are_on_one_list(&self, a: usize, b: usize) -> bool {
        let lists = |group: usize| {
            let profiles = self.groups.groups.get(group).map(Group::profiles).unwrap_or_default();
            profiles.iter().filter(|profile| profile.is_on_its_list()).map(|profile| &profile.record().list)
        };
        lists(a).any(|list| lists(b).any(|other| other == list))
    }
}

/// What dates, countries and programmes say about two records.
struct Circumstances {
    score: f64,
    because: Vec<String>,
    /// Whether a date of birth or foundation agrees.
    has_date: bool,
    is_against: bool,
}

impl Circumstances {
    fn of(x: &Profile, y: &Profile) -> Self {
        let (x, y) = if x.record() < y.record() { (x, y) } else { (y, x) };
        let mut found = Self { score: 0.0, because: Vec::new(), has_date: false, is_against: false };
        found.dates(&x.birth_dates, &y.birth_dates);
        found.has_date = found.score > 0.0;
        if let Some(country) = common_country(x, y) {
            found.add_reason(8.0, format!("both have to do with {country}"));
        } else if !x.countries.is_empty() && !y.countries.is_empty() {
            found.add_reason(-8.0, "against it: they have no country in common".to_owned());
        }
        if let Some(word) = common_regime(x, y) {
            found.add_reason(5.0, format!("both are listed under programmes on {word}"));
        }
        found
    }

    fn add_reason(&mut self, score: f64, because: String) {
        self.score += score;
        self.is_against |= score < 0.0;
        self.because.push(because);
    }

    fn dates(&mut self, x: &[DateRange], y: &[DateRange]) {
        let pairs = || x.iter().flat_map(|a| y.iter().map(move |b| (a, b)));
        let is_day = |date: &DateRange| date.to.is_none() && date.from.day().is_some();
        if let Some((date, _)) = pairs().find(|(a, b)| a == b && is_day(a)) {
            self.add_reason(25.0, format!("both have the date of birth or foundation {date}"));
        } else if let Some((a, b)) = pairs().find(|(a, b)| overlap(a, b)) {
            self.add_reason(15.0, format!("their dates of birth or foundation agree: {a} and {b}"));
        } else if let Some((a, b)) = pairs().next() {
            self.add_reason(-30.0, format!("against it: their dates of birth or foundation differ, {a} and {b}"));
        }
    }
}

fn common_country(x: &Profile, y: &Profile) -> Option<CountryCode> {
    x.countries.iter().copied().find(|country| y.countries.contains(country))
}

fn common_regime(x: &Profile, y: &Profile) -> Option<String> {
    let those = regimes(y);
    regimes(x).into_iter().find(|word| those.contains(word))
}

/// The words in the names of programmes, such as the country in `SYRIA` and `Autonomous (Syria)`.
fn regimes(profile: &Profile) -> Vec<String> {
    const GENERAL: &[&str] = &["autonomous", "sanctions", "regime", "regulations", "part", "other"];
    let codes = profile.programmes().iter().map(|programme| programme.code.to_lowercase());
    let words = |code: String| code.split(|c: char| !c.is_alphabetic()).map(str::to_owned).collect::<Vec<_>>();
    codes.flat_map(words).filter(|word| word.chars().count() > 3 && !GENERAL.contains(&word.as_str())).collect()
}
