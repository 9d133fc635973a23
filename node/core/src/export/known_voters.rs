//! Counts the signatures of the voters that the reader already knows.
//!
//! Signed commands do not show their place in the log. So a forger can leave out readmissions until it is the only voter, and then cosign
//! alone. The voters that a file names therefore prove nothing by themselves.
//!
//! INVARIANT: every checkpoint of a proof is cosigned by more than a third of the known voters, with keys that the reader knows or that
//! these members chose themselves. If at most a third of them lie, an honest node has computed that checkpoint.

use std::collections::{BTreeMap, BTreeSet};

use crate::canonical::Hex32;
use crate::dsse::Envelope;
use crate::export::known::{Known, ListDigest};
use crate::export::known_signers::{KnownAs, KnownSigners, SignedPart};
use crate::export::public_roster::PublicRoster;
use crate::export::unproven::UnprovenExport;
use crate::list::{Authority, ListState, Publication, PublishedEvent};
use crate::member::MemberId;
use crate::merkle::Frontier;

/// Follows the publications of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct KnownVoters {
    /// Without the digests that the file was found to have.
    known: Known,
    known_as: KnownAs,
    voters: BTreeSet<MemberId>,
    /// The members that got keys without their own signature since, each with the size of the public log from which it has them.
    other_keys: BTreeMap<MemberId, u64>,
    /// The size of the public log after the commands that are not agreed. 0 without them.
    later_size: u64,
    /// Whether a compared position is among those commands.
    is_compared_later: bool,
}

impl KnownVoters {
    pub(super) fn new(known: Known, founders: &PublicRoster) -> Self {
        let (known_as, voters, other_keys) = (KnownAs::Founders, founders.voting(), BTreeMap::new());
        let mut new = Self { known, known_as, voters, other_keys, later_size: 0, is_compared_later: false };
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
        self.other_keys.entry(member.member).or_insert(leaf + 1);
    }

    /// To be called after each publication. At a position that the reader knows, its voters become the known ones.
    pub(super) fn reach(&mut self, log: &Frontier, roster: &PublicRoster) {
        let size = log.size();
        let (digests, known_as) = match &mut self.known {
            Known::Verified(digests) => (digests, KnownAs::Verified(size)),
            Known::Compared(digests) => (digests, KnownAs::Compared(size)),
            Known::OwnNode => return,
        };
        let lowest = ListDigest { size, root: Hex32([0; 32]) };
        let has_size = digests.range(lowest..).next().is_some_and(|digest| digest.size == size);
        if has_size && digests.remove(&ListDigest { size, root: log.root() }) {
            self.know(known_as, roster.voting());
        }
    }

    fn know(&mut self, known_as: KnownAs, voters: BTreeSet<MemberId>) {
        (self.known_as, self.voters, self.other_keys) = (known_as, voters, BTreeMap::new());
    }

    /// Whether a person has compared this digest.
    pub(super) fn take_compared(&mut self, digest: ListDigest) -> bool {
        match &mut self.known {
            Known::Compared(digests) => digests.remove(&digest),
            Known::Verified(_) | Known::OwnNode => false,
        }
    }

    /// Counts the known voters among the cosigners of a part at this size of the public log. `voters` are those that the file names there.
    pub(super) fn count(
        &self,
        part: SignedPart,
        size: u64,
        cosigners: &[MemberId],
        voters: &[MemberId],
    ) -> KnownSigners {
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
        }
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
            if let Some(Publication { event, by: Authority::Ballot(decided), .. }) = publication
                && event.entry().is_none()
            {
                let removes = matches!(event, PublishedEvent::Suspended { .. } | PublishedEvent::Expelled { .. });
                let do_votes_count = !removes && decided.silent.is_empty();
                let yes: Vec<MemberId> =
                    decided.consents.iter().filter(|_| do_votes_count).map(|vote| vote.member).collect();
                counts.push(self.count(SignedPart::LaterBallot, leaf, &yes, voters));
                if let PublishedEvent::Admitted { member } | PublishedEvent::KeysReplaced { member } = event {
                    self.other_keys.entry(member.member).or_insert(leaf + 1);
                }
            }
            self.later_size = leaf + 1;
            let Some(digest) = log.root_at(leaf + 1).map(|root| ListDigest { size: leaf + 1, root }) else { continue };
            if let Known::Verified(digests) = &mut self.known {
                digests.remove(&digest);
            } else if self.take_compared(digest) {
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

    /// The first count that is too low, or else the first. `size` is that of the agreed public log.
    ///
    /// # Errors
    /// The file contradicts what the reader knows, or a count is too low.
    pub(super) fn judge(&self, size: u64, counts: Vec<KnownSigners>) -> Result<Option<KnownSigners>, UnprovenExport> {
        match &self.known {
            Known::Verified(digests)
                if let Some(other) = digests.first().filter(|digest| digest.size <= size.max(self.later_size)) =>
            {
                return Err(UnprovenExport::OtherThanVerified(*other));
            }
            Known::Compared(digests) if let Some(other) = digests.first() => {
                return Err(UnprovenExport::OtherThanCompared(*other));
            }
            Known::Verified(_) | Known::Compared(_) | Known::OwnNode => {}
        }
        match counts.into_iter().min_by_key(KnownSigners::are_enough) {
            Some(count) if !count.are_enough() && self.known != Known::OwnNode => {
                Err(UnprovenExport::TooFewKnown(Box::new(count)))
            }
            count => Ok(count),
        }
    }
}

#[cfg(test)]
#[path = "known_voters_tests.rs"]
mod tests;
