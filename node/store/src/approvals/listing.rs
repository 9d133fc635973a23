//! Lists approvals page by page, the newest first.

use comity_core::Timestamp;
use comity_core::approvals::approval::ApprovalKind;

use super::{Approval, ApprovalState, Approvals, read};
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::columns::PAGE_MAX_ROWS;
use crate::database::page::Page;
use crate::error::StoreError;

impl Approvals {
    /// Approvals, newest first, from below position `before` on: those in one state, or all. Expired ones are listed as `pending`.
    #[boxed]
    pub async fn list(
        &self,
        state: Option<ApprovalState>,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<Approval>, StoreError> {
        let select = "SELECT * FROM approval WHERE position < $1 AND ($3 = '' OR state = $3)
                      ORDER BY position DESC LIMIT $2";
        self.fill(Page::new(before, limit), select, state.map_or("", ApprovalState::as_str)).await
    }

    /// As [`Self::list`], for those that run or may still be approved. Expired ones stay pending for ever, and are
    /// not read unless they have an outcome, as a batch that was begun has.
    #[boxed]
    pub async fn undecided(
        &self,
        at: Timestamp,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<Approval>, StoreError> {
        let select = "SELECT * FROM approval WHERE position < $1 AND state IN ('pending', 'running')
                      AND (state = 'running' OR expires_at > CAST($3 AS BIGINT) OR outcome IS NOT NULL)
                      ORDER BY position DESC LIMIT $2";
        self.fill(Page::new(before, limit), select, &at.as_micros().to_string()).await
    }

    /// All that run or have not expired, the newest first.
    #[boxed]
    pub async fn all_undecided(&self, at: Timestamp) -> Result<Vec<Approval>, StoreError> {
        let mut all: Vec<Approval> = Vec::new();
        loop {
            let page = self.undecided(at, all.last().map(|last| last.position), PAGE_MAX_ROWS).await?;
            let is_last = page.len() < PAGE_MAX_ROWS;
            all.extend(page);
            if is_last {
                all.retain(|approval| approval.state == ApprovalState::Running || !approval.has_expired(at));
                return Ok(all);
            }
        }
    }

    /// The newest approvals about a resource that run or are pending. Expired ones are among them.
    #[boxed]
    pub async fn undecided_about(&self, resource: &str, limit: usize) -> Result<Vec<Approval>, StoreError> {
        let select = "SELECT * FROM approval WHERE position < $1 AND state IN ('pending', 'running') AND resource = $3
                      ORDER BY position DESC LIMIT $2";
        self.fill(Page::new(None, limit), select, resource).await
    }

    /// As [`Self::list`], for the approvals of one kind that were carried out.
    #[boxed]
    pub async fn done(
        &self,
        kind: ApprovalKind,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<Approval>, StoreError> {
        let select = "SELECT * FROM approval WHERE position < $1 AND kind = $3 AND state = 'done'
                      ORDER BY position DESC LIMIT $2";
        self.fill(Page::new(before, limit), select, kind.as_str()).await
    }

    /// Leaves out what is damaged.
    async fn fill(
        &self,
        mut page: Page<Approval>,
        select: &'static str,
        filter: &str,
    ) -> Result<Vec<Approval>, StoreError> {
        let mut connection = self.database.read().await?;
        while let Some(rows) = page.next_rows(&mut connection, select, filter).await? {
            for row in &rows {
                page.found.extend(self.sealer.unless_damaged(columns::text(row, "id")?, read(row, &self.sealer))?);
            }
        }
        Ok(page.found)
    }
}
