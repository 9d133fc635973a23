//! Joins records, beginning with the strongest evidence.

use std::collections::{BTreeMap, HashMap, HashSet};

use crate::official::same_subject::evidence::{Join, Reason, UniqueNumber};
use crate::official::same_subject::groups::{ByRecord, Decision, Group, Groups, IgnoredDecision};
use crate::official::same_subject::profile::{Profile, has_name_alike, has_same_name};
use crate::subjects::subject::{SourceRecord, SubjectKind};

/// If subjects with the same number are not similar, this many are shown to a person.
const HOLDERS_CONTESTED: usize = 20;

pub(super) fn groups(mut profiles: Vec<Profile>, decisions: &[Decision]) -> Groups {
    // The lists come sorted, which only the stable sort makes use of.
    profiles.sort_by(|a, b| a.record().cmp(b.record()));
    profiles.dedup_by(|a, b| a.record() == b.record());
    let places: HashMap<&SourceRecord, usize> = profiles.iter().enumerate().map(|(i, p)| (p.record(), i)).collect();
    let decided = |is_same: bool| {
        let decisions = decisions.iter().filter(move |decision| decision.is_same == is_same);
        decisions.filter_map(|d| Some((*places.get(&d.a)?, *places.get(&d.b)?, d.because.as_str())))
    };
    let different: Vec<(usize, usize)> = decided(false).map(|(a, b, _)| (a, b)).collect();
    let mut joined = SubjectJoiner { profiles: &profiles, different: &different, sets: Sets::new(profiles.len()) };

    let (mut followed, mut contested) = (Vec::new(), Vec::new());
    let named = agreed_list_evidence(&profiles, &places, &mut contested);
    // Here a record counts for its entry even if that mixes two subjects.
    let (by_people, ignored) =
        SubjectJoiner { different: &[], ..joined.clone() }.keeping_entries_apart(&named, decided(true).collect());
    let referred = references(&profiles, &places, &mut contested);
    let forged: Vec<UniqueNumber> = profiles.iter().flat_map(|profile| &profile.forged).cloned().collect();
    let numbered = numbers(&profiles, &forged, &mut contested);
    for (strength, evidence) in [
        (Strength::Judged, by_people),
        (Strength::Judged, named),
        (Strength::OwnList, former_ids(&profiles, &places)),
        (Strength::Official, referred),
        (Strength::Official, numbered),
    ] {
        joined.follow(strength, evidence, &mut followed, &mut contested);
    }
    let mut sets = joined.sets;

    let roots: Vec<usize> = (0..profiles.len()).map(|i| sets.root(i)).collect();
    let mut places_of_groups = HashMap::new();
    let mut groups = Groups { ignored, positions: HashMap::with_capacity(profiles.len()), ..Groups::default() };
    for (profile, root) in profiles.into_iter().zip(&roots) {
        let at = *places_of_groups.entry(*root).or_insert_with(|| {
            groups.groups.push(Group { profiles: Vec::with_capacity(1), joins: Vec::new() });
            groups.groups.len() - 1
        });
        groups.positions.insert(ByRecord(profile.clone()), at);
        if let Some(group) = groups.groups.get_mut(at) {
            group.profiles.push(profile);
        }
    }
    let group_of = |record: &usize| roots.get(*record).and_then(|root| places_of_groups.get(root)).copied();
    groups.different =
        different.iter().filter_map(|(a, b)| Some(pair(group_of(a)?, group_of(b)?))).filter(|(a, b)| a != b).collect();
    for join in followed {
        let at = join.records.first().and_then(|record| groups.positions.get(record)).copied();
        if let Some(group) = at.and_then(|at| groups.groups.get_mut(at)) {
            group.joins.push(join);
        }
    }
    contested.sort_unstable();
    groups.contested = contested;
    groups.forged = forged;
    groups
}

pub(super) fn pair(a: usize, b: usize) -> (usize, usize) {
    (a.min(b), a.max(b))
}

/// The kind of evidence, and the records that it would join.
type Evidence = Vec<(Reason, Vec<usize>)>;

