//! Receives partners' records. Each partner has one stream, which brings pages and takes receipts, and is reopened with
//! back-off and jitter after a failure. Streams start and stop as the roster changes.

pub(crate) mod recalls;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use comity_app::{Fetch, Node, VerifiedPage};
use comity_consensus::time_to_carry;
use comity_core::MemberId;
use comity_core::messages::peer_problem::ExchangeProblem;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::view::ITEM_MAX_BYTES;
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message as Ask;
use comity_proto::v1::exchange_response::Message as Answer;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use comity_store::copies::Progress;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::transport::Channel;
use tonic::{Code, Status, Streaming};
use tonic_types::StatusExt as _;

use crate::convert;
use crate::serve::MESSAGE_MAX_BYTES;

/// The first pause after a failure.
const BACKOFF_MIN: Duration = Duration::from_millis(500);
/// The timeout of calls that are normally answered at once.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a stream may be silent. Its sender says at least every ten seconds that there is nothing new, but the
/// largest record takes longer on the slowest line.
const SILENCE_MAX: Duration = time_to_carry(ITEM_MAX_BYTES).saturating_add(Duration::from_secs(20));
/// A message of held copies ends when it reaches this size. Its last copy may exceed it.
const HELD_FULL_BYTES: usize = 1024 * 1024;
/// Pages that are verified ahead of the one that is being stored.
const PAGES_AHEAD: usize = 1;

/// Receives pages from each active partner until shutdown. `recalls` changes when a partner announces recalls.
pub async fn receive_from_partners(
    node: Arc<Node>,
    backoff_max: Duration,
    recalls: watch::Sender<u64>,
    shutdown: CancellationToken,
) {
    let mut news = node.agreed_list.consensus().subscribe();
    let mut lines: BTreeMap<MemberId, CancellationToken> = BTreeMap::new();
    let mut tasks = JoinSet::new();
    let mut seen = None;
    loop {
        news.borrow_and_update();
        let version = node.members.roster(|roster| roster.version());
        if seen.replace(version) != Some(version) {
            let partners: BTreeSet<MemberId> = node.members.partners().into_iter().map(|row| row.member).collect();
            lines.retain(|partner, line| {
                let stays = partners.contains(partner);
                if !stays {
                    line.cancel();
                }
                stays
            });
            for partner in partners {
                lines.entry(partner).or_insert_with(|| {
                    let line = shutdown.child_token();
                    let stream = Stream {
                        node: Arc::clone(&node),
                        partner,
                        recalls: recalls.clone(),
                        cursor_rejected: AtomicBool::new(false),
                    };
                    tasks.spawn(stream.run(backoff_max, line.clone()));
                    line
                });
            }
        }
        tokio::select! {
            changed = news.changed() => if changed.is_err() { break },
            Some(_) = tasks.join_next() => {}
            () = shutdown.cancelled() => break,
        }
    }
    lines.into_values().for_each(|line| line.cancel());
    while tasks.join_next().await.is_some() {}
}

/// The exchange with one partner.
struct Stream {
    node: Arc<Node>,
    partner: MemberId,
    recalls: watch::Sender<u64>,
    /// The partner rejected its own cursor. The next stream starts without one, and items that are already stored are
    /// skipped.
    cursor_rejected: AtomicBool,
}

