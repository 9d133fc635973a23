//! The shares from before their party's expulsion.

use comity_core::sharing::share_row::ShareEvent;
use comity_core::{MemberId, RecordId};

use crate::boxed::boxed;
use crate::database::Database;
use crate::database::sql::query;
use crate::database::{columns, metadata};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::{policies, shares};

/// The name of the note with the memberships that the node has last seen in the roster.
pub const MEMBERSHIPS: &str = "memberships";

#[derive(Debug, Clone)]
pub struct Expulsions {
    pub(crate) database: Database,
    pub(crate) sealer: Sealer,
}

impl Expulsions {
    /// Pauses the shares of these parties, marks their policies as unconfirmed, and stores the note [`MEMBERSHIPS`].
    ///
    /// INVARIANT: this is one transaction. So a crash or a restore undoes both, and the node sees the expulsion again.
    #[boxed]
    pub async fn note(&self, expelled: Vec<MemberId>, memberships: String) -> Result<(), StoreError> {
        // Without an expulsion, nothing changes that anybody follows.
        let database = if expelled.is_empty() { self.database.unwatched() } else { self.database.clone() };
        let sealer = self.sealer.clone();
        let written = database.write(move |connection| {
            Box::pin(async move {
                for party in expelled {
                    let select = query("SELECT record FROM share WHERE party = $1 AND decision = 'shared'");
                    let rows = select.bind(party.as_str()).fetch_all(connection).await?;
                    let records: Vec<RecordId> =
                        rows.iter().map(|row| columns::parse_column(row, "record")).collect::<Result<_, _>>()?;
                    shares::apply_to_party(connection, &sealer, party, records, ShareEvent::Expelled).await?;
                    policies::unconfirm(connection, party).await?;
                }
                metadata::set(connection, MEMBERSHIPS, memberships).await
            })
        });
        written.await
    }
}
