//! Reads the access log oldest first, each leaf once, and reconnects after failures.

use std::ops::ControlFlow;
use std::time::Duration;

use comity_client::accesses::{InOrder, InvalidAccess, LoggedAccess};
use comity_proto::v1;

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
        patience: Duration,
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
            Reach::Follow { .. } => Err(Failure::usage("--in is for what lies in files: nothing is added to them")),
        };
    }
    let patience = match reach {
        Reach::Present => RECONNECT_TIMEOUT,
        Reach::Follow { patience } => patience,
    };
    let mut feed = Walk { filter, follows: reach != Reach::Present, order: InOrder::default(), archived: 0, take };
    following::follow(session, &mut feed, patience).await
}

/// Tells the user that archived leaves are not searched.
pub(super) fn note_archived(session: &mut Session<'_>, archived: u64) {
    if archived > 0 {
        session
            .output
            .note(&format!(
                "leaves before {archived} lie in archives and are not searched: comity audit segments names the files, --in FILE searches one"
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

    async fn read(&mut self, session: &mut Session<'_>, line: &mut ConnectionState) -> Result<Ended, Failure> {
        let asked = Asked::about("access log", "comity node status");
        let node = match session.node().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let request = v1::WatchAccessRecordsRequest {
            filter: Some(self.filter.to_proto(&node)?),
            from: self.order.next().unwrap_or_default(),
            follow: self.follows,
            only_new: self.follows && self.order.next().is_none() && self.filter.time.since.is_none(),
        };
        let mut answers = match node.audit().watch_access_records(request).await {
            Ok(answer) => answer.into_inner(),
            Err(status) => return retry_or_refuse(&asked, status),
        };
        loop {
            let answer = match answers.message().await {
                Ok(Some(answer)) => answer,
                Ok(None) => return Ok(Ended::Disconnected(Box::new(Failure::error("the node ended the stream")))),
                Err(status) => return retry_or_refuse(&asked, status),
            };
            line.heard();
            // More may have been archived while the connection was down.
            if answer.archived > self.archived.max(self.order.next().unwrap_or_default()) {
                self.archived = answer.archived;
                note_archived(session, answer.archived);
            }
            if self.follows && self.order.next().is_none() {
                session.output.note(&format!("following from leaf {}; Ctrl-C ends it", answer.next));
            }
            if self.taken(session, answer.records)?.is_break() || session.output.is_closed() {
                return Ok(Ended::Done);
            }
            self.order.skip_to(answer.next).map_err(invalid)?;
            if answer.done {
                return Ok(Ended::Done);
            }
        }
    }
}

impl<T> Walk<'_, T>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    fn taken(&mut self, session: &mut Session<'_>, records: Vec<v1::AccessRecord>) -> Result<ControlFlow<()>, Failure> {
        for record in records {
            self.order.take(record.leaf).map_err(invalid)?;
            if (self.take)(session, record.into())?.is_break() {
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
