//! Witnessing: this node cosigns the heads of other members' access logs, without learning their contents.

mod heads;
mod reports;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_consensus::{Consensus, WitnessedHead};
use comity_core::audit::access::witness::{OfferedCheckpoint, OpeningLeaf, WitnessRefusal};
use comity_core::members::genesis::Genesis;
use comity_core::signatures::checkpoint::{InvalidCheckpoint, SignedCheckpoint};
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, KnownSync, MemberId, Timestamp, TrustDomain, Violations};
use comity_store::NationalStore;
use comity_store::audit::witness::{Conflict, WitnessAnswer, WitnessedLog};
use tokio::sync::OwnedMutexGuard;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::members::Members;
use crate::service::app_service;
use crate::witness::reports::{Report, Reports};

/// A head that a member's node offers, not verified yet.
#[derive(Debug, Clone)]
pub struct OfferedHead {
    /// The note that the log signed.
    pub note: Vec<u8>,
    /// The last size that the sender believes this node has seen.
    pub old_size: u64,
    /// The consistency proof from there.
    pub consistency: Vec<Hex32>,
    /// The leaves that began its incarnation and earlier ones.
    pub openings: Vec<OpeningLeaf>,
}

/// The result of checking an offered head.
#[derive(Debug)]
pub enum HeadCheckResult {
    /// It continues the last head, and is stored as the latest.
    Taken(TakenHead),
    /// It is not cosigned. Has the conflicting head, if any.
    Refused(Option<Box<SignedCheckpoint>>),
}

/// The answer to a head that was taken.
#[derive(Debug, Clone, PartialEq)]
pub enum CosignAnswer {
    /// The head with this node's cosignature.
    Cosigned(SignedCheckpoint),
    /// The log must first prove that it continues this head, which another witness has reported.
    ProofNeeded(SignedCheckpoint),
    /// The log showed another history to another witness. Both heads are kept.
    Conflict,
}

/// An accepted head that is not cosigned yet. Other heads of that log wait until it is dropped.
#[derive(Debug)]
pub struct TakenHead {
    member: MemberId,
    incarnation: u64,
    note: SignedCheckpoint,
    at: Timestamp,
    /// Whether this node has never cosigned it.
    is_new: bool,
    /// The proof that came with it, and the size at which that starts.
    consistency: Vec<Hex32>,
    old_size: u64,
    _guard: OwnedMutexGuard<()>,
}

impl TakenHead {
    /// The head, as its log signed it.
    pub fn note(&self) -> &SignedCheckpoint {
        &self.note
    }
}

app_service! {
    /// Cosigns other members' access logs.
    Witness
}

/// The state that clones of [`Witness`] share.
pub struct Fields {
    members: Members,
    consensus: Consensus,
    store: NationalStore,
    /// One lock per member, held while its log is cosigned.
    cosigning: Mutex<BTreeMap<MemberId, Arc<tokio::sync::Mutex<()>>>>,
    reports: Mutex<Reports>,
}

impl Witness {
    pub(crate) fn new(members: Members, consensus: Consensus, store: NationalStore) -> Self {
        Self(KnownSync::new(Fields {
            members,
            consensus,
            store,
            cosigning: Mutex::default(),
            reports: Mutex::default(),
        }))
    }

    /// Accepts a head of a member's access log if it continues the previous one. Otherwise stores the conflict.
    ///
    /// # Errors
    /// It is not signed by the member's node, or not of its log; or the store failed, and nothing may be signed.
    #[boxed]
    pub async fn witness_access_log(
        &self,
        member: MemberId,
        offered: OfferedHead,
    ) -> Result<HeadCheckResult, AppError> {
        let cosigned = heads::parse(&offered.note)?;
        let key = self.members.node_key_of(member)?.0;
        let (note, incarnation) = heads::verify(&cosigned, &self.trust_domain_of(member)?, &[key])?;
        let voters = self.members.roster(|roster| Arc::clone(roster.voters()));
        let other_witnesses = heads::other_witnesses(&voters, self.members.member(), member, &cosigned);
        let OfferedHead { old_size, consistency, mut openings, .. } = offered;
        let keys = self.members.node_keys_ever(member);
        openings.retain(|opening| heads::declares_loss(opening, &keys));
        let offered = OfferedCheckpoint {
            head: note.checkpoint.clone(),
            incarnation,
            old_size,
            consistency: consistency.clone(),
            openings,
        };
        // INVARIANT: one head of a log at a time, so that no earlier head is signed after a later one.
        let lock = self.cosigning.lock().unwrap_or_else(PoisonError::into_inner).entry(member).or_default().clone();
        let guard = lock.lock_owned().await;
        let (kept, head) = (note.clone(), note.checkpoint.clone());
        let taken = self.store.witness().offer(member, offered, other_witnesses, kept, comity_system::now()).await;
        match taken.map_err(InternalError::Store)? {
            WitnessAnswer::Taken { at, is_new } => {
                let head = TakenHead { member, incarnation, note, at, is_new, consistency, old_size, _guard: guard };
                Ok(HeadCheckResult::Taken(head))
            }
            WitnessAnswer::Refused(why, known) => {
                if why == WitnessRefusal::WentBack {
                    tracing::warn!(%member, size = head.size, origin = head.origin, "a member's access log offers less than it had come to");
                }
                if why.is_evidence() {
                    tracing::error!(%member, why = why.as_str(), "a member's access log contradicts what it signed before: both heads are kept");
                }
                Ok(HeadCheckResult::Refused(known))
            }
        }
    }

