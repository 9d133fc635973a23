//! The policies for partners: every version that two people put into force.

use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, SpiffeId, Timestamp, sha256};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query, select_in};
use crate::database::{Connection, Database};
use crate::error::StoreError;
use crate::sharing::outbox::queue;
use crate::sharing::party_groups::{self, StoredGroup};

#[derive(Debug, Clone)]
pub struct Policies {
    database: Database,
}

/// A policy that was checked and approved.
#[derive(Debug, Clone)]
pub struct NewPolicy {
    pub party: MemberId,
    pub text: String,
    pub author: SpiffeId,
    /// The person who approved it.
    pub approver: SpiffeId,
    pub at: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyVersion {
    pub party: MemberId,
    /// 1 for the partner's first policy.
    pub ordinal: u64,
    pub text: String,
    pub sha256: Hex32,
    pub author: SpiffeId,
    /// The person who approved it.
    pub approver: SpiffeId,
    pub at: Timestamp,
}

impl Policies {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// Puts a policy into force. The same transaction queues every record that the partner has or could get. The same text by the same
    /// two people is no new version.
    ///
    /// A caller that keeps policies in memory must replace them before it decides on anything else.
    #[boxed]
    pub async fn apply(&self, new: NewPolicy) -> Result<PolicyVersion, StoreError> {
        let applied = self.database.write(move |connection| Box::pin(insert(connection, new))).await?;
        self.database.notify_queued();
        Ok(applied)
    }

    /// Like [`Self::apply`] for each policy, and stores the groups whose policy this changes.
    ///
    /// INVARIANT: all of it is stored, or nothing.
    #[boxed]
    pub async fn apply_all(
        &self,
        new: Vec<NewPolicy>,
        groups: Vec<StoredGroup>,
    ) -> Result<Vec<PolicyVersion>, StoreError> {
        let applied = self
            .database
            .write(move |connection| {
                Box::pin(async move {
                    let mut applied = Vec::with_capacity(new.len());
                    for policy in new {
                        applied.push(insert(connection, policy).await?);
                    }
                    for group in groups {
                        party_groups::write(connection, group).await?;
                    }
                    Ok::<_, StoreError>(applied)
                })
            })
            .await?;
        self.database.notify_queued();
        Ok(applied)
    }

    /// The parties whose policies nobody has applied or confirmed since a loss was declared, or since their
    /// expulsion. This member's own code stands for its table of people.
    #[boxed]
    pub async fn unconfirmed(&self) -> Result<Vec<MemberId>, StoreError> {
        let select = query("SELECT party FROM policy_unconfirmed ORDER BY party");
        select
            .fetch_all(&mut self.database.read().await?)
            .await?
            .iter()
            .map(|row| columns::parse_column(row, "party"))
            .collect()
    }

    /// Takes parties out of [`Self::unconfirmed`].
    #[boxed]
    pub async fn confirm(&self, parties: &[MemberId]) -> Result<(), StoreError> {
        let keys = Vec::from_iter(parties.iter().map(MemberId::to_string));
        let delete = "DELETE FROM policy_unconfirmed WHERE party IN ";
        self.database
            .write(move |c| Box::pin(async move { select_in(c, delete, None, &keys, "").await.map(drop) }))
            .await
    }

    /// The text with this digest, if it ever was in force for anybody.
    #[boxed]
    pub async fn text(&self, sha256: Hex32) -> Result<Option<String>, StoreError> {
        let row = query("SELECT text FROM policy_version WHERE sha256 = $1 LIMIT 1")
            .bind(sha256.0.to_vec())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map(|row| columns::text(&row, "text")).transpose()
    }

    /// The policy in force for a partner.
    #[boxed]
    pub async fn current(&self, party: MemberId) -> Result<Option<PolicyVersion>, StoreError> {
        let row = query("SELECT * FROM policy_version WHERE party = $1 ORDER BY ordinal DESC LIMIT 1")
            .bind(party.as_str())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map(|row| read(&row)).transpose()
    }

