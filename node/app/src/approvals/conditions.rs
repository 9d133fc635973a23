//! Ensures that an approver has seen the providers' conditions, and the terms that an action replaces or ends.

use comity_core::RecordId;
use comity_core::approvals::action::Action;
use comity_core::approvals::approval::{CautionCode, Details};
use comity_core::messages::reason::Reason;
use comity_core::values::canonical::{self, Hex32};

use crate::approvals::view::ApprovalView;
use crate::error::AppError;

impl ApprovalView {
    /// The record of each condition that it shows.
    pub fn with_conditions(&self) -> impl Iterator<Item = RecordId> {
        self.warnings.cautions.iter().filter_map(CautionCode::condition_of)
    }

    /// The check for a client that does not show conditions.
    ///
    /// # Errors
    /// It has some.
    pub fn ensure_no_conditions(&self) -> Result<(), AppError> {
        let unseen =
            |record| unseen(record, "this client does not say that it shows it: use the console or the command");
        self.with_conditions().next().map_or(Ok(()), unseen)
    }

    pub(super) fn ensure_conditions_are_readable(&self) -> Result<(), AppError> {
        self.warnings.cautions.iter().try_for_each(|caution| match caution {
            CautionCode::ConditionHidden { record, is_removed: false } => unseen(*record, "you are not cleared for it"),
            _ => Ok(()),
        })
    }

    /// The version of what its reader sees. Released clients refuse further fields in the details.
    pub(super) fn etag(&self, details: &Details) -> String {
        // The counts of a policy change whenever a record is shared, which must not block its approval.
        let gives_records = matches!(self.action, Action::Record(_));
        let binds = |it: &&CautionCode| {
            it.condition_of().is_some()
                || it.is_of_lost_version()
                || matches!(it, CautionCode::ReplacesTerms { .. } | CautionCode::Granted { .. })
                || (gives_records && matches!(it, CautionCode::TakesEffectLater { at: Some(_), .. }))
        };
        match Vec::from_iter(self.warnings.cautions.iter().filter(binds).map(ToString::to_string)) {
            terms if terms.is_empty() => details.etag(),
            terms => Hex32(comity_core::sha256(&canonical::to_vec(&(details.etag(), terms)))).to_string(),
        }
    }
}

fn unseen(record: RecordId, why: &str) -> Result<(), AppError> {
    let problem = format!("{record} has a condition of its provider, and {why}; nothing was approved");
    Err(AppError::Precondition { reason: Reason::ConditionsUnseen, problem })
}

#[cfg(test)]
mod tests {
    use comity_core::RecordKind;
    use comity_core::records::conditions::ConditionChange::{Add, Remove};
    use comity_core::testing::member;
    use comity_core::values::code::Code as _;
    use serde_json::json;

    use super::*;
    use crate::ApproverDecision;
    use crate::approvals::marking_tests::{ask, node};
    use crate::test_node::{TestNode, approver, operator, person};

    fn evidence(tier: &str) -> String {
        let marking = json!({ "tier": tier, "releasable_to": ["DE"] });
        json!({ "title": "A tape", "material": "audio", "marking": marking }).to_string()
    }

    /// Secret evidence with one condition.
    async fn tape(node: &TestNode) -> RecordId {
        let (author, document) = (operator(), evidence("secret"));
        let id = node
            .records
            .editor
            .create_record(&author, RecordKind::Evidence, document.as_bytes(), None)
            .await
            .unwrap()
            .id;
        for _twice in 0..2 {
            node.records.notes.change_conditions(&author, id, Add("Ask the witness.".into())).await.unwrap();
        }
        id
    }

    async fn share(node: &TestNode, id: RecordId) -> String {
        ask(node, node.records.sharing.request_share(&operator(), vec![(id, None)], vec![member("DE")], None).await)
            .await
    }

    #[tokio::test]
    async fn a_removed_condition_stays_in_sight_and_a_change_needs_a_new_look() {
        let node = node().await;
        let record = tape(&node).await;
        let (id, approver) = (share(&node, record).await, approver());
        for (change, expected) in [
            (Remove(1, "She agreed.".into()), &["CONDITION_REMOVED"][..]),
            (Add("Not to DE.".into()), &["CONDITION_REMOVED", "CONDITION"]),
        ] {
            let seen = node.approvals.approval(&approver, &id).await.unwrap();
            assert!(seen.ensure_no_conditions().is_err());
            let etag = node.approvals.approval_etag(&approver, &seen).await.unwrap();
            node.records.notes.change_conditions(&operator(), record, change).await.unwrap();
            let decided = node.approvals.decide_as_seen(
                (&approver, Hex32([0; 32])),
                &id,
                ApproverDecision::Yes(None),
                Some(&etag),
            );
            assert_eq!(decided.await.unwrap_err().reason(), Reason::ApprovalChanged);
            let cautions = node.approvals.approval(&approver, &id).await.unwrap().warnings.cautions;
            assert_eq!(Vec::from_iter(cautions.iter().map(CautionCode::code)), expected);
        }
    }

    #[tokio::test]
    async fn after_a_downgrade_a_condition_keeps_its_marking_and_still_binds() {
        let node = node().await;
        let (record, low) = (tape(&node).await, person("approver", "low"));
        node.edit(record, &evidence("restricted")).await;
        let id = share(&node, record).await;
        for (reader, tier) in [(&low, "RESTRICTED"), (&approver(), "SECRET")] {
            let banner = node.approvals.approval(reader, &id).await.unwrap().banner();
            assert!(banner.starts_with(tier), "{banner}");
        }
        let cautions = node.approvals.approval(&low, &id).await.unwrap().warnings.cautions;
        assert_eq!(cautions, [CautionCode::ConditionHidden { record, is_removed: false }]);
        assert_eq!(
            node.approvals.decide(&low, &id, ApproverDecision::Yes(None)).await.unwrap_err().reason(),
            Reason::ConditionsUnseen
        );
        node.records
            .notes
            .change_conditions(&person("operator", "low"), record, Remove(1, "Why?".into()))
            .await
            .unwrap_err();
        node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await.unwrap();
    }
}
