//! The version of documents that each partner's node reads.

use std::collections::BTreeMap;

use comity_core::records::document::DocumentVersion;
use comity_core::{MemberId, RecordId};

use super::handle::Outbox;
use super::queue;
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

impl Outbox {
    /// The version that each partner last named.
    #[boxed]
    pub async fn partner_versions(&self) -> Result<BTreeMap<MemberId, DocumentVersion>, StoreError> {
        let rows = query("SELECT party, document_version FROM partner_version")
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "party")?, columns::document_version(row)?))).collect()
    }

    /// Stores a partner's version, and queues the records whose release it may change, in one transaction.
    #[boxed]
    pub async fn set_partner_version(&self, party: MemberId, version: DocumentVersion) -> Result<(), StoreError> {
        self.database.write(move |connection| Box::pin(set(connection, party, version))).await?;
        self.database.notify_queued();
        Ok(())
    }
}

async fn set(connection: &mut Connection, party: MemberId, version: DocumentVersion) -> Result<(), StoreError> {
    let before = query("SELECT document_version FROM partner_version WHERE party = $1")
        .bind(party.as_str())
        .fetch_optional(&mut *connection)
        .await?;
    let before = before.as_ref().map_or(Ok(DocumentVersion::FIRST), columns::document_version)?;
    query(
        "INSERT INTO partner_version (party, document_version) VALUES ($1, $2)
         ON CONFLICT (party) DO UPDATE SET document_version = excluded.document_version",
    )
    .bind(party.as_str())
    .bind(i64::from(version.get()))
    .execute(&mut *connection)
    .await?;
    // A record that is not shared was queued for its retraction when its share ended.
    let rows = query(
        "SELECT s.record FROM share s JOIN record r ON r.id = s.record
         WHERE s.party = $1 AND s.decision = 'shared' AND r.document_version > $2",
    )
    .bind(party.as_str())
    .bind(i64::from(before.min(version).get()))
    .fetch_all(&mut *connection)
    .await?;
    let records: Vec<RecordId> =
        rows.iter().map(|row| columns::parse_column(row, "record")).collect::<Result<_, _>>()?;
    queue::enqueue_all(connection, party, records).await
}
