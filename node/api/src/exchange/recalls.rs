//! Fetches recalls from all originators, carries them out and answers them, even while this member is suspended or
//! expelled.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Fetch, Node};
use comity_core::MemberId;
use comity_core::messages::peer_problem::ExchangeProblem;
use comity_proto::v1;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::transport::Channel;

use super::{BACKOFF_MIN, CALL_TIMEOUT, explain, jittered, not_processed};
use crate::serve::MESSAGE_MAX_BYTES;

/// How often recalls are polled when no stream announces them, and how often undelivered answers are sent again.
const ASK_AGAIN: Duration = Duration::from_secs(20);
/// The most fetches from one originator in a row, so that it cannot block the others' recalls.
const ROUNDS_MAX: usize = 100;

/// Fetches, carries out and answers recalls, until shutdown. `told` changes when a partner says that there are some.
pub async fn follow_recalls(node: Arc<Node>, mut told: watch::Receiver<u64>, shutdown: CancellationToken) {
    let mut answered = node.recalls.answers_changed();
    let (mut all, mut next) = (true, tokio::time::Instant::now());
    // The originators whose last exchange failed. They may not announce their recalls again, so they are retried.
    let mut failed = BTreeSet::new();
    loop {
        // Limits the rate of fetching, however often a partner announces recalls.
        tokio::select! {
            () = tokio::time::sleep_until(next) => {}
            () = shutdown.cancelled() => return,
        }
        next = tokio::time::Instant::now() + BACKOFF_MIN;
        all |= told.has_changed().unwrap_or(false);
        told.borrow_and_update();
        answered.borrow_and_update();
        let mut due = false;
        for origin in node.members.recall_sources() {
            let answers = node.recalls.answers_due(origin).await.map(|due| !due.is_empty()).unwrap_or(false);
            let is_told =
                node.exchange.peer_health(origin).problem.is_none() && !node.members.is_suspended_or_expelled();
            if !all && !answers && is_told && !failed.contains(&origin) {
                continue;
            }
            let exchanged = tokio::select! {
                exchanged = exchange(&node, origin) => exchanged,
                () = shutdown.cancelled() => return,
            };
            failed.remove(&origin);
            if let Err(problem) = exchanged {
                node.monitor.note_not_fetched(origin, Fetch::Recalls);
                failed.insert(origin);
                due |= answers || is_told;
                tracing::debug!(%origin, %problem, "its recalls were not exchanged");
            } else {
                node.monitor.note_fetched(origin, Fetch::Recalls);
            }
        }
        let pause = jittered(if due { ASK_AGAIN / 4 } else { ASK_AGAIN }).max(BACKOFF_MIN);
        all = tokio::select! {
            changed = told.changed() => if changed.is_err() { return } else { true },
            changed = answered.changed() => if changed.is_err() { return } else { false },
            () = tokio::time::sleep(pause) => false,
            () = shutdown.cancelled() => return,
        };
    }
}

pub(super) async fn exchange(node: &Node, origin: MemberId) -> Result<(), ExchangeProblem> {
    let channel = node.agreed_list.consensus().channel(origin).ok_or(ExchangeProblem::NotInRoster)?;
    let mut client: PeerServiceClient<Channel> =
        PeerServiceClient::new(channel).max_decoding_message_size(MESSAGE_MAX_BYTES);
    let federation = node.members.genesis().federation().0.to_vec();
    for _ in 0..ROUNDS_MAX {
        let after = node.recalls.recall_position(origin).await.map_err(not_processed)?;
        let mut request = tonic::Request::new(v1::FetchRecallsRequest { federation: federation.clone(), after });
        request.set_timeout(CALL_TIMEOUT);
        let told = client.fetch_recalls(request).await.map_err(|status| explain(&status))?.into_inner();
        if told.recalls.is_empty() {
            break;
        }
        for recall in &told.recalls {
            // An invalid recall stops the position from advancing, so no recall is ever skipped.
            node.recalls.carry_out_recall(origin, recall).await.map_err(not_processed)?;
        }
        if told.position <= after {
            // Another fetch would return the same recalls.
            break;
        }
        node.recalls.set_recall_position(origin, told.position).await.map_err(not_processed)?;
    }
    for answer in node.recalls.answers_due(origin).await.map_err(not_processed)? {
        let request = v1::AnswerRecallRequest { federation: federation.clone(), answer: answer.reply.clone() };
        let mut request = tonic::Request::new(request);
        request.set_timeout(CALL_TIMEOUT);
        client.answer_recall(request).await.map_err(|status| explain(&status))?;
        node.recalls.answer_delivered(&answer).await.map_err(not_processed)?;
    }
    Ok(())
}
