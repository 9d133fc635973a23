//! A party has a record on one set of terms, so a new grant or share replaces the earlier ones.

use comity_core::action::RecordAction;
use comity_core::approval::Attention;
use comity_core::document::Purpose;

use crate::error::{AppError, InternalError};
use crate::records::annulled::shared_by;
use crate::records::{ROWS_PER_PAGE, Records};

impl Records {
    /// The purposes and ends in force that an action replaces.
    pub(crate) async fn replaced_terms(&self, action: &RecordAction) -> Result<Vec<Attention>, AppError> {
        let ((records, parties), mut replaced) = (shared_by(action), Vec::new());
        let now = comity_system::now();
        for step in records.chunks(ROWS_PER_PAGE) {
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                let shares = row.shares.into_iter().filter(|(party, share)| {
                    let has_terms = share.onward.is_some() || share.until.is_some();
                    parties.contains(party) && has_terms && share.until.is_none_or(|until| until > now)
                });
                replaced.extend(shares.map(|(party, share)| {
                    let Purpose { intended_use, text } =
                        share.onward.map(|it| Purpose::from_text(&it.purpose)).unwrap_or_default();
                    Attention::ReplacesTerms { record: row.id, party, purpose: text, intended_use, until: share.until }
                }));
            }
        }
        Ok(replaced)
    }
}
