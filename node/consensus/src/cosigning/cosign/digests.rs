//! Signs the digests of states and rosters, and keeps the newest of each kind that enough members have cosigned.

use std::collections::BTreeMap;
use std::sync::{Arc, MutexGuard, PoisonError};

use comity_core::Timestamp;
use comity_core::members::roster::Voters;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use sqlx::Row as _;

use super::{CosignError, Cosigner};
use crate::cosigning::digest::{Digest, DigestKind};
use crate::runtime::boxed::boxed;

impl Cosigner {
    /// The newest state that enough members have cosigned. Its size is the number of commands, its root the digest.
    pub fn cosigned_state(&self) -> Option<SignedCheckpoint> {
        self.cosigned(DigestKind::State)
    }

    /// The newest digest of a kind that enough members have cosigned.
    pub fn cosigned(&self, kind: DigestKind) -> Option<SignedCheckpoint> {
        self.notes().get(&kind).cloned()
    }

    /// The note of a digest that this node computed itself. It is unsigned if this node's key had no vote then.
    ///
    /// # Errors
    /// As [`Self::sign`].
    #[boxed]
    pub async fn sign_digest(&self, digest: &Digest, at: Timestamp) -> Result<SignedCheckpoint, CosignError> {
        let mut note = SignedCheckpoint::unsigned(digest.checkpoint.clone());
        if self.has_key_of(&digest.voters) {
            self.sign_notes(&mut [&mut note], at).await?;
        }
        Ok(note)
    }

    /// [`Self::settle_digest`] for the state of an invitation.
    ///
    /// # Errors
    /// The note cannot be stored.
    #[boxed]
    pub async fn settle_state(&self, note: SignedCheckpoint, voters: &Voters) -> Result<bool, CosignError> {
        self.settle_digest(DigestKind::State, note, voters).await
    }

    /// Returns whether enough of these voters have cosigned a note. If so, it is stored, unless a newer one is.
    ///
    /// # Errors
    /// The note cannot be stored.
    #[boxed]
    pub async fn settle_digest(
        &self,
        kind: DigestKind,
        note: SignedCheckpoint,
        voters: &Voters,
    ) -> Result<bool, CosignError> {
        if !kind.is_cosigned(&note, voters) {
            return Ok(false);
        }
        // There is only one connection, so nothing else is settled meanwhile.
        let mut db = self.writer().await?;
        if self.cosigned(kind).is_none_or(|known| known.checkpoint.size <= note.checkpoint.size) {
            let store = sqlx::query("INSERT OR REPLACE INTO cosigned (kind, note) VALUES ($1, $2)");
            store.bind(kind.as_str()).bind(note.to_bytes()).execute(&mut *db).await?;
            self.notes().insert(kind, note.in_order());
        }
        self.written(db);
        Ok(true)
    }

    /// A roster's note is checked when it is used, because the voters of earlier versions are not known.
    pub(super) async fn restore_digests(&self, voters_at: impl Fn(u64) -> Arc<Voters>) -> Result<(), CosignError> {
        for kind in [DigestKind::State, DigestKind::Roster] {
            let row = sqlx::query("SELECT note FROM cosigned WHERE kind = $1").bind(kind.as_str());
            let Some(row) = row.fetch_optional(&self.db).await? else { continue };
            if let Ok(note) = SignedCheckpoint::from_bytes(&row.try_get::<Vec<u8>, _>(0)?)
                && (kind == DigestKind::Roster || kind.is_cosigned(&note, &voters_at(note.checkpoint.size)))
            {
                self.notes().insert(kind, note.in_order());
            }
        }
        Ok(())
    }

    fn notes(&self) -> MutexGuard<'_, BTreeMap<DigestKind, SignedCheckpoint>> {
        self.cosigned.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
