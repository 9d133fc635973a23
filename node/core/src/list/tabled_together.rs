//! Which ballots were tabled together. Commands do not say so: it is inferred from proposer and time.

use std::collections::BTreeMap;

use crate::list::{Ground, Motion};
use crate::members::member::MemberId;
use crate::members::rule::BallotKind;
use crate::values::timestamp::Timestamp;

/// The longest time between two ballots of a group. List time advances in steps, and one can fall into a set.
const GAP_MAX_SECONDS: i64 = 15 * 60;

/// Who tabled a ballot, and when.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tabling {
    pub proposer: MemberId,
    pub class: BallotClass,
    /// In list time.
    pub at: Timestamp,
}

/// The ballots that can be in one set. All others are decided one by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum BallotClass {
    /// Listings and amendments.
    Listings,
    /// Delistings that are no annulments.
    Delistings,
}

impl BallotClass {
    /// The class that a flag names.
    pub const fn new(is_delistings: bool) -> Self {
        if is_delistings { Self::Delistings } else { Self::Listings }
    }

    pub fn of(motion: &Motion) -> Option<Self> {
        Self::of_kind(motion.kind(), motion.ground()).filter(|_| !matches!(motion, Motion::EraseTexts { .. }))
    }

    /// A delisting whose ground is not known may be an annulment, so it has no class.
    pub const fn of_kind(kind: BallotKind, ground: Option<Ground>) -> Option<Self> {
        match (kind, ground) {
            (BallotKind::List | BallotKind::Amend, _) => Some(Self::Listings),
            (BallotKind::Delist, Some(ground)) if !ground.annuls() => Some(Self::Delistings),
            _ => None,
        }
    }
}

/// Groups the ballots of one proposer and class that follow each other closely. One for which `tabling` gives `None` is
/// a group of its own. Ballots keep their order, and a group has the place of its first ballot.
pub fn tabled_together<T>(
    ballots: impl IntoIterator<Item = T>,
    tabling: impl Fn(&T) -> Option<Tabling>,
) -> Vec<Vec<T>> {
    let with_key = |ballot: T| {
        let key = tabling(&ballot).map(|it| ((it.proposer, it.class), it.at.as_micros()));
        (key, ballot)
    };
    let ballots: Vec<_> = ballots.into_iter().map(with_key).collect();
    // For each proposer, class and time: when its group begins.
    let mut begins: BTreeMap<((MemberId, BallotClass), i64), i64> =
        ballots.iter().filter_map(|(key, _)| key.map(|key| (key, key.1))).collect();
    let mut previous = None;
    for (&(whose, at), begin) in &mut begins {
        if let Some((same, last, first)) = previous
            && same == whose
            && at.saturating_sub(last) <= GAP_MAX_SECONDS * 1_000_000
        {
            *begin = first;
        }
        previous = Some((whose, at, *begin));
    }
    let (mut groups, mut places) = (Vec::<Vec<T>>::new(), BTreeMap::new());
    for (key, ballot) in ballots {
        let group = key.and_then(|key| Some((key.0, *begins.get(&key)?)));
        let place = group.map_or(groups.len(), |group| *places.entry(group).or_insert(groups.len()));
        match groups.get_mut(place) {
            Some(group) => group.push(ballot),
            None => groups.push(vec![ballot]),
        }
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::member;

    #[test]
    fn ballots_of_one_proposer_and_class_that_are_close_in_time_are_one_group() {
        let ballots = [
            ("FR", BallotKind::List, None, 600),
            ("FR", BallotKind::Amend, None, 20),
            ("DE", BallotKind::List, None, 10),
            ("FR", BallotKind::Delist, Some(Ground::Death), 10),
            ("FR", BallotKind::List, None, 10),
            ("FR", BallotKind::List, None, 0),
            ("FR", BallotKind::Delist, Some(Ground::CourtAnnulment), 10),
            ("FR", BallotKind::Delist, Some(Ground::Other), 10),
        ];
        let groups = tabled_together(0..ballots.len(), |index| {
            let (proposer, kind, ground, minutes) = ballots[*index];
            let at = Timestamp::from_micros(minutes * 60_000_000).unwrap();
            Some(Tabling { proposer: member(proposer), class: BallotClass::of_kind(kind, ground)?, at })
        });
        assert_eq!(groups, [vec![0], vec![1, 4, 5], vec![2], vec![3, 7], vec![6]]);
    }
}
