//! A party has a record on one set of terms, so a new grant or share replaces the earlier ones.

use std::collections::BTreeMap;

use comity_core::action::RecordAction;
use comity_core::approval::Attention;
use comity_core::document::Purpose;
use comity_core::{MemberId, SpiffeId, Timestamp};
use comity_store::records::StoredRecord;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::records::notes::Note;
use crate::records::shared_by::shared_by;
use crate::records::{ROWS_PER_PAGE, Records};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Terms {
    purpose: Option<String>,
    until: Option<Timestamp>,
}

/// The terms of each party's latest share, if it had any. Its key is the id of the record.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct LastTerms(BTreeMap<MemberId, Terms>);

impl Note for LastTerms {
    const KIND: &'static str = "last_terms";
}

impl LastTerms {
    fn with_shares_of(mut self, row: &StoredRecord) -> Self {
        for (party, share) in &row.shares {
            let purpose = share.onward.as_ref().map(|it| it.purpose.clone());
            self.0.insert(*party, Terms { purpose, until: share.until });
        }
        self.0.retain(|_, terms| terms.purpose.is_some() || terms.until.is_some());
        self
    }
}

impl Records {
    /// An edit ends all shares, so this comes before it is stored.
    pub(super) async fn note_last_terms(&self, author: &SpiffeId, row: &StoredRecord) -> Result<(), AppError> {
        let noted = self.note::<LastTerms>(row.id).await?.unwrap_or_default();
        let terms = noted.clone().with_shares_of(row);
        if terms == noted {
            return Ok(());
        }
        self.add_notes(author, vec![(row.id, terms)]).await
    }

    /// The purposes and ends that an action replaces: those in force, and those that an edit has ended.
    pub(crate) async fn replaced_terms(&self, action: &RecordAction) -> Result<Vec<Attention>, AppError> {
        let (records, parties) = shared_by(action);
        let mut replaced = Vec::new();
        let now = comity_system::now();
        for step in records.chunks(ROWS_PER_PAGE) {
            let keys = Vec::from_iter(step.iter().map(ToString::to_string));
            let mut noted = self.note_of_each::<LastTerms>(&keys).await?;
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                let LastTerms(mut last) = noted.remove(&row.id.to_string()).unwrap_or_default().with_shares_of(&row);
                last.retain(|party, terms| parties.contains(party) && terms.until.is_none_or(|until| until > now));
                replaced.extend(last.into_iter().map(|(party, Terms { purpose, until })| {
                    let Purpose { intended_use, text } = purpose.map(|it| Purpose::from_text(&it)).unwrap_or_default();
                    Attention::ReplacesTerms { record: row.id, party, purpose: text, intended_use, until }
                }));
            }
        }
        Ok(replaced)
    }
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
