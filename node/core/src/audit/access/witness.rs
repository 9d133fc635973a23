//! How a member witnesses another member's access log: it cosigns a checkpoint only if that continues the last one that it cosigned
//! (c2sp.org/tlog-witness). It never sees the leaves.

use crate::members::spiffe::TrustDomain;
use crate::signatures::checkpoint::Checkpoint;
use crate::signatures::merkle;
use crate::values::canonical::Hex32;

use super::origin::parse_log_origin;
pub use super::quorum::{answers_needed, witnesses_needed};
use super::{AccessLeaf, DeclaredLoss, LostRange};

/// The incarnation in the origin of a member's access log. `None` for the origin of another log.
pub fn incarnation_of(origin: &str, trust_domain: &TrustDomain) -> Option<u64> {
    parse_log_origin(origin).filter(|(domain, _)| domain == trust_domain).map(|(_, incarnation)| incarnation)
}

/// The leaf that began an incarnation, with the proof that it is in the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpeningLeaf {
    /// The number of the leaf.
    pub n: u64,
    pub leaf: AccessLeaf,
    /// The inclusion proof (RFC 9162, section 2.1.3) in the offered checkpoint.
    pub inclusion: Vec<Hex32>,
}

/// The most such leaves that are sent with a checkpoint: those of the newest incarnations.
pub const OPENINGS_MAX: usize = 16;

/// A checkpoint that a log offers for a cosignature. The log's own signature was checked before.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfferedCheckpoint {
    pub head: Checkpoint,
    pub incarnation: u64,
    /// The size that this witness cosigned last, as far as the log knows.
    pub old_size: u64,
    /// The consistency proof (RFC 9162, section 2.1.4) from that size.
    pub consistency: Vec<Hex32>,
    /// The leaves that began this incarnation and earlier ones. The first incarnation has none. Earlier ones are sent because a witness may
    /// have missed some.
    pub openings: Vec<OpeningLeaf>,
}

/// A checkpoint that this witness cosigned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WitnessedCheckpoint {
    pub head: Checkpoint,
    pub incarnation: u64,
    /// Whether the log has declared leaves of it as lost since. Then the log does not continue from it.
    pub is_lost: bool,
}

/// What the other witnesses have done with the offered checkpoint.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OtherWitnesses {
    /// How many members cosign the log, this one included.
    pub others: usize,
    /// How many of them have cosigned this checkpoint.
    pub cosigned: usize,
}

/// Why a checkpoint is not cosigned, and the cosigned one that contradicts it. The log may continue from that one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Refusal<'a> {
    pub why: WitnessRefusal,
    pub known: Option<&'a WitnessedCheckpoint>,
}

/// Why a checkpoint is not cosigned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum WitnessRefusal {
    /// The log expected this witness at another size. The answer tells it the right one.
    #[error("this countersigning member saw another size last")]
    OtherSize,
    /// The log is shorter than before, or of an earlier incarnation.
    #[error("the log went back behind what this countersigning member saw")]
    WentBack,
    /// The log has another root at a size that was cosigned.
    #[error("another root at a size that this countersigning member countersigned")]
    OtherRoot,
    /// The log does not continue what was cosigned.
    #[error("the log does not continue what this countersigning member countersigned")]
    NotContinued,
    /// No leaf begins this incarnation, or its declared loss does not include what this witness cosigned.
    #[error("an incarnation whose declared loss does not cover what this countersigning member saw")]
    NotDeclared,
    /// The leaves that a restored log says it kept do not end at a checkpoint that this witness cosigned. They may be right: other
    /// witnesses can confirm them.
    #[error(
        "log entries that are called kept, for which neither this countersigning member nor enough others vouch yet"
    )]
    KeptUnconfirmed,
}

impl WitnessRefusal {
    /// Whether the two checkpoints prove together that the log was rewritten. Such evidence is kept.
    pub const fn is_evidence(self) -> bool {
        matches!(self, Self::OtherRoot | Self::NotContinued | Self::NotDeclared)
    }

    /// The name in the database and in answers.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::OtherSize => "other_size",
            Self::WentBack => "went_back",
            Self::OtherRoot => "other_root",
            Self::NotContinued => "not_continued",
            Self::NotDeclared => "not_declared",
            Self::KeptUnconfirmed => "unvouched",
        }
    }
}

