//! Ends a connection on which nothing arrives any more.
//!
//! HTTP/2 pings make the other node send something. Their own time limit cannot tell a dead line from a slow one,
//! because a ping waits behind a large message.

use std::future::Future as _;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep};

use crate::transport::bandwidth::time_to_carry;

/// After this time without an answer, HTTP/2 sends a ping.
pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(5);
/// How long the answer to a ping may take on an idle line.
pub(crate) const PING_TIMEOUT: Duration = Duration::from_secs(5);
/// The most time that is added for what was written. It suffices for the largest command.
const BACKLOG_MAX: Duration = Duration::from_secs(20);

/// A connection that fails if it is silent for longer than a ping would need on the slowest line.
pub(crate) struct WatchedLine<S> {
    stream: S,
    /// When all that was written would have passed the slowest line.
    carried_at: Instant,
    /// When something last arrived.
    heard_at: Instant,
    /// The longest that a ping could have waited behind other bytes since then.
    backlog: Duration,
    timer: Pin<Box<Sleep>>,
}

impl<S> WatchedLine<S> {
    pub(crate) fn new(stream: S) -> Self {
        let now = Instant::now();
        let timer = Box::pin(tokio::time::sleep_until(now));
        Self { stream, carried_at: now, heard_at: now, backlog: Duration::ZERO, timer }
    }

    fn note_read(&mut self) {
        self.heard_at = Instant::now();
        self.backlog = self.carried_at.saturating_duration_since(self.heard_at);
    }

    fn note_written(&mut self, bytes: usize) {
        let now = Instant::now();
        let backlog = (self.carried_at.saturating_duration_since(now) + time_to_carry(bytes)).min(BACKLOG_MAX);
        self.carried_at = now + backlog;
        self.backlog = self.backlog.max(backlog);
    }

    /// Fails once the line has been silent for too long.
    fn poll_silence(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let deadline = self.heard_at + PING_INTERVAL + PING_TIMEOUT + self.backlog;
        self.timer.as_mut().reset(deadline);
        let silent = || Err(io::Error::new(io::ErrorKind::TimedOut, "nothing arrives on the connection"));
        self.timer.as_mut().poll(cx).map(|()| silent())
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for WatchedLine<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.stream).poll_read(cx, buf);
        if read.is_pending() {
            return self.poll_silence(cx);
        }
        self.note_read();
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for WatchedLine<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = std::task::ready!(Pin::new(&mut self.stream).poll_write(cx, bytes))?;
        self.note_written(written);
        Poll::Ready(Ok(written))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    /// How many seconds of the paused clock a line that never answers is kept, after so many bytes were written.
    async fn kept_seconds(written: usize) -> u64 {
        let (near, _far) = tokio::io::duplex(written.max(1));
        let mut line = WatchedLine::new(near);
        let began = Instant::now();
        line.write_all(&vec![0; written]).await.unwrap();
        assert_eq!(line.read_u8().await.unwrap_err().kind(), io::ErrorKind::TimedOut);
        began.elapsed().as_secs()
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_line_is_given_time_only_for_what_was_written() {
        assert_eq!(kept_seconds(0).await, 10);
        assert_eq!(kept_seconds(320_000).await, 20);
        assert_eq!(kept_seconds(5_000_000).await, 30);
    }

    #[tokio::test(start_paused = true)]
    async fn a_line_on_which_something_arrives_is_kept() {
        let (near, mut far) = tokio::io::duplex(8);
        let mut line = WatchedLine::new(near);
        tokio::spawn(async move {
            for _ in 0..8 {
                tokio::time::sleep(Duration::from_secs(9)).await;
                far.write_u8(1).await.unwrap();
            }
        });
        assert_eq!(line.read_u64().await.unwrap(), u64::from_be_bytes([1; 8]));
    }
}