    /// The policies in force, by partner.
    #[boxed]
    pub async fn all_current(&self) -> Result<Vec<PolicyVersion>, StoreError> {
        let rows = query(
            "SELECT * FROM policy_version v WHERE ordinal =
             (SELECT MAX(ordinal) FROM policy_version l WHERE l.party = v.party) ORDER BY party LIMIT $1",
        )
        .bind(sql_limit(usize::MAX))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(read).collect()
    }

    /// Every policy that was ever in force for a partner, newest first, from below `before` on.
    #[boxed]
    pub async fn history(
        &self,
        party: MemberId,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<PolicyVersion>, StoreError> {
        let rows =
            query("SELECT * FROM policy_version WHERE party = $1 AND ordinal < $2 ORDER BY ordinal DESC LIMIT $3")
                .bind(party.as_str())
                .bind(before.map_or(i64::MAX, sql_int))
                .bind(sql_limit(limit))
                .fetch_all(&mut self.database.read().await?)
                .await?;
        rows.iter().map(read).collect()
    }
}

/// Marks all policies as unconfirmed. So is a missing table of people, because a later one may have been narrower.
pub(crate) async fn unconfirm_all(connection: &mut Connection) -> Result<(), StoreError> {
    let insert = "INSERT INTO policy_unconfirmed (party) SELECT party FROM policy_version
                  UNION SELECT member FROM store_identity EXCEPT SELECT party FROM policy_unconfirmed";
    query(insert).execute(connection).await.map(drop)
}

/// Marks a party's policy as unconfirmed, if it has one.
pub(crate) async fn unconfirm(connection: &mut Connection, party: MemberId) -> Result<(), StoreError> {
    let insert = "INSERT INTO policy_unconfirmed (party) SELECT party FROM policy_version WHERE party = $1
                  EXCEPT SELECT party FROM policy_unconfirmed";
    query(insert).bind(party.as_str()).execute(connection).await.map(drop)
}

async fn insert(connection: &mut Connection, new: NewPolicy) -> Result<PolicyVersion, StoreError> {
    let row = query("SELECT * FROM policy_version WHERE party = $1 ORDER BY ordinal DESC LIMIT 1")
        .bind(new.party.as_str())
        .fetch_optional(&mut *connection)
        .await?;
    let current = row.map(|row| read(&row)).transpose()?;
    if let Some(current) = &current
        && (&current.text, &current.author, &current.approver) == (&new.text, &new.author, &new.approver)
    {
        return Ok(current.clone());
    }
    let NewPolicy { party, text, author, approver, at } = new;
    let ordinal = current.map_or(0, |current| current.ordinal) + 1;
    let sha256 = Hex32(sha256(text.as_bytes()));
    let applied = PolicyVersion { party, ordinal, text, sha256, author, approver, at };
    query(
        "INSERT INTO policy_version (party, ordinal, text, sha256, author, approver, at)
                         VALUES ($1, $2, $3, $4, $5, $6, $7)",
    )
    .bind(applied.party.as_str())
    .bind(sql_int(applied.ordinal))
    .bind(applied.text.clone())
    .bind(applied.sha256.0.to_vec())
    .bind(applied.author.to_string())
    .bind(applied.approver.to_string())
    .bind(applied.at.as_micros())
    .execute(&mut *connection)
    .await?;
    // INVARIANT: a new policy and the queued decisions that it changes are stored together.
    queue::enqueue_everything(connection, applied.party).await?;
    Ok(applied)
}

fn read(row: &Row) -> Result<PolicyVersion, StoreError> {
    Ok(PolicyVersion {
        party: columns::parse_column(row, "party")?,
        ordinal: columns::count(row, "ordinal")?,
        text: columns::text(row, "text")?,
        sha256: columns::digest(row, "sha256")?,
        author: columns::parse_column(row, "author")?,
        approver: columns::parse_column(row, "approver")?,
        at: columns::instant(row, "at")?,
    })
}
