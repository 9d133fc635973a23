//! A client of the peer port of France's node, acting as another member's node.

use std::time::Instant;

use comity_core::sharing::recall::RecallStatement;
use comity_core::sharing::view::{PageStatement, ReceiptStatement, sign_receipt};
use comity_core::signatures::dsse::Envelope;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, Role, Timestamp};
use comity_identity::SigningKeyFile;
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message as Ask;
use comity_proto::v1::exchange_response::Message as Answer;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use comity_testkit::wait_until;
use comity_tests::federation::{certificate, dial_lazily};
use ed25519_dalek::SigningKey;
use prost::Message as _;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use crate::support::{PATIENCE, Setup};

/// The interval of an idle stream's heartbeats.
const HEARTBEAT_SECONDS: u64 = 10;
const FR: &str = "FR";

/// A reply without its random and time-dependent parts. Left out are:
///
/// - an item's salt: 32 new random bytes, so that its hash reveals nothing;
/// - the root of a page's statement, which covers those salts; a recall's id, which is 80 new random bits; and the time
///   in both;
/// - the part of a page's cursor after the number: it is keyed, and depends on when the number was given;
/// - signatures, which cover these parts. The text of a time varies in length with its fraction of a second, so an
///   envelope counts with the length of its statement without these parts;
/// - the values of an error's metadata, of which one is the date.
///
/// Everything else is compared, and a message's length is that of the gRPC message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    Page { length: usize, statement: Value, items: Vec<String>, cursor: Vec<u8> },
    Notice { length: usize, up_to_date: bool, recalls: bool },
    Recalls { length: usize, statements: Vec<Value>, position: u64 },
    Done,
    Refused { code: i32, message: String, details: Vec<u8>, metadata: Vec<String> },
    Ended,
}

impl Reply {
    pub fn is_page(&self) -> bool {
        matches!(self, Self::Page { .. })
    }

    pub fn announces_recalls(&self) -> bool {
        matches!(self, Self::Notice { recalls: true, .. })
    }

    fn is_idle(&self) -> bool {
        matches!(self, Self::Notice { up_to_date: true, .. })
    }

    /// Its kind and its length.
    pub fn size(&self) -> (&'static str, usize) {
        match self {
            Self::Page { length, .. } => ("page", *length),
            Self::Notice { length, .. } => ("notice", *length),
            Self::Recalls { length, .. } => ("recalls", *length),
            Self::Done => ("done", 0),
            Self::Refused { message, details, .. } => ("refused", message.len() + details.len()),
            Self::Ended => ("ended", 0),
        }
    }

    pub fn refused(status: Option<Status>) -> Self {
        let status = status.unwrap();
        let mut metadata: Vec<String> =
            status.metadata().clone().into_headers().keys().map(ToString::to_string).collect();
        metadata.sort();
        Self::Refused {
            code: status.code() as i32,
            message: status.message().to_owned(),
            details: status.details().to_vec(),
            metadata,
        }
    }

    fn of(response: v1::ExchangeResponse) -> Self {
        let length = response.encoded_len();
        match response.message.unwrap() {
            Answer::Notice(notice) => Self::Notice { length, up_to_date: notice.up_to_date, recalls: notice.recalls },
            Answer::Page(page) => {
                let (statement, beyond) = statement(&page.envelope, &["root", "released_at"]);
                let item = |item: v1::SealedItem| {
                    assert_eq!(item.salt.len(), 32);
                    String::from_utf8(item.item).unwrap()
                };
                Self::Page {
                    length: length - beyond,
                    statement,
                    items: page.items.into_iter().map(item).collect(),
                    cursor: page.next_cursor[..8].to_vec(),
                }
            }
        }
    }
}

/// An envelope's statement without the `random` fields, and how many bytes longer the envelope is.
fn statement(envelope: &[u8], random: &[&str]) -> (Value, usize) {
    let parsed = Envelope::from_bytes(envelope).unwrap();
    let mut statement: Value = canonical::from_slice(&parsed.payload).unwrap();
    for field in random {
        statement[*field] = Value::Null;
    }
    let plain = serde_json::to_vec(&statement).unwrap().len();
    (statement, envelope.len() - plain)
}

