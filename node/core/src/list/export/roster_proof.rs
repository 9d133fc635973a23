//! The proof with which a recipient accepts a newer roster from a member's node, which it does not trust.
//!
//! The publications about members and rules prove the voters from the genesis, and more than half of these have cosigned the roster.
//!
//! Signed commands alone do not show that a ballot was adopted, or that its electorate was not one of long ago. So the publications must
//! begin with those of the known roster. If a later ballot had the votes of too few members, most of the known voters must cosign, too.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::list::export::authority::Proof;
use crate::list::export::cosignatures::cosigners_of;
use crate::list::export::entries::PublicList;
use crate::list::export::format::ExportedPublication;
use crate::list::export::public_roster::PublicRoster;
use crate::list::{AdoptedBallot, DecidedBy, Publication, PublishedEvent};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::kept::RosterPublications;
use crate::members::roster::{InvalidKeptRoster, KeptRoster, Voters};
use crate::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use crate::signatures::merkle::Frontier;
use crate::values::canonical::Hex32;

/// Verifies a roster, one publication at a time.
#[derive(Debug)]
pub struct RosterProof {
    federation: Hex32,
    offered: KeptRoster,
    cosigners: BTreeSet<MemberId>,
    known: Arc<KeptRoster>,
    list: PublicList,
    roster: PublicRoster,
    log: Frontier,
    /// The commands of members that acted alone. None may be used twice.
    commands: BTreeSet<Hex32>,
    /// `Some` from the first ballot with too few votes on: the members that got keys by a ballot since.
    doubtful: Option<BTreeSet<MemberId>>,
}

/// Why a roster is not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnprovenRoster {
    #[error(transparent)]
    Roster(#[from] InvalidKeptRoster),
    #[error("note: {0}")]
    Note(#[from] InvalidCheckpoint),
    #[error("the note is not that of this member list")]
    OtherDigest,
    #[error("it is version {found}, and version {known} is known")]
    NotNewer { found: u64, known: u64 },
    #[error("{found} of its voters countersigned it, {needed} are needed")]
    TooFewCosigners { found: usize, needed: usize },
    #[error("publication {number}: {problem}")]
    Publication { number: u64, problem: String },
    #[error("its publications do not begin with those of the known member list")]
    OtherHistory,
    #[error("the publications do not lead to this member list")]
    OtherPublications,
    #[error(
        "a ballot had few votes, and {found} of the trusted members countersigned the member list: {needed} are needed"
    )]
    TooFewKnownCosigners { found: usize, needed: usize },
}

/// What members cosign for a roster: its version, and the SHA-256 of [`KeptRoster::to_bytes`].
pub fn roster_checkpoint(genesis: &Genesis, version: u64, roster: &[u8]) -> Checkpoint {
    Checkpoint { origin: genesis.roster_origin(), size: version, root: Hex32(crate::sha256(roster)) }
}

impl RosterProof {
    /// Checks a roster against its note. `known` is the roster in force, from [`KeptRoster::for_recipients`] or an earlier proof.
    ///
    /// # Errors
    /// It is not newer, or not cosigned by more than half of the voters that it names.
    pub fn new(genesis: &Genesis, known: Arc<KeptRoster>, roster: &[u8], note: &[u8]) -> Result<Self, UnprovenRoster> {
        let (offered, note) = (KeptRoster::from_bytes(roster, genesis)?, SignedCheckpoint::from_bytes(note)?);
        let version = offered.roster().version();
        if note.checkpoint != roster_checkpoint(genesis, version, roster) {
            return Err(UnprovenRoster::OtherDigest);
        }
        if version <= known.roster().version() || offered.commands() <= known.commands() {
            return Err(UnprovenRoster::NotNewer { found: version, known: known.roster().version() });
        }
        let voters = offered.roster().voters();
        let cosigners: BTreeSet<MemberId> = cosigners_of(&note, voters)?.0.into_iter().collect();
        let (found, needed) = (cosigners.len(), voters.len() / 2 + 1);
        if found < needed {
            return Err(UnprovenRoster::TooFewCosigners { found, needed });
        }
        Ok(Self {
            federation: genesis.federation(),
            offered,
            cosigners,
            known,
            list: PublicList::new(genesis),
            roster: PublicRoster::new(genesis),
            log: Frontier::default(),
            commands: BTreeSet::new(),
            doubtful: None,
        })
    }

