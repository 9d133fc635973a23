//! Takes this node's commands to the leader, which may be this node. Those that wait together travel together.
//!
//! A [`SendWindow`] limits what is under way. So neither a slow line nor a busy leader gets a long queue, behind which
//! heartbeats or another member's objection would wait.

use std::collections::BTreeMap;
use std::time::Duration;

use comity_core::MemberId;
use comity_proto::v1;
use futures::future::BoxFuture;
use futures::stream::{FuturesUnordered, StreamExt as _};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};

use crate::submission::proposer::{self, PROPOSE_TIMEOUT, Proposer};
use crate::transport::bandwidth::SendWindow;
use crate::transport::peers::Peers;
use crate::transport::wire::{self, BATCH_MAX_BYTES, SUBMIT_MAX_COMMANDS};
use crate::types::{Command, NodeId};

/// A call to the leader may take a little longer than the leader has for it.
const CALL_TIMEOUT: Duration = PROPOSE_TIMEOUT.saturating_add(Duration::from_millis(500));
/// While a call is unanswered, the next one gathers commands for this long.
const APART: Duration = Duration::from_millis(20);
/// Fewer than the smallest share of calls that a leader gives a member.
const CALLS_MAX: usize = 12;
/// How much of a leader's words is kept.
const PROBLEM_MAX_CHARS: usize = 300;

/// Which commands leave first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    Single,
    UrgentInBatch,
    InBatch,
}

/// The result of an attempt that does not decide the command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Attempt {
    Committed,
    Again(String),
}

/// Where commands go.
pub(crate) trait Leaders: Send + Sync + 'static {
    fn submit(&self, leader: NodeId, commands: Vec<Command>) -> BoxFuture<'_, Result<v1::SubmitResponse, FailedCall>>;
}

/// A whole call has failed.
pub(crate) struct FailedCall {
    problem: String,
}

/// This node's own proposer, and the other nodes.
pub(crate) struct Nodes {
    pub(crate) member: MemberId,
    pub(crate) proposer: Proposer,
    pub(crate) peers: Peers,
}

impl Leaders for Nodes {
    fn submit(&self, leader: NodeId, commands: Vec<Command>) -> BoxFuture<'_, Result<v1::SubmitResponse, FailedCall>> {
        if leader == self.peers.own().node {
            Box::pin(self.propose(commands))
        } else {
            Box::pin(self.call(leader, commands))
        }
    }
}

impl Nodes {
    async fn propose(&self, commands: Vec<Command>) -> Result<v1::SubmitResponse, FailedCall> {
        let results = self.proposer.propose(self.member, commands).await;
        let results = results.map_err(|busy| FailedCall { problem: busy.to_string() })?;
        Ok(v1::SubmitResponse { results: results.into_iter().map(proposer::answer).collect(), ..Default::default() })
    }

    async fn call(&self, leader: NodeId, commands: Vec<Command>) -> Result<v1::SubmitResponse, FailedCall> {
        let timeout = CALL_TIMEOUT + commands.iter().map(Command::time_to_carry).sum::<Duration>();
        let commands = commands.iter().map(wire::from_command).collect();
        let message = v1::SubmitRequest { sender: Some(self.peers.own().into()), command: None, commands };
        let call = self.peers.call(leader, timeout, message, |mut client, it| async move { client.submit(it).await });
        call.await.map_err(|error| FailedCall { problem: error.to_string() })
    }
}

/// Its task ends when it is dropped. Those who submit commands limit their number.
pub(crate) struct Forwarder(mpsc::UnboundedSender<QueuedCommand>);

struct QueuedCommand {
    leader: NodeId,
    command: Command,
    priority: Priority,
    answer: oneshot::Sender<Attempt>,
}

impl Forwarder {
    pub(crate) fn start(leaders: impl Leaders) -> Self {
        let (sender, arriving) = mpsc::unbounded_channel();
        tokio::spawn(async move { run(&leaders, arriving).await });
        Self(sender)
    }

    /// A command that has not left when this is dropped does not leave.
    pub(crate) async fn forward(&self, leader: NodeId, command: Command, priority: Priority) -> Attempt {
        let (answer, answered) = oneshot::channel();
        self.0.send(QueuedCommand { leader, command, priority, answer }).ok();
        answered.await.unwrap_or_else(|_| leader_changes())
    }
}

fn leader_changes() -> Attempt {
    Attempt::Again("the leader is changing".to_owned())
}

