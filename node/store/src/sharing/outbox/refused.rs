//! The items that a party has refused to store.
//!
//! A refused item counts as delivered, so that it is not sent over and over. Sharing its record again makes it unsure,
//! and so gives the record a new number.

use comity_core::MemberId;

use super::handle::Outbox;
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::sql_int;
use crate::database::sql::{query, select_in};
use crate::error::StoreError;

impl Outbox {
    /// Notes that a party has refused these items. Numbers that are not those of a released record are ignored.
    #[boxed]
    pub async fn note_refused(&self, party: MemberId, numbers: Vec<u64>) -> Result<(), StoreError> {
        const UPDATE: &str = "UPDATE outbox_item SET refused = 1
                              WHERE party = $1 AND number = $2 AND level IS NOT NULL AND refused = 0";
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    for number in numbers {
                        query(UPDATE).bind(party.as_str()).bind(sql_int(number)).execute(&mut *connection).await?;
                    }
                    Ok(())
                })
            })
            .await
    }
}

/// Makes the next decision on each of these records send it again, if the party has refused it.
pub(crate) async fn offer_again(
    connection: &mut Connection,
    party: MemberId,
    records: &[String],
) -> Result<(), StoreError> {
    let update = "UPDATE outbox_item SET unsure = 1 WHERE party || '' = $1 AND refused = 1 AND record IN ";
    select_in(connection, update, Some(party.as_str().into()), records, "").await.map(drop)
}
