//! Runs one handshake with a time limit, and returns the verifier's reason if it fails.
//!
//! rustls chooses the alert for the other side from the verifier's error. Only its standard errors give a helpful alert, but they cannot
//! contain our reason. So the verifier stores its reason in a task-local cell here, and the failed handshake reads it. The other side
//! gets the right alert, and this side gets the full reason.

use std::cell::RefCell;
use std::io;
use std::time::Duration;

use crate::refusal::RefusedCertificate;

tokio::task_local! {
    static REFUSAL: RefCell<Option<RefusedCertificate>>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "no TLS handshake within {timeout_ms} ms: check that a comity node listens there and that the network connection works"
)]
pub(crate) struct HandshakeTimedOut {
    timeout_ms: u128,
}

/// Waits for a handshake. If the verifier refused the certificate, the error contains the [`RefusedCertificate`].
pub(crate) async fn run<S>(handshake: impl Future<Output = io::Result<S>>, timeout: Duration) -> io::Result<S> {
    let bounded = async {
        let result = match tokio::time::timeout(timeout, handshake).await {
            Ok(result) => result,
            Err(_) => {
                let timed_out = HandshakeTimedOut { timeout_ms: timeout.as_millis() };
                Err(io::Error::new(io::ErrorKind::TimedOut, timed_out))
            }
        };
        result.map_err(|error| match REFUSAL.with(RefCell::take) {
            Some(refusal) => io::Error::new(io::ErrorKind::InvalidData, refusal),
            None => error,
        })
    };
    REFUSAL.scope(RefCell::default(), bounded).await
}

/// Stores the verifier's reason for the handshake that this task is running.
pub(crate) fn note(refusal: &RefusedCertificate) {
    // Outside of `run`, nobody reads the reason. The caller of rustls gets only the standard error.
    let _ = REFUSAL.try_with(|cell| cell.replace(Some(refusal.clone())));
}
