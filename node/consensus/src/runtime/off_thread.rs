//! Runs file work and long computations where they delay no other task.

use std::io;

use crate::runtime::random;

/// Runs `work` on a thread for blocking work. The simulation has only one thread, and runs it at once.
pub(crate) async fn off_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> io::Result<T> {
    if random::is_seeded() {
        return Ok(work());
    }
    tokio::task::spawn_blocking(work).await.map_err(io::Error::other)
}
