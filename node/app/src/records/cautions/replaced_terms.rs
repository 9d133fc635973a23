//! A party has a record on one set of terms, so a new grant or share replaces the earlier ones, however they ended.

use std::collections::BTreeSet;

use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::Transfer;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, Purpose};
use comity_core::sharing::holder::AfterRestore;
use comity_core::sharing::share_terms::{EndedTerms, KnownTerms, ShareTerms};
use comity_core::{Marking, MemberId, RecordId, SpiffeId, Timestamp, VersionId};
use comity_store::approvals::Approval;
use comity_store::records::{NewShare, StoredRecord, StoredShare};

use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::cautions::RecordCautions;
use crate::records::notes::stored::is_within;

/// Terms on which a party has or last had a record, and which differ from the new ones.
struct TermsReplacement {
    caution: CautionCode,
    /// The marking of the version to which the terms applied. `None` for the terms of the present share.
    marking: Option<Marking>,
    /// Whether that is higher than the marking of the present version.
    is_higher: bool,
}

impl RecordCautions {
    /// The terms that an action replaces, with the markings of those that no share has any more.
    pub(crate) async fn replaced_terms(
        &self,
        reader: &SpiffeId,
        transfer: &Transfer,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        let found = self.terms_replaced_by(reader, &transfer.shared(), transfer.receivers(), &transfer.terms).await?;
        let markings = found.iter().filter_map(|it| it.marking.clone()).collect();
        Ok((found.into_iter().map(|it| it.caution).collect(), markings))
    }

    /// The terms that a share would replace, for a preview, which has only the markings of the present versions.
    pub(crate) async fn replaced_terms_in_preview(
        &self,
        reader: &SpiffeId,
        records: &[RecordId],
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> Result<Vec<CautionCode>, AppError> {
        let found = self.terms_replaced_by(reader, records, parties, &ShareTerms::new(None, until)).await?;
        Ok(found.into_iter().filter(|it| !it.is_higher).map(|it| it.caution).collect())
    }

    /// Refuses a share that would replace terms which its party has reported since the request. Its author could not be
    /// shown those.
    pub(crate) async fn ensure_no_later_report(&self, approval: &Approval, share: &NewShare) -> Result<(), AppError> {
        let records: Vec<RecordId> = share.records.iter().map(|(record, _)| *record).collect();
        let new = share.terms.terms();
        for (record, by_party) in self.store.records().ended_terms(&records).await.map_err(InternalError::Store)? {
            for (party, kept) in by_party.into_iter().filter(|(party, _)| share.parties.contains(party)) {
                let later = Some(kept).filter(|kept| kept.reported >= Some(approval.created));
                if let Some(kept) = (KnownTerms { share: None, kept: later }).replaced_by(&new, false, None).kept
                    && self.marking_if_cleared(&approval.author, record, kept.version).await?.is_some()
                {
                    let problem = format!(
                        "after this was requested, {party} reported that it has {record} on other terms than the \
                         restored database knew: to replace those, request it again"
                    );
                    return Err(AppError::Conflict { reason: Reason::DecidedSince, problem });
                }
            }
        }
        Ok(())
    }

    async fn terms_replaced_by(
        &self,
        reader: &SpiffeId,
        records: &[RecordId],
        parties: &[MemberId],
        new: &ShareTerms,
    ) -> Result<Vec<TermsReplacement>, AppError> {
        let with_lost_shares =
            BTreeSet::from_iter(self.store.records().lost_shares().await.map_err(InternalError::Store)?);
        let mut found = Vec::new();
        for step in records.chunks(ROWS_PER_PAGE) {
            let ended = self.store.records().ended_terms(step).await.map_err(InternalError::Store)?;
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                for &party in parties {
                    let kept = ended.get(&row.id).and_then(|by_party| by_party.get(&party)).copied();
                    let mut share = row.shares.get(&party).map(StoredShare::terms);
                    let mut is_paused = false;
                    if share.is_some() && (kept.is_some() || with_lost_shares.contains(&(row.id, party))) {
                        let situation = self.policies.after_restore(vec![(row.id, party)]).await?.into_values().next();
                        is_paused = situation.is_some();
                        // People have replaced the stored terms by the lost share, whose terms the party has reported.
                        share = share.filter(|_| situation != Some(AfterRestore::LostShare));
                    }
                    let purpose = self.kept_purpose(reader, row.id, party, kept).await?;
                    let known = KnownTerms { share, kept };
                    let KnownTerms { share, kept } = known.replaced_by(new, is_paused, purpose.as_ref());
                    found.extend(share.map(|share| of_share(row.id, party, share)));
                    if let Some(kept) = kept
                        && let Some(marking) = self.marking_if_cleared(reader, row.id, kept.version).await?
                    {
                        found.push(of_kept(&row, party, kept, purpose, marking));
                    }
                }
            }
        }
        Ok(found)
    }

