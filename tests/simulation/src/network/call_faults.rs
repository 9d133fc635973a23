//! Loses requests and answers. The caller times out and cannot tell which of the two was lost.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use http::HeaderValue;
use tonic::Status;
use tonic::body::Body;
use tower::{Layer, Service};

use super::{CallFault, Network};

/// Longer than any node waits for an answer. Calls that never ended would fill their connection.
const GIVEN_UP_AFTER: Duration = Duration::from_secs(100);

const DATE: &str = "Mon, 24 Nov 2025 16:00:00 GMT";

/// Adds call faults to a node's server.
#[derive(Clone)]
pub(crate) struct CallFaultLayer(pub(crate) Arc<Network>);

impl<S> Layer<S> for CallFaultLayer {
    type Service = WithCallFaults<S>;

    fn layer(&self, inner: S) -> WithCallFaults<S> {
        WithCallFaults { inner, network: Arc::clone(&self.0) }
    }
}

/// A server that loses some requests and answers.
#[derive(Clone)]
pub(crate) struct WithCallFaults<S> {
    inner: S,
    network: Arc<Network>,
}

impl<S> Service<http::Request<Body>> for WithCallFaults<S>
where
    S: Service<http::Request<Body>, Response = http::Response<Body>> + Clone + Send + 'static,
    S::Future: Send,
    S::Error: Send,
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = Pin<Box<dyn Future<Output = Result<S::Response, S::Error>> + Send>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let fault = self.network.draw_call_fault();
        // Uses the service that was polled as ready, and leaves the clone in its place.
        let clone = self.inner.clone();
        let mut inner = std::mem::replace(&mut self.inner, clone);
        Box::pin(async move {
            let answer = if fault == CallFault::RequestLost { None } else { Some(inner.call(request).await) };
            let answer = match answer {
                Some(answer) if fault == CallFault::None => answer,
                _ => {
                    tokio::time::sleep(GIVEN_UP_AFTER).await;
                    Ok(Status::deadline_exceeded("lost").into_http())
                }
            };
            // hyper would write the real date. Its length changes what fits into one message, so a seed would not
            // repeat.
            answer.map(|mut answer| {
                answer.headers_mut().insert(http::header::DATE, HeaderValue::from_static(DATE));
                answer
            })
        })
    }
}
