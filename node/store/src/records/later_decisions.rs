//! Finds the decisions on shares that people have made since an approval was requested.

use comity_core::sharing::share_row;
use comity_core::{MemberId, RecordId};

use super::types::{NewShare, RecordError};
use crate::database::Connection;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::shares::Pair;
use crate::sharing::shares::table::Rows;

/// A decision that an earlier request must not undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LaterDecision {
    pub record: RecordId,
    pub party: MemberId,
    pub kind: share_row::LaterDecision,
}

impl LaterDecision {
    pub(super) const fn of((record, party): Pair, kind: share_row::LaterDecision) -> Self {
        Self { record, party, kind }
    }
}

impl From<LaterDecision> for RecordError {
    fn from(LaterDecision { record, party, kind }: LaterDecision) -> Self {
        match kind {
            share_row::LaterDecision::TakenBack => Self::TakenBackSince { id: record, party },
            share_row::LaterDecision::OtherTerms => Self::OtherTermsSince { id: record, party },
        }
    }
}

/// What a share would undo, if the approval at position `approval` asks for it.
pub(super) async fn find(
    connection: &mut Connection,
    sealer: &Sealer,
    share: &NewShare,
    approval: u64,
) -> Result<Vec<LaterDecision>, StoreError> {
    let pairs = share.pairs();
    let rows = Rows::read(connection, sealer, pairs.iter().copied()).await?;
    let later = |pair| Some(LaterDecision::of(pair, rows.get(pair).later_decision(&share.terms, approval)?));
    Ok(pairs.into_iter().filter_map(later).collect())
}
