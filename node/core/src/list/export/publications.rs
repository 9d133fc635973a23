//! Verifies the public log of an export, one publication after another.

use std::sync::Arc;

use crate::list::export::annulments;
use crate::list::export::authority::Proof;
use crate::list::export::cosignatures::{check_majority, check_quorum, check_root, read_note};
use crate::list::export::entries::PublicList;
use crate::list::export::format::{ExportedPublication, ListExport};
use crate::list::export::known::KnownVoterRule;
use crate::list::export::known_signers::SignedPart;
use crate::list::export::known_voters::KnownVoters;
use crate::list::export::list_digest::ListDigest;
use crate::list::export::public_roster::PublicRoster;
use crate::list::export::unproven::UnprovenExport;
use crate::list::export::verified::VerifiedList;
use crate::list::{DecidedBy, Publication, PublishedEvent, PublishedProcedure};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::roster::Voters;
use crate::members::rule::Rule;
use crate::signatures::merkle::Frontier;
use crate::values::canonical::Hex32;

/// The publications so far.
pub(super) struct Publications {
    genesis: Arc<Genesis>,
    list: PublicList,
    roster: PublicRoster,
    log: Frontier,
    leaves: Vec<Hex32>,
    known: KnownVoters,
    /// The signatures of so many publications were verified before.
    checked: u64,
    /// Each change of the voters, with the size of the log from which it applies.
    voters: Vec<(u64, ProvenVoters)>,
    /// The first problem. It is reported only if the root is right.
    problem: Option<UnprovenExport>,
}

/// A part of an export, and the voters of the agreed position that cosigned it.
pub(super) type CosignedPart = (SignedPart, Vec<MemberId>);

/// The voters at a position of the public log.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct ProvenVoters {
    pub(super) voters: Voters,
    /// Whether members, keys or rules were changed by silence before. No proof shows that nobody objected.
    pub(super) depend_on_silence: bool,
}

impl Publications {
    pub(super) fn new(genesis: &Arc<Genesis>, known: &KnownVoterRule, checked: u64) -> Self {
        let roster = PublicRoster::new(genesis);
        let known = KnownVoters::new(known.clone(), &roster);
        Self { checked, ..Self::at(genesis, PublicList::new(genesis), roster, Frontier::default(), known) }
    }

    /// Continues after the publications of a list that was proved by the same genesis.
    pub(super) fn after(genesis: &Arc<Genesis>, earlier: VerifiedList) -> Self {
        Self { leaves: earlier.leaves, ..Self::at(genesis, earlier.list, earlier.roster, earlier.log, earlier.known) }
    }

    fn at(genesis: &Arc<Genesis>, list: PublicList, roster: PublicRoster, log: Frontier, known: KnownVoters) -> Self {
        let voters = vec![(log.size(), ProvenVoters { voters: roster.voters(), depend_on_silence: false })];
        let (genesis, leaves) = (Arc::clone(genesis), Vec::new());
        Self { genesis, list, roster, log, leaves, known, checked: 0, voters, problem: None }
    }

    pub(super) fn into_known_voters(self) -> KnownVoters {
        self.known
    }

    pub(super) fn size(&self) -> u64 {
        self.log.size()
    }

    pub(super) fn add(&mut self, exported: &ExportedPublication) {
        let leaf = self.log.size();
        let hash = Publication::leaf_hash(exported.leaf.as_bytes());
        self.log.push(hash);
        self.leaves.push(hash);
        if self.problem.is_none() {
            self.problem = self.follow(leaf, exported).err();
        }
    }

    /// Checks that a publication is proved by its commands and follows from the ones before it.
    fn follow(&mut self, leaf: u64, exported: &ExportedPublication) -> Result<(), UnprovenExport> {
        let publication = Publication::from_bytes(exported.leaf.as_bytes())
            .map_err(|e| UnprovenExport::Publication { leaf, entry: None, problem: e.to_string() })?;
        let fail = |problem| UnprovenExport::Publication { leaf, entry: publication.event.entry().cloned(), problem };
        if leaf >= self.checked {
            let proof = Proof { federation: self.genesis.federation(), roster: &self.roster, list: &self.list };
            proof.check(&publication, exported).map_err(fail)?;
        }
        self.list.follow(leaf, &publication, exported.text.as_ref()).map_err(fail)?;
        self.known.follow(leaf, &publication.event, &exported.evidence, &self.roster);
        self.roster.follow(&publication.event);
        self.known.reach(&self.log, &self.roster);
        if publication.event.entry().is_none() && !matches!(publication.event, PublishedEvent::VersionRaised { .. }) {
            let before = self.voters.last().map(|(_, voters)| voters);
            let depend_on_silence =
                is_by_silence(&publication) || before.is_some_and(|before| before.depend_on_silence);
            let voters = ProvenVoters { voters: self.roster.voters(), depend_on_silence };
            if before != Some(&voters) {
                self.voters.push((leaf + 1, voters));
            }
        }
        Ok(())
    }

    /// The voters after the first `size` publications. `None` if there are fewer, or if any is not proved.
    pub(super) fn voters_at(&self, size: u64) -> Option<&ProvenVoters> {
        let (_, voters) = self.voters.iter().rfind(|(from, _)| *from <= size)?;
        (size <= self.log.size() && self.problem.is_none()).then_some(voters)
    }

    /// Checks the publications against the checkpoint and the annulments of their export. Also returns who cosigned each of these, which
    /// the caller must still judge by the known voters.
    pub(super) fn finish(self, export: &ListExport) -> Result<(VerifiedList, Vec<CosignedPart>), UnprovenExport> {
        let Self { genesis, mut list, roster, log, leaves, known, problem, .. } = self;
        let note = read_note(&export.checkpoint, &genesis.public_log_origin())?;
        check_root("public", (log.size(), log.root()), &note)?;
        problem.map_or(Ok(()), Err)?;
        let voters = roster.voters();
        let mut cosigned = Vec::new();
        if let Some(annulments) = &export.annulments {
            let later = read_note(&annulments.checkpoint, &genesis.public_log_origin())?;
            let mut longer = log.clone();
            annulments.leaf_hashes.iter().for_each(|leaf| longer.push(*leaf));
            check_root("later public", (longer.size(), longer.root()), &later)?;
            known.check(ListDigest::from(&later.checkpoint))?;
            cosigned.push((SignedPart::Annulments, check_majority(&later, &voters)?));
            annulments::withhold(annulments, &genesis, log.size(), &mut list, &roster)?;
        }
        list.check_erased()?;
        let times = check_quorum(&note, &voters, "public")?;
        let cosigners: Vec<MemberId> = times.keys().copied().collect();
        cosigned.insert(0, (SignedPart::Publications, cosigners.clone()));
        let voters: Vec<MemberId> = voters.into_keys().collect();
        let list = VerifiedList {
            known_signers: known.count(SignedPart::Publications, log.size(), &cosigners, &voters),
            size: note.checkpoint.size,
            root: note.checkpoint.root,
            cosigners,
            latest_cosignature_seconds: times.values().copied().max().unwrap_or(0),
            older: None,
            overruled: Vec::new(),
            replayed: None,
            state_use: None,
            list,
            cosigners_needed: Genesis::cosigners_needed(voters.len()),
            voters,
            logs: roster.logs(),
            contacts: roster.contacts(),
            roster,
            log,
            leaves,
            times,
            known,
        };
        Ok((list, cosigned))
    }
}

fn is_by_silence(publication: &Publication) -> bool {
    matches!(&publication.by, DecidedBy::Ballot(decided) if matches!(decided.procedure, PublishedProcedure::Rule(Rule::NoObjection(_))))
}
