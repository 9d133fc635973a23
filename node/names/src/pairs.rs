//! Finds records of different subjects with similar names.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeMap;

use comity_core::same_subject::{Candidate, Candidates, Group, Groups, Profile, SimilarNames};
use comity_core::subject::SubjectKind;
use rustc_hash::FxHashMap;

use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::letters::tokens;
use crate::listed::{NameIndex, Names};
use crate::name::{Class, Name};

/// The lowest score of two names. Below [`SCORE_AT_ALLOWANCE`] they need a date, a country or a programme in common.
const MIN_SCORE: u8 = 70;
/// So many names of a list and class are kept while pairs are sought: reading one takes longer than comparing it.
const KEPT_NAMES_MAX: usize = 2_000;
/// What a point of a score takes from the likeness of two names: 0.85 is left at [`SCORE_AT_ALLOWANCE`].
const LIKENESS_PER_POINT: f64 = 0.0075;
/// Common words of this rarity hardly occur twice by chance.
const UNIQUE_BITS: f64 = 14.0;

/// Subjects that may be the same, the most likely first, at most `max`. `matters` must be true for at least one of the two.
pub fn candidates(groups: &Groups, matters: impl Fn(&Group) -> bool, max: usize) -> Vec<Candidate> {
    let profiles: Vec<&Profile> = groups.all().iter().flat_map(Group::profiles).collect();
    let (mut index, mut found) = (NameIndex::default(), Candidates::new(groups, matters));
    profiles.iter().for_each(|profile| index.add_profile(profile));
    let mut read = ReadNames::default();
    for own in found.mattering() {
        let other_at = |at: usize| profiles.get(at).copied().filter(|other| found.compares_names(own, other));
        for (other, candidate) in index.pairs(&Sought::new(own), &other_at, &mut read) {
            found.add([own, other], Cow::Owned(candidate));
        }
    }
    found.best(max)
}

/// A record whose pairs are sought. Its names are read once for each class, however many lists are searched.
pub(crate) struct Sought<'a> {
    profile: &'a Profile,
    forms: [OnceCell<Vec<Form<'a>>>; 3],
}

/// For each class, the names of one index that were read last.
pub(crate) type ReadNames<'a> = [FxHashMap<usize, Vec<Form<'a>>>; 3];

impl<'a> Sought<'a> {
    pub(crate) fn new(profile: &'a Profile) -> Self {
        Self { profile, forms: Default::default() }
    }
}

impl NameIndex {
    pub(crate) fn add_profile(&mut self, profile: &Profile) {
        self.add_names(profile.kind(), profile.names().iter());
    }

    /// The records of this index that may be the same subject. `other_at` gives those that are to be compared.
    pub(crate) fn pairs<'a, 'b>(
        &'a self,
        sought: &Sought<'_>,
        other_at: &dyn Fn(usize) -> Option<&'b Profile>,
        read: &mut ReadNames<'a>,
    ) -> Vec<(&'b Profile, Candidate)> {
        let (own, mut found) = (sought.profile, Vec::new());
        for ((names, asked), read) in self.classes().zip(&sought.forms).zip(read) {
            let class = names.index.class;
            // Some lists call a ship a company.
            if names.index.is_empty() || (own.kind() == SubjectKind::Person) != (class == Class::Person) {
                continue;
            }
            let asked = asked.get_or_init(|| own.names().iter().flat_map(|written| forms(written, class)).collect());
            found.extend(near(names, asked).into_iter().filter_map(|(subject, pairs)| {
                let other = other_at(subject)?;
                Some((other, Candidate::by_names([own, other], &best_pair(names, &pairs, read)?)?))
            }));
        }
        found
    }
}

/// A name or a part of it, as it is written and as it is compared.
type Form<'a> = (&'a str, Name);

/// The name itself and, for an organisation, each language in `Centre / Center` and the abbreviation in its brackets.
fn forms(written: &str, class: Class) -> Vec<Form<'_>> {
    let mut forms = vec![written];
    if class == Class::Organization {
        let is_name = |part: &&str| part.len() < written.len() && part.split_whitespace().count() > 2;
        forms.extend(written.split('/').filter(is_name).map(str::trim));
        if let Some((before, (short, _))) = written.split_once('(').and_then(|it| Some((it.0, it.1.split_once(')')?))) {
            let before = before.to_uppercase();
            let initials = short.chars().filter(|c| before.split([' ', '-']).any(|word| word.starts_with(*c))).count();
            forms.extend((initials > 2 && initials + 1 >= short.chars().count()).then_some(short));
        }
    }
    forms.into_iter().map(|form| (form, Name::new(tokens(form), class))).collect()
}

/// For each subject, its names that are worth comparing with an asked one.
fn near<'a>(names: Names<'_>, asked: &'a [Form<'a>]) -> BTreeMap<usize, Vec<(&'a Form<'a>, usize)>> {
    let mut near = BTreeMap::<_, Vec<_>>::new();
    for form in asked {
        let found = names.index.near(&form.1).into_iter().filter(|at| !names.is_derived(*at));
        for (at, (subject, _)) in found.filter_map(|at| Some((at, names.place(at)?))) {
            near.entry(subject).or_default().push((form, at));
        }
    }
    near
}

fn best_pair<'a, 'b: 'a>(
    names: Names<'b>,
    pairs: &[(&Form<'a>, usize)],
    kept: &mut FxHashMap<usize, Vec<Form<'b>>>,
) -> Option<SimilarNames<'a>> {
    if kept.len() > KEPT_NAMES_MAX {
        kept.clear();
    }
    let mut best: Option<SimilarNames<'a>> = None;
    for (asked, at) in pairs {
        let listed = kept.entry(*at).or_insert_with(|| forms(names.written(*at), names.index.class));
        for new in listed.iter().filter_map(|listed| compare(asked, listed)) {
            if new.weight() >= 1.0 {
                return Some(new);
            }
            best = best.filter(|best| best.weight() >= new.weight()).or(Some(new));
        }
    }
    best
}

fn compare<'a>((written, a): &Form<'a>, (other, b): &Form<'a>) -> Option<SimilarNames<'a>> {
    // Neither record is the customer.
    let [there, back] = [Comparison::new(a, b), Comparison::new(b, a)]
        .map(|it| (if it.has_same_words() { 100 } else { it.score() }, it.rarity(), it.has_other_word()));
    let (score, bits, has_other_word) = if there > back { there } else { back };
    (score >= MIN_SCORE).then(|| SimilarNames {
        names: [written, other],
        likeness: 1.0 - LIKENESS_PER_POINT * f64::from(100 - score),
        rarity: (f64::from(bits) / UNIQUE_BITS).min(1.0),
        is_doubtful: score < SCORE_AT_ALLOWANCE || has_other_word,
    })
}

#[cfg(test)]
mod tests;
