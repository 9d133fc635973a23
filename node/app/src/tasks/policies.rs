//! The tasks of policy officers.

use std::collections::BTreeMap;

use comity_core::MemberId;
use comity_core::members::calendar::days_after;
use comity_core::messages::task::{Deadline, TaskKind};

use crate::error::AppError;
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

/// How many days before it expires a policy is a task.
const EXPIRY_DAYS: u32 = 14;

impl TaskServices {
    /// One for each partner from which a policy keeps approved messages.
    pub(super) async fn blocked_messages(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut items = BTreeMap::<MemberId, Item>::new();
        for blocked in self.policies.blocked_answers(of.person).await? {
            let party = blocked.party;
            if of.pending.policies.contains(&party) {
                continue;
            }
            let mut item =
                items.remove(&party).unwrap_or_else(|| Item::new(TaskKind::UnblockMessages { party }, party));
            item.keys.push(format!("blocked/{party}/{}", blocked.record));
            items.insert(party, Item { count: item.keys.len(), ..item.marked(&blocked.marking) });
        }
        Ok(items.into_values().collect())
    }

    pub(super) fn expiring_policies(&self, of: &TaskQuery) -> Vec<Item> {
        let ends = self.policies.ends_until(of.now, days_after(of.now, EXPIRY_DAYS)).into_iter();
        let item = |party| Item::new(TaskKind::RenewPolicy { party }, party).grouped(party, 1);
        ends.map(|(party, at)| item(party).expiring("policy", Deadline::At(at))).collect()
    }

    pub(super) async fn new_group_members(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let items = self.policies.groups().await?.into_iter().filter_map(|group| {
            let (name, mut parties) = (group.name, group.undecided);
            parties.retain(|party| !of.pending.policies.contains(party));
            let keys: Vec<String> = parties.iter().map(|party| format!("group/{name}/{party}")).collect();
            let kind = TaskKind::ExtendGroupPolicy { group: name.clone(), parties };
            (!keys.is_empty()).then(|| Item { keys, ..Item::new(kind, name) })
        });
        Ok(items.collect())
    }
}
