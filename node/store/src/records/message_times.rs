//! When questions, opinions and replies were sent: the signed time of the page that first carried the text of each.
//! Sender and receiver store the same time.

use std::collections::BTreeMap;

use comity_core::sharing::view::{Change, PageItem, ViewName};
use comity_core::{MemberId, RecordId, RecordKind, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Value, insert_rows, query, select_in};
use crate::database::{Connection, Database};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct MessageTimes {
    database: Database,
}

/// A version of a message, and its receiver or, for a received one, its originator.
pub type MessageKey = (RecordId, VersionId, MemberId);

/// The text of a message in a page.
#[derive(Debug, Clone, Copy)]
pub struct CarriedMessage {
    pub record: RecordId,
    pub version: VersionId,
    /// The number of its item.
    pub number: u64,
}

impl CarriedMessage {
    /// `None` for another kind of record, and for an item without the text.
    pub fn of(item: &PageItem, version: VersionId) -> Option<Self> {
        let Change::Upsert(documents) = &item.change else { return None };
        let has_text =
            item.record.kind() == RecordKind::Opinion && documents.iter().any(|it| it.view == ViewName::Read);
        has_text.then_some(Self { record: item.record, version, number: item.number })
    }
}

impl MessageTimes {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// Notes the messages of a page before it is sent.
    ///
    /// A page is made again from `first_number` only if the party has not stored the earlier one. So that one's times
    /// are dropped, unless a receipt shows that the party once had it.
    #[boxed]
    pub async fn note_sent(
        &self,
        party: MemberId,
        first_number: u64,
        messages: Vec<CarriedMessage>,
        released_at: Timestamp,
    ) -> Result<(), StoreError> {
        let rows = messages.iter().map(|it| row(party, it, Some(sql_int(it.number)), released_at)).collect();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let delete = query(
                        "DELETE FROM message_time WHERE party = $1 AND number >= $2
                         AND number > (SELECT COALESCE(MAX(last_number), 0) FROM outbox_receipt WHERE party = $1)",
                    );
                    delete.bind(party.as_str()).bind(sql_int(first_number)).execute(&mut *connection).await?;
                    insert(connection, rows).await
                })
            })
            .await
    }

    /// The times of these records. Those exchanged before migration 37, or after a restored backup, have none.
    #[boxed]
    pub async fn of(&self, records: &[RecordId]) -> Result<BTreeMap<MessageKey, Timestamp>, StoreError> {
        let keys: Vec<String> = records.iter().map(RecordId::to_string).collect();
        let select = "SELECT record, version, party, released_at FROM message_time WHERE record IN ";
        let mut times = BTreeMap::new();
        for row in select_in(&mut self.database.read().await?, select, None, &keys, "").await? {
            let record = columns::parse_column(&row, "record")?;
            let key = (record, columns::parse_column(&row, "version")?, columns::parse_column(&row, "party")?);
            times.insert(key, columns::instant(&row, "released_at")?);
        }
        Ok(times)
    }
}

pub(crate) async fn note_received(
    connection: &mut Connection,
    messages: &[CarriedMessage],
    released_at: Timestamp,
) -> Result<(), StoreError> {
    insert(connection, messages.iter().map(|it| row(it.record.originator(), it, None, released_at)).collect()).await
}

fn row(party: MemberId, message: &CarriedMessage, number: Option<i64>, released_at: Timestamp) -> [Value; 5] {
    [
        message.record.to_string().into(),
        message.version.to_string().into(),
        party.as_str().into(),
        number.into(),
        released_at.as_micros().into(),
    ]
}

async fn insert(connection: &mut Connection, rows: Vec<[Value; 5]>) -> Result<(), StoreError> {
    let insert = "INSERT INTO message_time (record, version, party, number, released_at)";
    insert_rows(connection, insert, " ON CONFLICT DO NOTHING", rows).await
}

#[cfg(test)]
mod tests {
    use comity_core::testing::member;

    use super::*;
    use crate::test_store::{TestStore, at};

    #[tokio::test]
    async fn a_message_has_the_time_of_the_first_page_that_its_party_can_have_stored() {
        let test = TestStore::new().await;
        let times = test.store.message_times();
        let party = member("DE");
        let record = RecordId::new(member("FR"), RecordKind::Opinion, [1; 10]);
        let version = VersionId::new([1; 16]);
        let send = async |first_number, number, second| {
            let messages = vec![CarriedMessage { record, version, number }];
            times.note_sent(party, first_number, messages, at(second)).await.unwrap();
            times.of(&[record]).await.unwrap()[&(record, version, party)]
        };
        assert_eq!(send(1, 2, 10).await, at(10));
        assert_eq!(send(2, 2, 20).await, at(20), "the page was lost, and is made again");
        assert_eq!(send(3, 3, 30).await, at(20), "it is sent again on other terms");
    }
}
