//! The console's port: HTTPS for browsers, whose certificates say who the people are.

mod admission;
pub(crate) mod refused_cards;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use comity_api::{ListenerLimits, ListenerParts};
use comity_identity::AcceptorLimits;
use comity_identity::acceptor::browsers::{self, BrowserConnection};
use comity_identity::acceptor::{ConnectionPermits, RefusalReporter};
use comity_identity::browser::port_config;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;

use self::admission::{Admitter, IdentifiedPages, IdentifiedPerson};
use crate::console::console_files::ConsoleFiles;
use crate::lifecycle::start_error::StartError;

/// A browser opens six.
const CONNECTIONS_PER_PERSON_MAX: usize = 32;
/// For a person to choose a certificate or type a PIN, where the browser keeps the handshake open meanwhile.
const HANDSHAKE_TIMEOUT_MS: u64 = 120_000;
/// A connection without a request is closed after this time.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// For a refused browser's only request and its answer.
const REFUSAL_TIMEOUT: Duration = Duration::from_secs(10);
/// For the last request of a connection that is too old. A set takes minutes.
const LAST_REQUEST_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// The most that is buffered, and so the longest head of a request.
const BUFFER_MAX_BYTES: usize = 128 * 1024;

struct Port {
    admitter: Arc<Admitter>,
    pages: Router,
    permits: ConnectionPermits,
    age_max: Duration,
    shutdown: CancellationToken,
}

/// Serves until shutdown. The task ends when the last calls are recorded.
pub(crate) fn serve(
    listener: TcpListener,
    files: &ConsoleFiles,
    parts: &ListenerParts,
    limits: ListenerLimits,
) -> Result<JoinHandle<()>, StartError> {
    let tls = port_config(files.certificate.clone())?;
    let zone = files.settings.zone().unwrap_or_else(jiff::tz::TimeZone::system);
    let pages = comity_console::pages_for_node(files.settings.hosts.clone(), zone, files.emblem.clone())
        .map_err(StartError::Runtime)?;
    let (reporter, refused) = RefusalReporter::new();
    let (in_process, calls) = parts.serve_in_process(limits, refused);
    let acceptor = AcceptorLimits {
        handshake_timeout_ms: HANDSHAKE_TIMEOUT_MS,
        max_connections_per_peer: CONNECTIONS_PER_PERSON_MAX,
        ..limits.acceptor
    };
    let admitter = Admitter {
        node: Arc::clone(&parts.node),
        trust: parts.trust.clone(),
        in_process,
        reporter: reporter.clone(),
        cards: files.cards.clone(),
        refused_cards: files.refused_cards.clone(),
    };
    let port = Arc::new(Port {
        admitter: Arc::new(admitter),
        pages,
        permits: ConnectionPermits::new(acceptor),
        age_max: limits.connection_age_max,
        shutdown: parts.shutdown.clone(),
    });
    let connected = move |connection| Arc::clone(&port).connected(connection);
    tokio::spawn(browsers::accept(listener, tls, acceptor, reporter, parts.shutdown.clone(), connected));
    Ok(calls)
}

impl Port {
    async fn connected(self: Arc<Self>, BrowserConnection { stream, chain, remote }: BrowserConnection) {
        let identified = self.admitter.identify(&chain);
        let pages = IdentifiedPages::new(Arc::clone(&self.admitter), self.pages.clone(), chain.clone(), remote);
        // INVARIANT: only people of this member keep a connection open. Anybody else gets one answer, and can be cut off before it.
        let Ok(IdentifiedPerson { roles, has_card }) = identified else {
            let _ = tokio::time::timeout(REFUSAL_TIMEOUT, Box::pin(self.answer(stream, pages, false))).await;
            return;
        };
        let Some(browser) = roles.first() else { return };
        match self.permits.acquire(&browser.peer.id) {
            Ok(permit) => drop(tokio::spawn(async move {
                tokio::select! {
                    () = Box::pin(self.answer(stream, pages, true)) => {}
                    () = self.admitter.until_refused(&chain), if has_card => {}
                }
                drop(permit);
            })),
            Err(limit) => self.admitter.reporter.report(remote, limit),
        }
    }

    async fn answer(&self, stream: TlsStream<TcpStream>, pages: IdentifiedPages, keep_alive: bool) {
        let mut server = Builder::new(TokioExecutor::new()).http1_only();
        server
            .http1()
            .keep_alive(keep_alive)
            .max_buf_size(BUFFER_MAX_BYTES)
            .timer(TokioTimer::new())
            .header_read_timeout(IDLE_TIMEOUT);
        let mut connection = Box::pin(server.serve_connection(TokioIo::new(stream), TowerToHyperService::new(pages)));
        // The browser sees its own errors.
        tokio::select! {
            _ = &mut connection => return,
            () = self.shutdown.cancelled() => {}
            () = tokio::time::sleep(self.age_max) => {}
        }
        connection.as_mut().graceful_shutdown();
        let _ = tokio::time::timeout(LAST_REQUEST_TIMEOUT, connection).await;
    }
}
