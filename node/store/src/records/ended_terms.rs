//! Keeps the terms of shares that have ended, and those that parties report after a restore. Whoever gives the record
//! again is shown them.
//!
//! INVARIANT: they are a note about the record and no share, so they give no access and go with its erasure.

use std::collections::BTreeMap;

use comity_core::document::Document;
use comity_core::share_terms::{EndedTerms, KnownTerms};
use comity_core::{MemberId, RecordId, Timestamp, canonical};

use super::rows;
use super::types::{StoredRecord, StoredShare};
use crate::columns;
use crate::database::Connection;
use crate::error::StoreError;
use crate::judgements::{self, Judgement, NoteKind};
use crate::seal::Sealer;
use crate::sql::select_in;

/// The kind of the note. Its matter is the id of the record, and its document has the terms of each party.
const KIND: NoteKind = NoteKind::LastTerms;
/// How many records are in memory at once.
const RECORDS_PER_STEP: usize = 200;

/// The kept terms of one record.
pub type EndedTermsByParty = BTreeMap<MemberId, EndedTerms>;

/// Keeps the terms of these parties, whose shares of these records are about to end.
pub(crate) async fn keep_shares(
    connection: &mut Connection,
    sealer: &Sealer,
    rows: &[StoredRecord],
    parties: &[MemberId],
    at: Timestamp,
) -> Result<(), StoreError> {
    let kept = |row: &StoredRecord, party, known: KnownTerms| {
        let kept = known.kept_at_end(row.version)?;
        let share = row.shares.get(&party).filter(|_| kept.reported.is_none());
        let grant = share.and_then(|share| share.onward.as_ref()).map(|onward| onward.grant);
        Some(EndedTerms { grant: grant.or(kept.grant), ..kept })
    };
    change(connection, sealer, rows, parties, at, kept).await
}

/// Keeps the terms of many records that are taken back from one party. Damaged records and notes do not prevent that.
pub(crate) async fn keep_taken_back(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    records: &[String],
) -> Result<(), StoreError> {
    let select = "SELECT record FROM record_share
                  WHERE party = $1 AND (ends_at IS NOT NULL OR onward IS NOT NULL) AND record IN ";
    let found = select_in(connection, select, Some(party.as_str().into()), records, "").await?;
    let with_terms: Vec<RecordId> = found.iter().map(|row| columns::parsed(row, "record")).collect::<Result<_, _>>()?;
    let now = comity_system::now();
    for step in with_terms.chunks(RECORDS_PER_STEP) {
        let rows = rows::load_all(connection, sealer, step).await?;
        match keep_shares(connection, sealer, &rows, &[party], now).await {
            Err(error) if error.is_damage() => {
                for row in &rows {
                    let kept = keep_shares(connection, sealer, std::slice::from_ref(row), &[party], now).await;
                    sealer.unless_damaged(row.id, kept)?;
                }
            }
            kept => kept?,
        }
    }
    Ok(())
}

/// The party's last grant of a record, if that has the purpose which the party has reported for its copy. The text of
/// that purpose can then still be shown when the copy is gone.
pub(super) async fn grant_with_purpose(
    connection: &mut Connection,
    sealer: &Sealer,
    row: &StoredRecord,
    party: MemberId,
    purpose: Option<&str>,
) -> Result<Option<RecordId>, StoreError> {
    let of_share = row.shares.get(&party).and_then(|share| share.onward.as_ref()).map(|onward| onward.grant);
    let kept = read(connection, sealer, &[row.id]).await?;
    let of_kept = kept.get(&row.id).and_then(|by_party| by_party.get(&party)?.grant);
    let Some(grant) = of_share.or(of_kept) else { return Ok(None) };
    let stored = rows::load(connection, sealer, grant).await?.map(|stored| stored.document);
    let is_same = matches!(stored, Some(Document::Grant(stored)) if Some(stored.purpose.as_str()) == purpose);
    Ok(is_same.then_some(grant))
}

/// Replaces what is kept for each of these parties of each of these records.
pub(crate) async fn change(
    connection: &mut Connection,
    sealer: &Sealer,
    rows: &[StoredRecord],
    parties: &[MemberId],
    at: Timestamp,
    new: impl Fn(&StoredRecord, MemberId, KnownTerms) -> Option<EndedTerms>,
) -> Result<(), StoreError> {
    if parties.is_empty() {
        return Ok(());
    }
    let ids: Vec<RecordId> = rows.iter().map(|row| row.id).collect();
    let mut stored = read(connection, sealer, &ids).await?;
    let mut notes = Vec::new();
    for row in rows {
        let before = stored.remove(&row.id).unwrap_or_default();
        let mut after = before.clone();
        for party in parties {
            let known = KnownTerms { share: row.shares.get(party).map(StoredShare::terms), kept: after.remove(party) };
            after.extend(new(row, *party, known).map(|terms| (*party, terms)));
        }
        if after != before {
            let matter = row.id.to_string();
            let document = canonical::to_vec(&after);
            notes.push(Judgement { position: 0, kind: KIND, matter, document, author: row.author.clone(), at });
        }
    }
    judgements::append(connection, sealer, notes).await
}

/// The kept terms of those of the records that have any.
pub(super) async fn read(
    connection: &mut Connection,
    sealer: &Sealer,
    records: &[RecordId],
) -> Result<BTreeMap<RecordId, EndedTermsByParty>, StoreError> {
    let matters: Vec<String> = records.iter().map(ToString::to_string).collect();
    let notes = judgements::last_of(connection, sealer, KIND, &matters).await?;
    let parse = |note: &Judgement| Some((note.matter.parse().ok()?, canonical::from_slice(&note.document).ok()?));
    notes.iter().map(|note| parse(note).ok_or(StoreError::Corrupt { column: "document" })).collect()
}