/// Entries of the agreed list, each with the records that it names. A list may have given the id to somebody else since. So if names and
/// dates differ, a person must decide.
fn agreed_list_evidence(
    profiles: &[Profile],
    places: &HashMap<&SourceRecord, usize>,
    contested: &mut Vec<Join>,
) -> Evidence {
    let mut evidence = Evidence::new();
    for (i, entry) in profiles.iter().enumerate().filter(|(_, profile)| profile.record().entry().is_some()) {
        let (because, mut among) = (Reason::Agreed(entry.record().clone()), vec![i]);
        for place in entry.references.iter().filter_map(|record| places.get(record)) {
            match profiles.get(*place).filter(|named| entry.contradicts(named)) {
                Some(named) => {
                    let records = vec![entry.record().clone(), named.record().clone()];
                    contested.push(Join { because: because.clone(), records });
                }
                None => among.push(*place),
            }
        }
        evidence.push((because, among));
    }
    evidence
}

/// Records that name another id in their own list, where only one of the two is on the list now: the list has changed the subject's id.
/// If only one of the two is a person, they must have the same name.
fn former_ids(profiles: &[Profile], places: &HashMap<&SourceRecord, usize>) -> Evidence {
    let mut evidence = Evidence::new();
    for (i, profile) in profiles.iter().enumerate() {
        let own = profile.references.iter().filter(|record| record.list == profile.record().list);
        for (place, named) in own.filter_map(|record| places.get(record).and_then(|at| Some((*at, profiles.get(*at)?))))
        {
            let is_one_gone = !profile.is_on_its_list() || !named.is_on_its_list();
            let is_of_same_sort = (profile.kind == SubjectKind::Person) == (named.kind == SubjectKind::Person);
            if is_one_gone && !profile.contradicts(named) && (is_of_same_sort || has_same_name(profile, named)) {
                evidence.push((Reason::Refer(named.record().clone()), vec![i, place]));
            }
        }
    }
    evidence
}

/// Records that refer to the same record, which may be missing. References by entries to existing records, and former ids, were applied
/// before. Authorities sometimes write a wrong number. So if no names are similar, a person must decide. So too if a reference makes one
/// subject of two records that are on one list.
fn references(profiles: &[Profile], places: &HashMap<&SourceRecord, usize>, contested: &mut Vec<Join>) -> Evidence {
    let mut referring: BTreeMap<&SourceRecord, Vec<usize>> = BTreeMap::new();
    for (i, profile) in profiles.iter().enumerate() {
        let is_listed = |record: &SourceRecord| {
            places.get(record).and_then(|at| profiles.get(*at)).is_some_and(Profile::is_on_its_list)
        };
        for record in &profile.references {
            let there = places.get(record).copied();
            let is_own = record.list == profile.record().list;
            if there.is_some()
                && (profile.record().entry().is_some() || (is_own && !(is_listed(record) && profile.is_on_its_list())))
            {
                continue;
            }
            // Following these would also stop the references of others to the same records.
            let has_second = || {
                profile.references.iter().any(|other| other.list == record.list && other != record && is_listed(other))
            };
            if is_listed(record) && (is_own || has_second()) {
                let mut records = vec![profile.record().clone(), record.clone()];
                records.sort_unstable();
                contested.push(Join { because: Reason::Refer(record.clone()), records });
            } else {
                referring.entry(record).or_insert_with(|| there.into_iter().collect()).push(i);
            }
        }
    }
    let mut evidence = Evidence::new();
    for (record, by) in referring {
        let because = Reason::Refer(record.clone());
        let Some((first, others)) = by.split_first().and_then(|(first, rest)| Some((profiles.get(*first)?, rest)))
        else {
            continue;
        };
        let is_alike =
            |i: &&usize| profiles.get(**i).is_some_and(|other| has_name_alike(first, other) && first.may_be(other));
        let (alike, unlike): (Vec<&usize>, Vec<&usize>) = others.iter().partition(is_alike);
        for other in unlike.into_iter().filter_map(|i| profiles.get(*i)) {
            let records = vec![first.record().clone(), other.record().clone()];
            contested.push(Join { because: because.clone(), records });
        }
        evidence.push((because, by.first().into_iter().chain(alike).copied().collect()));
    }
    evidence
}

