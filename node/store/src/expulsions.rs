//! The shares from before their party's expulsion.

use std::collections::BTreeSet;

use comity_core::{MemberId, RecordId};

use crate::boxed::boxed;
use crate::database::Database;
use crate::error::StoreError;
use crate::sql::{query, select_in};
use crate::{columns, notes, policies};

/// The name of the note with the memberships that the node has last seen in the roster.
pub const MEMBERSHIPS: &str = "memberships";

#[derive(Debug, Clone)]
pub struct Expulsions {
    pub(crate) database: Database,
}

impl Expulsions {
    /// Pauses the shares of these parties, marks their policies as unconfirmed, and stores the note [`MEMBERSHIPS`].
    ///
    /// INVARIANT: this is one transaction. So a crash or a restore undoes both, and the node sees the expulsion again.
    #[boxed]
    pub async fn note(&self, expelled: Vec<MemberId>, memberships: String) -> Result<(), StoreError> {
        // Without an expulsion, nothing changes that anybody follows.
        let database = if expelled.is_empty() { self.database.unwatched() } else { self.database.clone() };
        let written = database.write(move |connection| {
            Box::pin(async move {
                for party in expelled {
                    let pause = query("UPDATE record_share SET before_expulsion = 1 WHERE party = $1");
                    pause.bind(party.as_str()).execute(&mut *connection).await?;
                    policies::unconfirm(connection, party).await?;
                }
                notes::set(connection, MEMBERSHIPS, memberships).await
            })
        });
        written.await
    }

    /// Selects the records that nobody has shared with the party since its expulsion.
    #[boxed]
    pub async fn paused_among(&self, party: MemberId, records: &[RecordId]) -> Result<BTreeSet<RecordId>, StoreError> {
        let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
        let select = "SELECT record FROM record_share WHERE before_expulsion = 1 AND party || '' = $1 AND record IN ";
        let rows = select_in(&mut self.database.read().await?, select, Some(party.as_str().into()), &keys, "").await?;
        rows.iter().map(|row| columns::parsed(row, "record")).collect()
    }
}
