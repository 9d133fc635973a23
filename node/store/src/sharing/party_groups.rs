//! This member's groups of partners, and which policy was applied to each.

use std::collections::BTreeSet;

use comity_core::MemberId;
use comity_core::members::party_group::GroupName;
use comity_core::values::canonical::Hex32;

use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct PartyGroups {
    database: Database,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredGroup {
    pub name: GroupName,
    /// Empty for `@all`.
    pub members: BTreeSet<MemberId>,
    /// The policy that was last applied to the group.
    pub policy_sha256: Option<Hex32>,
    /// The parties that got that policy, or were decided not to get it.
    pub decided: BTreeSet<MemberId>,
}

impl StoredGroup {
    /// A group without members and without a policy.
    pub fn new(name: GroupName) -> Self {
        Self { name, members: BTreeSet::new(), policy_sha256: None, decided: BTreeSet::new() }
    }
}

impl PartyGroups {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// All groups. `@all` is among them once a policy was applied to it.
    #[boxed]
    pub async fn all(&self) -> Result<Vec<StoredGroup>, StoreError> {
        let rows = query("SELECT * FROM party_group ORDER BY name LIMIT $1")
            .bind(sql_limit(usize::MAX))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter().map(read).collect()
    }

    /// Creates a group, or replaces it.
    #[boxed]
    pub async fn set(&self, group: StoredGroup) -> Result<(), StoreError> {
        self.database.write(move |connection| Box::pin(write(connection, group))).await
    }

    /// Whether there was such a group.
    #[boxed]
    pub async fn delete(&self, name: GroupName) -> Result<bool, StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let delete = query("DELETE FROM party_group WHERE name = $1").bind(name.as_str());
                    Ok::<_, StoreError>(delete.execute(connection).await? > 0)
                })
            })
            .await
    }
}

pub(crate) async fn write(connection: &mut Connection, group: StoredGroup) -> Result<(), StoreError> {
    let list = |codes: &BTreeSet<MemberId>| codes.iter().map(MemberId::as_str).collect::<Vec<_>>().join(",");
    query(
        "INSERT INTO party_group (name, members, policy_sha256, decided) VALUES ($1, $2, $3, $4)
         ON CONFLICT (name) DO UPDATE
         SET members = excluded.members, policy_sha256 = excluded.policy_sha256, decided = excluded.decided",
    )
    .bind(group.name.as_str())
    .bind(list(&group.members))
    .bind(group.policy_sha256.map(|digest| digest.0.to_vec()))
    .bind(list(&group.decided))
    .execute(connection)
    .await?;
    Ok(())
}

fn read(row: &Row) -> Result<StoredGroup, StoreError> {
    Ok(StoredGroup {
        name: columns::parse_column(row, "name")?,
        members: codes(row, "members")?,
        policy_sha256: columns::digest_if_any(row, "policy_sha256")?,
        decided: codes(row, "decided")?,
    })
}

fn codes(row: &Row, column: &'static str) -> Result<BTreeSet<MemberId>, StoreError> {
    let list = columns::text(row, column)?;
    list.split_terminator(',').map(|code| code.parse().map_err(|_| StoreError::Corrupt { column })).collect()
}