impl OfferedCheckpoint {
    /// Whether this witness may cosign the checkpoint. `known` are those that it cosigned before, in order; only the last one is required.
    /// If leaves were declared as lost, returns how many of the cosigned leaves were kept.
    ///
    /// # Errors
    /// Why it may not. INVARIANT: within an incarnation, a witness only cosigns what continues its last cosigned checkpoint. For a later
    /// incarnation, the leaves that the log says it kept must be confirmed by this witness, or by half of all witnesses (rounded up), which
    /// have cosigned the same checkpoint. Nothing is cosigned that contradicts a cosigned checkpoint of the kept leaves.
    pub fn judge<'a>(
        &self,
        known: &'a [WitnessedCheckpoint],
        other_witnesses: &OtherWitnesses,
    ) -> Result<Option<u64>, Refusal<'a>> {
        let Some(last) = known.last() else {
            let is_opened = self.incarnation == 1 || self.loss_of(self.incarnation).is_some();
            return if is_opened { Ok(None) } else { Err(Refusal { why: WitnessRefusal::NotDeclared, known: None }) };
        };
        let (old, new) = (&last.head, &self.head);
        let refused = |why, known| Err(Refusal { why, known: Some(known) });
        if self.incarnation < last.incarnation {
            return refused(WitnessRefusal::WentBack, last);
        }
        if self.incarnation > last.incarnation {
            return self.check_continues_after_loss(known, last, other_witnesses);
        }
        if new.size <= old.size {
            let same = known.iter().find(|known| {
                known.incarnation == self.incarnation && known.head.size == new.size && known.head.root != new.root
            });
            return match same {
                Some(other) => refused(WitnessRefusal::OtherRoot, other),
                None if new.size < old.size => refused(WitnessRefusal::WentBack, last),
                None => Ok(None),
            };
        }
        self.check_continues_from(last)
    }

    fn check_continues_from<'a>(&self, known: &'a WitnessedCheckpoint) -> Result<Option<u64>, Refusal<'a>> {
        let why = match self.old_size {
            size if size != known.head.size => WitnessRefusal::OtherSize,
            _ if self.continues(&known.head) => return Ok(None),
            _ => WitnessRefusal::NotContinued,
        };
        Err(Refusal { why, known: Some(known) })
    }

    /// The log was restored after this witness cosigned it last.
    fn check_continues_after_loss<'a>(
        &self,
        known: &'a [WitnessedCheckpoint],
        last: &'a WitnessedCheckpoint,
        other_witnesses: &OtherWitnesses,
    ) -> Result<Option<u64>, Refusal<'a>> {
        let undeclared = Err(Refusal { why: WitnessRefusal::NotDeclared, known: Some(last) });
        let opened: Vec<DeclaredLoss> = self.openings.iter().filter_map(|opening| self.read(opening)).collect();
        if opened.iter().all(|loss| loss.incarnation != self.incarnation) {
            return undeclared;
        }
        let since =
            opened.iter().filter(|loss| loss.incarnation > last.incarnation && loss.incarnation <= self.incarnation);
        let since = since.flat_map(|loss| loss.lost.iter().map(move |lost| (loss, lost)));
        let covering: Vec<(&DeclaredLoss, &LostRange)> = since.filter(|(_, lost)| lost.covers(&last.head)).collect();
        if covering.is_empty() {
            // Nothing that this witness cosigned was lost.
            let is_other = self.old_size == last.head.size && !self.continues(&last.head);
            return if is_other { undeclared } else { self.check_continues_from(last) };
        }
        // This witness may have missed an earlier loss, or lost its own store. The log still declares it.
        let is_lost = |known: &WitnessedCheckpoint| {
            let later = opened.iter().filter(|loss| loss.incarnation > known.incarnation);
            known.is_lost || later.flat_map(|loss| &loss.lost).any(|lost| lost.covers(&known.head))
        };
        // Find where the kept leaves end: at a checkpoint that this witness has cosigned, or at 0 if the log kept nothing that it cosigned.
        let held = |size: u64| known.iter().rev().find(|known| known.head.size == size && !is_lost(known));
        let kept = covering.iter().filter_map(|(loss, lost)| {
            let before = held(lost.first);
            (lost.first == 0 || before.is_some()).then_some((loss.incarnation, lost.first, before))
        });
        match kept.max_by_key(|(incarnation, first, _)| (*incarnation, *first)) {
            Some((_, kept, before)) => {
                before.map_or(Ok(None), |before| self.check_continues_from(before)).map(|_| Some(kept))
            }
            // This witness cannot confirm the kept leaves. Enough others must have, and the log must still contain what this witness has
            // cosigned of them.
            None if other_witnesses.cosigned >= answers_needed(other_witnesses.others) => {
                let least = covering.iter().map(|(_, lost)| lost.first).min().unwrap_or(0);
                let before = known.iter().rev().find(|known| known.head.size <= least && !is_lost(known));
                before.map_or(Ok(Some(0)), |before| self.check_continues_from(before).map(|_| Some(before.head.size)))
            }
            None => Err(Refusal { why: WitnessRefusal::KeptUnconfirmed, known: Some(last) }),
        }
    }

    fn loss_of(&self, incarnation: u64) -> Option<DeclaredLoss> {
        self.openings.iter().filter_map(|opening| self.read(opening)).find(|loss| loss.incarnation == incarnation)
    }

    fn continues(&self, old: &Checkpoint) -> bool {
        old.size <= self.head.size
            && merkle::check_consistency(&self.consistency, self.head.size, self.head.root, old.size, old.root)
    }

    /// Reads the loss that a leaf declares, if the leaf is in the log.
    fn read(&self, opening: &OpeningLeaf) -> Option<DeclaredLoss> {
        let hash = opening.leaf.hash();
        if !merkle::check_inclusion(&opening.inclusion, self.head.size, self.head.root, opening.n, hash) {
            return None;
        }
        let loss = opening.leaf.read().ok()?.loss?;
        // What is said to be kept ends where the incarnation begins.
        loss.lost.iter().all(|lost| lost.first <= opening.n).then_some(*loss)
    }
}

#[cfg(test)]
#[path = "witness_tests.rs"]
mod tests;
