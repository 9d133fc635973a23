//! Inclusion and consistency proofs from stored hashes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;

use comity_core::signatures::merkle::{Frontier, Subtree};
use comity_core::values::canonical::Hex32;
use tlog_tiles::tlog::{self, Hash, HashReader};

use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::packed;
use crate::audit::access_log::types::{AccessLogError, Tampering};
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::Builder;

/// How many hashes one statement reads.
const FETCH_HASHES: usize = 64;

impl AccessLog {
    /// The root of the first `size` leaves.
    ///
    /// # Errors
    /// The log is shorter, or could not be read.
    #[boxed]
    pub async fn root_at(&self, size: u64) -> Result<Hex32, AccessLogError> {
        self.expect_size(size)?;
        Ok(frontier_at(&mut self.inner.database.read().await?, size).await?.root())
    }

    /// The proof that leaf `n` is in the tree of the first `size` leaves (RFC 9162, section 2.1.3).
    ///
    /// # Errors
    /// There is no such leaf, the log is shorter, or it could not be read.
    #[boxed]
    pub async fn prove_inclusion(&self, size: u64, n: u64) -> Result<Vec<Hex32>, AccessLogError> {
        self.expect_size(size)?;
        if n >= size {
            return Err(AccessLogError::BeyondEnd { asked: n, size });
        }
        self.prove(|reader| tlog::prove_record(size, n, reader)).await
    }

    /// The proof that the tree of the first `old` leaves is a prefix of the tree of the first `new` (RFC 9162, section 2.1.4). Empty if
    /// `old` is 0 or equal to `new`.
    ///
    /// # Errors
    /// `old` is above `new`, the log is shorter, or it could not be read.
    #[boxed]
    pub async fn prove_consistency(&self, old: u64, new: u64) -> Result<Vec<Hex32>, AccessLogError> {
        self.expect_size(new)?;
        if old > new {
            return Err(AccessLogError::BeyondEnd { asked: old, size: new });
        }
        if old == 0 || old == new {
            return Ok(Vec::new());
        }
        self.prove(|reader| tlog::prove_tree(new, old, reader)).await
    }

    /// The hashes of complete subtrees, in the given order.
    ///
    /// # Errors
    /// The log is shorter, or a hash could not be read.
    #[boxed]
    pub async fn subtree_hashes(&self, subtrees: &[Subtree]) -> Result<Vec<Hex32>, AccessLogError> {
        let indexes: Vec<u64> = subtrees.iter().map(|subtree| subtree.stored_index()).collect();
        let stored = fetch(&mut self.inner.database.read().await?, &indexes).await?;
        let hash = |index: u64| stored.get(&index).copied().ok_or(Tampering::StoredHash { index }.into());
        indexes.into_iter().map(hash).collect()
    }

    fn expect_size(&self, asked: u64) -> Result<(), AccessLogError> {
        let size = self.head().size;
        if asked > size { Err(AccessLogError::BeyondEnd { asked, size }) } else { Ok(()) }
    }

    /// Runs the library's proof function twice. It cannot wait for hashes, so the first run only notes which ones it needs.
    async fn prove(
        &self,
        proof: impl Fn(&HashSource) -> Result<Vec<Hash>, tlog::Error>,
    ) -> Result<Vec<Hex32>, AccessLogError> {
        let indexes = {
            let wanted = HashSource::default();
            proof(&wanted).ok();
            wanted.indexes.into_inner()
        };
        let stored = fetch(&mut self.inner.database.read().await?, &indexes).await?;
        if let Some(index) = indexes.iter().find(|index| !stored.contains_key(index)) {
            return Err(Tampering::StoredHash { index: *index }.into());
        }
        let first = indexes.first().copied().unwrap_or_default();
        let found = HashSource { indexes: RefCell::default(), stored: Some(stored) };
        let proof = proof(&found).map_err(|_| Tampering::StoredHash { index: first })?;
        Ok(proof.into_iter().map(|hash| Hex32(hash.0)).collect())
    }
}

