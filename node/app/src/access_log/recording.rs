//! Access records that the node writes: of calls, and of what it does by itself.

use std::sync::PoisonError;

use comity_core::MemberId;
use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};
use comity_store::AccessLogError;

use crate::access_log::AccessLog;
use crate::access_log::unwritten::{RecordingError, shortened, withheld};
use crate::boxed::boxed;
use crate::error::InternalError;

impl AccessLog {
    /// Writes an access record; returns when it is durable.
    ///
    /// # Errors
    /// The log cannot be written: nothing may be answered then.
    #[boxed]
    pub async fn record_access(&self, record: AccessRecord) -> Result<(), InternalError> {
        self.stored.append(record).await?;
        Ok(())
    }

    /// Writes counts of calls, and removes those that are durable from `counts`. Counts of allowed calls are routine.
    ///
    /// # Errors
    /// The log cannot be written.
    #[boxed]
    pub async fn record_counts(&self, counts: &mut Vec<AccessRecord>) -> Result<(), InternalError> {
        let mut routine_leaves = self.routine_leaves.lock().await;
        // Concurrently, so that they share a commit.
        let appends: Vec<_> = counts.iter().map(|record| self.record_access(record.clone())).collect();
        let appended = futures::future::join_all(appends).await;
        let mut result = Ok(());
        for (record, appended) in std::mem::take(counts).into_iter().zip(appended) {
            match appended {
                Ok(()) => *routine_leaves += u64::from(record.outcome == Outcome::Allowed),
                Err(error) => {
                    counts.push(record);
                    result = Err(error);
                }
            }
        }
        result
    }

    /// A number that grows with each leaf that is not routine.
    #[boxed]
    pub async fn listed_leaves(&self) -> u64 {
        let routine_leaves = self.routine_leaves.lock().await;
        self.stored.head().size.saturating_sub(*routine_leaves)
    }

    /// Records that this node starts serving. A node that cannot write its log does not start.
    ///
    /// # Errors
    /// The log cannot be written.
    #[boxed]
    pub async fn record_start(&self) -> Result<(), InternalError> {
        self.record_own("node started", "this node".to_owned(), Some(self.members.member()), Vec::new()).await
    }

    /// Whether the access log could be written when it was last tried.
    pub fn can_record(&self) -> bool {
        self.stored.is_healthy()
    }

    /// Writes an access record of what the node does by itself.
    pub(crate) async fn record_own(
        &self,
        action: &str,
        from: String,
        member: Option<MemberId>,
        touched: Vec<AccessedResource>,
    ) -> Result<(), InternalError> {
        self.record_access(AccessRecord { member, touched, ..AccessRecord::new(comity_system::now(), from, action) })
            .await
    }

    /// Writes that records were not released to a partner.
    pub(crate) async fn record_denied_release(
        &self,
        partner: MemberId,
        touched: Vec<AccessedResource>,
    ) -> Result<(), InternalError> {
        let record = AccessRecord {
            member: Some(partner),
            outcome: Outcome::Denied,
            reason: Some("NOT_RELEASED".to_owned()),
            touched,
            ..AccessRecord::new(comity_system::now(), "this node", comity_core::audit::access::NOT_RELEASED)
        };
        self.record_access(record).await
    }

    /// Writes the record of a call, and returns when it is durable. `reached_handler` means that the call may have had
    /// an effect.
    ///
    /// # Errors
    /// The complete record is not in the log, so the call must not be answered. A call that was carried out is recorded
    /// later, as [`Outcome::Withheld`].
    #[boxed]
    pub async fn record_call(&self, record: AccessRecord, reached_handler: bool) -> Result<(), RecordingError> {
        if !reached_handler && !self.can_record() {
            // Do not try a failing disk for every call. A background task detects when the log works again.
            self.unwritten.with(|kept| kept.count(record));
            return Err(RecordingError::Unwritable);
        }
        let Err(error) = self.stored.append(&record).await else { return Ok(()) };
        let (request_id, outcome) = (record.request_id.as_deref().unwrap_or_default(), record.outcome.as_str());
        tracing::error!(request_id, action = record.action, outcome, %error, "the access is not recorded yet: its answer is withheld");
        let record = withheld(record);
        if matches!(error, AccessLogError::TooLarge { .. }) {
            self.record_now_or_later(shortened(record)).await;
            return Err(RecordingError::TooLarge);
        }
        self.unwritten.with(|kept| if reached_handler { kept.keep(record) } else { kept.count(record) });
        Err(RecordingError::Unwritable)
    }

    /// Writes the record of a completed action, now or as soon as the log can be written.
    pub(crate) async fn record_now_or_later(&self, record: AccessRecord) {
        if let Err(error) = self.stored.append(&record).await {
            tracing::error!(%error, action = record.action, "an access is not recorded yet");
            self.unwritten.with(|kept| kept.keep(record));
        }
    }

    /// Waits until there is a record that could not be written.
    #[boxed]
    pub async fn wait_for_unwritten(&self) {
        while self.unwritten.is_empty() {
            self.unwritten.added.notified().await;
        }
    }

    /// Writes the records that could not be written earlier. Must not be cancelled or run concurrently.
    ///
    /// # Errors
    /// The log cannot be written. The remaining records stay in memory.
    #[boxed]
    pub async fn write_unwritten(&self) -> Result<(), InternalError> {
        loop {
            let next = self.unwritten.kept.lock().unwrap_or_else(PoisonError::into_inner).take();
            let Some(record) = next else { return Ok(()) };
            if let Err(error) = self.stored.append(&record).await {
                self.unwritten.with(|kept| kept.put_back(record));
                return Err(error.into());
            }
        }
    }
}
