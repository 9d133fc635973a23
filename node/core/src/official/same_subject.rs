//! Finds out which records of official lists, and which entry of the agreed list, are about the same subject.
//!
//! Records are joined only by certain evidence: a person's decision, the text of the agreed list, an authority's reference to another
//! list, or a number that only one subject has. Names, dates and countries are not enough. They give [`Candidate`]s, which a person must
//! confirm or reject. `comity-names` finds the similar names for those.
//!
//! INVARIANT: the order of the input does not change the result. Evidence of the same strength is applied together. If it would join
//! records that must stay separate, none of it is applied, and a person must decide.

mod candidate;
mod contradiction;
mod decision_set;
mod evidence;
mod groups;
mod join;
mod known_names;
mod mention;
mod name;
mod profile;
mod prose;
mod suppression;

pub use self::candidate::{Candidate, Candidates, NamePair, SimilarNames, Support};
pub use self::contradiction::Contradiction;
pub use self::decision_set::{DECISION_SET_MAX, PairOutcome};
pub use self::evidence::{Join, Reason};
pub use self::groups::{Decision, Group, Groups};
pub use self::known_names::KnownNames;
pub use self::mention::{Mention, NameBearers, NameDigests, NameForms};
pub use self::profile::Profile;
pub use self::suppression::{SubjectDigests, SuppressionList};

impl Groups {
    /// Joins records with certain evidence. Each record must be given once. If there are several decisions about the same two records,
    /// only the valid one must be given. Decisions about missing records have no effect.
    pub fn new(profiles: Vec<Profile>, decisions: &[Decision]) -> Self {
        join::groups(profiles, decisions)
    }

    /// What a new decision contradicts. `earlier` are the decisions that these groups were made with. An earlier decision about the same
    /// two records is replaced, and must not be among them.
    pub fn contradiction(&self, earlier: &[Decision], new: &Decision) -> Option<Contradiction> {
        contradiction::find(self, earlier, new)
    }

    /// The outcome of each of the `new` decisions, if they are made in this order and none replaces another. `earlier` are the decisions
    /// that these groups were made with.
    pub fn outcomes(&self, earlier: &[Decision], new: &[Decision]) -> Vec<PairOutcome> {
        decision_set::outcomes(self, earlier, new)
    }
}

impl Group {
    /// The pairs of its records that a person has joined, and that have nothing for them but their names, or something against them.
    pub fn joined_by_name(&self) -> impl Iterator<Item = (&Profile, &Profile)> {
        let decided = self.joins().iter().filter(|join| matches!(join.because, Reason::Decided(_)));
        let pairs = decided.filter_map(|join| {
            let mut profiles = self.profiles().iter().filter(|profile| join.records.contains(profile.record()));
            profiles.next().zip(profiles.next())
        });
        pairs.filter(|(a, b)| Support::of(a, b) != Support::Supported)
    }
}

#[cfg(test)]
mod tests;
