//! Recovery from write failures. No call is answered while the access log cannot be written, so the node retries by
//! itself. When it succeeds, it records how long the failure lasted.

use comity_core::Timestamp;
use comity_core::audit::access::{AccessRecord, AccessedResource, LOG_WRITTEN_AGAIN};
use comity_store::audit::access_log::WriteProblem;

use crate::access_log::AccessLog;
use crate::boxed::boxed;
use crate::error::InternalError;

impl AccessLog {
    /// Why the last write to the access log failed, if it did. The text is only for this member's own people.
    pub fn write_problem(&self) -> Option<&'static str> {
        self.stored.write_problem().map(WriteProblem::as_str)
    }

    /// If the database's server has just come back, waits until the access log is written again.
    pub async fn wait_if_recovering(&self) {
        self.stored.wait_if_recovering().await;
    }

    /// Waits until a write to the access log fails, and returns the time and the reason.
    #[boxed]
    pub async fn wait_for_write_failure(&self) -> (Timestamp, &'static str) {
        let mut problem = self.stored.watch_write_problem();
        let why = problem.wait_for(Option::is_some).await.ok().and_then(|why| *why);
        (comity_system::now(), why.unwrap_or(WriteProblem::Closed).as_str())
    }

    /// Tries to record that the access log works again, and when the failure began.
    ///
    /// # Errors
    /// It still cannot be written.
    #[boxed]
    pub async fn record_log_written_again(&self, since: Timestamp, why: &str) -> Result<(), InternalError> {
        let now = comity_system::now();
        let seconds = (now.as_micros() - since.as_micros()).max(0) / 1_000_000;
        let not_written =
            AccessedResource::resource("access log").by(format!("not written for {seconds} s from {since} on: {why}"));
        self.record_access(AccessRecord {
            member: Some(self.members.member()),
            touched: vec![not_written],
            ..AccessRecord::new(now, "this node", LOG_WRITTEN_AGAIN)
        })
        .await
    }
}
