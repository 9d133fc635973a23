//! Reads the access log oldest first, each leaf once, and reconnects after failures.

use std::ops::ControlFlow;
use std::path::Path;
use std::time::Duration;

use comity_client::accesses::{AccessFilter, AccessWatch, Cursor, InOrder, InvalidAccess, LoggedAccess, WatchRange};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::cursor_file::CursorFile;
use super::filter::Filter;
use super::from_files::walk_files;
use super::unsearched::{note_archived, note_loss};
use crate::connection::refusal::CallContext;
use crate::connection::resuming_stream::{self, ConnectionState, StreamEnd, retry_or_fail, retry_or_refuse};
use crate::connection::session::Session;

/// How long to try reconnecting, unless the log is followed.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// How far the log is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach<'a> {
    /// To the leaf that is the last one when reading begins.
    Present,
    /// Without end. Starts now unless the filter has `since` or there is a cursor.
    Follow {
        /// How long the node may be unreachable.
        reconnect_timeout: Duration,
        /// The file that keeps the position.
        cursor: Option<&'a Path>,
    },
}

/// Passes the matching accesses to `take`, in order, until it breaks.
pub(super) async fn walk<T>(
    session: &mut Session<'_>,
    filter: &Filter,
    reach: Reach<'_>,
    take: T,
) -> Result<(), Failure>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    if !filter.time.files.is_empty() {
        return match reach {
            Reach::Present => walk_files(session, filter, take).await,
            Reach::Follow { .. } => Err(Failure::usage("--follow cannot be used with --in: files do not grow")),
        };
    }
    let (reconnect_timeout, file) = match reach {
        Reach::Present => (RECONNECT_TIMEOUT, None),
        Reach::Follow { reconnect_timeout, cursor: None } => (reconnect_timeout, None),
        Reach::Follow { reconnect_timeout, cursor: Some(path) } => {
            let since = filter.time.since.map(|since| since.0);
            (reconnect_timeout, Some(CursorFile::open(path, &session.node().await?, since)?))
        }
    };
    let (mut order, cursor) = (InOrder::default(), file.as_ref().map(|file| file.read.clone()).unwrap_or_default());
    if file.is_some() {
        order.skip_to(cursor.next().unwrap_or_default()).map_err(invalid)?;
    }
    let (follows, began) = (reach != Reach::Present, jiff::Timestamp::now());
    let since = file.as_ref().map_or(filter.time.since.map(|since| since.0), |file| file.since);
    let mut feed = Walk { filter, follows, since, began, order, cursor, file, archived: 0, take };
    resuming_stream::follow(session, &mut feed, reconnect_timeout).await
}

struct Walk<'a, T> {
    filter: &'a Filter,
    follows: bool,
    /// The start time, which overrides that of the filter.
    since: Option<jiff::Timestamp>,
    began: jiff::Timestamp,
    order: InOrder,
    /// What a follower has shown.
    cursor: Cursor,
    file: Option<CursorFile>,
    /// The number of archived leaves that was last reported.
    archived: u64,
    take: T,
}

impl<T> resuming_stream::Feed for Walk<'_, T>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    fn next(&self) -> u64 {
        self.order.next().unwrap_or_default()
    }

    async fn read(
        &mut self,
        session: &mut Session<'_>,
        connection: &mut ConnectionState,
    ) -> Result<StreamEnd, Failure> {
        let asked = CallContext::about("access log", "comity node status");
        let node = match session.node().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let is_restored = match self.cursor.rewind(&node).await {
            Ok(is_restored) => is_restored,
            Err(error) => return retry_or_refuse(&asked, error),
        };
        // INVARIANT: a follower goes on after the last leaf that it has shown and that the log still has. Leaves that
        // the filter has skipped since may have been lost, and their numbers used again.
        if let Some(next) = self.cursor.next().or((is_restored || self.file.is_some()).then_some(0)) {
            self.order = InOrder::default();
            self.order.skip_to(next).map_err(invalid)?;
        }
        let from = self.order.next().unwrap_or_default();
        if is_restored {
            session
                .output
                .note(&format!("the log has lost log entries that were shown: their numbers repeat from {from}"));
            self.since = self.since.or((from == 0 && self.file.is_none()).then_some(self.began));
        }
        let range = match self.follows {
            true if self.order.next().is_none() && self.since.is_none() => WatchRange::FollowNew,
            true => WatchRange::Follow { from },
            false => WatchRange::ToPresent { from },
        };
        let wanted = AccessFilter { since: self.since, ..self.filter.at(&node)? };
        let mut watch = match AccessWatch::open(&node, &wanted, range).await {
            Ok(watch) => watch,
            Err(error) => return retry_or_refuse(&asked, error),
        };
        loop {
            let batch = match watch.next().await {
                Ok(Some(batch)) => batch,
                Ok(None) => return Ok(StreamEnd::Disconnected(Box::new(Failure::error("the node closed the stream")))),
                Err(error) => return retry_or_refuse(&asked, error),
            };
            connection.note_message();
            // More may have been archived while the connection was down.
            if batch.unsearched.archived > self.archived.max(self.order.next().unwrap_or_default()) {
                self.archived = batch.unsearched.archived;
                note_archived(session, batch.unsearched.archived);
            }
            note_loss(session, batch.unsearched.loss_time.filter(|_| !self.follows));
            if self.follows && self.order.next().is_none() {
                session.output.note(&format!("following from log entry {}; Ctrl-C stops it", batch.next));
            }
            let flow = self.taken(session, batch.accesses)?;
            if let Some(file) = self.file.as_mut().filter(|file| file.read != self.cursor) {
                file.read.clone_from(&self.cursor);
                file.save()?;
            }
            if flow.is_break() || session.output.is_closed() {
                return Ok(StreamEnd::Done);
            }
            self.order.skip_to(batch.next).map_err(invalid)?;
            if batch.is_last {
                return Ok(StreamEnd::Done);
            }
        }
    }
}

impl<T> Walk<'_, T>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    fn taken(&mut self, session: &mut Session<'_>, records: Vec<LoggedAccess>) -> Result<ControlFlow<()>, Failure> {
        for record in records {
            self.order.take(record.leaf).map_err(invalid)?;
            let (leaf, time) = (record.leaf, record.time);
            let flow = (self.take)(session, record)?;
            if self.follows && !session.output.is_closed() {
                self.cursor.add(leaf, time);
            }
            if flow.is_break() || session.output.is_closed() {
                return Ok(ControlFlow::Break(()));
            }
        }
        Ok(ControlFlow::Continue(()))
    }
}

/// The failure of a command whose node sends something that is not an access log.
pub(super) fn invalid(error: InvalidAccess) -> Failure {
    Failure::new(Exit::VerificationFailed, format!("access log: {error}")).next("comity audit verify")
}
