//! Why a copy is not given up, and the signed answers that say so. They name courts and cases, so they are encrypted.

use comity_core::{MemberId, RecordId};

use crate::database::columns;
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

const REASON: &str = "reason";

/// For each place that had them in the clear up to 0.5.0: what selects them with their ids, and what removes them.
const IN_THE_CLEAR: [(&str, &str); 3] = [
    ("SELECT 'hold/' || record AS id, because FROM copy_hold WHERE because <> ''", "UPDATE copy_hold SET because = ''"),
    (
        "SELECT 'reply/' || recall AS id, reply AS answer FROM recall_received
         WHERE answer <> 'destroyed' AND LENGTH(reply) > 0",
        "UPDATE recall_received SET reply = SUBSTR(reply, 1, 0) WHERE answer <> 'destroyed'",
    ),
    (
        "SELECT 'answer/' || recall || '/' || party AS id, envelope AS answer FROM recall_party
         WHERE answer <> 'destroyed' AND envelope IS NOT NULL",
        "UPDATE recall_party SET envelope = NULL WHERE answer <> 'destroyed'",
    ),
];

/// What a reason belongs to. Statements that join `recall_reason` write the same ids.
#[derive(Debug, Clone, Copy)]
pub(super) enum ReasonOf {
    /// The decision to retain the copy of this record.
    Hold(RecordId),
    /// This member's answer to this recall.
    Reply(RecordId),
    /// A party's answer to this recall.
    Answer(RecordId, MemberId),
}

impl ReasonOf {
    fn id(self) -> String {
        match self {
            Self::Hold(record) => format!("hold/{record}"),
            Self::Reply(recall) => format!("reply/{recall}"),
            Self::Answer(recall, party) => format!("answer/{recall}/{party}"),
        }
    }

    /// Replaces the reason, or deletes it.
    pub(super) async fn set(
        self,
        connection: &mut Connection,
        sealer: &Sealer,
        reason: Option<&[u8]>,
    ) -> Result<(), StoreError> {
        query("DELETE FROM recall_reason WHERE id = $1").bind(self.id()).execute(&mut *connection).await?;
        match reason {
            Some(reason) => insert(connection, sealer, self.id(), reason).await,
            None => Ok(()),
        }
    }
}

async fn insert(connection: &mut Connection, sealer: &Sealer, id: String, reason: &[u8]) -> Result<(), StoreError> {
    let (key, wrapped) = sealer.new_key(&id)?;
    let insert = query("INSERT INTO recall_reason (id, seal_key, reason) VALUES ($1, $2, $3)");
    insert.bind(id).bind(wrapped).bind(key.seal(REASON, reason)?).execute(connection).await.map(drop)
}

/// The reason in a row that has the columns of `recall_reason` and `record`. `None` if there is none or it is damaged.
pub(super) fn open(row: &Row, sealer: &Sealer) -> Result<Option<Vec<u8>>, StoreError> {
    let Some(id) = columns::text_if_any(row, "id")? else { return Ok(None) };
    let key = sealer.key(&id, &columns::bytes(row, "seal_key")?);
    let opened = key.and_then(|key| key.open(REASON, &columns::bytes(row, REASON)?));
    sealer.unless_damaged(columns::text(row, "record")?, opened)
}

/// Completes migration 20, which cannot encrypt.
pub(crate) async fn seal_earlier(database: &Database, sealer: &Sealer) -> Result<(), StoreError> {
    for (select, remove) in IN_THE_CLEAR {
        let rows = query(select).fetch_all(&mut database.writer().await?).await?;
        let reasons = rows.iter().map(in_the_clear).collect::<Result<Vec<_>, _>>()?;
        if reasons.is_empty() {
            continue;
        }
        let sealer = sealer.clone();
        let written = database.write(move |connection| {
            Box::pin(async move {
                for (id, reason) in reasons {
                    insert(connection, &sealer, id, &reason).await?;
                }
                connection.note_erasure();
                query(remove).execute(connection).await.map(drop)
            })
        });
        written.await?;
    }
    Ok(())
}

fn in_the_clear(row: &Row) -> Result<(String, Vec<u8>), StoreError> {
    let id = columns::text(row, "id")?;
    let reason = match id.starts_with("hold/") {
        true => columns::text(row, "because")?.into_bytes(),
        false => columns::bytes(row, "answer")?,
    };
    Ok((id, reason))
}
