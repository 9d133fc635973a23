//! Reads the access log oldest first, each leaf once, and reconnects after failures.

use std::ops::ControlFlow;
use std::time::Duration;

use comity_client::accesses::{AccessWatch, InOrder, InvalidAccess, LoggedAccess, WatchRange};

use super::filter::Filter;
use super::from_files::walk_files;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::following::{self, ConnectionState, Ended, retry_or_fail, retry_or_refuse};
use crate::refusal::Asked;
use crate::session::Session;

/// How long to try reconnecting, unless the log is followed.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// How far the log is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    /// To the leaf that is the last one when reading begins.
    Present,
    /// Without end. Starts now unless the filter has `since`.
    Follow {
        /// How long the node may be unreachable.
        reconnect_timeout: Duration,
    },
}

/// Passes the matching accesses to `take`, in order, until it breaks.
pub(super) async fn walk<T>(session: &mut Session<'_>, filter: &Filter, reach: Reach, take: T) -> Result<(), Failure>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    if !filter.time.files.is_empty() {
        return match reach {
            Reach::Present => walk_files(session, filter, take).await,
            Reach::Follow { .. } => Err(Failure::usage("--follow cannot be used with --in: files do not grow")),
        };
    }
    let reconnect_timeout = match reach {
        Reach::Present => RECONNECT_TIMEOUT,
        Reach::Follow { reconnect_timeout } => reconnect_timeout,
    };
    let mut feed = Walk { filter, follows: reach != Reach::Present, order: InOrder::default(), archived: 0, take };
    following::follow(session, &mut feed, reconnect_timeout).await
}

/// Tells the user that archived leaves are not searched.
pub(super) fn note_archived(session: &mut Session<'_>, archived: u64) {
    if archived > 0 {
        session
            .output
            .note(&format!(
                "leaves before {archived} are archived and are not searched: comity audit segments names the files, --in FILE searches one, or a folder of them"
            ));
    }
}

struct Walk<'a, T> {
    filter: &'a Filter,
    follows: bool,
    order: InOrder,
    /// The number of archived leaves that was last reported.
    archived: u64,
    take: T,
}

impl<T> following::Feed for Walk<'_, T>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    fn next(&self) -> u64 {
        self.order.next().unwrap_or_default()
    }

    async fn read(&mut self, session: &mut Session<'_>, connection: &mut ConnectionState) -> Result<Ended, Failure> {
        let asked = Asked::about("access log", "comity node status");
        let node = match session.node().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let from = self.order.next().unwrap_or_default();
        let range = match self.follows {
            true if self.order.next().is_none() && self.filter.time.since.is_none() => WatchRange::FollowNew,
            true => WatchRange::Follow { from },
            false => WatchRange::ToPresent { from },
        };
        let mut watch = match AccessWatch::open(&node, &self.filter.at(&node)?, range).await {
            Ok(watch) => watch,
            Err(error) => return retry_or_refuse(&asked, error),
        };
        loop {
            let batch = match watch.next().await {
                Ok(Some(batch)) => batch,
                Ok(None) => return Ok(Ended::Disconnected(Box::new(Failure::error("the node closed the stream")))),
                Err(error) => return retry_or_refuse(&asked, error),
            };
            connection.heard();
            // More may have been archived while the connection was down.
            if batch.archived > self.archived.max(self.order.next().unwrap_or_default()) {
                self.archived = batch.archived;
                note_archived(session, batch.archived);
            }
            if self.follows && self.order.next().is_none() {
                session.output.note(&format!("following from leaf {}; Ctrl-C stops it", batch.next));
            }
            if self.taken(session, batch.accesses)?.is_break() || session.output.is_closed() {
                return Ok(Ended::Done);
            }
            self.order.skip_to(batch.next).map_err(invalid)?;
            if batch.is_last {
                return Ok(Ended::Done);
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
            if (self.take)(session, record)?.is_break() {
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
