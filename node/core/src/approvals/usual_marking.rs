//! The marking that most drafts of a batch have. A draft with a higher one may have been taken along by mistake.

use std::collections::{BTreeMap, BTreeSet};

use crate::records::marking::{Caveat, Compartment, Marking, Tier};

#[derive(Debug, Clone)]
pub struct UsualMarking {
    /// At least half have this tier or a lower one. `None` for an empty set.
    tier: Option<Tier>,
    /// Those that more than half have.
    caveats: BTreeSet<Caveat>,
    compartments: BTreeSet<Compartment>,
}

impl UsualMarking {
    pub fn of<'a>(markings: impl IntoIterator<Item = &'a Marking>) -> Self {
        let mut markings: Vec<&Marking> = markings.into_iter().collect();
        markings.sort_by_key(|marking| marking.tier);
        Self {
            tier: markings.get(markings.len().saturating_sub(1) / 2).map(|marking| marking.tier),
            caveats: in_most(markings.iter().map(|marking| &marking.caveats)),
            compartments: in_most(markings.iter().map(|marking| &marking.compartments)),
        }
    }

    /// Whether a marking has a higher tier than most, or a caveat or compartment that most lack.
    pub fn is_exceeded_by(&self, marking: &Marking) -> bool {
        self.tier.is_some_and(|tier| marking.tier > tier)
            || !marking.caveats.is_subset(&self.caveats)
            || !marking.compartments.is_subset(&self.compartments)
    }
}

fn in_most<'a, T: Ord + Clone + 'a>(sets: impl ExactSizeIterator<Item = &'a BTreeSet<T>>) -> BTreeSet<T> {
    let (half, mut counts) = (sets.len() / 2, BTreeMap::<&T, usize>::new());
    sets.flatten().for_each(|item| *counts.entry(item).or_default() += 1);
    counts.into_iter().filter(|(_, count)| *count > half).map(|(item, _)| item.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn higher(markings: &[&str]) -> Vec<usize> {
        let read = |fields: &&str| serde_json::from_str(&format!(r#"{{"tier":{fields}}}"#)).unwrap();
        let markings: Vec<Marking> = markings.iter().map(read).collect();
        let usual = UsualMarking::of(&markings);
        (0..markings.len()).filter(|at| usual.is_exceeded_by(&markings[*at])).collect()
    }

    #[test]
    fn only_what_is_higher_than_most_stands_out_and_a_tie_favours_the_lower() {
        let (official, secret) = (r#""official""#, r#""secret""#);
        let (orcon, tiger) = (r#""official","caveats":["orcon"]"#, r#""official","compartments":["TIGER"]"#);
        assert_eq!(higher(&[official, secret, official, orcon, tiger]), [1, 3, 4]);
        assert_eq!(higher(&[secret, official]), [0]);
        assert_eq!(higher(&[official, orcon]), [1]);
        assert!(higher(&[secret, secret, official]).is_empty() && higher(&[orcon, orcon, official]).is_empty());
        assert!(higher(&[secret]).is_empty());
    }
}
