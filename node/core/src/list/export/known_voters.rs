//! Counts the signatures of the voters that the reader already knows.
//!
//! Signed commands do not show their place in the log. So a forger can leave out readmissions until it is the only voter, and then cosign
//! alone. The voters that a file names therefore prove nothing by themselves.
//!
//! INVARIANT: every checkpoint of a proof is cosigned by more than a third of the known voters, with keys that the reader knows or that
//! these members chose themselves. If at most a third of them lie, an honest node has computed that checkpoint.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::export::known::{KnownVoterRule, Older};
use crate::list::export::known_signers::{KnownAs, KnownSigners, SignedPart};
use crate::list::export::list_digest::ListDigest;
use crate::list::export::public_roster::PublicRoster;
use crate::list::export::unproven::UnprovenExport;
use crate::list::{DecidedBy, EntryId, ListState, Publication, PublishedEvent};
use crate::members::member::MemberId;
use crate::signatures::dsse::Envelope;
use crate::signatures::merkle::Frontier;
use crate::values::canonical::Hex32;

/// Follows the publications of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct KnownVoters {
    /// Without the compared digests that the file was found to have, and without what these have overruled.
    known: KnownVoterRule,
    /// The remembered positions and the starting point, as far as the file was not found to have them.
    unreached: BTreeSet<ListDigest>,
    /// The starting point, while the memory is newer.
    outdated_start: Option<ListDigest>,
    /// The voters at that point, once the file is so long. If it has another history, none of them counts.
    of_outdated_start: Option<VoterSet>,
    /// The remembered positions that a compared digest contradicts.
    overruled: Vec<ListDigest>,
    voters: VoterSet,
    /// The voters at a starting point that is later than a verified or compared position. They must cosign, too.
    of_start: Option<VoterSet>,
    /// The position after the commands that are not agreed, if they publish anything.
    later: Option<ListDigest>,
    /// Whether a compared position is among those commands.
    is_compared_later: bool,
}

/// The voters at one position.
#[derive(Debug, Clone, PartialEq, Eq)]
struct VoterSet {
    known_as: KnownAs,
    voters: BTreeSet<MemberId>,
    /// The members that got keys without their own signature since, each with the size of the public log from which it has them.
    other_keys: BTreeMap<MemberId, u64>,
}

impl VoterSet {
    const fn new(known_as: KnownAs, voters: BTreeSet<MemberId>) -> Self {
        Self { known_as, voters, other_keys: BTreeMap::new() }
    }

    fn count(&self, part: SignedPart, size: u64, cosigners: &[MemberId], voters: &[MemberId]) -> KnownSigners {
        let known = |members: &[MemberId]| -> Vec<MemberId> {
            let has_own_keys = |member: &MemberId| self.other_keys.get(member).is_none_or(|from| size < *from);
            members.iter().copied().filter(|member| self.voters.contains(member) && has_own_keys(member)).collect()
        };
        KnownSigners {
            part,
            known_as: self.known_as,
            voters: self.voters.iter().copied().collect(),
            left: known(voters).len(),
            cosigners: known(cosigners),
            needed: (self.voters.len() / 3 + 1).max(self.voters.len().min(2)),
            of_start: None,
        }
    }
}

impl KnownVoters {
    pub(super) fn new(mut known: KnownVoterRule, founders: &PublicRoster) -> Self {
        let newest = known.memory.newest();
        let outdated_start =
            known.starting_point.take_if(|start| newest.is_some_and(|newest| newest.size >= start.size));
        let mut new = Self {
            unreached: known.memory.positions.keys().copied().chain(known.starting_point).collect(),
            known,
            outdated_start,
            of_outdated_start: None,
            overruled: Vec::new(),
            voters: VoterSet::new(KnownAs::Founders, founders.voting()),
            of_start: None,
            later: None,
            is_compared_later: false,
        };
        new.reach(&Frontier::default(), founders);
        new
    }

    /// To be called with the roster before the publication at `leaf`, whose evidence was checked.
    pub(super) fn follow(&mut self, leaf: u64, event: &PublishedEvent, evidence: &[String], roster: &PublicRoster) {
        // Evidence may be signed with any key that the member ever had, and may be an old command again.
        let has_own_signature = |member| {
            let envelope = evidence.first().and_then(|text| Envelope::from_bytes(text.as_bytes()).ok());
            envelope.zip(roster.decision_key(member)).is_some_and(|(envelope, key)| envelope.verify(&key.0).is_ok())
        };
        let member = match event {
            PublishedEvent::KeysRotated { member } if !has_own_signature(member.member) => member,
            PublishedEvent::KeysRotated { member } | PublishedEvent::NodeReplaced { member }
                if roster.has_former_key(member) =>
            {
                member
            }
            PublishedEvent::Admitted { member } | PublishedEvent::KeysReplaced { member } => member,
            _ => return,
        };
        self.note_other_keys(member.member, leaf + 1);
    }

