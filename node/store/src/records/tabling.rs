//! Marks proposals as being tabled before their commands leave the node, and as tabled once the log has them.

use std::collections::BTreeMap;

use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::sql::{query, select_in};
use crate::error::StoreError;
use crate::records::types::{RecordError, RecordState, StoredRecord};
use crate::records::{Records, rows};

impl Records {
    /// Marks these versions as being tabled by an approval, in one transaction. Returns those that cannot be marked,
    /// each with the reason. The marks last until the records are tabled, or the approval ends or has no effect.
    #[boxed]
    pub async fn begin_tabling(
        &self,
        approval: &str,
        versions: Vec<(RecordId, VersionId)>,
    ) -> Result<BTreeMap<RecordId, RecordError>, StoreError> {
        let approval = approval.to_owned();
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let ids: Vec<RecordId> = versions.iter().map(|(id, _)| *id).collect();
                    let rows = rows::load_all(connection, &sealer, &ids).await?;
                    let rows: BTreeMap<RecordId, StoredRecord> = rows.into_iter().map(|row| (row.id, row)).collect();
                    let mut marked = Vec::new();
                    let mut refused = BTreeMap::new();
                    for (id, version) in versions {
                        let row = rows.get(&id).ok_or(RecordError::NotFound { id });
                        match row.and_then(|row| expect_ready(row, version, &approval)) {
                            Ok(()) => marked.push(id.to_string()),
                            Err(error) => refused.extend([(id, error)]),
                        }
                    }
                    let update = "UPDATE record SET tabling = $1 WHERE id IN ";
                    select_in(connection, update, Some(approval.into()), &marked, "").await?;
                    Ok(refused)
                })
            })
            .await
    }

    /// Notes the ballots that decide on records, in one transaction. A record that was changed or withdrawn after its
    /// tabling had been refused stays as it is.
    #[boxed]
    pub async fn mark_all_tabled(
        &self,
        tabled: Vec<(RecordId, VersionId, Hex32)>,
        at: Timestamp,
    ) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        let ids: Vec<RecordId> = tabled.iter().map(|(id, ..)| *id).collect();
        let tabled: BTreeMap<_, _> = tabled.into_iter().map(|(id, version, ballot)| (id, (version, ballot))).collect();
        self.database
            .changing(tabled.keys().copied())
            .write(move |connection| {
                Box::pin(async move {
                    for found in rows::load_all(connection, &sealer, &ids).await? {
                        let Some(&(version, ballot)) = tabled.get(&found.id) else { continue };
                        if found.version == version && found.state != RecordState::Withdrawn {
                            set_tabled(connection, found.id, ballot, at).await?;
                        }
                    }
                    Ok(())
                })
            })
            .await
    }
}

fn expect_ready(row: &StoredRecord, version: VersionId, approval: &str) -> Result<(), RecordError> {
    // A proposal whose ballot was rejected is still stored as tabled, and can be tabled again.
    row.expect_state(&[RecordState::Draft, RecordState::Shared, RecordState::Tabled])?;
    row.expect_no_tabling(Some(approval))?;
    row.expect_version(version)
}

async fn set_tabled(connection: &mut Connection, id: RecordId, ballot: Hex32, at: Timestamp) -> Result<(), StoreError> {
    let update =
        query("UPDATE record SET state = 'tabled', ballot = $2, tabling = NULL, updated_at = $3 WHERE id = $1");
    update.bind(id.to_string()).bind(ballot.0.to_vec()).bind(at.as_micros()).execute(connection).await.map(drop)
}

/// Lifts the marks of an approval.
pub(crate) async fn end(connection: &mut Connection, approval: &str) -> Result<(), StoreError> {
    query("UPDATE record SET tabling = NULL WHERE tabling = $1").bind(approval).execute(connection).await.map(drop)
}
