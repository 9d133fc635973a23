//! Finds records of different subjects with similar names.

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
/// So many names are kept while pairs are sought, because reading a name takes longer than comparing it.
const KEPT_NAMES_MAX: usize = 8_000;
/// What a point of a score takes from the likeness of two names: 0.85 is left at [`SCORE_AT_ALLOWANCE`].
const LIKENESS_PER_POINT: f64 = 0.0075;
/// Common words of this rarity hardly occur twice by chance.
const UNIQUE_BITS: f64 = 14.0;

/// Subjects that may be the same, the most likely first, at most `max`. `matters` must be true for at least one of the two.
pub fn candidates(groups: &Groups, matters: impl Fn(&Group) -> bool, max: usize) -> Vec<Candidate> {
    let profiles: Vec<&Profile> = groups.all().iter().flat_map(Group::profiles).collect();
    let (mut index, mut found) = (NameIndex::default(), Candidates::new(groups, matters));
    profiles.iter().for_each(|profile| index.add_profile(profile));
    index.add_pairs(&|at| profiles.get(at).copied(), &mut found);
    found.best(max)
}

impl NameIndex {
    fn add_profile(&mut self, profile: &Profile) {
        self.add_names(profile.kind(), profile.names().iter());
    }

    /// Adds the pairs of a record that matters and one of this index. `profile_at` gives the record of an indexed subject.
    pub fn add_pairs<'a>(&self, profile_at: &dyn Fn(usize) -> Option<&'a Profile>, found: &mut Candidates<'a>) {
        let mattering = found.mattering();
        if mattering.is_empty() {
            return;
        }
        for names in self.classes().filter(|names| !names.index.is_empty()) {
            let (class, mut kept) = (names.index.class, FxHashMap::default());
            // Some lists call a ship a company.
            for own in mattering.iter().filter(|own| (own.kind() == SubjectKind::Person) == (class == Class::Person)) {
                let asked: Vec<Form<'_>> = own.names().iter().flat_map(|written| forms(written, class)).collect();
                for (subject, pairs) in near(names, &asked) {
                    if let Some(other) = profile_at(subject).filter(|other| found.compares_names(own, other))
                        && let Some(best) = best_pair(names, &pairs, &mut kept)
                    {
                        found.add_names([own, other], &best);
                    }
                }
            }
        }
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
