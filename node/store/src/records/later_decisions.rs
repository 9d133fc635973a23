//! Finds the decisions on shares that people have made since an approval was requested.

use comity_core::{MemberId, RecordId, Timestamp};

use super::types::{RecordError, StoredShare};
use crate::columns;
use crate::database::Connection;
use crate::error::StoreError;
use crate::sql::{Row, select_in};

const TAKEN_BACK: &str = "SELECT record, newest_approval FROM share_taken_back WHERE party = $1 AND record IN ";
const SHARED: &str =
    "SELECT record, newest_approval, ends_at, onward FROM record_share WHERE party = $1 AND record IN ";

/// A decision that an earlier request must not undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LaterDecision {
    pub record: RecordId,
    pub party: MemberId,
    /// Otherwise the party has got the record on other terms.
    pub is_taken_back: bool,
}

impl From<LaterDecision> for RecordError {
    fn from(LaterDecision { record, party, is_taken_back }: LaterDecision) -> Self {
        match is_taken_back {
            true => Self::TakenBackSince { id: record, party },
            false => Self::OtherTermsSince { id: record, party },
        }
    }
}

/// What sharing these records with a party would undo, if the approval at position `approval` asks for it. The same
/// terms undo nothing, so a share can be stored again after a crash.
pub(super) async fn find(
    connection: &mut Connection,
    records: &[RecordId],
    party: MemberId,
    terms: &StoredShare,
    approval: u64,
) -> Result<Vec<LaterDecision>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let asked = (terms.until.map(Timestamp::as_micros), terms.onward.as_ref().map(|it| it.grant.to_string()));
    let mut found = Vec::new();
    for (select, is_taken_back) in [(TAKEN_BACK, true), (SHARED, false)] {
        for row in select_in(connection, select, Some(party.as_str().into()), &keys, "").await? {
            let is_later = columns::count(&row, "newest_approval")? >= approval;
            if is_later && (is_taken_back || terms_of(&row)? != asked) {
                found.push(LaterDecision { record: columns::parsed(&row, "record")?, party, is_taken_back });
            }
        }
    }
    Ok(found)
}

/// The end of a share, and the id of its grant.
fn terms_of(row: &Row) -> Result<(Option<i64>, Option<String>), StoreError> {
    Ok((row.get("ends_at")?, row.get("onward")?))
}
