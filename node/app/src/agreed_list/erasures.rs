//! The texts of entries that a motion erases: what its voters are told, and their deletion.

use std::time::Duration;

use comity_core::approvals::approval::CautionCode;
use comity_core::list::{EntryStatus, Motion};
use comity_core::records::proposal::PublicPart;
use comity_core::records::proposal::lost::Parts;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, Violations};
use tokio_util::sync::CancellationToken;

use crate::agreed_list::AgreedList;
use crate::agreed_list::names::NamedEntry;
use crate::boxed::boxed;
use crate::error::AppError;

const RETRY_AFTER: Duration = Duration::from_secs(5);

impl AgreedList {
    /// Deletes the texts of each erasure once it is agreed. It begins at the first leaf, for a node that was down or is
    /// new.
    ///
    /// INVARIANT: the agreed position is on the disk before this sees it, so no later export needs these texts.
    #[boxed]
    pub async fn follow_erasures(self, shutdown: CancellationToken) {
        let follow = async {
            let (mut agreement, mut done) = (self.cosigner.agreed(), 0);
            loop {
                let agreed = agreement.borrow_and_update().as_ref().map_or(0, |it| it.heads.public.checkpoint.size);
                // After a restart, the list can be behind the agreed position.
                let end = self.consensus.read(|list| list.public_log().size()).min(agreed);
                match self.delete_erased(done..end).await {
                    Ok(()) => done = end,
                    Err(error) => tracing::error!(%error, "a text that the members have erased is not deleted yet"),
                }
                if done < agreed || agreement.changed().await.is_err() {
                    tokio::time::sleep(RETRY_AFTER).await;
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    async fn delete_erased(&self, leaves: std::ops::Range<u64>) -> std::io::Result<()> {
        for digest in self.consensus.read(|list| list.erased_by_motion(leaves)) {
            self.erase_earlier_text(digest).await?;
        }
        Ok(())
    }

    pub(crate) async fn erase_earlier_text(&self, digest: Hex32) -> std::io::Result<()> {
        // The erasure must not wait for the store. Without the note, routine adds no detail to its entry.
        if let Err(error) = self.note_removals(digest).await {
            tracing::warn!(%error, "what amendments have removed from an erased text is not noted");
        }
        if let Err(error) = self.note_relistings_of_erased(digest).await {
            tracing::warn!(%error, "the other entries of an erased text's subject are not noted");
        }
        self.consensus.erase_text(digest).await.map(drop)
    }

    /// The entry that would get a merged detail back by an erasure of texts. Only an earlier text shows that an amendment
    /// has removed or weakened what a merged entry still has.
    async fn restored_by_erasure(&self, motion: &Motion) -> Result<Option<NamedEntry>, AppError> {
        let Motion::EraseTexts { entry, count } = motion else { return Ok(None) };
        let mut erased = self.consensus.read(|list| list.entry_texts(entry)).digests;
        erased.truncate(*count as usize);
        let present = self.consensus.read(|list| Some(list.after_mergers(entry)?.id.clone()));
        let names = self.names().await?;
        let Some((named, _)) = names.indexed.iter().find(|(named, _)| Some(&named.id) == present.as_ref()) else {
            return Ok(None);
        };
        Ok(named.needs(&self.consensus, &erased).await?.then(|| named.clone()))
    }

    pub(crate) async fn ensure_erasure_brings_nothing_back(&self, motion: &Motion) -> Result<(), AppError> {
        let Some(named) = self.restored_by_erasure(motion).await? else { return Ok(()) };
        let id = &named.id;
        let advice = if named.status == EntryStatus::Listed {
            format!(
                "First add it to {id} by one amendment, and remove or mark it by another. Then erase only the \
                     texts before those two (--up-to)"
            )
        } else {
            format!("Once all measures on {id} have ended, erase all its texts (--all)")
        };
        let problem = format!(
            "a merged entry keeps a name, date or number that an amendment has removed, made weak or marked as \
                 forged. Without these texts, banks would screen for it again. {advice}"
        );
        Err(Violations::one("motion_json", FieldProblem::invalid(problem)).into())
    }

    /// Each text that a motion would erase, with what the entry would lose.
    pub(crate) async fn cautions_of_erasure(&self, motion: &Motion) -> Result<Vec<CautionCode>, AppError> {
        let Motion::EraseTexts { entry, count } = motion else { return Ok(Vec::new()) };
        let (texts, count, mut found) =
            (self.consensus.read(|list| list.entry_texts(entry)), *count as usize, Vec::new());
        let kept = self.whole_text(entry).await?.filter(|_| count <= texts.superseded());
        let network = self.network().await?;
        for (number, digest) in (1..).zip(texts.digests).take(count).skip(texts.erased) {
            let ballot = self.consensus.read(|list| Some(list.ballots().find(|it| it.public_part == digest)?.id));
            let part = PublicPart::from_json(&self.public_bytes(digest).await?);
            // A text that has not arrived may say anything.
            let Parts { texts: lost, fields } =
                part.map_or_else(|_| Parts::unknown(), |part| part.lost_by_erasure(kept.as_deref(), &network));
            found.extend(ballot.map(|ballot| CautionCode::ErasesText {
                entry: entry.clone(),
                number,
                ballot,
                lost,
                fields,
            }));
        }
        // The proposer's node refuses this, unless it is of an earlier release, or the merger has come since.
        found.extend(
            self.restored_by_erasure(motion).await?.map(|named| CautionCode::ErasureRestores { entry: named.id }),
        );
        Ok(found)
    }
}
