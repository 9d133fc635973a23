//! Checks that the log of a verified bundle continues older checkpoints.

use comity_core::audit::access::{Unattested, parse_log_origin};
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};

use crate::bundle::{Trust, VerifiedBundle};
use crate::log_proof::{Losses, Older, Tampering, incarnation};

/// The result for a bundle that contradicts no older checkpoint.
#[derive(Debug, Default)]
pub struct ContinuityResult {
    /// The checkpoints that the log continues, or whose missing leaves it declares as lost.
    pub older: Vec<Older>,
    /// Whether the node has restored its log since the remembered checkpoint, and the bundle does not declare that loss. Never set for a
    /// file.
    pub was_restored: bool,
}

/// `source_name` says where the older checkpoint comes from.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotContinued {
    #[error(transparent)]
    Tampering(#[from] Tampering),
    #[error("the bundle is from {origin}; {source_name} is from another log, {other}")]
    OtherLog { origin: String, source_name: String, other: String },
    #[error(
        "it is valid, but has no root for {size} log entries: its consistency with {source_name} cannot be verified"
    )]
    NotInFile { source_name: String, size: u64 },
    #[error(
        "{source_name}: has {size} log entries, and enough other members have countersigned {cosigned} so far: the \
         bundle cannot show that it is consistent with it"
    )]
    NotCosignedYet { source_name: String, size: u64, cosigned: u64 },
    #[error("the node left out the consistency proof for {source_name}")]
    LeftOut { source_name: String },
}

impl ContinuityResult {
    /// Checks a bundle from a file. `losses` are those that its leaves declare.
    ///
    /// # Errors
    /// It contradicts a checkpoint, or does not prove that it continues one that a person named.
    pub fn of_file(verified: &VerifiedBundle, losses: &Losses, older: Vec<Older>) -> Result<Self, NotContinued> {
        let mut continued = Self::default();
        for older in older {
            if is_continued(verified, losses, &older, None)? {
                continued.older.push(older);
            } else if older.is_named {
                return Err(NotContinued::NotInFile { source_name: older.source, size: older.checkpoint.size });
            }
        }
        Ok(continued)
    }

    /// Checks a bundle that a node has just exported, with proofs for the sizes of `older`. Its log has `log_size` leaves now.
    ///
    /// # Errors
    /// As for a file. Also if the log is shorter than the remembered checkpoint, or the node left out a proof.
    pub fn of_export(
        verified: &VerifiedBundle,
        losses: &Losses,
        older: Vec<Older>,
        log_size: u64,
    ) -> Result<Self, NotContinued> {
        let (now, mut continued) = (&verified.proven.header.note.checkpoint, Self::default());
        for older in older {
            let size = older.checkpoint.size;
            if is_continued(verified, losses, &older, Some(log_size))? {
                continued.older.push(older);
            } else if !older.is_named && older.checkpoint.origin != now.origin {
                // The declaration of the loss may be outside the requested range.
                continued.was_restored = true;
            } else if size <= now.size {
                return Err(NotContinued::LeftOut { source_name: older.source });
            } else if older.is_named {
                // The bundle ends at the last cosigned checkpoint. So a later one is no error if it is only remembered.
                return Err(NotContinued::NotCosignedYet { source_name: older.source, size, cosigned: now.size });
            }
        }
        Ok(continued)
    }
}

impl Older {
    /// A checkpoint that a person named.
    ///
    /// # Errors
    /// No party of the roster signed it with a present or earlier key that is not revoked.
    pub fn named(source: String, note: SignedCheckpoint, trust: &Trust) -> Result<Self, Unattested> {
        trust.roster.attest(&note)?;
        Ok(Self { source, checkpoint: note.checkpoint, is_named: true })
    }
}