/// Another member's node.
pub struct Peer {
    client: PeerServiceClient<Channel>,
    member: MemberId,
    pub federation: Hex32,
    pub key: SigningKey,
}

impl Peer {
    /// Waits until France's node listens.
    pub async fn of(setup: &Setup, member: &str) -> Self {
        let federation = &setup.federation;
        let host = federation.host(FR).unwrap();
        let path = certificate(federation, member, Role::Node, "node-1");
        let channel = dial_lazily(federation, &host.peer, host.member, &path).unwrap();
        let keys = federation.host(member).unwrap().folder.join("signing-node.key");
        let peer = Self {
            client: PeerServiceClient::new(channel).max_decoding_message_size(8 << 20),
            member: member.parse().unwrap(),
            federation: federation.genesis.federation(),
            key: SigningKeyFile::load(&keys).unwrap().signing_key().clone(),
        };
        wait_until("the node of France to listen", async || {
            peer.client.clone().fetch_recalls(peer.recalls_request(0)).await
        })
        .await;
        peer
    }

    fn recalls_request(&self, after: u64) -> v1::FetchRecallsRequest {
        v1::FetchRecallsRequest { federation: self.federation.0.to_vec(), after }
    }

    pub async fn open(&self, cursor: &[u8]) -> Result<Exchange, Status> {
        self.begin(Ask::Open(v1::ExchangeOpen {
            federation: self.federation.0.to_vec(),
            cursor: cursor.to_vec(),
            last_number: None,
            document_version: None,
            paced: false,
        }))
        .await
    }

    pub async fn open_in(&self, federation: [u8; 32]) -> Result<Exchange, Status> {
        self.begin(Ask::Open(v1::ExchangeOpen {
            federation: federation.to_vec(),
            cursor: Vec::new(),
            last_number: None,
            document_version: None,
            paced: false,
        }))
        .await
    }

    pub async fn receipt_first(&self) -> Option<Status> {
        self.begin(Ask::Receipt(b"{}".to_vec())).await.err()
    }

    async fn begin(&self, first: Ask) -> Result<Exchange, Status> {
        let (asks, outgoing) = mpsc::channel(8);
        asks.send(v1::ExchangeRequest { message: Some(first), ..Default::default() }).await.unwrap();
        // Taken before the node starts its timer for this stream. Otherwise the first heartbeats would seem too early.
        let opened = Instant::now();
        let answers = self.client.clone().exchange(ReceiverStream::new(outgoing)).await?.into_inner();
        let (member, federation, key) = (self.member, self.federation, self.key.clone());
        Ok(Exchange {
            asks,
            answers,
            member,
            federation,
            key,
            cursors: Vec::new(),
            last: 0,
            opened,
            idle: false,
            heartbeats: 0,
        })
    }

    pub async fn fetch_recalls(&self, after: u64) -> Reply {
        let told = match self.client.clone().fetch_recalls(self.recalls_request(after)).await {
            Ok(told) => told.into_inner(),
            Err(status) => return Reply::refused(Some(status)),
        };
        let (length, position) = (told.encoded_len(), told.position);
        let (mut statements, mut beyond_all) = (Vec::new(), 0);
        for recall in &told.recalls {
            let parsed = Envelope::from_bytes(recall).unwrap();
            canonical::from_slice::<RecallStatement>(&parsed.payload).unwrap();
            let (statement, beyond) = statement(recall, &["recall", "recalled_at"]);
            statements.push(statement);
            beyond_all += beyond;
        }
        Reply::Recalls { length: length - beyond_all, statements, position }
    }

    pub async fn answer_recall(&self, answer: Vec<u8>) -> Reply {
        let request = v1::AnswerRecallRequest { federation: self.federation.0.to_vec(), answer };
        match self.client.clone().answer_recall(request).await {
            Ok(_) => Reply::Done,
            Err(status) => Reply::refused(Some(status)),
        }
    }
}

