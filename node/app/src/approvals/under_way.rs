//! Tracks running requests, so that the same one never runs twice at the same time.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use comity_core::SpiffeId;

/// Requests that are being carried out, by author and id.
#[derive(Debug, Default)]
pub(super) struct UnderWay(Mutex<BTreeSet<(String, String)>>);

impl UnderWay {
    /// Marks the request as running. Returns `false` if it already was.
    pub(super) fn begin(&self, author: &SpiffeId, request_id: &str) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert((author.to_string(), request_id.to_owned()))
    }

    pub(super) fn end(&self, author: &SpiffeId, request_id: &str) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&(author.to_string(), request_id.to_owned()));
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_request_runs_once_at_a_time_for_each_author() {
        let [one, other]: [SpiffeId; 2] =
            ["desk-1", "desk-2"].map(|name| format!("spiffe://fr.comity.example/operator/{name}").parse().unwrap());
        let running = UnderWay::default();
        assert!(running.begin(&one, "a") && running.begin(&one, "b") && running.begin(&other, "a"));
        assert!(!running.begin(&one, "a"));
        running.end(&one, "a");
        assert!(running.begin(&one, "a") && !running.begin(&other, "a"));
    }
}
