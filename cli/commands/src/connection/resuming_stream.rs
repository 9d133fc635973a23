//! Reads a node's stream, and resumes it after a lost connection.

use std::path::Path;
use std::time::{Duration, Instant};

use comity_client::{CallError, StatusCode};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::clean;
use comity_system::file::write_whole;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// The first wait before connecting again.
const BACKOFF_MIN: Duration = Duration::from_millis(200);
/// The longest wait before connecting again.
const BACKOFF_MAX: Duration = Duration::from_secs(10);

/// Why a stream ended.
pub(crate) enum StreamEnd {
    /// All requested leaves were read, or stdout was closed.
    Done,
    /// The connection was lost, and should be opened again.
    Disconnected(Box<Failure>),
}

/// A resumable stream.
pub(crate) trait Feed {
    /// The next leaf to read, or another number that grows with what was read.
    fn next(&self) -> u64;

    /// The position at which the stream continues, as it is shown to people.
    fn place(&self) -> String {
        format!("log entry {}", self.next())
    }

    /// Connects and reads until the stream ends.
    async fn read(&mut self, session: &mut Session<'_>, connection: &mut ConnectionState)
    -> Result<StreamEnd, Failure>;
}

/// The state of the connection to the node.
#[derive(Debug)]
pub(crate) struct ConnectionState {
    was_connected: bool,
    last_heard: Instant,
}

impl ConnectionState {
    /// Notes that a message arrived.
    pub(crate) fn note_message(&mut self) {
        self.was_connected = true;
        self.last_heard = Instant::now();
    }
}

/// Reads a feed to its end, reconnecting as needed. Gives up when the node was unreachable for `reconnect_timeout`.
pub(crate) async fn follow(
    session: &mut Session<'_>,
    feed: &mut impl Feed,
    reconnect_timeout: Duration,
) -> Result<(), Failure> {
    let (mut connection, mut backoff) =
        (ConnectionState { was_connected: false, last_heard: Instant::now() }, BACKOFF_MIN);
    loop {
        let begun = feed.next();
        let lost = match feed.read(session, &mut connection).await? {
            StreamEnd::Done => return Ok(()),
            // A failure of the first attempt is probably a mistake, so report it at once.
            StreamEnd::Disconnected(failure) if !connection.was_connected => return Err(*failure),
            StreamEnd::Disconnected(failure) => failure,
        };
        if connection.last_heard.elapsed() > reconnect_timeout {
            return Err(*lost);
        }
        if feed.next() > begun {
            backoff = BACKOFF_MIN;
        }
        session.output.note(&format!("connecting again from {}: {}", feed.place(), clean(lost.message())));
        tokio::time::sleep(backoff).await;
        backoff = (backoff * 2).min(BACKOFF_MAX);
    }
}

/// Decides whether to reconnect. A failure with a specific exit code, such as a missing certificate, is final.
pub(crate) fn retry_or_fail(failure: Failure) -> Result<StreamEnd, Failure> {
    if failure.exit() == Exit::Error { Ok(StreamEnd::Disconnected(Box::new(failure))) } else { Err(failure) }
}

/// Decides whether to reconnect. A denied call or a missing resource is final.
pub(crate) fn retry_or_refuse(asked: &CallContext, error: CallError) -> Result<StreamEnd, Failure> {
    let is_final = matches!(
        error.code(),
        Some(
            StatusCode::PermissionDenied
                | StatusCode::Unauthenticated
                | StatusCode::InvalidArgument
                | StatusCode::OutOfRange
                | StatusCode::Unimplemented
        )
    );
    let failure = asked.refused(error);
    let is_final = is_final || failure.exit() == Exit::NotAuthenticated;
    if is_final { Err(failure) } else { Ok(StreamEnd::Disconnected(Box::new(failure))) }
}

/// INVARIANT: what was printed is on the disk before the cursor moves past it, if the output is a file.
pub(crate) fn save_cursor(path: &Path, cursor: &[u8]) -> Result<(), Failure> {
    #[cfg(unix)]
    if let Ok(output) = std::os::fd::AsFd::as_fd(&std::io::stdout()).try_clone_to_owned().map(std::fs::File::from)
        && output.metadata().is_ok_and(|it| it.is_file())
    {
        output.sync_data().map_err(|error| Failure::error(format!("stdout cannot be written: {error}")))?;
    }
    write_whole(path, cursor).map_err(Failure::unwritable(path))
}
