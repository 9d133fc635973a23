//! Remembers the TLS error that ended a connection. If an HTTP/2 client reads an error while no call is waiting, it discards the error,
//! and the next call learns only that it was cancelled.

use std::error::Error as StdError;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::explain::explain_tls_error;

/// The TLS error that ended a connector's last connection, for example because the other side refused our certificate.
#[derive(Debug, Clone, Default)]
pub struct FirstFailure(Arc<Mutex<Option<rustls::Error>>>);

#[derive(Debug, thiserror::Error)]
#[error("the connection ended: {0}")]
struct ConnectionEnded(#[source] rustls::Error);

impl FirstFailure {
    /// Returns the error of a call. If that does not mention TLS and TLS ended the connection, returns the TLS error instead.
    pub fn tls_error_or(&self, error: Box<dyn StdError + Send + Sync>) -> Box<dyn StdError + Send + Sync> {
        if explain_tls_error(&*error).is_some() {
            return error;
        }
        match self.lock().clone() {
            Some(ended) => ConnectionEnded(ended).into(),
            None => error,
        }
    }

    /// Forgets the error of the connection before.
    pub(crate) fn watch<S>(&self, stream: S) -> ErrorKeepingStream<S> {
        *self.lock() = None;
        ErrorKeepingStream { stream, first_failure: self.clone() }
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Option<rustls::Error>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A stream that stores its first TLS error.
#[derive(Debug)]
pub struct ErrorKeepingStream<S> {
    stream: S,
    first_failure: FirstFailure,
}

impl<S: AsyncRead + Unpin> AsyncRead for ErrorKeepingStream<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.stream).poll_read(cx, buf);
        if let Poll::Ready(Err(error)) = &read
            && let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>())
        {
            self.first_failure.lock().get_or_insert_with(|| error.clone());
        }
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for ErrorKeepingStream<S> {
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

#[cfg(test)]
mod tests {
    use rustls::AlertDescription;
    use tokio::io::AsyncReadExt as _;

    use super::*;

    /// A stream whose only read fails with this alert.
    struct Refusing(AlertDescription);

    impl AsyncRead for Refusing {
        fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, _: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, rustls::Error::AlertReceived(self.0))))
        }
    }

    #[tokio::test]
    async fn a_cancelled_call_reports_why_its_connection_ended() {
        let first_failure = FirstFailure::default();
        let cancelled = || Box::<dyn StdError + Send + Sync>::from("operation was canceled");
        assert_eq!(first_failure.tls_error_or(cancelled()).to_string(), "operation was canceled");
        first_failure.watch(Refusing(AlertDescription::UnknownCA)).read_u8().await.unwrap_err();
        let told = explain_tls_error(&*first_failure.tls_error_or(cancelled())).unwrap();
        assert!(told.contains("not issued by a root that it trusts for our trust domain"), "{told}");
        // If the call's own error is a TLS error, it stays.
        let own = io::Error::other(rustls::Error::AlertReceived(AlertDescription::CertificateExpired));
        assert!(explain_tls_error(&*first_failure.tls_error_or(own.into())).unwrap().contains("expired"));
        let _next = first_failure.watch(tokio::io::empty());
        assert_eq!(first_failure.tls_error_or(cancelled()).to_string(), "operation was canceled");
    }
}
