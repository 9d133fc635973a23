//! Reads the data for decisions, for many records at a time.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::LinkTarget;
use comity_core::sharing::share_row::ShareRow;
use comity_core::{MemberId, RecordId};

use crate::database::Connection;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::{Row, query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::known_markings::KnownMarkings;
use crate::records::rows::VIEWS;
use crate::sharing::outbox::types::{DeliveryCandidate, SealedDocuments};
use crate::sharing::shares::{codec, table};

/// Selects the data for a decision about record `r`, which may be shared on the terms `s`. The documents are NULL if they are not needed
/// or larger than 16 KiB. Large ones are read later, one by one, if there is room in the page.
macro_rules! select {
    ($ticket:literal, $views:literal, $from:literal) => {
        concat!(
            "SELECT ",
            $ticket,
            " AS ticket, r.id, r.version, r.written_at, r.marking, r.about, r.state, r.recalled_at, r.seal_key,
                 r.document_version, s.decision, s.ends_at, s.onward, s.purpose,
                 s.reported_version, s.reported_ends_at, s.reported_granted, s.is_ended_by_policy, s.is_extended,
                 (SELECT COUNT(*) FROM record_link l WHERE l.record = r.id) AS links, ",
            $views,
            " AS views FROM ",
            $from
        )
    };
}

/// The records that are queued for a party, in the order of ids, with their documents.
pub(super) async fn pending(
    connection: &mut Connection,
    markings: &KnownMarkings,
    sealer: &Sealer,
    party: MemberId,
    after: Option<RecordId>,
    limit: usize,
) -> Result<Vec<DeliveryCandidate>, StoreError> {
    let rows = query(select!(
        "q.ticket",
        "CASE WHEN LENGTH(v.views) <= 16384 THEN v.views END",
        "outbox_queue q JOIN record r ON r.id = q.record
         LEFT JOIN record_version v ON v.record = r.id AND v.version = r.version
         LEFT JOIN share s ON s.record = q.record AND s.party = q.party
         WHERE q.party = $1 AND q.record > $2 ORDER BY q.record LIMIT $3"
    ))
    .bind(party.as_str())
    .bind(after.map(|record| record.to_string()).unwrap_or_default())
    .bind(sql_limit(limit))
    .fetch_all(&mut *connection)
    .await?;
    let found = read_all(connection, markings, sealer, &rows).await?;
    with_accompanied(connection, markings, sealer, party, found).await
}

/// The given records, whether or not they are queued, with documents if `documents` is set. Missing ones are left out.
pub(super) async fn of(
    connection: &mut Connection,
    markings: &KnownMarkings,
    sealer: &Sealer,
    party: MemberId,
    records: &[RecordId],
    documents: bool,
) -> Result<Vec<DeliveryCandidate>, StoreError> {
    let found = by_ids(connection, markings, sealer, party, records, documents).await?;
    with_accompanied(connection, markings, sealer, party, found).await
}

/// Gives each covering note its proposal in place of its link, which no party is sent.
async fn with_accompanied(
    connection: &mut Connection,
    markings: &KnownMarkings,
    sealer: &Sealer,
    party: MemberId,
    mut found: Vec<DeliveryCandidate>,
) -> Result<Vec<DeliveryCandidate>, StoreError> {
    let proposal_of = |it: &DeliveryCandidate| it.about.filter(|about| it.links == [LinkTarget::Record(*about)]);
    let ids: Vec<RecordId> = found.iter().filter_map(proposal_of).collect();
    if ids.is_empty() {
        return Ok(found);
    }
    let proposals = by_ids(connection, markings, sealer, party, &ids, false).await?;
    let proposals: BTreeMap<RecordId, DeliveryCandidate> = proposals.into_iter().map(|it| (it.record, it)).collect();
    for note in &mut found {
        let Some(proposal) = proposal_of(note) else { continue };
        note.links.clear();
        note.accompanied = proposals.get(&proposal).cloned().map(Box::new);
        // A restore can have lost the proposal.
        note.taken_back |= note.accompanied.is_none();
    }
    Ok(found)
}

async fn by_ids(
    connection: &mut Connection,
    markings: &KnownMarkings,
    sealer: &Sealer,
    party: MemberId,
    records: &[RecordId],
    documents: bool,
) -> Result<Vec<DeliveryCandidate>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let select = match documents {
        true => select!(
            "CAST(0 AS BIGINT)",
            "CASE WHEN LENGTH(v.views) <= 16384 THEN v.views END",
            "record r LEFT JOIN record_version v ON v.record = r.id AND v.version = r.version
             LEFT JOIN share s ON s.record = r.id AND s.party = $1 WHERE r.id IN "
        ),
        false => select!(
            "CAST(0 AS BIGINT)",
            "NULLIF(r.seal_key, r.seal_key)",
            "record r LEFT JOIN share s ON s.record = r.id AND s.party = $1 WHERE r.id IN "
        ),
    };
    let rows = select_in(connection, select, Some(party.as_str().into()), &keys, "").await?;
    read_all(connection, markings, sealer, &rows).await
}

