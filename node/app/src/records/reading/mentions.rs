//! Finds the records and copies that mention an id, and keeps the index for that up to date.

use std::collections::BTreeSet;

use comity_core::personal_data::holdings::Place;
use comity_core::{RecordId, SpiffeId};
use comity_store::records::{EarlierVersions, StoredRecord};
use tokio_util::sync::CancellationToken;

use crate::error::{AppError, InternalError};
use crate::personal_data::reading::{Candidate, PersonalDataHit};
use crate::records::ROWS_PER_PAGE;
use crate::records::reading::RecordReader;
use crate::records::view::RecordView;

impl RecordReader {
    /// The own records and copies whose documents mention one of these ids, whoever may see them. It has no recalls.
    pub(super) async fn records_that_mention(
        &self,
        person: &SpiffeId,
        ids: &BTreeSet<String>,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        let mut index = self.mentions.lock().await;
        // The stamps are read before the texts, so a change in between is seen by the next call.
        let stamps = self.store.records().stamps().await.map_err(InternalError::Store)?;
        index.keep_only(&stamps);
        let unread: Vec<RecordId> = stamps.keys().copied().filter(|id| !index.has(*id)).collect();
        for ids in unread.chunks(ROWS_PER_PAGE) {
            let views = self.load_without_parties(person, ids).await?;
            let mut earlier = self.earlier_versions(&views).await?;
            for view in views {
                let mut texts = Candidate::new(PersonalDataHit::new(Place::OwnRecord, String::new(), ""));
                add_present_text(&view, &mut texts);
                for (_, document) in earlier.remove(&view.id()).unwrap_or_default() {
                    texts.add_json(&document.to_json(), None, None);
                }
                let digests = texts.mentioned_ids().iter().map(|id| self.tokens.digest(id.as_bytes())).collect();
                if let Some(stamp) = stamps.get(&view.id()) {
                    index.insert(view.id(), *stamp, digests);
                }
            }
        }
        Ok(index.with_any(&ids.iter().map(|id| self.tokens.digest(id.as_bytes())).collect()))
    }

    /// Keeps erased records and deleted copies out of the index of mentions, until the node stops.
    pub async fn follow_erasures(self, shutdown: CancellationToken) {
        let mut erasures = self.store.watch_erasures();
        let follow = async {
            while erasures.changed().await.is_ok() {
                let mut index = self.mentions.lock().await;
                if !index.is_empty() {
                    // If the store cannot say what is left, the index keeps nothing.
                    index.keep_only(&self.store.records().stamps().await.unwrap_or_default());
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    /// Of the own records among these, whoever may see them.
    pub(super) async fn earlier_versions(&self, views: &[RecordView]) -> Result<EarlierVersions, AppError> {
        let own = views.iter().filter_map(|view| if let RecordView::Own(own) = view { Some(&own.row) } else { None });
        let own: Vec<&StoredRecord> = own.collect();
        Ok(self.store.records().earlier_versions(&own).await.map_err(InternalError::Store)?)
    }
}

pub(super) fn add_present_text(view: &RecordView, to: &mut Candidate) {
    match view {
        RecordView::Own(own) => to.add_json(&own.row.document.to_json(), None, None),
        RecordView::Received(copy) => copy.documents.iter().for_each(|it| to.add_json(it.text.as_bytes(), None, None)),
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;
    use crate::test_node::{TestNode, operator, proposal};

    async fn mentioning(node: &TestNode, record: RecordId) -> BTreeSet<RecordId> {
        node.records.reader.records_that_mention(&operator(), &[record.to_string()].into()).await.unwrap()
    }

    fn text_about(record: RecordId) -> String {
        proposal("A title").replace("The case.", &format!("See\\n{}.", record.to_string().to_lowercase()))
    }

    #[tokio::test]
    async fn the_index_follows_edits_and_copies() {
        let node = TestNode::new().await;
        let named = node.draft().await.id;
        let own = node.draft().await.id;
        let copy = proposal_id(member("DE"), 1);
        let for_us = |text: String| text.replace(r#""DE""#, r#""FR""#);
        node.receive(copy, Some(&for_us(proposal("A title")))).await;
        assert_eq!(mentioning(&node, named).await, [].into());

        node.edit(own, &text_about(named)).await;
        node.receive(copy, Some(&for_us(text_about(named)))).await;
        assert_eq!(mentioning(&node, named).await, [own, copy].into());

        node.edit(own, &proposal("The earlier version stays")).await;
        node.receive(copy, None).await;
        assert_eq!(mentioning(&node, named).await, [own].into());
    }

    #[tokio::test]
    async fn an_erasure_and_a_retraction_reach_the_index_although_nobody_asks_it_again() {
        let node = TestNode::new().await;
        let reader = &node.records.reader;
        tokio::spawn(reader.clone().follow_erasures(CancellationToken::new()));
        let named = node.draft().await.id;
        let own = node.draft().await.id;
        let copy = proposal_id(member("DE"), 1);
        node.edit(own, &text_about(named)).await;
        node.receive(copy, Some(&text_about(named).replace(r#""DE""#, r#""FR""#))).await;
        assert_eq!(mentioning(&node, named).await, [own, copy].into());

        let is_forgotten = async |id| !reader.mentions.lock().await.has(id);
        node.receive(copy, None).await;
        comity_testkit::wait_until("the index forgets the copy", async || is_forgotten(copy).await).await;
        node.erase(own).await;
        comity_testkit::wait_until("the index forgets the record", async || is_forgotten(own).await).await;
    }
}
