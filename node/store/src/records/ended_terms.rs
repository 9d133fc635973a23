//! The terms of shares that ended because their version was replaced. Whoever shares the record again is shown them.
//!
//! INVARIANT: they are a note about the record and no share, so they give no access and go with its erasure.

use std::collections::BTreeMap;

use comity_core::document::{IntendedUse, Purpose};
use comity_core::{MemberId, RecordId, Timestamp, VersionId, canonical};
use serde::{Deserialize, Serialize};

use super::types::{StoredRecord, StoredShare};
use crate::database::Connection;
use crate::error::StoreError;
use crate::judgements::{self, Judgement};
use crate::seal::Sealer;

/// The kind of the note. Its matter is the id of the record, and its document has the terms of each party.
const KIND: &str = "last_terms";

/// The terms on which a party last had a record.
///
/// INVARIANT: they lack the text of the purpose, which must go when its grant is erased.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EndedTerms {
    /// The version that was shared. The terms keep its marking.
    pub version: VersionId,
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
}

/// The ended terms of one record.
pub type EndedTermsByParty = BTreeMap<MemberId, EndedTerms>;

impl EndedTerms {
    /// `None` for a share without a purpose and without an end.
    pub(crate) fn new(version: VersionId, purpose: Option<&str>, until: Option<Timestamp>) -> Option<Self> {
        let intended_use = purpose.and_then(|purpose| Purpose::from_text(purpose).intended_use);
        (purpose.is_some() || until.is_some()).then_some(Self { version, intended_use, until })
    }

    fn of(version: VersionId, share: &StoredShare) -> Option<Self> {
        Self::new(version, share.onward.as_ref().map(|onward| onward.purpose.as_str()), share.until)
    }
}

/// Keeps the terms of those shares of a record that are about to end.
pub(crate) async fn keep_shares(
    connection: &mut Connection,
    sealer: &Sealer,
    row: &StoredRecord,
    ends: impl Fn(&MemberId) -> bool,
    at: Timestamp,
) -> Result<(), StoreError> {
    let ending = row.shares.iter().filter(|(party, _)| ends(party));
    let changes = ending.map(|(party, share)| (*party, EndedTerms::of(row.version, share))).collect();
    keep(connection, sealer, row, changes, at).await
}

/// Replaces the kept terms of these parties. With `None`, a party last had the record without terms.
pub(crate) async fn keep(
    connection: &mut Connection,
    sealer: &Sealer,
    row: &StoredRecord,
    changes: Vec<(MemberId, Option<EndedTerms>)>,
    at: Timestamp,
) -> Result<(), StoreError> {
    if changes.is_empty() {
        return Ok(());
    }
    let before = read(connection, sealer, &[row.id]).await?.remove(&row.id).unwrap_or_default();
    let mut after = before.clone();
    for (party, terms) in changes {
        match terms {
            Some(terms) => after.insert(party, terms),
            None => after.remove(&party),
        };
    }
    if after == before {
        return Ok(());
    }
    let document = canonical::to_vec(&after);
    let note =
        Judgement { position: 0, kind: KIND, matter: row.id.to_string(), document, author: row.author.clone(), at };
    judgements::append(connection, sealer, vec![note]).await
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