    /// Cosigns a head that was taken, unless it contradicts what other witnesses have reported, or have answered in
    /// `others`.
    ///
    /// # Errors
    /// The evidence or the cosigned head could not be stored.
    #[boxed]
    pub async fn cosign(&self, taken: TakenHead, mut others: Vec<Vec<u8>>) -> Result<CosignAnswer, AppError> {
        let (member, incarnation, size) = (taken.member, taken.incarnation, taken.note.checkpoint.size);
        let reported = self.reports().up_to(member, incarnation, size);
        let (same_size, shorter): (Vec<_>, Vec<_>) =
            reported.into_iter().partition(|note| note.checkpoint.size == size);
        others.extend(same_size.iter().map(SignedCheckpoint::to_bytes));
        let is_fork = self.keep_fork(member, incarnation, &taken.note, &others, taken.is_new).await?;
        same_size.iter().for_each(|note| self.reports().remove(member, &note.checkpoint));
        if is_fork {
            return Ok(CosignAnswer::Conflict);
        }
        if let Some(refusal) = self.check_continues(&taken, shorter).await? {
            return Ok(refusal);
        }
        let TakenHead { note, at, _guard, .. } = taken;
        // INVARIANT: cosigned heads are also kept in `consensus.db`, so restoring the store does not lose them.
        let head = WitnessedHead { member, note: note.to_bytes(), at };
        self.consensus.remember_witnessed(head).await.map_err(InternalError::List)?;
        let mut cosigned = SignedCheckpoint::unsigned(note.checkpoint);
        cosigned.cosign(&Genesis::cosigner_name(self.members.trust_domain()), &self.members.keys().node, at);
        Ok(CosignAnswer::Cosigned(cosigned))
    }

    /// Checks a head against the first of the shorter reported heads that this node has not seen itself. Only one is
    /// checked for each head, because a log offers a head only a few times.
    ///
    /// INVARIANT: a report stays, and nothing longer is cosigned, until the log has proven that it continues it or the
    /// conflict is stored.
    async fn check_continues(
        &self,
        taken: &TakenHead,
        reported: Vec<SignedCheckpoint>,
    ) -> Result<Option<CosignAnswer>, AppError> {
        if reported.is_empty() {
            return Ok(None);
        }
        let (member, head) = (taken.member, &taken.note.checkpoint);
        let own = self.store.witness().heads_of(member).await.map_err(InternalError::Store)?;
        let is_seen = |note: &SignedCheckpoint| own.iter().any(|own| own.note.checkpoint == note.checkpoint);
        let (seen, unseen): (Vec<_>, Vec<_>) = reported.into_iter().partition(is_seen);
        seen.iter().for_each(|note| self.reports().remove(member, &note.checkpoint));
        let Some(other) = unseen.into_iter().next() else { return Ok(None) };
        let old = other.checkpoint.clone();
        if taken.old_size != old.size {
            return Ok(Some(CosignAnswer::ProofNeeded(other)));
        }
        let continues = merkle::check_consistency(&taken.consistency, head.size, head.root, old.size, old.root);
        if !continues {
            tracing::error!(%member, size = head.size, "a member's access log does not continue what it showed to \
                another countersigning member: both heads are kept");
            let heads = [other, taken.note.clone()];
            let kept = self.store.witness().keep_not_continued(member, taken.incarnation, heads, taken.at).await;
            kept.map_err(InternalError::Store)?;
        }
        self.reports().remove(member, &old);
        Ok((!continues).then_some(CosignAnswer::Conflict))
    }

    /// Stores the evidence if another witness has answered with a different head of the same size.
    ///
    /// # Errors
    /// The evidence could not be stored.
    #[boxed]
    pub async fn note_comparison(&self, log: WitnessedLog, answers: Vec<Vec<u8>>) -> Result<(), AppError> {
        self.keep_fork(log.member, log.incarnation, &log.note, &answers, false).await.map(drop)
    }

