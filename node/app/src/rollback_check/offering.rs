//! Offering the heads of this node's own access log to the members that cosign it.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::sync::PoisonError;

use comity_consensus::AccessLogMark;
use comity_core::MemberId;
use comity_core::audit::access::witness::{OPENINGS_MAX, OpeningLeaf};
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::Voter;
use comity_core::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use comity_core::values::canonical::Hex32;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::rollback_check::serving_state::WitnessHealth;
use crate::rollback_check::{RollbackCheck, replace_heads};

/// A head as it is offered to one member.
#[derive(Debug, Clone)]
pub struct Offer {
    /// It has the other cosignatures only if the log was restored: no witness needs them otherwise.
    pub note: SignedCheckpoint,
    /// The size at which the consistency proof starts.
    pub old_size: u64,
    pub consistency: Vec<Hex32>,
    /// The leaves that began this incarnation and earlier ones.
    pub openings: Vec<OpeningLeaf>,
}

/// Held for the length of a round of cosigning.
#[derive(Debug)]
pub struct OfferingGuard<'a> {
    _guard: tokio::sync::MutexGuard<'a, ()>,
    _permit: tokio::sync::SemaphorePermit<'a>,
}

impl RollbackCheck {
    /// Waits until no other round of cosigning runs. Returns `None` if another round is already waiting, which makes
    /// this one unnecessary.
    #[boxed]
    pub async fn lock_offering(&self) -> Option<OfferingGuard<'life_self>> {
        let permit = self.offers.try_acquire().ok()?;
        Some(OfferingGuard { _guard: self.offering.lock().await, _permit: permit })
    }

    /// Signs the log as it is now, to be offered to the other members.
    ///
    /// # Errors
    /// The log cannot be read, or the checkpoint cannot be stored.
    #[boxed]
    pub async fn head_to_offer(&self) -> Result<SignedCheckpoint, AppError> {
        self.mark_as_offered(self.access_log.access_checkpoint().await?).await
    }

    /// The head that was signed last, for members that have not cosigned it yet. A new one if the key or the incarnation
    /// has changed since.
    ///
    /// # Errors
    /// The log cannot be read, or the checkpoint cannot be stored.
    #[boxed]
    pub async fn head_to_offer_again(&self) -> Result<SignedCheckpoint, AppError> {
        let last = self.access_log.stored.latest_checkpoint().await.map_err(InternalError::from)?;
        let origin = self.access_log.access_log_origin();
        let key = self.members.keys().node.verifying_key();
        match last.filter(|note| note.verify(&origin, &key).is_ok()) {
            Some(note) => self.mark_as_offered(note).await,
            None => self.head_to_offer().await,
        }
    }

    async fn mark_as_offered(&self, note: SignedCheckpoint) -> Result<SignedCheckpoint, AppError> {
        let mark = AccessLogMark { incarnation: self.access_log.incarnation(&note), size: note.checkpoint.size };
        self.consensus.mark_access_log(mark).await.map_err(InternalError::List)?;
        Ok(note)
    }

    /// The proofs that `note` continues `named`, which the member asked for, or else the last head that it saw. After a
    /// declared loss `named` is an older head, of any incarnation.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn offer_to(
        &self,
        member: MemberId,
        note: &SignedCheckpoint,
        named: Option<Checkpoint>,
    ) -> Result<Offer, AppError> {
        let head = &note.checkpoint;
        let last = || {
            let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
            let notes = witnesses.heard.get(&member);
            notes.and_then(|notes| {
                notes.iter().max_by_key(|note| self.access_log.incarnation(note)).map(|note| note.checkpoint.clone())
            })
        };
        // If the log does not continue that head, the proof fails at the witness, as it should unless a declared loss
        // explains it.
        let old_size = named.or_else(last).filter(|known| known.size <= head.size).map_or(0, |known| known.size);
        let log = &self.access_log.stored;
        let consistency = log.prove_consistency(old_size, head.size).await.map_err(InternalError::from)?;
        let mut openings = Vec::new();
        for leaf in log.openings().await.map_err(InternalError::from)?.into_iter().rev().take(OPENINGS_MAX) {
            let inclusion = log.prove_inclusion(head.size, leaf.n).await.map_err(InternalError::from)?;
            openings.push(OpeningLeaf { n: leaf.n, leaf: leaf.leaf, inclusion });
        }
        let mut note = note.clone();
        if openings.is_empty() {
            note.retain_log(&self.members.keys().node.verifying_key());
        }
        Ok(Offer { note, old_size, consistency, openings })
    }

    /// Verifies a member's cosignature and adds it to `note`.
    ///
    /// # Errors
    /// It was not made with the member's key, or is for another head.
    pub fn take_cosignature(
        &self,
        member: MemberId,
        voter: &Voter,
        note: &mut SignedCheckpoint,
        cosigned: &[u8],
    ) -> Result<(), InvalidCheckpoint> {
        let mut cosigned = SignedCheckpoint::from_bytes(cosigned)?;
        let name = Genesis::cosigner_name(&voter.trust_domain);
        let key = voter.node_key.ok_or_else(|| InvalidCheckpoint::Unsigned(name.clone()))?;
        if cosigned.checkpoint != note.checkpoint {
            return Err(InvalidCheckpoint::Text);
        }
        cosigned.verify_cosigner(&name, &key.0)?;
        cosigned.retain_cosigner(&name, &key.0);
        note.merge(&cosigned);
        let mut witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        let size = Some(note.checkpoint.size);
        witnesses.health.insert(member, WitnessHealth { size, at: Some(comity_system::now()), problem: None });
        replace_heads(witnesses.heard.entry(member).or_default(), vec![note.clone()]);
        Ok(())
    }

    /// The witnesses that have cosigned a note.
    pub fn cosigners_of(&self, note: &SignedCheckpoint) -> Vec<MemberId> {
        let witnesses = self.access_log.witnesses();
        witnesses.iter().filter(|(_, voter)| has_cosigned(voter, note)).map(|(member, _)| *member).collect()
    }

    /// Stores a note with its cosignatures.
    ///
    /// # Errors
    /// The log cannot be written.
    #[boxed]
    pub async fn keep_cosigned(&self, note: SignedCheckpoint) -> Result<(), AppError> {
        let cosigners = self.cosigners_of(&note).len();
        Ok(self.access_log.stored.keep_cosigned(note, cosigners).await.map_err(InternalError::from)?)
    }
}

/// Whether a member's node has cosigned a note with its current key.
pub(crate) fn has_cosigned(voter: &Voter, note: &SignedCheckpoint) -> bool {
    let name = Genesis::cosigner_name(&voter.trust_domain);
    voter.node_key.is_some_and(|key| note.verify_cosigner(&name, &key.0).is_ok())
}