/// Whether the bundle proves that its log continues a checkpoint, or declares the loss of its leaves. `false` if it neither proves nor
/// contradicts that. `log_size` is the present number of leaves, if the node was asked.
fn is_continued(
    verified: &VerifiedBundle,
    losses: &Losses,
    older: &Older,
    log_size: Option<u64>,
) -> Result<bool, NotContinued> {
    let (now, then) = (&verified.proven.header.note.checkpoint, &older.checkpoint);
    let root = verified.proven.roots.get(&then.size);
    if root == Some(&then.root) || losses.covering(then).is_some() {
        return Ok(true);
    }
    let source_name = older.source.clone();
    if now.origin != then.origin {
        // The checkpoint is of another member's log, or of an earlier incarnation whose end is not in the bundle.
        if !older.is_named || is_earlier_incarnation(now, then) {
            return Ok(false);
        }
        return Err(NotContinued::OtherLog { origin: now.origin.clone(), source_name, other: then.origin.clone() });
    }
    let has = log_size.unwrap_or(now.size);
    match root {
        Some(root) => {
            Err(Tampering::Rewritten { source_name, size: then.size, found: *root, expected: then.root }.into())
        }
        // An old bundle may be shorter than the remembered checkpoint. The node's present log must not be.
        None if then.size > has && (older.is_named || log_size.is_some()) => {
            Err(Tampering::RolledBack { had: then.size, source_name, has }.into())
        }
        None => Ok(false),
    }
}

fn is_earlier_incarnation(now: &Checkpoint, then: &Checkpoint) -> bool {
    let domain = |head: &Checkpoint| parse_log_origin(&head.origin).map(|(domain, _)| domain);
    domain(now) == domain(then) && incarnation(then) < incarnation(now)
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::LogRoster;
    use comity_core::testing::{AccessLogOf, Federation, member};
    use comity_core::values::canonical::Hex32;

    use super::*;
    use crate::bundle::Checker;

    fn log(size: u64) -> AccessLogOf {
        AccessLogOf::sample(member("FR"), member("DE"), size)
    }

    /// All of a log of 20 leaves. Of the earlier roots, only that at 10 leaves is known.
    fn verified() -> VerifiedBundle {
        let federation = Federation::new(3);
        let roster = LogRoster::of_genesis(&federation.genesis);
        let trust = Trust { federation: federation.genesis.federation(), roster };
        let mut checker = Checker::new(&trust, vec![10]);
        checker.push(&log(20).range(&federation, 0, 20, &[]), |_| {}).unwrap();
        checker.finish().unwrap()
    }

    fn older(size: u64, is_named: bool) -> Older {
        let checkpoint = log(size).head(&Federation::new(3), size, &[]).checkpoint;
        Older { source: "monday".into(), checkpoint, is_named }
    }

    fn of_file(older: Older) -> Result<ContinuityResult, NotContinued> {
        ContinuityResult::of_file(&verified(), &Losses::default(), vec![older])
    }

    /// The node's log has 30 leaves.
    fn of_export(older: Older) -> Result<ContinuityResult, NotContinued> {
        ContinuityResult::of_export(&verified(), &Losses::default(), vec![older], 30)
    }

    #[test]
    fn the_same_root_continues_and_another_is_a_rewrite() {
        assert_eq!(of_file(older(10, true)).unwrap().older, [older(10, true)]);
        assert_eq!(of_export(older(10, false)).unwrap().older, [older(10, false)]);
        let mut other = older(10, false);
        other.checkpoint.root = Hex32([1; 32]);
        assert!(matches!(of_file(other), Err(NotContinued::Tampering(Tampering::Rewritten { .. }))));
    }

    #[test]
    fn a_file_may_be_shorter_than_the_remembered_checkpoint_and_a_node_may_not() {
        assert!(of_file(older(40, false)).unwrap().older.is_empty());
        for refused in [of_file(older(40, true)), of_export(older(40, false))] {
            assert!(matches!(refused, Err(NotContinued::Tampering(Tampering::RolledBack { had: 40, .. }))));
        }
    }

    #[test]
    fn a_missing_proof_is_an_error_if_it_was_asked_for() {
        assert!(of_file(older(15, false)).unwrap().older.is_empty());
        assert!(matches!(of_file(older(15, true)), Err(NotContinued::NotInFile { size: 15, .. })));
        assert!(matches!(of_export(older(15, false)), Err(NotContinued::LeftOut { .. })));
        assert!(of_export(older(25, false)).unwrap().older.is_empty());
        assert!(matches!(of_export(older(25, true)), Err(NotContinued::NotCosignedYet { cosigned: 20, .. })));
    }

    #[test]
    fn a_named_checkpoint_of_another_log_is_refused() {
        let mut other = older(15, true);
        other.checkpoint.origin = "de.comity.example/access-log/1".into();
        assert!(matches!(of_file(other), Err(NotContinued::OtherLog { .. })));
    }
}
