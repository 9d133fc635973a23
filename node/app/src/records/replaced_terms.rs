//! A party has a record on one set of terms, so a new grant or share replaces the earlier ones.

use comity_core::action::RecordAction;
use comity_core::approval::Attention;
use comity_core::document::{IntendedUse, Purpose};
use comity_core::holder::AfterRestore;
use comity_core::{Marking, MemberId, RecordId, SpiffeId, Timestamp, VersionId};
use comity_store::records::{EndedTerms, StoredRecord, StoredShare};

use crate::error::{AppError, InternalError};
use crate::records::notes::is_within;
use crate::records::shared_by::shared_by;
use crate::records::{ROWS_PER_PAGE, Records};

/// The terms on which a party has a record, or had it until an edit.
struct Replaced {
    caution: Attention,
    /// That of the earlier version, if its share has ended.
    marking: Option<Marking>,
    /// Whether that is higher than the marking of the present version.
    is_higher: bool,
}

impl Records {
    /// The terms that an action replaces: those in force, and those that an edit has ended, with the markings of the
    /// latter.
    pub(crate) async fn replaced_terms(
        &self,
        reader: &SpiffeId,
        action: &RecordAction,
    ) -> Result<(Vec<Attention>, Vec<Marking>), AppError> {
        let (records, parties) = shared_by(action);
        let found = self.terms_of(reader, &records, &parties).await?;
        let markings = found.iter().filter_map(|it| it.marking.clone()).collect();
        Ok((found.into_iter().map(|it| it.caution).collect(), markings))
    }

    /// The same for a preview, which has only the markings of the present versions.
    pub(super) async fn replaced_terms_in_preview(
        &self,
        reader: &SpiffeId,
        records: &[RecordId],
        parties: &[MemberId],
    ) -> Result<Vec<Attention>, AppError> {
        let found = self.terms_of(reader, records, parties).await?;
        Ok(found.into_iter().filter(|it| !it.is_higher).map(|it| it.caution).collect())
    }

    async fn terms_of(
        &self,
        reader: &SpiffeId,
        records: &[RecordId],
        parties: &[MemberId],
    ) -> Result<Vec<Replaced>, AppError> {
        let now = comity_system::now();
        let counts =
            |party, until: Option<Timestamp>| parties.contains(&party) && until.is_none_or(|until| until > now);
        let mut found = Vec::new();
        for step in records.chunks(ROWS_PER_PAGE) {
            let mut ended = self.store.records().ended_terms(step).await.map_err(InternalError::Store)?;
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                for (&party, share) in &row.shares {
                    if counts(party, share.until) && *share != StoredShare::PLAIN {
                        let caution = caution(row.id, party, purpose_of(share), share.until);
                        found.push(Replaced { caution, marking: None, is_higher: false });
                    }
                }
                for (party, EndedTerms { version, intended_use, until }) in ended.remove(&row.id).unwrap_or_default() {
                    if counts(party, until)
                        && self.may_still_apply(&row, party, intended_use, until).await?
                        && let Some(marking) = self.marking_if_cleared(reader, &row, version).await?
                    {
                        let caution = caution(row.id, party, Purpose { intended_use, text: String::new() }, until);
                        let is_higher = !is_within(&marking, row.document.marking());
                        found.push(Replaced { caution, marking: Some(marking), is_higher });
                    }
                }
            }
        }
        Ok(found)
    }

    /// Whether no share has replaced these terms. One that a restore has paused does not say what its party has.
    async fn may_still_apply(
        &self,
        row: &StoredRecord,
        party: MemberId,
        intended_use: Option<IntendedUse>,
        until: Option<Timestamp>,
    ) -> Result<bool, AppError> {
        let Some(share) = row.shares.get(&party) else { return Ok(true) };
        if *share != StoredShare::PLAIN && (purpose_of(share).intended_use, share.until) == (intended_use, until) {
            return Ok(false);
        }
        let situation = self.policies.after_restore(vec![(row.id, party)]).await?.into_values().next();
        Ok(matches!(situation, Some(AfterRestore::LostVersion | AfterRestore::HeldOtherwise)))
    }

    /// INVARIANT: an edit that lowers a marking does not show who got the earlier version.
    async fn marking_if_cleared(
        &self,
        reader: &SpiffeId,
        row: &StoredRecord,
        version: VersionId,
    ) -> Result<Option<Marking>, AppError> {
        let marked = self.marking_history(row.id).await?.into_iter().find(|marked| marked.version == version);
        let cleared = marked.filter(|it| self.policies.is_cleared(reader, row.id.originator(), &it.marking, it.since));
        Ok(cleared.map(|marked| marked.marking))
    }
}

fn caution(record: RecordId, party: MemberId, purpose: Purpose, until: Option<Timestamp>) -> Attention {
    Attention::ReplacesTerms { record, party, purpose: purpose.text, intended_use: purpose.intended_use, until }
}

fn purpose_of(share: &StoredShare) -> Purpose {
    share.onward.as_ref().map(|onward| Purpose::from_text(&onward.purpose)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use comity_core::testing::member;

    use super::*;
    use crate::Decided;
    use crate::test_node::{TestNode, approver, operator, proposal};

    #[tokio::test]
    async fn terms_that_an_edit_has_ended_are_shown_until_they_are_replaced() {
        let node = TestNode::new().await;
        let record = node.draft().await.id;
        let replaced_by_share = async |until| {
            let asked = node.records.ask_share(&operator(), vec![(record, None)], vec![member("DE")], until).await;
            let id = node.approvals.ask(asked.unwrap()).await.unwrap().approval.id;
            let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
            node.approvals.decide(&approver(), &id, Decided::Yes(None)).await.unwrap();
            cautions.iter().find_map(|it| if let Attention::ReplacesTerms { until, .. } = it { *until } else { None })
        };
        let end = Some("2099-01-01T00:00:00Z".parse().unwrap());
        assert_eq!(replaced_by_share(end).await, None);
        for title in ["Second", "Third"] {
            node.edit(record, &proposal(title)).await;
        }
        assert_eq!(replaced_by_share(None).await, end);
        node.edit(record, &proposal("Fourth")).await;
        assert_eq!(replaced_by_share(None).await, None);
    }
}
