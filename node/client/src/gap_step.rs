//! The next step for each gap. The commands and the console both offer it.

use std::collections::HashMap;

use comity_core::MemberId;
use comity_core::list::EntryId;
use comity_core::official::gaps::{GapKind, MissingDetail, Remedy};
use comity_core::subjects::subject::SourceRecord;

use crate::answer::{Candidate, Gap, Snapshot};
use crate::connection::Node;
use crate::refusal::CallError;
use crate::undecided::UndecidedPairs;

/// What a member does next about a gap. Any gap can also be dismissed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum GapStep {
    /// Decide a pair of records, which may show that the gap is false.
    DecideMatch,
    /// Draft a new entry.
    Draft,
    /// Draft a new entry for a delisted subject, but only on new grounds.
    DraftAgain,
    /// Dismiss it, unless the decision to remove a detail or to end a measure no longer stands.
    Reconsider,
    /// Let the node draft an amendment.
    Amend,
    /// Read what a list has changed in its remarks or reasons. Then let the node draft an amendment, or delist.
    ReadAndAmend,
    /// Write an amendment.
    Rewrite,
    /// Attach the measure of the member's list.
    Attach,
    /// Replace the member's measure.
    Replace,
    /// End the member's only measure.
    End,
    /// Choose which measures to end.
    EndChosen,
    /// Compare several measures with several records, and then attach or end some.
    CompareMeasures,
    /// Review or delist the entry.
    Review,
    /// Merge the entry and [`Gap::other_entry`].
    Merge,
    /// Read it, and then dismiss it.
    Read,
    /// Finish the draft or the approval that closes it.
    Finish,
    /// Another member must act.
    OtherMember,
}

impl Gap {
    /// The next step for a member, if no pair is in the way.
    pub fn step(&self, own: MemberId) -> GapStep {
        use GapKind::{DelistedAtSource, DifferingMeasure, MissingMeasure, MovedProgramme};
        match (self.kind, self.remedy) {
            _ if self.drafted.is_some() => GapStep::Finish,
            (Some(GapKind::MissingEntry), _) => GapStep::Draft,
            (kind, Some(Remedy::Reconsider)) if kind != Some(MissingMeasure) || self.members.contains(&own) => {
                GapStep::Reconsider
            }
            (Some(GapKind::MissingDetail), _) | (_, Some(Remedy::Remove | Remedy::Amend)) => GapStep::Amend,
            (_, Some(Remedy::ReadFirst)) => GapStep::ReadAndAmend,
            (Some(GapKind::ReviewDue | GapKind::NoMeasureLeft), _) | (Some(_), Some(Remedy::Review)) => GapStep::Review,
            (Some(MissingMeasure | DelistedAtSource | MovedProgramme), _) | (_, Some(Remedy::CheckMeasures))
                if !self.members.contains(&own) =>
            {
                GapStep::OtherMember
            }
            _ if matches!(self.what.code, Some(MissingDetail::Measures { .. })) => GapStep::CompareMeasures,
            (Some(MissingMeasure), _) => GapStep::Attach,
            (Some(DelistedAtSource | DifferingMeasure), Some(Remedy::EndMeasures)) => GapStep::End,
            (Some(MovedProgramme | DifferingMeasure), _) => GapStep::Replace,
            (Some(DelistedAtSource), _) | (_, Some(Remedy::CheckMeasures)) => GapStep::EndChosen,
            (Some(GapKind::WithdrawnDetail | GapKind::MixedEntry | GapKind::ChangedAtSource), _) => GapStep::Rewrite,
            (Some(GapKind::IgnoredMatch | GapKind::DuplicateEntry), _) => GapStep::Merge,
            (Some(GapKind::DelistedBefore), _) => GapStep::DraftAgain,
            (Some(GapKind::NewAtSource | GapKind::NoContribution) | None, _) => GapStep::Read,
        }
    }

    /// The second entry that seems to be about its subject.
    pub fn other_entry(&self) -> Option<EntryId> {
        self.records.iter().filter_map(SourceRecord::entry).rfind(|other| Some(other) != self.entry.as_ref())
    }
}