/// Gives the library the stored hashes, or zeros in the first run.
#[derive(Default)]
struct HashSource {
    indexes: RefCell<Vec<u64>>,
    stored: Option<BTreeMap<u64, Hex32>>,
}

impl HashReader for HashSource {
    fn read_hashes(&self, indexes: &[u64]) -> Result<Vec<Hash>, tlog::Error> {
        self.indexes.borrow_mut().extend_from_slice(indexes);
        let Some(stored) = &self.stored else { return Ok(vec![Hash::default(); indexes.len()]) };
        indexes
            .iter()
            .map(|index| stored.get(index).map(|hash| Hash(hash.0)).ok_or(tlog::Error::IndexesNotInTree))
            .collect()
    }
}

/// The frontier of the tree when it had `size` leaves.
pub(super) async fn frontier_at(connection: &mut Connection, size: u64) -> Result<Frontier, AccessLogError> {
    let indexes = Frontier::peak_indexes(size);
    let stored = fetch(connection, &indexes).await?;
    let mut peaks = Vec::with_capacity(indexes.len());
    for index in indexes {
        peaks.push(*stored.get(&index).ok_or(Tampering::StoredHash { index })?);
    }
    // INVARIANT: there is one peak for each bit of the size.
    Frontier::restore(size, peaks).ok_or_else(|| Tampering::StoredHash { index: 0 }.into())
}

/// Stored hashes by their index. Missing ones are left out.
pub(super) async fn fetch(
    connection: &mut Connection,
    indexes: &[u64],
) -> Result<BTreeMap<u64, Hex32>, AccessLogError> {
    let mut found = BTreeMap::new();
    for indexes in indexes.chunks(FETCH_HASHES) {
        let mut query = Builder::new("WITH wanted (idx) AS (VALUES ");
        for (place, index) in indexes.iter().enumerate() {
            query.push(if place == 0 { "(" } else { ", (" }).push_bind(columns::sql_int(*index)).push(")");
        }
        query.push(
            ") SELECT idx, (SELECT substr(hashes, CAST((wanted.idx - access_hash.idx) * 32 + 1 AS INTEGER), 32) FROM access_hash
                            WHERE access_hash.idx <= wanted.idx ORDER BY access_hash.idx DESC LIMIT 1) AS hash FROM wanted",
        );
        for row in query.build().fetch_all(&mut *connection).await? {
            // A value that is no hash counts as missing.
            if let Ok(Some(hash)) = columns::digest_if_any(&row, "hash") {
                found.insert(columns::count(&row, "idx")?, hash);
            }
        }
    }
    Ok(found)
}

/// All stored hashes in a range, by their index.
pub(super) async fn fetch_all(
    connection: &mut Connection,
    stretch: Range<u64>,
) -> Result<BTreeMap<u64, Hex32>, AccessLogError> {
    let hashes = fetch_in_order(connection, stretch.clone()).await?;
    Ok(stretch.zip(hashes).filter_map(|(index, hash)| Some((index, hash?))).collect())
}

/// The same, with `None` for a missing one. Missing ones at the end are left out.
pub(super) async fn fetch_in_order(
    connection: &mut Connection,
    stretch: Range<u64>,
) -> Result<Vec<Option<Hex32>>, AccessLogError> {
    let rows = packed::select(connection, "idx", ["hashes"], |query| {
        query.push("access_hash WHERE idx < ").push_bind(columns::sql_int(stretch.end));
        query.push(" AND idx >= COALESCE((SELECT MAX(idx) FROM access_hash WHERE idx <= ");
        query.push_bind(columns::sql_int(stretch.start)).push("), 0)");
    });
    let mut found = Vec::new();
    for (first, [hashes]) in rows.await? {
        // A row ends where the next one begins.
        found.resize(first.saturating_sub(stretch.start) as usize, None);
        let before = stretch.start.saturating_sub(first) as usize;
        found.extend(hashes.as_chunks().0.iter().skip(before).map(|hash| Some(Hex32(*hash))));
    }
    found.truncate(stretch.end.saturating_sub(stretch.start) as usize);
    Ok(found)
}
