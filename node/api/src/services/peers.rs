//! `PeerService`: calls between nodes.

mod in_flight;

use std::time::Duration;

use comity_app::{AppError, LossNotice, NextPage, Page};
use comity_core::audit::access::{self, AccessRecord, AccessedResource, ExchangedPage};
use comity_core::records::document::DocumentVersion;
use comity_core::{FieldProblem, MemberId};
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message as Asked;
use comity_proto::v1::exchange_response::Message as Answer;
use futures::StreamExt as _;
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tokio::time::Instant;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use self::in_flight::InFlightPages;
use crate::caller::{Caller, context};
use crate::convert;
use crate::services::chunks::{Answers, within};
use crate::services::service::service;
use crate::status;

/// How often an idle stream sends a notice, so that both sides know that the connection works.
const HEARTBEAT: Duration = Duration::from_secs(10);

service!(Peers);

impl Peers {
    fn ensure_federation(&self, theirs: &[u8]) -> Result<(), Status> {
        ensure_federation(&self.node, theirs)
    }
}

/// The genesis is checked first, and a node with another one gets that reason.
pub(crate) fn ensure_federation(node: &comity_app::Node, theirs: &[u8]) -> Result<(), Status> {
    let ours = node.members.genesis().federation();
    if theirs == ours.0 {
        return Ok(());
    }
    Err(status::of(AppError::OtherFederation(format!(
        "this node belongs to coalition {ours}, yours to another: both must have the same founding file"
    ))))
}

#[tonic::async_trait]
impl v1::peer_service_server::PeerService for Peers {
    type ExchangeStream = Answers<v1::ExchangeResponse>;

    async fn exchange(
        &self,
        request: Request<Streaming<v1::ExchangeRequest>>,
    ) -> Result<Response<Self::ExchangeStream>, Status> {
        let (caller, _) = context(&request)?;
        let mut asked = request.into_inner();
        let first = asked.message().await?.unwrap_or_default();
        let Some(Asked::Open(open)) = first.message else {
            return Err(status::field(
                "open",
                FieldProblem::Required.explained("is missing: the first message opens the exchange"),
            ));
        };
        self.ensure_federation(&open.federation)?;
        let partner = caller.peer.member;
        let version =
            open.document_version.map_or(Some(DocumentVersion::FIRST), DocumentVersion::new).ok_or_else(|| {
                status::field(
                    "document_version",
                    FieldProblem::between(1, u32::MAX).explained("0 is not a version: expected 1 or more"),
                )
            })?;
        let permit = self.node.exchange.exchange_permit(partner).map_err(status::of)?;
        self.node.exchange.note_document_version(partner, version).await.map_err(status::of)?;
        let sent = self.node.exchange.resume(partner, &open.cursor, open.last_number).await.map_err(status::of)?;
        self.node.exchange.note_refused(partner, first.refused_numbers).await.map_err(status::of)?;
        let (answers, outgoing) = mpsc::channel(1);
        let lifetime = caller.lifetime.clone();
        let in_flight = InFlightPages::new(open.paced, self.node.exchange.receipt_timeout());
        let sender = Sender { node: std::sync::Arc::clone(&self.node), caller, partner, answers, in_flight };
        tokio::spawn(sender.run(sent, asked, permit));
        Ok(Response::new(within(lifetime, ReceiverStream::new(outgoing))))
    }

    async fn fetch_recalls(
        &self,
        request: Request<v1::FetchRecallsRequest>,
    ) -> Result<Response<v1::FetchRecallsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        self.ensure_federation(&request.federation)?;
        let told = self.node.recalls.outgoing_recalls(caller.peer.member, request.after).await.map_err(status::of)?;
        scope.touch_all(told.touched);
        Ok(Response::new(v1::FetchRecallsResponse { recalls: told.recalls, position: told.position }))
    }

    async fn answer_recall(
        &self,
        request: Request<v1::AnswerRecallRequest>,
    ) -> Result<Response<v1::AnswerRecallResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        self.ensure_federation(&request.federation)?;
        scope.touch(self.node.recalls.keep_answer(caller.peer.member, &request.answer).await.map_err(status::of)?);
        Ok(Response::new(v1::AnswerRecallResponse {}))
    }
}

/// One stream of pages to a partner.
struct Sender {
    node: std::sync::Arc<comity_app::Node>,
    caller: Caller,
    partner: MemberId,
    answers: mpsc::Sender<Result<v1::ExchangeResponse, Status>>,
    in_flight: InFlightPages,
}

/// How far a round of sending came.
struct SendProgress {
    last_number: u64,
    /// More may be due once this node follows the roster, and the partner's policy is confirmed.
    is_holding_back: bool,
    /// More may be due once the partner has reported its copies.
    awaits_report: bool,
    /// False if the round ended because too much was under way. The next receipt begins another one.
    had_room: bool,
}

