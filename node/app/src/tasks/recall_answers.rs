//! The task to follow up a recall with which a partner cannot comply.

use comity_core::Timestamp;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::sharing::recall::Answer;
use comity_store::recalls::{PartyAnswer, StoredRecall};

use crate::error::{AppError, InternalError};
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// One item for each answer. They are shown as one task.
    pub(super) async fn recalls_to_follow_up(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let since = self.store.ticks().partner_tasks_since().await.map_err(InternalError::Store)?;
        let mut items = Vec::new();
        for recall in self.store.recalls().not_complied_with(since).await.map_err(InternalError::Store)? {
            if self.recalls.may_see_made(of.person, &recall).await? {
                items.extend(recall.parties.iter().filter_map(|answer| item(&recall, answer, since)));
            }
        }
        self.with_ticks(Tick::RecallFollowedUp, of, items).await
    }
}

/// Its id names the party, so that a tick never covers another party's answer that came after the page was shown.
fn item(recall: &StoredRecall, answer: &PartyAnswer, since: Timestamp) -> Option<Item> {
    let at = answer.answered.filter(|at| answer.answer == Some(Answer::CannotComply) && *at >= since)?;
    let record = recall.record;
    let party = answer.party;
    let item = Item::new(TaskKind::FollowUpRecall { record, party }, format!("{record}/{party}"));
    // A further answer of the party gives the task again.
    let tick_key = format!("{}/{}", item.about, at.as_micros());
    let keys = vec![format!("cannot-comply/{tick_key}")];
    Some(Item { keys, tick_keys: vec![tick_key], ..item.marked(&recall.marking).grouped("", 1) })
}

#[cfg(test)]
mod tests {
    use comity_core::RecordId;
    use comity_core::testing::member;

    use super::*;
    use crate::recalls::take_back_tests::{Partner, node, shared, tasks};
    use crate::test_node::{TestNode, operator};

    async fn recalled(node: &TestNode) -> RecordId {
        let record = shared(node, "restricted").await;
        Partner::of(node, "DE").fetch().await;
        node.approve(node.recalls.request_recall(&operator(), record, "At risk.".into()).await.unwrap()).await;
        record
    }

    async fn answer(node: &TestNode, record: RecordId, answer: Answer, at: Timestamp) {
        let recall = node.store.recalls().get(record).await.unwrap().unwrap().recall;
        node.store.recalls().answered(member("DE"), recall, answer, Vec::new(), at).await.unwrap();
    }

    async fn open(node: &TestNode) -> Vec<TaskKind> {
        tasks(node, &operator(), "follow_up_recall").await
    }

    #[tokio::test]
    async fn each_answer_that_a_partner_cannot_comply_is_a_task_until_it_is_ticked_off_or_replaced() {
        let node = node().await;
        let record = recalled(&node).await;
        let task = [TaskKind::FollowUpRecall { record, party: member("DE") }];
        answer(&node, record, Answer::Destroyed, comity_system::now()).await;
        assert_eq!(open(&node).await, []);

        answer(&node, record, Answer::CannotComply, comity_system::now()).await;
        assert_eq!(open(&node).await, task);
        node.tasks.tick(&operator(), Tick::RecallFollowedUp, [format!("{record}/DE")].into(), false).await.unwrap();
        assert_eq!(open(&node).await, []);

        answer(&node, record, Answer::CannotComply, comity_system::now()).await;
        assert_eq!(open(&node).await, task);
        answer(&node, record, Answer::Destroyed, comity_system::now()).await;
        assert_eq!(open(&node).await, []);
    }

    #[tokio::test]
    async fn an_answer_from_before_the_upgrade_is_no_task() {
        let node = node().await;
        let record = recalled(&node).await;
        answer(&node, record, Answer::CannotComply, "2026-01-01T00:00:00Z".parse().unwrap()).await;
        assert_eq!(open(&node).await, []);
    }
}
