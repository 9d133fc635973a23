//! Merges a copy of the file `erasures` that is found only after people have worked with the restored store.
//!
//! INVARIANT: its lines are from before the restore, so none of them undoes a decision on a share that was made since.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::share_row::{ShareEvent, ShareLine};
use comity_core::{MemberId, RecordId, Timestamp};

use crate::audit::access_log::AccessLogError;
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;
use crate::national::NationalStore;
use crate::open_error::OpenError;
use crate::records::erasing::Eraser;
use crate::restore::erasure_journal::{is_whole, parse_share};
use crate::restore::{repeated_erasures, taken_back};
use crate::sharing::shares::table::Rows;
use crate::sharing::shares::{self, Pair};

/// What became of the lines that the node's own file lacked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LateErasures {
    pub merged: usize,
    /// The changes of shares on which people have decided since the restore.
    pub skipped: usize,
    /// How many shares stay although the file has taken them back. Each is a task.
    pub shares_to_decide: usize,
}

/// A share that two people made after a restore, without knowing that the record had been taken back from its party.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShareAfterLostTakeBack {
    pub record: RecordId,
    pub party: MemberId,
    /// When it was made.
    pub at: Timestamp,
}

/// Takes the time.
pub(crate) const TO_DECIDE: &str = "SELECT s.record, s.party, s.at FROM share s
    WHERE s.lost_take_back = 1 AND (s.ends_at IS NULL OR s.ends_at > $1)
    AND EXISTS (SELECT 1 FROM record r WHERE r.id = s.record AND r.state <> 'withdrawn' AND r.recalled_at IS NULL)
    ORDER BY s.record || '', s.party";

impl NationalStore {
    /// When the last loss was declared, and now if one is yet to be. `None` if the store has had none.
    ///
    /// # Errors
    /// The access log cannot be read.
    #[boxed]
    pub async fn restored_at(&self) -> Result<Option<Timestamp>, AccessLogError> {
        if self.has_undeclared_loss() {
            return Ok(Some(comity_system::now()));
        }
        Ok(self.access_log().opening().await?.and_then(|leaf| leaf.record().ok()).map(|record| record.at))
    }

    /// Adds what a copy of the file has beyond the node's own, and carries it out. Repeating this changes nothing.
    ///
    /// # Errors
    /// The file or the database failed. Lines that were written take effect at the next start.
    #[boxed]
    pub async fn merge_late_erasures(&self, late: &str, restored: Timestamp) -> Result<LateErasures, OpenError> {
        let Eraser { database, sealer, erasures } = self.eraser().clone();
        let own = erasures.text()?;
        let mut lines = new_lines_about_records(&own, late);
        let mut result = LateErasures::default();
        let mut overtaken = Vec::new();
        let of_shares = new_share_changes(&own, late);
        let rows = Rows::read(&mut database.read().await?, &sealer, of_shares.keys().copied()).await?;
        for (pair, changes) in of_shares {
            if rows.get(pair).decided_at().is_none_or(|at| at <= restored) {
                lines.extend(changes);
                continue;
            }
            result.skipped += changes.len();
            if matches!(changes.last().and_then(|line| parse_share(line)), Some((_, _, ShareLine::Ended))) {
                overtaken.push((pair, ShareEvent::LostTakeBack { at: comity_system::now() }));
            }
        }
        result.merged = lines.len();
        if !lines.is_empty() {
            erasures.append(lines.join("\n")).await?;
        }
        let new = erasures.lines_after(taken_back::applied_bytes(&mut database.read().await?).await?)?;
        let applied = database.write(move |connection| {
            Box::pin(async move {
                repeated_erasures::apply(connection, &sealer, new, Some(restored)).await?;
                shares::apply(connection, &sealer, overtaken).await
            })
        });
        result.shares_to_decide = applied.await?.changed.len();
        self.eraser().erase_again(comity_system::now()).await?;
        Ok(result)
    }

    /// The shares in force that were made after a restore, although their record had been taken back before it.
    #[boxed]
    pub async fn shares_after_lost_take_backs(&self) -> Result<Vec<ShareAfterLostTakeBack>, StoreError> {
        let select = query(TO_DECIDE).bind(comity_system::now().as_micros());
        let rows = select.fetch_all(&mut self.eraser().database.read().await?).await?;
        let shares = rows.iter().map(|row| {
            let record = columns::parse_column(row, "record")?;
            let party = columns::parse_column(row, "party")?;
            Ok(ShareAfterLostTakeBack { record, party, at: columns::instant(row, "at")? })
        });
        shares.collect()
    }
}

/// The new lines about records, whose order does not matter.
fn new_lines_about_records<'a>(own: &'a str, late: &'a str) -> Vec<&'a str> {
    let mut known = BTreeSet::from_iter(own.lines());
    let about_records = late.lines().filter(|line| is_whole(line) && parse_share(line).is_none());
    about_records.filter(|line| known.insert(line)).collect()
}

/// For each record and party, the lines from the first one on that the node's own file does not have in that place.
fn new_share_changes<'a>(own: &str, late: &'a str) -> BTreeMap<Pair, Vec<&'a str>> {
    let known = share_changes(own);
    let mut new = share_changes(late);
    for (pair, lines) in &mut new {
        let known = known.get(pair).into_iter().flatten();
        let same = lines.iter().zip(known).take_while(|(late, own)| late == own).count();
        lines.drain(..same);
    }
    new.retain(|_, lines| !lines.is_empty());
    new
}

fn share_changes(text: &str) -> BTreeMap<Pair, Vec<&str>> {
    let mut changes = BTreeMap::<Pair, Vec<&str>>::new();
    for line in text.lines() {
        if let Some((record, party, _)) = parse_share(line) {
            changes.entry((record, party)).or_default().push(line);
        }
    }
    changes
}

#[cfg(test)]
#[path = "late_erasures_tests.rs"]
mod tests;