    fn note_other_keys(&mut self, member: MemberId, from: u64) {
        for voters in self.of_start.iter_mut().chain(&mut self.of_outdated_start).chain([&mut self.voters]) {
            voters.other_keys.entry(member).or_insert(from);
        }
    }

    /// To be called after each publication. At a position that the reader knows, its voters become the known ones.
    pub(super) fn reach(&mut self, log: &Frontier, roster: &PublicRoster) {
        let size = log.size();
        if let Some(start) = self.outdated_start.filter(|start| start.size == size) {
            let voters = if start.root == log.root() { roster.voting() } else { BTreeSet::new() };
            self.of_outdated_start = Some(VoterSet::new(KnownAs::StartingPoint(size), voters));
        }
        let lowest = ListDigest { size, root: Hex32([0; 32]) };
        let has_size =
            |digests: &BTreeSet<ListDigest>| digests.range(lowest..).next().is_some_and(|it| it.size == size);
        if (has_size(&self.unreached) || has_size(&self.known.compared))
            && let Some(known_as) = self.pass(ListDigest { size, root: log.root() })
        {
            self.know(known_as, roster.voting());
        }
    }

    /// Notes that the file has a position. Returns why its voters are known, if they are.
    fn pass(&mut self, digest: ListDigest) -> Option<KnownAs> {
        let is_known = self.unreached.remove(&digest);
        if self.take_compared(digest) {
            self.overrule(digest);
            return Some(KnownAs::Compared(digest.size));
        }
        match self.known.starting_point == Some(digest) {
            true => Some(KnownAs::StartingPoint(digest.size)),
            false => is_known.then_some(KnownAs::Verified(digest.size)),
        }
    }

    /// Drops what a compared digest of the file contradicts. Whatever may continue it stays.
    fn overrule(&mut self, compared: ListDigest) {
        let KnownVoterRule { memory, starting_point, .. } = &mut self.known;
        if let Some(start) = starting_point.take_if(|start| start.size <= compared.size) {
            self.unreached.remove(&start);
        }
        if self.unreached.first().is_some_and(|missed| missed.size <= compared.size)
            || memory.has(compared) == Some(false)
        {
            self.overruled.extend(std::mem::take(memory).positions.into_keys());
            *starting_point = starting_point.or(self.outdated_start.filter(|start| start.size > compared.size));
            self.unreached = starting_point.iter().copied().collect();
        }
        // A withholding rests on the voters of its time, and a person has compared a later list.
        if memory.newest().is_some_and(|newest| newest.size < compared.size) {
            memory.withheld.clear();
        }
    }

    /// To be called after the agreed publications. If they are a part of the verified history, so are their voters.
    pub(super) fn end(&mut self, digest: ListDigest, voters: &[MemberId]) {
        let is_shorter = self.known.memory.newest().is_some_and(|newest| digest.size < newest.size);
        if is_shorter && self.known.memory.has(digest) == Some(true) {
            self.know(KnownAs::Verified(digest.size), voters.iter().copied().collect());
        }
    }

    fn know(&mut self, known_as: KnownAs, voters: BTreeSet<MemberId>) {
        let voters = VoterSet::new(known_as, voters);
        // INVARIANT: nobody signs a starting point, so it takes the place only of the founders, whom the same people
        // named. For a reader that has verified or compared anything, it adds a condition and removes none.
        let is_new_reader = self.voters.known_as == KnownAs::Founders && self.known.memory.positions.is_empty();
        if matches!(known_as, KnownAs::StartingPoint(_)) && !is_new_reader {
            self.of_start = Some(voters);
        } else {
            self.voters = voters;
            self.of_start = None;
        }
    }

    /// The starting point, if it is older than the memory and would refuse a list with these cosigners.
    pub(super) fn unmet_start(&self, part: SignedPart, size: u64, cosigners: &[MemberId]) -> Option<ListDigest> {
        let count = self.of_outdated_start.as_ref()?.count(part, size, cosigners, &[]);
        self.outdated_start.filter(|_| !count.are_enough() && !matches!(self.voters.known_as, KnownAs::Compared(_)))
    }

    /// Whether a person has compared this digest.
    pub(super) fn take_compared(&mut self, digest: ListDigest) -> bool {
        self.known.compared.remove(&digest)
    }

    /// Counts the known voters among the cosigners of a part at this size of the public log. `voters` are those that the file names there.
    pub(super) fn count(
        &self,
        part: SignedPart,
        size: u64,
        cosigners: &[MemberId],
        voters: &[MemberId],
    ) -> KnownSigners {
        let of_start = self.of_start.as_ref().map(|it| Box::new(it.count(part, size, cosigners, voters)));
        KnownSigners { of_start, ..self.voters.count(part, size, cosigners, voters) }
    }

