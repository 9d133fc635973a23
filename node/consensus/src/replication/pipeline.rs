//! Sends messages to a follower before earlier ones are answered.
//!
//! Otherwise a command that arrives just after a message was sent would wait for its answer, which takes a whole round trip.
//! The follower's [`SendWindow`] says how large the messages are, and how many of them are under way.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use futures::stream::{FuturesOrdered, Stream, StreamExt as _};
use openraft::errors::RPCError;
use openraft::network::RPCOption;
use openraft::raft::{AppendError, AppendResult};
use tokio::time::Instant;

use crate::transport::bandwidth::SendWindow;
use crate::transport::wire::{AppendRequest, AppendResponse};
use crate::types::{Command, LogId, TypeConfig};
use crate::validation::peer_answer::SentEntries;

/// The shortest time between two messages. A near follower answers sooner. Then each message has all commands that arrived meanwhile, and
/// the follower syncs its disk once for them.
const APART: Duration = Duration::from_millis(20);
/// How many bytes of messages may be unanswered on the fastest line. The last message may exceed it.
const UNDERWAY_MAX_BYTES: usize = 2 * 1024 * 1024;

type RpcError = RPCError<TypeConfig>;
type AppendAnswer = Result<AppendResult<TypeConfig>, RpcError>;
type Call = Pin<Box<dyn Future<Output = Answer> + Send>>;

/// A node that receives entries.
pub(crate) trait Follower: Clone + Send + Sync + 'static {
    /// Sends entries, or a heartbeat without entries. `follows`: the message before it is not answered yet, and ends where this one begins.
    fn append(
        &self,
        message: AppendRequest,
        option: RPCOption,
        follows: bool,
    ) -> impl Future<Output = Result<AppendResponse, RpcError>> + Send;

    /// Checks an answer before openraft gets it.
    fn check_answer(&self, asked: &SentEntries, answer: &AppendResponse) -> Result<(), RpcError>;
}

/// A message that was answered, or failed.
struct Answer {
    asked: SentEntries,
    prev: Option<LogId>,
    last: Option<LogId>,
    bytes: usize,
    /// The unanswered bytes when it was sent, with its own.
    in_flight: usize,
    /// Whether an earlier message was still unanswered when it was sent.
    follows: bool,
    said: Result<AppendResponse, RpcError>,
    took: Duration,
}

/// The unanswered messages to one follower.
struct Pipeline<'w, F, S> {
    follower: F,
    window: &'w mut SendWindow,
    option: RPCOption,
    /// The messages that are still to be sent. `None` after the last one.
    messages: Option<S>,
    /// The entries that did not fit into the last message. They are sent before `messages`.
    rest: Option<AppendRequest>,
    calls: FuturesOrdered<Call>,
    bytes: usize,
    next_at: Instant,
    /// The shortest time to an answer so far. Only as many messages are sent in advance as fit into this time. More would only wait at the
    /// follower. `None` before the first answer.
    quickest: Option<Duration>,
}

/// Sends messages, and returns the answers in the same order. Ends with the first message that the follower does not accept.
pub(crate) fn answers<F, S>(
    follower: F,
    window: &mut SendWindow,
    messages: S,
    option: RPCOption,
) -> impl Stream<Item = AppendAnswer> + Send
where
    F: Follower,
    S: Stream<Item = AppendRequest> + Send + Unpin + 'static,
{
    let in_flight = Pipeline {
        follower,
        window,
        option,
        messages: Some(messages),
        rest: None,
        calls: FuturesOrdered::new(),
        bytes: 0,
        next_at: Instant::now(),
        quickest: None,
    };
    futures::stream::unfold(Some(in_flight), |in_flight| async move {
        let mut in_flight = in_flight?;
        let answered = in_flight.next().await?;
        let goes_on = matches!(answered, Ok(Ok(_)));
        Some((answered, goes_on.then_some(in_flight)))
    })
}