    /// Returns whether one of `others` is a fork of `note`, and stores both if so. A new head is then deleted.
    async fn keep_fork(
        &self,
        member: MemberId,
        incarnation: u64,
        note: &SignedCheckpoint,
        others: &[Vec<u8>],
        is_new: bool,
    ) -> Result<bool, AppError> {
        let (trust_domain, keys) = (self.trust_domain_of(member).ok(), self.members.node_keys_ever(member));
        let fork = trust_domain.and_then(|domain| heads::fork_among(others, &note.checkpoint, &domain, &keys));
        let Some(other) = fork else { return Ok(false) };
        let size = note.checkpoint.size;
        tracing::error!(%member, size, "a member's access log showed another history to another countersigning \
            member: both heads are kept");
        let kept = self
            .store
            .witness()
            .keep_other_root(member, incarnation, [other, note.clone()], comity_system::now(), is_new)
            .await;
        kept.map_err(InternalError::Store)?;
        Ok(true)
    }

    fn reports(&self) -> MutexGuard<'_, Reports> {
        self.reports.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The head that this node cosigned at the same size, if it differs. Both are then stored as evidence. Otherwise, if
    /// `reporter` names the witness that sent it, the log's next head must continue it.
    ///
    /// # Errors
    /// It is not signed by the member's node, or not of its log, or the store cannot be read.
    #[boxed]
    pub async fn compare_witnessed(
        &self,
        member: MemberId,
        note: &[u8],
        reporter: Option<MemberId>,
    ) -> Result<Option<SignedCheckpoint>, AppError> {
        let (note, keys) = (heads::parse(note)?, self.members.node_keys_ever(member));
        let (note, incarnation) = heads::verify(&note, &self.trust_domain_of(member)?, &keys)?;
        let witness = self.store.witness().clone();
        let other = witness.other_than(member, incarnation, &note.checkpoint).await.map_err(InternalError::Store)?;
        if let Some(other) = other.clone() {
            // The caller is about to sign and waits only briefly, so answer without waiting for the write.
            tokio::spawn(async move {
                let kept =
                    witness.keep_other_root(member, incarnation, [other, note], comity_system::now(), false).await;
                if let Err(error) = kept {
                    tracing::error!(%member, %error, "that a member's access log has two histories was told, and is not kept here");
                }
            });
        } else if let Some(witness) = reporter.filter(|_| self.is_binding(member, &note)) {
            self.reports().add(member, Report { witness, incarnation, note });
        }
        Ok(other)
    }

    /// Whether a log must continue a head: it has leaves, and the current key signed it. An earlier key may be stolen.
    fn is_binding(&self, member: MemberId, note: &SignedCheckpoint) -> bool {
        let key = self.members.node_key_of(member);
        note.checkpoint.size > 0 && key.is_ok_and(|key| note.verify(&note.checkpoint.origin, &key.0).is_ok())
    }

    /// The trust domain of another member, whose log this node may cosign.
    fn trust_domain_of(&self, member: MemberId) -> Result<TrustDomain, AppError> {
        if member == self.members.member() {
            return Err(Violations::one(
                "note",
                FieldProblem::invalid("is of this node's own log: others countersign it"),
            )
            .into());
        }
        let trust_domain =
            self.members.roster(|roster| roster.get(member).map(|standing| standing.row.trust_domain.clone()));
        trust_domain.ok_or(AppError::NotFound("member"))
    }

    /// Copies the last cosigned heads from `consensus.db` into a restored store that lacks them.
    ///
    /// # Errors
    /// The store cannot be written, or what was remembered cannot be read.
    #[boxed]
    pub async fn restore_witnessed(&self) -> Result<(), AppError> {
        for WitnessedHead { member, note, at } in self.consensus.witnessed_before() {
            let corrupt =
                |e: InvalidCheckpoint| InternalError::Corrupt { what: "witnessed head", problem: e.to_string() };
            let note = SignedCheckpoint::from_bytes(note).map_err(corrupt)?;
            let size = note.checkpoint.size;
            if self.store.witness().recall(*member, note, *at).await.map_err(InternalError::Store)? {
                tracing::warn!(%member, size, "the database had forgotten what this node countersigned of a member's \
                    access log: it was restored");
            }
        }
        Ok(())
    }

    /// The heads of a member's log that this node cosigned: the last of each incarnation, and all that no declared loss
    /// affects.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn witnessed_of(&self, member: MemberId) -> Result<[Vec<SignedCheckpoint>; 2], AppError> {
        let witnessed = self.store.witness().heads_of(member).await.map_err(InternalError::Store)?;
        Ok(heads::last_and_not_lost(&witnessed))
    }

    /// The last cosigned heads of all members' logs.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn witnessed_logs(&self) -> Result<Vec<WitnessedLog>, AppError> {
        Ok(self.store.witness().all().await.map_err(InternalError::Store)?)
    }

    /// The stored conflicts between a member's heads, newest first.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn witness_conflicts(&self, limit: usize) -> Result<Vec<Conflict>, AppError> {
        Ok(self.store.witness().conflicts(limit).await.map_err(InternalError::Store)?)
    }

    /// How many conflicts are stored.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn witness_conflict_count(&self) -> Result<u64, AppError> {
        Ok(self.store.witness().conflict_count().await.map_err(InternalError::Store)?)
    }
}

#[cfg(test)]
mod tests;
