//! The reports that were shown lately. Each has an address, so that reloading or saving it screens nothing.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::body::Bytes;

/// They name customers, so they are kept only in memory, and only for as long as somebody may be reading them.
const KEPT_FOR: Duration = Duration::from_secs(30 * 60);
/// Beyond this the oldest are forgotten early. The newest is kept whatever its size.
const KEPT_MAX_BYTES: usize = 256 << 20;

pub(super) struct KeptReport {
    /// The random part of its address.
    pub(super) token: String,
    /// The name under which it is saved, without an ending.
    pub(super) file_stem: String,
    /// With the links that the saved file lacks.
    pub(super) shown: Bytes,
    pub(super) html: Bytes,
    pub(super) csv: Option<Bytes>,
}

/// Oldest first.
#[derive(Clone, Default)]
pub(super) struct KeptReports(Arc<Mutex<VecDeque<Arc<KeptReport>>>>);

impl KeptReport {
    fn bytes(&self) -> usize {
        self.shown.len() + self.html.len() + self.csv.as_ref().map_or(0, Bytes::len)
    }
}

impl KeptReports {
    pub(super) fn keep(&self, report: KeptReport) {
        let token = report.token.clone();
        let mut all = self.lock();
        let mut bytes = all.iter().map(|kept| kept.bytes()).sum::<usize>() + report.bytes();
        while bytes > KEPT_MAX_BYTES
            && let Some(oldest) = all.pop_front()
        {
            bytes -= oldest.bytes();
        }
        all.push_back(Arc::new(report));
        let reports = self.clone();
        tokio::spawn(async move {
            tokio::time::sleep(KEPT_FOR).await;
            reports.lock().retain(|kept| kept.token != token);
        });
    }

    pub(super) fn get(&self, token: &str) -> Option<Arc<KeptReport>> {
        self.lock().iter().find(|kept| kept.token == token).cloned()
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<Arc<KeptReport>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
