//! What outlasts a copy: its version if it must be retained, and the consent to use it in proceedings.

use comity_core::records::document::{IntendedUse, Purpose};
use comity_core::sharing::view::{Change, ItemDocument, PageItem, ViewName};
use comity_core::{Marking, RecordId, Timestamp};

use super::item::{discover_of, open_item, seal_item};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{Value, insert_rows, query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings;

const PURPOSE: &str = "purpose";

/// A consent to use a partner's record in proceedings, under which this member once had a copy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FormerConsent {
    pub record: RecordId,
    /// That of the copy.
    pub marking: Marking,
    /// When the copy arrived.
    pub since: Timestamp,
    /// The court and the case, as the originator wrote them.
    pub purpose: String,
}

/// Keeps those of these copies that must be retained, before newer ones take their rows.
///
/// INVARIANT: while a copy must be retained, nothing that its originator sends destroys a version or a view of it.
pub(super) async fn keep_retained(
    connection: &mut Connection,
    sealer: &Sealer,
    records: &[String],
) -> Result<(), StoreError> {
    let select = "SELECT c.*, p.envelope, COALESCE(c.arrived_at, p.received_at) AS since
        FROM copy c JOIN copy_hold h ON h.record = c.record
        JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page WHERE c.record IN ";
    let mut rows = Vec::new();
    for row in select_in(connection, select, None, records, "").await? {
        let record = columns::text(&row, "record")?;
        let Some((item, sealed)) = sealer.unless_damaged(&record, open_item(&row, sealer))? else { continue };
        let Some(discover) = discover_of(&item)? else { continue };
        let id = format!("{record}/{}/{}", discover.version, view_of(&item));
        let (wrapped, item) = seal_item(sealer, &id, &sealed)?;
        rows.push([
            Value::from(id),
            record.into(),
            discover.version.to_string().into(),
            markings::intern(connection, &discover.marking).await?.into(),
            row.get::<i64>("since")?.into(),
            columns::bytes(&row, "envelope")?.into(),
            row.get::<i64>("leaf_index")?.into(),
            columns::bytes(&row, "path")?.into(),
            wrapped.into(),
            item.into(),
        ]);
    }
    let insert = "INSERT INTO copy_retained
        (id, record, version, marking, arrived_at, envelope, leaf_index, path, seal_key, item)";
    insert_rows(connection, insert, " ON CONFLICT (id) DO NOTHING", rows).await
}

/// None while the originator has not confirmed its copies after a restore: it may have recalled the record.
pub(super) async fn closed_documents(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<Vec<ItemDocument>, StoreError> {
    // The key of a replaced copy belongs to the id of its row.
    let select = query(
        "SELECT * FROM (SELECT k.id AS record, k.seal_key, k.item FROM copy_retained k WHERE k.record = $1
         UNION ALL SELECT record, seal_key, item FROM copy WHERE record = $1 AND retained = 1) AS closed
         WHERE NOT EXISTS (SELECT 1 FROM copy_unconfirmed WHERE origin = $2)",
    );
    let mut closed = Vec::new();
    for row in select.bind(record.to_string()).bind(record.originator().to_string()).fetch_all(connection).await? {
        if let Some((item, _)) = sealer.unless_damaged(record, open_item(&row, sealer))?
            && let Change::Upsert(documents) = item.change
        {
            closed.extend(documents);
        }
    }
    Ok(closed)
}

fn view_of(item: &PageItem) -> &'static str {
    let documents = match &item.change {
        Change::Upsert(documents) => documents.as_slice(),
        Change::Retract => &[],
    };
    documents.iter().rev().find_map(|document| document.view.level()).unwrap_or(ViewName::Discover.as_str())
}

/// Keeps the consents of these copies, so that people can be asked to tell the court.
///
/// INVARIANT: every transaction that replaces, closes or deletes an open copy calls this first.
pub(crate) async fn keep_consents(
    connection: &mut Connection,
    sealer: &Sealer,
    records: &[String],
) -> Result<(), StoreError> {
    let select = "SELECT c.record, c.number, c.seal_key, c.item, COALESCE(c.arrived_at, p.received_at) AS since
        FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
        WHERE c.retained = 0 AND c.record IN ";
    let mut rows = Vec::new();
    for row in select_in(connection, select, None, records, "").await? {
        // A damaged copy is replaced like any other.
        let Ok((item, _)) = open_item(&row, sealer) else { continue };
        let Ok(Some(discover)) = discover_of(&item) else { continue };
        let purpose = discover.terms.and_then(|terms| terms.purpose).map(|text| Purpose::from_text(&text));
        let Some(Purpose { intended_use: Some(IntendedUse::Proceedings), text }) = purpose else { continue };
        let id = format!("{}/{}", item.record, item.number);
        let (key, wrapped) = sealer.new_key(&id)?;
        rows.push([
            Value::from(id),
            item.record.to_string().into(),
            markings::intern(connection, &discover.marking).await?.into(),
            row.get::<i64>("since")?.into(),
            wrapped.into(),
            key.seal(PURPOSE, text.as_bytes())?.into(),
        ]);
    }
    let insert = "INSERT INTO copy_consent (id, record, marking, arrived_at, seal_key, purpose)";
    insert_rows(connection, insert, " ON CONFLICT (id) DO NOTHING", rows).await
}

/// All of them, the oldest first. Those of copies that are hidden after a restore are left out: these may come back.
pub(super) async fn consents(connection: &mut Connection, sealer: &Sealer) -> Result<Vec<FormerConsent>, StoreError> {
    let select = query(
        "SELECT k.id, k.record, k.arrived_at, k.seal_key, k.purpose, m.text
         FROM copy_consent k JOIN marking m ON m.id = k.marking
         WHERE NOT EXISTS (SELECT 1 FROM copy c JOIN copy_unconfirmed u ON u.origin = c.origin
                           WHERE c.record = k.record AND c.retained = 0)
         ORDER BY k.arrived_at, k.id",
    );
    let mut consents = Vec::new();
    for row in select.fetch_all(connection).await? {
        let record: RecordId = columns::parse_column(&row, "record")?;
        let key = sealer.key(&columns::text(&row, "id")?, &columns::bytes(&row, "seal_key")?);
        let purpose = key.and_then(|key| key.open(PURPOSE, &columns::bytes(&row, PURPOSE)?));
        // The task stays if the name of the court is damaged.
        let purpose = sealer.unless_damaged(record, purpose)?.unwrap_or_default();
        consents.push(FormerConsent {
            record,
            marking: markings::read(&row)?,
            since: columns::instant(&row, "arrived_at")?,
            purpose: String::from_utf8_lossy(&purpose).into_owned(),
        });
    }
    Ok(consents)
}
