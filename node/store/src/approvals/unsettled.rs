//! Approvals whose commands may commit after their call has ended, or after they were refused.

use comity_core::Timestamp;
use comity_core::approvals::approval::LateEffect;
use comity_core::approvals::outcome::Outcome;

use crate::approvals::items::number;
use crate::approvals::types::{Approval, ApprovalError, ApprovalState};
use crate::approvals::{Approvals, read, require, set_state, state_after};
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

impl Approvals {
    /// The approvals that are pending after an attempt which may have taken effect, and those with a late effect.
    /// Damaged ones are left out.
    #[boxed]
    pub async fn unsettled(&self) -> Result<Vec<Approval>, StoreError> {
        let select = query(
            "SELECT * FROM approval WHERE (state = 'pending' AND outcome IS NOT NULL) OR late_effect IS NOT NULL
             ORDER BY position",
        );
        let mut found = Vec::new();
        for row in select.fetch_all(&mut self.database.read().await?).await? {
            found.extend(self.sealer.unless_damaged(columns::text(&row, "id")?, read(&row, &self.sealer))?);
        }
        Ok(found)
    }

    /// Notes that a submitted action has committed: a pending approval ends with this outcome, and a refused one says
    /// that it has taken effect. Returns whether that is new. An approval that runs is left to whoever carries it out.
    ///
    /// # Errors
    /// There is no such approval, or the database failed.
    #[boxed]
    pub async fn settle(&self, id: &str, outcome: Outcome, at: Timestamp) -> Result<bool, ApprovalError> {
        let id = id.to_owned();
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let found = require(connection, &sealer, &id).await?;
                    let update = if found.state == ApprovalState::Pending {
                        set_state(connection, &sealer, &id, state_after(&outcome), Some(outcome)).await?;
                        query("UPDATE approval SET decided_at = $2 WHERE id = $1").bind(id).bind(at.as_micros())
                    } else if found.late_effect == Some(LateEffect::Possible) {
                        query("UPDATE approval SET late_effect = 'happened' WHERE id = $1").bind(id)
                    } else {
                        return Ok(false);
                    };
                    update.execute(connection).await?;
                    Ok(true)
                })
            })
            .await
    }

    /// The numbers of the items of a batch that have committed after the batch was refused.
    #[boxed]
    pub async fn late_items(&self, id: &str) -> Result<Vec<usize>, StoreError> {
        let select = "SELECT number FROM approval_item WHERE approval = $1 AND is_stopped = 1 AND state = 'done'";
        query(select).bind(id).fetch_all(&mut self.database.read().await?).await?.iter().map(number).collect()
    }
}
