//! What a node does when an entry is annulled or another text is gone, beside erasing that.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::list::{EntryId, PublicText};
use tokio_util::sync::CancellationToken;

use crate::approvals::{Approvals, ROWS_PER_PAGE, read_action};
use crate::ballots::erased::count_erasures;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

const RETRY_AFTER: Duration = Duration::from_secs(30);
/// The ballots of a batch end together, and all approvals are read once for them.
const GATHER_FOR: Duration = Duration::from_secs(2);

impl Approvals {
    /// Notes which entries still name each annulled subject, and removes the names of erased texts from the stored
    /// approvals and notes. It begins with that, for what an older version applied or a restore has brought back.
    #[boxed]
    pub async fn follow_annulments(self, shutdown: CancellationToken) {
        let follow = async {
            let mut annulled = Vec::new();
            loop {
                let erasures = self.agreed_list.consensus().read(count_erasures);
                match self.after_annulments(&mut annulled).await {
                    Ok(()) => tokio::select! {
                        biased;
                        taken = self.agreed_list.consensus().take_annulled() => annulled = taken,
                        () = self.more_erasures_than(erasures) => {}
                    },
                    Err(error) => {
                        tracing::error!(%error, "the name from an erased text was not looked for or removed yet");
                        tokio::time::sleep(RETRY_AFTER).await;
                    }
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    async fn more_erasures_than(&self, known: usize) {
        let mut position = self.agreed_list.consensus().subscribe();
        while self.agreed_list.consensus().read(count_erasures) == known {
            if position.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
            tokio::time::sleep(GATHER_FOR).await;
        }
    }

    /// Removes from `annulled` those that are done.
    pub(crate) async fn after_annulments(
        &self,
        annulled: &mut Vec<(EntryId, Vec<PublicText>)>,
    ) -> Result<(), AppError> {
        while let Some((entry, texts)) = annulled.last() {
            if !texts.is_empty() {
                self.agreed_list.suppress(entry, texts).await?;
                self.agreed_list.note_relistings_of_annulled(entry, texts).await?;
                self.ballots.reader.note_mentions(entry, texts).await?;
            }
            annulled.pop();
        }
        if self.agreed_list.consensus().read(count_erasures) == 0 {
            return Ok(());
        }
        self.erase_notes_on_annulled().await?;
        let stored = self.store.approvals();
        let mut below = None;
        loop {
            let found = stored.list(None, below, ROWS_PER_PAGE).await.map_err(InternalError::Store)?;
            for approval in &found {
                let action = read_action(approval)?;
                if let Some(summary) = self.summary_without_name(&action, &approval.summary).await? {
                    stored.replace_summary(&approval.id, summary).await.map_err(InternalError::Store)?;
                }
            }
            let Some(last) = found.last() else { return Ok(()) };
            below = Some(last.position);
        }
    }

    /// This looks at all annulled entries, also at every start, because a restore brings their notes back.
    async fn erase_notes_on_annulled(&self) -> Result<(), AppError> {
        let annulled: BTreeSet<EntryId> = self.agreed_list.consensus().read(|list| {
            let ids = list.entries_after(None).map(|entry| &entry.id);
            ids.filter(|id| list.is_annulled(id)).cloned().collect()
        });
        Ok(self.store.notes().erase_for_annulled(&annulled).await.map_err(InternalError::Store)?)
    }
}
