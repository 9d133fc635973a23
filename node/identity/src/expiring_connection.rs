//! Ends a connection when the certificate of the node at its other end expires or is revoked.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_rustls::client::TlsStream;

use crate::anchors::SharedTrust;
use crate::refusal::RefusedCertificate;
use crate::verifier::server_of;

/// A connection that fails as soon as the remote side's certificate is no longer valid. Otherwise only the remote side would decide how
/// long it lasts.
pub struct ExpiringConnection<S> {
    stream: TlsStream<S>,
    end: Pin<Box<dyn Future<Output = RefusedCertificate> + Send>>,
    ended: Option<RefusedCertificate>,
}

impl<S> ExpiringConnection<S> {
    /// `trust` is that of the handshake.
    ///
    /// # Errors
    /// The certificate has become invalid since the handshake.
    pub fn new(stream: TlsStream<S>, trust: &SharedTrust) -> io::Result<Self> {
        let peer = server_of(stream.get_ref().1, trust).map_err(io::Error::other)?;
        let (not_after, revoked) = (peer.not_after, peer.until_revoked(&trust.load()));
        let now = comity_system::now();
        let left = u64::try_from(not_after.as_micros().saturating_sub(now.as_micros())).unwrap_or_default();
        let expired = tokio::time::sleep(Duration::from_micros(left));
        let end = Box::pin(async move {
            tokio::select! {
                () = expired => RefusedCertificate::Expired { not_after },
                () = revoked => RefusedCertificate::revoked(&peer.id, &peer.logged),
            }
        });
        Ok(Self { stream, end, ended: None })
    }

    fn ensure_valid(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        if self.ended.is_none()
            && let Poll::Ready(refusal) = self.end.as_mut().poll(cx)
        {
            self.ended = Some(refusal);
        }
        self.ended.clone().map_or(Ok(()), |refusal| Err(io::Error::other(refusal)))
    }
}

impl<S> std::fmt::Debug for ExpiringConnection<S> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Bounded").field("ended", &self.ended).finish_non_exhaustive()
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncRead for ExpiringConnection<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.ensure_valid(cx)?;
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for ExpiringConnection<S> {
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
