//! What a node does when an entry is annulled, beside erasing its texts.

use std::time::Duration;

use comity_core::list::{EntryId, PublicText};
use tokio_util::sync::CancellationToken;

use crate::approvals::annulled::summary_without_name;
use crate::approvals::{Approvals, ROWS_PER_PAGE, read_action};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

const RETRY_AFTER: Duration = Duration::from_secs(30);

impl Approvals {
    /// Notes which entries still name each annulled subject, and removes its name from the stored approvals. It begins with the
    /// approvals, for annulments that an older version applied.
    #[boxed]
    pub async fn follow_annulments(self, shutdown: CancellationToken) {
        let follow = async {
            let mut annulled = Vec::new();
            loop {
                match self.after_annulments(&mut annulled).await {
                    Ok(()) => annulled = self.agreed_list.consensus().take_annulled().await,
                    Err(error) => {
                        tracing::error!(%error, "the name of an annulled entry was not looked for or removed yet");
                        tokio::time::sleep(RETRY_AFTER).await;
                    }
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    /// Removes from `annulled` those that are done.
    pub(super) async fn after_annulments(
        &self,
        annulled: &mut Vec<(EntryId, Vec<PublicText>)>,
    ) -> Result<(), AppError> {
        while let Some((entry, texts)) = annulled.last() {
            if !texts.is_empty() {
                self.ballots.note_mentions(entry, texts).await?;
            }
            annulled.pop();
        }
        let (list, stored, mut below) = (self.agreed_list.consensus(), self.store.approvals(), None);
        if !list.read(|list| list.entries_after(None).any(|entry| !entry.is_listed() && list.is_annulled(&entry.id))) {
            return Ok(());
        }
        loop {
            let found = stored.list(None, below, ROWS_PER_PAGE).await.map_err(InternalError::Store)?;
            for approval in &found {
                let action = read_action(approval)?;
                if let Some(summary) = list.read(|list| summary_without_name(list, &action, &approval.summary)) {
                    stored.replace_summary(&approval.id, summary).await.map_err(InternalError::Store)?;
                }
            }
            let Some(last) = found.last() else { return Ok(()) };
            below = Some(last.position);
        }
    }
}