/// Joins the gaps that have the same change and the same step, where the first of them stands. No group is empty.
pub fn by_change(gaps: &[(Gap, GapStep)]) -> Vec<Vec<&(Gap, GapStep)>> {
    let mut groups: Vec<Vec<_>> = Vec::new();
    let mut places = HashMap::new();
    for item @ (gap, step) in gaps {
        // Each draft has its own address.
        let is_alone = gap.change.is_empty() || *step == GapStep::Finish;
        let place = if is_alone { groups.len() } else { *places.entry((&gap.change, *step)).or_insert(groups.len()) };
        match groups.get_mut(place) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

/// What a member's next steps depend on, beside the gaps.
#[derive(Debug)]
pub struct GapSteps {
    own: MemberId,
    /// The pairs that may make gaps false.
    pub undecided: UndecidedPairs,
    /// The newest snapshot of each list.
    pub lists: Vec<Snapshot>,
}

impl GapSteps {
    /// Asks the node for the pairs and the lists.
    ///
    /// # Errors
    /// A call fails.
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        Ok(Self {
            own: node.member(),
            undecided: UndecidedPairs::get(node).await?,
            lists: Snapshot::newest(node).await?,
        })
    }

    /// The next step for a gap. A review is left to the members whose gap it is, because it closes that for all.
    pub fn of(&self, gap: &Gap) -> GapStep {
        match gap.step(self.own) {
            GapStep::Review if !gap.members.is_empty() && !gap.members.contains(&self.own) => GapStep::OtherMember,
            _ if !self.in_the_way(gap).is_empty() => GapStep::DecideMatch,
            step => step,
        }
    }

    /// The pairs to decide first. Otherwise a subject could get a second entry, or seem removed although it is not.
    pub fn in_the_way(&self, gap: &Gap) -> Vec<&Candidate> {
        match gap.step(self.own) {
            GapStep::Draft | GapStep::DraftAgain => self.undecided.pairs_of(gap).map(|(pair, ..)| pair).collect(),
            GapStep::End | GapStep::EndChosen | GapStep::Review if gap.kind == Some(GapKind::DelistedAtSource) => {
                self.still_listed_as(gap).map(|(pair, _)| pair).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The records under which the authority that has removed a subject may still list it, each with its pair.
    pub fn still_listed_as(&self, gap: &Gap) -> impl Iterator<Item = (&Candidate, &SourceRecord)> {
        let owner = |of: &SourceRecord| self.lists.iter().find(|it| it.list == of.list && !it.is_retired())?.member;
        let owners = Vec::from_iter(gap.records.iter().filter_map(owner).chain([self.own]));
        self.undecided.pairs_of(gap).filter_map(move |(pair, _, others)| {
            let is_of_owner = |other: &&SourceRecord| match owner(other) {
                Some(member) => owners.contains(&member),
                None => gap.records.iter().any(|removed| removed.list == other.list),
            };
            Some((pair, others.iter().find(is_of_owner)?))
        })
    }
}

#[cfg(test)]
mod tests {
    use comity_proto::v1;

    use super::*;

    /// The step of France for a gap of `fr:1`, which may be the same subject as `other`.
    fn step(kind: &str, remedy: &str, member: &str, other: Option<&str>) -> GapStep {
        let (kind, remedy, members, records) = (kind.into(), remedy.into(), vec![member.into()], vec!["fr:1".into()]);
        let gap = v1::Gap { id: "G-8K3M9QXT".into(), kind, remedy, members, records, ..Default::default() };
        let pair = |b: &str| Candidate::read(v1::Candidate { a: "fr:1".into(), b: b.into(), ..Default::default() });
        let list = |list: &str| {
            let (member, author) = (list.to_uppercase(), "spiffe://fr.comity.example/operator/desk-1".into());
            Snapshot::read(v1::Snapshot { list: list.into(), member, author, ..Default::default() }).unwrap()
        };
        let undecided = UndecidedPairs::new(Vec::from_iter(other.map(|other| pair(other).unwrap())));
        let steps = GapSteps { own: "FR".parse().unwrap(), undecided, lists: ["fr", "ca"].map(list).into() };
        steps.of(&Gap::read(gap).unwrap())
    }

    #[test]
    fn only_equal_changes_with_one_step_are_joined() {
        let gap = |change: &str, step| {
            let gap = v1::Gap { id: "G-8K3M9QXT".into(), change: change.into(), ..Default::default() };
            (Gap::read(gap).unwrap(), step)
        };
        let changes =
            [("a", GapStep::Read), ("", GapStep::Read), ("", GapStep::Read), ("a", GapStep::End), ("a", GapStep::Read)];
        let gaps = changes.map(|(change, step)| gap(change, step));
        assert_eq!(Vec::from_iter(by_change(&gaps).iter().map(Vec::len)), [2, 1, 1, 1]);
    }

    #[test]
    fn any_undecided_pair_comes_before_a_new_entry() {
        assert_eq!(step("missing_entry", "", "CA", None), GapStep::Draft);
        for other in ["ca:7", "agreed:CW-2026-0001"] {
            assert_eq!(step("missing_entry", "", "CA", Some(other)), GapStep::DecideMatch);
        }
    }

    #[test]
    fn only_a_pair_on_the_own_list_comes_before_the_end_of_the_own_measure() {
        let removed = |member, other| step("delisted_at_source", "end_measures", member, Some(other));
        assert_eq!(removed("FR", "fr:2"), GapStep::DecideMatch);
        assert_eq!(removed("FR", "ca:7"), GapStep::End);
        assert_eq!(removed("CA", "fr:2"), GapStep::OtherMember);
    }

    #[test]
    fn a_review_is_for_its_member_and_waits_for_a_pair_on_the_list_that_removed_the_subject() {
        assert_eq!(step("delisted_at_source", "review", "FR", None), GapStep::Review);
        assert_eq!(step("delisted_at_source", "review", "FR", Some("fr:2")), GapStep::DecideMatch);
        assert_eq!(step("delisted_at_source", "review", "CA", None), GapStep::OtherMember);
    }
}
