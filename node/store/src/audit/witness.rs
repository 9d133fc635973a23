//! The heads of other members' access logs that this node cosigned, and heads that contradict them.
//!
//! INVARIANT: a head is stored before it is cosigned, and is never replaced by an earlier one.

use comity_core::audit::access::parse_log_origin;
use comity_core::audit::access::witness::{OfferedCheckpoint, OtherWitnesses, WitnessRefusal, WitnessedCheckpoint};
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::{MemberId, Timestamp};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::error::StoreError;

/// The most contradictions that are kept for one member.
pub const CONFLICTS_MAX: i64 = 1_000;
/// The most heads that are kept for one incarnation.
pub const HEADS_MAX: usize = 64;
/// So many of the newest heads are all kept.
const NEWEST_KEPT: usize = 16;
/// The most incarnations of one member's log whose heads are kept: the latest ones.
pub const INCARNATIONS_MAX: usize = 32;

#[derive(Debug, Clone)]
pub struct Witness {
    database: Database,
}

#[derive(Debug, Clone, PartialEq)]
pub struct WitnessedLog {
    /// The member that the log belongs to.
    pub member: MemberId,
    /// The incarnation of the log.
    pub incarnation: u64,
    /// The head, as the log signed it.
    pub note: SignedCheckpoint,
    /// When it was cosigned.
    pub at: Timestamp,
    /// Whether the member has declared since that leaves under this head are lost.
    pub is_lost: bool,
}

impl WitnessedLog {
    fn known(&self) -> WitnessedCheckpoint {
        WitnessedCheckpoint { head: self.note.checkpoint.clone(), incarnation: self.incarnation, is_lost: self.is_lost }
    }
}

/// Evidence that a member's log signed two heads that contradict each other.
#[derive(Debug, Clone, PartialEq)]
pub struct Conflict {
    /// The member that the log belongs to.
    pub member: MemberId,
    pub why: String,
    /// The head that this node or another member had cosigned.
    pub known: SignedCheckpoint,
    /// The new head.
    pub offered: SignedCheckpoint,
    pub at: Timestamp,
}

/// The answer to a head.
#[derive(Debug, Clone, PartialEq)]
pub enum WitnessAnswer {
    /// It may be cosigned.
    Taken {
        /// The time to cosign with.
        at: Timestamp,
        /// Whether the head is new. If so, nothing was signed for it before.
        is_new: bool,
    },
    /// It must not be cosigned. With the head that contradicts it, if any.
    Refused(WitnessRefusal, Option<Box<SignedCheckpoint>>),
}

impl Witness {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// Stores a head that a member's log signed as its last one, or keeps it as evidence if it contradicts an earlier one.
    ///
    /// # Errors
    /// The database failed. Then nothing must be signed.
    #[boxed]
    pub async fn offer(
        &self,
        member: MemberId,
        offered: OfferedCheckpoint,
        other_witnesses: OtherWitnesses,
        note: SignedCheckpoint,
        at: Timestamp,
    ) -> Result<WitnessAnswer, StoreError> {
        self.database
            .write(move |c| Box::pin(async move { offer(c, member, &offered, &other_witnesses, note, at).await }))
            .await
    }

    /// A stored head of the same size and incarnation with another root, if there is one.
    #[boxed]
    pub async fn other_than(
        &self,
        member: MemberId,
        incarnation: u64,
        head: &Checkpoint,
    ) -> Result<Option<SignedCheckpoint>, StoreError> {
        let row = query("SELECT * FROM witnessed_log WHERE member = $1 AND incarnation = $2 AND size = $3")
            .bind(member.as_str())
            .bind(sql_int(incarnation))
            .bind(sql_int(head.size))
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        let taken = row.map(|row| read(&row)).transpose()?;
        Ok(taken.map(|taken| taken.note).filter(|note| note.checkpoint.root != head.root))
    }

    /// Keeps two different heads for the same log and size as evidence. If the known one was stored here but never cosigned, it is
    /// deleted, so that the log can continue from the other.
    #[boxed]
    pub async fn keep_other_root(
        &self,
        member: MemberId,
        incarnation: u64,
        heads: [SignedCheckpoint; 2],
        at: Timestamp,
        lets_go: bool,
    ) -> Result<(), StoreError> {
        let [known, offered] = heads;
        let why = WitnessRefusal::OtherRoot;
        let write = self.database.write(move |c| {
            Box::pin(async move {
                if lets_go {
                    remove(c, member, incarnation, offered.checkpoint.size).await?;
                }
                keep(c, member, incarnation, why, [&known, &offered], at).await
            })
        });
        write.await
    }

    /// Keeps two heads as evidence: one that another witness reported, and a later one that does not continue it.
    #[boxed]
    pub async fn keep_not_continued(
        &self,
        member: MemberId,
        incarnation: u64,
        heads: [SignedCheckpoint; 2],
        at: Timestamp,
    ) -> Result<(), StoreError> {
        let why = WitnessRefusal::NotContinued;
        let write = self
            .database
            .write(move |c| Box::pin(async move { keep(c, member, incarnation, why, heads.each_ref(), at).await }));
        write.await
    }