/// An open stream.
pub struct Exchange {
    asks: mpsc::Sender<v1::ExchangeRequest>,
    answers: Streaming<v1::ExchangeResponse>,
    member: MemberId,
    federation: Hex32,
    key: SigningKey,
    /// The cursors that were received, in order.
    pub cursors: Vec<Vec<u8>>,
    /// The last item number that was received.
    pub last: u64,
    opened: Instant,
    /// Whether the node said that the stream is up to date, and sent no page since.
    idle: bool,
    /// How often it repeated that notice.
    heartbeats: u64,
}

impl Exchange {
    /// The next reply. Repeated "up to date" notices depend on the clock, so they are only counted. There must be no
    /// more of them than the elapsed time explains, whatever else happens at the node.
    async fn next(&mut self) -> Reply {
        loop {
            let reply = self.message().await;
            if !(reply.is_idle() && self.idle) {
                self.idle = reply.is_idle() || (self.idle && !reply.is_page());
                return reply;
            }
            self.count_heartbeat();
        }
    }

    fn count_heartbeat(&mut self) {
        self.heartbeats += 1;
        assert!(
            self.heartbeats <= self.opened.elapsed().as_secs() / HEARTBEAT_SECONDS + 1,
            "something is told by a beat"
        );
    }

    async fn message(&mut self) -> Reply {
        let next = tokio::time::timeout(PATIENCE, self.answers.message()).await.unwrap();
        let response = match next {
            Ok(Some(response)) => response,
            Ok(None) => return Reply::Ended,
            Err(status) => return Reply::refused(Some(status)),
        };
        if let Some(Answer::Page(page)) = &response.message {
            let envelope = Envelope::from_bytes(&page.envelope).unwrap();
            let statement: PageStatement = canonical::from_slice(&envelope.payload).unwrap();
            self.cursors.push(page.next_cursor.clone());
            self.last = statement.first_number + statement.count - 1;
            self.sign(self.last, statement.root).await;
        }
        Reply::of(response)
    }

    /// Sends a receipt for a number that may not have been received.
    pub async fn sign_for(&self, number: u64) {
        self.sign(number, Hex32([0; 32])).await;
    }

    async fn sign(&self, last_number: u64, root: Hex32) {
        let receipt = ReceiptStatement {
            federation: self.federation,
            from: FR.parse().unwrap(),
            to: self.member,
            root,
            last_number,
            received_at: Timestamp::from_micros(0).unwrap(),
        };
        let receipt = sign_receipt(&receipt, &self.key).to_bytes();
        self.asks
            .send(v1::ExchangeRequest { message: Some(Ask::Receipt(receipt)), ..Default::default() })
            .await
            .unwrap();
    }

    /// The replies up to and including the first wanted one.
    pub async fn until(&mut self, wanted: impl Fn(&Reply) -> bool) -> Vec<Reply> {
        let mut replies = Vec::new();
        loop {
            replies.push(self.next().await);
            let last = replies.last().unwrap();
            if wanted(last) {
                return replies;
            }
            assert!(!matches!(last, Reply::Refused { .. } | Reply::Ended), "{last:?}");
        }
    }

    /// The replies until the stream is up to date.
    pub async fn all(&mut self) -> Vec<Reply> {
        self.until(Reply::is_idle).await
    }

    /// Waits for the next heartbeat, which comes after anything that the node has to send. Then makes the node end the stream.
    pub async fn close(mut self) -> Vec<Reply> {
        let mut replies = Vec::new();
        loop {
            match self.message().await {
                reply if reply.is_idle() => break,
                reply @ (Reply::Refused { .. } | Reply::Ended) => panic!("{reply:?}"),
                reply => replies.push(reply),
            }
        }
        self.count_heartbeat();
        self.sign_for(self.last + 1).await;
        replies.extend(self.all_to_the_end().await);
        replies
    }

    pub async fn all_to_the_end(&mut self) -> Vec<Reply> {
        let mut replies = Vec::new();
        loop {
            replies.push(self.next().await);
            if matches!(replies.last().unwrap(), Reply::Refused { .. } | Reply::Ended) {
                return replies;
            }
        }
    }
}
