//! `comity list watch`: follows the public log, also through restarts of the node and changes of the leader.

use std::time::Duration;

use comity_client::answer::{ListWatch, ListWatchEvent, PublicLeaf, Publication};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::clean;

use crate::connection::client_errors::Explained as _;
use crate::connection::refusal::CallContext;
use crate::connection::resuming_stream::{self, ConnectionState, StreamEnd, retry_or_fail, retry_or_refuse};
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::list::publication::in_words;

/// The options of `comity list watch`.
#[derive(Debug, Clone, Copy)]
pub(super) struct WatchOptions {
    /// The first leaf.
    pub(super) from: u64,
    /// Whether a leaf is shown only after it is agreed.
    pub(super) agreed_only: bool,
    /// The most leaves to show.
    pub(super) limit: Option<u64>,
    /// How long the node may be unreachable.
    pub(super) reconnect_timeout_s: u64,
}

pub(super) async fn run(session: &mut Session<'_>, wanted: WatchOptions) -> Result<(), Failure> {
    let mut feed = Feed { next: wanted.from, wanted };
    resuming_stream::follow(session, &mut feed, Duration::from_secs(wanted.reconnect_timeout_s)).await
}

/// The position in the public log.
struct Feed {
    next: u64,
    wanted: WatchOptions,
}

impl resuming_stream::Feed for Feed {
    fn next(&self) -> u64 {
        self.next
    }

    async fn read(
        &mut self,
        session: &mut Session<'_>,
        connection: &mut ConnectionState,
    ) -> Result<StreamEnd, Failure> {
        let asked = CallContext::about("public log", "comity list status");
        let node = match session.node().await {
            Ok(node) => node,
            Err(failure) => return retry_or_fail(failure),
        };
        let mut leaves = match ListWatch::open(&node, self.next, self.wanted.agreed_only).await {
            Ok(leaves) => leaves,
            Err(error) => return retry_or_refuse(&asked, error),
        };
        loop {
            connection.note_message();
            if self.is_done(session) {
                return Ok(StreamEnd::Done);
            }
            match leaves.next().await {
                Ok(Some(ListWatchEvent::Leaf(leaf))) => self.show(session, leaf)?,
                Ok(Some(ListWatchEvent::Heartbeat)) => {}
                Ok(None) => return Ok(StreamEnd::Disconnected(Box::new(Failure::error("the node ended the stream")))),
                Err(error) => return retry_or_refuse(&asked, error),
            }
        }
    }
}

impl Feed {
    fn is_done(&self, session: &Session<'_>) -> bool {
        let shown = self.next.saturating_sub(self.wanted.from);
        session.output.is_closed() || self.wanted.limit.is_some_and(|limit| shown >= limit)
    }

    /// INVARIANT: leaves are shown in order, each once. If the node skips one, the command fails.
    fn show(&mut self, session: &mut Session<'_>, leaf: PublicLeaf) -> Result<(), Failure> {
        if leaf.number() != self.next {
            let message =
                format!("public log: the node sent log entry {} instead of log entry {}", leaf.number(), self.next);
            return Err(Failure::new(Exit::VerificationFailed, message).next("comity list status"));
        }
        let leaf = leaf.parse().explained()?;
        session.output.show_next(&leaf.to_json(), || line(&leaf))?;
        self.next += 1;
        Ok(())
    }
}

fn line(leaf: &Publication) -> String {
    let agreed = if leaf.agreed { "confirmed" } else { "not yet" };
    let subject = leaf.public_part().map(|part| part.subject.primary_name().to_owned());
    let subject = subject.map(|name| format!("  {}", clean(&name))).unwrap_or_default();
    let (time, what) = (time_argument::local_core(leaf.publication.list_time), clean(&in_words(&leaf.publication)));
    format!("{:>6}  {time}  {agreed:7}  {what}{subject}", leaf.number)
}
