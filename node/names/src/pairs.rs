//! Finds records of different subjects with similar names.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::official::same_subject::{Candidate, Candidates, Group, Groups, NamePair, Profile, SimilarNames};
use comity_core::subjects::subject::SubjectKind;

use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::further_names::abbreviates;
use crate::index::SearchedWords;
use crate::letters::{Letters, Script, tokens};
use crate::listed::{NameIndex, Names};
use crate::name::{Class, Name};
use crate::recent::RecentValues;
use crate::word::Word;

/// The lowest score of two names. Below [`SCORE_AT_ALLOWANCE`] they need a date, a country or a programme in common.
const MIN_SCORE: u8 = 70;
/// The most names of one list and class that are cached while pairs are sought: reading one takes longer than comparing
/// it.
const KEPT_NAMES_MAX: usize = 2_000;
/// The most words of one class that are cached while pairs are sought.
const KEPT_WORDS_MAX: usize = 50_000;
/// What a point of a score takes from the likeness of two names: 0.85 is left at [`SCORE_AT_ALLOWANCE`].
const LIKENESS_PER_POINT: f64 = 0.0075;
/// Common words of this rarity hardly occur twice by chance.
const UNIQUE_BITS: f64 = 14.0;
/// The lowest score of two rare names that make a pair although the dates of birth differ.
const DISTINCTIVE_MIN_SCORE: u8 = 90;

/// Subjects that may be the same, the most likely first, at most `max`. `matters` must be true for at least one of the two.
pub fn candidates(groups: &Groups, matters: impl Fn(&Group) -> bool, max: usize) -> Vec<Candidate> {
    let profiles: Vec<&Profile> = groups.all().iter().flat_map(Group::profiles).collect();
    let (mut index, mut found) = (NameIndex::default(), Candidates::new(groups, matters));
    profiles.iter().for_each(|profile| index.add_profile(profile));
    let (mut read, mut words) = Default::default();
    for own in found.mattering() {
        let other_at = |at: usize| profiles.get(at).copied().filter(|other| found.compares_names(own, other));
        for (other, names) in index.pairs(&mut Sought::new(own, &mut words), &other_at, &mut read) {
            found.add([own, other], Cow::Owned(names));
        }
    }
    found.best(max)
}

/// A record whose pairs are sought. Its names are read once for each class, however many lists are searched.
pub(crate) struct Sought<'a> {
    profile: &'a Profile,
    forms: [Option<Vec<Form<'a>>>; 3],
    words: &'a mut [ReadWords; 3],
}

/// The words of one class that were read last, by the first arguments of [`Word::new`].
type ReadWords = RecentValues<(Letters, Script, bool), Arc<Word>, KEPT_WORDS_MAX>;
/// The names of one index and class that were read last.
type ReadNames<'a> = RecentValues<usize, Vec<Form<'a>>, KEPT_NAMES_MAX>;
/// What the searches in one index share, for each class.
pub(crate) type SearchCache<'a> = [(ReadNames<'a>, SearchedWords); 3];

impl<'a> Sought<'a> {
    pub(crate) fn new(profile: &'a Profile, words: &'a mut [ReadWords; 3]) -> Self {
        Self { profile, forms: Default::default(), words }
    }
}

impl NameIndex {
    pub(crate) fn add_profile(&mut self, profile: &Profile) {
        self.add_names(profile.kind(), profile.names().iter());
    }

    /// The records of this index that may be the same subject. `other_at` gives those that are to be compared.
    pub(crate) fn pairs<'a, 'b>(
        &'a self,
        sought: &mut Sought<'_>,
        other_at: &dyn Fn(usize) -> Option<&'b Profile>,
        cache: &mut SearchCache<'a>,
    ) -> Vec<(&'b Profile, NamePair)> {
        let (own, mut found) = (sought.profile, Vec::new());
        let sought = sought.forms.iter_mut().zip(&mut *sought.words);
        for ((names, (asked, words)), (read, searched)) in self.classes().zip(sought).zip(cache) {
            let class = names.index.class;
            // Some lists call a ship a company.
            if names.index.is_empty() || (own.kind() == SubjectKind::Person) != (class == Class::Person) {
                continue;
            }
            let asked =
                asked.get_or_insert_with(|| own.names().iter().flat_map(|it| forms(it, class, words)).collect());
            found.extend(near(names, asked, searched).into_iter().filter_map(|(subject, pairs)| {
                let other = other_at(subject)?;
                Some((other, NamePair::new([own, other], &best_pair(names, &pairs, read, words)?)?))
            }));
        }
        found
    }
}

/// A name or a part of it, as it is written and as it is compared.
type Form<'a> = (&'a str, Name);

/// The name itself and, for an organisation, each language in `Centre / Center` and the abbreviation in its brackets.
fn forms<'a>(written: &'a str, class: Class, words: &mut ReadWords) -> Vec<Form<'a>> {
    let mut forms = vec![written];
    if class == Class::Organization {
        let is_name = |part: &&str| part.len() < written.len() && part.split_whitespace().count() > 2;
        forms.extend(written.split('/').filter(is_name).map(str::trim));
        if let Some((before, (short, _))) = written.split_once('(').and_then(|it| Some((it.0, it.1.split_once(')')?))) {
            forms.extend(abbreviates(short, before).then_some(short));
        }
    }
    let mut word = |letters: &[u8], script, is_korean| {
        let read = || Arc::new(Word::new(letters, script, is_korean, class.counts()));
        Arc::clone(words.get_or_insert_with((letters.into(), script, is_korean), read))
    };
    forms.into_iter().map(|form| (form, Name::with(tokens(form), class, &mut word))).collect()
}

/// For each subject, its names that are worth comparing with an asked one.
fn near<'a>(
    names: Names<'_>,
    asked: &'a [Form<'a>],
    searched: &mut SearchedWords,
) -> BTreeMap<usize, Vec<(&'a Form<'a>, usize)>> {
    let mut near = BTreeMap::<_, Vec<_>>::new();
    for form in asked {
        let found = names.index.near(&form.1, searched).into_iter().filter(|at| !names.is_derived(*at));
        for (at, (subject, _)) in found.filter_map(|at| Some((at, names.place(at)?))) {
            near.entry(subject).or_default().push((form, at));
        }
    }
    near
}

fn best_pair<'a, 'b: 'a>(
    names: Names<'b>,
    pairs: &[(&Form<'a>, usize)],
    kept: &mut ReadNames<'b>,
    words: &mut ReadWords,
) -> Option<SimilarNames<'a>> {
    let mut best: Option<SimilarNames<'a>> = None;
    for (asked, at) in pairs {
        let listed = kept.get_or_insert_with(*at, || forms(names.written(*at), names.index.class, words));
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
    let is_doubtful = score < SCORE_AT_ALLOWANCE || has_other_word;
    (score >= MIN_SCORE).then(|| SimilarNames {
        names: [written, other],
        likeness: 1.0 - LIKENESS_PER_POINT * f64::from(100 - score),
        rarity: (f64::from(bits) / UNIQUE_BITS).min(1.0),
        is_doubtful,
        is_distinctive: !is_doubtful && score >= DISTINCTIVE_MIN_SCORE && f64::from(bits) >= UNIQUE_BITS,
    })
}

#[cfg(test)]
mod tests;