async fn run(leaders: &dyn Leaders, mut arriving: mpsc::UnboundedReceiver<QueuedCommand>) {
    let mut line = Line::to(leaders, 0);
    let mut arrived = Vec::new();
    loop {
        line.send_what_is_due();
        let may_send = line.has_room() && !line.queue.is_empty();
        tokio::select! {
            biased;
            Some(call) = line.calls.next() => line.note(call),
            count = arriving.recv_many(&mut arrived, usize::MAX) => if count == 0 { return },
            () = sleep_until(line.next_at), if may_send => {}
        }
        for waiting in arrived.drain(..) {
            // Nothing waits for the answers of a lost leader.
            if waiting.leader != line.leader {
                line = Line::to(leaders, waiting.leader);
            }
            line.arrivals += 1;
            line.queue.insert((waiting.priority, line.arrivals), waiting);
        }
    }
}

/// The way to one leader.
struct Line<'a> {
    leaders: &'a dyn Leaders,
    leader: NodeId,
    queue: BTreeMap<(Priority, u64), QueuedCommand>,
    arrivals: u64,
    calls: FuturesUnordered<BoxFuture<'a, EndedCall>>,
    unanswered_bytes: usize,
    window: SendWindow,
    next_at: Instant,
}

struct EndedCall {
    waiting: Vec<QueuedCommand>,
    answer: Result<v1::SubmitResponse, FailedCall>,
    took: Duration,
    /// The unanswered bytes when it began, with its own.
    unanswered_bytes: usize,
}

impl<'a> Line<'a> {
    fn to(leaders: &'a dyn Leaders, leader: NodeId) -> Self {
        Self {
            leaders,
            leader,
            queue: BTreeMap::new(),
            arrivals: 0,
            calls: FuturesUnordered::new(),
            unanswered_bytes: 0,
            window: SendWindow::default(),
            next_at: Instant::now(),
        }
    }

    fn has_room(&self) -> bool {
        self.calls.len() < CALLS_MAX && self.unanswered_bytes < self.window.bytes()
    }

    fn send_what_is_due(&mut self) {
        while self.has_room() && (self.calls.is_empty() || Instant::now() >= self.next_at) {
            let waiting = self.next_message();
            if waiting.is_empty() {
                return;
            }
            let began = Instant::now();
            self.next_at = began + APART;
            let unanswered_bytes = self.unanswered_bytes;
            let call = self.leaders.submit(self.leader, waiting.iter().map(|it| it.command.clone()).collect());
            self.calls.push(Box::pin(async move {
                let answer = call.await;
                EndedCall { waiting, answer, took: began.elapsed(), unanswered_bytes }
            }));
        }
    }

    /// Takes commands from the queue, and counts them as unanswered. The last one may exceed the window.
    fn next_message(&mut self) -> Vec<QueuedCommand> {
        let full_bytes = self.window.bytes().min(self.unanswered_bytes + BATCH_MAX_BYTES);
        let mut message = Vec::new();
        while message.is_empty() || (message.len() < SUBMIT_MAX_COMMANDS && self.unanswered_bytes < full_bytes) {
            let Some((_, waiting)) = self.queue.pop_first() else { break };
            if !waiting.answer.is_closed() {
                self.unanswered_bytes += waiting.command.size_bytes();
                message.push(waiting);
            }
        }
        message
    }

    fn note(&mut self, call: EndedCall) {
        let EndedCall { waiting, answer, took, unanswered_bytes } = call;
        let mut is_committed = true;
        for (at, waiting) in waiting.into_iter().enumerate() {
            let attempt = match &answer {
                Ok(answer) => attempt_of(answer.results.get(at).unwrap_or(&v1::SubmitResponse::default())),
                Err(failed) => Attempt::Again(failed.problem.clone()),
            };
            is_committed &= attempt == Attempt::Committed;
            self.unanswered_bytes -= waiting.command.size_bytes();
            waiting.answer.send(attempt).ok();
        }
        match answer {
            // The line to the leader and the leader's own lines are two queues. The longer one counts.
            Ok(answer) if is_committed => {
                let at_leader = Duration::from_millis(answer.wait_ms).min(took);
                self.window.answered(unanswered_bytes, at_leader.max(took.saturating_sub(at_leader)));
            }
            _ => {
                self.window = SendWindow::default();
                self.queue.retain(|_, waiting| !waiting.answer.is_closed());
            }
        }
    }
}

fn attempt_of(answer: &v1::SubmitResponse) -> Attempt {
    use v1::submit_response::Result as Answer;
    match answer.result {
        Some(Answer::Committed(_)) => Attempt::Committed,
        Some(Answer::NotLeader(_)) => leader_changes(),
        None => {
            let problem = answer.problem.chars().filter(|c| !c.is_control()).take(PROBLEM_MAX_CHARS);
            Attempt::Again(format!("the leader did not take it: {}", String::from_iter(problem)))
        }
    }
}

#[cfg(test)]
#[path = "forwarding_tests.rs"]
mod tests;
