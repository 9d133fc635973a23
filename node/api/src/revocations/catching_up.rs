//! A node that has just started, or was cut off, may have missed a revocation. So it asks its partners before it gives anything away.

use std::time::Duration;

use comity_core::MemberId;
use comity_proto::v1::line_service_client::LineServiceClient;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::Revocations;

/// How long a round waits for partners. A call waits for at most two rounds, which is less than its caller's timeout.
const ROUND_TIMEOUT: Duration = Duration::from_secs(3);
const GREETING_TIMEOUT: Duration = Duration::from_secs(5);

impl Revocations {
    /// For a call of this member's people. Only the first after the start may wait: the node's own files may be from a backup.
    pub(crate) async fn catch_up_since_start(&self) {
        self.catch_up(None, self.0.started).await;
    }

    /// For a call of a partner's node on a connection from the time `opened`. What that partner reports does not count.
    pub(crate) async fn catch_up_for(&self, caller: MemberId, opened: Instant) {
        self.catch_up(Some(caller), opened).await;
    }

    /// Returns when the lists were compared with enough partners at about the time `since`, or when that was tried after it. A node that
    /// reaches nobody else still serves.
    async fn catch_up(&self, caller: Option<MemberId>, since: Instant) {
        let to_ask = || {
            let others = self.partner_ids().into_iter().filter(|member| Some(*member) != caller).collect();
            self.partners().to_ask(others, since)
        };
        let was_tried = || self.partners().was_tried_after(since);
        if was_tried() || to_ask().is_empty() {
            return;
        }
        let _round = self.0.catching_up.lock().await;
        if was_tried() {
            return;
        }
        let (began, mut answers) = (Instant::now(), JoinSet::new());
        for partner in to_ask() {
            answers.spawn(self.clone().ask(partner));
        }
        let enough = async { while !to_ask().is_empty() && answers.join_next().await.is_some() {} };
        let _ = timeout(ROUND_TIMEOUT, enough).await;
        // A list that arrives later still ends the connection.
        answers.detach_all();
        if !to_ask().is_empty() {
            self.partners().note_tried(began);
        }
    }

    async fn ask(self, partner: MemberId) {
        let Some(channel) = self.0.node.agreed_list.consensus().channel(partner) else { return };
        let mut client = LineServiceClient::new(channel);
        let Ok(Ok(answer)) = timeout(GREETING_TIMEOUT, client.greet(self.greeting())).await else { return };
        let wanted = self.compare(partner, &answer.into_inner().revocations.unwrap_or_default());
        if !wanted.is_empty() {
            self.fetch(partner, wanted).await;
        }
    }
}
