//! What a set of tablings needs of all its records at once.

use std::collections::BTreeMap;

use comity_core::canonical::Hex32;
use comity_core::{Marking, RecordId, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::columns;
use crate::error::StoreError;
use crate::records::types::RecordState;
use crate::records::{Records, rows};
use crate::sql::{Row, select_in};

impl Records {
    /// The marking of each of these records that exists, and when its current version was written. No document is decrypted.
    #[boxed]
    pub async fn markings(&self, ids: &[RecordId]) -> Result<Vec<(RecordId, Marking, Timestamp)>, StoreError> {
        let keys: Vec<String> = ids.iter().map(ToString::to_string).collect();
        let select =
            "SELECT r.id, r.written_at, m.text FROM record r JOIN marking m ON m.id = r.marking WHERE r.id IN ";
        let found = select_in(&mut self.database.read().await?, select, None, &keys, "").await?;
        let read = |row: &Row| {
            let marking = columns::document(columns::text(row, "text")?.as_bytes(), "text")?;
            Ok((columns::parsed(row, "id")?, marking, columns::instant(row, "written_at")?))
        };
        found.iter().map(read).collect()
    }

    /// As [`Records::mark_tabled`], in one transaction. A record that was changed, withdrawn or recalled meanwhile stays as it is.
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
            .write(move |connection| {
                Box::pin(async move {
                    for found in rows::load_all(connection, &sealer, &ids).await? {
                        let Some(&(version, ballot)) = tabled.get(&found.id) else { continue };
                        let states = &[RecordState::Draft, RecordState::Shared, RecordState::Tabled];
                        if found.version == version && found.expect_state(states).is_ok() {
                            rows::set_tabled(connection, found.id, ballot, at).await?;
                        }
                    }
                    Ok(())
                })
            })
            .await
    }
}