    /// Stores a head that this node cosigned and does not have any more, because this store was restored. Returns whether it was stored.
    #[boxed]
    pub async fn recall(&self, member: MemberId, note: SignedCheckpoint, at: Timestamp) -> Result<bool, StoreError> {
        self.database.write(move |c| Box::pin(async move { recall(c, member, &note, at).await })).await
    }

    /// The stored heads of a member's log, in the order in which they were cosigned.
    #[boxed]
    pub async fn heads_of(&self, member: MemberId) -> Result<Vec<WitnessedLog>, StoreError> {
        of(&mut self.database.read().await?, member).await
    }

    /// The last cosigned head of each incarnation of a member's log, the latest incarnation first.
    #[boxed]
    pub async fn of(&self, member: MemberId) -> Result<Vec<WitnessedLog>, StoreError> {
        Ok(last_of_each(self.heads_of(member).await?).rev().collect())
    }

    /// The same, for the logs of all members.
    #[boxed]
    pub async fn all(&self) -> Result<Vec<WitnessedLog>, StoreError> {
        let rows = query(
            "SELECT * FROM witnessed_log AS log WHERE size = (SELECT MAX(size) FROM witnessed_log AS other
                 WHERE other.member = log.member AND other.incarnation = log.incarnation)
             ORDER BY member, incarnation DESC",
        )
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(read).collect()
    }

    /// The evidence of contradictions, newest first.
    #[boxed]
    pub async fn conflicts(&self, limit: usize) -> Result<Vec<Conflict>, StoreError> {
        let rows = query("SELECT * FROM witness_conflict ORDER BY at DESC, member, size LIMIT $1")
            .bind(sql_limit(limit))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter()
            .map(|row| {
                Ok(Conflict {
                    member: columns::parse_column(row, "member")?,
                    why: columns::text(row, "why")?,
                    known: note(row, "known")?,
                    offered: note(row, "offered")?,
                    at: columns::instant(row, "at")?,
                })
            })
            .collect()
    }

    #[boxed]
    pub async fn conflict_count(&self) -> Result<u64, StoreError> {
        let row =
            query("SELECT count(*) AS found FROM witness_conflict").fetch_one(&mut self.database.read().await?).await?;
        columns::count(&row, "found")
    }
}

async fn offer(
    connection: &mut Connection,
    member: MemberId,
    offered: &OfferedCheckpoint,
    other_witnesses: &OtherWitnesses,
    note: SignedCheckpoint,
    at: Timestamp,
) -> Result<WitnessAnswer, StoreError> {
    let heads = of(connection, member).await?;
    let known: Vec<WitnessedCheckpoint> = heads.iter().map(WitnessedLog::known).collect();
    let kept = match offered.judge(&known, other_witnesses) {
        Ok(kept) => kept,
        Err(refusal) => {
            let against = known.iter().position(|known| Some(known) == refusal.known).and_then(|n| heads.get(n));
            if let Some(against) = against.filter(|_| refusal.why.is_evidence()) {
                keep(connection, member, offered.incarnation, refusal.why, [&against.note, &note], at).await?;
            }
            return Ok(WitnessAnswer::Refused(refusal.why, against.map(|against| Box::new(against.note.clone()))));
        }
    };
    // A clock that was set back must not make a later signature look like an earlier one.
    let at = heads.last().map_or(at, |last| last.at.max(at));
    if let Some(kept) = kept {
        query("UPDATE witnessed_log SET is_lost = 1 WHERE member = $1 AND size > $2")
            .bind(member.as_str())
            .bind(sql_int(kept))
            .execute(&mut *connection)
            .await?;
    }
    insert(connection, member, offered.incarnation, &note, at).await?;
    let is_same =
        |known: &WitnessedCheckpoint| known.incarnation == offered.incarnation && known.head.size == offered.head.size;
    let is_new = !known.iter().any(is_same);
    delete_surplus_heads(connection, heads, offered.incarnation).await?;
    Ok(WitnessAnswer::Taken { at, is_new })
}

async fn recall(
    connection: &mut Connection,
    member: MemberId,
    note: &SignedCheckpoint,
    at: Timestamp,
) -> Result<bool, StoreError> {
    let incarnation = parse_log_origin(&note.checkpoint.origin).map_or(0, |(_, incarnation)| incarnation);
    let heads = of(connection, member).await?;
    let last = heads.last().map(|last| (last.incarnation, last.note.checkpoint.size));
    if last >= Some((incarnation, note.checkpoint.size)) {
        return Ok(false);
    }
    insert(connection, member, incarnation, note, at).await?;
    Ok(true)
}

async fn insert(
    connection: &mut Connection,
    member: MemberId,
    incarnation: u64,
    note: &SignedCheckpoint,
    at: Timestamp,
) -> Result<(), StoreError> {
    query(
        "INSERT INTO witnessed_log (member, incarnation, size, note, at, is_lost) VALUES ($1, $2, $3, $4, $5, 0)
         ON CONFLICT (member, incarnation, size) DO UPDATE SET note = excluded.note, at = excluded.at",
    )
    .bind(member.as_str())
    .bind(sql_int(incarnation))
    .bind(sql_int(note.checkpoint.size))
    .bind(note.to_bytes())
    .bind(at.as_micros())
    .execute(connection)
    .await?;
    Ok(())
}

