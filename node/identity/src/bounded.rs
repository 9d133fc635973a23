//! Ends a connection when the certificate that the node at its far end showed ends.

use std::future::Future as _;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use comity_core::Timestamp;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Sleep;
use tokio_rustls::client::TlsStream;

use crate::certificate::Leaf;
use crate::refusal::RefusedCertificate;

/// A connection that its caller drops at the end of the remote side's certificate. The remote side alone would decide otherwise how long it may
/// go on with one that has ended.
#[derive(Debug)]
pub struct Bounded<S> {
    stream: TlsStream<S>,
    not_after: Timestamp,
    end: Pin<Box<Sleep>>,
}

impl<S> Bounded<S> {
    /// # Errors
    /// The remote side showed no certificate that can be read. The handshake of a [`MemberConnector`](crate::MemberConnector) refuses those.
    pub fn new(stream: TlsStream<S>) -> io::Result<Self> {
        let (_, session) = stream.get_ref();
        let leaf = session.peer_certificates().and_then(<[_]>::first).ok_or(RefusedCertificate::Malformed);
        let not_after = leaf.and_then(|leaf| Leaf::from_der(leaf)).map_err(io::Error::other)?.not_after;
        let now = Timestamp::from_jiff(jiff::Timestamp::now());
        let left = u64::try_from(not_after.as_micros().saturating_sub(now.as_micros())).unwrap_or_default();
        Ok(Self { stream, not_after, end: Box::pin(tokio::time::sleep(Duration::from_micros(left))) })
    }

    fn ensure_valid(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        if self.end.is_elapsed() || self.end.as_mut().poll(cx).is_ready() {
            return Err(io::Error::other(RefusedCertificate::Expired { not_after: self.not_after }));
        }
        Ok(())
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncRead for Bounded<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.ensure_valid(cx)?;
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for Bounded<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
