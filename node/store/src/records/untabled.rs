//! The own proposals that are neither tabled, withdrawn nor recalled. Reading them decrypts nothing.

use comity_core::{Marking, RecordId, RecordKind, SpiffeId, Timestamp};

use crate::boxed::boxed;
use crate::error::StoreError;
use crate::records::Records;
use crate::records::types::RecordState;
use crate::sql::{Row, query};
use crate::{columns, markings};

/// The untabled proposals that have one author, marking and state.
#[derive(Debug, Clone)]
pub struct UntabledProposals {
    pub author: SpiffeId,
    pub marking: Marking,
    pub state: RecordState,
    /// Each with the time at which its present version was written.
    pub proposals: Vec<(RecordId, Timestamp)>,
}

impl Records {
    /// Every start page reads them all. The database joins them, because a row for each takes several times as long.
    #[boxed]
    pub async fn untabled_proposals(&self) -> Result<Vec<UntabledProposals>, StoreError> {
        let select = query(
            "SELECT g.author, g.state, g.proposals, m.text FROM (
                 SELECT marking, author, state, string_agg(id || ' ' || written_at, ',') AS proposals FROM record
                 WHERE kind = $1 AND state IN ('draft', 'shared') AND recalled_at IS NULL AND LENGTH(seal_key) > 0
                 GROUP BY marking, author, state
             ) g JOIN marking m ON m.id = g.marking",
        );
        let rows = select.bind(RecordKind::Proposal.as_str()).fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(read).collect()
    }
}

fn read(row: &Row) -> Result<UntabledProposals, StoreError> {
    let proposals: Option<_> = columns::text(row, "proposals")?.split(',').map(id_and_time).collect();
    Ok(UntabledProposals {
        author: columns::parsed(row, "author")?,
        marking: markings::read(row)?,
        state: columns::parsed(row, "state")?,
        proposals: proposals.ok_or(StoreError::Corrupt { column: "id" })?,
    })
}

fn id_and_time(text: &str) -> Option<(RecordId, Timestamp)> {
    let (id, micros) = text.split_once(' ')?;
    Some((id.parse().ok()?, Timestamp::from_micros(micros.parse().ok()?)?))
}