impl<F, S> Pipeline<'_, F, S>
where
    F: Follower,
    S: Stream<Item = AppendRequest> + Send + Unpin + 'static,
{
    /// Sends messages that are due until the oldest unanswered one is answered.
    async fn next(&mut self) -> Option<AppendAnswer> {
        loop {
            let is_due = self.calls.is_empty() || Instant::now() >= self.next_at;
            let window = self.window.bytes().min(UNDERWAY_MAX_BYTES);
            let is_room = self.calls.is_empty() || (self.is_far() && self.bytes < window);
            let (is_open, next_at) = (is_room && self.messages.is_some(), self.next_at);
            tokio::select! {
                biased;
                Some(answer) = self.calls.next(), if !self.calls.is_empty() => return self.judge(answer),
                message = next_of(&mut self.rest, &mut self.messages), if is_open && is_due => match message {
                    Some(message) => self.send(message),
                    None => self.messages = None,
                },
                () = tokio::time::sleep_until(next_at), if is_open && !is_due => {}
                else => return None,
            }
        }
    }

    /// Whether another message can be sent before the first unanswered one can be answered.
    fn is_far(&self) -> bool {
        let leaving = u32::try_from(self.calls.len()).map_or(Duration::MAX, |count| APART.saturating_mul(count));
        self.quickest.is_some_and(|quickest| quickest > leaving)
    }

    fn send(&mut self, mut message: AppendRequest) {
        // A message that is alone under way may fill the window.
        let is_alone = self.quickest.is_none_or(|quickest| quickest <= APART);
        let full_bytes = if is_alone { self.window.bytes() } else { self.window.message_bytes() };
        self.rest = split_off_rest(&mut message, full_bytes);
        let (asked, prev) = (SentEntries::from(&message), message.prev_log_id);
        let last = message.entries.last().map(|entry| entry.log_id).or(prev);
        let bytes: usize = message.entries.iter().map(|entry| bytes_of(&entry.payload)).sum();
        let in_flight = self.bytes + bytes;
        let follows = !self.calls.is_empty();
        let (follower, option) = (self.follower.clone(), self.option.clone());
        self.calls.push_back(Box::pin(async move {
            let begun = Instant::now();
            let said = follower.append(message, option, follows).await;
            Answer { asked, prev, last, bytes, in_flight, follows, said, took: begun.elapsed() }
        }));
        self.bytes = in_flight;
        self.next_at = Instant::now() + APART;
    }

    /// Converts an answer for openraft. `None` if openraft gets nothing.
    fn judge(&mut self, answer: Answer) -> Option<AppendAnswer> {
        let Answer { asked, prev, last, bytes, in_flight, follows, said, took } = answer;
        self.bytes = self.bytes.saturating_sub(bytes);
        self.quickest = Some(self.quickest.map_or(took, |quickest| quickest.min(took)));
        let answer = match said {
            Ok(answer) => {
                self.window.answered(in_flight, took);
                answer
            }
            Err(error) => return Some(Err(error)),
        };
        // The earlier message was accepted, so no entries are missing. This one only arrived before it. openraft sends its entries again.
        if follows && matches!(answer, AppendResponse::Conflict) {
            tracing::debug!(?asked, "a message overtook the one before it");
            return None;
        }
        if let Err(error) = self.follower.check_answer(&asked, &answer) {
            return Some(Err(error));
        }
        Some(Ok(match (answer, prev) {
            (AppendResponse::HigherVote(vote), _) => Err(AppendError::HigherVote(vote)),
            // `check_answer` has rejected a conflict without a previous entry.
            (AppendResponse::Conflict, prev) => Err(AppendError::Conflict { log_id: prev?, hint: None }),
            (AppendResponse::Success, _) => Ok(last),
        }))
    }
}

async fn next_of<S: Stream + Unpin>(rest: &mut Option<S::Item>, messages: &mut Option<S>) -> Option<S::Item> {
    match rest.take() {
        Some(rest) => Some(rest),
        None => messages.as_mut()?.next().await,
    }
}

/// Ends a message with the entry that makes it full, and returns the message that continues it.
fn split_off_rest(message: &mut AppendRequest, full_bytes: usize) -> Option<AppendRequest> {
    let mut bytes = 0;
    let (at, last) = message.entries.iter().enumerate().find(|(_, entry)| {
        bytes += bytes_of(&entry.payload);
        bytes >= full_bytes
    })?;
    let prev_log_id = Some(last.log_id);
    let entries = message.entries.split_off(at + 1);
    let rest = AppendRequest { vote: message.vote, prev_log_id, entries, leader_commit: message.leader_commit };
    (!rest.entries.is_empty()).then_some(rest)
}

fn bytes_of(payload: &crate::types::Payload) -> usize {
    match payload {
        openraft::EntryPayload::Normal(command) => Command::size_bytes(command),
        openraft::EntryPayload::Blank | openraft::EntryPayload::Membership(_) => 0,
    }
}

#[cfg(test)]
#[path = "pipeline_tests.rs"]
mod tests;
