//! The task of auditors: review each quarter of the access log.

use comity_core::members::calendar::days_after;
use comity_core::messages::task::{Deadline, TaskKind};

use crate::error::AppError;
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

/// How many days after its end a quarter should be signed off.
const REVIEW_DAYS: u32 = 30;

impl TaskServices {
    pub(super) async fn unreviewed_quarter(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let items = self.access_log.unreviewed_quarter(of.now).await?.map(|quarter| {
            let due = Deadline::At(days_after(quarter.end(), REVIEW_DAYS));
            Item::new(TaskKind::ReviewQuarter { quarter }, quarter).due(due).notified("quarter")
        });
        Ok(Vec::from_iter(items))
    }
}