/// Records with the same number. Numbers can be mistyped, and people use other people's documents. So if the rest of two records
/// speaks against it, a person must decide.
fn numbers(profiles: &[Profile], forged: &[UniqueNumber], contested: &mut Vec<Join>) -> Evidence {
    let mut holders: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (i, profile) in profiles.iter().enumerate() {
        for number in profile.numbers.iter().filter(|number| number.is_certain()) {
            holders.entry(number).or_default().push(i);
        }
    }
    let mut evidence = Evidence::new();
    for (number, by) in holders {
        let because = Reason::Number(number.clone());
        let is_forged = by.len() > 1 && forged.iter().any(|other| number.may_be(other));
        let subjects = group_possibly_same(profiles, &by, |a, b| a.is_joined_by(number, is_forged, b));
        if subjects.len() > 1 {
            let first = subjects.iter().filter_map(|records| profiles.get(*records.first()?));
            let records = first.take(HOLDERS_CONTESTED).map(|profile| profile.record().clone()).collect();
            contested.push(Join { because: because.clone(), records });
        }
        evidence.extend(subjects.into_iter().map(|records| (because.clone(), records)));
    }
    evidence
}

/// Groups records with the same number by whether they can be about the same subject.
fn group_possibly_same(
    profiles: &[Profile],
    among: &[usize],
    is_same: impl Fn(&Profile, &Profile) -> bool,
) -> Vec<Vec<usize>> {
    let mut sets = Sets::new(among.len());
    let at = |place: usize| among.get(place).and_then(|record| profiles.get(*record));
    for i in 0..among.len() {
        // Records that are already in the same group need not be compared.
        for j in 0..i {
            if sets.root(i) != sets.root(j) && at(i).zip(at(j)).is_some_and(|(a, b)| is_same(a, b)) {
                sets.join(i, j);
            }
        }
    }
    let mut parts: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (place, record) in among.iter().enumerate() {
        parts.entry(sets.root(place)).or_default().push(*record);
    }
    parts.into_values().collect()
}

/// Who gives the evidence.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Strength {
    /// People who saw the records. They may join two records of one list, or an organisation with a record that is a person in another
    /// list.
    Judged,
    /// A list about its own earlier records. It may have learnt that what it called a legal entity is a person.
    OwnList,
    /// Authorities, each for its own list.
    Official,
}

#[derive(Clone)]
struct SubjectJoiner<'a> {
    profiles: &'a [Profile],
    different: &'a [(usize, usize)],
    sets: Sets,
}

