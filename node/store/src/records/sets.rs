//! What a set of tablings needs of all its records at once.

use std::collections::BTreeMap;

use comity_core::canonical::Hex32;
use comity_core::{RecordId, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::error::StoreError;
use crate::records::types::RecordState;
use crate::records::{Records, rows};

impl Records {
    /// Notes the ballots that decide on records, in one transaction. A record that was changed, withdrawn or recalled
    /// meanwhile stays as it is.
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