    /// The purpose of kept terms, as their grant or their party's report has it. `None` if that is gone or hidden.
    async fn kept_purpose(
        &self,
        reader: &SpiffeId,
        record: RecordId,
        party: MemberId,
        kept: Option<EndedTerms>,
    ) -> Result<Option<Purpose>, AppError> {
        if kept.is_some_and(|kept| kept.reported.is_some()) {
            let mut reported = self.store.records().terms_of_lost_shares(record).await.map_err(InternalError::Store)?;
            if let Some(terms) = reported.remove(&party) {
                return Ok(terms.purpose);
            }
        }
        let Some(grant) = kept.and_then(|kept| kept.grant) else { return Ok(None) };
        let row = self.visibility.visible_rows(reader, &[grant]).await?.remove(&grant);
        Ok(row.and_then(|row| match row.document {
            Document::Grant(grant) => Some(Purpose::from_text(&grant.purpose)),
            _ => None,
        }))
    }

    /// INVARIANT: an edit that lowers a marking does not show who got the earlier version.
    async fn marking_if_cleared(
        &self,
        reader: &SpiffeId,
        record: RecordId,
        version: VersionId,
    ) -> Result<Option<Marking>, AppError> {
        let marked =
            self.visibility.marking_history(record).await?.into_iter().find(|marked| marked.version == version);
        let cleared = marked.filter(|it| self.policies.is_cleared(reader, record.originator(), &it.marking, it.since));
        Ok(cleared.map(|marked| marked.marking))
    }
}

fn of_share(record: RecordId, party: MemberId, terms: ShareTerms) -> TermsReplacement {
    let caution = CautionCode::ReplacesTerms {
        record,
        party,
        has_purpose: Some(terms.purpose.is_some()),
        intended_use: terms.intended_use(),
        until: terms.until,
        purpose: terms.purpose.unwrap_or_default().text,
    };
    TermsReplacement { caution, marking: None, is_higher: false }
}

fn of_kept(
    row: &StoredRecord,
    party: MemberId,
    kept: EndedTerms,
    purpose: Option<Purpose>,
    marking: Marking,
) -> TermsReplacement {
    let EndedTerms { has_purpose, intended_use, until, .. } = kept;
    let purpose = purpose.unwrap_or_default().text;
    let caution = CautionCode::ReplacesTerms { record: row.id, party, purpose, has_purpose, intended_use, until };
    TermsReplacement { caution, is_higher: !is_within(&marking, row.document.marking()), marking: Some(marking) }
}

#[cfg(test)]
mod tests {
    use comity_core::records::document::GrantDecision;
    use comity_core::testing::member;

    use super::*;
    use crate::ApproverDecision;
    use crate::onward::NewGrant;
    use crate::recalls::take_back_tests::request_taking_back;
    use crate::test_node::{TestNode, approver, operator, proposal};

    /// Shares a record with DE. Returns the earlier end that its approver is shown.
    async fn share(node: &TestNode, record: RecordId, until: Option<Timestamp>) -> Option<Timestamp> {
        let asked =
            node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member("DE")], until).await;
        let id = node.approvals.ask(asked.unwrap()).await.unwrap().approval.id;
        let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
        node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await.unwrap();
        cautions.iter().find_map(|it| if let CautionCode::ReplacesTerms { until, .. } = it { *until } else { None })
    }

    #[tokio::test]
    async fn terms_that_an_edit_has_ended_are_shown_until_they_are_replaced() {
        let node = TestNode::new().await;
        let record = node.draft().await.id;
        let end = "2099-01-01T00:00:00Z".parse().ok();
        assert_eq!(share(&node, record, end).await, None);
        for title in ["Second", "Third"] {
            node.edit(record, &proposal(title)).await;
        }
        assert_eq!(share(&node, record, None).await, end);
        node.edit(record, &proposal("Fourth")).await;
        assert_eq!(share(&node, record, None).await, None);
    }

    /// Grants a record to DE. Returns the earlier purpose that its approver is shown.
    async fn grant(node: &TestNode, about: RecordId, purpose: &str) -> Option<String> {
        let grant = NewGrant {
            about,
            to: Some(member("DE")),
            purpose: Some(purpose.to_owned()),
            intended_use: None,
            until: None,
            decision: GrantDecision::Granted,
        };
        let id =
            node.approvals.ask(node.onward.request_grant(&operator(), grant).await.unwrap()).await.unwrap().approval.id;
        let cautions = node.approvals.approval(&approver(), &id).await.unwrap().warnings.cautions;
        node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await.unwrap();
        cautions.into_iter().find_map(|it| match it {
            CautionCode::ReplacesTerms { purpose, .. } => Some(purpose),
            _ => None,
        })
    }

    #[tokio::test]
    async fn the_purpose_of_an_ended_grant_is_shown_if_the_next_one_has_another() {
        let node = crate::recalls::take_back_tests::node().await;
        let record = node.draft().await.id;
        grant(&node, record, "only case A").await;
        node.edit(record, &proposal("Second")).await;
        assert_eq!(grant(&node, record, "only case A").await, None);
        node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
        assert_eq!(grant(&node, record, "any case").await.as_deref(), Some("only case A"));
    }

    #[tokio::test]
    async fn terms_outlive_a_taking_back_and_are_not_shown_if_they_are_given_again() {
        let node = TestNode::new().await;
        let record = node.draft().await.id;
        let end = "2099-01-01T00:00:00Z".parse().ok();
        share(&node, record, end).await;
        assert_eq!(share(&node, record, end).await, None);
        node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
        assert_eq!(share(&node, record, end).await, None);
        node.approve(request_taking_back(&node, &[record]).await.unwrap()).await;
        assert_eq!(share(&node, record, None).await, end);
    }
}
