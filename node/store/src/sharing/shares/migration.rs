//! Completes migration 34: moves three kinds of sealed note into the table `share`. Older backups need this for ever.
//!
//! Each transaction moves some notes and deletes them, so after a crash the next start goes on with the rest.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_row::{ShareCap, ShareDecision, ShareRow};
use comity_core::sharing::share_terms::EndedTerms;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId};
use serde::Deserialize;

use super::codec::UNREADABLE_TERMS;
use super::table::Rows;
use super::{Pair, end_erased_grants};
use crate::database::columns::{self, sql_limit};
use crate::database::sql::{Row, query, select_in};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::notes;
use crate::sharing::outbox::queue;

/// The name of the entry in `store_note` that says that this has not finished.
const IS_DUE: &str = "shares_to_complete";
/// The matter of these notes is a record, and their document has the kept terms of each party.
const LAST_TERMS: &str = "last_terms";
/// The matter of these two is `RECORD/PARTY`.
const SHARE_CAP: &str = "share_cap";
const SHARED_AGAIN: &str = "shared_again";

const MATTERS_PER_STEP: usize = 500;

/// The last note about each of the first matters of a kind.
const LAST_NOTES: &str = "SELECT * FROM judgement j WHERE kind = $1 AND position =
    (SELECT MAX(position) FROM judgement l WHERE l.kind = j.kind AND l.matter = j.matter) ORDER BY matter LIMIT $2";

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum CapNote {
    At(Option<ReleaseLevel>),
    Lifted,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SharedAgainNote {
    annulled: EntryId,
}

/// What a note says of one record and one party.
enum Fact {
    Kept(EndedTerms),
    Cap(ShareCap),
    AfterAnnulment(EntryId),
}

/// INVARIANT: this comes before any event, which would otherwise miss the kept terms of its row.
pub(crate) async fn complete(database: &Database, sealer: &Sealer) -> Result<(), StoreError> {
    let is_due = query("SELECT name FROM store_note WHERE name = $1").bind(IS_DUE);
    if is_due.fetch_optional(&mut database.writer().await?).await?.is_none() {
        return Ok(());
    }
    for kind in [LAST_TERMS, SHARE_CAP, SHARED_AGAIN] {
        let mut has_more = true;
        while has_more {
            let sealer = sealer.clone();
            has_more = database.write(move |c| Box::pin(async move { move_notes(c, &sealer, kind).await })).await?;
        }
    }
    let sealer = sealer.clone();
    database.write(move |connection| Box::pin(async move { finish(connection, &sealer).await })).await
}

/// Returns whether there may be more notes of this kind.
async fn move_notes(connection: &mut Connection, sealer: &Sealer, kind: &'static str) -> Result<bool, StoreError> {
    let notes = query(LAST_NOTES).bind(kind).bind(sql_limit(MATTERS_PER_STEP)).fetch_all(connection).await?;
    let mut matters = Vec::new();
    let mut facts = Vec::new();
    for note in &notes {
        let matter = columns::text(note, "matter")?;
        let document = match notes::document(sealer, note) {
            Err(error) if error.is_damage() => Vec::new(),
            document => document?,
        };
        if kind == LAST_TERMS {
            facts.extend(kept_terms(connection, sealer, &matter, &document).await?);
        } else {
            facts.extend(pair_of(&matter).zip(fact_about_share(kind, note, &document)?));
        }
        matters.push(matter);
    }
    let mut rows = Rows::read(connection, sealer, facts.iter().map(|(pair, _)| *pair)).await?;
    for (pair, fact) in facts {
        rows.set(pair, with_fact(rows.get(pair), fact));
    }
    rows.write(connection, sealer).await?;
    let delete = "DELETE FROM judgement WHERE kind = $1 AND matter IN ";
    select_in(connection, delete, Some(kind.into()), &matters, "").await?;
    Ok(matters.len() == MATTERS_PER_STEP)
}

/// Terms that cannot be read may be those of any party that has received the record. They stay as damage in the row of
/// each, so that nobody replaces them unseen.
async fn kept_terms(
    connection: &mut Connection,
    sealer: &Sealer,
    matter: &str,
    document: &[u8],
) -> Result<Vec<(Pair, Fact)>, StoreError> {
    let Ok(record) = matter.parse::<RecordId>() else { return Ok(Vec::new()) };
    let read = columns::document::<BTreeMap<MemberId, EndedTerms>>(document, "document");
    let by_party = match sealer.unless_damaged(record, read)? {
        Some(by_party) => by_party,
        None => queue::ever_received(connection, record).await?.into_iter().map(|it| (it, UNREADABLE_TERMS)).collect(),
    };
    Ok(by_party.into_iter().map(|(party, terms)| ((record, party), Fact::Kept(terms))).collect())
}

/// A cap that cannot be read allows nothing, and an annulment keeps its pause unless the note says otherwise.
fn fact_about_share(kind: &str, note: &Row, document: &[u8]) -> Result<Option<Fact>, StoreError> {
    if kind == SHARED_AGAIN {
        let again = canonical::from_slice::<SharedAgainNote>(document).ok();
        return Ok(again.map(|again| Fact::AfterAnnulment(again.annulled)));
    }
    Ok(match canonical::from_slice(document).unwrap_or(CapNote::At(None)) {
        // People's ticks on the task name the position of the note.
        CapNote::At(most) => Some(Fact::Cap(ShareCap { most, number: columns::count(note, "position")? })),
        CapNote::Lifted => None,
    })
}

fn pair_of(matter: &str) -> Option<Pair> {
    let (record, party) = matter.split_once('/')?;
    Some((record.parse().ok()?, party.parse().ok()?))
}

/// Without a share, a cap or an annulment means nothing: the next share ends both.
fn with_fact(mut row: ShareRow, fact: Fact) -> ShareRow {
    match (fact, &mut row.decision) {
        (Fact::Kept(terms), _) => row.kept = Some(terms),
        (Fact::Cap(cap), ShareDecision::Shared(share)) => share.cap = Some(cap),
        (Fact::AfterAnnulment(entry), ShareDecision::Shared(share)) => share.after_annulment = Some(entry),
        (Fact::Cap(_) | Fact::AfterAnnulment(_), ShareDecision::None | ShareDecision::TakenBack(_)) => {}
    }
    row
}

/// Releases up to 0.8.0 erased a grant again after a restore, and left its purpose in the share.
async fn finish(connection: &mut Connection, sealer: &Sealer) -> Result<(), StoreError> {
    let select = "SELECT g.id FROM share s JOIN record g ON g.id = s.onward WHERE LENGTH(g.seal_key) = 0";
    let found = query(select).fetch_all(connection).await?;
    let grants: BTreeSet<RecordId> =
        found.iter().map(|row| columns::parse_column(row, "id")).collect::<Result<_, _>>()?;
    end_erased_grants(connection, sealer, &Vec::from_iter(grants), comity_system::now()).await?;
    query("DELETE FROM store_note WHERE name = $1").bind(IS_DUE).execute(connection).await.map(drop)
}

#[cfg(test)]
#[path = "migration_tests.rs"]
mod tests;
