//! A party has a record on one set of terms, so a new grant or share replaces the earlier ones.

use std::collections::BTreeMap;

use comity_core::action::RecordAction;
use comity_core::approval::Attention;
use comity_core::document::{IntendedUse, Purpose};
use comity_core::{Marking, MemberId, SpiffeId, Timestamp, VersionId};
use comity_store::records::{StoredRecord, StoredShare};
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::records::notes::Note;
use crate::records::shared_by::shared_by;
use crate::records::{ROWS_PER_PAGE, Records};

/// INVARIANT: it lacks the text of the purpose, which must go when its grant is erased.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Terms {
    /// The one that was shared. The terms keep its marking.
    version: VersionId,
    intended_use: Option<IntendedUse>,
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
            if *share == StoredShare::PLAIN {
                self.0.remove(party);
                continue;
            }
            let intended_use = purpose_of(share).intended_use;
            self.0.insert(*party, Terms { version: row.version, intended_use, until: share.until });
        }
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

    /// The terms that an action replaces: those in force, and those that an edit has ended, with the markings of the
    /// latter.
    pub(crate) async fn replaced_terms(
        &self,
        reader: &SpiffeId,
        action: &RecordAction,
    ) -> Result<(Vec<Attention>, Vec<Marking>), AppError> {
        let (records, parties) = shared_by(action);
        let now = comity_system::now();
        let counts =
            |party, until: Option<Timestamp>| parties.contains(&party) && until.is_none_or(|until| until > now);
        let mut replaced = Vec::new();
        let mut markings = Vec::new();
        for step in records.chunks(ROWS_PER_PAGE) {
            let keys = Vec::from_iter(step.iter().map(ToString::to_string));
            let mut noted = self.note_of_each::<LastTerms>(&keys).await?;
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                let mut add = |party, Purpose { intended_use, text }, until| {
                    replaced.push(Attention::ReplacesTerms {
                        record: row.id,
                        party,
                        purpose: text,
                        intended_use,
                        until,
                    });
                };
                for (&party, share) in &row.shares {
                    if counts(party, share.until) && *share != StoredShare::PLAIN {
                        add(party, purpose_of(share), share.until);
                    }
                }
                let LastTerms(ended) = noted.remove(&row.id.to_string()).unwrap_or_default();
                for (party, Terms { version, intended_use, until }) in ended {
                    if counts(party, until)
                        && !row.shares.contains_key(&party)
                        && let Some(marking) = self.marking_if_cleared(reader, &row, version).await?
                    {
                        add(party, Purpose { intended_use, text: String::new() }, until);
                        markings.push(marking);
                    }
                }
            }
        }
        Ok((replaced, markings))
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