impl SubjectJoiner<'_> {
    /// Sets aside the decisions that would join two entries. Followed, they would cost both entries all their records.
    fn keeping_entries_apart(
        mut self,
        named: &Evidence,
        mut same: Vec<(usize, usize, &str)>,
    ) -> (Evidence, Vec<IgnoredDecision>) {
        let (mut evidence, mut ignored) = (Evidence::new(), Vec::new());
        if same.is_empty() {
            return (evidence, ignored);
        }
        self.follow(Strength::Judged, named.clone(), &mut Vec::new(), &mut Vec::new());
        let entries = self.profiles.iter().map(Profile::record).enumerate().filter(|(_, it)| it.entry().is_some());
        let mut entry_of: HashMap<usize, &SourceRecord> =
            entries.map(|(i, entry)| (self.sets.root(i), entry)).collect();
        same.sort_unstable_by_key(|(a, b, _)| pair(*a, *b));
        for (a, b, why) in same {
            match [a, b].map(|at| (entry_of.get(&self.sets.root(at)).copied(), self.profiles.get(at))) {
                [(Some(one), Some(a)), (Some(other), Some(b))] if one != other => {
                    let records = [a, b].map(|profile| profile.record().clone());
                    ignored.push(IgnoredDecision { records, entries: [one.clone(), other.clone()] });
                }
                [(one, _), (other, _)] => {
                    self.sets.join(a, b);
                    entry_of.extend(one.or(other).map(|entry| (self.sets.root(a), entry)));
                    evidence.push((Reason::Decided(why.to_owned()), vec![a, b]));
                }
            }
        }
        (evidence, ignored)
    }

    /// Applies evidence of one strength. Leaves out what would join records that must stay separate.
    fn follow(&mut self, strength: Strength, evidence: Evidence, followed: &mut Vec<Join>, contested: &mut Vec<Join>) {
        let mut connected = self.sets.clone();
        let mut evidence: Evidence = evidence.into_iter().filter_map(among_several).collect();
        evidence.sort_unstable();
        for (_, among) in &evidence {
            connected.join_all(among);
        }
        let forbidden = self.forbidden(strength, &evidence, &mut connected);
        for (because, among) in evidence {
            let records = among.iter().filter_map(|i| self.profiles.get(*i)).map(|p| p.record().clone()).collect();
            let join = Join { because, records };
            if among.first().is_some_and(|first| forbidden.contains(&connected.root(*first))) {
                contested.push(join);
            } else {
                self.sets.join_all(&among);
                followed.push(join);
            }
        }
    }

    /// The new sets that would join records that must stay separate.
    fn forbidden(&mut self, strength: Strength, evidence: &Evidence, connected: &mut Sets) -> HashSet<usize> {
        let mut is_touched = vec![false; self.profiles.len()];
        for first in evidence.iter().filter_map(|(_, among)| among.first()) {
            is_touched.get_mut(connected.root(*first)).into_iter().for_each(|it| *it = true);
        }
        let mut forbidden = HashSet::new();
        // For each new set and list, the old set of the first record from that list.
        let mut lists: HashMap<(usize, &str), usize> = HashMap::new();
        let mut kinds: HashMap<usize, (bool, bool)> = HashMap::new();
        for (i, profile) in self.profiles.iter().enumerate() {
            let (new, old) = (connected.root(i), self.sets.root(i));
            if is_touched.get(new) != Some(&true) {
                continue;
            }
            let counts = strength != Strength::Judged || profile.record().entry().is_some();
            // A record that was removed from a list may be on it again with another id.
            let is_there = profile.is_on_its_list();
            if counts && is_there && *lists.entry((new, profile.record().list.as_str())).or_insert(old) != old {
                forbidden.insert(new);
            }
            let (people, others) = kinds.entry(old).or_default();
            *(if profile.kind == SubjectKind::Person { people } else { others }) = true;
        }
        if strength == Strength::Official {
            let mut only: HashMap<usize, bool> = HashMap::new();
            for (old, (people, others)) in kinds {
                let new = connected.root(old);
                if people != others && *only.entry(new).or_insert(people) != people {
                    forbidden.insert(new);
                }
            }
        }
        for (a, b) in self.different {
            if connected.root(*a) == connected.root(*b) {
                forbidden.insert(connected.root(*a));
            }
        }
        forbidden
    }
}

/// Leaves out evidence about fewer than two records.
fn among_several((because, mut among): (Reason, Vec<usize>)) -> Option<(Reason, Vec<usize>)> {
    among.sort_unstable();
    among.dedup();
    (among.len() > 1).then_some((because, among))
}

/// Disjoint sets of records. The smallest index represents the set.
#[derive(Clone)]
struct Sets(Vec<usize>);

impl Sets {
    fn new(count: usize) -> Self {
        Self((0..count).collect())
    }

    fn root(&mut self, of: usize) -> usize {
        let mut at = of;
        while let Some(above) = self.0.get(at).copied()
            && above != at
        {
            // Shortens the path for later calls.
            let next = self.0.get(above).copied().unwrap_or(above);
            if let Some(slot) = self.0.get_mut(at) {
                *slot = next;
            }
            at = next;
        }
        at
    }

    fn join_all(&mut self, among: &[usize]) {
        for two in among.windows(2) {
            if let [a, b] = two {
                self.join(*a, *b);
            }
        }
    }

    fn join(&mut self, a: usize, b: usize) {
        let (a, b) = (self.root(a), self.root(b));
        if let Some(slot) = self.0.get_mut(a.max(b)) {
            *slot = a.min(b);
        }
    }
}