    /// Checks the next publication. Its text is not needed.
    ///
    /// # Errors
    /// It is not proved by its commands, or does not follow from the earlier ones.
    pub fn follow(mut self, exported: &ExportedPublication) -> Result<Self, UnprovenRoster> {
        let number = self.log.size();
        let fail = |problem| UnprovenRoster::Publication { number, problem };
        let publication = Publication::from_bytes(exported.leaf.as_bytes()).map_err(|e| fail(e.to_string()))?;
        if publication.event.entry().is_some() || self.offered.publications().is_none_or(|all| number >= all.size) {
            return Err(UnprovenRoster::OtherPublications);
        }
        let proof = Proof { federation: self.federation, roster: &self.roster, list: &self.list };
        proof.check_commands(&publication, &exported.evidence).map_err(fail)?;
        self.list.follow(number, &publication, None).map_err(fail)?;
        match &publication.by {
            DecidedBy::Member(consent) if !self.commands.insert(consent.command) => {
                return Err(fail("its command was published before".into()));
            }
            DecidedBy::Ballot(decided) if number >= self.known_size() => self.check_votes(decided, &publication.event),
            DecidedBy::Member(_) | DecidedBy::Ballot(_) => {}
        }
        self.roster.follow(&publication.event);
        self.log.push(Publication::leaf_hash(exported.leaf.as_bytes()));
        if self.log.size() == self.known_size() && self.known.publications() != Some(RosterPublications::of(&self.log))
        {
            return Err(UnprovenRoster::OtherHistory);
        }
        Ok(self)
    }

    /// The roster, after its last publication.
    ///
    /// # Errors
    /// Publications are missing, or prove other voters.
    pub fn finish(self) -> Result<KeptRoster, UnprovenRoster> {
        if self.log.size() < self.known_size() {
            return Err(UnprovenRoster::OtherHistory);
        }
        // The number of a member's node is not published.
        let mut voters = Voters::clone(self.offered.roster().voters());
        voters.values_mut().for_each(|voter| voter.node_id = 0);
        if self.offered.publications() != Some(RosterPublications::of(&self.log)) || voters != self.roster.voters() {
            return Err(UnprovenRoster::OtherPublications);
        }
        if let Some(doubtful) = &self.doubtful {
            let known = self.known.roster().voters();
            let found = self.cosigners.difference(doubtful).filter(|member| known.contains_key(*member)).count();
            let needed = known.len() / 2 + 1;
            if found < needed {
                return Err(UnprovenRoster::TooFewKnownCosigners { found, needed });
            }
        }
        Ok(self.offered)
    }

    fn known_size(&self) -> u64 {
        self.known.publications().map_or(0, |known| known.size)
    }

    /// A ballot has enough votes if more than a third of the voters before it, or of the known ones, voted yes. Then an honest one did.
    fn check_votes(&mut self, decided: &AdoptedBallot, event: &PublishedEvent) {
        let has_enough = |voters: &Voters| {
            3 * decided.consents.iter().filter(|consent| voters.contains_key(&consent.member)).count() > voters.len()
        };
        if !has_enough(&self.roster.voters()) && !has_enough(self.known.roster().voters()) {
            self.doubtful.get_or_insert_default();
        }
        if let (Some(doubtful), PublishedEvent::Admitted { member } | PublishedEvent::KeysReplaced { member }) =
            (&mut self.doubtful, event)
        {
            doubtful.insert(member.member);
        }
    }
}

#[cfg(test)]
#[path = "roster_proof_tests.rs"]
mod tests;