/// Why the sender wakes up.
enum Event {
    Receipt,
    News,
    Beat,
    End,
}

impl Sender {
    /// `sent`: the number of the last item that the partner had before.
    async fn run(self, sent: u64, asked: Streaming<v1::ExchangeRequest>, _permit: OwnedSemaphorePermit) {
        // Receipts are kept while pages are made.
        let ended = tokio::select! {
            ended = self.send_all(sent) => ended,
            ended = self.receive_all(asked) => ended,
        };
        if let Err(status) = ended {
            // Do not wait for ever for a receiver that does not read.
            let error_sent = self.answers.send(Err(status));
            tokio::time::timeout(self.node.exchange.receipt_timeout(), error_sent).await.ok();
        }
    }

    /// Stores receipts and reports of held copies until the partner ends its stream.
    async fn receive_all(&self, mut asked: Streaming<v1::ExchangeRequest>) -> Result<(), Status> {
        while let Some(Ok(message)) = asked.next().await {
            let receipt = match message.message {
                Some(Asked::Receipt(receipt)) => receipt,
                Some(Asked::Held(held)) => {
                    let copies = convert::proven_items("held", held.copies)?;
                    self.node
                        .exchange
                        .note_held_copies(self.partner, copies, held.complete)
                        .await
                        .map_err(status::of)?;
                    continue;
                }
                _ => {
                    return Err(status::field(
                        "message",
                        FieldProblem::invalid("expected a receipt: the exchange is open"),
                    ));
                }
            };
            let sent = self.in_flight.pages();
            let last = self.node.exchange.acknowledge(self.partner, &receipt, sent).await.map_err(status::of)?;
            self.node.exchange.note_refused(self.partner, message.refused_numbers).await.map_err(status::of)?;
            self.in_flight.arrived(last);
        }
        Ok(())
    }

    /// Sends pages and notices until the node stops or the partner takes no more of them.
    async fn send_all(&self, mut sent: u64) -> Result<(), Status> {
        let mut news = self.node.exchange.outbox_changed();
        let mut recalls = self.node.recalls.recalls_changed();
        // Check for recalls at the start, and after each new one.
        recalls.mark_changed();
        let mut stopping = self.node.stopping();
        let mut beat = tokio::time::interval(HEARTBEAT);
        let mut idle = false;
        let mut has_held_back = false;
        let mut has_asked_for_report = false;
        // The position of the last recall that the partner was told on this stream to fetch.
        let mut told = 0;
        loop {
            // Mark it as seen before reading, so that no change during the read is missed.
            news.borrow_and_update();
            let recalled = recalls.has_changed().unwrap_or(false);
            recalls.borrow_and_update();
            let is_left_out = !self.node.members.takes_part(self.partner);
            let SendProgress { last_number, is_holding_back, awaits_report, had_room } = self.send_pages(sent).await?;
            idle &= sent == last_number && !is_holding_back && !awaits_report;
            sent = last_number;
            // INVARIANT: a partner gets a notice only for its own recalls, and learns nothing of others'.
            if recalled {
                let awaited = self.node.recalls.awaits_answer(self.partner).await.map_err(status::of)?.unwrap_or(0);
                if awaited > told {
                    told = awaited;
                    self.notice(v1::ExchangeNotice { recalls: true, ..Default::default() }).await?;
                }
            }
            let quiet = had_room && self.in_flight.is_empty();
            // INVARIANT: a suspended or expelled party is never told that it is up to date. Once it has acknowledged its
            // retractions, it is refused. That is how its node learns of its status, and it asks again after a pause.
            if quiet && is_left_out {
                return Err(status::left_out());
            }
            if is_holding_back && !std::mem::replace(&mut has_held_back, true) {
                // Usually it ends before a heartbeat is needed.
                beat.reset();
            }
            if quiet && awaits_report && !std::mem::replace(&mut has_asked_for_report, true) {
                self.ask_for_report().await?;
            }
            // INVARIANT: a partner is not told that all was sent while anything waits, because a restored one relies on that.
            let is_waiting = is_holding_back || awaits_report;
            if quiet && !idle && !is_waiting {
                idle = true;
                self.up_to_date(false).await?;
            }
            // Refusals are recorded after sending, so that they never delay a page.
            if let Err(error) = self.node.exchange.record_refusals(self.partner).await {
                tracing::error!(%error, partner = %self.partner, "what was refused is not recorded yet: it is tried again");
            }
            let overdue = self.in_flight.overdue();
            let event = tokio::select! {
                () = self.in_flight.receipted.notified() => Event::Receipt,
                changed = news.changed(), if self.in_flight.has_room(None) => match changed {
                    Ok(()) => Event::News,
                    Err(_) => Event::End,
                },
                changed = recalls.changed() => match changed {
                    // Still to be seen by the next round.
                    Ok(()) => {
                        recalls.mark_changed();
                        Event::News
                    }
                    Err(_) => Event::End,
                },
                () = self.node.exchange.until_releases_allowed(self.partner), if is_holding_back => Event::News,
                _ = beat.tick(), if quiet => Event::Beat,
                () = tokio::time::sleep_until(overdue.unwrap_or_else(Instant::now)), if overdue.is_some() => Event::End,
                _ = stopping.wait_for(|stopping| *stopping) => Event::End,
                () = self.answers.closed() => Event::End,
            };
            match event {
                Event::Receipt | Event::News => {}
                Event::Beat => {
                    // Announce recalls until they are answered, because fetching them may have failed.
                    let recalls = self.node.recalls.awaits_answer(self.partner).await.map_err(status::of)?.is_some();
                    match is_waiting {
                        true => self.notice(v1::ExchangeNotice { recalls, ..Default::default() }).await?,
                        false => self.up_to_date(recalls).await?,
                    }
                }
                Event::End => return Ok(()),
            }
        }
    }

