//! Ends streamed answers when the access log cannot be written. Only their start is recorded, so they must not go on
//! sending data during a failure of unknown length. They also end when the pinned keys stop admitting their reader.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use comity_app::Node;
use http::HeaderMap;
use http_body::Frame;
use tonic::body::Body;
use tonic::{Code, Status};

use crate::connection::ConnectionInfo;
use crate::status;
use crate::table::{Listener, Rpc};

/// How long an internal error is delayed. A stream that reads the log can hit a disk failure before the log notices it
/// and can give the real reason.
const UNEXPLAINED_FOR: Duration = Duration::from_secs(2);

/// The response body of a streaming call.
pub(crate) struct RecordedStream {
    answers: Body,
    refusal: Pin<Box<dyn Future<Output = Status> + Send>>,
    unexplained: Option<(Frame<Bytes>, Pin<Box<tokio::time::Sleep>>)>,
    is_cut: bool,
}

impl RecordedStream {
    /// Forwards answers while the log can be written and the reader is admitted, then ends with an error.
    pub(crate) fn new(node: Arc<Node>, rpc: &'static Rpc, connection: ConnectionInfo, answers: Body) -> Self {
        let is_person = rpc.listener == Listener::Operator;
        let refusal = Box::pin(async move {
            let reader = &connection.peer;
            let mut stopping = node.stopping();
            tokio::select! {
                // Health and reflection outlast a failure of the log, and would never end by themselves.
                () = connection.lifetime.over(), if !rpc.ends_with_log => Status::unavailable("the connection ends"),
                _ = stopping.wait_for(|stops| *stops), if !rpc.ends_with_log => Status::unavailable("the node stops"),
                (_, why) = node.access_log.wait_for_write_failure(), if rpc.ends_with_log => {
                    status::access_log_unavailable(is_person.then_some(why))
                }
                why = node.pins.refused(&reader.id, reader.logged.key, rpc), if is_person => {
                    status::not_admitted(why, reader)
                }
            }
        });
        Self { answers, refusal, unexplained: None, is_cut: false }
    }
}

impl http_body::Body for RecordedStream {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        if self.is_cut {
            return Poll::Ready(None);
        }
        // INVARIANT: the log's state is checked before each frame.
        if let Poll::Ready(refusal) = self.refusal.as_mut().poll(cx) {
            // Dropping the body stops its producer.
            (self.answers, self.is_cut) = (Body::empty(), true);
            let mut trailers = HeaderMap::new();
            return Poll::Ready(Some(refusal.add_header(&mut trailers).map(|()| Frame::trailers(trailers))));
        }
        if let Some((_, delay)) = &mut self.unexplained {
            ready!(delay.as_mut().poll(cx));
            self.is_cut = true;
            return Poll::Ready(self.unexplained.take().map(|(end, _)| Ok(end)));
        }
        match ready!(Pin::new(&mut self.answers).poll_frame(cx)) {
            Some(Ok(end)) if is_unexplained(&end) => {
                // Dropping the stream records its end, which reveals whether the log can be written.
                self.answers = Body::empty();
                self.unexplained = Some((end, Box::pin(tokio::time::sleep(UNEXPLAINED_FOR))));
                cx.waker().wake_by_ref();
                Poll::Pending
            }
            answer => Poll::Ready(answer),
        }
    }

    fn is_end_stream(&self) -> bool {
        self.is_cut || (self.unexplained.is_none() && self.answers.is_end_stream())
    }
}

fn is_unexplained(frame: &Frame<Bytes>) -> bool {
    let trailers = frame.trailers_ref();
    trailers.and_then(Status::from_header_map).is_some_and(|status| status.code() == Code::Internal)
}