impl Stream {
    /// Opens a stream again and again until it is cancelled.
    async fn run(self, backoff_max: Duration, shutdown: CancellationToken) {
        let mut news = self.node.agreed_list.consensus().subscribe();
        let mut backoff = BACKOFF_MIN;
        loop {
            let version = self.node.members.roster(|roster| roster.version());
            let began = tokio::time::Instant::now();
            let ended = tokio::select! {
                ended = self.once() => ended,
                () = shutdown.cancelled() => return,
            };
            // Reset the back-off after a long-lived stream, which may just have reached its maximum age.
            if began.elapsed() > backoff_max {
                backoff = BACKOFF_MIN;
            }
            if let Err(problem) = ended {
                self.node.monitor.note_not_fetched(self.partner, Fetch::Pages);
                if self.node.exchange.note_problem(self.partner, problem.clone()) {
                    tracing::warn!(partner = %self.partner, %problem, "the exchange broke off");
                }
            }
            let pause = jittered(backoff);
            backoff = (backoff * 2).min(backoff_max);
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = self.answers_again() => backoff = BACKOFF_MIN,
                // After a change of the roster the call may be accepted, or the address may be new.
                Ok(_) = news.wait_for(|_| self.node.members.roster(|roster| roster.version()) != version) => backoff = BACKOFF_MIN,
                () = shutdown.cancelled() => return,
            }
        }
    }

    /// Waits until the partner's node answers a greeting after one that it did not answer.
    async fn answers_again(&self) {
        let mut was_gone = false;
        loop {
            match self.node.monitor.partner_connection(self.partner).last {
                Some(Ok(())) if was_gone => return,
                Some(Err(_)) => was_gone = true,
                Some(Ok(())) | None => {}
            }
            tokio::time::sleep(BACKOFF_MIN).await;
        }
    }

    /// One stream, from its opening to its end.
    async fn once(&self) -> Result<(), ExchangeProblem> {
        let channel = self.node.agreed_list.consensus().channel(self.partner).ok_or(ExchangeProblem::NotInRoster)?;
        let mut client: PeerServiceClient<Channel> =
            PeerServiceClient::new(channel).max_decoding_message_size(MESSAGE_MAX_BYTES);
        let Progress { cursor, last_number } =
            self.node.exchange.progress_from(self.partner).await.map_err(not_processed)?;
        let cursor = if self.cursor_rejected.swap(false, Ordering::Relaxed) { Vec::new() } else { cursor };
        let federation = self.node.members.genesis().federation().0.to_vec();
        let (asks, outgoing) = mpsc::channel(8);
        let open = Ask::Open(v1::ExchangeOpen {
            federation,
            cursor,
            last_number: Some(last_number),
            document_version: Some(DocumentVersion::CURRENT.get()),
            paced: true,
        });
        // The receipts that named them may have been lost.
        let refused_numbers = self.node.exchange.refused_from(self.partner).await.map_err(not_processed)?;
        asks.send(v1::ExchangeRequest { message: Some(open), refused_numbers })
            .await
            .map_err(|_| ExchangeProblem::Closed)?;
        let answers = tokio::time::timeout(CALL_TIMEOUT, client.exchange(ReceiverStream::new(outgoing))).await;
        let answers = answers
            .map_err(|_| ExchangeProblem::NoAnswer)?
            .map_err(|status| self.problem_of_refusal(&status))?
            .into_inner();
        let (verified, to_store) = mpsc::channel(PAGES_AHEAD);
        // The next page is verified while this one is stored.
        tokio::select! {
            ended = self.read(answers, verified, asks.clone()) => ended,
            ended = self.store(to_store, asks) => ended,
        }
    }

    /// Reads and verifies pages.
    async fn read(
        &self,
        mut answers: Streaming<v1::ExchangeResponse>,
        verified: mpsc::Sender<VerifiedPage>,
        asks: mpsc::Sender<v1::ExchangeRequest>,
    ) -> Result<(), ExchangeProblem> {
        // Once for each stream, however often it is asked.
        let mut has_reported_held = false;
        loop {
            let next =
                tokio::time::timeout(SILENCE_MAX, answers.message()).await.map_err(|_| ExchangeProblem::TimedOut)?;
            let Some(next) = next.map_err(|status| self.problem_of_refusal(&status))? else { return Ok(()) };
            match next.message {
                Some(Answer::Page(page)) => {
                    self.node.exchange.note_heard(self.partner, false);
                    let items = page.items.into_iter().map(convert::sealed_item).collect::<Result<_, _>>();
                    let items = items.map_err(not_processed)?;
                    let (node, partner) = (Arc::clone(&self.node), self.partner);
                    let checked = tokio::task::spawn_blocking(move || {
                        node.exchange.verify_page(partner, page.envelope, items, page.next_cursor)
                    });
                    let page = checked
                        .await
                        .map_err(|_| not_processed("a page could not be verified"))?
                        .map_err(not_processed)?;
                    verified.send(page).await.map_err(|_| ExchangeProblem::Closed)?;
                }
                Some(Answer::Notice(notice)) => {
                    self.node.exchange.note_heard(self.partner, notice.up_to_date);
                    if notice.up_to_date {
                        self.node.monitor.note_fetched(self.partner, Fetch::Pages);
                        let restored = convert::from_time("restore_time", notice.restore_time)
                            .map_err(|s| not_processed(s.message()))?;
                        self.node.exchange.note_lost(self.partner, notice.lost, restored);
                        // Every version sends this notice only when it has the receipts of all pages.
                        self.node.exchange.confirm_copies(self.partner).await;
                        let refusals = self.node.exchange.warning_of_refusals().await.map_err(not_processed)?;
                        self.node.monitor.note_setting("refused records", refusals);
                    }
                    if notice.held_up_to > 0 && !has_reported_held {
                        has_reported_held = true;
                        self.report_held(notice.held_up_to, &asks).await?;
                    }
                    if notice.recalls {
                        self.recalls.send_modify(|n| *n = n.wrapping_add(1));
                    }
                }
                None => return Err(ExchangeProblem::UnknownMessage),
            }
        }
    }

    /// Reports the copies of the partner's records up to number `up_to`, after the partner lost its store. All earlier
    /// pages are stored by now, because the partner asks only when it has their receipts.
    async fn report_held(&self, up_to: u64, asks: &mpsc::Sender<v1::ExchangeRequest>) -> Result<(), ExchangeProblem> {
        let mut after = Some((0, 0));
        while let Some(from) = after {
            let (held, next) = self.node.exchange.held_from(self.partner, from, up_to).await.map_err(not_processed)?;
            after = next;
            let mut copies = Vec::with_capacity(held.len());
            let mut bytes = 0;
            for item in held {
                bytes += item.sealed.bytes.len() + item.page.len();
                copies.push(convert::held_copy(item));
                if bytes >= HELD_FULL_BYTES {
                    bytes = 0;
                    let part = v1::HeldCopies { copies: std::mem::take(&mut copies), complete: false };
                    asks.send(v1::ExchangeRequest { message: Some(Ask::Held(part)), ..Default::default() })
                        .await
                        .map_err(|_| ExchangeProblem::Closed)?;
                }
            }
            let part = v1::HeldCopies { copies, complete: after.is_none() };
            asks.send(v1::ExchangeRequest { message: Some(Ask::Held(part)), ..Default::default() })
                .await
                .map_err(|_| ExchangeProblem::Closed)?;
        }
        Ok(())
    }

    /// Stores verified pages in order, and sends their receipts.
    async fn store(
        &self,
        mut pages: mpsc::Receiver<VerifiedPage>,
        asks: mpsc::Sender<v1::ExchangeRequest>,
    ) -> Result<(), ExchangeProblem> {
        while let Some(page) = pages.recv().await {
            let refused_numbers = page.refused_numbers();
            let receipt = self.node.exchange.store_page(page).await.map_err(not_processed)?;
            self.node.monitor.note_fetched(self.partner, Fetch::Pages);
            let receipt = v1::ExchangeRequest { message: Some(Ask::Receipt(receipt)), refused_numbers };
            asks.send(receipt).await.map_err(|_| ExchangeProblem::Closed)?;
        }
        // `read` returns the result of the stream.
        std::future::pending().await
    }

    /// The problem of a refusal. Also notes if it was the cursor that was rejected.
    fn problem_of_refusal(&self, status: &Status) -> ExchangeProblem {
        let violations = status.get_error_details().bad_request().map(|bad| bad.field_violations.clone());
        if violations.into_iter().flatten().any(|violation| violation.field == "cursor") {
            self.cursor_rejected.store(true, Ordering::Relaxed);
        }
        explain(status)
    }
}

fn not_processed(cause: impl Display) -> ExchangeProblem {
    ExchangeProblem::NotProcessed { cause: cause.to_string() }
}

fn explain(status: &Status) -> ExchangeProblem {
    let source = std::error::Error::source(status);
    if let Some(cause) = source.and_then(comity_identity::explain_tls_error) {
        return ExchangeProblem::Tls { cause };
    }
    match (status.code(), source) {
        (Code::DeadlineExceeded, _) => ExchangeProblem::NoAnswer,
        (_, Some(source)) => ExchangeProblem::ConnectionFailed { cause: comity_identity::root_cause(source) },
        (Code::Cancelled, None) => ExchangeProblem::Closed,
        (_, None) => ExchangeProblem::Refused { cause: status.message().to_owned() },
    }
}

/// Half to all of a pause, so that many nodes do not come back at once.
fn jittered(pause: Duration) -> Duration {
    let mut byte = [0; 1];
    let _ = getrandom::fill(&mut byte);
    pause / 2 + pause * u32::from(byte.first().copied().unwrap_or(0)) / 510
}

#[cfg(test)]
mod tests;