    /// Sends pages after number `sent` until the limit in flight is reached or none is left. The next page is
    /// built while the previous one's access record is written.
    async fn send_pages(&self, mut sent: u64) -> Result<SendProgress, Status> {
        let mut ready: Option<Page> = None;
        loop {
            let made = ready.as_ref().map_or(sent, |page| page.sent.last_number);
            let room = self.in_flight.has_room(ready.as_ref().map(Page::bytes));
            let full_bytes = self.in_flight.page_bytes();
            let next = async {
                match room {
                    true => self.node.exchange.next_page_of(self.partner, made, full_bytes).await.map_err(status::of),
                    false => Ok(NextPage::default()),
                }
            };
            let record_and_send = async {
                match ready.take() {
                    Some(page) => self.record_and_send(page).await,
                    None => Ok(()),
                }
            };
            let (left, next) = tokio::join!(record_and_send, next);
            left?;
            sent = made;
            let NextPage { page, is_holding_back, awaits_report } = next?;
            ready = page;
            if ready.is_none() {
                return Ok(SendProgress { last_number: sent, is_holding_back, awaits_report, had_room: room });
            }
        }
    }

    /// Records a page, then sends it.
    async fn record_and_send(&self, page: Page) -> Result<(), Status> {
        let bytes = page.bytes();
        // INVARIANT: a page leaves only after its access record is durable.
        self.record(page.sent.exchanged(), page.touched).await?;
        let items = page.items.into_iter().map(|i| v1::SealedItem { salt: i.salt.0.to_vec(), item: i.bytes }).collect();
        let message = v1::Page { envelope: page.envelope, items, next_cursor: page.next_cursor };
        // Before it is sent: its receipt may come at once.
        self.in_flight.add(page.sent, bytes);
        self.send(Answer::Page(message)).await
    }

    async fn record(&self, page: ExchangedPage, touched: Vec<AccessedResource>) -> Result<(), Status> {
        self.caller.record_connection(&self.node).await;
        let now = comity_system::now();
        let record = AccessRecord {
            who: Some(self.caller.peer.id.clone()),
            member: Some(self.partner),
            touched,
            request_id: Some(self.caller.request_id.clone()),
            page: Some(page),
            ..AccessRecord::new(now, self.caller.remote.to_string(), access::PAGE_SENT)
        };
        self.node.access_log.record_access(record).await.map_err(|error| {
            tracing::error!(%error, "a page's record could not be written: the page is not sent");
            status::access_log_unavailable(None)
        })
    }

    /// Asks the partner which copies it has from before a loss of this node's store.
    async fn ask_for_report(&self) -> Result<(), Status> {
        let LossNotice { held_up_to, .. } = self.node.exchange.loss_notice(self.partner).await.map_err(status::of)?;
        self.notice(v1::ExchangeNotice { held_up_to, ..Default::default() }).await
    }

    /// Sends the notice that there is nothing new, with the information about a loss, if any.
    async fn up_to_date(&self, recalls: bool) -> Result<(), Status> {
        let notice = self.node.exchange.loss_notice(self.partner).await.map_err(status::of)?;
        let LossNotice { held_up_to, lost, restored } = notice;
        self.node.exchange.note_confirmed(self.partner);
        let restore_time = restored.and_then(convert::time);
        self.notice(v1::ExchangeNotice { up_to_date: true, recalls, held_up_to, lost, restore_time }).await
    }

    async fn notice(&self, notice: v1::ExchangeNotice) -> Result<(), Status> {
        self.send(Answer::Notice(notice)).await
    }

    async fn send(&self, message: Answer) -> Result<(), Status> {
        let response = v1::ExchangeResponse { message: Some(message) };
        // A receiver that does not read gets the same timeout as one that sends no receipt.
        let taken = tokio::time::timeout(self.node.exchange.receipt_timeout(), self.answers.send(Ok(response))).await;
        match taken {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(Status::cancelled("the connection was closed")),
        }
    }
}