async fn read_all(
    connection: &mut Connection,
    markings: &KnownMarkings,
    sealer: &Sealer,
    rows: &[Row],
) -> Result<Vec<DeliveryCandidate>, StoreError> {
    let mut links = links_of(connection, rows).await?;
    let mut found = Vec::with_capacity(rows.len());
    for row in rows {
        let record: RecordId = columns::parse_column(row, "id")?;
        let marking = markings.get(connection, row.get("marking")?).await?;
        let mut share = None;
        if columns::text_if_any(row, "decision")?.as_deref() == Some(codec::SHARED) {
            // A share whose terms are damaged gives nothing.
            let terms = codec::terms(row, || sealer.key(&record.to_string(), &columns::bytes(row, "seal_key")?));
            share = sealer.unless_damaged(record, terms)?;
        }
        let sealed = match columns::bytes_if_any(row, VIEWS)? {
            Some(views) => Some(SealedDocuments { key: columns::bytes(row, "seal_key")?, views }),
            None => None,
        };
        let recalled = columns::instant_if_any(row, "recalled_at")?.is_some();
        found.push(DeliveryCandidate {
            record,
            ticket: columns::count(row, "ticket")?,
            version: columns::parse_column(row, "version")?,
            written: columns::instant(row, "written_at")?,
            marking,
            about: columns::parsed_if_any(row, "about")?,
            document_version: columns::document_version(row)?,
            taken_back: recalled || columns::text(row, "state")? == "withdrawn",
            share,
            reported: codec::reported_copy(row)?,
            links: links.remove(&record).unwrap_or_default(),
            accompanied: None,
            sealed,
        });
    }
    Ok(found)
}

pub(super) async fn exceptions(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    records: &BTreeSet<RecordId>,
) -> Result<BTreeMap<RecordId, ShareRow>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let select = "SELECT s.*, (SELECT seal_key FROM record r WHERE r.id = s.record) AS seal_key FROM share s
        WHERE (s.is_paused = 1 OR s.decision = 'taken_back' OR s.before_expulsion = 1 OR s.cap_number IS NOT NULL
               OR s.after_annulment IS NOT NULL)
        AND s.party = $1 AND s.record IN ";
    let mut found = BTreeMap::new();
    for row in select_in(connection, select, Some(party.as_str().into()), &keys, "").await? {
        let record = columns::parse_column(&row, "record")?;
        found.insert(record, table::share_row(&row, sealer, record)?);
    }
    Ok(found)
}

/// The links of the selected records.
async fn links_of(
    connection: &mut Connection,
    rows: &[Row],
) -> Result<BTreeMap<RecordId, Vec<LinkTarget>>, StoreError> {
    let mut keys = Vec::new();
    for row in rows {
        if columns::count(row, "links")? > 0 {
            keys.push(columns::text(row, "id")?);
        }
    }
    let select = "SELECT record, target FROM record_link WHERE record IN ";
    let mut links = BTreeMap::<RecordId, Vec<LinkTarget>>::new();
    for row in select_in(connection, select, None, &keys, " ORDER BY record, target").await? {
        links.entry(columns::parse_column(&row, "record")?).or_default().push(columns::parse_column(&row, "target")?);
    }
    Ok(links)
}
