use std::sync::{Arc, Mutex};

use openraft::EntryPayload;

use super::*;
use crate::types::{Entry, RaftLeaderId, Vote};

/// A follower at a certain distance.
#[derive(Clone)]
struct FakeFollower {
    round_trip: Duration,
    /// The message at which entries are missing.
    misses: Option<usize>,
    messages: Arc<Mutex<Messages>>,
}

#[derive(Default)]
struct Messages {
    count: usize,
    in_flight: usize,
    most_underway: usize,
}

impl FakeFollower {
    fn at(round_trip_ms: u64) -> Self {
        Self { round_trip: Duration::from_millis(round_trip_ms), misses: None, messages: Arc::default() }
    }

    fn most_underway(&self) -> usize {
        self.messages.lock().unwrap().most_underway
    }
}

impl Follower for FakeFollower {
    async fn append(&self, _: AppendRequest, _: RPCOption, follows: bool) -> Result<AppendResponse, RpcError> {
        let at = {
            let mut messages = self.messages.lock().unwrap();
            assert_eq!(follows, messages.in_flight > 0);
            messages.count += 1;
            messages.in_flight += 1;
            messages.most_underway = messages.most_underway.max(messages.in_flight);
            messages.count
        };
        tokio::time::sleep(self.round_trip).await;
        self.messages.lock().unwrap().in_flight -= 1;
        let answer = if self.misses == Some(at) { AppendResponse::Conflict } else { AppendResponse::Success };
        Ok(answer)
    }

    fn check_answer(&self, _: &SentEntries, _: &AppendResponse) -> Result<(), RpcError> {
        Ok(())
    }
}

fn log_id(index: u64) -> LogId {
    LogId { leader_id: RaftLeaderId { term: 1, node_id: 1 }, index }
}

/// Sends a hundred messages with one entry each. Returns up to which entries they were accepted.
async fn taken(follower: &FakeFollower) -> Vec<Result<u64, u64>> {
    let message = |index| AppendRequest {
        vote: Vote::new_committed(1, 1),
        prev_log_id: Some(log_id(index)),
        entries: vec![Entry { log_id: log_id(index + 1), payload: EntryPayload::Blank }],
        leader_commit: None,
    };
    let messages = futures::stream::iter((0..100).map(message));
    let mut window = SendWindow::default();
    let answers = answers(follower.clone(), &mut window, messages, RPCOption::new(Duration::from_millis(600)));
    let taken = answers.map(|answer| match answer.unwrap() {
        Ok(last) => Ok(last.unwrap().index),
        Err(AppendError::Conflict { log_id: at, .. }) => Err(at.index),
        Err(other) => panic!("{other}"),
    });
    taken.collect().await
}

#[tokio::test(start_paused = true)]
async fn a_command_does_not_wait_for_a_far_nodes_answer_to_the_message_before_it() {
    let far = FakeFollower::at(300);
    assert_eq!(taken(&far).await, (1..=100).map(Ok).collect::<Vec<_>>());
    assert_eq!(far.most_underway(), 15);
}

#[tokio::test(start_paused = true)]
async fn near_nodes_get_one_message_at_a_time() {
    let near = FakeFollower::at(3);
    assert_eq!(taken(&near).await.len(), 100);
    assert_eq!(near.most_underway(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_conflict_is_reported_only_for_the_first_message() {
    // openraft starts again after the accepted entries.
    assert_eq!(taken(&FakeFollower { misses: Some(3), ..FakeFollower::at(300) }).await, [Ok(1), Ok(2)]);
    assert_eq!(taken(&FakeFollower { misses: Some(1), ..FakeFollower::at(300) }).await, [Err(0)]);
}
