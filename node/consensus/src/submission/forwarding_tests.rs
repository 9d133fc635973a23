use std::sync::{Arc, Mutex};

use comity_core::list::Submission;
use futures::future::join_all;

use super::*;
use crate::submission::proposer::ProposalResult;

const FAST: NodeId = 1;
const SLOW: NodeId = 3;
const LOST: NodeId = 4;
const REFUSED: u8 = 255;

/// Leaders at 300 ms of round trip. It notes the first byte of each command of each call.
#[derive(Clone, Default)]
struct Distant(Arc<Mutex<Vec<Vec<u8>>>>);

impl Leaders for Distant {
    fn submit(&self, leader: NodeId, commands: Vec<Command>) -> BoxFuture<'_, Result<v1::SubmitResponse, FailedCall>> {
        let marks = Vec::from_iter(commands.iter().map(|command| command.submission().envelope[0]));
        self.0.lock().unwrap().push(marks.clone());
        Box::pin(async move {
            match leader {
                LOST => std::future::pending().await,
                SLOW => tokio::time::sleep(crate::transport::bandwidth::time_to_carry(500 * marks.len())).await,
                _ => {}
            }
            tokio::time::sleep(Duration::from_millis(600)).await;
            let results = marks.into_iter().map(|mark| match mark {
                REFUSED => v1::SubmitResponse::default(),
                _ => proposer::answer(Ok(ProposalResult::Committed(1))),
            });
            Ok(v1::SubmitResponse { results: results.collect(), wait_ms: 300, ..Default::default() })
        })
    }
}

fn command(mark: u8) -> Command {
    Command::arriving(Submission { envelope: vec![mark; 500], public_text: None })
}

/// The sizes of the calls in which 400 votes reach a leader.
async fn calls_to(leader: NodeId) -> Vec<usize> {
    let leaders = Distant::default();
    let forwarder = Forwarder::start(leaders.clone());
    let attempts = join_all((0..400).map(|_| forwarder.forward(leader, command(0), Priority::InBatch))).await;
    assert_eq!(attempts, vec![Attempt::Committed; 400]);
    leaders.0.lock().unwrap().iter().map(Vec::len).collect()
}

#[tokio::test(start_paused = true)]
async fn calls_grow_with_what_the_line_carries() {
    assert_eq!(calls_to(FAST).await.len(), 3);
    assert!(calls_to(SLOW).await.iter().all(|commands| 500 * commands < 32_000));
}

#[tokio::test(start_paused = true)]
async fn objections_overtake_a_batch_and_each_command_has_its_own_result() {
    let leaders = Distant::default();
    let forwarder = Forwarder::start(leaders.clone());
    let commands = [(1, Priority::InBatch), (REFUSED, Priority::InBatch), (3, Priority::UrgentInBatch)];
    let attempts = join_all(commands.map(|(mark, priority)| forwarder.forward(FAST, command(mark), priority))).await;
    assert_eq!(Vec::from_iter(attempts.iter().map(|it| *it == Attempt::Committed)), [true, false, true]);
    assert_eq!(*leaders.0.lock().unwrap(), [[3, 1, REFUSED]]);
}

#[tokio::test(start_paused = true)]
async fn nothing_waits_for_a_lost_leader_once_another_leads() {
    let forwarder = Forwarder::start(Distant::default());
    let stuck = join_all((0..100).map(|_| forwarder.forward(LOST, command(0), Priority::InBatch)));
    let later = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        forwarder.forward(FAST, command(1), Priority::Single).await
    };
    assert_eq!(tokio::join!(stuck, later), (vec![leader_changes(); 100], Attempt::Committed));
}
