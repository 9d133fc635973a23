//! The own proposals that are neither tabled, withdrawn nor recalled. Reading them decrypts nothing.
//!
//! Each statement repeats the condition of the index `record_untabled`, so that the database reads only that index.

use std::ops::RangeInclusive;

use comity_core::{Marking, RecordId, SpiffeId, Timestamp};

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{Builder, Row, query};
use crate::error::StoreError;
use crate::records::Records;
use crate::records::markings;
use crate::records::types::RecordState;

/// The most ids in one SQL statement.
const IDS_PER_STATEMENT: usize = 500;

/// The untabled proposals that have one author, marking and state.
#[derive(Debug, Clone)]
pub struct UntabledGroup {
    pub author: SpiffeId,
    pub marking: Marking,
    pub state: RecordState,
    pub count: usize,
    /// When the oldest and the newest of their present versions were written.
    pub written: RangeInclusive<Timestamp>,
    marking_id: i64,
}

/// A proposal, and the time at which its present version was written.
pub type UntabledProposal = (RecordId, Timestamp);

impl Records {
    #[boxed]
    pub async fn untabled_groups(&self) -> Result<Vec<UntabledGroup>, StoreError> {
        let select = query(
            "SELECT g.marking, g.author, g.state, g.n, g.oldest, g.newest, m.text FROM (
                 SELECT marking, author, state, COUNT(*) AS n, MIN(written_at) AS oldest, MAX(written_at) AS newest
                 FROM record
                 WHERE kind || '' = 'proposal' AND state IN ('draft', 'shared')
                   AND recalled_at IS NULL AND LENGTH(seal_key) > 0
                 GROUP BY marking, author, state
             ) g JOIN marking m ON m.id = g.marking",
        );
        select.fetch_all(&mut self.database.read().await?).await?.iter().map(read_group).collect()
    }

    /// The proposals of a group with the lowest ids.
    #[boxed]
    pub async fn first_untabled(
        &self,
        group: &UntabledGroup,
        limit: usize,
    ) -> Result<Vec<UntabledProposal>, StoreError> {
        let mut select = select_of(group);
        select.push(" ORDER BY id LIMIT ").push_bind(i64::try_from(limit).unwrap_or(i64::MAX));
        select.build().fetch_all(&mut self.database.read().await?).await?.iter().map(read).collect()
    }

    /// Selects those of these proposals that are in the group.
    #[boxed]
    pub async fn untabled_among(
        &self,
        group: &UntabledGroup,
        ids: &[RecordId],
    ) -> Result<Vec<UntabledProposal>, StoreError> {
        let mut connection = self.database.read().await?;
        let mut rows = Vec::new();
        for ids in ids.chunks(IDS_PER_STATEMENT) {
            let mut select = select_of(group);
            select.push(" AND id IN ").push_list(ids.iter().map(|id| id.to_string().into()));
            rows.extend(select.build().fetch_all(&mut connection).await?);
        }
        rows.iter().map(read).collect()
    }
}

fn select_of(group: &UntabledGroup) -> Builder {
    let mut select = Builder::new(
        "SELECT id, written_at FROM record
         WHERE kind || '' = 'proposal' AND state IN ('draft', 'shared')
           AND recalled_at IS NULL AND LENGTH(seal_key) > 0",
    );
    select.push(" AND marking = ").push_bind(group.marking_id);
    select.push(" AND author = ").push_bind(group.author.to_string());
    select.push(" AND state = ").push_bind(group.state.as_str());
    select
}

fn read_group(row: &Row) -> Result<UntabledGroup, StoreError> {
    Ok(UntabledGroup {
        author: columns::parse_column(row, "author")?,
        marking: markings::read(row)?,
        state: columns::parse_column(row, "state")?,
        count: usize::try_from(columns::count(row, "n")?).unwrap_or(usize::MAX),
        written: columns::instant(row, "oldest")?..=columns::instant(row, "newest")?,
        marking_id: row.get("marking")?,
    })
}

fn read(row: &Row) -> Result<UntabledProposal, StoreError> {
    Ok((columns::parse_column(row, "id")?, columns::instant(row, "written_at")?))
}