    /// Follows the publications of the commands that are not agreed, and counts the votes of their ballots on members, keys and rules.
    /// `voters` are those after the `agreed` publications.
    ///
    /// No votes prove a suspension or an expulsion there, because the readmission may be left out. Nor do they prove a decision by
    /// silence, because the objection may be left out.
    pub(super) fn count_later(&mut self, state: &ListState, agreed: u64, voters: &[MemberId]) -> Vec<KnownSigners> {
        let (log, mut counts) = (state.public_log(), Vec::new());
        for leaf in agreed..log.size() {
            let publication = state.publication(leaf).and_then(|bytes| Publication::from_bytes(bytes).ok());
            if let Some(Publication { event, by: DecidedBy::Ballot(decided), .. }) = publication
                && event.entry().is_none()
            {
                let removes = matches!(event, PublishedEvent::Suspended { .. } | PublishedEvent::Expelled { .. });
                let do_votes_count = !removes && decided.silent.is_empty();
                let yes: Vec<MemberId> =
                    decided.consents.iter().filter(|_| do_votes_count).map(|vote| vote.member).collect();
                counts.push(self.count(SignedPart::LaterBallot, leaf, &yes, voters));
                if let PublishedEvent::Admitted { member } | PublishedEvent::KeysReplaced { member } = event {
                    self.note_other_keys(member.member, leaf + 1);
                }
            }
            let Some(digest) = log.root_at(leaf + 1).map(|root| ListDigest { size: leaf + 1, root }) else { continue };
            self.later = Some(digest);
            if let Some(KnownAs::Compared(_)) = self.pass(digest) {
                // The agreed position is a part of what was compared.
                self.know(KnownAs::Compared(digest.size), voters.iter().copied().collect());
                self.is_compared_later = true;
                counts.clear();
            }
        }
        counts
    }

    /// Whether the known voters are those of an agreed position that the file has chosen. They cannot vouch for a state, which the
    /// compared publications do not bind.
    pub(super) const fn is_compared_later(&self) -> bool {
        self.is_compared_later
    }

    /// Fails if a position of the file is not that of the verified history.
    pub(super) fn check(&self, digest: ListDigest) -> Result<(), UnprovenExport> {
        let memory = &self.known.memory;
        let newest = memory.newest().filter(|newest| digest.size <= newest.size && memory.has(digest) == Some(false));
        newest.map_or(Ok(()), |newest| Err(UnprovenExport::OtherThanVerified(newest)))
    }

    /// Why the file is not today's, once it is judged. `is_annulled` is about its entries.
    pub(super) fn older(&self, agreed: ListDigest, is_annulled: impl Fn(&EntryId) -> bool) -> Option<Older> {
        let (KnownVoterRule { memory, starting_point, .. }, end) = (&self.known, self.later.unwrap_or(agreed));
        let verified = memory.newest().filter(|newest| newest.size > end.size);
        let verified = verified.map(|it| Older::Verified { position: it.size, is_part: memory.has(end) == Some(true) });
        let start = starting_point.filter(|it| it.size > end.size).map(|it| Older::StartingPoint { position: it.size });
        let withheld = memory.withheld.iter().find(|entry| !is_annulled(entry));
        verified.or(start).or(withheld.map(|entry| Older::Withholding { entry: entry.clone() }))
    }

    pub(super) fn overruled(&self) -> &[ListDigest] {
        &self.overruled
    }

    /// The first count that is too low, or else the first. `agreed` is the agreed position of the public log.
    ///
    /// # Errors
    /// The file contradicts what the reader knows, or a count is too low.
    pub(super) fn judge(
        &self,
        agreed: ListDigest,
        counts: Vec<KnownSigners>,
    ) -> Result<Option<KnownSigners>, UnprovenExport> {
        let end = self.later.unwrap_or(agreed);
        if let Some(other) = self.known.compared.first() {
            return Err(UnprovenExport::OtherThanCompared(*other));
        }
        match self.unreached.first().filter(|missed| missed.size <= end.size).copied() {
            Some(missed) if self.known.starting_point == Some(missed) => {
                return Err(UnprovenExport::OtherThanStartingPoint(missed));
            }
            Some(missed) => return Err(UnprovenExport::OtherThanVerified(missed)),
            None => self.check(agreed).and(self.check(end))?,
        }
        match counts.into_iter().min_by_key(KnownSigners::are_enough) {
            Some(count) if !count.are_enough() && !self.known.is_own_node => {
                Err(UnprovenExport::TooFewKnown(Box::new(count)))
            }
            count => Ok(count),
        }
    }
}

#[cfg(test)]
#[path = "known_voters_tests.rs"]
mod tests;
