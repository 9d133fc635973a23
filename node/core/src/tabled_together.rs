//! Which ballots were tabled together. Commands do not say so: it is inferred from proposer and time.

use std::collections::BTreeMap;

use crate::member::MemberId;
use crate::rule::BallotKind;
use crate::timestamp::Timestamp;

/// The longest time between two ballots of a group. List time advances in steps, and one can fall into a set.
const GAP_MAX_SECONDS: i64 = 15 * 60;

/// Who tabled a ballot, and when.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tabling {
    pub proposer: MemberId,
    pub kind: BallotKind,
    /// In list time.
    pub at: Timestamp,
}

/// Whether ballots of this kind can be in a set. All others are decided one by one.
pub const fn can_be_in_a_set(kind: BallotKind) -> bool {
    matches!(kind, BallotKind::List | BallotKind::Amend)
}

/// Groups the listings and amendments of one proposer that follow each other closely. Any other ballot, and one for which `tabling`
/// gives `None`, is a group of its own. Ballots keep their order, and a group has the place of its first ballot.
pub fn tabled_together<T>(
    ballots: impl IntoIterator<Item = T>,
    tabling: impl Fn(&T) -> Option<Tabling>,
) -> Vec<Vec<T>> {
    let with_key = |ballot: T| {
        let key = tabling(&ballot).filter(|it| can_be_in_a_set(it.kind)).map(|it| (it.proposer, it.at.as_micros()));
        (key, ballot)
    };
    let ballots: Vec<_> = ballots.into_iter().map(with_key).collect();
    // For each proposer and time: when its group begins.
    let mut begins: BTreeMap<(MemberId, i64), i64> =
        ballots.iter().filter_map(|(key, _)| key.map(|key| (key, key.1))).collect();
    let mut previous = None;
    for (&(proposer, at), begin) in &mut begins {
        if let Some((same, last, first)) = previous
            && same == proposer
            && at.saturating_sub(last) <= GAP_MAX_SECONDS * 1_000_000
        {
            *begin = first;
        }
        previous = Some((proposer, at, *begin));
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
    fn listings_and_amendments_of_one_proposer_that_are_close_in_time_are_one_group() {
        let ballots = [
            ("FR", BallotKind::List, 600),
            ("FR", BallotKind::Amend, 20),
            ("DE", BallotKind::List, 10),
            ("FR", BallotKind::Delist, 10),
            ("FR", BallotKind::List, 10),
            ("FR", BallotKind::List, 0),
        ];
        let groups = tabled_together(0..ballots.len(), |index| {
            let (proposer, kind, minutes) = ballots[*index];
            Some(Tabling {
                proposer: member(proposer),
                kind,
                at: Timestamp::from_micros(minutes * 60_000_000).unwrap(),
            })
        });
        assert_eq!(groups, [vec![0], vec![1, 4, 5], vec![2], vec![3]]);
    }
}
