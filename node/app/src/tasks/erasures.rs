//! The task to decide on a record whose approved erasure was not carried out.

use comity_core::messages::task::{TaskKind, Tick};

use crate::error::AppError;
use crate::recalls::due_erasures::UnfinishedErasure;
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    pub(super) async fn unfinished_erasures(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let unfinished = self.recalls.unfinished_erasures().await?.into_iter();
        let items = unfinished.map(|UnfinishedErasure { record, is_stopped, occasion }| {
            let key = format!("{record}/{occasion}/{is_stopped}");
            let item = Item::new(TaskKind::FinishErasure { record, is_stopped }, record);
            (record, Item { keys: vec![format!("erasure/{key}")], tick_keys: vec![key], ..item })
        });
        let items = self.of_visible_records(of, items.collect()).await?;
        let (stopped, waiting): (Vec<_>, Vec<_>) = items.into_iter().partition(|item| item.kind.tick().is_some());
        Ok([self.with_ticks(Tick::NotErased, of, stopped).await?, waiting].concat())
    }
}
