//! Takes the place of a member's node, with that member's certificate, and sends its partner whatever a test wants.

use std::io;
use std::path::Path;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use comity_core::{MemberId, Role};
use comity_demo::federation::Federation;
use comity_identity::tls::server_config;
use comity_identity::{Credentials, Expectation};
use comity_proto::v1;
use comity_proto::v1::exchange_request::Message as Asked;
use comity_proto::v1::peer_service_server::{PeerService, PeerServiceServer};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_stream::StreamExt as _;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Server;
use tonic::transport::server::Connected;
use tonic::{Request, Response, Status, Streaming};

use crate::Problem;
use crate::federation::{certificate, trust_of};

/// What the partner's node sent, and how it reacted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Heard {
    /// It opened a stream with this cursor.
    Opened(Vec<u8>),
    /// The envelope of a receipt.
    Receipt(Vec<u8>),
    /// It closed the stream.
    Left,
    /// It asked for recalls.
    AskedForRecalls,
    /// It answered a recall.
    AnsweredRecall(Vec<u8>),
}

/// A server in the place of a member's node. It ends when this is dropped.
#[derive(Debug)]
pub struct Liar {
    say: mpsc::UnboundedSender<v1::ExchangeResponse>,
    told: Told,
    heard: mpsc::UnboundedReceiver<Heard>,
    _server: JoinSet<()>,
}

#[derive(Debug, Clone)]
struct Told {
    script: Arc<tokio::sync::Mutex<mpsc::UnboundedReceiver<v1::ExchangeResponse>>>,
    recalls: Arc<Mutex<Vec<Vec<u8>>>>,
    heard: mpsc::UnboundedSender<Heard>,
}

fn locked<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Liar {
    /// Takes the place of a member whose node is stopped. Accepts only the partners in `of`.
    ///
    /// # Errors
    /// The port is in use, or the certificate cannot be read.
    pub async fn in_place_of(federation: &Federation, member: MemberId, of: MemberId) -> Result<Self, Problem> {
        let host = federation.host(member.as_str()).ok_or("no host")?;
        let path: &Path = &certificate(federation, member.as_str(), Role::Node, "node-1");
        let credentials = Credentials::load(&path.with_extension("pem"), &path.with_extension("key"))?;
        let tls = TlsAcceptor::from(server_config(&credentials, trust_of(federation)?, Expectation::node_of(of))?);
        let listener = TcpListener::bind(&host.peer).await?;
        let (lines, incoming) = mpsc::channel(16);
        let (sender, heard) = mpsc::unbounded_channel();
        let (say, script) = mpsc::unbounded_channel();
        let script = Arc::new(tokio::sync::Mutex::new(script));
        let told = Told { script, recalls: Arc::default(), heard: sender };
        let mut server = JoinSet::new();
        server.spawn(accept(listener, tls, lines));
        let service = PeerServiceServer::new(told.clone()).max_encoding_message_size(usize::MAX);
        let serving = Server::builder().add_service(service).serve_with_incoming(ReceiverStream::new(incoming));
        server.spawn(async move {
            let _ = serving.await;
        });
        Ok(Self { say, told, heard, _server: server })
    }

    /// Sends this on the open stream, or on the next one.
    pub fn say(&self, message: v1::ExchangeResponse) {
        let _ = self.say.send(message);
    }

    /// Answers requests for recalls with these envelopes.
    pub fn recall(&self, envelopes: Vec<Vec<u8>>) {
        *locked(&self.told.recalls) = envelopes;
    }

    /// Forgets what was received so far.
    pub fn forget(&mut self) {
        while self.heard.try_recv().is_ok() {}
    }

    /// What is received next.
    pub async fn hear(&mut self) -> Option<Heard> {
        self.heard.recv().await
    }
}

async fn accept(listener: TcpListener, tls: TlsAcceptor, lines: mpsc::Sender<io::Result<Line>>) {
    while let Ok((socket, _)) = listener.accept().await {
        let (tls, lines) = (tls.clone(), lines.clone());
        tokio::spawn(async move {
            if let Ok(line) = tls.accept(socket).await {
                let _ = lines.send(Ok(Line(line))).await;
            }
        });
    }
}

#[tonic::async_trait]
impl PeerService for Told {
    type ExchangeStream = Pin<Box<dyn tokio_stream::Stream<Item = Result<v1::ExchangeResponse, Status>> + Send>>;

    async fn exchange(
        &self,
        request: Request<Streaming<v1::ExchangeRequest>>,
    ) -> Result<Response<Self::ExchangeStream>, Status> {
        let mut asked = request.into_inner();
        let (answers, outgoing) = mpsc::channel(1);
        let told = self.clone();
        tokio::spawn(async move {
            let first = asked.next().await;
            if let Some(Ok(v1::ExchangeRequest { message: Some(Asked::Open(open)), .. })) = first {
                let _ = told.heard.send(Heard::Opened(open.cursor));
            }
            let saying = async {
                let mut script = told.script.lock().await;
                while let Some(message) = script.recv().await {
                    if answers.send(Ok(message)).await.is_err() {
                        break;
                    }
                }
            };
            let listening = async {
                while let Some(Ok(asked)) = asked.next().await {
                    if let Some(Asked::Receipt(receipt)) = asked.message {
                        let _ = told.heard.send(Heard::Receipt(receipt));
                    }
                }
            };
            tokio::select! {
                () = saying => {}
                () = listening => {}
                () = answers.closed() => {}
            }
            let _ = told.heard.send(Heard::Left);
        });
        Ok(Response::new(Box::pin(ReceiverStream::new(outgoing))))
    }

    async fn fetch_recalls(
        &self,
        _: Request<v1::FetchRecallsRequest>,
    ) -> Result<Response<v1::FetchRecallsResponse>, Status> {
        let recalls = locked(&self.recalls).clone();
        let _ = self.heard.send(Heard::AskedForRecalls);
        Ok(Response::new(v1::FetchRecallsResponse { recalls, position: 1 }))
    }

    async fn answer_recall(
        &self,
        request: Request<v1::AnswerRecallRequest>,
    ) -> Result<Response<v1::AnswerRecallResponse>, Status> {
        let _ = self.heard.send(Heard::AnsweredRecall(request.into_inner().answer));
        Ok(Response::new(v1::AnswerRecallResponse {}))
    }
}

/// The type of an accepted connection that tonic accepts.
struct Line(TlsStream<TcpStream>);

impl Connected for Line {
    type ConnectInfo = ();

    fn connect_info(&self) {}
}

impl AsyncRead for Line {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buf)
    }
}

impl AsyncWrite for Line {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}
