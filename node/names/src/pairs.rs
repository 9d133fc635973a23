//! Finds records of different subjects with similar names.

use comity_core::same_subject::{Candidate, Candidates, Group, Groups, Profile, SimilarNames};
use comity_core::subject::SubjectKind;

use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::letters::tokens;
use crate::listed::{NameIndex, Names};
use crate::name::{Class, Name};

/// The lowest score of the names of two records with the same day of birth.
const SAME_BIRTH_DAY_MIN_SCORE: u8 = 65;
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
        for own in found.mattering() {
            let is_person = own.kind() == SubjectKind::Person;
            // Some lists call a ship a company.
            for names in
                self.classes().filter(|it| !it.index.is_empty() && is_person == (it.index.class == Class::Person))
            {
                own.names().iter().for_each(|written| pair_name((own, written), names, profile_at, found));
            }
        }
    }
}

fn pair_name<'a>(
    (own, written): (&Profile, &str),
    names: Names<'_>,
    profile_at: &dyn Fn(usize) -> Option<&'a Profile>,
    found: &mut Candidates<'a>,
) {
    let asked = Name::new(tokens(written), names.index.class);
    for at in names.index.near(&asked) {
        let other = names.place(at).and_then(|(subject, _)| profile_at(subject));
        let Some(other) = other.filter(|other| found.compares_names(own, other)) else { continue };
        let listed = names.name(at);
        // Neither record is the customer.
        let ways = [Comparison::new(&asked, &listed), Comparison::new(&listed, &asked)];
        let [there, back] = ways.map(|it| (if it.has_same_words() { 100 } else { it.score() }, it.rarity()));
        let (score, bits) = if there > back { there } else { back };
        if score >= if own.has_same_birthday(other) { SAME_BIRTH_DAY_MIN_SCORE } else { SCORE_AT_ALLOWANCE } {
            found.add_names(&SimilarNames {
                names: [(own, written), (other, names.written(at))],
                likeness: 1.0 - LIKENESS_PER_POINT * f64::from(100 - score),
                rarity: (f64::from(bits) / UNIQUE_BITS).min(1.0),
            });
        }
    }
}

#[cfg(test)]
mod tests;
