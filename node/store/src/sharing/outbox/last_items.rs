//! The last item about each record that was numbered for a party.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::handle::Outbox;
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{Row, select_in};
use crate::error::StoreError;

/// The last item about a record, if that gave the party a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastItem {
    pub number: u64,
    pub version: VersionId,
    pub level: ReleaseLevel,
    /// SHA-256 of its links and terms. `None` if it has neither.
    pub shown: Option<Hex32>,
    /// When its share or a rule of its policy ends.
    pub until: Option<Timestamp>,
    pub is_refused: bool,
    /// After a loss of this store, the party has not yet said whether it has it.
    pub is_unconfirmed: bool,
    /// It is sent as a retraction now, but the party may have stored it before.
    pub is_retracted: bool,
}

/// The expression `party || ''` makes both databases search by record. After a loss, the items that the party has
/// reported became sure again, so it has none of the others. A refused item is unsure once it is offered again.
const LAST_ITEMS: &str = "SELECT i.record, i.number, i.shown, i.ends_at, i.unsure, i.refused, i.level AS sent_level,
        COALESCE(i.version, i.replaced_version) AS version, COALESCE(i.level, i.replaced_level) AS level
    FROM outbox_item i LEFT JOIN outbox_taken_up t ON t.party = i.party AND t.answered_at IS NOT NULL
    WHERE i.party || '' = $1 AND COALESCE(i.level, i.replaced_level) IS NOT NULL
    AND (i.unsure = 0 OR (i.refused = 0 AND i.number > COALESCE(t.number, 0)))
    AND NOT EXISTS (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
    AND i.record IN ";

impl Outbox {
    /// Leaves out the records of which the party has nothing once it has every numbered item.
    #[boxed]
    pub async fn last_items(
        &self,
        party: MemberId,
        records: &BTreeSet<RecordId>,
    ) -> Result<BTreeMap<RecordId, LastItem>, StoreError> {
        if records.is_empty() {
            return Ok(BTreeMap::new());
        }
        let keys = Vec::from_iter(records.iter().map(RecordId::to_string));
        let mut connection = self.database.read().await?;
        let rows = select_in(&mut connection, LAST_ITEMS, Some(party.as_str().into()), &keys, "").await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "record")?, last_item(row)?))).collect()
    }
}

fn last_item(row: &Row) -> Result<LastItem, StoreError> {
    Ok(LastItem {
        number: columns::count(row, "number")?,
        version: columns::parse_column(row, "version")?,
        level: columns::action(&columns::text(row, "level")?, "level")?,
        shown: columns::digest_if_any(row, "shown")?,
        until: columns::instant_if_any(row, "ends_at")?,
        is_refused: columns::count(row, "refused")? > 0,
        is_unconfirmed: columns::count(row, "unsure")? > 0,
        is_retracted: columns::text_if_any(row, "sent_level")?.is_none(),
    })
}
