//! Finds the decisions on shares that people have made since an approval was requested.

use std::collections::BTreeSet;

use comity_core::sharing::share_row;
use comity_core::{MemberId, RecordId};

use super::types::{NewShare, RecordError};
use crate::database::Connection;
use crate::database::columns::sql_int;
use crate::database::sql::select_in;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::shares::Pair;
use crate::sharing::shares::table::{Rows, pair_of};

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
    // Nearly always nobody has decided anything since, and then no row is read.
    let keys: Vec<String> = share.records.iter().map(|(record, _)| record.to_string()).collect();
    let select = "SELECT record, party FROM share WHERE record IN ";
    let since = Some(sql_int(approval).into());
    let decided = select_in(connection, select, since, &keys, " AND newest_approval >= $1").await?;
    let decided: BTreeSet<Pair> = decided.iter().map(pair_of).collect::<Result<_, _>>()?;
    let pairs: Vec<Pair> = share.pairs().into_iter().filter(|pair| decided.contains(pair)).collect();
    let rows = Rows::read(connection, sealer, pairs.iter().copied()).await?;
    let later = |pair| Some(LaterDecision::of(pair, rows.get(pair).later_decision(&share.terms, approval)?));
    Ok(pairs.into_iter().filter_map(later).collect())
}