/// Deletes heads of a member if there are too many. The last one of each incarnation stays.
async fn delete_surplus_heads(
    connection: &mut Connection,
    heads: Vec<WitnessedLog>,
    incarnation: u64,
) -> Result<(), StoreError> {
    let of_this: Vec<&WitnessedLog> = heads.iter().filter(|head| head.incarnation == incarnation).collect();
    let mut gone: Vec<&WitnessedLog> = Vec::new();
    let mut sizes: Vec<u64> = of_this.iter().map(|head| head.note.checkpoint.size).collect();
    thin(&mut sizes);
    gone.extend(of_this.iter().filter(|head| !sizes.contains(&head.note.checkpoint.size)));
    let mut incarnations: Vec<u64> = heads.iter().map(|head| head.incarnation).chain([incarnation]).collect();
    incarnations.dedup();
    let oldest = incarnations.iter().rev().nth(INCARNATIONS_MAX - 1).copied().unwrap_or(0);
    gone.extend(heads.iter().filter(|head| head.incarnation < oldest));
    for head in gone {
        remove(connection, head.member, head.incarnation, head.note.checkpoint.size).await?;
    }
    Ok(())
}

/// Makes room for one more among these ascending sizes. A declared loss begins at a kept head. So gaps are kept small compared with the
/// number of leaves after them, which a restore to that point would really lose.
fn thin(sizes: &mut Vec<u64>) {
    while sizes.len() >= HEADS_MAX {
        let newest = sizes.last().copied().unwrap_or(0);
        let around = (1..sizes.len() - NEWEST_KEPT).zip(sizes.iter().zip(sizes.iter().skip(2)));
        let relative_gap = |before: u64, after: u64| {
            (u128::from(after.abs_diff(before)) << 32) / u128::from(newest.abs_diff(after).max(1))
        };
        let least = around.min_by_key(|(_, (before, after))| relative_gap(**before, **after));
        sizes.remove(least.map_or(1, |(index, _)| index));
    }
}

async fn remove(connection: &mut Connection, member: MemberId, incarnation: u64, size: u64) -> Result<(), StoreError> {
    query("DELETE FROM witnessed_log WHERE member = $1 AND incarnation = $2 AND size = $3")
        .bind(member.as_str())
        .bind(sql_int(incarnation))
        .bind(sql_int(size))
        .execute(connection)
        .await?;
    Ok(())
}

async fn keep(
    connection: &mut Connection,
    member: MemberId,
    incarnation: u64,
    why: WitnessRefusal,
    [known, offered]: [&SignedCheckpoint; 2],
    at: Timestamp,
) -> Result<(), StoreError> {
    let row = query("SELECT count(*) AS found FROM witness_conflict WHERE member = $1")
        .bind(member.as_str())
        .fetch_one(&mut *connection)
        .await?;
    if row.get::<i64>("found")? >= CONFLICTS_MAX {
        return Ok(());
    }
    query(
        "INSERT INTO witness_conflict (member, incarnation, size, root, why, known, offered, at)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING",
    )
    .bind(member.as_str())
    .bind(sql_int(incarnation))
    .bind(sql_int(offered.checkpoint.size))
    .bind(offered.checkpoint.root.0.to_vec())
    .bind(why.as_str())
    .bind(known.to_bytes())
    .bind(offered.to_bytes())
    .bind(at.as_micros())
    .execute(connection)
    .await?;
    Ok(())
}

/// The stored heads of a member's log, in the order in which they were cosigned.
async fn of(connection: &mut Connection, member: MemberId) -> Result<Vec<WitnessedLog>, StoreError> {
    let rows = query("SELECT * FROM witnessed_log WHERE member = $1 ORDER BY incarnation, size")
        .bind(member.as_str())
        .fetch_all(connection)
        .await?;
    rows.iter().map(read).collect()
}

fn last_of_each(heads: Vec<WitnessedLog>) -> impl DoubleEndedIterator<Item = WitnessedLog> {
    let last: std::collections::BTreeMap<u64, WitnessedLog> =
        heads.into_iter().map(|head| (head.incarnation, head)).collect();
    last.into_values()
}

fn read(row: &Row) -> Result<WitnessedLog, StoreError> {
    Ok(WitnessedLog {
        member: columns::parse_column(row, "member")?,
        incarnation: columns::count(row, "incarnation")?,
        note: note(row, "note")?,
        at: columns::instant(row, "at")?,
        is_lost: row.get::<i64>("is_lost")? != 0,
    })
}

fn note(row: &Row, column: &'static str) -> Result<SignedCheckpoint, StoreError> {
    SignedCheckpoint::from_bytes(&columns::bytes(row, column)?).map_err(|_| StoreError::Corrupt { column })
}

#[cfg(test)]
#[path = "witness_tests.rs"]
mod tests;
