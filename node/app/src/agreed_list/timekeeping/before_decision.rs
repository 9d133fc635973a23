//! Makes list time current before a command is submitted, because periods and dates are taken from it.

use std::sync::PoisonError;
use std::time::Duration;

use comity_core::Timestamp;
use comity_core::list::{Command, ListState};
use tokio::time::Instant;

use super::current_second;
use super::schedule::{CURRENT_S, seconds_between};
use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;

/// How long a command waits for the attestations of a majority.
const WAVE_TIMEOUT: Duration = Duration::from_secs(8);
/// After the others did not answer in time, commands do not wait for this long. Otherwise each of them would.
const WAIT_AGAIN_AFTER: Duration = Duration::from_secs(60);
/// A command does not wait if its ballot's deadline is this near.
const URGENT_S: i64 = 60;

impl AgreedList {
    /// Attests if list time is old, and waits until the other nodes have answered. If they do not, the command is submitted anyway:
    /// wrong clocks must not prevent decisions.
    ///
    /// # Errors
    /// A command opens a ballot and no quorum answers. It would be applied when the quorum is back, before any new attestation.
    #[boxed]
    pub(crate) async fn make_time_current(&self, commands: &[&Command]) -> Result<(), AppError> {
        let now = current_second();
        if !self.can_attest() || !self.consensus.read(|list| commands.iter().all(|it| must_wait(list, it, now))) {
            return Ok(());
        }
        if commands.iter().any(|command| matches!(command, Command::Table(_))) {
            self.read_barrier().await?;
        }
        let unanswered = *self.wave_unanswered.lock().unwrap_or_else(PoisonError::into_inner);
        if unanswered.is_some_and(|at| at.elapsed() < WAIT_AGAIN_AFTER) {
            return Ok(());
        }
        if tokio::time::timeout(WAVE_TIMEOUT, self.wave()).await.is_err() {
            tracing::warn!("confirmed time is behind this node's clock, and too few nodes attested a newer time");
            let own = self.consensus.read(|list| list.attested(self.members.member()));
            // Without its own attestation in the list, this node has not asked the others yet.
            if own.is_some_and(|own| is_current(own.time, now)) {
                *self.wave_unanswered.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
            }
        }
        Ok(())
    }

    /// Begins a wave of attestations, and returns when list time is current or this node cannot attest.
    async fn wave(&self) {
        let now = current_second();
        let mut news = self.consensus.subscribe();
        let is_done = || self.consensus.read(|list| is_current(list.list_time(), now));
        if is_done() {
            return;
        }
        if let Err(error) = self.attest(now).await {
            tracing::debug!(%error, "time was not attested");
            return;
        }
        while !is_done() && news.changed().await.is_ok() {}
    }
}

fn is_current(time: Timestamp, now: Timestamp) -> bool {
    seconds_between(time, now) <= CURRENT_S
}

/// INVARIANT: waiting never makes a command miss its deadline. Near a deadline, list time is current anyway.
fn must_wait(list: &ListState, command: &Command, now: Timestamp) -> bool {
    let deadline = command.ballot().and_then(|id| list.ballot(&id)?.due());
    !is_current(list.list_time(), now) && deadline.is_none_or(|deadline| seconds_between(now, deadline) > URGENT_S)
}

#[cfg(test)]
mod tests {
    use comity_core::list::Choice;
    use comity_core::testing::{Federation, member};

    use super::*;
    use crate::test_node::TestNode;

    #[test]
    fn a_command_waits_for_old_list_time_unless_its_deadline_is_near() {
        let federation = Federation::ruled(3, "no_objection(period=10,notice=5)");
        let mut list = ListState::new(federation.genesis.clone());
        let (tabling, ballot) = federation.table(member("FR"), 1);
        list.apply(&tabling).unwrap();
        let vote = federation.vote_command(member("DE"), ballot, Choice::No, None, 2);
        let waits = |from: Timestamp, seconds: i64| {
            must_wait(&list, &vote, Timestamp::from_micros(from.as_micros() + seconds * 1_000_000).unwrap())
        };
        assert_eq!([-3_600, 300, 301].map(|seconds| waits(list.list_time(), seconds)), [false, false, true]);
        let deadline = list.next_deadline().unwrap();
        assert_eq!([-61, -60, 10].map(|seconds| waits(deadline, seconds)), [true, false, false]);
    }

    #[tokio::test]
    async fn many_commands_cause_one_attestation() {
        let node = TestNode::new().await;
        let list = &node.agreed_list;
        list.read_barrier().await.unwrap();
        let waves = (0..60).map(|_| list.wave());
        futures::future::join_all(waves).await;
        assert!(is_current(list.list_view().list_time, current_second()));
        assert!(list.list_view().commands <= 1);
    }
}
