//! Notes what a node says beside each answer: how old its data may be, and whether damaged records are left out. Also
//! notes which error ended the connection.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use comity_core::messages::rpc::Rpc;
use comity_identity::FirstFailure;
use tonic::Status;
use tonic::codegen::{Service, StdError, http};

use crate::refusal::transport_error;

/// How long ago the node last knew that its list was up to date.
const AGE_HEADER: &str = "comity-list-age-ms";
/// The caller is cleared for a record or an approval that is damaged.
const DAMAGED_HEADER: &str = "comity-damaged";

/// Marks a request whose answer's age is not noted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct IgnoreAge;

/// How far several answers can be relied on.
#[derive(Debug, Clone, Default)]
pub struct Freshness {
    oldest_ms: Arc<AtomicU64>,
    misses_damaged: Arc<AtomicBool>,
}

impl Freshness {
    /// `None` if every answer was up to date.
    pub fn oldest(&self) -> Option<Duration> {
        let age_ms = self.oldest_ms.load(Ordering::Relaxed);
        (age_ms > 0).then(|| Duration::from_millis(age_ms))
    }

    /// Whether the last answer has said that lists and searches leave out something that is damaged.
    pub fn misses_damaged(&self) -> bool {
        self.misses_damaged.load(Ordering::Relaxed)
    }

    fn note(&self, headers: &http::HeaderMap) {
        let age = headers.get(AGE_HEADER).and_then(|value| value.to_str().ok()).and_then(|text| text.parse().ok());
        self.oldest_ms.fetch_max(age.unwrap_or(0), Ordering::Relaxed);
        self.misses_damaged.store(headers.contains_key(DAMAGED_HEADER), Ordering::Relaxed);
    }
}

/// Calls whose answers' age is noted. Their errors say if TLS ended the connection, and if a change may have been
/// made all the same.
#[derive(Debug, Clone)]
pub struct ObservedCalls<S> {
    calls: S,
    freshness: Freshness,
    first_failure: FirstFailure,
}

impl<S> ObservedCalls<S> {
    pub fn new(calls: S, freshness: Freshness, first_failure: FirstFailure) -> Self {
        Self { calls, freshness, first_failure }
    }

    pub(crate) fn freshness(&self) -> &Freshness {
        &self.freshness
    }
}

impl<S, B, R> Service<http::Request<B>> for ObservedCalls<S>
where
    S: Service<http::Request<B>, Response = http::Response<R>>,
    S::Future: Send + 'static,
    S::Error: Into<StdError>,
{
    type Response = S::Response;
    type Error = StdError;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Self::Error>> + Send>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.calls.poll_ready(cx).map_err(|error| self.first_failure.tls_error_or(error.into()))
    }

    fn call(&mut self, request: http::Request<B>) -> Self::Future {
        let is_noted = request.extensions().get::<IgnoreAge>().is_none();
        let name = request.uri().path().strip_prefix("/comity.v1.");
        let can_change = name.and_then(Rpc::find).is_some_and(|rpc| !rpc.only_reads);
        let (answer, freshness) = (self.calls.call(request), self.freshness.clone());
        let first_failure = self.first_failure.clone();
        Box::pin(async move {
            let response = match answer.await.map_err(|error| first_failure.tls_error_or(error.into())) {
                Ok(response) => response,
                Err(error) if can_change => {
                    let status = Status::from_error(error);
                    return Err(transport_error(&status).unwrap_or(status).into());
                }
                Err(error) => return Err(error),
            };
            // The node's gRPC server enforces the caller's deadline, too.
            let status = can_change.then(|| Status::from_header_map(response.headers())).flatten();
            if let Some(status) = status.as_ref().and_then(transport_error) {
                return Err(status.into());
            }
            if is_noted {
                freshness.note(response.headers());
            }
            Ok(response)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_answer_counts() {
        let freshness = Freshness::default();
        assert_eq!(freshness.oldest(), None);
        for (age, expected) in [("0", None), ("1500", Some(1_500)), ("20", Some(1_500)), ("soon", Some(1_500))] {
            let mut headers = http::HeaderMap::new();
            headers.insert(AGE_HEADER, age.parse().unwrap());
            freshness.note(&headers);
            assert_eq!(freshness.oldest(), expected.map(Duration::from_millis), "{age}");
        }
    }
}
